import { autocompletion, closeBrackets, type CompletionSource } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { HighlightStyle, StreamLanguage, syntaxHighlighting } from "@codemirror/language";
import { cypher } from "@codemirror/legacy-modes/mode/cypher";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { request, withParams } from "./api";
import type { QueryResult } from "./types";

const colors = HighlightStyle.define([
  { tag: tags.keyword, color: "var(--callable)", fontWeight: "600" },
  { tag: [tags.string, tags.number], color: "var(--value)" },
  { tag: [tags.atom, tags.standard(tags.variableName)], color: "var(--type)" },
  { tag: tags.comment, color: "var(--muted)" },
]);

const cache = new Map<string, Promise<string[]>>();

function names(procedure: string): Promise<string[]> {
  const found =
    cache.get(procedure) ??
    request<QueryResult>(withParams("graph/query", { query: `CALL ${procedure}()` })).then(
      (result) => result.rows.map((row) => String(row[0])),
      () => [],
    );
  cache.set(procedure, found);
  return found;
}

/** Completes labels and edge types after a colon, and properties after a dot. */
const schema: CompletionSource = async (context) => {
  const word = context.matchBefore(/[:.]\w*/);
  if (!word) return null;
  const inEdge = context.matchBefore(/\[[^\]]*/);
  const procedure = word.text.startsWith(".") ? "db.propertyKeys" : inEdge ? "db.relationshipTypes" : "db.labels";
  return { from: word.from + 1, options: (await names(procedure)).map((label) => ({ label })), validFor: /^\w*$/ };
};

export interface EditorProps {
  text: string;
  onChange: (text: string) => void;
  onRun: () => void;
}

export function Editor(props: EditorProps): VNode {
  const parent = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView | undefined>(undefined);
  const latest = useRef(props);
  latest.current = props;

  useEffect(() => {
    const run = (): boolean => {
      latest.current.onRun();
      return true;
    };
    const editor = new EditorView({
      parent: parent.current ?? undefined,
      doc: latest.current.text,
      extensions: [
        keymap.of([{ key: "Mod-Enter", run }, ...defaultKeymap, ...historyKeymap]),
        history(),
        lineNumbers(),
        closeBrackets(),
        autocompletion({ override: [schema] }),
        StreamLanguage.define(cypher),
        syntaxHighlighting(colors),
        EditorView.lineWrapping,
        EditorView.contentAttributes.of({ "aria-label": "Cypher query", tabindex: "0" }),
        EditorView.updateListener.of((u) => u.docChanged && latest.current.onChange(u.state.doc.toString())),
      ],
    });
    view.current = editor;
    return () => editor.destroy();
  }, []);

  useEffect(() => {
    const editor = view.current;
    const { text } = latest.current;
    if (editor && editor.state.doc.toString() !== text) {
      editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: text } });
    }
  }, [props.text]);

  return <div class="editor" ref={parent} />;
}
