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
	return s.best(), nil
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
	found  []match // includes the best limit matches so far
	total  int     // all matches
	worst  match   // the last that trim kept, once it has dropped any
}

type match struct {
	*graph.Vertex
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
		if p.mode == mode && mode != SearchCamel {
			if done, err := s.sharedPass(ctx, p.spec, p.rank); done || err != nil {
				return err
			}
		}
	}
	for _, p := range passes {
		if mode != SearchAuto && mode != p.mode && p.mode != SearchExact || p.spec.Value == "" {
			continue
		}
		if mode == SearchAuto && s.total >= s.limit {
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
			if s.had[v] || s.outside(v.Props) || !s.kinds.Allows(v.Props.Kind) {
				continue
			}
			if rank == rankCamel && !camelMatch(parts, camel.Words(v.Props.Name)) {
				continue
			}
			s.had[v] = true
			s.add(v.Props, rank)
		}
		return nil
	})
}

// sharedPass does the work of the exact pass and of one that includes it, without copying the
// matches. It returns false if the source cannot do that.
func (s *nameSearch) sharedPass(ctx context.Context, spec graph.ScanSpec, rank int) (bool, error) {
	spec.Kinds, spec.Limit = s.kinds, maxSearchScan
	matches, equal, ok, err := s.r.ShareNamed(ctx, &spec)
	for i, v := range matches {
		switch {
		case s.repo != 0 && v.Repo != s.repo, s.outside(v), !s.kinds.Allows(v.Kind):
		case i < equal:
			s.add(v, rankFold)
		default:
			s.add(v, rank)
		}
	}
	return ok, err
}

// outside tells whether v is not in a container that is called like s.within.
func (s *nameSearch) outside(v *graph.Vertex) bool {
	if s.within == "" {
		return false
	}
	full := strings.ToLower(read.QualifiedName(v))
	full = strings.TrimSuffix(strings.TrimSuffix(full, strings.ToLower(v.Name)), ".")
	return !HasNameSuffix(strings.TrimSuffix(full, "/"), s.within)
}

// order compares by rank, then puts definitions before files, exported ones and ones outside of
// tests before others, short names before long ones.
func (s *nameSearch) order(v *graph.Vertex, rank int) int {
	if rank == rankFold && v.Name == s.name {
		rank = rankEqual
	}
	for _, worse := range []bool{placeKinds.Has(v.Kind), v.Has(graph.FlagTest),
		!v.Has(graph.FlagExported)} {
		rank *= 2
		if worse {
			rank++
		}
	}
	return rank<<32 + len(v.Name)
}

func compareMatches(a, b match) int {
	if a.order != b.order {
		return cmp.Compare(a.order, b.order)
	}
	return comparePlaces(a.Vertex, b.Vertex)
}

// add counts a match, and keeps it if it may be among the best.
func (s *nameSearch) add(v *graph.Vertex, rank int) {
	s.total++
	m := match{v, s.order(v, rank)}
	if s.worst.Vertex != nil && compareMatches(m, s.worst) > 0 {
		return
	}
	if s.found = append(s.found, m); len(s.found)/2 >= s.limit {
		s.trim()
	}
}

// trim sorts what was found and cuts it at the limit.
func (s *nameSearch) trim() {
	slices.SortFunc(s.found, compareMatches)
	if len(s.found) > s.limit {
		s.found, s.worst = s.found[:s.limit], s.found[s.limit-1]
	}
}

// best returns the best matches and reports the others as a gap.
func (s *nameSearch) best() []*read.Vertex {
	if cut := s.total - s.limit; cut > 0 {
		s.gap(GapLimit, uint64(cut), false, "only the best %d matches are listed", s.limit)
	}
	s.trim()
	out := make([]*read.Vertex, len(s.found))
	for i, m := range s.found {
		if out[i] = s.r.Vertex(m.ID); out[i].Props == nil {
			s.r.SetProps(out[i], m.Vertex, false)
		}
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
