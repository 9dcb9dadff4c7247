package analysis

import (
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/camel"
)

// This file classifies the occurrences of a name that no edge accounts for.

const unknownReceiver = "a member of the same name on a value of unknown type"

func relatedIf(condition bool) verdict {
	if condition {
		return related
	}
	return unrelated
}

func (x *fileScan) prepare() {
	s := x.subject
	for i, t := range x.tokens {
		if t.text != s.Name || x.selected(i) {
			continue
		}
		c := x.claims[[2]uint32{t.line, t.column}]
		switch h := x.holderOf(i); {
		case c.definition:
			x.bound = true
		case x.importBinding(i):
			x.bound = x.bound || x.usedBare()
		case x.clause(i) == "import":
			x.bound = x.bound || x.at(i+1) != "as" && x.specifier(i) == related
		case !c.ours && !c.other && x.declares(i) && (h != x.file.node || x.open[i] >= 0):
			x.shadowed[h] = true
		}
	}
}

// importBinding reports whether a name is one that the importer chose: a default import, or an
// alias.
func (x *fileScan) importBinding(i int) bool {
	return family(x.file.lang) == "typescript" && !x.subject.member &&
		(x.is(i-1, "import type") && x.is(i+1, "from ,") && x.open[i] < 0 ||
			x.at(i-1) == "as" && x.clause(i) == "import")
}

// usedBare reports whether the graph resolves the unqualified name to the symbol.
func (x *fileScan) usedBare() bool {
	for i, t := range x.tokens {
		if t.text == x.subject.Name && !x.selected(i) && x.claims[[2]uint32{t.line, t.column}].ours {
			return true
		}
	}
	return false
}

// declaresLocal reports whether a definition declares a name inside.
func (x *fileScan) declaresLocal(holder node, name string) bool {
	for i, t := range x.tokens {
		if t.text == name && !x.selected(i) && x.holderOf(i) == holder && x.declares(i) {
			return true
		}
	}
	return false
}

// declares reports whether a name looks like the declaration of a local, a parameter or a field.
func (x *fileScan) declares(i int) bool {
	if x.file.lang != "go" {
		list := x.open[i]
		end := x.closing(list)
		return x.is(i-1, "const let var") || x.at(i+1) == "=" && x.at(i+2) == ">" ||
			x.at(i-1) == "function" && list >= 0 ||
			x.at(list) == "(" && x.is(i-1, "( , .") && (x.is(i+1, ":") || x.is(i+1, "?") && x.is(i+2, ":") ||
				x.is(i+1, ", ) =") && (x.at(end+1) == "=" && x.at(end+2) == ">" ||
					x.is(end+1, "{") && !x.is(list-1, "if while switch for") || x.is(list-2, "function"))) ||
			x.is(list, "{ [") && x.is(i-1, "{ [ , . :") && x.at(i+1) != ":" && x.pattern(list)
	}
	last := i
	for x.at(last+1) == "," && isName(x.at(last+2)) {
		last += 2
	}
	if x.at(last+1) == ":" && x.at(last+2) == "=" || x.is(i-1, "var const type") && x.open[i] >= 0 {
		return true
	}
	if last+2 >= len(x.tokens) || !x.is(i-1, "( , { [") && !x.startsLine(i) {
		return false
	}
	name, next, after := x.tokens[last], x.tokens[last+1], x.tokens[last+2]
	spaced := next.line == name.line && next.column > name.column+uint32(len(name.text))
	return spaced && (next.kind == tokenWord ||
		x.is(last+1, "* [ . (") && after.column == next.column+1)
}

// closing returns the token that closes a bracket.
func (x *fileScan) closing(open int) int {
	i := open + 1
	for open >= 0 && i < len(x.tokens) && x.open[i] >= open {
		i++
	}
	return i
}

// pattern reports whether a bracket begins a destructuring pattern.
func (x *fileScan) pattern(open int) bool {
	end := x.closing(open)
	return x.is(open-1, "const let var") || x.at(end+1) == "=" && x.at(end+2) != "=" ||
		x.at(x.open[open]) == "(" && x.is(open-1, "( ,") &&
			(x.at(end+1) == ":" || x.at(end+1) == ")" && x.at(end+2) == "=" && x.at(end+3) == ">")
}

func (x *fileScan) inHomePackage() bool {
	s := x.subject
	return x.Graph == s.graph && x.file.pkg == x.fileOf(s.Vertex).pkg
}

// goQualifier returns the name under which the file imports the symbol's package.
func (x *fileScan) goQualifier() string {
	home := x.subject.graph
	pkg := home.fileOf(x.subject.Vertex).pkg
	if pkg == none {
		return ""
	}
	quoted := `"` + title(home.vertex[pkg]) + `"`
	switch i := slices.IndexFunc(x.tokens, func(t token) bool { return t.text == quoted }); {
	case i < 0:
		return ""
	case !x.startsLine(i) && !x.is(i-1, "import ( ;"):
		return x.at(i - 1)
	}
	return strings.TrimPrefix(home.vertex[pkg].Signature, "package ")
}

func (x *fileScan) inGo(i int) (verdict, string) {
	s, home, holder := x.subject, x.inHomePackage(), x.holderOf(i)
	if !home && !s.Has(graph.FlagExported) {
		return unrelated, ""
	}
	key := x.at(i+1) == ":" && x.at(i+2) != "=" && x.is(i-1, "{ ,") && x.at(x.open[i]) == "{"
	switch {
	case s.member:
		return x.goMember(i, key)
	case x.selected(i) && !home && x.at(i-2) == x.goQualifier() && !x.selected(i-2):
		return related, "qualified by its package"
	case (x.selected(i) || key) && s.embedded:
		return uncertain, "may be the embedded field"
	case x.selected(i) || !home && x.goQualifier() != ".":
		return unrelated, ""
	case key && (s.Kind == graph.Constant || s.Kind == graph.Variable) && !x.capped[holder]:
		if x.fileDeclaresField() {
			return unrelated, ""
		}
		return uncertain, "a field name or a map key"
	case key && s.Kind != graph.Constant && s.Kind != graph.Variable:
		return unrelated, ""
	case x.inReceiver(i):
		if x.is(i+1, ") [") {
			return related, "receiver type"
		}
		return unrelated, ""
	case x.at(x.open[i]) == "{" && x.is(x.open[i]-1, "struct interface") && x.startsLine(i) &&
		(x.declares(i) || x.at(i+1) == "("):
		return unrelated, ""
	case x.shadowed[holder] && x.capped[holder]:
		return uncertain, "may be a local of the same name"
	case x.shadowed[holder]:
		return unrelated, ""
	}
	return related, "in the scope of its package"
}

func (x *fileScan) inReceiver(i int) bool {
	open := x.open[i]
	return x.at(open) == "(" && x.at(open-1) == "func" && x.tokens[open-1].column == 1
}

// fileDeclaresField reports whether a struct without a vertex, such as the row of a table test, has
// a field with the symbol's name.
func (x *fileScan) fileDeclaresField() bool {
	for i, t := range x.tokens {
		if t.text == x.subject.Name && x.at(x.open[i]-1) == "struct" && x.declares(i) &&
			x.claims[[2]uint32{t.line, t.column}] == (claim{}) {
			return true
		}
	}
	return false
}

func (x *fileScan) goMember(i int, key bool) (verdict, string) {
	s, holder := x.subject, x.holderOf(i)
	switch {
	case s.Kind == graph.Method && i > 1 && x.at(i-1) == ")" && x.at(i+1) == "(" && x.open[i] < 0:
		// A definition for another platform.
		receiver := x.open[i-2]
		for j := receiver; receiver >= 0 && j < i; j++ {
			if x.inHomePackage() && slices.ContainsFunc(s.nodes, func(n node) bool {
				return x.parent[n] != none && x.vertex[x.parent[n]].Name == x.at(j)
			}) {
				return related, "definition"
			}
		}
	case x.at(x.open[i]-1) == "interface" && x.at(i+1) == "(" && s.Kind == graph.Method:
		return uncertain, "a method of an unnamed interface"
	case x.at(x.open[i]-1) == "struct" && s.Kind == graph.Field && holder == x.file.node &&
		x.inHomePackage():
		return uncertain, "may be its definition for another platform"
	case !x.selected(i) && (!key || s.Kind == graph.Method):
	case x.capped[holder]:
		return uncertain, "the definition has more uses than the graph records"
	case x.fileDeclaresField() && (s.Kind == graph.Field || x.at(i+1) != "("):
	default:
		return uncertain, unknownReceiver
	}
	return unrelated, ""
}

// clause returns import or export if a token is in the braces of such a statement.
func (x *fileScan) clause(i int) string {
	open := x.open[i]
	if x.at(open) != "{" || family(x.file.lang) != "typescript" {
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

// namesakes returns the other symbols of the repository with the same name.
func (f *finder) namesakes() []node {
	if f.sameName == nil {
		f.sameName = []node{}
		for _, n := range f.order {
			if v := f.vertex[n]; v.Name == f.subject.Name && !f.ours[n] && symbolKinds.Has(v.Kind) {
				f.sameName = append(f.sameName, n)
			}
		}
	}
	return f.sameName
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

// scriptReplacement keeps the other half of a shorthand property. It is empty if that is unclear.
func (x *fileScan) scriptReplacement(i int) string {
	s := x.subject
	switch open := x.open[i]; {
	case !x.shorthand(i):
		return s.newName
	case x.file.lang != "typescript" && x.at(i-1) == "{" && x.at(i+1) == "}" &&
		(x.is(open-1, "> }") || isName(x.at(open-1)) && x.at(open-1) != "return" ||
			x.at(open-1) == "=" && x.tokens[open].column == x.tokens[open-1].column+1):
		return s.newName // a JSX expression
	case s.member:
		return s.newName + ": " + s.Name
	case x.pattern(open) || x.at(open-2) == "exports":
		return ""
	}
	return s.Name + ": " + s.newName
}

func (x *fileScan) inScript(i int) (verdict, string) {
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
	case x.propertyKey(i) || x.at(i+1) == "=" && x.at(i+2) != "=" && x.file.lang != "typescript" &&
		isName(x.at(i-1)) && !x.is(i-1, "const let var type"):
		return unrelated, ""
	case x.shadowed[holder] && (x.capped[holder] || holder == x.file.node && !x.declares(i) ||
		x.at(i-1) == "typeof"):
		return uncertain, "may be a local of the same name"
	case x.shadowed[holder]:
		return unrelated, ""
	}
	return related, "in the scope of its module"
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

// inString doubts a string that is exactly the name, or an interpolation of it.
func (x *fileScan) inString(i int) (verdict, string) {
	s, text := x.subject, x.at(i)
	script := family(x.file.lang) == "typescript"
	switch {
	case script && !s.member && (x.at(i-1) != "[" && x.at(i-1) != "," || !s.Has(graph.FlagExported)):
	case strings.Trim(text, "\"'`") == s.Name, !script && strings.Contains(text, "{"+s.Name):
		return uncertain, "a string with this name"
	}
	return unrelated, ""
}

// inOther trusts only imports in files that use the symbol.
func (x *fileScan) inOther(i int) (verdict, string) {
	first := i
	for x.open[first] >= 0 {
		first = x.open[first]
	}
	for !x.startsLine(first) {
		first--
	}
	switch {
	case x.is(first, "import from use using") && x.used && len(x.namesakes()) == 0:
		return related, "an import of this name"
	case x.subject.member && !x.selected(i) && x.file.lang == "python":
		return unrelated, ""
	}
	return uncertain, "the same name, not resolved"
}
