package check

import (
	"slices"

	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// scope holds the variables that clauses bound, in that order. Those of outer are seen too, and
// survive a projection: a subquery sees the variables around it to its end.
type scope struct {
	names []string
	types map[string]Type
	outer *scope
}

func newScope(outer *scope) *scope { return &scope{types: map[string]Type{}, outer: outer} }

func (s *scope) find(name string) (Type, bool) {
	for ; s != nil; s = s.outer {
		if t, ok := s.types[name]; ok {
			return t, true
		}
	}
	return Type{}, false
}

func (s *scope) bind(name string, t Type) {
	if _, ok := s.types[name]; !ok {
		s.names = append(s.names, name)
	}
	s.types[name] = t
}

// visible lists the names that can be used, those bound last at the end.
func (s *scope) visible() []string {
	var out []string
	for ; s != nil; s = s.outer {
		out = slices.Concat(s.names, out)
	}
	return out
}

// checker judges one query. It leaves by panicking with a *parse.Error; Query recovers it.
type checker struct {
	text        string
	options     *Options
	scope       *scope
	aggregates  aggregates
	repeats     *grouping       // ORDER BY and WHERE may repeat these items; nil elsewhere
	dropped     map[string]bool // variables that a projection did not pass on
	writes      bool
	plainWrites bool         // outside of IN TRANSACTIONS
	batches     *ast.Batches // the last IN TRANSACTIONS
}

// fail leaves with an error at a place; hint may be empty.
func (c *checker) fail(at ast.Span, code parse.Code, message, hint string) {
	panic(parse.ErrorAt(c.text, at, code, message, hint))
}

// within judges what do judges with more variables in scope.
func (c *checker) within(inner *scope, do func()) {
	outer := c.scope
	c.scope = inner
	do()
	c.scope = outer
}

// lookup is the type of a variable that must be bound.
func (c *checker) lookup(at ast.Span, name string) Type {
	t, ok := c.scope.find(name)
	if !ok {
		hint := ""
		if c.dropped[name] {
			hint = "only projected variables stay in scope after WITH, DISTINCT or an aggregate: add " +
				"it there"
		} else if near := parse.Nearest(name, c.scope.visible()); near != "" {
			hint = "did you mean " + near + "?"
		}
		c.fail(at, CodeVariable, "variable "+name+" is not defined", hint)
	}
	return t
}

// declare binds a name that must be new.
func (c *checker) declare(n ast.Name, t Type) {
	if _, ok := c.scope.find(n.Text); ok {
		c.fail(n.Span, CodeBound, "variable "+n.Text+" is already bound", "choose another name")
	}
	c.scope.bind(n.Text, t)
}
