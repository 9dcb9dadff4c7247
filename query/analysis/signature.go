package analysis

import (
	"slices"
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

// parameter is a parameter.
type parameter struct {
	name, typ string
	optional  bool
}

// parameters splits the signature of a callable.
func (d declaration) parameters(v *graph.Vertex) (list []parameter, result string) {
	if slices.Contains(d, v.Name) {
		d = d[slices.Index(d, v.Name)+1:]
	}
	open := d.index("(", true)
	if open < 0 {
		return nil, strings.Join(d, " ")
	}
	inside, rest := d[open:].group()
	rules := rulesOf(v.Lang)
	for _, item := range inside.items(true) {
		p := parameter{optional: item.at(0) == "." || rules.keywordArguments &&
			(item.at(0) == "*" || item.at(0) == "/")}
		if i := item.index("=", true); i >= 0 {
			item, p.optional = item[:i], true
		}
		switch colon := item.index(":", true); {
		case colon >= 0 && item.at(colon+1) != ":":
			item, p.typ = item[:colon], strings.Join(item[colon+1:], " ")
		case len(item) > 1 && rules.typeBeforeName:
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
	if slices.Equal(before, after) {
		return incompatibility{}
	}
	return rulesOf(v.Lang).declarations.compare(v, before, after)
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
	if !rulesOf(v.Lang).typeBeforeName {
		return ""
	}
	return strings.Join(slices.DeleteFunc(slices.Clone(d[:max(slices.Index(d, v.Name), 0)]),
		func(t string) bool {
			return slices.Contains([]string{"public", "protected", "private", "final", "inline",
				"synchronized", "abstract", "default", "virtual", "override", "volatile"}, t)
		}), " ")
}

func compareCallables(v *graph.Vertex, before, after declaration) incompatibility {
	old, oldResult := before.parameters(v)
	now, result := after.parameters(v)
	rules := rulesOf(v.Lang)
	for i := range max(len(old), len(now)) {
		switch {
		case i >= len(now):
			return incompatibility{reason: "parameter " + old[i].name + " was removed"}
		case !now[i].optional && (i >= len(old) || old[i].optional):
			return incompatibility{reason: "parameter " + now[i].name + " is now required"}
		case i >= len(old):
		case old[i].typ != now[i].typ && old[i].typ != "" && now[i].typ != "":
			return incompatibility{"the type of parameter " + old[i].name + " changed",
				rules.advisoryTypes || strings.Contains(now[i].typ, old[i].typ)}
		case old[i].name != now[i].name && rules.keywordArguments && isName(old[i].name):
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
