package check

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// match judges the paths of one MATCH and binds their variables. Properties come last, since they
// may use any variable of the clause.
func (c *checker) match(paths []ast.Path) {
	var edges []string
	for i := range paths {
		edges = c.path(&paths[i], edges)
	}
	for i := range paths {
		ast.PathExprs(&paths[i], c.patternProps)
		ast.LabelExprs(&paths[i], c.dynamicLabel)
		c.where(paths[i].Where)
	}
}

// path binds the variables of a path; edges are those that stand before it in the same clause.
func (c *checker) path(p *ast.Path, edges []string) []string {
	c.vertex(p.Start.Var)
	for i := range p.Hops {
		h := &p.Hops[i]
		if h.Repeat != nil {
			c.repeat(h.Repeat)
		} else if h.Edge.Var.Present() {
			edges = c.edge(&h.Edge, edges)
		}
		c.vertex(h.To.Var)
	}
	if p.Var.Present() {
		c.declare(p.Var, a(Path))
	}
	return edges
}

// vertex binds a variable, or finds it bound to what may be a vertex.
func (c *checker) vertex(n ast.Name) {
	if !n.Present() {
		return
	}
	t, ok := c.scope.find(n.Text)
	if !ok {
		c.scope.bind(n.Text, a(Vertex))
		return
	}
	c.compatible(n, t, Vertex)
}

// compatible refuses a variable that is bound to something else.
func (c *checker) compatible(n ast.Name, t Type, want Kinds) {
	if t.Is&want == 0 {
		c.fail(n.Span, CodeConflict, "variable "+n.Text+" is "+t.Is.String()+", not "+want.String(),
			"choose another name")
	}
}

func (c *checker) edge(e *ast.EdgePattern, edges []string) []string {
	is := a(Edge)
	if e.Length.Variable {
		is = Type{List, Edge}
	}
	t, ok := c.scope.find(e.Var.Text)
	if !ok {
		c.scope.bind(e.Var.Text, is)
		return append(edges, e.Var.Text)
	}
	c.compatible(e.Var, t, is.Is)
	if slices.Contains(edges, e.Var.Text) {
		c.fail(e.Var.Span, CodeUnique, e.Var.Text+" appears twice, but a pattern cannot reuse an edge",
			"choose another name")
	}
	return append(edges, e.Var.Text)
}

// repeat judges a repeated path. Within it a variable is one element, afterwards a list of them.
func (c *checker) repeat(r *ast.Repeat) {
	inner := newScope(c.scope)
	c.within(inner, func() {
		c.fresh(&r.Path)
		c.match([]ast.Path{r.Path})
		c.where(r.Where)
	})
	for _, name := range inner.names {
		c.scope.bind(name, Type{List, inner.types[name].Is})
	}
}

// fresh refuses variables of a repeated path that are bound before it.
func (c *checker) fresh(p *ast.Path) {
	check := func(n ast.Name) {
		if _, ok := c.scope.find(n.Text); ok && n.Present() {
			c.fail(n.Span, CodeBound, "variable "+n.Text+" is bound outside of the repeated path",
				"choose another name and compare the two in WHERE")
		}
	}
	check(p.Start.Var)
	for i := range p.Hops {
		check(p.Hops[i].Edge.Var)
		check(p.Hops[i].To.Var)
	}
}

// patternProps judges the properties of a vertex or edge in MATCH or MERGE.
func (c *checker) patternProps(e ast.Expr) {
	if _, ok := e.(*ast.Param); ok {
		c.fail(e.Bounds(), CodeParameter, "a parameter cannot be the property map of a pattern",
			"name them: {key: $value}")
	}
	c.expr(e)
}

// labelNames refuses a condition on labels where labels are given or taken away.
func (c *checker) labelNames(l *ast.Labels) {
	l.Exprs(c.dynamicLabel)
	if _, _, ok := l.List(); !ok {
		c.fail(l.Span, parse.CodeSyntax, "these labels are a condition, not a list",
			"join the labels with a colon: v:A:B")
	}
}

// dynamicLabel validates the expression in $( ).
func (c *checker) dynamicLabel(e ast.Expr) { c.need(e, String|List, "a dynamic label or type") }
