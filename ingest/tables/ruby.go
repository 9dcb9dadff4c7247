package tables

import (
	"strings"

	"github.com/smacker/go-tree-sitter/ruby"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/tables/library"
	"github.com/codegraphdb/codegraph/ingest/tables/packages"
)

var _ = add(&language{
	name: "ruby", files: ".rb .rake .gemspec Rakefile Gemfile", grade: Resolved,
	grammar: ruby.GetLanguage, manager: "gem", manifest: packages.Gem,
	tests: "/test/ /tests/ /spec/ _test.rb _spec.rb", far: packages.ForeignGem,
	rules: rules{separator: "::", implicit: true, outward: true, global: true, fields: true,
		bare: true, lastValue: true, visible: true, inherited: true, constructor: "initialize",
		maker: "new"},
	roots:   "lib",
	library: library.Ruby,
	words:   map[string]word{"self": {flags: graph.FlagStatic}},
	plain: map[role]string{
		Omitted: "string_content heredoc_content escape_sequence", Name: "constant", Self: "self",
		Arguments: "argument_list", Parameters: "method_parameters block_parameters",
		Lambda: "do_block block lambda", Block: "body_statement block_body",
		Same: "parenthesized_statements", Unwrap: "element_reference",
		Branch: `if unless elsif while until for when in_clause rescue conditional if_modifier
			unless_modifier while_modifier until_modifier rescue_modifier`,
	},
	nodes: map[string]node{
		"module":          {is: Type, kind: graph.Module, name: "name", body: "body"},
		"class":           {is: Type, kind: graph.Class, name: "name", bases: "superclass", body: "body"},
		"superclass":      {is: Types, edge: graph.Extends},
		"singleton_class": {scan: rubySingleton},
		"method": {is: Callable, kind: graph.Function, name: "name", args: "parameters",
			body: "body"},
		"singleton_method": {is: Callable, kind: graph.Function, name: "name", args: "parameters",
			body: "body"},
		"assignment":          {is: Binds, name: "left", value: "right", scan: rubyAssigned},
		"operator_assignment": {is: Binds, name: "left", value: "right", scan: rubyAssigned},
		"+mixin":              {is: Extension, bases: "arguments/^", edge: graph.Embeds},
		"+accessor":           {is: Value, kind: graph.Field, name: "."},

		"array": {is: Literal, called: listed}, "hash": {is: Literal, called: listed},
		"string": {is: Literal, called: "String"}, "integer": {is: Literal, called: "Integer"},

		"identifier":        {is: Name, calls: true, scan: rubyVisibility},
		"scope_resolution":  {is: Path, of: "scope", name: "name"},
		"super":             {is: Own, do: rubySuper},
		"instance_variable": {is: Own, do: rubyField},
		"class_variable":    {is: Own, do: rubyField},
		"simple_symbol":     {is: Own, do: rubySymbol},
		"call": {is: Own, of: "receiver", name: "method", args: "arguments", scan: rubyDeclares,
			do: rubyCall},
		"pair":               {is: Own, value: "value", do: labelled},
		"optional_parameter": {is: Binds, name: "name", value: "value"},
		"keyword_parameter":  {is: Binds, name: "name", value: "value"},
		"splat_parameter":    {is: Binds, name: "name", called: variadic},

		"hash_splat_parameter": {is: Binds, name: "name", called: variadic},
		"block_parameter":      {is: Binds, name: "name", called: variadic},
		"exception_variable":   {is: Binds, name: "^"},
	},
})

// rubyAssigned defines constants, and the fields of a class by what its methods give a value.
func rubyAssigned(s *scanner, i, in int) bool {
	r := s.rule(s.t, i)
	left := r.name.In(s.t, i)
	text := bare(s.t.Bytes(left))
	kind := graph.Field
	switch first := string(s.t.Bytes(left)[:1]); {
	case s.t.Next(left) != left+1: // @a, @b = 1, 2
		for c := range s.t.Kids(left) {
			name := s.t.Text(c)
			if in >= 0 && strings.HasPrefix(name, "@") && !s.has(in, string(bare([]byte(name)))) {
				s.defineAs(string(bare([]byte(name))), c, c, in, s.made["+accessor"])
			}
		}
		return false
	case isConstant([]byte(first)):
		kind = graph.Constant
	case first != "@" || in < 0 || s.has(in, string(text)):
		return false
	}
	s.lead = 0
	if d := s.defineAs(string(text), i, i, in, r); d != in {
		s.f.defs[d].kind = kind
	}
	return false
}

// rubySingleton is class << self: its methods belong to the type itself.
func rubySingleton(s *scanner, i, in int) bool {
	n := len(s.f.defs)
	s.below(i, in)
	for _, d := range s.f.defs[n:] {
		if d.in == in && d.rule.is == Callable {
			d.flags |= graph.FlagStatic
		}
	}
	return true
}

// has tells whether a type has a field in this file.
func (s *scanner) has(in int, name string) bool {
	for _, d := range s.f.defs[in:] {
		if d.in == in && d.name == name && spaceOf(d.rule) == ofValue {
			return true
		}
	}
	return false
}

// rubyVisibility: what follows a plain private is private.
func rubyVisibility(s *scanner, i, in int) bool {
	switch string(s.t.Bytes(i)) {
	case "private", "protected":
		s.hidden = in + 1
	case "public":
		s.hidden = 0
	}
	return false
}

// rubyDeclares looks at the calls that define something or take something in.
func rubyDeclares(s *scanner, i, in int) bool {
	r := s.rule(s.t, i)
	args := r.args.In(s.t, i)
	if r.of.In(s.t, i) != 0 || args == 0 {
		return false
	}
	switch method := s.t.Text(r.name.In(s.t, i)); method {
	case "include", "extend", "prepend":
		if in >= 0 {
			s.defineAs("", i, i, in, s.made["+mixin"])
		}
	case "attr_reader", "attr_writer", "attr_accessor":
		for c := range s.t.Kids(args) {
			if name := string(bare(s.t.Bytes(c))); in >= 0 {
				s.defineAs(name, c, c, in, s.made["+accessor"])
			}
		}
	case "require", "require_relative", "load":
		if file := strings.Trim(s.t.Text(args), `()"' `); !strings.Contains(file, "#") {
			s.f.uses = append(s.f.uses, use{file: file, path: strings.Split(file, "/"), in: in, node: i})
		}
	}
	return false
}

// rubyCall is a call; one that takes a module in is part of what the type is.
func rubyCall(w *walker, i int) value {
	if d := w.f.at(i); w.out != nil && d != nil {
		w.defineAt(i, i, i)
		return value{}
	}
	rubyCallbacks(w, i)
	return w.call(i, w.rule(w.t, i))
}

// rubySuper is the method of the same name above.
func rubySuper(w *walker, i int) value {
	if w.def != nil && w.self.ent != nil {
		for _, b := range w.self.ent.line {
			if e := w.names[place{b.ent, w.def.name}].pick(aCall); e != nil {
				return value{ent: e, on: b, at: i}
			}
		}
	}
	return value{at: i, calls: true}
}

// rubyField is @a or @@a, which no method is, whatever its name.
func rubyField(w *walker, i int) value {
	if w.out != nil && w.f.at(i) != nil {
		w.defineAt(i, i, i)
	}
	v := w.member(value{typ: w.self}, i, aValue)
	if v.ent != nil && v.ent.space != ofValue {
		return value{at: i, local: true}
	}
	return v
}

// rubySymbol is a symbol, which attr_reader and the like make a field of.
func rubySymbol(w *walker, i int) value {
	if w.out != nil && w.f.at(i) != nil {
		w.defineAt(i, i, i)
	}
	return value{}
}
