package check

import (
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// write judges a clause that changes the graph.
func (c *checker) write(clause ast.Clause) {
	switch clause := clause.(type) {
	case *ast.Create:
		for i := range clause.Paths {
			c.create(&clause.Paths[i], false)
		}
	case *ast.Merge:
		c.create(&clause.Path, true)
		c.set(clause.OnCreate)
		c.set(clause.OnMatch)
	case *ast.Set:
		c.set(clause.Items)
	case *ast.Remove:
		for _, item := range clause.Items {
			c.target(item)
		}
	case *ast.Delete:
		for _, item := range clause.Items {
			c.delete(item)
		}
	}
}

// create judges a path that CREATE, or MERGE where it finds none, makes.
func (c *checker) create(p *ast.Path, merge bool) {
	if p.Search != ast.AllPaths {
		c.fail(p.Span, parse.CodeSyntax, "a path search cannot create paths", "use MATCH")
	}
	if p.Where != nil {
		c.fail(p.Where.Bounds(), parse.CodeSyntax, "CREATE and MERGE take no WHERE in a pattern", "")
	}
	if _, ok := c.scope.find(p.Start.Var.Text); ok && len(p.Hops) == 0 && p.Start.Var.Present() {
		c.fail(p.Start.Span, CodeBound, "variable "+p.Start.Var.Text+" is already bound",
			"choose another name, or use SET to change it")
	}
	c.newVertex(&p.Start, merge)
	for i := range p.Hops {
		h := &p.Hops[i]
		if h.Repeat != nil {
			c.fail(h.Repeat.Span, CodeVarLength, "cannot create a repeated path", "")
		}
		c.newEdge(&h.Edge, merge)
		c.newVertex(&h.To, merge)
	}
	if p.Var.Present() {
		c.declare(p.Var, a(Path))
	}
}

// newVertex judges a vertex of such a path. A variable that is bound stands there bare.
func (c *checker) newVertex(v *ast.VertexPattern, merge bool) {
	t, bound := c.scope.find(v.Var.Text)
	if bound && v.Var.Present() {
		c.compatible(v.Var, t, Vertex)
		if v.Labels.Op != ast.NoLabels || v.Props != nil {
			c.fail(v.Span, CodeBound, "variable "+v.Var.Text+" is already bound",
				"leave out its labels and properties here; SET changes them")
		}
		return
	}
	c.labelNames(&v.Labels)
	c.newProps(v.Props, merge)
	if v.Var.Present() {
		c.scope.bind(v.Var.Text, a(Vertex))
	}
}

func (c *checker) newEdge(e *ast.EdgePattern, merge bool) {
	if _, ok := c.scope.find(e.Var.Text); ok && e.Var.Present() {
		c.fail(e.Var.Span, CodeBound, "variable "+e.Var.Text+" is already bound",
			"choose another name")
	}
	switch {
	case e.Length.Variable:
		c.fail(e.Length.Span, CodeVarLength, "cannot create a variable-length edge",
			"write out the edges one by one")
	case e.Types.Op != ast.LabelIs && e.Types.Op != ast.LabelAllOf:
		c.fail(e.Span, CodeEdgeType, "a new edge needs exactly one type", "write -[:TYPE]->")
	case e.Direction == ast.Both && !merge:
		c.fail(e.Span, CodeDirection, "a new edge needs a direction", "write --> or <--")
	}
	e.Types.Exprs(c.dynamicLabel)
	c.newProps(e.Props, merge)
	if e.Var.Present() {
		c.scope.bind(e.Var.Text, a(Edge))
	}
}

// newProps judges the properties of a vertex or edge that is made; MERGE also searches by them.
func (c *checker) newProps(e ast.Expr, merge bool) {
	switch {
	case e == nil:
	case merge:
		c.patternProps(e)
	default:
		c.expr(e)
	}
}

func (c *checker) set(items []ast.SetItem) {
	for i := range items {
		item := &items[i]
		c.target(item.Target)
		if _, ok := item.Target.(*ast.Variable); ok {
			c.need(item.Value, Map|Entity, "the new property map")
		} else if item.Value != nil {
			c.expr(item.Value)
		}
	}
}

// target judges what SET and REMOVE change.
func (c *checker) target(e ast.Expr) {
	switch e := e.(type) {
	case *ast.Property:
		c.need(e.Of, Entity, "the target of a property update")
	case *ast.Index:
		c.need(e.Of, Entity, "the target of a property update")
		c.need(e.Key, String, "a property key")
	case *ast.HasLabels:
		c.need(e.Of, Vertex, "the target of a label update")
		c.labelNames(&e.Labels)
	default:
		c.need(e, Entity, "the target of a property update")
	}
}

func (c *checker) delete(e ast.Expr) {
	if l, ok := e.(*ast.HasLabels); ok {
		c.fail(l.Labels.Span, CodeDelete, "DELETE takes no labels",
			"use REMOVE to remove labels")
	}
	c.need(e, Entity|Path, "the operand of DELETE")
}
