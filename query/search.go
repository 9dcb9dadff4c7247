package query

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/camel"
	"github.com/codegraphdb/codegraph/query/read"
)

// SearchMode is how names are compared. Values are those of the wire.
type SearchMode uint8

// The ways to compare names.
const (
	SearchAuto      SearchMode = iota // exact, prefix, camel-case, substring, until there are enough
	SearchExact                       // whatever the case of letters; equal case goes first
	SearchPrefix                      // the name begins with the text
	SearchSubstring                   // the name holds the text
	SearchCamel                       // schOne finds scheduleOne: each part begins a part of the name
)

// SearchRequest asks for symbols by name. Text may be qualified: a.b finds names like b in what is
// called like a.
type SearchRequest struct {
	Text  string
	Mode  SearchMode
	Kinds graph.KindSet // zero means any
	Repo  string
	Limit int // rows; zero means DefaultSearchRows
}

// DefaultSearchRows is how many matches SearchSymbols returns unless told otherwise.
const DefaultSearchRows = 50

// maxSearchScan is how many vertices of one shard a search looks at per way to compare.
const maxSearchScan = 10_000

// SearchSymbols returns the symbols whose names match, best first: by way to compare (equal, equal
// but for case, prefix, camel-case, substring), then definitions before files, exported ones,
// ones outside of tests, shorter names, and place. A cut at the limit is a gap.
func (e *Env) SearchSymbols(ctx context.Context, req SearchRequest) ([]*Symbol, *Trailer, error) {
	repo, err := e.repoFilter(opSearch, req.Repo)
	if err != nil {
		return nil, nil, err
	}
	c, ctx := e.begin(ctx)
	defer c.cancel()
	found, err := c.search(ctx, req, repo)
	if err != nil {
		return nil, nil, err
	}
	out := make([]*Symbol, len(found))
	for i, v := range found {
		out[i] = c.r.Symbol(v)
	}
	return out, c.end(req.Repo), nil
}

const opSearch = "query.SearchSymbols"

// search returns the best matches, with their properties.
func (c *call) search(ctx context.Context, req SearchRequest, repo graph.RepoID) ([]*read.Vertex,
	error) {
	text := strings.TrimSpace(req.Text)
	if text == "" {
		return nil, graph.Errorf(opSearch, graph.KindInvalid, "the text to search for is empty")
	}
	limit := req.Limit
	if limit <= 0 {
		limit = DefaultSearchRows
	}
	limit = min(limit, c.r.Limits().MaxRows)
	s := &nameSearch{call: c, kinds: req.Kinds, repo: repo, limit: limit,
		had: map[*read.Vertex]bool{}}
	s.name = text
	if at := strings.LastIndexAny(text, "./"); at > 0 && at < len(text)-1 {
		s.within, s.name = strings.ToLower(text[:at]), text[at+1:]
	}
	if err := c.cut(ctx, s.run(ctx, req.Mode)); err != nil {
		return nil, err
	}
	found := s.best()
	return found, c.r.Fetch(ctx, found, false)
}

// nameSearch collects matches.
type nameSearch struct {
	*call
	name   string
	within string // lower case; what the container is called like
	kinds  graph.KindSet
	repo   graph.RepoID
	limit  int
	had    map[*read.Vertex]bool
	found  []match
}

type match struct {
	*read.Vertex
	order int // the best match has the least
}

// The ways in which a name matches, the best first.
const (
	rankEqual = iota
	rankFold
	rankPrefix
	rankCamel
	rankSubstring
)

func (s *nameSearch) run(ctx context.Context, mode SearchMode) error {
	lower := strings.ToLower(s.name)
	passes := []struct {
		mode SearchMode
		rank int
		spec graph.ScanSpec
	}{
		{SearchExact, rankFold, graph.ScanSpec{Index: graph.IndexNameLower, Value: lower}},
		{SearchPrefix, rankPrefix, graph.ScanSpec{Index: graph.IndexNameLower, Value: lower,
			Match: graph.MatchPrefix}},
		{SearchCamel, rankCamel, graph.ScanSpec{Index: graph.IndexCamel,
			Value: longest(camel.Words(s.name)), Match: graph.MatchPrefix}},
		{SearchSubstring, rankSubstring, graph.ScanSpec{Index: graph.IndexNameLower, Value: lower,
			Match: graph.MatchSubstring}},
	}
	if mode > SearchCamel {
		return graph.Errorf("query.SearchSymbols", graph.KindInvalid, "there is no search mode %d",
			mode)
	}
	for _, p := range passes {
		if mode != SearchAuto && mode != p.mode && p.mode != SearchExact || p.spec.Value == "" {
			continue
		}
		if mode == SearchAuto && len(s.found) >= s.limit {
			break
		}
		p.spec.Kinds, p.spec.Repo, p.spec.Limit = s.kinds, s.repo, maxSearchScan
		if err := s.pass(ctx, &p.spec, p.rank); err != nil {
			return err
		}
	}
	return nil
}

func (s *nameSearch) pass(ctx context.Context, spec *graph.ScanSpec, rank int) error {
	parts := camel.Words(s.name)
	return s.r.Scan(ctx, spec, func(batch []*read.Vertex) error {
		for _, v := range batch {
			if s.had[v] || s.outside(v) || !s.kinds.Allows(v.Props.Kind) {
				continue
			}
			if rank == rankCamel && !camelMatch(parts, camel.Words(v.Props.Name)) {
				continue
			}
			s.had[v] = true
			s.found = append(s.found, match{v, s.order(v, rank)})
		}
		return nil
	})
}

// outside tells whether v is not in a container that is called like s.within.
func (s *nameSearch) outside(v *read.Vertex) bool {
	if s.within == "" {
		return false
	}
	full := strings.ToLower(read.QualifiedName(v.Props))
	full = strings.TrimSuffix(strings.TrimSuffix(full, strings.ToLower(v.Props.Name)), ".")
	return !HasNameSuffix(strings.TrimSuffix(full, "/"), s.within)
}

// order compares by rank, then puts definitions before files, exported ones and ones outside of
// tests before others, short names before long ones.
func (s *nameSearch) order(v *read.Vertex, rank int) int {
	if rank == rankFold && v.Props.Name == s.name {
		rank = rankEqual
	}
	for _, worse := range []bool{placeKinds.Has(v.Props.Kind), v.Props.Has(graph.FlagTest),
		!v.Props.Has(graph.FlagExported)} {
		rank *= 2
		if worse {
			rank++
		}
	}
	return rank<<32 + len(v.Props.Name)
}

// best sorts what was found and cuts it at the limit.
func (s *nameSearch) best() []*read.Vertex {
	if cut := len(s.found) - s.limit; cut > 0 {
		s.gap(GapLimit, uint64(cut), false, "only the best %d matches are listed", s.limit)
		slices.SortFunc(s.found, func(a, b match) int { return cmp.Compare(a.order, b.order) })
		last := s.found[s.limit-1].order // places are compared only of those that may be listed
		s.found = slices.DeleteFunc(s.found, func(m match) bool { return m.order > last })
	}
	slices.SortFunc(s.found, func(a, b match) int {
		if a.order != b.order {
			return cmp.Compare(a.order, b.order)
		}
		return byPlace(a.Vertex, b.Vertex)
	})
	s.found = s.found[:min(len(s.found), s.limit)]
	out := make([]*read.Vertex, len(s.found))
	for i := range out {
		out[i] = s.found[i].Vertex
	}
	return out
}

// camelMatch tells whether every part of the query begins a part of the name, in order.
func camelMatch(query, name []string) bool {
	at := 0
	for _, q := range query {
		for at < len(name) && !strings.HasPrefix(name[at], q) {
			at++
		}
		if at == len(name) {
			return false
		}
		at++
	}
	return len(query) > 0
}

func longest(parts []string) string {
	best := ""
	for _, p := range parts {
		if len(p) > len(best) {
			best = p
		}
	}
	return best
}
