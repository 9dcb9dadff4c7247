import cytoscape, { type Core, type LayoutOptions, type StylesheetJson } from "cytoscape";
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { count, groupOf, shortName } from "./parts";
import type { Edge, Sym } from "./types";

/** More symbols than this are neither legible nor quick to lay out. */
const maxVertices = 80;

export interface GraphProps {
  symbols: Sym[];
  edges: Edge[];
  /** The column of each symbol by id. Without it, the layout is force-directed. */
  columns?: Map<string, number>;
  selected?: string;
  onSelect?: (symbol: Sym) => void;
  onOpen: (symbol: Sym) => void;
}

function style(): StylesheetJson {
  const css = getComputedStyle(document.documentElement);
  const color = (name: string): string => css.getPropertyValue(`--${name}`).trim();
  return [
    {
      selector: "node",
      style: {
        label: "data(label)",
        color: color("text"),
        "background-color": (node) => color(node.data("group")),
        "font-size": 12,
        "font-family": "system-ui, sans-serif",
        "text-valign": "center",
        "text-halign": "right",
        "text-margin-x": 5,
        "text-wrap": "ellipsis",
        "text-max-width": "190px",
        "text-outline-color": color("surface"),
        "text-outline-width": 2,
        "text-events": "yes",
        width: 14,
        height: 14,
      },
    },
    { selector: "node.left", style: { "text-halign": "left", "text-margin-x": -5 } },
    {
      selector: "node.center",
      style: { "text-halign": "center", "text-valign": "top", "text-margin-y": -6, width: 24, height: 24 },
    },
    {
      selector: "node.above",
      style: { "text-halign": "center", "text-valign": "top", "text-margin-x": 0, "text-max-width": "150px" },
    },
    { selector: "node.current", style: { "border-width": 3, "border-color": color("text"), "font-weight": "bold" } },
    {
      selector: "edge",
      style: {
        width: 1.2,
        "line-color": color("edge"),
        "target-arrow-color": color("edge"),
        "target-arrow-shape": "triangle",
        "arrow-scale": 0.8,
        "curve-style": "bezier",
      },
    },
    { selector: "edge.inexact", style: { "line-style": "dashed" } },
  ];
}

/** Picks the symbols to draw: an equal share of each column. */
function choose({ symbols, columns }: GraphProps): Sym[] {
  if (!columns) return symbols.slice(0, maxVertices);
  const share = Math.min(24, maxVertices / Math.max(1, new Set(columns.values()).size - 1));
  const taken = new Map<number | undefined, number>();
  return symbols.filter((s) => {
    const column = columns.get(s.id);
    taken.set(column, (taken.get(column) ?? 0) + 1);
    return (taken.get(column) ?? 0) <= share;
  });
}

/** With several columns on one side, labels go above their vertices, clear of the edges. */
const deep = (columns?: Map<string, number>): boolean => [...(columns?.values() ?? [])].some((column) => column < -1);

function layout(drawn: Sym[], columns?: Map<string, number>): LayoutOptions {
  if (!columns) return { name: "cose", animate: false, nodeDimensionsIncludeLabels: true, numIter: 400 };
  const minSpacing = deep(columns) ? 36 : 28;
  const positions = drawn.map((s) => {
    const column = columns.get(s.id) ?? 0;
    const peers = drawn.filter((other) => columns.get(other.id) === column);
    const spacing = Math.min(70, Math.max(minSpacing, 520 / peers.length));
    return [s.id, { x: column * 170, y: (peers.indexOf(s) - (peers.length - 1) / 2) * spacing }];
  });
  return { name: "preset", positions: Object.fromEntries(positions) };
}

function fit(view: Core | undefined): void {
  view?.fit(undefined, 24);
  if (view && view.zoom() > 1.2) view.zoom(1.2).center();
}

export function Graph(props: GraphProps): VNode {
  const container = useRef<HTMLDivElement>(null);
  const view = useRef<Core | undefined>(undefined);
  const latest = useRef(props);
  latest.current = props;
  const drawn = choose(props);

  useEffect(() => {
    const ids = new Set(drawn.map((s) => s.id));
    const above = deep(props.columns);
    const side = (column = 1): string => (above ? "above" : column < 0 ? "left" : column === 0 ? "center" : "");
    const cy = cytoscape({
      container: container.current,
      style: style(),
      layout: layout(drawn, props.columns),
      minZoom: 0.1,
      maxZoom: 4,
      autounselectify: true,
      elements: {
        nodes: drawn.map((s) => ({
          data: { id: s.id, label: shortName(s).split(".").slice(-2).join("."), group: groupOf(s.kind), symbol: s },
          classes: side(props.columns?.get(s.id)),
        })),
        edges: props.edges
          .filter((e) => ids.has(e.source_id) && ids.has(e.target_id))
          .slice(0, 10 * maxVertices)
          .map((e) => ({
            data: { source: e.source_id, target: e.target_id },
            classes: e.resolution && e.resolution !== "exact" ? "inexact" : "",
          })),
      },
    });
    fit(cy);
    cy.on("tap", "node", (event) => latest.current.onSelect?.(event.target.data("symbol")));
    cy.on("dbltap", "node", (event) => latest.current.onOpen(event.target.data("symbol")));
    const restyle = (): void => void cy.style(style());
    addEventListener("themechange", restyle);
    view.current = cy;
    return () => {
      removeEventListener("themechange", restyle);
      cy.destroy();
    };
  }, [props.symbols]);

  useEffect(() => {
    view.current?.nodes().forEach((node) => void node.toggleClass("current", node.id() === props.selected));
  }, [props.symbols, props.selected]);

  const caption = `${count(drawn.length)} of ${count(props.symbols.length)} symbols drawn`;
  return (
    <div class="graph">
      <div class="canvas" ref={container} role="img" aria-label={`Graph: ${caption}`} />
      <p class="muted">
        <button type="button" onClick={() => fit(view.current)}>
          Fit
        </button>{" "}
        {caption}. Double-click one to explore it. Dashed edges are not resolved exactly.
      </p>
    </div>
  );
}
