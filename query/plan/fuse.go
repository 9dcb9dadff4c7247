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
