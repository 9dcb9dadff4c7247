import type { ComponentChildren, VNode } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { ApiError, type Loaded, problemOf, request } from "./api";
import { Await, Completeness, count, Empty, exploreURL, Graph, lazy, shortName, Tabs, useSteps } from "./parts";
import type { Edge, QueryResult, Sym } from "./types";
import { amended, Link, navigate, pageURL, param } from "./url";

const Editor = lazy(() => import("./editor").then((module) => module.Editor));
const maxRows = 5000;

const examples: Record<string, string> = {
  "Most called":
    "MATCH (a)-[:CALLS]->(f:Callable)\nRETURN f, f.path AS path, count(a) AS callers\nORDER BY callers DESC LIMIT 25",
  "Most complex": "MATCH (f:Callable)\nRETURN f, f.complexity AS complexity\nORDER BY complexity DESC LIMIT 25",
  Implementations: "MATCH p = (:Type)-[:IMPLEMENTS|EXTENDS]->(:Type)\nRETURN p LIMIT 40",
};

const isObject = (v: unknown): v is Record<string, unknown> => typeof v === "object" && v !== null;
const isSymbol = (v: unknown): v is Sym => isObject(v) && "qualified_name" in v && "id" in v && "labels" in v;
const isEdge = (v: unknown): v is Edge => isObject(v) && "source_id" in v && "target_id" in v && "sites" in v;
const isPath = (v: unknown): v is { symbols: Sym[] } =>
  isObject(v) && Array.isArray(v.symbols) && Array.isArray(v.edges) && v.symbols.every(isSymbol);

function cell(value: unknown): ComponentChildren {
  const join = (items: unknown[], separator: string): ComponentChildren[] => [
    ...items.slice(0, 100).map((item, i) => [i > 0 && separator, cell(item)]),
    items.length > 100 && `${separator}… ${count(items.length - 100)} more`,
  ];
  if (isSymbol(value)) return <Link to={exploreURL(value)}>{shortName(value)}</Link>;
  if (isEdge(value)) return `[:${value.type}]`;
  if (isPath(value)) return join(value.symbols, " — ");
  if (Array.isArray(value)) return ["[", join(value, ", "), "]"];
  return typeof value === "string" ? value : JSON.stringify(value);
}

function Table({ result }: { result: QueryResult }): VNode {
  const [rows, more] = useSteps(result.rows, 200);
  if (rows.length === 0) return <Empty title="No rows" />;
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label="Rows">
      <table>
        <thead>
          <tr>
            {result.columns.map((column) => (
              <th>{column}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr>
              {row.map((value) => (
                <td>{cell(value)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </div>
  );
}

function ResultGraph({ result }: { result: QueryResult }): VNode {
  const model = useMemo(() => {
    const symbols = new Map<string, Sym>();
    const edges = new Map<string, Edge>();
    const collect = (value: unknown): void => {
      if (isSymbol(value)) symbols.set(value.id, value);
      else if (isEdge(value)) edges.set(value.type + value.source_id + value.target_id, value);
      else if (isObject(value)) Object.values(value).forEach(collect);
    };
    collect(result.rows);
    return { symbols: [...symbols.values()], edges: [...edges.values()] };
  }, [result]);
  if (model.symbols.length === 0) {
    return <Empty title="Nothing to draw">Return vertices, edges or paths instead of their properties.</Empty>;
  }
  return <Graph {...model} onOpen={(s) => navigate(exploreURL(s))} />;
}

function Plan({ query, result }: { query: string; result?: QueryResult }): VNode {
  const [state, setState] = useState<Loaded<{ plan: string }>>({ loading: true });
  const profile = (result?.trailer.profile ?? []).map(
    (s) => `${"  ".repeat(s.depth)}${s.step}  (${count(s.rows)} rows, ${(Number(s.elapsed_nanos) / 1e6).toFixed(2)} ms)`,
  );
  useEffect(() => {
    request<{ plan: string }>("graph/explain", undefined, JSON.stringify({ query })).then(
      (data) => setState({ data, loading: false }),
      (error) => setState({ problem: problemOf(error), loading: false }),
    );
  }, [query]);
  return (
    <Await state={state}>
      {({ plan }) => (
        <pre class="plan scroll" tabIndex={0} role="region" aria-label="Plan">
          {profile.length > 0 ? profile.join("\n") : `${plan}\n\nBegin the query with PROFILE for rows and times.`}
        </pre>
      )}
    </Await>
  );
}

/** The parameters are passed on as typed, so that 1.0 stays a float. */
function bodyOf(query: string, parameters: string, readOnly: boolean): string {
  try {
    if (!isObject(JSON.parse(parameters || "{}"))) throw new TypeError("not an object");
  } catch (error) {
    throw new ApiError({ kind: "invalid", message: `Parameters must be a JSON object (${error}).` });
  }
  const rest = JSON.stringify({ query, read_only: readOnly, options: { max_rows: maxRows, allow_partial: true } });
  return `{"parameters":${parameters || "{}"},${rest.slice(1)}`;
}

function summaryOf({ rows, trailer }: QueryResult): string {
  const changes = Object.entries(trailer.changes ?? {}).filter(([, n]) => n !== "0");
  return [`${count(rows.length)} rows`, ...changes.map(([what, n]) => `${n} ${what.replace("_", " ")}`)].join(", ");
}

export function QueryPage(): VNode {
  const [query, parameters, view] = [param("q"), param("params"), param("view") || "table"];
  const [text, setText] = useState(query);
  const [typedParameters, setParameters] = useState(parameters);
  const [writes, setWrites] = useState(false);
  const [state, setState] = useState<Loaded<QueryResult>>({ loading: false });
  const running = useRef<{ key: string; abort: AbortController } | undefined>(undefined);

  const execute = async (q: string, params: string, readOnly: boolean): Promise<void> => {
    running.current?.abort.abort();
    const abort = new AbortController();
    running.current = { key: `${q}\n${params}`, abort };
    setState({ loading: q !== "" });
    if (!q) return;
    try {
      const data = await request<QueryResult>("graph/query", abort.signal, bodyOf(q, params, readOnly));
      setState({ data, loading: false });
    } catch (error) {
      if (!abort.signal.aborted) setState({ problem: problemOf(error), loading: false });
    }
  };
  // A query from the URL is always read-only: following a link must not change the graph.
  useEffect(() => {
    if (running.current?.key === `${query}\n${parameters}`) return;
    setText(query);
    setParameters(parameters);
    void execute(query, parameters, true);
  }, [query, parameters]);
  useEffect(() => () => running.current?.abort.abort(), []);

  const run = (): void => {
    void execute(text, typedParameters, !writes);
    navigate(amended({ q: text, params: typedParameters }), text === query);
  };
  const cancel = (): void => {
    running.current?.abort.abort();
    const message = writes ? "Cancelled. A write may still have been committed." : "Cancelled.";
    setState({ problem: { kind: "canceled", message }, loading: false });
  };

  let body: VNode;
  if (!query) body = <Empty title="Write a Cypher query">Or start from one of the examples above.</Empty>;
  else if (view === "plan") body = <Plan key={query} query={query} result={state.data} />;
  else {
    const View = view === "graph" ? ResultGraph : Table;
    body = <Await state={state}>{(result) => <View result={result} />}</Await>;
  }
  return (
    <div class="page">
      <Editor text={text} onChange={setText} onRun={run} />
      <div class="toolbar">
        <button type="button" class="primary" onClick={state.loading ? cancel : run}>
          {state.loading ? "Cancel" : "Run (Ctrl+Enter)"}
        </button>
        <input
          type="text"
          aria-label="Parameters"
          placeholder={'Parameters, such as {"name": "main"}'}
          value={typedParameters}
          onInput={(event) => setParameters(event.currentTarget.value)}
        />
        <label>
          <input type="checkbox" checked={writes} onChange={() => setWrites(!writes)} /> Allow writes
        </label>
        {Object.entries(examples).map(([name, q]) => (
          <Link to={pageURL("query", { q })}>{name}</Link>
        ))}
        <Tabs name="view" value={view} options={{ table: "Table", graph: "Graph", plan: "Plan" }} />
      </div>
      {state.data && <Completeness trailer={state.data.trailer} summary={summaryOf(state.data)} />}
      {body}
    </div>
  );
}
