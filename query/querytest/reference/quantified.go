package reference

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// bounds returns how often something repeats; max is -1 for any number of times.
func bounds(l ast.Length) (least, most int) {
	least = l.Min
	if least == ast.Unbounded {
		least = 1
	}
	return least, l.Max
}

// trail lays an edge pattern of variable length. Its variable is the list of edges.
func (s *search) trail(p *ast.EdgePattern, r row, w *value.Path, found laid) error {
	least, most := bounds(p.Length)
	begin := len(w.Edges)
	var grow func(w *value.Path) error
	grow = func(w *value.Path) error {
		n := len(w.Edges) - begin
		if n >= least {
			edges := []any{}
			for _, e := range w.Edges[begin:] {
				edges = append(edges, e)
			}
			err := s.bind(p.Var, edges, r, func(r row) error { return found(r, w) })
			if err != nil {
				return err
			}
		}
		if n == most {
			return nil
		}
		return s.edge(p, r, w, func(_ row, w *value.Path) error { return grow(w) })
	}
	return grow(w)
}

// repeat lays a quantified path. Each repetition starts where the one before it ended; its
// variables become lists.
func (s *search) repeat(p *ast.Repeat, r row, w *value.Path, found laid) error {
	least, most := bounds(p.Length)
	names := patternNames([]ast.Path{p.Path})
	var grow func(w *value.Path, rounds []row) error
	grow = func(w *value.Path, rounds []row) error {
		if len(rounds) >= least {
			if err := found(gather(r, names, rounds), w); err != nil {
				return err
			}
		}
		if len(rounds) == most {
			return nil
		}
		return s.round(p, r, w, func(inner row, longer *value.Path) error {
			if len(longer.Edges) == len(w.Edges) {
				return nil // a round without an edge would go on for ever
			}
			return grow(longer, append(slices.Clone(rounds), inner))
		})
	}
	return grow(w, nil)
}

// round lays the repeated path once, from the end of w on.
func (s *search) round(p *ast.Repeat, r row, w *value.Path, found laid) error {
	from := end(w)
	return s.vertex(&p.Path.Start, from, r, func(r row) error {
		begin := &value.Path{Vertices: []*value.Vertex{from}}
		return s.hops(p.Path.Hops, r, begin, func(r row, part *value.Path) error {
			return s.bind(p.Path.Var, part, r, func(r row) error {
				ok, err := s.holds(p.Where, scope{row: r})
				if !ok || err != nil {
					return err
				}
				return found(r, &value.Path{
					Vertices: append(slices.Clone(w.Vertices), part.Vertices[1:]...),
					Edges:    append(slices.Clone(w.Edges), part.Edges...)})
			})
		})
	})
}

// gather binds each name to the list of its values in the rounds.
func gather(r row, names []string, rounds []row) row {
	for _, n := range names {
		values := []any{}
		for _, round := range rounds {
			values = append(values, round[n])
		}
		r = r.with(n, values)
	}
	return r
}

// candidate is one path that a path search may choose, with the state of the search at its end.
type candidate struct {
	row   row
	path  *value.Path
	used  []*value.Edge
	later []condition
}

// shortest finds all paths of a pattern and goes on with those that its search wants, for each pair
// of ends.
func (s *search) shortest(p *ast.Path, r row, found laid) error {
	var keys []string
	byEnds := map[string][]candidate{}
	err := s.anyPath(p, r, func(r row, w *value.Path) error {
		inner := scope{row: r}
		if p.Var.Present() {
			inner = inner.with(p.Var.Text, w)
		}
		if ok, err := s.holds(p.Where, inner); !ok || err != nil {
			return err
		}
		key := value.Key(w.Vertices[0], end(w))
		if byEnds[key] == nil {
			keys = append(keys, key)
		}
		byEnds[key] = append(byEnds[key],
			candidate{r, w, slices.Clone(s.used), slices.Clone(s.later)})
		return nil
	})
	if err != nil {
		return err
	}
	used, later := s.used, s.later
	defer func() { s.used, s.later = used, later }()
	for _, key := range keys {
		for _, c := range choose(p, byEnds[key]) {
			s.used, s.later = c.used, c.later
			if err := found(c.row, c.path); err != nil {
				return err
			}
		}
	}
	return nil
}

// choose returns the paths that the search of p wants of those between two vertices.
func choose(p *ast.Path, all []candidate) []candidate {
	slices.SortStableFunc(all, func(a, b candidate) int {
		return len(a.path.Edges) - len(b.path.Edges)
	})
	switch p.Search {
	case ast.ShortestPath:
		return all[:1]
	case ast.ShortestK:
		return all[:min(p.Count, len(all))]
	}
	groups := p.Count
	if p.Search == ast.AllShortestPaths {
		groups = 1
	}
	for i, c := range all {
		if i > 0 && len(c.path.Edges) > len(all[i-1].path.Edges) {
			groups--
		}
		if groups == 0 {
			return all[:i]
		}
	}
	return all
}

// shortestRows keeps, of the rows that differ only in the path p, those that its search wants.
func shortestRows(p *ast.Path, rows []row) (out []row) {
	var keys []string
	groups := map[string][]candidate{}
	for _, r := range rows {
		path, rest := r[p.Var.Text].(*value.Path), maps.Clone(r)
		delete(rest, p.Var.Text)
		delete(rest, p.Hops[0].Edge.Var.Text)
		key := value.Key(map[string]any(rest), path.Vertices[0], end(path))
		if groups[key] == nil {
			keys = append(keys, key)
		}
		groups[key] = append(groups[key], candidate{row: r, path: path})
	}
	for _, key := range keys {
		for _, c := range choose(p, groups[key]) {
			out = append(out, c.row)
		}
	}
	return out
}
