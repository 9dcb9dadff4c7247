package analysis

import (
	"slices"
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// declaration is the tokens of a signature.
type declaration []string

func isName(t string) bool { return t != "" && isWordByte(t[0]) }

func (d declaration) at(i int) string {
	if i < 0 || i >= len(d) {
		return ""
	}
	return d[i]
}

// nesting is 1 for an opening bracket and -1 for a closing one.
func (d declaration) nesting(i int, angles bool) int {
	switch t := d[i]; {
	case t == "(" || t == "[" || t == "{" || t == "${" || angles && t == "<":
		return 1
	case t == ")" || t == "]" || t == "}" || angles && t == ">" && d.at(i-1) != "=" &&
		d.at(i-1) != "-":
		return -1
	}
	return 0
}

// group splits d, which begins with a bracket, into what the bracket holds and what follows it.
func (d declaration) group() (inside, rest declaration) {
	depth := 0
	for i := range d {
		if depth += d.nesting(i, false); depth <= 0 {
			return d[min(1, i):i], d[i+1:]
		}
	}
	return d[min(1, len(d)):], nil
}

// index finds a token outside of brackets.
func (d declaration) index(token string, angles bool) int {
	depth := 0
	for i, t := range d {
		if depth == 0 && t == token && (t != "=" || d.at(i+1) != ">") {
			return i
		}
		depth += d.nesting(i, angles)
	}
	return -1
}

// items splits a list at its commas.
func (d declaration) items(angles bool) (out []declaration) {
	for len(d) > 0 {
		i := d.index(",", angles)
		if i < 0 {
			return append(out, d)
		}
		out, d = append(out, d[:i]), d[i+1:]
	}
	return out
}

// after returns what follows the first occurrence of a name outside of brackets.
func (d declaration) after(name string) declaration { return d[d.index(name, false)+1:] }

// namesParameter reports whether an item of a Go parameter list has both a name and a type.
func (d declaration) namesParameter() bool {
	if len(d) < 2 || !isName(d[0]) ||
		slices.Contains([]string{"chan", "func", "map", "struct", "interface"}, d[0]) {
		return false
	}
	if d[1] == "[" {
		_, rest := d[1:].group()
		return len(rest) > 0
	}
	return d[1] != "." || d.at(2) == "."
}

// goParameters returns the types of a parameter list.
func (d declaration) goParameters(depth int) []string {
	items := d.items(false)
	named := slices.ContainsFunc(items, declaration.namesParameter)
	types := make([]string, len(items)+1)
	for i, item := range slices.Backward(items) {
		switch {
		case !named:
			types[i] = item.goType(depth)
		case len(item) > 1:
			types[i] = item[1:].goType(depth)
		default:
			types[i] = types[i+1]
		}
	}
	return types[:len(items)]
}

// goType spells a Go type without parameter names and with one spelling for builtin aliases.
func (d declaration) goType(depth int) string {
	const deepest = 32
	var out []string
	for len(d) > 0 {
		t := d[0]
		switch {
		case t == "(" && depth < deepest:
			var list declaration
			list, d = d.group()
			types := list.goParameters(depth + 1)
			if t = strings.Join(types, " , "); len(types) != 1 || declaration(out).at(len(out)-1) == "func" {
				t = "( " + t + " )"
			}
			out = append(out, t)
			continue
		case t == "interface" && d.at(1) == "{" && d.at(2) == "}":
			t, d = "any", d[2:]
		case t == "byte":
			t = "uint8"
		case t == "rune":
			t = "int32"
		}
		out, d = append(out, t), d[1:]
	}
	return strings.Join(out, " ")
}

// goShape is the part of a Go declaration that its users depend on.
type goShape struct {
	pointer bool // the receiver is one
	typ     string
	value   string
}

func goShapeOf(v *graph.Vertex, d declaration) (s goShape) {
	var typeParameters declaration
	if d.at(0) == "func" && d.at(1) == "(" {
		var receiver declaration
		receiver, d = d[1:].group()
		if s.pointer = slices.Contains(receiver, "*"); slices.Contains(receiver, "[") {
			typeParameters, _ = receiver[slices.Index(receiver, "["):].group()
		}
	}
	d = slices.Clone(d.after(v.Name))
	for d.at(0) == "," && len(d) > 1 { // further names of the same declaration
		d = d[2:]
	}
	if list, _ := d.group(); d.at(0) == "[" && (graph.CallableKinds | typeKinds).Has(v.Kind) &&
		slices.ContainsFunc(list.items(false), declaration.namesParameter) {
		typeParameters = list
	}
	numbers := map[string]string{}
	for i, item := range typeParameters.items(false) {
		numbers[item.at(0)] = "$" + strconv.Itoa(i)
	}
	for i, t := range d {
		if number, ok := numbers[t]; ok {
			d[i] = number
		}
	}
	if i := d.index("=", false); i >= 0 && !typeKinds.Has(v.Kind) {
		d, s.value = d[:i], strings.Join(d[i+1:], " ")
	}
	if last := d.at(len(d) - 1); v.Kind == graph.Field && last != "" &&
		strings.ContainsAny(last[:1], "`\"") {
		d = d[:len(d)-1] // a tag
	}
	if v.Kind.Callable() {
		if i := slices.Index(d, "("); i >= 0 {
			d = slices.Insert(d, i, "func")
		}
	}
	s.typ = strings.TrimPrefix(d.goType(0), "= ")
	return s
}

// withoutBody cuts the definition of a Go function at its body.
func (d declaration) withoutBody() declaration {
	depth := 0
	for i, t := range d {
		if depth == 0 && t == "{" && d.at(i-1) != "struct" && d.at(i-1) != "interface" {
			return d[:i]
		}
		depth += d.nesting(i, false)
	}
	return d
}

// parameter is a parameter in a language other than Go.
type parameter struct {
	name, typ string
	optional  bool
}

// parameters splits the signature of a callable in a language other than Go.
func (d declaration) parameters(v *graph.Vertex) (list []parameter, result string) {
	if slices.Contains(d, v.Name) {
		d = d[slices.Index(d, v.Name)+1:]
	}
	open := d.index("(", true)
	if open < 0 {
		return nil, strings.Join(d, " ")
	}
	inside, rest := d[open:].group()
	for _, item := range inside.items(true) {
		p := parameter{optional: item.at(0) == "." || v.Lang == "python" &&
			(item.at(0) == "*" || item.at(0) == "/")}
		if i := item.index("=", true); i >= 0 {
			item, p.optional = item[:i], true
		}
		switch colon := item.index(":", true); {
		case colon >= 0 && item.at(colon+1) != ":":
			item, p.typ = item[:colon], strings.Join(item[colon+1:], " ")
		case len(item) > 1 && (family(v.Lang) == "java" || family(v.Lang) == "cpp" || v.Lang == "csharp"):
			item, p.typ = item[len(item)-1:], strings.Join(item[:len(item)-1], " ")
		}
		p.name, p.optional = strings.Join(item, ""), p.optional || item.at(len(item)-1) == "?"
		list = append(list, p)
	}
	return list, strings.Join(rest, " ")
}

// incompatibility is why users of a declaration may break. The zero value means that they do not.
type incompatibility struct {
	reason string
	// mild is set if ordinary uses keep compiling, so that unchanged users prove nothing.
	mild bool
}

// compareDeclarations compares two declarations of the same symbol.
func compareDeclarations(v *graph.Vertex, before, after declaration) incompatibility {
	switch {
	case slices.Equal(before, after):
	case v.Lang == "go":
		return compareGo(v, goShapeOf(v, before), goShapeOf(v, after))
	case v.Kind.Callable():
		return compareCallables(v, before, after)
	case v.Kind == graph.TypeAlias:
		return incompatibility{"its definition changed", true}
	case v.Kind == graph.Field || v.Kind == graph.Variable || v.Kind == graph.Constant:
		if a, b := before.declaredType(v), after.declaredType(v); a != b && a != "" && b != "" {
			return incompatibility{reason: "its type changed"}
		}
	}
	return incompatibility{}
}

// declaredType returns the type of a variable or field; empty if it is inferred.
func (d declaration) declaredType(v *graph.Vertex) string {
	if i := d.index("=", true); i >= 0 {
		d = d[:i]
	}
	if i := d.index(":", true); i >= 0 {
		return strings.Join(d[i+1:], " ")
	}
	return d.leadingType(v)
}

// leadingType returns the type that Java, C and their relatives write before a name.
func (d declaration) leadingType(v *graph.Vertex) string {
	if f := family(v.Lang); f != "java" && f != "cpp" && f != "csharp" {
		return ""
	}
	return strings.Join(slices.DeleteFunc(slices.Clone(d[:max(slices.Index(d, v.Name), 0)]),
		func(t string) bool {
			return slices.Contains([]string{"public", "protected", "private", "final", "inline",
				"synchronized", "abstract", "default", "virtual", "override", "volatile"}, t)
		}), " ")
}

// addsVariadic reports whether calls of one Go signature also fit another, because that only gains
// a variadic parameter or makes its last one variadic.
func addsVariadic(before, after string) bool {
	at := strings.LastIndex(after, ". . . ")
	if at < 0 {
		return false
	}
	bare := strings.NewReplacer("(", "", ")", "", ",", "", " ", "").Replace
	head, rest := bare(after[:at]), bare(after[at+len(". . . "):])
	results, ok := strings.CutPrefix(bare(before), head)
	return ok && strings.HasSuffix(rest, results) && !strings.Contains(results, "...")
}

func compareGo(v *graph.Vertex, a, b goShape) incompatibility {
	switch {
	case v.Kind == graph.Variable && (a.typ == "" || b.typ == ""): // inferred
	case a.typ != b.typ && v.Kind.Callable():
		return incompatibility{"its signature changed", addsVariadic(a.typ, b.typ)}
	case a.typ != b.typ:
		return incompatibility{reason: "its type changed"}
	case b.pointer && !a.pointer:
		return incompatibility{"it now needs a pointer receiver", true}
	case v.Kind == graph.Constant && a.value != b.value:
		return incompatibility{"its value changed", true}
	}
	return incompatibility{}
}

func compareCallables(v *graph.Vertex, before, after declaration) incompatibility {
	old, oldResult := before.parameters(v)
	now, result := after.parameters(v)
	for i := range max(len(old), len(now)) {
		switch {
		case i >= len(now):
			return incompatibility{reason: "parameter " + old[i].name + " was removed"}
		case !now[i].optional && (i >= len(old) || old[i].optional):
			return incompatibility{reason: "parameter " + now[i].name + " is now required"}
		case i >= len(old):
		case old[i].typ != now[i].typ && old[i].typ != "" && now[i].typ != "":
			return incompatibility{"the type of parameter " + old[i].name + " changed",
				v.Lang == "python" || strings.Contains(now[i].typ, old[i].typ)}
		case old[i].name != now[i].name && v.Lang == "python" && isName(old[i].name):
			return incompatibility{"parameter " + old[i].name + " is now " + now[i].name, true}
		}
	}
	if oldResult != result && oldResult != "" && result != "" ||
		before.leadingType(v) != after.leadingType(v) ||
		slices.Contains(before, "async") != slices.Contains(after, "async") && oldResult == "" {
		return incompatibility{"its result changed", true}
	}
	return incompatibility{}
}
