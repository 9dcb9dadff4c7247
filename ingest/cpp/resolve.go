package cpp

import (
	"context"
	"path"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/cpp/syntax"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// resolver writes the facts of one file.
type resolver struct {
	a       *analyzer
	f       *file
	t       *lang.Tree
	out     *lang.Facts
	from    lang.Scope
	seen    *visible
	usings  []*entity // namespaces whose names the file sees
	outside bool      // a file that it sees includes one that is not in the tree
	macros  *expander
	marks   []macro // those of the file whose vertices are to come

	scope      *entity // where names are looked up
	fn         *declaration
	locals     []local
	complexity uint32
	types      map[*typ]*entity
	placed     map[string]int // keys -> places in Owner.Vertices
	symbols    map[*entity]*lang.Symbol
	ofMacros   map[*macro]*lang.Symbol
	depth      int   // of member types that lead to each other
	lookups    guard // of names
	ancestors  guard // of walks over base classes
}

// local is a name in a function.
type local struct {
	name string
	typ  *typ
	is   *entity // a type of the function
}

var views = sync.Pool{New: func() any { return &visible{} }}

// Resolve implements lang.Analyzer.
func (a *analyzer) Resolve(_ context.Context, _ *lang.Parser, f *lang.File, out *lang.Facts) error {
	x := a.byIndex[f.Index]
	if x == nil {
		return graph.Errorf("cpp.Resolve", graph.KindInternal, "%s was not scanned", f.Path)
	}
	parsed := syntax.Parse(f.Src, modeOf(f.Path))
	out.SetTree(parsed.Tree)
	if parsed.Cpp && out.Owner.Vertices[0].Lang != "cpp" { // a header
		out.Owner.Vertices[0].Lang = "cpp"
	}
	r := &resolver{a: a, f: x, t: parsed.Tree, out: out, from: out.FileScope(),
		seen: views.Get().(*visible), types: map[*typ]*entity{},
		placed:  map[string]int{},
		symbols: map[*entity]*lang.Symbol{}, ofMacros: map[*macro]*lang.Symbol{}}
	defer views.Put(r.seen)
	r.look()
	r.define(parsed.Macros)
	r.imports()
	s := newScanner(parsed, x)
	s.seer = r
	s.members(lang.Root)
	return nil
}

// look finds out what the file sees.
func (r *resolver) look() {
	r.seen.look(r.f, len(r.a.files))
	var opened []*entity
	for _, f := range r.seen.all {
		for _, u := range f.usings {
			if e := r.outward(nil, u.name, scopes); e != nil {
				opened = append(opened, e)
			}
		}
		for i := range f.includes {
			r.outside = r.outside || f.includes[i].file == nil
		}
	}
	r.usings = opened
}

// define makes the file's own macros known.
func (r *resolver) define(macros []syntax.Macro) {
	r.marks = make([]macro, len(macros))
	for i := range macros {
		m := &r.marks[i]
		m.Macro, m.file = macros[i], r.f
		m.Off = r.f.off.Has(m.At)
	}
	r.macros = newExpander(r.a, r.f, r.seen, r.marks)
}

// imports adds what the file includes.
func (r *resolver) imports() {
	for i := range r.f.includes {
		x := &r.f.includes[i]
		var to *lang.Symbol
		if x.file != nil {
			to = lang.NewSymbol(x.file.key)
		} else {
			to = r.out.Foreign(graph.Symbol{Descriptors: []graph.Descriptor{
				{Kind: graph.NamespaceDesc, Name: path.Clean(x.Path)}}}.String())
		}
		r.out.Edge(r.out.FileScope(), graph.Imports, to, lang.ByImport, 0)
	}
}

// met implements seer.
func (r *resolver) met(outer int32, node int, doc string) {
	switch r.t.Kind(node) {
	case lang.KMacro:
		r.macro(node, doc)
	case lang.KExpressionStatement, lang.KFunctionDefinition: // the use of a macro
		r.from, r.scope, r.fn = r.out.FileScope(), r.f.scope(outer), nil
		r.locals = r.locals[:0]
		if class := r.fixture(node); class != nil {
			r.scope = class
		}
		name, list := macroUse(r.t, node)
		if m := r.macros.named(r.t.Text(name), r.t.Start(name)); m != nil && list != 0 {
			r.macroCall(m, site{name, list, node, doc})
			r.statement(r.t.Child(node, lang.FBody))
			return
		}
		for c := range r.t.Kids(node) {
			r.statement(c)
		}
	}
}

// fixture returns the class whose members a body can name that a macro gives a head to: in
// TEST_F(Class, name) { ... } it belongs to a class that is derived from the first argument.
func (r *resolver) fixture(node int) *entity {
	t := r.t
	if t.Child(node, lang.FBody) == 0 {
		return nil
	}
	list := t.Child(t.ChildOf(node, lang.KVariableDeclarator), lang.FParameters)
	first := r.reader().plain(t.Child(t.First(list), lang.FType))
	if first == nil {
		return nil
	}
	if s := r.follow(r.reader().keep(first)); s.of != nil && s.of.kind == isClass {
		return s.of
	}
	return nil
}

// macro adds the vertex of a macro, and the functions that its body names.
func (r *resolver) macro(node int, doc string) {
	m := &r.marks[0]
	r.marks = r.marks[1:]
	d := lang.Definition{Sym: r.macroSymbol(m), Kind: graph.Constant, Name: m.Name, Node: node,
		At:  m.At,
		Doc: doc, Flags: r.flags(!r.f.header),
		Signature: lang.OneLine(r.t.Bytes(node), lang.MaxSignature)}
	if m.Takes {
		d.Kind = graph.Function
	}
	from := r.vertex(d, !m.Off, r.out.Self)
	for _, u := range m.Uses {
		if u.Role != syntax.Calls {
			continue
		}
		if e := r.outward(nil, string(u.Name), anything); e != nil && e.kind == isFunction {
			r.out.Edge(from, graph.CallReference, r.symbol(e), lang.BySyntax, 0)
		}
	}
}

func (r *resolver) flags(hidden bool) graph.Flags {
	var f graph.Flags
	if !hidden {
		f |= graph.FlagExported
	}
	if isTest(r.f.path) {
		f |= graph.FlagTest
	}
	return f
}

// vertex adds a definition and returns its scope. Of several with one key the first stays, unless a
// better one comes.
func (r *resolver) vertex(d lang.Definition, better bool, parents ...*lang.Symbol) lang.Scope {
	all := &r.out.Owner.Vertices
	sc := r.out.Vertex(d)
	r.out.Contains(d.Sym, parents...)
	at, again := r.placed[d.Sym.Key]
	if !again {
		r.placed[d.Sym.Key] = len(*all) - 1
		return sc
	}
	last := (*all)[len(*all)-1]
	*all = (*all)[:len(*all)-1]
	if old := &(*all)[at]; better && old.Has(graph.FlagAbstract) && !last.Has(graph.FlagAbstract) {
		if last.Doc == "" {
			last.Doc = old.Doc
		}
		*old = last
		return sc
	}
	return lang.Scope{Sym: d.Sym, Line: max((*all)[at].Span.Line, 1)}
}

// declared implements seer.
func (r *resolver) declared(d *declaration, node, part int, doc string) {
	e := d.entity
	if e == nil {
		return
	}
	r.from, r.fn, r.complexity = r.out.FileScope(), nil, 1
	r.scope = r.f.outer(d)
	r.locals = r.locals[:0]
	switch d.kind {
	case isNamespace:
		r.namespace(d, node, doc)
	case isUsing:
		if to := r.outward(r.scope, d.typ.name, anything); to != nil {
			r.refer(to, part)
		}
	case isClass, isEnum:
		r.typeDefinition(d, node, part, doc)
	case isAlias, isVariable, isEnumerator:
		r.valueDefinition(d, node, part, doc)
	case isFunction:
		r.function(d, node, part, doc)
	}
	r.from = r.out.FileScope()
}

// parents returns what holds a definition.
func (r *resolver) parents(e *entity) []*lang.Symbol {
	if e.scope == nil || e.scope.name == "" || e.scope.unknown() {
		return []*lang.Symbol{r.out.Self}
	}
	if e.scope.kind == isNamespace {
		return []*lang.Symbol{r.symbol(e.scope), r.out.Self}
	}
	return []*lang.Symbol{r.symbol(e.scope)}
}

func (r *resolver) namespace(d *declaration, node int, doc string) {
	if d.name == "" {
		return
	}
	r.vertex(lang.Definition{Sym: r.symbol(d.entity), Kind: graph.Module, Name: d.name, Node: node,
		At:  d.at,
		Doc: doc, Flags: r.flags(false), Signature: "namespace " + d.name}, false,
		r.parents(d.entity)...)
}

// typeDefinition adds a struct, union, class or enum; part is what stands between its keyword and
// its end.
func (r *resolver) typeDefinition(d *declaration, node, part int, doc string) {
	e, t := d.entity, r.t
	if !d.has(hasBody) && (e.defined || e.declaration != d) {
		return // the tree has the definition
	}
	body := t.Child(part, lang.FBody)
	end := t.End(part)
	if body != 0 {
		end = t.Start(body)
	}
	def := lang.Definition{Sym: r.symbol(e), Kind: graph.Class, Name: d.name, Node: part, At: d.at,
		Doc:       doc,
		Flags:     r.flags(d.inside(e.scope)),
		Signature: lang.OneLine(t.Slice(t.Start(part), end), lang.MaxSignature)}
	switch {
	case d.kind == isEnum:
		def.Kind = graph.Enum
	case d.has(isStruct), d.has(isUnion):
		def.Kind = graph.Struct
	}
	if !d.has(hasBody) {
		def.Flags |= graph.FlagAbstract
	}
	if d.name == "" {
		def.Name = "(unnamed)"
	}
	r.from = r.vertex(def, !d.has(isOff), r.parents(e)...)
	for b := range t.Kids(t.ChildOf(part, lang.KClassHeritage)) {
		r.typeNames(b, graph.References)
	}
	for _, b := range e.shape().bases {
		if to := r.follow(b).of; to != nil && to != e {
			r.out.Edge(r.from, graph.Extends, r.symbol(to), lang.ByType, 0)
		}
	}
}

// valueDefinition adds a variable, field, enumerator or typedef with what it refers to.
func (r *resolver) valueDefinition(d *declaration, node, part int, doc string) {
	e, t := d.entity, r.t
	def := lang.Definition{Sym: r.symbol(e), Kind: graph.Variable, Name: d.name, Node: node,
		At:  d.at,
		Doc: doc, Flags: r.flags(d.inside(e.scope)),
		Signature: lang.OneLine(t.Bytes(node), lang.MaxSignature)}
	how := graph.UsesType
	switch {
	case d.kind == isEnumerator:
		def.Kind = graph.EnumMember
	case d.kind == isAlias:
		def.Kind, how = graph.TypeAlias, graph.References
	case d.has(isMember):
		def.Kind = graph.Field
	case d.typ.con && d.typ.ptr == 0:
		def.Kind = graph.Constant
	}
	if !d.has(hasBody) && d.kind == isVariable {
		def.Flags |= graph.FlagAbstract
	}
	if r.redundant(d) {
		def.Flags |= graph.FlagAbstract // the type says more
	}
	r.from = r.vertex(def, !d.has(isOff), r.parents(e)...)
	r.qualifiers(t.Child(part, lang.FName))
	if d.kind != isEnumerator && t.Field(part) == lang.FNone {
		r.typeNames(t.Child(node, lang.FType), how)
	}
	r.initializer(part, d.typ)
}

// redundant tells whether a declaration gives another name to nothing: typedef struct a a;
func (r *resolver) redundant(d *declaration) bool {
	return d.kind == isAlias && d.entity.declaration != d && d.entity.kind != isAlias
}

// function adds a function or method and goes through its body. One that is only declared here is
// part of the vertex, too: its comment may be there alone.
func (r *resolver) function(d *declaration, node, part int, doc string) {
	e, t := d.entity, r.t
	body := t.Child(node, lang.FBody)
	end := t.End(node)
	if body != 0 {
		end = t.Start(body)
	}
	def := lang.Definition{Sym: r.symbol(e), Kind: graph.Function, Name: d.name, Node: node,
		At:  d.at,
		Doc: doc, Flags: r.flags(d.inside(e.scope)),
		Signature: lang.OneLine(t.Slice(t.Start(node), end), lang.MaxSignature)}
	if e.scope != nil && e.scope.kind == isClass {
		def.Kind = graph.Method
		if d.name == e.scope.name {
			def.Kind = graph.Constructor
		}
		if e.typed.has(isStatic) {
			def.Flags |= graph.FlagStatic
		}
	}
	if !d.has(hasBody) {
		def.Flags |= graph.FlagAbstract
	}
	r.from = r.vertex(def, !d.has(isOff), r.parents(e)...)
	if e.scope != nil {
		r.scope = e.scope
	}
	if def.Kind == graph.Method && (d == e.typed || e.typed == e.declaration) {
		r.overrides(e)
	}
	r.fn = d
	r.qualifiers(t.Child(part, lang.FName))
	r.typeNames(t.Child(node, lang.FType), graph.UsesType)
	r.parameters(t.Child(part, lang.FParameters))
	for c := range t.Kids(node) { // of a definition in the old style
		if t.Field(c) == lang.FParameter {
			r.local(c)
		}
	}
	for c := range t.Kids(t.Child(node, lang.FInitializer)) {
		r.memberInitializer(c)
	}
	if body == 0 {
		return
	}
	r.statement(body)
	if at := r.placed[def.Sym.Key]; d.has(hasBody) {
		v := &r.out.Owner.Vertices[at]
		v.Complexity = max(v.Complexity, r.complexity)
	}
}

// overrides links a method to the one that it overrides.
func (r *resolver) overrides(e *entity) {
	if e.scope.has(isOff) && !e.scope.defined {
		return
	}
	for _, b := range e.scope.shape().bases {
		base := r.follow(b).of
		if base == nil || base == e.scope {
			continue
		}
		if o := r.overridden(base, e, 0); o != nil {
			r.out.Edge(r.from, graph.Overrides, r.symbol(o), lang.ByType, 0)
		}
	}
}

func (r *resolver) overridden(class, e *entity, depth int) *entity {
	const deepest = 20
	var own, above *entity
	for o := r.a.names.find(nameIn{class, e.name}); o != nil; o = o.next {
		if o.kind == isFunction && signature(o.typed) == signature(e.typed) {
			own = o
		}
	}
	for _, b := range class.shape().bases {
		if base := r.follow(b).of; base != nil && base != class && depth < deepest && above == nil {
			above = r.ancestors.do(step{at: base, depth: depth}, func() *entity {
				return r.overridden(base, e, depth+1)
			})
		}
	}
	if own != nil && (own.typed.has(isVirtual) || above != nil) {
		return own
	}
	return above
}

func isTest(p string) bool {
	for part := range strings.SplitSeq(strings.TrimSuffix(p, path.Ext(p)), "/") {
		if part == "test" || part == "tests" || part == "testing" || strings.HasPrefix(part, "test_") ||
			strings.HasSuffix(part, "_test") || strings.HasSuffix(part, "_unittest") {
			return true
		}
	}
	return false
}

// referenceTo is the edge that a use of an entity makes where it is not called.
func referenceTo(e *entity) graph.EdgeType {
	if e.kind == isFunction {
		return graph.CallReference
	}
	return graph.References
}
