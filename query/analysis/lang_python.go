package analysis

import (
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

var pythonLanguage = derive(generic, func(l *language) {
	l.hashComments, l.resolved, l.reflective = true, true, true
	l.keywordArguments, l.advisoryTypes = true, true
	l.explicitReceiver, l.fixedConstructor = true, true
	rules := &pythonRules{}
	l.scopes, l.renames = rules, rules
	l.reserved = `False None True and as assert async await break class continue def del elif else
		except finally for from global if import in is lambda nonlocal not or pass raise return try while
		with yield`
})

type pythonRules struct{ genericRules }

func (*pythonRules) tiedNames(p *planner, n node) []node {
	if p.parent[n] == none || !isMemberKind(p.vertex[n].Kind) {
		return nil
	}
	return p.inheritedNamesakes(n)
}

func (r *pythonRules) checkDefinition(p *planner, n node) {
	if v := p.vertex[n]; strings.HasPrefix(v.Name, "__") && strings.HasSuffix(v.Name, "__") {
		p.blockFixedName(v)
	}
	r.genericRules.checkDefinition(p, n)
}

// declaresAt knows assignments, loop variables, targets of as, and parameters.
func (*pythonRules) declaresAt(x *fileScan, i int) bool {
	if open := x.open[i]; open >= 0 {
		return x.at(open-2) == "def" && x.is(i-1, "( , *") || x.at(i-1) == "for"
	}
	return x.is(i-1, "for as") || x.startsLine(i) && x.at(i+1) == "=" && x.at(i+2) != "="
}

func (r *pythonRules) classifyWord(x *fileScan, i int) (verdict, string) {
	s, holder := x.subject, x.holderOf(i)
	first := x.statementStart(i)
	keyword := x.at(x.open[i]) == "(" && x.is(i-1, "( ,") && x.at(i+1) == "=" && x.at(i+2) != "="
	switch {
	case x.at(i-1) == "def" && x.Graph == s.graph && x.file.path == s.Path &&
		slices.ContainsFunc(s.nodes, func(n node) bool {
			return x.parent[n] == holder || x.parent[n] == none && holder == x.file.node
		}):
		return related, "an overload or accessor"
	case x.is(first, "from import"):
		return x.pythonImport(first, i)
	case keyword && s.Kind == graph.Field && x.at(x.open[i]-2) != "def" &&
		!strings.HasPrefix(s.Signature, "self."):
		return uncertain, "a keyword argument, which may set the field"
	case keyword, !x.selected(i) && x.shadowed[holder] && x.vertex[holder].Kind.Callable() &&
		!isVariableKind(s.Kind):
		return unrelated, ""
	}
	return r.genericRules.classifyWord(x, i)
}

// pythonImport classifies a name in the import statement that starts at token first.
func (x *fileScan) pythonImport(first, i int) (verdict, string) {
	const imported = "an import of this name"
	s, keyword := x.subject, first
	if x.at(i-1) == "as" && x.at(i-2) == s.Name { // a as a marks a re-export
		i -= 2
	}
	module := ""
	for ; keyword < i && x.at(keyword) != "import"; keyword++ {
		module += x.at(keyword + 1)
	}
	if s.member || keyword == i || keyword == first || x.at(i-1) == "as" {
		return unrelated, ""
	}
	module = strings.TrimSuffix(module, "import")
	relative := strings.HasPrefix(module, ".")
	defines := func(v *graph.Vertex) bool {
		file := strings.TrimSuffix(strings.TrimSuffix(v.Path, path.Ext(v.Path)), "/__init__")
		name := strings.TrimLeft(module, ".")
		up := strings.Repeat("../", max(len(module)-len(name)-1, 0))
		if name = strings.ReplaceAll(name, ".", "/"); relative {
			return path.Join(x.file.dir, up, name) == file
		}
		return namedBy(file, name)
	}
	rivals := slices.DeleteFunc(x.definitions(x.namesakes()), func(v *graph.Vertex) bool {
		return x.parent[x.table.find(v.ID)] != none
	})
	ours, theirs := x.Graph == s.graph && defines(s.Vertex), slices.ContainsFunc(rivals, defines)
	switch {
	case ours && !theirs:
		return related, imported
	case theirs && !ours:
		return unrelated, ""
	case x.usedBare() && x.at(i+1) != "as", len(rivals) == 0 && (x.used || relative):
		return related, imported
	}
	return uncertain, "an import of the same name, not resolved"
}

// classifyString renames the entry of __all__ in a module that defines the subject or imports it.
func (r *pythonRules) classifyString(x *fileScan, i int) (verdict, string) {
	first := x.statementStart(i)
	if x.at(first) != "__all__" || !x.isQuotedName(i) {
		return r.genericRules.classifyString(x, i)
	}
	if x.subject.member {
		return unrelated, ""
	}
	for j := range x.tokens {
		if x.at(j) != x.subject.Name {
			continue
		}
		t, start := x.tokens[j], x.statementStart(j)
		if x.claims[[2]uint32{t.line, t.column}].definition {
			return related, "an export of this name"
		}
		if x.at(start) == "from" && x.at(j+1) != "as" {
			v, _ := x.pythonImport(start, j)
			return v, "an export of this name"
		}
	}
	return uncertain, namedInString
}
