package reference

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/value"
)

// write runs the clauses that change the graph.
func (x *run) write(c ast.Clause, t table) (table, error) {
	one := func(f func(row) error) (table, error) {
		return t.each(nil, func(r row) ([]row, error) { return []row{r}, f(r) })
	}
	switch c := c.(type) {
	case *ast.Create:
		return t.each(patternNames(c.Paths), func(r row) ([]row, error) {
			r, err := x.create(c.Paths, r)
			return []row{r}, err
		})
	case *ast.Merge:
		return t.each(patternNames([]ast.Path{c.Path}), func(r row) ([]row, error) {
			return x.merge(c, r)
		})
	case *ast.Set:
		return one(func(r row) error { return x.set(c.Items, r) })
	case *ast.Remove:
		return one(func(r row) error { return x.removeItems(c.Items, r) })
	case *ast.Delete:
		return x.delete(c, t)
	}
	return table{}, value.Errorf(value.Unsupported, value.NotOffered, "%T is not offered", c)
}

// create makes what the patterns describe, except vertices that are bound already.
func (x *run) create(paths []ast.Path, r row) (row, error) {
	for i := range paths {
		p := &paths[i]
		v, r2, err := x.createVertex(&p.Start, r)
		if err != nil {
			return nil, err
		}
		r = r2
		w := &value.Path{Vertices: []*value.Vertex{v}}
		for j := range p.Hops {
			if r, err = x.createHop(&p.Hops[j], w, r); err != nil {
				return nil, err
			}
		}
		if p.Var.Present() {
			r = r.with(p.Var.Text, w)
		}
	}
	return r, nil
}

func (x *run) createVertex(p *ast.VertexPattern, r row) (*value.Vertex, row, error) {
	if old, bound := r[p.Var.Text]; bound && p.Var.Present() {
		v, ok := old.(*value.Vertex)
		if !ok || v.Deleted {
			return nil, nil, value.Errorf(value.EntityNotFound, value.DeletedEntityAccess,
				"%s is no node of the graph here, so no relationship can begin or end there", p.Var.Text)
		}
		return v, r, nil
	}
	props, err := x.newProperties(p.Props, r)
	if err != nil {
		return nil, nil, err
	}
	labels, err := x.labelList(&p.Labels, r)
	if err != nil {
		return nil, nil, err
	}
	v := x.graph.addVertex(labels, props)
	if p.Var.Present() {
		r = r.with(p.Var.Text, v)
	}
	return v, r, nil
}

// createHop adds an edge and its end to w. Without a direction, as MERGE allows, it leads onwards.
func (x *run) createHop(h *ast.Hop, w *value.Path, r row) (row, error) {
	from := end(w)
	to, r, err := x.createVertex(&h.To, r)
	if err != nil {
		return nil, err
	}
	props, err := x.newProperties(h.Edge.Props, r)
	if err != nil {
		return nil, err
	}
	w.Vertices = append(w.Vertices, to)
	if h.Edge.Direction == ast.In {
		from, to = to, from
	}
	types, err := x.labelList(&h.Edge.Types, r)
	if err != nil {
		return nil, err
	}
	kind, err := value.EdgeType(types)
	if err != nil {
		return nil, err
	}
	e := x.graph.addEdge(from, kind, to, props)
	w.Edges = append(w.Edges, e)
	if h.Edge.Var.Present() {
		r = r.with(h.Edge.Var.Text, e)
	}
	return r, nil
}

// newProperties computes the map of a pattern; nulls are not stored.
func (x *run) newProperties(e ast.Expr, r row) (map[string]any, error) {
	out := map[string]any{}
	if e == nil {
		return out, nil
	}
	v, err := x.eval(e, scope{row: r})
	if err != nil {
		return nil, err
	}
	m, err := propertiesOf(v)
	if err != nil {
		return nil, err
	}
	return out, assign(out, m)
}

// merge finds the pattern or, if it is nowhere, makes it.
func (x *run) merge(c *ast.Merge, r row) ([]row, error) {
	if err := x.noNulls(&c.Path, r); err != nil {
		return nil, err
	}
	rows, err := x.matches([]ast.Path{c.Path}, nil, r)
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		made, err := x.create([]ast.Path{c.Path}, r)
		if err != nil {
			return nil, err
		}
		return []row{made}, x.set(c.OnCreate, made)
	}
	for _, found := range rows {
		if err := x.set(c.OnMatch, found); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// noNulls refuses a pattern with a null property: nothing would ever match it.
func (x *run) noNulls(p *ast.Path, r row) error {
	var err error
	ast.PathExprs(p, func(e ast.Expr) {
		v, failed := x.eval(e, scope{row: r})
		if m, ok := v.(map[string]any); ok && err == nil {
			for _, k := range slices.Sorted(maps.Keys(m)) {
				if m[k] == nil {
					err = value.Errorf(value.SemanticError, value.MergeReadOwnWrites,
						"MERGE cannot look for %s: null; leave it out, or set it with ON CREATE SET", k)
				}
			}
		}
		if err == nil {
			err = failed
		}
	})
	return err
}

// delete marks everything that the rows name and then takes it out of the graph.
func (x *run) delete(c *ast.Delete, t table) (table, error) {
	for _, r := range t.rows {
		for _, e := range c.Items {
			v, err := x.eval(e, scope{row: r})
			if err != nil {
				return table{}, err
			}
			if err := markDeleted(v); err != nil {
				return table{}, err
			}
		}
	}
	for _, e := range x.graph.edges {
		if e.Deleted || (!e.From.Deleted && !e.To.Deleted) {
			continue
		}
		if !c.Detach {
			return table{}, value.Errorf(value.ConstraintVerificationFailed, value.DeleteConnectedNode,
				"a node cannot be deleted while it has relationships: delete them too, or write "+
					"DETACH DELETE")
		}
		e.Deleted = true
	}
	x.graph.remove()
	return t, nil
}

func markDeleted(v any) error {
	switch v := v.(type) {
	case nil:
	case *value.Vertex:
		v.Deleted = true
	case *value.Edge:
		v.Deleted = true
	case *value.Path:
		for _, w := range v.Vertices {
			w.Deleted = true
		}
		for _, e := range v.Edges {
			e.Deleted = true
		}
	default:
		return value.Errorf(value.TypeError, value.InvalidArgumentType,
			"only nodes, relationships and paths can be deleted, not %s", value.KindOf(v))
	}
	return nil
}
