package analysis

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/codegraphdb/codegraph/graph"
)

var goLanguage = derive(generic, func(l *language) {
	l.traits = traits{
		syntax: syntax{rawBackticks: true},
		reserved: `_ break case chan const continue default defer else fallthrough for func go goto if
			import interface map package range return select struct switch type var`,
		protocolMethods:    []string{"Error", "String", "GoString", "Format", "Unwrap", "Is", "As"},
		resolved:           true,
		staticNames:        true,
		implicitInterfaces: true,
		directoryScope:     true,
		importsPackages:    true,
		packageTests:       true,
	}
	rules := &goRules{}
	l.reach, l.loading, l.declarations = rules, rules, rules
	l.scopes, l.renames = rules, rules
})

// goPredeclared lists the names that only a member may take: a definition would shadow them.
const goPredeclared = `init main any append bool byte cap clear close comparable complex complex64
	complex128 copy delete error false float32 float64 imag int int8 int16 int32 int64 iota len make
	max min new nil panic print println real recover rune string true uint uint8 uint16 uint32 uint64
	uintptr`

type goRules struct{ genericRules }

func isGoTestFile(p string) bool { return strings.HasSuffix(p, "_test.go") }

// isDirective reports whether a comment is meant for the Go compiler or for cgo.
func isDirective(comment string) bool {
	return strings.HasPrefix(comment, "//go:") || strings.HasPrefix(comment, "//export")
}

// directiveNames reports whether a comment gives the linker a name.
func directiveNames(comment, name string) bool {
	return (strings.HasPrefix(comment, "//go:linkname") || strings.HasPrefix(comment, "//export")) &&
		slices.Contains(spelling(comment[2:], "go"), name)
}

// isThirdPartyModule reports whether an import path begins with a host name.
func isThirdPartyModule(t target) bool {
	return t.external && strings.Contains(pathParts(t.name)[0], ".")
}

func isInitFunction(v *graph.Vertex) bool { return v.Kind == graph.Function && v.Name == "init" }

func (*goRules) importable(g *Graph, f *file) bool {
	dir := "/" + f.dir + "/"
	return f.pkg != none && g.vertex[f.pkg].Signature != "package main" &&
		!strings.Contains(dir, "/internal/") && !strings.Contains(dir, "/testdata/")
}

func (*goRules) runsAsTest(v *graph.Vertex) bool {
	return v.Kind == graph.Function && v.Name != "TestMain" &&
		slices.ContainsFunc([]string{"Test", "Benchmark", "Example", "Fuzz"},
			func(prefix string) bool { return strings.HasPrefix(v.Name, prefix) })
}

func (*goRules) isRoot(v *graph.Vertex) bool {
	return isInitFunction(v) || v.Has(graph.FlagTest) && v.Name == "TestMain"
}

func (*goRules) visible(g *Graph, n node, f *file, unread bool) bool {
	v := g.vertex[n]
	home := g.fileOf(v)
	return home.dir == f.dir ||
		v.Has(graph.FlagExported) && (unread || g.parent[n] != none || g.imports(f, home.pkg))
}

func (*goRules) removalDoubt(g *Graph, n node) string {
	v := g.vertex[n]
	if !isVariableKind(v.Kind) {
		return ""
	}
	if isEnumerated(v) {
		return "unused, but removing it may renumber the constants after it"
	}
	names, _, _ := strings.Cut(v.Signature, "=")
	list, i := g.position(n)
	// A following constant may repeat this one's expression.
	repeated := v.Kind == graph.Constant && i+1 < len(list) && isEnumerated(g.vertex[list[i+1]])
	if repeated || strings.Contains(names, ",") {
		return sharedDeclaration
	}
	return ""
}

// isEnumerated reports whether v is a constant whose value depends on its position.
func isEnumerated(v *graph.Vertex) bool {
	return v.Kind == graph.Constant &&
		(!strings.Contains(v.Signature, "=") || slices.Contains(spelling(v.Signature, "go"), "iota"))
}

func (*goRules) runsOnLoad(v *graph.Vertex) bool {
	return isInitFunction(v) || v.Kind == graph.Function && v.Name == "TestMain"
}

func (*goRules) hasInitializer(g *Graph, n node) bool {
	return g.vertex[n].Kind == graph.Variable && g.makesCall(n)
}

func (*goRules) embedsData(g *Graph, f *file, data string) bool {
	std := graph.Symbol{Manager: graph.ManagerGo, Package: "std"}
	return !slices.Contains(pathParts(data), "testdata") &&
		g.imports(f, g.find(graph.IDOf(std.Child(graph.NamespaceDesc, "embed").String())))
}

// hasEffect leaves out keywords, brackets, the package clause and named imports.
func (*goRules) hasEffect(l *lexer, previous string, t token) bool {
	if t.kind == tokenComment {
		return strings.HasPrefix(t.text, "//go:")
	}
	return previous == "_" || t.kind == tokenWord && previous != "package" &&
		!isListed(t.text, "package import var const type") && !importAlias(l)
}

// importAlias reports whether the word that l has just read is followed by a string.
func importAlias(l *lexer) bool {
	return strings.HasPrefix(strings.TrimLeft(l.src[l.at:], " \t"), `"`)
}

func (*goRules) declarationOf(ctx context.Context, g *Graph, n node) (declaration, error) {
	v := g.vertex[n]
	switch {
	case isEnumerated(v):
		return g.enumeratedConstant(n), nil
	case !clipped(v) || v.Kind == graph.Struct || v.Kind == graph.Interface:
		return spelling(v.Signature, v.Lang), nil
	}
	d, err := g.spellDefinition(ctx, n)
	if v.Kind.Callable() {
		d = d.withoutBody()
	}
	return d, err
}

// enumeratedConstant spells a Go constant with the expression that it repeats, and with iota
// replaced by the distance from that expression.
func (g *Graph) enumeratedConstant(n node) declaration {
	v := g.vertex[n]
	list, at := g.position(n)
	for i := min(at, len(list)-1); i >= 0; i-- {
		if first := g.vertex[list[i]]; first.Kind == graph.Constant &&
			strings.Contains(first.Signature, "=") {
			d := declaration(spelling(first.Signature, "go")).after(first.Name)
			if k := slices.Index(d, "iota"); k >= 0 {
				d[k] = strconv.Itoa(at - i)
			}
			return append(declaration{v.Name}, d...)
		}
	}
	return spelling(v.Signature, "go")
}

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

func (*goRules) compare(v *graph.Vertex, before, after declaration) incompatibility {
	a, b := goShapeOf(v, before), goShapeOf(v, after)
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

func (*goRules) isAlias(v *graph.Vertex) bool {
	return v.Kind == graph.TypeAlias && declaration(spelling(v.Signature, "go")).index("=", false) >= 0
}

func (*goRules) lostCapability(c *comparison, n node) incompatibility {
	if c.base.vertex[n].Kind == graph.Struct && c.base.comparable(n, map[node]bool{}) &&
		!c.head.comparable(n, map[node]bool{}) {
		return incompatibility{"it can no longer be compared with ==", true}
	}
	return incompatibility{}
}

// comparable reports whether a Go type or field holds no slice, map or function, as far as the
// repository defines it.
func (g *Graph) comparable(n node, seen map[node]bool) bool {
	v := g.vertex[n]
	if v == nil || seen[n] || v.Kind == graph.Interface || v.Kind == graph.Method {
		return true
	}
	seen[n] = true
	if v.Kind != graph.Struct {
		d := declaration(spelling(v.Signature, "go"))
		if d.at(0) == "*" { // an embedded pointer
			return true
		}
		switch d = d.after(v.Name); {
		case d.at(0) == "map" || d.at(0) == "func" || d.at(0) == "[" && d.at(1) == "]":
			return false
		case d.at(0) == "*" || d.at(0) == "chan" || d.at(0) == "<" || d.at(0) == "interface" ||
			slices.Contains(d, "["):
			return true
		}
	}
	return !slices.ContainsFunc(g.out[n], func(e edge) bool {
		switch to := g.vertex[e.to]; {
		case to == nil || e.typ == graph.Implements:
			return false
		case e.typ == graph.Embeds && slices.ContainsFunc(g.membersNamed(n, to.Name), func(m node) bool {
			return strings.HasPrefix(g.vertex[m].Signature, "*")
		}):
			return false
		}
		return !g.comparable(e.to, seen)
	})
}

func (*goRules) declaresAt(x *fileScan, i int) bool {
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

func (*goRules) classifyWord(x *fileScan, i int) (verdict, string) {
	s, home, holder := x.subject, x.inHomePackage(), x.holderOf(i)
	if !home && !s.Has(graph.FlagExported) {
		return unrelated, ""
	}
	key := x.isLiteralKey(i)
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
	case x.declaresMember(i):
		return unrelated, ""
	case x.shadowed[holder] && x.capped[holder]:
		return uncertain, "may be a local of the same name"
	case x.shadowed[holder]:
		return unrelated, ""
	}
	return related, "in the scope of its package"
}

// isLiteralKey reports whether a name is the key of an element in a composite literal.
func (x *fileScan) isLiteralKey(i int) bool {
	return x.at(i+1) == ":" && x.at(i+2) != "=" && x.is(i-1, "{ ,") && x.at(x.open[i]) == "{"
}

// declaresMember reports whether a name begins a field of a struct or a method of an interface.
func (x *fileScan) declaresMember(i int) bool {
	return x.at(x.open[i]) == "{" && x.is(x.open[i]-1, "struct interface") && x.startsLine(i) &&
		(x.declares(i) || x.at(i+1) == "(")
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

func (r *goRules) validName(name string, s *Symbol) bool {
	return r.genericRules.validName(name, s) &&
		(isMemberKind(s.Kind) || !isListed(name, goPredeclared))
}

func (*goRules) namesakeDoubt(p *planner, n node) string {
	s, v := p.subject, p.vertex[n]
	switch {
	case s.Kind == graph.Field && slices.Equal(p.fields(p.parent[n]), p.fields(p.parent[p.node])):
		return "a struct with the same fields, which may be converted to this one"
	case s.Kind == graph.Method && v.Kind == graph.Method && v.Arity == s.Arity &&
		p.visible(p.node, p.fileOf(v), false) &&
		(p.untracked(n) || slices.ContainsFunc(s.nodes, p.untracked)):
		return "a generic or incomplete interface may tie the two methods together"
	}
	return ""
}

// fields returns the sorted declarations of a type's fields.
func (g *Graph) fields(n node) (out []string) {
	for _, m := range g.members(n) {
		if v := g.vertex[m]; v.Kind == graph.Field {
			out = append(out, v.Signature)
		}
	}
	slices.Sort(out)
	return out
}

// untracked reports whether a method belongs to a Go interface whose implementations ingest does
// not determine.
func (g *Graph) untracked(n node) bool {
	if !g.vertex[n].Has(graph.FlagAbstract) || g.parent[n] == none {
		return false
	}
	_, open := g.memberSet(g.parent[n])
	return open || strings.Contains(g.vertex[g.parent[n]].Signature, "[") ||
		!slices.ContainsFunc(g.in[n], func(l edgeRef) bool { return g.edge(l).typ == graph.Overrides })
}

func (*goRules) checkDefinition(p *planner, n node) {
	switch v := p.vertex[n]; {
	case isInitFunction(v):
		p.blockFixedName(v)
	case isEmbeddedField(v) && !typeKinds.Has(p.subject.Kind):
		p.block("an embedded field has the name of its type; rename the type")
	case v.Kind == graph.Method && p.uncalled(n) && p.thirdParty:
		p.doubt("nothing calls it, so it may implement an interface of a dependency")
	}
}

func isEmbeddedField(v *graph.Vertex) bool {
	return v.Kind == graph.Field &&
		(!strings.HasPrefix(v.Signature, v.Name+" ") || strings.HasPrefix(v.Signature, v.Name+" `"))
}

func (*goRules) checkRename(p *planner) {
	s := p.subject
	if !s.Has(graph.FlagExported) || unicode.IsUpper([]rune(p.to)[0]) {
		return
	}
	home := p.fileOf(s.Vertex).pkg
	if len(p.abroad) > 0 || slices.ContainsFunc(p.home, func(site Site) bool {
		return p.files[site.Path].pkg != home
	}) {
		p.block("%s would not be exported, but other packages use %s", p.to, s.Name)
	}
}
