package check

import (
	"fmt"
	"strings"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// aggregates says whether an aggregate may stand in the expression that is being judged.
type aggregates uint8

const (
	forbidden aggregates = iota
	allowed
	inside // an aggregate
)

// expr judges an expression and returns what is known of its value.
func (c *checker) expr(e ast.Expr) Type {
	if c.repeats != nil {
		if t, ok := c.repeats.items[c.repeats.prints.of(e)]; ok {
			return t
		}
	}
	switch e := e.(type) {
	case *ast.Int:
		return a(Integer)
	case *ast.Float:
		return a(Float)
	case *ast.String:
		return a(String)
	case *ast.Bool:
		return a(Boolean)
	case *ast.Null, *ast.Param, *ast.Operand:
		return unknown
	case *ast.Variable:
		return c.lookup(e.Span, e.Name)
	case *ast.Property:
		return c.property(e)
	case *ast.Index:
		return c.index(e)
	case *ast.Slice:
		of := c.expr(e.Of)
		c.exprs(e.From, e.To)
		return Type{List, of.Of}
	case *ast.HasLabels:
		c.need(e.Of, Entity, "the operand of a label test")
		e.Labels.Exprs(c.dynamicLabel)
		return a(Boolean)
	case *ast.List:
		return c.list(e)
	case *ast.Map:
		for i := range e.Entries {
			c.expr(e.Entries[i].Value)
		}
		return a(Map)
	}
	return c.operation(e)
}

// exprs judges operands that may be absent and of any type.
func (c *checker) exprs(list ...ast.Expr) {
	for _, e := range list {
		if e != nil {
			c.expr(e)
		}
	}
}

// property judges of.key. The test suite calls it a TypeError where a plain value has no
// properties, and a SyntaxError where a path has none.
func (c *checker) property(e *ast.Property) Type {
	of := c.expr(e.Of)
	if of.Is&(Map|Entity|Temporal) != 0 {
		return unknown
	}
	class, hint := TypeError, ""
	switch {
	case of.Is == Path:
		class, hint = parse.SyntaxError, "use nodes(path) or relationships(path)"
	case of.Is == List:
		hint = "take an element, or write [x IN list | x." + e.Key.Text + "]"
	}
	c.failClass(class, e.Key.Span, CodeArgument, of.Is.String()+" has no properties", hint)
	return unknown
}

func (c *checker) index(e *ast.Index) Type {
	of := c.expr(e.Of)
	c.expr(e.Key)
	if of.Is == List {
		return a(of.Of)
	}
	return unknown
}

func (c *checker) list(e *ast.List) Type {
	t := Type{Is: List}
	for _, item := range e.Items {
		t.Of |= c.expr(item).Is
	}
	if t.Of == 0 {
		t.Of = Any
	}
	return t
}

// function judges a call.
func (c *checker) function(e *ast.Func) Type {
	f, ok := FindFunction(e.Name.Text)
	if name, _, _ := strings.Cut(strings.ToLower(e.Name.Text), "."); name == "point" ||
		name == "apoc" {
		c.fail(e.Name.Span, parse.CodeUnsupported, "spatial and APOC functions are not supported", "")
	}
	if !ok {
		hint := ""
		if near := parse.Nearest(e.Name.Text, FunctionNames()); near != "" {
			hint = "did you mean " + near + "?"
		}
		c.fail(e.Name.Span, CodeFunction, "unknown function "+e.Name.Text, hint)
	}
	if e.Star && f.Name != "count" || e.Distinct && !f.Aggregate {
		c.fail(e.Span, parse.CodeSyntax, e.Name.Text+" takes neither * nor DISTINCT", "")
	}
	if n := len(e.Args); !e.Star && (n < f.Min || n > f.Max) {
		c.fail(e.Span, CodeArguments,
			fmt.Sprintf("%s takes %s, not %d", e.Name.Text, counted(f.Min, f.Max), n), "")
	}
	around := c.aggregates
	if f.Aggregate && around == allowed {
		c.aggregates = inside
	}
	args := c.arguments(e, f)
	c.aggregates = around
	c.placed(e, f)
	return f.result(args)
}

func (c *checker) arguments(e *ast.Func, f *Function) []Type {
	args := make([]Type, len(e.Args))
	for i, arg := range e.Args {
		want := Any
		if i < len(f.Args) {
			want = f.Args[i]
		}
		args[i] = c.need(arg, want, "the argument of "+e.Name.Text)
	}
	return args
}

// placed judges whether a function may stand where it does.
func (c *checker) placed(e *ast.Func, f *Function) {
	switch {
	case f.Random && c.aggregates == inside:
		c.fail(e.Span, CodeConstant, "cannot aggregate random values",
			"compute them in a preceding WITH")
	case !f.Aggregate || c.aggregates == allowed:
	case c.aggregates == inside:
		c.fail(e.Span, CodeNested, "aggregates cannot be nested",
			"aggregate in a preceding WITH")
	default:
		c.fail(e.Span, CodeAggregation, e.Name.Text+" cannot be used here: it aggregates rows",
			"aggregate in a preceding WITH and use its column")
	}
}
