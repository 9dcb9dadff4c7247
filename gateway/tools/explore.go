package tools

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

const (
	matches       = 15 // listed for a question
	previewLines  = 20
	shownRelated  = 8
	maxLineLength = 400
)

type exploreInput struct {
	Query string `json:"query" jsonschema:"a question, a symbol, path:line or a file path"`
	Repo  string `json:"repo,omitempty" jsonschema:"only this repository"`
	paging
}

// explore writes the most useful parts first, so that the first page has some of each.
func explore(ctx context.Context, r *result, in exploreInput) error {
	best, others, err := r.resolve(ctx, strings.TrimSpace(in.Query), in.Repo)
	if err != nil {
		return err
	}
	if best == nil {
		r.line("no matches; the overview tool lists the indexed repositories")
		return nil
	}
	s, lines := best.GetSymbol(), sourceLines(best.GetSource())
	r.line("%s", r.symbol(s))
	if doc := strings.Join(strings.Fields(s.GetDoc()), " "); doc != "" {
		r.line("doc: %s", clip(doc, maxLineLength))
	}
	shown := r.source(best.GetSource().GetLine(), lines, r.budget*2/5)
	switch {
	case len(lines) == 0:
		r.line("source is not stored; signature: %s", s.GetSignature())
	case shown < len(lines):
		r.line("... %d more lines at the end of this result", len(lines)-shown)
	}
	if best.GetSource().GetTruncated() {
		r.gaps = append(r.gaps, "source: the definition is longer than the server returns")
	}
	if err := r.related(ctx, s); err != nil {
		return err
	}
	r.otherMatches(others)
	if shown < len(lines) {
		r.line("")
		r.line("rest of %s:", describe(s))
		r.source(best.GetSource().GetLine()+uint32(shown), lines[shown:], -1)
	}
	return nil
}

// resolve reads a query as the name of a symbol if it can be one, and else searches for it.
func (r *result) resolve(ctx context.Context, query, repo string) (*queryv1.GetSourceResponse,
	*queryv1.SearchResponse, error) {
	if query == "" {
		return nil, nil, invalid("query is empty")
	}
	found := &queryv1.SearchResponse{}
	best, err := r.definition(ctx, &queryv1.SymbolRef{Symbol: query, Repo: repo})
	switch kind := graph.KindOf(err); {
	case err == nil:
		return best, nil, nil
	case kind == graph.KindAmbiguous:
		found.Symbols = codegraph.Candidates(err)
		slices.SortStableFunc(found.Symbols, func(a, b *queryv1.Symbol) int { return rank(a) - rank(b) })
	case kind == graph.KindNotFound || kind == graph.KindInvalid:
		found, err = r.client.Search(ctx, &queryv1.SearchRequest{Text: query, Options: r.options(matches),
			Filter: &queryv1.SearchFilter{Repo: repo}, SnippetLines: previewLines})
		if err != nil {
			return nil, nil, err
		}
		r.observe("search", found.GetTrailer())
		if !strings.Contains(strings.ToLower(query), "test") {
			leadWithSubject(found)
		}
		if len(found.GetSymbols()) > 0 && !strings.Contains(query, " ") {
			r.line("no symbol has this name; the closest match is:")
		}
	default:
		return nil, nil, err
	}
	if len(found.GetSymbols()) == 0 {
		return nil, nil, nil
	}
	best, err = r.definition(ctx, refOf(found.GetSymbols()[0]))
	return best, found, err
}

// leadWithSubject swaps a leading test with the best match that is not a test.
func leadWithSubject(found *queryv1.SearchResponse) {
	symbols, snippets := found.GetSymbols(), found.GetSnippets()
	i := slices.IndexFunc(symbols, func(s *queryv1.Symbol) bool { return !s.GetTest() })
	if i > 0 && i < len(snippets) {
		symbols[0], symbols[i] = symbols[i], symbols[0]
		snippets[0], snippets[i] = snippets[i], snippets[0]
	}
}

// rank orders the candidates of an ambiguous name.
func rank(s *queryv1.Symbol) int {
	switch {
	case s.GetPath() == "":
		return 3
	case s.GetTest() || s.GetGenerated():
		return 2
	case s.GetKind() == "Field" || s.GetKind() == "Variable":
		return 1
	}
	return 0
}

func refOf(s *queryv1.Symbol) *queryv1.SymbolRef {
	return &queryv1.SymbolRef{Symbol: s.GetKey(), Repo: s.GetRepo()}
}

func (r *result) definition(ctx context.Context, ref *queryv1.SymbolRef) (
	*queryv1.GetSourceResponse, error) {
	resp, err := r.client.GetSource(ctx, &queryv1.GetSourceRequest{Ref: ref, Options: r.options(0)})
	r.observe("source", resp.GetTrailer())
	return resp, err
}

func sourceLines(t *queryv1.SourceText) []string {
	return slices.Collect(strings.Lines(t.GetText()))
}

// source writes numbered lines until they fill room bytes, and returns how many it wrote. A
// negative room is no limit.
func (r *result) source(first uint32, lines []string, room int) int {
	start := r.text.Len()
	for i, l := range lines {
		if room >= 0 && r.text.Len()-start > room {
			return i
		}
		r.numbered(int(first)+i, safetext.Lines(clip(strings.TrimRight(l, "\r\n"), maxLineLength)))
	}
	return len(lines)
}

// related writes the first few of each relation that applies to a symbol.
func (r *result) related(ctx context.Context, s *queryv1.Symbol) error {
	kinds := []string{"references", "tests"}
	switch s.GetKind() {
	case "Function", "Constructor":
		kinds = []string{"callers", "callees", "tests"}
	case "Method":
		kinds = []string{"callers", "callees", "implementations", "tests"}
	case "Class", "Struct", "Interface", "Enum", "TypeAlias":
		kinds = []string{"members", "implementations", "references", "tests"}
	case "File", "Directory", "Package", "Module", "Repository":
		kinds = []string{"members", "references"}
	}
	for _, kind := range kinds {
		_, list, err := r.relations(ctx, kind, refOf(s))
		if err != nil {
			return err
		}
		if kind == "implementations" && len(list) == 0 {
			continue
		}
		slices.SortStableFunc(list, func(a, b *queryv1.Relation) int {
			return cmp.Compare(rank(a.GetSymbol()), rank(b.GetSymbol()))
		})
		r.line("%s (%d):", kind, len(list))
		var external []string
		list = slices.DeleteFunc(list, func(rel *queryv1.Relation) bool {
			if s := rel.GetSymbol(); s.GetKind() == "ExternalSymbol" {
				external = append(external, path.Base(s.GetQualifiedName()))
				return true
			}
			return false
		})
		for _, rel := range list[:min(len(list), shownRelated)] {
			r.relation(rel)
		}
		if more := len(list) - shownRelated; more > 0 {
			r.line("  ... %d more in the relations tool", more)
		}
		if len(external) > 0 {
			r.line("  external: %s", clip(strings.Join(external, " "), maxLineLength/2))
		}
	}
	return nil
}

func (r *result) otherMatches(found *queryv1.SearchResponse) {
	if len(found.GetSymbols()) < 2 {
		return
	}
	r.line("")
	r.line("other matches:")
	for i, s := range found.GetSymbols() {
		if i == 0 {
			continue
		}
		r.line("%s", r.symbol(s))
		if i < len(found.GetSnippets()) {
			text := found.GetSnippets()[i]
			lines := sourceLines(text)
			if r.source(text.GetLine(), lines, r.budget/(12*i)) < len(lines) || text.GetTruncated() {
				r.line("...")
			}
		}
	}
}
