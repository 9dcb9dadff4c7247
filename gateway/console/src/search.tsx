import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { useGet, withParams } from "./api";
import { arrowKeys, Await, Completeness, count, Definition, Empty, exploreURL, SymbolRow } from "./parts";
import type { Repository, Symbols } from "./types";
import { amended, Link, navigate, param } from "./url";

const kinds = ["Function", "Method", "Class", "Struct", "Interface", "Field", "Constant", "Endpoint"];
const maxResults = 50;

function Filter(props: { name: string; label: string; all: string; options: string[] }): VNode {
  return (
    <select
      aria-label={props.label}
      value={param(props.name)}
      onChange={(event) => navigate(amended({ [props.name]: event.currentTarget.value, at: "" }))}
    >
      <option value="">{props.all}</option>
      {props.options.map((option) => (
        <option value={option}>{option}</option>
      ))}
    </select>
  );
}

function Repositories({ all }: { all: Repository[] }): VNode {
  if (all.length === 0) {
    return (
      <Empty title="No repositories yet">
        Run <code>cgctl ingest PATH</code> to add one, or ask an admin for the reader role.
      </Empty>
    );
  }
  return (
    <div class="pad">
      <p>Type a name, or describe what the code does: “retry a request after a timeout”.</p>
      <table>
        <thead>
          <tr>
            {["Repository", "Revision", "Files", "Lines", "Vertices"].map((heading) => (
              <th>{heading}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {all.map((r) => (
            <tr>
              <td>{r.name}</td>
              <td class="mono">{r.revision.slice(0, 12) || "first ingest in progress"}</td>
              {[r.files, r.lines, r.vertices].map((n) => (
                <td>{count(n)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function SearchPage(): VNode {
  const query = param("q");
  const [text, setText] = useState(query);
  useEffect(() => setText(query), [query]);
  useEffect(() => {
    if (text === query) return;
    const timer = setTimeout(() => navigate(amended({ q: text, at: "" }), true), 150);
    return () => clearTimeout(timer);
  }, [text]);

  const repositories = useGet<{ repositories: Repository[] }>("repositories");
  const filters = { repo: param("repo"), kinds: param("kind"), max_rows: maxResults };
  const results = useGet<Symbols>(query.trim() ? withParams("graph/search", { text: query, ...filters }) : null);
  const symbols = results.data?.symbols ?? [];
  const selected = symbols.find((s) => s.id === param("at")) ?? symbols[0];

  return (
    <div class="page" onKeyDown={arrowKeys}>
      <form class="toolbar" role="search" onSubmit={(event) => event.preventDefault()}>
        <input
          id="search"
          type="search"
          aria-label="Search"
          placeholder="Search by name or meaning (press /)"
          autofocus
          autocomplete="off"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <Filter
          name="repo"
          label="Repository"
          all="All repositories"
          options={repositories.data?.repositories.map((r) => r.name) ?? []}
        />
        <Filter name="kind" label="Kind" all="All kinds" options={kinds} />
      </form>
      {!query.trim() ? (
        <Await state={repositories}>{(data) => <Repositories all={data.repositories} />}</Await>
      ) : (
        <div class="columns" aria-busy={results.loading}>
          <section class="side" aria-label="Results">
            <Await state={results}>
              {({ trailer }) => (
                <>
                  <Completeness trailer={trailer} summary={`${symbols.length} best matches`} />
                  {!selected && <Empty title="No matches">Try other words, or remove a filter.</Empty>}
                  <ul class="list">
                    {symbols.map((s) => (
                      <SymbolRow symbol={s} to={amended({ at: s.id })} current={s === selected} note={s.repo} />
                    ))}
                  </ul>
                </>
              )}
            </Await>
          </section>
          <section class="wide scroll" aria-label="Definition">
            {selected && (
              <Definition symbol={selected}>
                <Link to={exploreURL(selected)}>Neighborhood</Link>
                <Link to={`${exploreURL(selected)}&view=impact`}>Impact</Link>
              </Definition>
            )}
          </section>
        </div>
      )}
    </div>
  );
}
