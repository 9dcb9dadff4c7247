package check

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// projection judges a WITH or a RETURN, which may end with a WHERE, and returns its columns. They
// are all that is in scope afterwards.
func (c *checker) projection(p *ast.Projection, where ast.Expr, last bool) []Field {
	old, next := c.scope, newScope(c.scope.outer)
	var columns []Field
	add := func(name string, t Type) {
		columns = append(columns, Field{Name: name, Type: t})
		next.bind(name, t)
	}
	if p.Star {
		if len(old.names) == 0 && last {
			c.fail(p.Span, CodeNoVariables, "RETURN * needs at least one variable", "")
		}
		for _, name := range slices.Sorted(slices.Values(old.names)) {
			add(name, old.types[name])
		}
	}
	g := newGrouping(columns)
	for i := range p.Items {
		t := c.item(&p.Items[i], g)
		name := c.columnName(&p.Items[i])
		if _, ok := next.types[name]; ok {
			c.fail(p.Items[i].Span, CodeColumnName, "column "+name+" appears twice",
				"give it another name with AS")
		}
		add(name, t)
	}
	for _, item := range g.mixed {
		c.ambiguous(item, g)
	}
	// ORDER BY and WHERE see the variables from before as well. Where rows were put together they are
	// made of columns: their names, or expressions that repeat an item.
	single := len(g.mixed) > 0 || p.Distinct
	sorted := next
	if !single {
		sorted = &scope{names: next.names, types: next.types, outer: old}
	}
	if single {
		c.repeats = g
		c.drop(old, next)
	}
	c.within(sorted, func() {
		for i := range p.OrderBy {
			c.sortKey(p.OrderBy[i].Expr)
		}
		c.where(where)
	})
	c.repeats = nil
	c.bound(p.Skip, "SKIP")
	c.bound(p.Limit, "LIMIT")
	if !last {
		c.named(p.Items)
	}
	c.drop(old, next)
	c.scope = next
	return columns
}

// drop notes the variables that are not passed on, for the advice where one is used nevertheless.
func (c *checker) drop(old, next *scope) {
	for _, name := range old.names {
		if _, ok := next.types[name]; !ok {
			c.dropped[name] = true
		}
	}
}

// columnName is the name of a column: its alias or its text.
func (c *checker) columnName(item *ast.Item) string {
	if item.As.Present() {
		return item.As.Text
	}
	if v, ok := item.Expr.(*ast.Variable); ok {
		return v.Name
	}
	return strings.TrimSpace(c.text[item.Start:item.End])
}

// named refuses expressions without an alias, which WITH cannot pass on.
func (c *checker) named(items []ast.Item) {
	for i := range items {
		if _, ok := items[i].Expr.(*ast.Variable); !ok && !items[i].As.Present() {
			c.fail(items[i].Span, CodeAlias, "an expression in WITH needs a name", "add AS and a name")
		}
	}
}

// item judges one item and tells g about it.
func (c *checker) item(item *ast.Item, g *grouping) Type {
	c.aggregates = allowed
	t := c.expr(item.Expr)
	c.aggregates = forbidden
	g.add(item.Expr, t)
	return t
}

// sortKey judges a key of ORDER BY.
func (c *checker) sortKey(e ast.Expr) {
	c.expr(e)
	if g := c.repeats; g != nil && HasAggregate(e) {
		for _, name := range c.scope.names {
			g.names[name] = true
		}
		c.ambiguous(e, g)
	}
}

// bound judges SKIP or LIMIT; e may be nil.
func (c *checker) bound(e ast.Expr, clause string) {
	if e == nil {
		return
	}
	ast.Walk(e, func(x ast.Expr) bool {
		switch x.(type) {
		case *ast.Variable, *ast.Pattern, *ast.PatternComp, *ast.Subquery:
			c.fail(x.Bounds(), CodeConstant, clause+" cannot depend on the rows",
				"use a number or a parameter")
		}
		return true
	})
	if n, ok := e.(*ast.Int); ok && n.Value < 0 {
		c.fail(e.Bounds(), CodeNegative, clause+" cannot be negative", "")
	}
	c.need(e, Integer, clause)
}

// HasAggregate tells whether e holds an aggregate.
func HasAggregate(e ast.Expr) bool {
	found := false
	ast.Walk(e, func(x ast.Expr) bool {
		if f, ok := x.(*ast.Func); ok {
			known, ok := FindFunction(f.Name.Text)
			found = found || ok && known.Aggregate
		}
		return !found
	})
	return found
}

// grouping is what the items of a projection say about its rows. Those without an aggregate are the
// keys that rows are put together by.
type grouping struct {
	prints *prints
	items  map[uint64]Type // by fingerprint
	simple map[uint64]bool // keys that are properties
	names  map[string]bool // keys that are variables, and variables of comprehensions around here
	mixed  []ast.Expr      // items with an aggregate
}

// newGrouping starts with the columns of *.
func newGrouping(star []Field) *grouping {
	g := &grouping{prints: newPrints(), items: map[uint64]Type{}, simple: map[uint64]bool{},
		names: map[string]bool{}}
	for _, col := range star {
		g.names[col.Name] = true
	}
	return g
}

func (g *grouping) add(e ast.Expr, t Type) {
	g.items[g.prints.of(e)] = t
	if HasAggregate(e) {
		g.mixed = append(g.mixed, e)
		return
	}
	switch e := e.(type) {
	case *ast.Variable:
		g.names[e.Name] = true
	case *ast.Property:
		g.simple[g.prints.of(e)] = true
	}
}

// ambiguous refuses an expression with an aggregate if what stands beside the aggregate is not made
// of constants and of keys that are variables or properties.
func (c *checker) ambiguous(e ast.Expr, g *grouping) {
	switch e := e.(type) {
	case *ast.Func:
		if f, ok := FindFunction(e.Name.Text); ok && f.Aggregate {
			return
		}
	case *ast.Property:
		if g.simple[g.prints.of(e)] {
			return
		}
	case *ast.Variable:
		if !g.names[e.Name] {
			c.fail(e.Span, CodeAmbiguous, e.Name+" is used with an aggregate but is not a grouping key",
				"also return it as a column, or compute the parts in a preceding WITH")
		}
	case *ast.ListComp:
		defer g.local(e.Var.Text)()
	case *ast.Quantifier:
		defer g.local(e.Var.Text)()
	case *ast.Reduce:
		defer g.local(e.Var.Text)()
		defer g.local(e.Acc.Text)()
	case *ast.MapProjection:
		if !e.All && len(e.Map.Entries) > 0 { // its entries may be keys
			c.ambiguous(e.Map, g)
			return
		}
	case *ast.PatternComp:
		return // its names are those of a pattern, which were judged with it
	}
	ast.Children(e, func(x ast.Expr) { c.ambiguous(x, g) })
}

// local adds a name until the function that it returns is called.
func (g *grouping) local(name string) func() {
	before := g.names[name]
	g.names[name] = true
	return func() { g.names[name] = before }
}

// prints gives expressions fingerprints: equal ones for equal expressions, whatever their blanks.
type prints struct{ known map[ast.Expr]uint64 }

func newPrints() *prints { return &prints{known: map[ast.Expr]uint64{}} }

// of is the fingerprint of e. Operators nest by the ten thousands, so theirs are put together from
// those of their operands; the others nest in brackets only.
func (p *prints) of(e ast.Expr) uint64 {
	if e == nil {
		return 0
	}
	if h, ok := p.known[e]; ok {
		return h
	}
	var h uint64
	switch e := e.(type) {
	case *ast.Binary:
		h = mix("binary", uint64(e.Op), p.of(e.Left), p.of(e.Right))
	case *ast.IsNull:
		h = mix("null", p.of(e.X))
		if e.Not {
			h++
		}
	case *ast.Property:
		h = mix(e.Key.Text, p.of(e.Of))
	case *ast.Index:
		h = mix("index", p.of(e.Of), p.of(e.Key))
	case *ast.Slice:
		h = mix("slice", p.of(e.Of), p.of(e.From), p.of(e.To))
	case *ast.Func:
		h = mix(strings.ToLower(e.Name.Text))
		if e.Distinct {
			h++
		}
		for _, arg := range e.Args {
			h = mix("", h, p.of(arg))
		}
	default:
		h = mix(parse.ExprString(e))
	}
	p.known[e] = h
	return h
}

// mix is the FNV-1a hash of a text and numbers.
func mix(text string, numbers ...uint64) uint64 {
	const offset, prime = 14695981039346656037, 1099511628211
	h := uint64(offset)
	for i := range len(text) {
		h = (h ^ uint64(text[i])) * prime
	}
	for _, n := range numbers {
		h = (h ^ n&0xffffffff) * prime
		h = (h ^ n>>32) * prime
	}
	return h
}
