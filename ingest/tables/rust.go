package tables

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/smacker/go-tree-sitter/rust"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/tables/library"
	"github.com/codegraphdb/codegraph/ingest/tables/packages"
)

var _ = add(&language{
	name: "rust", files: ".rs", grade: Resolved,
	grammar: rust.GetLanguage, manager: ManagerCargo,
	tests: "/tests/ /benches/", marks: "test bench rstest proptest",
	home: packages.Crate, far: packages.ForeignCrate, imports: rustUses,
	rules: rules{separator: "::", reexports: true, makes: true, selfType: "Self",
		shadows: true},
	library: library.Rust,
	words: map[string]word{
		"pub":   {flags: graph.FlagExported},
		"crate": {hidden: true}, "super": {hidden: true}, "self": {hidden: true},
		"async": {flags: graph.FlagAsync},
	},
	plain: map[role]string{
		Import: "use_declaration", Mark: "attribute_item", TypeParameters: "type_parameters",
		Types: "trait_bounds tuple_type function_type type_arguments", List: "array_type",
		Name: "type_identifier identifier", Self: "self", Arguments: "arguments",
		Other: "field_initializer", Unwrap: "try_expression", Lambda: "closure_expression",
		Parameters: "closure_parameters", Block: "block",
		Branch:   "match_arm if_expression while_expression",
		Variable: "shorthand_field_identifier",
		Omitted: `token_tree_pattern extern_crate_declaration inner_attribute_item visibility_modifier
			lifetime mutable_specifier string_literal raw_string_literal char_literal
			self_parameter primitive_type label`,
		Same: `parenthesized_expression reference_expression await_expression unary_expression
			ref_pattern mut_pattern reference_pattern bracketed_type qualified_type`,
	},
	nodes: map[string]node{
		"mod_item":    {is: Module, kind: graph.Module, name: "name", body: "body"},
		"struct_item": {is: Type, kind: graph.Struct, name: "name", body: "body"},
		"union_item":  {is: Type, kind: graph.Struct, name: "name", body: "body"},
		"enum_item":   {is: Type, kind: graph.Enum, name: "name", body: "body"},
		"trait_item": {is: Type, kind: graph.Interface, name: "name", body: "body",
			bases: "bounds"},
		"impl_item": {is: Extension, of: "type", bases: "trait", edge: graph.Implements,
			body: "body", scan: rustImpl},
		"type_item":               {is: Type, kind: graph.TypeAlias, name: "name", typ: "type"},
		"associated_type":         {is: Type, kind: graph.TypeAlias, name: "name", typ: "type"},
		"function_item":           rustFunction,
		"function_signature_item": rustFunction,
		"macro_definition":        {is: Callable, kind: graph.Function, name: "name", body: macroBody},
		"token_tree":              {is: Own, do: tokens},
		"metavariable":            {is: Own, do: moduleAtTop},
		"const_item": {is: Value, kind: graph.Constant, name: "name", typ: "type",
			value: "value"},
		"static_item": {is: Value, kind: graph.Variable, name: "name", typ: "type",
			value: "value"},
		"field_declaration": {is: Value, kind: graph.Field, name: "name", typ: "type"},
		"enum_variant": {is: Value, kind: graph.EnumMember, name: "name", value: "value",
			body: "body"},
		"ordered_field_declaration_list": {is: Own, scan: rustFields, do: rustTypes},
		"+field":                         {is: Value, kind: graph.Field, typ: "."},
		"use_list":                       {called: "{}"},
		"scoped_use_list":                {called: "::{}", of: "path", body: "list"},
		"use_as_clause":                  {called: "as", of: "path", name: "alias"},
		"use_wildcard":                   {called: "*"},

		"constrained_type_parameter":  {is: Bound, name: "left", typ: "bounds"},
		"optional_type_parameter":     {is: Bound, name: "name", typ: "default_type"},
		"const_parameter":             {is: Bound, name: "name"},
		"where_predicate":             {is: Bound, name: "left", typ: "bounds"},
		"generic_type":                {is: Generic, of: "type", args: "type_arguments"},
		"generic_type_with_turbofish": {is: Generic, of: "type", args: "type_arguments"},
		"generic_function":            {is: Generic, of: "function", args: "type_arguments"},
		"scoped_type_identifier":      {is: Path, of: "path", name: "name"},

		"super":                {is: Own, do: moduleAbove},
		"crate":                {is: Own, do: moduleAtTop},
		"scoped_identifier":    {is: Path, of: "path", name: "name"},
		"field_expression":     {is: Member, of: "value", name: "field"},
		"call_expression":      {is: Call, value: "function"},
		"struct_expression":    {is: Create, typ: "name"},
		"macro_invocation":     {is: Own, do: macroCall},
		"let_declaration":      {is: Binds, name: "pattern", typ: "type", value: "value"},
		"let_condition":        {is: Binds, name: "pattern", value: "value"},
		"parameter":            {is: Binds, name: "pattern", typ: "type"},
		"type_cast_expression": {is: Cast, typ: "type"},
		"type_binding":         {is: Own, typ: "type", do: rustBinding},
		"index_expression":     {is: Own, do: rustIndex},
		"range_expression":     {called: ".."},
		"tuple_pattern":        {called: entry},
		"for_expression":       {is: Loops, name: "pattern", value: "value", body: "body"},
		"match_expression":     {is: Chooses, value: "value"},
		"match_pattern":        {is: Binds, name: ".", args: "condition"},
		"tuple_struct_pattern": {is: Create, typ: "type"},
		"struct_pattern":       {is: Create, typ: "type"},
		"field_pattern":        {is: Binds, name: "pattern|name"},
	},
})

var rustFunction = node{is: Callable, kind: graph.Function, name: "name", typ: "return_type",
	args: "parameters", body: "body"}

// rustUses lists what a use declaration brings in.
func rustUses(s *scanner, i int) (out []use) {
	var below func(i int, path []string)
	below = func(i int, path []string) {
		r := s.rule(s.t, i)
		switch inner := slices.Concat(path, s.split(s.t.Text(r.of.In(s.t, i)))); r.called {
		case "{}":
			for c := range s.t.Kids(i) {
				below(c, path)
			}
		case "::{}":
			below(r.body.In(s.t, i), inner)
		case "as":
			out = append(out, named(packages.Used(inner, s.t.Text(r.name.In(s.t, i))), i))
		case "*":
			all := s.split(strings.TrimSuffix(s.t.Text(i), "*"))
			out = append(out, use{path: slices.Concat(path, all), all: true, node: i})
		default:
			if s.t.Kind(i) != lang.KComment {
				out = append(out, named(packages.Used(slices.Concat(path, s.split(s.t.Text(i))), ""), i))
			}
		}
	}
	for c := range s.t.Kids(i) {
		below(c, nil)
	}
	for k := range out {
		out[k].public = bytes.HasPrefix(s.t.Bytes(i), []byte("pub "))
	}
	return out
}

func moduleAbove(w *walker, i int) value {
	if w.nearest.outer == nil {
		return value{}
	}
	return value{typ: typ{ent: w.nearest.outer}, named: true}
}

func moduleAtTop(w *walker, i int) value {
	return value{typ: typ{ent: w.near(w.f.scope, packages.Top)}, named: true}
}

// macroBody is where the body of a macro stands, and of nothing else.
const macroBody = "<macro_rule>"

func isMacro(e *entity) bool {
	return e != nil && len(e.defs) > 0 && e.defs[0].rule.node.body == macroBody
}

// rustImpl names an implementation of a trait after its type as that is written, which may be no
// name.
func rustImpl(s *scanner, i, in int) bool {
	head, _, _ := bytes.Cut(s.t.Bytes(i), []byte("{"))
	text, _, _ := strings.Cut(lang.OneLine(head, lang.MaxSignature), " where ")
	_, text, _ = strings.Cut(text, " for ")
	s.below(i, s.defineAs(text, i, i, in, s.rule(s.t, i)))
	return true
}

// rustFields defines the fields of a tuple, which have numbers for names.
func rustFields(s *scanner, i, in int) bool {
	k, end := 0, s.t.Start(i)
	for c := range s.t.Kids(i) {
		k += bytes.Count(s.t.Slice(end, s.t.Start(c)), comma) // u32 has no place of its own
		if r := s.rule(s.t, c); r.is == Mark || s.t.Kind(c) == lang.KComment {
			continue
		}
		d := s.f.defs[s.defineAs(strconv.Itoa(k), c, c, in, s.made["+field"])]
		if strings.Contains(string(s.t.Slice(end, s.t.Start(c))), "pub") {
			d.flags |= graph.FlagExported
		}
		end = s.t.End(c)
	}
	return true
}

// rustTypes are the types of a tuple's fields.
func rustTypes(w *walker, i int) value {
	for c := range w.t.Kids(i) {
		if w.out != nil && w.f.at(c) != nil {
			w.defineAt(c, c, c)
		} else {
			w.typeAt(c)
		}
	}
	return value{}
}

// rustBinding is Item = T.
func rustBinding(w *walker, i int) value { return w.typeValue(w.rule(w.t, i).typ.In(w.t, i)) }

// rustIndex is a[i], which a holds, or a[i..j], which is like a.
func rustIndex(w *walker, i int) value {
	var of value
	part := 0
	for c := range w.t.Kids(i) {
		if v := w.read(c); part == 0 {
			of = v
		}
		part = c
	}
	if w.rule(w.t, part).called == ".." {
		return value{typ: of.typ}
	}
	return value{typ: of.typ.held()}
}

// macroCall is a call of a macro. What it is given is not parsed, but most of it reads like code.
func macroCall(w *walker, i int) value {
	for c := range w.t.Kids(i) {
		if r := w.rule(w.t, c); r.is != Name && r.is != Path {
			tokens(w, c)
		} else if v := w.eval(c, aCall); isMacro(v.ent) {
			w.invoke(v, nil)
		}
	}
	return value{}
}

// tokens looks at text that the grammar does not parse: names joined by dots, calls of them.
func tokens(w *walker, i int) value {
	var v value // what the names so far stand for
	end := w.t.Start(i)
	for c := range w.t.Kids(i) {
		between := strings.TrimSpace(string(w.t.Slice(end, w.t.Start(c))))
		end = w.t.End(c)
		want, next := aValue, string(w.t.Slice(end, end+3))
		typed := strings.HasPrefix(next, "::<") // f::<T>()
		switch {
		case typed || strings.HasPrefix(next, "("):
			want = aCall
		case strings.HasPrefix(next, "::"):
			want = aPath
		}
		is, listed := w.rule(w.t, c).is, strings.IndexByte("([{", w.t.Bytes(c)[0]) >= 0
		switch named := !listed && (is == Name || is == Self || is == Own); {
		case named && (between == "." || between == "::"):
			w.use(v)
			v = w.member(v, c, want)
		case named && !strings.HasSuffix(between, "fn"):
			w.use(v)
			v = w.eval(c, want)
		case v.at != 0 && between == "" && w.t.Bytes(c)[0] == '(':
			tokens(w, c)
			v = value{typ: w.invoke(v, nil)}
		default:
			w.use(v)
			tokens(w, c)
			v = value{}
		}
		if typed && !v.named && v.at != 0 {
			v = value{typ: w.invoke(v, nil)}
		}
	}
	w.use(v)
	return value{}
}
