package parse

import "github.com/codegraphdb/codegraph/query/ast"

// write reads a clause that changes the graph.
func (p *parser) write() ast.Clause {
	start := p.at()
	switch p.cur.kw {
	case kwForeach:
		return p.foreach()
	case kwCreate, kwInsert:
		p.advance()
		paths := p.paths()
		return &ast.Create{Span: p.span(start), Paths: paths}
	case kwMerge:
		return p.merge()
	case kwSet:
		p.advance()
		items := p.setItems()
		return &ast.Set{Span: p.span(start), Items: items}
	case kwRemove:
		return p.remove()
	}
	return p.delete()
}

func (p *parser) merge() *ast.Merge {
	start := p.at()
	p.advance()
	m := &ast.Merge{Path: p.path()}
	for p.acceptWord(kwOn) {
		if p.acceptWord(kwCreate) {
			p.expectWord(kwSet)
			m.OnCreate = append(m.OnCreate, p.setItems()...)
			continue
		}
		p.expectWord(kwMatch)
		p.expectWord(kwSet)
		m.OnMatch = append(m.OnMatch, p.setItems()...)
	}
	m.Span = p.span(start)
	return m
}

// setItems reads what follows SET.
func (p *parser) setItems() []ast.SetItem {
	items := make([]ast.SetItem, 0, 1)
	for {
		start := p.at()
		item := ast.SetItem{Target: p.target()}
		if _, labels := item.Target.(*ast.HasLabels); !labels {
			p.assign(&item)
		}
		item.Span = p.span(start)
		items = append(items, item)
		if !p.accept(tokComma) {
			return items
		}
	}
}

// assign reads = or += and the value that is assigned.
func (p *parser) assign(item *ast.SetItem) {
	if _, ok := item.Target.(*ast.Variable); ok && p.cur.kind == tokPlus {
		p.advance()
		item.Add = true
	}
	p.expect(tokEq)
	item.Value = p.expr()
	p.refusePattern(item.Value)
}

// target reads what SET and REMOVE change: a property, labels or, for SET, a variable.
func (p *parser) target() ast.Expr {
	start := p.at()
	e := p.postfix(start, p.primary())
	if p.cur.kw == kwIs {
		e = p.is(start, e)
	}
	switch e := e.(type) {
	case *ast.Property, *ast.HasLabels, *ast.Index:
		return e
	case *ast.Variable:
		if e.Start == start { // parentheses around a variable are for properties only
			return e
		}
	}
	p.fail(start, CodeSyntax, "invalid update target",
		"name a property (v.key), labels (v:Label) or a variable")
	return nil
}

func (p *parser) remove() *ast.Remove {
	start := p.at()
	p.advance()
	r := &ast.Remove{}
	for {
		e := p.target()
		if _, ok := e.(*ast.Variable); ok {
			p.fail(e.Bounds().Start, CodeSyntax, "REMOVE applies to properties and labels",
				"write v.key or v:Label, or use DELETE to delete the element")
		}
		r.Items = append(r.Items, e)
		if !p.accept(tokComma) {
			break
		}
	}
	r.Span = p.span(start)
	return r
}

func (p *parser) delete() *ast.Delete {
	start := p.at()
	d := &ast.Delete{Detach: !p.acceptWord(kwNoDetach) && p.acceptWord(kwDetach)}
	p.expectWord(kwDelete)
	for {
		d.Items = append(d.Items, p.expr())
		if !p.accept(tokComma) {
			break
		}
	}
	d.Span = p.span(start)
	return d
}
