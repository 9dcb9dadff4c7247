package query

import (
	"context"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/search"
)

// maxSourceBytes limits the source text of one response, so that it fits gRPC's default limit.
const maxSourceBytes = 2 << 20

// SourceText is some lines of a file. It is zero if the source is not stored.
type SourceText struct {
	Text      string
	Line      uint32 // of the first line
	Truncated bool   // the definition continues
}

func (c *call) documents() search.Documents {
	return search.Documents{Backend: c.env.Index, Charge: c.r.Charge}
}

// excerpt returns a definition up to line last, within a size in bytes.
func excerpt(d *document.Document, span graph.Span, last uint32, size int) SourceText {
	if d == nil {
		return SourceText{}
	}
	lines := d.Excerpt(span.Line, min(last, span.EndLine))
	if lines == "" {
		return SourceText{}
	}
	text := strings.ToValidUTF8(strings.Clone(document.Clip(lines, size)), "\uFFFD")
	return SourceText{text, span.Line, last < span.EndLine || len(lines) > size}
}

// addSnippets gives each match its first lines, reading each file once.
func (c *call) addSnippets(ctx context.Context, matches []Match, lines uint32) error {
	if lines == 0 {
		return nil
	}
	const bytesPerLine = 400
	byFile := map[document.Ref][]*Match{}
	for i := range matches {
		ref := matches[i].File.Ref
		byFile[ref] = append(byFile[ref], &matches[i])
	}
	for ref, group := range byFile {
		d, err := c.documents().Read(ctx, ref, graph.RowSource)
		if err != nil {
			return read.SourceError(ctx, err)
		}
		for _, m := range group {
			m.Snippet = excerpt(d, graph.Span{Line: m.Line, EndLine: m.EndLine}, m.Line+lines-1,
				min(int(lines)*bytesPerLine, maxSourceBytes/len(matches)))
		}
	}
	return nil
}

// SymbolSource is a symbol with the text of its definition.
type SymbolSource struct {
	Symbol  *Symbol
	Source  SourceText
	Trailer *Trailer
}

// GetSource returns the stored source of a symbol or file.
func (e *Env) GetSource(ctx context.Context, ref Ref) (*SymbolSource, error) {
	c, ctx := e.begin(ctx)
	defer c.cancel()
	if err := e.searchEnabled(ctx); err != nil {
		return nil, err
	}
	v, err := c.resolve(ctx, ref)
	if err != nil {
		return nil, err
	}
	if err := c.r.Fetch(ctx, []*read.Vertex{v}, true); err != nil {
		return nil, err
	}
	s := c.r.Symbol(v)
	d, err := c.documents().Of(ctx, &s.Vertex, graph.RowSource)
	if err != nil {
		return nil, read.SourceError(ctx, err)
	}
	source := excerpt(d, s.Span, s.Span.EndLine, maxSourceBytes)
	if source.Text == "" {
		return nil, graph.Errorf("query.GetSource", graph.KindNotFound, "no source is stored for %s",
			s.QualifiedName()).WithRemedy("a current cgctl stores the source of the files that it " +
			"parses, unless the repository uses --no-source")
	}
	if source.Truncated {
		c.gap(GapLimit, 0, true, "the source is longer than %s", graph.Size(maxSourceBytes))
	}
	return &SymbolSource{s, source, c.end(s.RepoName)}, nil
}
