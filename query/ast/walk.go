package ast

// Children calls visit for each operand of e, in the order of the text. It does not enter path
// patterns and subqueries, which have scopes of their own: see PathExprs and the Body of a
// Subquery. A comprehension's list comes before what is computed for each element.
func Children(e Expr, visit func(Expr)) {
	switch e := e.(type) {
	case *List:
		each(visit, e.Items...)
	case *Map:
		for i := range e.Entries {
			visit(e.Entries[i].Value)
		}
	case *Property:
		visit(e.Of)
	case *Index:
		each(visit, e.Of, e.Key)
	case *Slice:
		each(visit, e.Of, e.From, e.To)
	case *HasLabels:
		visit(e.Of)
		e.Labels.Exprs(visit)
	case *Unary:
		visit(e.X)
	case *Binary:
		each(visit, e.Left, e.Right)
	case *Chain:
		visit(e.First)
		for i := range e.Rest {
			visit(e.Rest[i].X)
		}
	case *IsNull:
		visit(e.X)
	case *Func:
		each(visit, e.Args...)
	default:
		compoundChildren(e, visit)
	}
}

func compoundChildren(e Expr, visit func(Expr)) {
	switch e := e.(type) {
	case *Case:
		each(visit, e.Subject)
		for i := range e.Whens {
			each(visit, e.Whens[i].Cond, e.Whens[i].Then)
		}
		each(visit, e.Else)
	case *MapProjection:
		each(visit, e.Of, e.Map)
	case *IsTyped:
		visit(e.X)
	case *ListComp:
		each(visit, e.List, e.Where, e.Yield)
	case *PatternComp:
		each(visit, e.Where, e.Yield)
	case *Quantifier:
		each(visit, e.List, e.Where)
	case *Reduce:
		each(visit, e.Init, e.List, e.Yield)
	}
}

// each visits the operands that are there.
func each(visit func(Expr), list ...Expr) {
	for _, e := range list {
		if e != nil {
			visit(e)
		}
	}
}

// Walk calls visit for e and, where visit returns true, for all that Children gives below it.
func Walk(e Expr, visit func(Expr) bool) {
	if e != nil && visit(e) {
		Children(e, func(c Expr) { Walk(c, visit) })
	}
}

// PathExprs calls visit for the properties of the vertices and edges in a path pattern, in the
// order of the text. It does not enter repeated paths, which have scopes of their own.
func PathExprs(p *Path, visit func(Expr)) {
	each(visit, p.Start.Props)
	for i := range p.Hops {
		each(visit, p.Hops[i].Edge.Props, p.Hops[i].To.Props)
	}
}

// LabelExprs is PathExprs for dynamic labels and types.
func LabelExprs(p *Path, visit func(Expr)) {
	p.Start.Labels.Exprs(visit)
	for i := range p.Hops {
		p.Hops[i].Edge.Types.Exprs(visit)
		p.Hops[i].To.Labels.Exprs(visit)
	}
}
