package plan

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
)

// splitSearches takes out the paths with a search that no step of its own can do: through more than
// one edge pattern.
func (b *binder) splitSearches(paths []ast.Path) (plain, searches []ast.Path) {
	for _, p := range paths {
		if p.Search == ast.AllPaths || b.simpleSearch(&p) {
			plain = append(plain, p)
		} else {
			searches = append(searches, p)
		}
	}
	return plain, searches
}

// simpleSearch tells whether Shortest can do a search.
func (b *binder) simpleSearch(p *ast.Path) bool {
	if len(p.Hops) != 1 {
		return false
	}
	if r := p.Hops[0].Repeat; r != nil {
		return b.singleEdge(r, b.scope.boundSlots())
	}
	return p.Hops[0].Edge.Length.Variable
}

// matchSearches plans a MATCH with searches: the other paths first, so that the ends are known
// where they can be, then one search after the other, then the conditions that need them.
func (b *binder) matchSearches(plain, searches []ast.Path, where ast.Expr) ([]Op, []*Slot) {
	names := map[string]bool{}
	for name := range b.scope.slots {
		names[name] = true
	}
	for i := range plain {
		pathNames(&plain[i], names)
	}
	early, late := splitWhere(where, names)
	var ops []Op
	var fresh []*Slot
	if len(plain) > 0 {
		m := b.newMatch(plain)
		m.addWhere(nil)
		for _, e := range early {
			m.addWhere(e)
		}
		m.run()
		ops, fresh, early = m.ops, m.fresh, nil
	}
	for i := range searches {
		if p := &searches[i]; p.Search == ast.ShortestPath || p.Search == ast.AllShortestPaths {
			pathNames(p, names) // the WHERE is a part of these searches
			late = slices.DeleteFunc(late, func(e ast.Expr) bool {
				if i < len(searches)-1 && !within(e, names) {
					return false
				}
				p.Where = and(p.Where, e)
				return true
			})
		}
		pathNames(&searches[i], names)
		op, slots := b.choose(searches[i])
		ops, fresh = append(ops, op), append(fresh, slots...)
	}
	for _, e := range append(early, late...) {
		cond := b.expr(e)
		ops = append(append(ops, b.takePending()...), &Filter{Conds: []Expr{cond}})
	}
	return ops, fresh
}

// pathNames adds the variables of a path.
func pathNames(p *ast.Path, names map[string]bool) {
	names[p.Var.Text], names[p.Start.Var.Text] = true, true
	for i := range p.Hops {
		h := &p.Hops[i]
		names[h.Edge.Var.Text], names[h.To.Var.Text] = true, true
		if h.Repeat != nil {
			pathNames(&h.Repeat.Path, names)
		}
	}
}

// splitWhere divides the conditions of a WHERE into those that need no other names, and the rest.
func splitWhere(e ast.Expr, names map[string]bool) (early, late []ast.Expr) {
	if e == nil {
		return nil, nil
	}
	if and, ok := e.(*ast.Binary); ok && and.Op == ast.And {
		early, late = splitWhere(and.Left, names)
		e2, l2 := splitWhere(and.Right, names)
		return append(early, e2...), append(late, l2...)
	}
	if within(e, names) {
		return []ast.Expr{e}, nil
	}
	return nil, []ast.Expr{e}
}

func and(a, b ast.Expr) ast.Expr {
	if a == nil {
		return b
	}
	return &ast.Binary{Span: b.Bounds(), Op: ast.And, Left: a, Right: b}
}

// within tells whether an expression is known to need no other variables than names.
func within(e ast.Expr, names map[string]bool) bool {
	known := true
	ast.Walk(e, func(x ast.Expr) bool {
		var own []ast.Name
		switch x := x.(type) {
		case *ast.Variable:
			known = known && names[x.Name]
		case *ast.Pattern, *ast.PatternComp, *ast.Subquery:
			known = false
		case *ast.ListComp:
			own = []ast.Name{x.Var}
		case *ast.Quantifier:
			own = []ast.Name{x.Var}
		case *ast.Reduce:
			own = []ast.Name{x.Var, x.Acc}
		}
		if own == nil {
			return known
		}
		inner := maps.Clone(names)
		for _, n := range own {
			inner[n.Text] = true
		}
		ast.Children(x, func(c ast.Expr) { known = known && within(c, inner) })
		return false
	})
	return known
}

// choose plans a search that looks at all paths of a pattern.
func (b *binder) choose(p ast.Path) (*Choose, []*Slot) {
	op := &Choose{Count: max(p.Count, 1),
		Groups: inGroups(p.Search)}
	p.Search = ast.AllPaths
	named := p.Var.Present()
	if !named {
		p.Var = ast.Name{Span: p.Span, Text: "path#"}
	}
	var fresh []*Slot
	b.subquery(b.scope, func(inner *binder) {
		var ops []Op
		ops, fresh = inner.match([]ast.Path{p}, nil)
		op.Body = &Body{Parts: [][]Op{ops}, Row: inner.row}
	})
	op.Path = b.scope.slots[p.Var.Text]
	b.lookups = append(b.lookups, op.Path)
	if !named {
		b.scope = b.scope.without(p.Var.Text)
	}
	return op, fresh
}
