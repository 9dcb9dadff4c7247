package plan

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
	"github.com/codegraphdb/codegraph/query/value"
)

// expr binds an expression.
func (b *binder) expr(e ast.Expr) Expr {
	if len(b.repeats) > 0 {
		if slot := b.repeats[parse.ExprString(e)]; slot != nil {
			return slot
		}
	}
	switch e := e.(type) {
	case *ast.Int:
		return &Const{e.Value}
	case *ast.Float:
		return &Const{e.Value}
	case *ast.String:
		return &Const{e.Value}
	case *ast.Bool:
		return &Const{e.Value}
	case *ast.Null:
		return &Const{}
	case *ast.Param:
		return &Param{e.Name}
	case *ast.Variable:
		return b.lookup(e.Span, e.Name)
	case *ast.Property:
		of := b.expr(e.Of)
		return &Prop{of, e.Key.Text, b.checkProperty(exprKind(of), e.Key)}
	case *ast.Index:
		return &Index{b.expr(e.Of), b.expr(e.Key)}
	case *ast.Slice:
		return &Slice{b.expr(e.Of), b.optional(e.From), b.optional(e.To)}
	case *ast.HasLabels:
		return b.hasLabels(e)
	case *ast.Unary:
		return &Unary{e.Op, b.expr(e.X)}
	case *ast.Binary:
		return &Binary{e.Op, b.expr(e.Left), b.expr(e.Right)}
	case *ast.Chain:
		return b.chain(e)
	case *ast.IsNull:
		return &IsNull{b.expr(e.X), e.Not}
	case *ast.Func:
		return b.call(e)
	case *ast.Case:
		return b.caseOf(e)
	}
	return b.compound(e)
}

// compound binds lists, maps, comprehensions and patterns.
func (b *binder) compound(e ast.Expr) Expr {
	switch e := e.(type) {
	case *ast.List:
		return &List{b.exprs(e.Items)}
	case *ast.Map:
		m := &Map{}
		for _, x := range e.Entries {
			m.Keys = append(m.Keys, x.Key.Text)
			m.Values = append(m.Values, b.expr(x.Value))
		}
		return m
	case *ast.ListComp:
		list := b.expr(e.List)
		c := &ListComp{Slot: b.element(e.Var, e.List), List: list}
		b.within(c.Slot, e.Var.Text, func() {
			c.Where, c.Yield = b.inner(e.Where), b.inner(e.Yield)
		})
		return c
	case *ast.Quantifier:
		list := b.expr(e.List)
		q := &Quantifier{Kind: e.Kind, Slot: b.element(e.Var, e.List), List: list}
		b.within(q.Slot, e.Var.Text, func() { q.Where = b.inner(e.Where) })
		return q
	case *ast.Operand:
		return b.operand
	case *ast.IsTyped:
		test := *e
		test.X = &ast.Operand{}
		return &Call{value.TypeTest(e, strings.TrimSpace(parse.ExprString(&test))), []Expr{b.expr(e.X)}}
	case *ast.MapProjection:
		return b.mapProjection(e)
	case *ast.Reduce:
		r := &Reduce{Init: b.expr(e.Init), List: b.expr(e.List)}
		r.Acc, r.Slot = b.slot(e.Acc.Text, Any), b.element(e.Var, e.List)
		b.within(r.Acc, e.Acc.Text, func() {
			b.within(r.Slot, e.Var.Text, func() { r.Yield = b.inner(e.Yield) })
		})
		return r
	case *ast.Pattern:
		return b.pattern(e)
	case *ast.PatternComp:
		return b.patternComp(e)
	case *ast.Subquery:
		return b.subqueryExpr(e)
	}
	b.fail(e.Bounds(), parse.CodeUnsupported, "", "this expression is not supported")
	return nil
}

func (b *binder) optional(e ast.Expr) Expr {
	if e == nil {
		return nil
	}
	return b.expr(e)
}

func (b *binder) exprs(list []ast.Expr) []Expr {
	out := make([]Expr, len(list))
	for i, e := range list {
		out[i] = b.expr(e)
	}
	return out
}

// within binds what do binds with one more name, that of an element.
func (b *binder) within(slot *Slot, name string, do func()) {
	outer, local := b.scope, b.local
	b.scope = outer.clone()
	b.scope.set(name, slot)
	b.local = slotSet{slot.N: true}
	for n := range local {
		b.local[n] = true
	}
	do()
	b.scope, b.local = outer, local
}

// inner binds an expression that is computed for each element; e may be nil. Steps that depend on
// an element become a part of the expression; the others run once for a batch of rows.
func (b *binder) inner(e ast.Expr) Expr {
	if e == nil {
		return nil
	}
	pending, touched := b.pending, b.touched
	b.pending = nil
	out := b.expr(e)
	var own []Op
	for _, op := range b.pending {
		if op.(*Collect).local {
			own = append(own, op)
		} else {
			pending = append(pending, op)
		}
	}
	b.pending, b.touched = pending, touched || b.touched
	if len(own) == 0 {
		return out
	}
	return &Steps{Ops: own, Value: out}
}

// element makes the slot for the elements of a list; those of nodes() and relationships() and of
// lists of edges are known.
func (b *binder) element(name ast.Name, list ast.Expr) *Slot {
	kind := Any
	switch l := list.(type) {
	case *ast.Func:
		switch strings.ToLower(l.Name.Text) {
		case "nodes":
			kind = VertexVar
		case "relationships":
			kind = EdgeVar
		}
	case *ast.Variable:
		if s := b.scope.slots[l.Name]; s != nil && s.Kind == EdgeListVar {
			kind = EdgeVar
		}
	}
	return b.slot(name.Text, kind)
}

func (b *binder) hasLabels(e *ast.HasLabels) Expr {
	of := b.expr(e.Of)
	if e.Labels.Dynamic() {
		return b.labelTest(of, &e.Labels)
	}
	if exprKind(of) == EdgeVar {
		b.types(&e.Labels) // notes names in doubt
		return &HasLabels{of, newLabels(nil, &e.Labels, b.text[e.Labels.Start:e.Labels.End])}
	}
	return &HasLabels{of, b.labels(nil, &e.Labels)}
}

// labelTest binds a condition with dynamic labels or types.
func (b *binder) labelTest(of Expr, l *ast.Labels) Expr {
	test := &Call{value.LabelTest(l), []Expr{of}}
	l.Exprs(func(e ast.Expr) { test.Args = append(test.Args, b.expr(e)) })
	return test
}

func (b *binder) mapProjection(e *ast.MapProjection) Expr {
	of := b.expr(e.Of)
	out := &Call{value.MapProjection, []Expr{of, b.expr(e.Map)}}
	if e.All {
		out.Args = append(out.Args, &Call{value.FindFunction("properties"), []Expr{of}})
	}
	return out
}

// chain turns a < b <= c into a < b AND b <= c.
func (b *binder) chain(e *ast.Chain) Expr {
	left := b.expr(e.First)
	var out Expr
	for _, t := range e.Rest {
		right := b.expr(t.X)
		var one Expr = &Binary{t.Op, left, right}
		if out != nil {
			one = &Binary{ast.And, out, one}
		}
		out, left = one, right
	}
	return out
}

func (b *binder) caseOf(e *ast.Case) Expr {
	c := &Case{Subject: b.optional(e.Subject)}
	if slices.ContainsFunc(e.Whens, func(w ast.When) bool { return w.Test }) {
		c.Operand = b.hidden("case", Any)
	}
	outer := b.operand
	defer func() { b.operand = outer }()
	for _, w := range e.Whens {
		b.operand = c.Operand
		cond := b.expr(w.Cond)
		if c.Operand != nil && !w.Test {
			cond = &Binary{ast.Eq, c.Operand, cond}
		}
		c.When = append(c.When, cond)
		c.Then = append(c.Then, b.expr(w.Then))
	}
	c.Else = b.optional(e.Else)
	return c
}

func (b *binder) call(e *ast.Func) Expr {
	if f := value.FindAggregate(e.Name.Text); f != nil {
		return b.aggregate(e, f)
	}
	f := value.FindFunction(e.Name.Text)
	if f == nil {
		b.fail(e.Name.Span, parse.CodeUnsupported, "", "function %s is not supported yet", e.Name.Text)
	}
	if f.Name == "id" {
		b.warn(e.Name, "id() returns a string here, not an integer", "use elementId()")
	}
	if f.Name == "exists" {
		if p, ok := e.Args[0].(*ast.Pattern); ok {
			return b.pattern(p)
		}
	}
	return &Call{f, b.exprs(e.Args)}
}
