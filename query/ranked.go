package query

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/search"
	"github.com/codegraphdb/codegraph/vector"
)

const opRanked = "query.Search"

// Defaults and limits of ranked search.
const (
	DefaultRankedRows = 10
	MaxQueryBytes     = 8 << 10
	MaxSnippetLines   = 200
)

// RankedRequest is a search by text, by vector, or for symbols similar to another.
type RankedRequest struct {
	Text         string
	Mode         search.Mode // zero: hybrid, or semantic without Text
	Vector       []float32   // replaces the embedding of Text
	Model        string      // id of the model that Vector comes from; empty is not checked
	SimilarTo    *Ref        // replaces Text and Vector
	Filter       SearchFilter
	Accuracy     shardsearch.Accuracy
	Limit        int // zero: DefaultRankedRows
	SnippetLines int
}

// Match is one result of a ranked search.
type Match struct {
	search.Hit
	Symbol  *Symbol // located at the definition that matched
	Snippet SourceText
}

// Search returns the best matches, best first.
func (e *Env) Search(ctx context.Context, req *RankedRequest) ([]Match, *Trailer, error) {
	c, ctx := e.begin(ctx)
	defer c.cancel()
	hits, vertices, err := c.rank(ctx, req)
	if err != nil {
		return nil, nil, err
	}
	out := make([]Match, len(hits))
	for i, h := range hits {
		s := c.r.Symbol(vertices[i])
		if s.Path != h.File.Path || s.Repo != h.File.Repo {
			s.Repo, s.RepoName = h.File.Repo, e.Snapshot.RepoName(h.File.Repo)
			s.Path = strings.ToValidUTF8(h.File.Path, "\uFFFD")
			s.Span = graph.Span{Line: h.Line, EndLine: h.EndLine}
		}
		out[i] = Match{Hit: h, Symbol: s}
	}
	if err := c.addSnippets(ctx, out, uint32(req.SnippetLines)); err != nil {
		return nil, nil, err
	}
	return out, c.end(req.Filter.Repo), nil
}

func invalidSearch(format string, args ...any) *graph.Error {
	return graph.Errorf(opRanked, graph.KindInvalid, format, args...)
}

func (e *Env) searchEnabled(ctx context.Context) error {
	if e.Index == nil {
		return graph.Errorf(opRanked, graph.KindUnsupported, "this graph has no search index").
			WithReason(graph.ReasonNotEnabled)
	}
	return e.Index.Enabled(ctx)
}

// rank runs a search and fetches the vertex of each hit.
func (c *call) rank(ctx context.Context, req *RankedRequest) ([]search.Hit, []*read.Vertex, error) {
	q, err := req.validate()
	if err != nil {
		return nil, nil, err
	}
	if err := c.env.searchEnabled(ctx); err != nil {
		return nil, nil, err
	}
	if q.Filter, err = c.searchFilter(ctx, &req.Filter); err != nil {
		return nil, nil, err
	}
	if err := c.queryVector(ctx, req, q); err != nil {
		return nil, nil, err
	}
	hits, damaged, err := search.Run(ctx, c.env.Index, q)
	if err != nil {
		return nil, nil, read.SourceError(ctx, err)
	}
	c.coverageGaps(q, damaged)
	vertices := make([]*read.Vertex, len(hits))
	for i, h := range hits {
		vertices[i] = c.r.Vertex(h.ID)
	}
	if err := c.r.Fetch(ctx, vertices, false); err != nil {
		return nil, nil, err
	}
	n := 0
	for i, v := range vertices { // a partial read may have left out the vertex's shard
		if v.Props != nil && v.Props.Kind != graph.KindNone || !c.env.Limits.AllowPartial {
			hits[n], vertices[n] = hits[i], v
			n++
		}
	}
	return hits[:n], vertices[:n], nil
}

func (req *RankedRequest) validate() (*search.Query, error) {
	q := &search.Query{Mode: req.Mode, Text: strings.TrimSpace(req.Text), Accuracy: req.Accuracy,
		Limit: cmp.Or(req.Limit, DefaultRankedRows)}
	hasVector := len(req.Vector) > 0 || req.SimilarTo != nil
	if q.Mode == 0 && q.Text == "" {
		q.Mode = search.Semantic
	}
	q.Mode = cmp.Or(q.Mode, search.Hybrid)
	switch {
	case len(req.Text) > MaxQueryBytes:
		return nil, invalidSearch("the search text has %d bytes (limit %d)", len(req.Text), MaxQueryBytes)
	case q.Text == "" && (!hasVector || q.Mode != search.Semantic):
		return nil, invalidSearch("the search text is empty")
	case hasVector && q.Mode == search.Text:
		return nil, invalidSearch("text mode does not take a vector")
	case q.Limit < 1 || q.Limit > search.MaxResults:
		return nil, invalidSearch("a search returns 1 to %d results, not %d", search.MaxResults, q.Limit)
	case req.SnippetLines > MaxSnippetLines:
		return nil, invalidSearch("a snippet has at most %d lines, not %d", MaxSnippetLines,
			req.SnippetLines)
	}
	return q, nil
}

// queryVector sets the vector of a search that brings one or names a symbol.
func (c *call) queryVector(ctx context.Context, req *RankedRequest, q *search.Query) (err error) {
	model := c.env.Index.Model()
	switch {
	case req.Model != "" && req.Model != model.ID:
		return graph.Errorf(opRanked, graph.KindNotFound, "unknown model %.200q: searches use %q",
			req.Model, model.ID).WithRemedy("`cgctl model show` lists the cluster's models")
	case req.SimilarTo != nil:
		v, err := c.resolve(ctx, *req.SimilarTo)
		if err != nil {
			return err
		}
		q.Exclude = v.ID
		q.Vector, err = c.storedVector(ctx, v.Props, model)
		return err
	case len(req.Vector) == 0:
		return nil
	case len(req.Vector) != model.Dim:
		return invalidSearch("the vector has %d dimensions; model %q has %d", len(req.Vector),
			model.ID, model.Dim)
	}
	if q.Vector, err = vector.Quantize(req.Vector); err != nil {
		return invalidSearch("the query vector is invalid: %w", err)
	}
	return nil
}

func (c *call) storedVector(ctx context.Context, v *graph.Vertex, model shardsearch.Model) (
	[]int8, error) {
	if !document.Kinds().Has(v.Kind) {
		return nil, invalidSearch("%s has no vector: its kind is %s", read.QualifiedName(v), v.Kind).
			WithRemedy("name a function, method, type, variable or constant")
	}
	d, err := c.documents().Of(ctx, v, graph.RowSymbols, graph.RowVectors)
	if err != nil {
		return nil, read.SourceError(ctx, err)
	}
	if d != nil {
		at := slices.IndexFunc(d.Symbols, func(s document.Symbol) bool { return s.ID == v.ID })
		if codes, ok := d.Codes(model.ID, model.Dim); ok && at >= 0 {
			return codes[at*model.Dim:][:model.Dim], nil
		}
	}
	return nil, graph.Errorf(opRanked, graph.KindNotFound, "no vector is stored for %s",
		read.QualifiedName(v)).WithRemedy("ingest its repository with a current cgctl")
}

// coverageGaps names the repositories that a search could not see in full.
func (c *call) coverageGaps(q *search.Query, damaged int) {
	add := func(count int, detail string) {
		gap := Gap{Cause: GapNotIndexed, Count: uint64(count), Detail: detail}
		if count > 0 && !slices.Contains(c.gaps, gap) { // a procedure runs once per row
			c.gaps = append(c.gaps, gap)
		}
	}
	model := c.env.Index.Model().ID
	var names []string
	for i := range c.env.Snapshot.Revisions {
		r := &c.env.Snapshot.Revisions[i]
		covered := r.Indexed && (q.Mode == search.Text || slices.Contains(r.Models, model))
		if !covered && (q.Filter.Repo == 0 || q.Filter.Repo == r.Repo) {
			names = append(names, r.Name)
		}
	}
	add(len(names), "repositories without a full index and vectors, until a current cgctl ingests "+
		"them: "+strings.Join(names, ", "))
	add(damaged, "files whose search data is malformed")
}
