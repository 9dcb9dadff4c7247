package plan

import "slices"

// fuse makes one step of following edges and taking properties of their ends, where nothing else is
// wanted of them: then the query need not hold them. Out are the slots that the part returns.
func fuse(ops []Op, out []*Slot) []Op {
	for i := 0; i+1 < len(ops); i++ {
		x, ok := ops[i].(*Expand)
		p, ok2 := ops[i+1].(*Project)
		if !ok || !ok2 || x.Variable || x.Into || x.Edge != nil || x.Out == x.In {
			continue
		}
		other := slices.ContainsFunc(p.Items, func(a Assign) bool {
			prop, ok := a.Expr.(*Prop)
			return !ok || prop.Of != Expr(x.To) || prop.Doubts || prop.Key == "doc"
		})
		if read := readBy(ops[i+2:], out); !other && !read[lastOfAll] && !read[x.To.N] {
			x.For = p.Items
			return slices.Delete(ops, i+1, i+2)
		}
	}
	return ops
}

// markBare finds a shortest path of which only the length and the vertices are wanted.
func markBare(ops []Op, out []*Slot) {
	for i := 0; i+1 < len(ops); i++ {
		s, ok := ops[i].(*Shortest)
		path, ok2 := ops[i+1].(*MakePath)
		if !ok || !ok2 || s.Accept != nil || len(path.Edges) != 1 || path.Edges[0] != s.Edges {
			continue
		}
		read := readBy(ops[i+2:], out)
		s.Bare = !read[lastOfAll] && !read[s.Edges.N] && !slices.Contains(out, path.To) &&
			!slices.ContainsFunc(ops[i+2:], func(op Op) bool { return showEdges(operands(op), path.To) })
	}
}

// showEdges tells whether expressions may get at the edges of a path.
func showEdges(list []Expr, path *Slot) bool {
	return slices.ContainsFunc(list, func(e Expr) bool {
		c, ok := e.(*Call)
		if ok && (c.Fn.Name == "length" || c.Fn.Name == "nodes") && c.Args[0] == Expr(path) {
			return false
		}
		return e == Expr(path) || showEdges(Children(e), path)
	})
}
