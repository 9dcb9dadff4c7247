package analysis

import (
	"context"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/search"
)

// document returns sections of a file's stored document; nil if there is none.
func (g *Graph) document(ctx context.Context, f *file, sections ...byte) (
	*document.Document, error) {
	if err := g.session.live(ctx); err != nil || g.state.Index == nil || f.lang == "" {
		return nil, err
	}
	v := *g.vertex[f.node]
	if f.pkg != none { // the document is in this slot
		v.ID = g.ids[f.pkg]
	}
	d, err := search.Documents{Backend: g.state.Index, Charge: g.session.Reader.Charge}.
		Of(ctx, &v, sections...)
	if err != nil {
		return nil, read.SourceError(ctx, err)
	}
	return d, nil
}

// source returns the text of a file; ok is false if it is not stored.
func (g *Graph) source(ctx context.Context, f *file) (text string, ok bool, err error) {
	if text, ok := g.sources[f.path]; ok {
		return text, true, nil
	}
	if f.node == none || g.vertex[f.node].Status == graph.StatusSkipped {
		return "", false, nil
	}
	if g.lastText.path != f.path {
		d, err := g.document(ctx, f, graph.RowSource)
		if err != nil {
			return "", false, err
		}
		if g.lastText.path, g.lastText.text = f.path, ""; d != nil {
			g.lastText.text = d.Source
		}
	}
	return g.lastText.text, g.lastText.text != "" || g.vertex[f.node].Span.EndLine == 0, nil
}

// text returns the definition of a symbol; empty if it is not stored.
func (g *Graph) text(ctx context.Context, n node) (string, error) {
	v := g.vertex[n]
	src, _, err := g.source(ctx, g.fileOf(v))
	lines := (&document.Document{Source: src}).Excerpt(v.Span.Line, v.Span.EndLine)
	last := strings.LastIndexByte(strings.TrimSuffix(lines, "\n"), '\n') + 1
	if end := last + int(v.Span.EndColumn) - 1; v.Span.EndColumn > 1 && end < len(lines) {
		lines = lines[:end]
	}
	return lines[min(max(int(v.Span.Column)-1, 0), len(lines)):], err
}

// hidesCode reports whether a file is first-party code that ingest did not read, and returns the
// language that it may refer to.
func (g *Graph) hidesCode(f *file) (language string, hides bool) {
	v := g.vertex[f.node]
	switch v.Reason {
	case "vendored", "symbolic link", "minified":
		return "", false
	}
	for _, host := range hostLanguages {
		if f.lang == "" && graph.FamiliesCalledBy(f.path)&graph.FamilyOf(host) != 0 {
			return host, true
		}
	}
	return f.lang, v.Status == graph.StatusSkipped && f.lang != ""
}
