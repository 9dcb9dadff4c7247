package analysis

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// jvmLanguage is what Kotlin and Scala share with Java.
var jvmLanguage = derive(generic, func(l *language) {
	l.typeBeforeName = true
	l.reserved = `abstract assert boolean break byte case catch char class const continue default do
		double else enum extends false final finally float for goto if implements import instanceof int
		interface long native new null package private protected public return short static super switch
		synchronized this throw throws transient true try void volatile while`
})

var javaLanguage = derive(jvmLanguage, func(l *language) {
	l.resolved, l.directoryScope, l.typeNamesFile = true, true, true
	rules := &javaRules{}
	l.scopes, l.renames = rules, rules
})

type javaRules struct{ genericRules }

// declaresAt knows a name that follows its type, and the parameters of lambdas.
func (*javaRules) declaresAt(x *fileScan, i int) bool {
	isArrow := func(j int) bool { return x.at(j) == "-" && x.at(j+1) == ">" }
	if open := x.open[i]; isArrow(i+1) && !x.is(i-1, "case ,") ||
		x.at(open) == "(" && x.is(i-1, "( ,") && isArrow(x.closing(open)+1) {
		return true
	}
	afterType := x.is(i-1, "]") || x.at(i-1) == "." && x.at(i-2) == "." ||
		x.at(i-1) == ">" && x.at(i-2) != "-" && x.tokens[i-1].column ==
			x.tokens[max(i-2, 0)].column+uint32(len(x.at(i-2))) ||
		isName(x.at(i-1)) && !x.is(i-1, "return throw case else assert yield new instanceof")
	return afterType && (x.is(i+1, ", ) ; :") || x.at(i+1) == "=" && x.at(i+2) != "=")
}

// classifyWord knows locals, and that a name is a method exactly if a parenthesis follows.
func (r *javaRules) classifyWord(x *fileScan, i int) (verdict, string) {
	s := x.subject
	called := x.at(i+1) == "(" || x.at(i-1) == ":" && x.at(i-2) == ":"
	annotation := x.at(x.open[i]-2) == "@"
	switch {
	case x.is(x.statementStart(i), "import") || annotation || x.file.lang != s.Lang:
	case s.Kind == graph.Method && !called, s.Kind == graph.Field && called,
		s.member && strings.Contains(s.Signature, "private ") && x.file.path != s.Path,
		!x.selected(i) && !called && x.shadowed[x.holderOf(i)] && x.vertex[x.holderOf(i)].Kind.Callable():
		return unrelated, ""
	}
	return r.genericRules.classifyWord(x, i)
}

// markerInterfaces have no methods that a name could have to match.
var markerInterfaces = []string{"java/io/Serializable#", "java/lang/Cloneable#",
	"java/util/RandomAccess#"}

func (r *javaRules) checkDefinition(p *planner, n node) {
	if owner := p.parent[n]; owner == none || slices.ContainsFunc(p.out[owner], func(e edge) bool {
		return (e.typ == graph.Extends || e.typ == graph.Implements) && p.vertex[e.to] == nil &&
			!slices.ContainsFunc(markerInterfaces, func(name string) bool {
				return p.ids[e.to] == graph.IDOf("maven jdk "+name)
			})
	}) {
		r.genericRules.checkDefinition(p, n)
	}
}
