package analysis

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// generic has the rules for a language that has none of its own.
var generic = &language{
	traits: traits{
		syntax: syntax{tripleQuotes: true},
		protocolMethods: []string{"toString", "toJSON", "valueOf", "then", "next", "return", "throw",
			"equals", "hashCode", "readObject", "writeObject", "readResolve", "writeReplace"},
	},
	reach:        &genericRules{},
	loading:      &genericRules{},
	declarations: &genericRules{},
	scopes:       &genericRules{},
	renames:      &genericRules{},
}

// Languages that differ from generic in one trait.
var (
	cLanguage           = derive(generic, func(l *language) { l.typeBeforeName = true })
	swiftLanguage       = derive(generic, func(l *language) { l.guest = true })
	hashCommentLanguage = derive(generic, func(l *language) { l.hashComments = true })
	protobufLanguage    = derive(generic, func(l *language) { l.usedEverywhere = true })
)

// derive returns a changed copy of a language.
func derive(base *language, change func(*language)) *language {
	l := *base
	change(&l)
	return &l
}

type genericRules struct{}

func (*genericRules) importable(*Graph, *file) bool { return true }

func (*genericRules) runsAsTest(v *graph.Vertex) bool {
	return strings.HasPrefix(strings.ToLower(v.Name), "test")
}

// isRoot keeps all test code, because frameworks find fixtures and hooks in many ways.
func (*genericRules) isRoot(v *graph.Vertex) bool { return v.Has(graph.FlagTest) }

func (*genericRules) visible(*Graph, node, *file, bool) bool { return true }

const sharedDeclaration = "unused, but declared together with another name"

func (*genericRules) removalDoubt(g *Graph, n node) string {
	v := g.vertex[n]
	if !isVariableKind(v.Kind) {
		return ""
	}
	list, i := g.position(n)
	if i > 0 && g.vertex[list[i-1]].Span == v.Span ||
		i+1 < len(list) && g.vertex[list[i+1]].Span == v.Span {
		return sharedDeclaration
	}
	return ""
}

func isVariableKind(k graph.VertexKind) bool { return k == graph.Variable || k == graph.Constant }

func (*genericRules) runsOnLoad(*graph.Vertex) bool { return false }

func (*genericRules) hasInitializer(g *Graph, n node) bool {
	v := g.vertex[n]
	return isVariableKind(v.Kind) && (g.makesCall(n) || strings.Contains(v.Signature, "("))
}

func (g *Graph) makesCall(n node) bool {
	return g.hasEdge(n, graph.NewEdgeSet(graph.Calls, graph.UnresolvedCall))
}

func (*genericRules) embedsData(*Graph, *file, string) bool { return false }

func (*genericRules) hasEffect(_ *lexer, _ string, t token) bool { return t.kind != tokenComment }

func (*genericRules) declarationOf(ctx context.Context, g *Graph, n node) (declaration, error) {
	v := g.vertex[n]
	if !clipped(v) || v.Kind.Callable() || v.Kind == graph.Struct || v.Kind == graph.Interface ||
		len(g.members(n)) > 0 {
		return spelling(v.Signature, v.Lang), nil
	}
	return g.spellDefinition(ctx, n)
}

func (*genericRules) compare(v *graph.Vertex, before, after declaration) incompatibility {
	switch {
	case v.Kind.Callable():
		return compareCallables(v, before, after)
	case v.Kind == graph.TypeAlias:
		return incompatibility{"its definition changed", true}
	case v.Kind == graph.Field || isVariableKind(v.Kind):
		if a, b := before.declaredType(v), after.declaredType(v); a != b && a != "" && b != "" {
			return incompatibility{reason: "its type changed"}
		}
	}
	return incompatibility{}
}

func (*genericRules) isAlias(*graph.Vertex) bool { return false }

func (*genericRules) lostCapability(*comparison, node) incompatibility { return incompatibility{} }

// declaresAt knows the forms of JavaScript, which many languages share.
func (*genericRules) declaresAt(x *fileScan, i int) bool {
	nestedFunction := x.at(i-1) == "function" && x.open[i] >= 0
	return x.is(i-1, "const let var") || x.isArrow(i+1) || nestedFunction || x.isParameter(i) ||
		x.isDestructured(i)
}

func (x *fileScan) isArrow(i int) bool { return x.at(i) == "=" && x.at(i+1) == ">" }

// isParameter reports whether a name in parentheses has a type, or belongs to a function's head.
func (x *fileScan) isParameter(i int) bool {
	if x.at(x.open[i]) != "(" || !x.is(i-1, "( , .") {
		return false
	}
	typed := x.at(i+1) == ":" || x.at(i+1) == "?" && x.at(i+2) == ":"
	return typed || x.is(i+1, ", ) =") && x.opensParameters(x.open[i])
}

// opensParameters reports whether a parenthesis begins the parameters of a function.
func (x *fileScan) opensParameters(open int) bool {
	next := x.closing(open) + 1
	hasBody := x.at(next) == "{" && !x.is(open-1, "if while switch for")
	return x.isArrow(next) || hasBody || x.at(open-2) == "function"
}

// isDestructured reports whether a destructuring pattern binds a name.
func (x *fileScan) isDestructured(i int) bool {
	return x.is(x.open[i], "{ [") && x.is(i-1, "{ [ , . :") && x.at(i+1) != ":" &&
		x.pattern(x.open[i])
}

// pattern reports whether a bracket begins a destructuring pattern.
func (x *fileScan) pattern(open int) bool {
	end := x.closing(open)
	return x.is(open-1, "const let var") || x.at(end+1) == "=" && x.at(end+2) != "=" ||
		x.at(x.open[open]) == "(" && x.is(open-1, "( ,") &&
			(x.at(end+1) == ":" || x.at(end+1) == ")" && x.isArrow(end+2))
}

// classifyWord trusts only imports in files that use the symbol.
func (*genericRules) classifyWord(x *fileScan, i int) (verdict, string) {
	switch first := x.statementStart(i); {
	case x.is(first, "import from use using") && x.used && !x.hasRival():
		return related, "an import of this name"
	case x.subject.member && !x.selected(i) && x.rules.explicitReceiver:
		return unrelated, ""
	}
	return uncertain, "the same name, not resolved"
}

// statementStart returns the first token of the line on which the outermost bracket around i opens.
func (x *fileScan) statementStart(i int) int {
	for x.open[i] >= 0 {
		i = x.open[i]
	}
	for !x.startsLine(i) {
		i--
	}
	return i
}

// hasRival reports whether an import of the subject's name could mean another symbol. Of members,
// only static ones and types can be imported.
func (x *fileScan) hasRival() bool {
	return slices.ContainsFunc(x.namesakes(), func(n node) bool {
		return !isMemberKind(x.vertex[n].Kind) || x.vertex[n].Has(graph.FlagStatic)
	})
}

// classifyString doubts a string that is exactly the name, or an interpolation of it.
func (*genericRules) classifyString(x *fileScan, i int) (verdict, string) {
	if x.isQuotedName(i) || strings.Contains(x.at(i), "{"+x.subject.Name) {
		return uncertain, namedInString
	}
	return unrelated, ""
}

func (*genericRules) lacksImport(*fileScan, int) bool { return false }

func (*genericRules) replacement(x *fileScan, _ int) string { return x.subject.newName }

func (*genericRules) validName(name string, s *Symbol) bool {
	return isIdentifier(name, "") && !isListed(name, rulesOf(s.Lang).reserved)
}

func (*genericRules) tiedNames(*planner, node) []node { return nil }

func (*genericRules) namesakeDoubt(*planner, node) string { return "" }

func (*genericRules) checkDefinition(p *planner, n node) {
	if p.parent[n] != none && p.calledFromOutside(n) {
		p.doubt("its type inherits from outside the repository, and may have to keep the name")
	}
}

func (*genericRules) checkRename(p *planner) {
	s := p.subject
	if rulesOf(s.Lang).typeNamesFile && typeKinds.Has(s.Kind) &&
		path.Base(s.Path) == s.Name+path.Ext(s.Path) {
		p.doubt("the file must be renamed too")
	}
}
