import type { VNode } from "preact";
import { useMemo } from "preact/hooks";
import { type Loaded, useGet, withParams } from "./api";
import {
  arrowKeys,
  Await,
  Completeness,
  count,
  Definition,
  Empty,
  exploreURL,
  Graph,
  SymbolRow,
  Tabs,
  useSteps,
} from "./parts";
import type { Relation, Relations, Sym, Trailer } from "./types";
import { amended, Link, navigate, pageURL, param } from "./url";

const maxRows = 5000;

interface Group {
  title: string;
  column: number;
  relations: Relation[];
}

/** Calls come first, and tests and external symbols last. */
const rank = ({ symbol, edge }: Relation): number =>
  (edge.type === "CALLS" ? 0 : 1) + (!symbol.path ? 4 : symbol.test ? 2 : 0);

/** Incoming edges go to the left of the symbol, and outgoing ones to the right. */
function groupsOf(center: Sym, relations: Relation[], impact: boolean): Group[] {
  const groups = new Map<string, Group>();
  for (const r of relations.toSorted((a, b) => rank(a) - rank(b))) {
    const incoming = r.edge.source_id !== center.id;
    const title = impact ? `Distance ${r.depth}` : `${incoming ? "Incoming" : "Outgoing"} ${r.edge.type}`;
    const group = groups.get(title) ?? { title, column: impact ? -r.depth : incoming ? -1 : 1, relations: [] };
    group.relations.push(r);
    groups.set(title, group);
  }
  return [...groups.values()].sort((a, b) => (impact ? b.column - a.column : a.column - b.column));
}

/** Replaces the incoming calls among the edges by the callers, which include indirect calls. */
function withCallers(edges: Relations, callers: Relations): Relations {
  const center = edges.symbol.id;
  const calls = callers.relations.map((r) => ({ ...r, edge: { ...r.edge, target_id: center } }));
  const key = ({ edge }: Relation): string => edge.type + edge.source_id + edge.target_id;
  const listed = new Set(calls.map(key));
  const gaps = new Map([...callers.trailer.gaps, ...edges.trailer.gaps].map((gap) => [gap.detail, gap]));
  const trailer: Trailer = { ...edges.trailer, complete: gaps.size === 0, gaps: [...gaps.values()] };
  return { ...edges, trailer, relations: [...calls, ...edges.relations.filter((r) => !listed.has(key(r)))] };
}

function GroupList({ group, selected }: { group: Group; selected: Sym }): VNode {
  const [shown, more] = useSteps(group.relations, 50);
  return (
    <details open>
      <summary>
        {group.title} ({count(group.relations.length)})
      </summary>
      <ul class="list">
        {shown.map(({ symbol, edge }) => (
          <SymbolRow
            symbol={symbol}
            to={amended({ at: symbol.id })}
            current={symbol.id === selected.id}
            note={edge.resolution === "exact" ? "" : edge.resolution}
          />
        ))}
      </ul>
      {more}
    </details>
  );
}

function Neighborhood({ data, impact }: { data: Relations; impact: boolean }): VNode {
  const model = useMemo(() => {
    const groups = groupsOf(data.symbol, data.relations, impact);
    const columns = new Map([[data.symbol.id, 0]]);
    const symbols = [data.symbol];
    for (const { column, relations } of groups) {
      for (const { symbol } of relations) {
        if (columns.has(symbol.id)) continue;
        columns.set(symbol.id, column);
        symbols.push(symbol);
      }
    }
    return { groups, columns, symbols, edges: data.relations.map((r) => r.edge) };
  }, [data, impact]);
  const at = param("at");
  const selected = model.symbols.find((s) => s.id === at) ?? data.symbol;
  return (
    <div class="columns">
      <section class="side" aria-label="Related symbols" onKeyDown={arrowKeys}>
        <Completeness trailer={data.trailer} summary={`${count(model.symbols.length - 1)} related symbols`} />
        {model.groups.length === 0 && <Empty title="Nothing found">No resolved reference leads here.</Empty>}
        {model.groups.map((group) => (
          <GroupList key={group.title} group={group} selected={selected} />
        ))}
      </section>
      <section class="wide" aria-label="Graph">
        <Graph
          {...model}
          selected={selected.id}
          onSelect={(s) => navigate(amended({ at: s.id }), true)}
          onOpen={(s) => navigate(exploreURL(s))}
        />
      </section>
      <section class="side" aria-label="Definition">
        <Definition symbol={selected}>
          {selected !== data.symbol && <Link to={exploreURL(selected)}>Explore from here</Link>}
        </Definition>
      </section>
    </div>
  );
}

export function ExplorePage(): VNode {
  const symbol = param("symbol");
  const impact = param("view") === "impact";
  const depth = param("depth") || "3";
  const ref = { symbol, repo: param("repo"), max_rows: maxRows, allow_partial: true };
  const dependants = useGet<Relations>(
    symbol && impact ? withParams("graph/impact", { ...ref, max_depth: depth }) : null,
  );
  const edges = useGet<Relations>(symbol && !impact ? withParams("graph/neighbors", ref) : null);
  const callers = useGet<Relations>(symbol && !impact ? withParams("graph/callers", ref) : null);
  const merged = useMemo(
    () => (edges.data && callers.data ? withCallers(edges.data, callers.data) : undefined),
    [edges.data, callers.data],
  );
  const loaded: Loaded<Relations> = impact
    ? dependants
    : { data: merged, problem: edges.problem ?? callers.problem, loading: edges.loading || callers.loading };

  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const typed = new FormData(event.target as HTMLFormElement).get("symbol");
    navigate(amended({ symbol: String(typed).trim(), repo: "", at: "" }));
  };
  return (
    <div class="page">
      <form class="toolbar" onSubmit={submit}>
        <input
          name="symbol"
          type="text"
          aria-label="Symbol"
          placeholder="Type.method, a qualified name or path:line"
          key={symbol}
          defaultValue={symbol}
        />
        <button type="submit">Show</button>
        <Tabs
          name="view"
          value={impact ? "impact" : "neighborhood"}
          options={{ neighborhood: "Neighborhood", impact: "Impact" }}
        />
        {impact && (
          <select aria-label="Depth" value={depth} onChange={(e) => navigate(amended({ depth: e.currentTarget.value }))}>
            {["1", "2", "3", "4", "5", "8"].map((n) => (
              <option value={n}>Depth {n}</option>
            ))}
          </select>
        )}
      </form>
      {symbol ? (
        <Await state={loaded.loading ? { loading: true } : loaded}>
          {(data) => <Neighborhood data={data} impact={impact} />}
        </Await>
      ) : (
        <Empty title="Choose a symbol">
          Enter its name above, or find it with <Link to={pageURL("search")}>Search</Link>.
        </Empty>
      )}
    </div>
  );
}
