// Components that several pages use. Text from repositories is only ever rendered as text.
import type { ComponentChildren, FunctionComponent, VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { type Loaded, problemOf, useGet, withParams } from "./api";
import type { Problem, SourceText, Sym, Trailer } from "./types";
import { amended, Link, pageURL } from "./url";

export const count = (n: number | string): string => Number(n).toLocaleString("en");
export const locationOf = (s: Sym): string => (s.line ? `${s.path}:${s.line}` : s.path);
export const exploreURL = (s: Sym): string => pageURL("explore", { symbol: s.key, repo: s.repo });

export function shortName(s: Sym): string {
  if (s.kind === "Endpoint" || s.kind === "File") return s.name;
  return (s.qualified_name || s.name || s.id).replace(/^.*\//, "");
}

/** The color group of a kind of symbol. */
export function groupOf(kind: string): string {
  if (["Function", "Method", "Constructor", "Endpoint"].includes(kind)) return "callable";
  if (["Class", "Struct", "Interface", "Enum", "TypeAlias"].includes(kind)) return "type";
  if (["Field", "Variable", "Constant", "EnumMember"].includes(kind)) return "value";
  return "other";
}

export const Kind = ({ of }: { of: Sym }): VNode => <span class={`kind ${groupOf(of.kind)}`}>{of.kind}</span>;

export function SymbolRow(props: { symbol: Sym; to: string; current?: boolean; note?: string }): VNode {
  return (
    <li>
      <Link class="row" to={props.to} current={props.current}>
        <span class="name">
          <Kind of={props.symbol} /> {shortName(props.symbol)}
        </span>
        <span class="muted">{[locationOf(props.symbol), props.note].filter(Boolean).join(" · ")}</span>
      </Link>
    </li>
  );
}

/** Moves the focus along the links of a list with the arrow keys. */
export function arrowKeys(event: KeyboardEvent): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (!step || !(event.currentTarget instanceof HTMLElement) || event.target instanceof HTMLSelectElement) return;
  const stops = [...event.currentTarget.querySelectorAll<HTMLElement>("input[type=search], a.row")];
  const next = stops[stops.findIndex((stop) => stop === document.activeElement) + step];
  if (!next) return;
  event.preventDefault();
  next.focus();
}

export function Empty(props: { title: string; children?: ComponentChildren }): VNode {
  return (
    <div class="empty">
      <strong>{props.title}</strong>
      <p>{props.children}</p>
    </div>
  );
}

export function Failure({ problem }: { problem: Problem }): VNode {
  return (
    <div class="failure" role="alert">
      {problem.rendered ? <pre>{problem.rendered}</pre> : <p>{problem.message}</p>}
      {problem.remedy && <p>Next step: {problem.remedy}</p>}
      {problem.kind === "unauthorized" && <p>Sign out and sign in with a valid token.</p>}
      {problem.candidates && (
        <ul class="list">
          {problem.candidates.map((s) => (
            <SymbolRow symbol={s} to={exploreURL(s)} note={s.repo} />
          ))}
        </ul>
      )}
    </div>
  );
}

/** Shows the data of a request, or why there is none. */
export function Await<T>(props: { state: Loaded<T>; children: (data: T) => ComponentChildren }): VNode {
  const { data, problem } = props.state;
  if (problem) return <Failure problem={problem} />;
  return data ? <>{props.children(data)}</> : <p class="muted pad">Loading…</p>;
}

export function Completeness({ trailer, summary }: { trailer: Trailer; summary: string }): VNode {
  const millis = Number(trailer.cost?.elapsed_micros) / 1000;
  const cause = (name: string): string => name.replace("GAP_CAUSE_", "").replaceAll("_", " ").toLowerCase();
  return (
    <div class="trailer" role="status">
      <span class={`badge ${trailer.complete ? "good" : "warn"}`}>{trailer.complete ? "complete" : "incomplete"}</span>{" "}
      {summary}
      {millis >= 0 && ` · ${millis.toFixed(1)} ms`}
      {trailer.gaps.map((gap) => (
        <div class="muted">
          {cause(gap.cause)}
          {gap.count !== "0" && ` (${count(gap.count)})`}: {gap.detail}
        </div>
      ))}
      {trailer.warnings.map((warning) => (
        <div class="muted">
          Warning: {warning.message}. {warning.hint}
        </div>
      ))}
    </div>
  );
}

export function Tabs(props: { name: string; value: string; options: Record<string, string> }): VNode {
  return (
    <nav class="tabs" aria-label={props.name}>
      {Object.entries(props.options).map(([value, label]) => (
        <Link to={amended({ [props.name]: value })} current={value === props.value}>
          {label}
        </Link>
      ))}
    </nav>
  );
}

/** Renders a long list in steps, so that it cannot freeze the page. */
export function useSteps<T>(items: T[], step: number): [T[], VNode | null] {
  const [shown, setShown] = useState(step);
  useEffect(() => setShown(step), [items]);
  const more = items.length > shown && (
    <button type="button" class="more" onClick={() => setShown(shown + step)}>
      Show more ({count(items.length - shown)} left)
    </button>
  );
  return [items.slice(0, shown), more || null];
}

function Code({ source }: { source: SourceText }): VNode {
  const [all] = useState(() => source.text.replace(/\n$/, "").split("\n"));
  const [lines, more] = useSteps(all, 500);
  return (
    <>
      <pre class="code" tabIndex={0} role="region" aria-label="Source">
        {lines.map((line, i) => (
          <span data-line={source.line + i}>{`${line}\n`}</span>
        ))}
      </pre>
      {more}
      {source.truncated && <p class="muted">The definition continues.</p>}
    </>
  );
}

/** A symbol with its documentation and source. */
export function Definition(props: { symbol: Sym; children?: ComponentChildren }): VNode {
  const s = props.symbol;
  const path = s.path ? withParams("graph/source", { symbol: s.key, repo: s.repo }) : null;
  const state = useGet<{ symbol: Sym; source?: SourceText }>(path);
  const doc = state.loading ? s.doc : (state.data?.symbol.doc ?? s.doc);
  return (
    <article class="definition">
      <h2>
        <Kind of={s} /> {shortName(s)}
      </h2>
      <p class="muted">{s.path ? `${s.repo} · ${locationOf(s)}` : "Not defined in an ingested file."}</p>
      <p class="actions">{props.children}</p>
      {doc && <p class="doc">{doc.replace(/(\S)\n(?=[a-z(])/g, "$1 ")}</p>}
      {path && !state.loading && (
        <Await state={state}>
          {({ source }) => (source?.text ? <Code key={s.id} source={source} /> : <p>No source is stored.</p>)}
        </Await>
      )}
    </article>
  );
}

/** A component whose code is fetched on first use. */
export function lazy<P extends object>(load: () => Promise<FunctionComponent<P>>): FunctionComponent<P> {
  return (props) => {
    const [state, setState] = useState<Loaded<FunctionComponent<P>>>({ loading: true });
    useEffect(() => {
      load().then(
        (data) => setState({ data, loading: false }),
        (error) => setState({ problem: { ...problemOf(error), remedy: "reload the page" }, loading: false }),
      );
    }, []);
    return <Await state={state}>{(Component) => <Component {...props} />}</Await>;
  };
}

export const Graph = lazy(() => import("./graph").then((module) => module.Graph));
