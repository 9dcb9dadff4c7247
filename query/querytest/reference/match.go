package reference

import (
	"fmt"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// match finds all ways to lay the patterns over the graph, for each row. OPTIONAL MATCH keeps a row
// for which there is none, with nulls.
func (x *run) match(c *ast.Match, t table) (table, error) {
	names := patternNames(c.Paths)
	return t.each(names, func(r row) ([]row, error) {
		out, err := x.matches(c.Paths, c.Where, r)
		if len(out) > 0 || err != nil || !c.Optional {
			return out, err
		}
		for _, n := range names {
			if _, bound := r[n]; !bound {
				r = r.with(n, nil)
			}
		}
		return []row{r}, nil
	})
}

// matches returns r once for each match, with the pattern's variables.
func (x *run) matches(paths []ast.Path, where ast.Expr, r row) ([]row, error) {
	var out []row
	s := &search{run: x}
	var legacy []ast.Path // they choose when WHERE has been applied (R3)
	paths = slices.Clone(paths)
	for i := range paths {
		if p := &paths[i]; p.Search == ast.ShortestPath || p.Search == ast.AllShortestPaths {
			legacy, p.Search = append(legacy, *p), ast.AllPaths
			if !p.Var.Present() {
				legacy[len(legacy)-1].Var.Text = fmt.Sprint(" path", paths[i].Span.Start)
			}
		}
		if !paths[i].Var.Present() { // so that rows tell apart what has no name
			paths[i].Var.Text = fmt.Sprint(" path", paths[i].Span.Start)
		}
	}
	err := s.paths(paths, r, func(r row) error {
		ok, err := x.holds(where, scope{row: r})
		if ok {
			out = append(out, r)
		}
		return err
	})
	for i := range legacy {
		out = shortestRows(&legacy[i], out)
	}
	for _, r := range out {
		for i := range paths {
			delete(r, fmt.Sprint(" path", paths[i].Span.Start))
		}
	}
	return out, err
}

// laid is called for every way to lay a part of a path pattern: with the row that has the new
// variables, and the path so far.
type laid func(row, *value.Path) error

// search is the backtracking over the patterns of one clause. Each step calls found for every way
// to go on.
type search struct {
	*run
	used  []*value.Edge // by the patterns so far: no edge is taken twice
	later []condition
}

// condition is a map of properties that names a variable which the pattern binds later on.
type condition struct {
	wanted     ast.Expr
	properties map[string]any
	where      bool // wanted is the WHERE inside a pattern instead
}

func (s *search) paths(paths []ast.Path, r row, found func(row) error) error {
	if len(paths) > 0 {
		return s.path(&paths[0], r, func(r row) error { return s.paths(paths[1:], r, found) })
	}
	for _, c := range s.later {
		check := func() (bool, error) { return s.carries(c.properties, c.wanted, r) }
		if c.where {
			check = func() (bool, error) { return s.holds(c.wanted, scope{row: r}) }
		}
		ok, err := check()
		if !ok || err != nil {
			return err
		}
	}
	return found(r)
}

// path lays one path pattern and binds its name.
func (s *search) path(p *ast.Path, r row, found func(row) error) error {
	named := func(r row, w *value.Path) error {
		return s.bind(p.Var, w, r, found)
	}
	if p.Search != ast.AllPaths {
		return s.shortest(p, r, named)
	}
	before := s.later
	s.later = append(slices.Clip(s.later), condition{wanted: p.Where, where: true})
	defer func() { s.later = before }()
	return s.anyPath(p, r, named)
}

func (s *search) anyPath(p *ast.Path, r row, found laid) error {
	for _, v := range s.graph.vertices {
		err := s.vertex(&p.Start, v, r, func(r row) error {
			return s.hops(p.Hops, r, &value.Path{Vertices: []*value.Vertex{v}}, found)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// hops lays the rest of a path pattern, of which w is the part so far.
func (s *search) hops(hops []ast.Hop, r row, w *value.Path, found laid) error {
	if len(hops) == 0 {
		return found(r, w)
	}
	h := &hops[0]
	next := func(r row, w *value.Path) error {
		return s.vertex(&h.To, end(w), r, func(r row) error { return s.hops(hops[1:], r, w, found) })
	}
	switch {
	case h.Repeat != nil:
		return s.repeat(h.Repeat, r, w, next)
	case h.Edge.Length.Variable:
		return s.trail(&h.Edge, r, w, next)
	}
	return s.edge(&h.Edge, r, w, func(r row, w *value.Path) error {
		return s.bind(h.Edge.Var, w.Edges[len(w.Edges)-1], r, func(r row) error { return next(r, w) })
	})
}

func end(w *value.Path) *value.Vertex { return w.Vertices[len(w.Vertices)-1] }

// edge tries every edge as the next of the path. It does not bind the pattern's variable.
func (s *search) edge(p *ast.EdgePattern, r row, w *value.Path, found laid) error {
	types, err := s.static(&p.Types, scope{row: r})
	if err != nil {
		return err
	}
	for _, e := range s.graph.edges {
		if slices.Contains(s.used, e) || !hasLabels(&types, []string{e.Type}) {
			continue
		}
		to := across(e, end(w), p.Direction)
		if to == nil {
			continue
		}
		longer := &value.Path{Vertices: append(slices.Clone(w.Vertices), to),
			Edges: append(slices.Clone(w.Edges), e)}
		s.used = append(s.used, e)
		err := s.properties(e.Properties, p.Props, r, func() error { return found(r, longer) })
		s.used = s.used[:len(s.used)-1]
		if err != nil {
			return err
		}
	}
	return nil
}

// across returns the vertex that e leads to from v in a direction, nil if it leads nowhere.
func across(e *value.Edge, v *value.Vertex, d ast.Direction) *value.Vertex {
	switch {
	case e.From == v && d != ast.In:
		return e.To
	case e.To == v && d != ast.Out:
		return e.From
	}
	return nil
}

// vertex checks one vertex against its pattern.
func (s *search) vertex(p *ast.VertexPattern, v *value.Vertex, r row, found func(row) error) error {
	if labels, err := s.static(&p.Labels, scope{row: r}); err != nil || !hasLabels(&labels, v.Labels) {
		return err
	}
	return s.bind(p.Var, v, r, func(r row) error {
		return s.properties(v.Properties, p.Props, r, func() error { return found(r) })
	})
}

// bind gives a variable its value. One that has a value already must have the same.
func (s *search) bind(name ast.Name, v any, r row, found func(row) error) error {
	if !name.Present() {
		return found(r)
	}
	old, bound := r[name.Text]
	if !bound {
		return found(r.with(name.Text, v))
	}
	if value.Equal(old, v) == true {
		return found(r)
	}
	return nil
}

// properties goes on if all that the pattern wants is there. What cannot be computed yet is checked
// when the whole pattern is laid.
func (s *search) properties(have map[string]any, wanted ast.Expr, r row, found func() error) error {
	if !known(wanted, r) {
		s.later = append(s.later, condition{wanted: wanted, properties: have})
		err := found()
		s.later = s.later[:len(s.later)-1]
		return err
	}
	ok, err := s.carries(have, wanted, r)
	if !ok || err != nil {
		return err
	}
	return found()
}

// known says whether all variables of an expression have values; those that an expression makes
// itself count as missing, which only puts the check off.
func known(e ast.Expr, r row) bool {
	all := true
	ast.Walk(e, func(e ast.Expr) bool {
		if v, ok := e.(*ast.Variable); ok {
			_, bound := r[v.Name]
			all = all && bound
		}
		return true
	})
	return all
}

// carries says whether have holds every property of the map that wanted stands for.
func (x *run) carries(have map[string]any, wanted ast.Expr, r row) (bool, error) {
	if wanted == nil {
		return true, nil
	}
	v, err := x.eval(wanted, scope{row: r})
	if err != nil {
		return false, err
	}
	m, ok := v.(map[string]any)
	for k, want := range m {
		ok = ok && value.Equal(have[k], want) == true
	}
	return ok, nil
}

// static computes the dynamic parts of labels or types.
func (x *run) static(l *ast.Labels, s scope) (ast.Labels, error) {
	return value.StaticLabels(l, func(e ast.Expr) (any, error) { return x.eval(e, s) })
}

// labelList computes the labels that CREATE, SET or REMOVE names.
func (x *run) labelList(l *ast.Labels, r row) ([]string, error) {
	names, dynamic, _ := l.List()
	values, err := x.evalAll(dynamic, scope{row: r})
	for i := 0; err == nil && i < len(values); i++ {
		var more []string
		more, err = value.LabelNames(values[i])
		names = append(names, more...)
	}
	return names, err
}

// hasLabels judges a label expression on the labels of a vertex or the type of an edge.
func hasLabels(l *ast.Labels, labels []string) bool {
	has := func(name string) bool { return slices.Contains(labels, name) }
	return value.MeetsLabels(l, has, len(labels) > 0)
}

// patternNames lists the variables of path patterns in the order of the text.
func patternNames(paths []ast.Path) []string {
	var out []string
	add := func(names ...ast.Name) {
		for _, n := range names {
			if n.Present() {
				out = append(out, n.Text)
			}
		}
	}
	for i := range paths {
		p := &paths[i]
		add(p.Var, p.Start.Var)
		for j := range p.Hops {
			h := &p.Hops[j]
			if h.Repeat != nil {
				out = append(out, patternNames([]ast.Path{h.Repeat.Path})...)
			}
			add(h.Edge.Var, h.To.Var)
		}
	}
	return out
}
