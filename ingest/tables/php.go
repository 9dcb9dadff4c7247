package tables

import (
	"strings"

	"github.com/smacker/go-tree-sitter/php"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/tables/library"
	"github.com/codegraphdb/codegraph/ingest/tables/packages"
)

var _ = add(&language{
	name: "php", files: ".php .phtml", grade: Resolved,
	grammar: php.GetLanguage, quirks: quirks{older: olderPHP},
	manager: "composer", manifest: packages.Composer,
	tests: "/test/ /tests/ Test.php", marks: "Test", imports: written(packages.PHP),
	far: packages.ForeignPHP,
	rules: rules{separator: `\`, global: true, visible: true, inherited: true,
		constructor: "__construct", selfType: "self static", selfName: "this", apply: "__invoke"},
	library: library.PHP,
	words: map[string]word{
		"private": {hidden: true}, "static": {flags: graph.FlagStatic},
		"abstract": {flags: graph.FlagAbstract},
	},
	plain: map[role]string{
		Import: "namespace_use_declaration", Mark: "attribute_list", Members: "declaration_list",
		Types: "union_type intersection_type type_list", Name: "name", Variable: "variable_name",
		Arguments:  "arguments",
		Same:       "parenthesized_expression clone_expression error_suppression_expression",
		Unwrap:     "subscript_expression",
		Lambda:     "anonymous_function_creation_expression arrow_function",
		Parameters: "formal_parameters",
		Omitted: `use_list string string_content nowdoc php_tag text primitive_type cast_type
			var_modifier static_modifier final_modifier abstract_modifier readonly_modifier
			visibility_modifier reference_modifier namespace_name_as_prefix
			anonymous_function_use_clause`,
		Branch: `if_statement else_if_clause while_statement do_statement for_statement
			foreach_statement case_statement match_conditional_expression conditional_expression`,
	},
	nodes: map[string]node{
		"namespace_definition": {is: Space, kind: graph.Package, name: "name", body: "body"},
		"class_declaration": {is: Type, kind: graph.Class, name: "name", body: "body",
			bases: "<base_clause>|<class_interface_clause>|body/<use_declaration>"},
		"interface_declaration": {is: Type, kind: graph.Interface, name: "name", body: "body",
			bases: "<base_clause>"},
		"trait_declaration": {is: Type, kind: graph.Class, name: "name", body: "body",
			bases: "body/<use_declaration>"},
		"enum_declaration": {is: Type, kind: graph.Enum, name: "name", body: "body",
			bases: "<class_interface_clause>|body/<use_declaration>"},
		"base_clause":            {is: Types, edge: graph.Extends},
		"class_interface_clause": {is: Types, edge: graph.Implements},
		"use_declaration":        {is: Types, edge: graph.Embeds},
		"enum_case":              {is: Value, kind: graph.EnumMember, name: "name", value: "value"},
		"const_declaration": {is: Value, kind: graph.Constant, each: "<const_element>", name: "<name>",
			typ: "type", value: "$"},
		"property_declaration": {is: Value, kind: graph.Field, each: "<property_element>",
			name: "<variable_name>/<name>", typ: "type", value: "<property_initializer>"},
		"property_promotion_parameter": {is: Value, kind: graph.Field, name: "name/<name>", typ: "type",
			value: "default_value"},
		"function_definition": {is: Callable, kind: graph.Function, name: "name", typ: "return_type",
			args: "parameters", body: "body"},
		"method_declaration": {is: Callable, kind: graph.Method, name: "name", typ: "return_type",
			args: "parameters", body: "body"},
		"array_creation_expression": {is: Literal, called: listed},

		"qualified_name":                    {is: Own, do: phpQualified},
		"relative_scope":                    {is: Own, do: phpScope},
		"member_access_expression":          {is: Member, of: "object", name: "name"},
		"nullsafe_member_access_expression": {is: Member, of: "object", name: "name"},
		"scoped_property_access_expression": {is: Member, of: "scope", name: "name/<name>"},
		"class_constant_access_expression":  {is: Own, do: phpConstant},
		"function_call_expression":          {is: Call, value: "function"},
		"member_call_expression":            {is: Call, of: "object", name: "name"},
		"nullsafe_member_call_expression":   {is: Call, of: "object", name: "name"},
		"scoped_call_expression":            {is: Call, of: "scope", name: "name"},
		"argument":                          {is: Same, name: "name"},
		"object_creation_expression": {is: Create,
			typ: "<name>|<qualified_name>|<relative_scope>"},
		"assignment_expression": {is: Binds, name: "left", value: "right"},
		"simple_parameter":      {is: Binds, name: "name", typ: "type"},
		"variadic_parameter":    {is: Binds, name: "name", typ: "type", called: variadic},
		"catch_clause":          {is: Binds, name: "name", typ: "type"},
	},
})

// phpQualified is A\B: from outside of all namespaces if it begins with \, else by what the file
// imports, or below its own namespace.
func phpQualified(w *walker, i int) value {
	text := w.t.Text(i)
	path := w.split(text)
	at, e := 0, w.root
	for c := range w.t.Kids(i) {
		at = c
	}
	if text[0] != '\\' {
		e, _ = w.find([]byte(path[0]), aPath)
		path = path[1:]
	}
	for k, p := range path {
		switch want := aPath; {
		case e == nil:
		case e.far != "":
			e = w.farther(e, []byte(p))
		default:
			if k == len(path)-1 {
				want = aCall
			}
			e = w.names[place{e, p}].pick(want)
		}
	}
	switch {
	case e != nil:
		return w.valueOf(e, typ{}, at, aType)
	case text[0] != '\\' || w.sets.Known[path[0]]:
		return value{at: at, apart: text[0] == '\\'}
	}
	x := &entity{name: path[len(path)-1], space: ofType, outer: w.builtin, rooms: len(path) - 1,
		far: strings.Join(path, ".")}
	return w.valueOf(x, typ{}, at, aType)
}

// phpScope is self, static or parent.
func phpScope(w *walker, i int) value {
	if string(w.t.Bytes(i)) == "parent" {
		return value{typ: w.above(), named: true}
	}
	return value{typ: w.self, named: true}
}

// phpConstant is A::B.
func phpConstant(w *walker, i int) value {
	var of value
	last := 0
	for c := range w.t.Kids(i) {
		if last == 0 {
			of = w.holder(c, aType)
		}
		last = c
	}
	if string(w.t.Bytes(last)) == "class" {
		return value{}
	}
	return w.member(of, last, aValue)
}
