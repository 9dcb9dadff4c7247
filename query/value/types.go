package value

import (
	"maps"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
)

// typeOrder lists the names of types in the order in which a union names them.
var typeOrder = []string{"NULL", "BOOLEAN", "STRING", "INTEGER", "FLOAT", "DATE", "LOCAL TIME",
	"ZONED TIME", "LOCAL DATETIME", "ZONED DATETIME", "DURATION", "NODE", "RELATIONSHIP", "MAP",
	"LIST", "PATH"}

var kindTypes = [kindInvalid + 1]string{KindMap: "MAP", KindVertex: "NODE",
	KindEdge: "RELATIONSHIP",
	KindList: "LIST", KindPath: "PATH", KindDateTime: "ZONED DATETIME", KindDate: "DATE",
	KindLocalDateTime: "LOCAL DATETIME", KindTime: "ZONED TIME", KindLocalTime: "LOCAL TIME",
	KindDuration: "DURATION", KindString: "STRING", KindBool: "BOOLEAN", KindNumber: "FLOAT",
	KindNaN: "FLOAT", KindNull: "NULL"}

// TypeName returns the name of a value's type without that of its elements: INTEGER, LIST.
func TypeName(v any) string {
	if _, ok := v.(int64); ok {
		return "INTEGER"
	}
	return kindTypes[KindOf(v)]
}

// hasType reports whether a value is of any of the types. Null is of each that is not NOT NULL.
func hasType(v any, types []ast.ValueType) bool {
	return slices.ContainsFunc(types, func(t ast.ValueType) bool {
		list, isList := v.([]any)
		switch {
		case v == nil:
			return !t.NotNull && t.Name != "NOTHING"
		case t.Name == "PROPERTY VALUE":
			mixed := func(x any) bool { return TypeName(x) != TypeName(list[0]) }
			return Storable("", v) == nil && !slices.ContainsFunc(list, mixed)
		case t.Name == "LIST":
			return isList && !slices.ContainsFunc(list, func(x any) bool { return !hasType(x, t.Of) })
		}
		return t.Name == "ANY" || t.Name == TypeName(v)
	})
}

// unionType writes the narrowest type of all the values, as valueType does.
func unionType(values []any) string {
	byName := map[string][]any{}
	for _, v := range values {
		byName[TypeName(v)] = append(byName[TypeName(v)], v)
	}
	suffix := " NOT NULL"
	if byName["NULL"] != nil {
		suffix = ""
	}
	var names []string
	for _, name := range typeOrder[1:] {
		if name == "LIST" {
			names = append(names, listTypes(byName[name], suffix)...)
		} else if byName[name] != nil {
			names = append(names, name+suffix)
		}
	}
	switch {
	case len(values) == 0:
		return "NOTHING"
	case len(names) == 0:
		return "NULL"
	}
	return strings.Join(names, " | ")
}

// listTypes writes the types of lists, each once.
func listTypes(lists []any, suffix string) []string {
	names := map[string]bool{}
	for _, l := range lists {
		names["LIST<"+unionType(l.([]any))+">"+suffix] = true
	}
	if len(names) > 1 { // an empty list is of each of the others
		delete(names, "LIST<NOTHING>"+suffix)
	}
	return slices.Sorted(maps.Keys(names))
}

// TypeTest returns the function of one argument that an IS :: or IS NORMALIZED predicate stands
// for.
func TypeTest(e *ast.IsTyped, name string) *Function {
	return &Function{Name: name, Nulls: true, call: func(_ *Env, args []any) (any, error) {
		if e.Form == "" {
			return hasType(args[0], e.Types) != e.Not, nil
		}
		s, ok := args[0].(string)
		if !ok {
			return nil, nil
		}
		return normalForms[e.Form].IsNormalString(s) != e.Not, nil
	}}
}

// MapProjection is the function that of{...} stands for. It takes of, the map of the entries and,
// for .*, the properties of of.
var MapProjection = &Function{Name: "project", call: func(_ *Env, args []any) (any, error) {
	if k := KindOf(args[0]); k != KindMap && k != KindVertex && k != KindEdge {
		return nil, badArgument("a map projection", args[0], "a node, a relationship or a map")
	}
	out := map[string]any{}
	for _, m := range slices.Backward(args[1:]) {
		maps.Copy(out, m.(map[string]any))
	}
	return out, nil
}}

// LabelNames returns the labels or types that $( ) stands for: a string or a list of them.
func LabelNames(v any) ([]string, error) {
	list, ok := v.([]any)
	if !ok {
		list = []any{v}
	}
	names := make([]string, len(list))
	for i, x := range list {
		if names[i], _ = x.(string); names[i] == "" {
			return nil, Errorf(TypeError, InvalidArgumentType,
				"a dynamic label or type must be a non-empty string or a list of them, not %s", describe(x))
		}
	}
	return names, nil
}

// PropertyKey checks the key of SET v[key] and REMOVE v[key].
func PropertyKey(v any) (string, error) {
	key, _ := v.(string)
	if key == "" {
		return "", Errorf(TypeError, InvalidArgumentType,
			"a property key must be a non-empty string, not %s", describe(v))
	}
	return key, nil
}

// EdgeType returns the type of a new edge out of what $( ) gave.
func EdgeType(names []string) (string, error) {
	if len(names) != 1 {
		return "", Errorf(ArgumentError, InvalidArgumentValue,
			"a new relationship needs exactly one type, not %d", len(names))
	}
	return names[0], nil
}

// StaticLabels returns a condition with its dynamic parts computed by eval.
func StaticLabels(l *ast.Labels, eval func(ast.Expr) (any, error)) (out ast.Labels, err error) {
	if l.Expr == nil {
		out = *l
		out.Of = make([]ast.Labels, len(l.Of))
		for i := 0; err == nil && i < len(l.Of); i++ {
			out.Of[i], err = StaticLabels(&l.Of[i], eval)
		}
		return out, err
	}
	v, err := eval(l.Expr)
	if err != nil {
		return out, err
	}
	names, err := LabelNames(v)
	if out.Op = ast.LabelAnd; l.Op == ast.LabelAnyOf {
		out.Op = ast.LabelOr
	}
	for _, name := range names {
		out.Of = append(out.Of, ast.Labels{Op: ast.LabelIs, Name: ast.Name{Text: name}})
	}
	return out, err
}

// LabelTest returns the function that a condition with dynamic labels or types stands for. It takes
// the vertex or edge and the value of each $( ).
func LabelTest(l *ast.Labels) *Function {
	return &Function{Name: "hasLabels", Nulls: true, call: func(_ *Env, args []any) (any, error) {
		at := 0
		static, err := StaticLabels(l, func(ast.Expr) (any, error) { at++; return args[at], nil })
		if err != nil || args[0] == nil {
			return nil, err
		}
		if e, ok := args[0].(*Edge); ok {
			return MeetsLabels(&static, func(name string) bool { return name == e.Type }, true), nil
		}
		v, ok := args[0].(*Vertex)
		if !ok {
			return nil, badArgument("a label test", args[0], "a node or a relationship")
		}
		have, err := LabelsOf(v)
		return MeetsLabels(&static, func(name string) bool {
			group, _ := graph.ParseLabel(name)
			return slices.Contains(have, name) || slices.ContainsFunc(group.List(),
				func(k graph.VertexKind) bool { return slices.Contains(have, k.String()) })
		}, len(have) > 0), err
	}}
}
