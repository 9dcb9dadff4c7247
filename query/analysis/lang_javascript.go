package analysis

import (
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/camel"
)

// scriptLanguage is JavaScript and TypeScript.
var scriptLanguage = derive(generic, func(l *language) {
	l.syntax = syntax{script: true}
	l.resolved, l.structuralTypes, l.fileModules = true, true, true
	l.reserved = `any arguments await boolean break case catch class const constructor continue
		debugger default delete do else enum eval export extends false finally for function if implements
		import in instanceof interface let never new null number object package private protected public
		return static string super switch symbol this throw true try typeof undefined unknown var void
		while with yield`
	rules := &scriptRules{}
	l.reach, l.scopes, l.renames = rules, rules, rules
})

type scriptRules struct{ genericRules }

func isScriptTestPath(p string) bool {
	return matchAny([]string{"*.test.*", "*.spec.*", "**/__tests__"}, p)
}

func isDeclarationFile(p string) bool { return strings.HasSuffix(p, ".d.ts") }

// runsAsTest is false because tests are callbacks without names.
func (*scriptRules) runsAsTest(*graph.Vertex) bool { return false }

// visible keeps what a TypeScript module does not export to its file.
func (*scriptRules) visible(g *Graph, n node, f *file, _ bool) bool {
	v := g.vertex[n]
	if v.Lang == "javascript" || v.Has(graph.FlagExported) || g.parent[n] != none {
		return true
	}
	home := g.fileOf(v)
	return home == f || home.node != none && !g.hasEdge(home.node, graph.NewEdgeSet(graph.Imports))
}

func (r *scriptRules) removalDoubt(g *Graph, n node) string {
	switch v := g.vertex[n]; {
	case !g.isModule(g.fileOf(v)):
		return "no known use, but a page may use the globals of a script"
	case isDeclarationFile(v.Path):
		return "no known use, but a declaration file may describe or extend outside code"
	}
	return r.genericRules.removalDoubt(g, n)
}

// isModule reports whether a JavaScript or TypeScript file imports or exports something.
func (g *Graph) isModule(f *file) bool {
	return f.node != none && g.hasEdge(f.node, graph.NewEdgeSet(graph.Imports)) ||
		slices.ContainsFunc(f.symbols, func(n node) bool {
			return g.parent[n] == none && g.vertex[n].Has(graph.FlagExported)
		})
}

func (*scriptRules) validName(name string, s *Symbol) bool {
	bare, private := strings.CutPrefix(name, "#")
	if private != strings.HasPrefix(s.Name, "#") || !isIdentifier(bare, "$") {
		return false
	}
	if isMemberKind(s.Kind) {
		return name != "constructor"
	}
	return !isListed(name, rulesOf(s.Lang).reserved)
}

func (*scriptRules) tiedNames(p *planner, n node) (out []node) {
	v, parent := p.vertex[n], p.parent[n]
	if parent == none { // a type and a value share their imports
		for _, m := range p.fileOf(v).symbols {
			if p.parent[m] == none && title(p.vertex[m]) == title(v) {
				out = append(out, m)
			}
		}
		return out
	}
	if v.Has(graph.FlagStatic) {
		return nil
	}
	return p.inheritedNamesakes(n)
}

// inheritedNamesakes returns the members with the name of n in the types above and below its own.
// Fields and accessors override each other without an edge.
func (p *planner) inheritedNamesakes(n node) (out []node) {
	v, parent := p.vertex[n], p.parent[n]
	inherits := graph.NewEdgeSet(graph.Extends, graph.Implements)
	for types, i := []node{parent}, 0; i < len(types); i++ {
		out = append(out, p.membersNamed(types[i], v.Name)...)
		for _, e := range p.out[types[i]] {
			if inherits.Has(e.typ) && p.vertex[e.to] != nil && !slices.Contains(types, e.to) {
				types = append(types, e.to)
			}
		}
	}
	for _, t := range p.subtypes(parent) {
		out = append(out, p.membersNamed(t, v.Name)...)
	}
	return out
}

func (r *scriptRules) checkDefinition(p *planner, n node) {
	if parent := p.parent[n]; parent != none && p.vertex[n].Kind == graph.Function &&
		p.vertex[parent].Kind == graph.Function {
		p.doubt("it is returned by " + p.vertex[parent].Name + ", whose callers may use its name")
	}
	r.genericRules.checkDefinition(p, n)
}

func (*scriptRules) namesakeDoubt(p *planner, n node) string {
	matches := func(m node) bool { return p.parent[m] != none && p.mayMatch(p.parent[m], p.parent[n]) }
	if p.vertex[n].Kind == graph.EnumMember || p.subject.Kind == graph.EnumMember ||
		!slices.ContainsFunc(p.subject.nodes, matches) {
		return ""
	}
	return "a member of the same name, which may have to match structurally"
}

// mayMatch reports whether a value of one TypeScript type may be used as the other: it has all of
// the other's required members, and more than half of the members of the smaller type.
func (g *Graph) mayMatch(a, b node) bool {
	if g.vertex[a].Kind == graph.Class && g.vertex[b].Kind == graph.Class {
		return false
	}
	these, _ := g.memberSet(a)
	those, _ := g.memberSet(b)
	assignable := func(source, target map[string]node) bool {
		shared := 0
		for name, m := range target {
			if _, ok := source[name]; ok {
				shared++
			} else if !strings.Contains(g.vertex[m].Signature, name+"?") {
				return false
			}
		}
		return 2*shared > min(len(source), len(target))
	}
	return assignable(these, those) || assignable(those, these)
}

// importBinding reports whether a name is one that the importer chose: a default import, or an
// alias.
func (x *fileScan) importBinding(i int) bool {
	return x.rules.fileModules && !x.subject.member &&
		(x.is(i-1, "import type") && x.is(i+1, "from ,") && x.open[i] < 0 ||
			x.at(i-1) == "as" && x.clause(i) == "import")
}

// clause returns import or export if a token is in the braces of such a statement.
func (x *fileScan) clause(i int) string {
	open := x.open[i]
	if x.at(open) != "{" || !x.rules.fileModules {
		return ""
	}
	before := open - 1
	if x.at(before) == "," { // after a default import
		before -= 2
	}
	if x.at(before) == "type" {
		before--
	}
	if x.is(before, "import export") {
		return x.at(before)
	}
	return ""
}

// specifier classifies a name in an import or export clause.
func (x *fileScan) specifier(i int) verdict {
	s, end := x.subject, x.closing(x.open[i])
	switch {
	case x.at(i-1) == "as" || s.member:
		return unrelated
	case x.at(end+1) != "from":
		return relatedIf(x.bound)
	case !s.Has(graph.FlagExported):
		return unrelated
	}
	module := strings.Trim(x.at(end+2), `"'`)
	if x.Graph != s.graph {
		pkg := s.Symbol().Package
		return relatedIf(module == pkg || strings.HasPrefix(module, pkg+"/"))
	}
	stem := func(p string) string {
		return strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(p, path.Ext(p)), ".d"), "/index")
	}
	relative, from := strings.HasPrefix(module, "."), path.Join(x.file.dir, module)
	named := func(v *graph.Vertex) bool {
		return relative && (from == stem(v.Path) || stem(from) == stem(v.Path))
	}
	if named(s.Vertex) {
		return related
	}
	namesakes := false
	for _, n := range x.namesakes() {
		if v := x.vertex[n]; x.parent[n] == none && v.Has(graph.FlagExported) {
			if namesakes = true; named(v) {
				return unrelated
			}
		}
	}
	usesOther := false
	for j, t := range x.tokens {
		c := x.claims[[2]uint32{t.line, t.column}]
		if t.text != s.Name || x.selected(j) || x.at(i+1) == "as" {
			continue
		}
		if usesOther = usesOther || c.other; c.ours && x.clause(i) == "import" {
			return related
		}
	}
	switch {
	case usesOther && x.clause(i) == "import":
		return unrelated
	case !namesakes && (relative || x.used):
		return related
	}
	return uncertain
}

// propertyKey reports whether a name is written where an object, class or type declares a member.
func (x *fileScan) propertyKey(i int) bool {
	first := x.is(i-1, "{ , ; } readonly get set async static public private protected abstract "+
		"override declare *") || x.startsLine(i) && !x.is(i-1, "? : = ( | & > + -")
	if !first || x.at(x.open[i]) != "{" {
		return false
	}
	if x.is(i+1, "( <") && x.at(i-1) != "*" { // a method has a body or a result type
		j := i + 1
		for j < len(x.tokens) && (x.at(j) != "(" || x.open[j] != x.open[i]) && j < i+64 {
			j++
		}
		return x.at(j) == "(" && x.is(x.closing(j)+1, "{ :")
	}
	return x.at(i+1) == ":" || x.is(i+1, "? !") && x.is(i+2, ": (")
}

// shorthand reports whether a name stands alone between braces or commas.
func (x *fileScan) shorthand(i int) bool {
	return x.at(x.open[i]) == "{" && x.is(i-1, "{ ,") && x.clause(i) == "" &&
		(x.is(i+1, ", }") || x.at(i+1) == "=" && x.pattern(x.open[i])) && !x.inTypeArguments(i)
}

// inTypeArguments reports whether an unclosed < precedes a token within its bracket.
func (x *fileScan) inTypeArguments(i int) bool {
	depth := 0
	for j := i - 1; j > x.open[i] && j > i-256; j-- {
		if x.open[j] != x.open[i] {
			continue
		}
		if x.at(j) == ">" && x.at(j-1) != "=" {
			depth++
		} else if x.at(j) == "<" && x.tokens[j].column == x.tokens[j-1].column+uint32(len(x.at(j-1))) {
			if depth--; depth < 0 {
				return true
			}
		}
	}
	return false
}

// replacement keeps the other half of a shorthand property.
func (*scriptRules) replacement(x *fileScan, i int) string {
	s := x.subject
	switch open := x.open[i]; {
	case !x.shorthand(i), x.isJSXExpression(i):
		return s.newName
	case s.member:
		return s.newName + ": " + s.Name
	case x.pattern(open) || x.at(open-2) == "exports":
		return ""
	}
	return s.Name + ": " + s.newName
}

func (*scriptRules) classifyWord(x *fileScan, i int) (verdict, string) {
	s, holder := x.subject, x.holderOf(i)
	switch {
	case x.importBinding(i):
		return relatedIf(x.bound), "an import under this name"
	case x.clause(i) != "":
		return x.specifier(i), "an " + x.clause(i) + " of this name"
	case s.member:
		return x.scriptMember(i)
	case x.selected(i):
		if s.Has(graph.FlagExported) && (x.namespace(x.at(i-2)) || x.at(i-2) == ")" && x.importCall(i)) {
			if len(x.namesakes()) == 0 && x.at(i-2) != "exports" && x.Graph == s.graph {
				return related, "a member of an imported namespace"
			}
			return uncertain, "may be a member of its module"
		}
		return unrelated, ""
	case !x.bound:
		if x.shorthand(i) && x.pattern(x.open[i]) && s.Has(graph.FlagExported) {
			return uncertain, "may be destructured from its module"
		}
		return unrelated, ""
	case x.propertyKey(i) || x.isJSXAttribute(i):
		return unrelated, ""
	case x.shadowed[holder] && (x.capped[holder] || holder == x.file.node && !x.declares(i) ||
		x.at(i-1) == "typeof"):
		return uncertain, "may be a local of the same name"
	case x.shadowed[holder]:
		return unrelated, ""
	}
	return related, "in the scope of its module"
}

func (x *fileScan) allowsJSX() bool { return x.file.lang != "typescript" }

// isJSXExpression reports whether a name is alone in the braces of a JSX child or attribute.
func (x *fileScan) isJSXExpression(i int) bool {
	if !x.allowsJSX() || x.at(i-1) != "{" || x.at(i+1) != "}" {
		return false
	}
	before := x.open[i] - 1
	return x.is(before, "> }") || isName(x.at(before)) && x.at(before) != "return" ||
		x.at(before) == "=" && x.tokens[before+1].column == x.tokens[before].column+1
}

func (x *fileScan) isJSXAttribute(i int) bool {
	return x.allowsJSX() && x.at(i+1) == "=" && x.at(i+2) != "=" && isName(x.at(i-1)) &&
		!x.is(i-1, "const let var type")
}

// namespace reports whether a name may stand for a module.
func (x *fileScan) namespace(name string) bool {
	for i, t := range x.tokens {
		if t.text == name && (x.at(i-1) == "as" && x.at(i-2) == "*" || x.clause(i) == "import" &&
			x.reexportsNamespace(name) || x.at(i+1) == "=" && x.is(i+2, "require await")) {
			return true
		}
	}
	descriptors := x.subject.Symbol().Descriptors
	return name == "exports" || len(descriptors) > 1 && descriptors[len(descriptors)-2].Name == name
}

// reexportsNamespace reports whether an imported name is no symbol, so that it may be a module.
func (f *finder) reexportsNamespace(name string) bool {
	return !slices.ContainsFunc(f.order, func(n node) bool {
		return f.vertex[n].Name == name && symbolKinds.Has(f.vertex[n].Kind)
	})
}

func (x *fileScan) importCall(i int) bool {
	return i >= 3 && x.is(x.open[i-3]-1, "import require await")
}

func (x *fileScan) scriptMember(i int) (verdict, string) {
	s, holder := x.subject, x.holderOf(i)
	owner := holder
	if !typeKinds.Has(x.vertex[holder].Kind) {
		owner = x.parent[holder]
	}
	inOwner := owner != none && slices.ContainsFunc(x.members(owner), func(n node) bool {
		return x.ours[n]
	})
	private := strings.HasPrefix(s.Name, "#") || strings.Contains(s.Signature, "private ")
	switch {
	case private && (x.Graph != s.graph || x.file.path != s.Path):
	case x.selected(i) && inOwner && x.at(i-2) == "this":
		return related, "a member of this"
	case x.selected(i) && x.distinctive():
		return related, "the only member of this name"
	case x.selected(i):
		return uncertain, unknownReceiver
	case inOwner && x.propertyKey(i) && x.holderOf(x.open[i]) == owner:
		return related, "an overload or accessor"
	case inOwner && s.Kind == graph.Field && x.vertex[holder].Kind == graph.Constructor &&
		s.Span.Line >= x.vertex[holder].Span.Line && s.Span.Line <= x.vertex[holder].Span.EndLine,
		inOwner && s.Kind == graph.EnumMember:
		return uncertain, "may be the member itself"
	case (x.propertyKey(i) || x.shorthand(i)) && !private:
		return x.property(i)
	}
	return unrelated, ""
}

// distinctive reports whether a member's name can be taken as proof: it has several words, and no
// other symbol of the repository, nor one that it uses, has it.
func (x *fileScan) distinctive() bool {
	s := x.subject
	return x.Graph == s.graph && !s.external && len(camel.Parts(s.Name)) > 1 &&
		!slices.ContainsFunc(x.namesakes(), func(n node) bool { return x.parent[n] != none })
}

// property classifies a key of an object literal or pattern by the types that have all its keys.
func (x *fileScan) property(i int) (verdict, string) {
	var keys []string
	for j, open := x.open[i]+1, x.open[i]; j < len(x.tokens) && x.open[j] >= open; j++ {
		if x.open[j] == open && x.tokens[j].kind == tokenWord && (x.propertyKey(j) || x.shorthand(j)) {
			keys = append(keys, x.at(j))
		}
	}
	fits := func(member node) bool {
		if x.vertex[member] == nil || x.parent[member] == none {
			return false
		}
		return slices.ContainsFunc(x.subtypes(x.parent[member]), func(t node) bool {
			members, _ := x.memberSet(t)
			return !slices.ContainsFunc(keys, func(key string) bool {
				_, has := members[key]
				return !has
			})
		})
	}
	const telling = 3 // keys
	ours := x.Graph == x.subject.graph && slices.ContainsFunc(x.subject.nodes, fits)
	switch others := slices.ContainsFunc(x.namesakes(), fits); {
	case x.distinctive():
		return related, "the only member of this name"
	case len(keys) >= telling && ours && !others:
		return related, "a key of an object that fits only its type"
	case len(keys) >= telling && others && !ours:
		return unrelated, ""
	}
	return uncertain, "a property of the same name, which may have to match"
}

// classifyString doubts a string that is exactly the name, where it may select a member or export.
func (*scriptRules) classifyString(x *fileScan, i int) (verdict, string) {
	s := x.subject
	if (s.member || x.is(i-1, "[ ,") && s.Has(graph.FlagExported)) && x.isQuotedName(i) {
		return uncertain, namedInString
	}
	return unrelated, ""
}

func (*scriptRules) lacksImport(x *fileScan, i int) bool {
	s := x.subject
	return !s.member && !x.bound && !x.selected(i) && s.Has(graph.FlagExported) &&
		!isDeclarationFile(s.Path)
}
