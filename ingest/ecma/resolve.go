package ecma

import (
	"context"
	"path"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/ecma/infer"
	"github.com/codegraphdb/codegraph/ingest/ecma/tables"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

const maxValue = 200 // bytes kept of a variable's declaration

// Resolve implements lang.Analyzer.
func (a *analyzer) Resolve(ctx context.Context, p *lang.Parser, f *lang.File,
	out *lang.Facts) error {
	t, err := tables.Parse(ctx, p, f)
	if err != nil {
		return err
	}
	m := a.tables.Modules[f.Index]
	if m == nil {
		return graph.Errorf("ecma.Resolve", graph.KindInternal, "%s was not scanned", f.Path)
	}
	out.SetTree(t)
	out.Owner.Home = m.Symbol.ID.Slot()
	r := &resolver{a: a.tables, m: m, c: infer.New(a.tables), src: tables.NewSource(t, m), t: t,
		out: out, from: out.FileScope(), sc: m.Top, types: graph.References}
	r.moduleVertex()
	m.ReportExports(out)
	r.block(lang.Root, m.Symbol)
	return nil
}

func (r *resolver) moduleVertex() {
	flags := graph.FlagExported
	if r.m.Test {
		flags |= graph.FlagTest
	}
	r.out.Vertex(lang.Definition{Sym: r.m.Symbol, Kind: graph.Module, Name: path.Base(r.m.Path),
		Node: lang.Root, Flags: flags})
	for _, spec := range r.m.Imports {
		if to := r.m.Linked[spec]; to.Module == nil && to.Symbol != nil {
			r.outsideEdge(graph.Imports, spec, to.Symbol.Key, 0)
		} else if to.Symbol != nil && to.Module != r.m {
			r.out.Edge(r.from, graph.Imports, to.Symbol, lang.ByImport, 0)
		}
	}
}

// block visits the declarations and statements of a module or namespace.
func (r *resolver) block(i int, parent *lang.Symbol) {
	var comments lang.Comments
	for c := range r.t.Kids(i) {
		if r.t.Kind(c) == lang.KComment {
			comments.Add(r.t, c)
			continue
		}
		r.topLevel(c, c, parent, comments.Before(r.t, c))
		comments = lang.Comments{}
	}
}

// topLevel visits a statement; span is the node that holds it with its export.
func (r *resolver) topLevel(c, span int, parent *lang.Symbol, doc string) {
	t := r.t
	switch t.Kind(c) {
	case lang.KImportStatement:
	case lang.KExportStatement:
		r.exported(c, parent, doc)
	case lang.KAmbientDeclaration:
		for x := range t.Kids(c) {
			if t.Kind(x) == lang.KStatementBlock {
				r.inside([]string{tables.GlobalName}, x, c, parent)
				continue
			}
			r.topLevel(x, c, parent, doc)
		}
	case lang.KFunctionDeclaration, lang.KGeneratorFunctionDeclaration, lang.KFunctionSignature:
		if d := r.decl(t.Child(c, lang.FName)); d != nil && d.Func != nil {
			if !r.overload(c, d.Func, &doc) {
				r.functionVertex(c, span, d, parent, doc)
			}
			return
		}
		r.walk(c)
	case lang.KClassDeclaration, lang.KAbstractClassDeclaration, lang.KClass,
		lang.KInterfaceDeclaration:
		if d := r.decl(t.Child(c, lang.FName)); d != nil && d.Class != nil {
			r.class(c, span, d, parent, doc)
			return
		}
		r.walk(c)
	case lang.KEnumDeclaration:
		r.enum(c, span, parent, doc)
	case lang.KTypeAliasDeclaration:
		r.typeAlias(c, span, parent, doc)
	case lang.KLexicalDeclaration, lang.KVariableDeclaration:
		for v := range t.Kids(c) {
			if t.Kind(v) == lang.KVariableDeclarator {
				r.variable(v, span, parent, doc)
			}
		}
	case lang.KInternalModule, lang.KModule:
		r.namespace(c, span, parent)
	case lang.KExpressionStatement:
		r.expressionStatement(c, parent, doc)
	case lang.KIfStatement, lang.KElseClause, lang.KStatementBlock, lang.KTryStatement, lang.KError:
		for x := range t.Kids(c) {
			r.topLevel(x, x, parent, "")
		}
	default:
		r.walk(c)
	}
}

// exported visits an export statement.
func (r *resolver) exported(c int, parent *lang.Symbol, doc string) {
	t := r.t
	for x := range t.Kids(c) {
		if t.Kind(x) == lang.KDecorator {
			r.walk(x)
		}
	}
	if d := t.Child(c, lang.FDeclaration); d != 0 {
		r.topLevel(d, c, parent, doc)
		return
	}
	if v := t.Child(c, lang.FValue); v != 0 {
		r.exportValue(v, c, parent, doc)
		return
	}
	for x := range t.Kids(c) {
		if k := t.Kind(x); k == lang.KInternalModule || k == lang.KModule {
			r.topLevel(x, c, parent, doc)
		}
	}
}

// decl returns the declaration of the name at n of the scope that is visited.
func (r *resolver) decl(n int) *tables.Decl {
	if n == 0 {
		return nil
	}
	return r.sc.Names[r.t.Text(n)]
}

func (r *resolver) flags(name string) graph.Flags {
	var f graph.Flags
	if r.isExported(name) {
		f |= graph.FlagExported
	}
	if r.m.Test {
		f |= graph.FlagTest
	}
	return f
}

func (r *resolver) isExported(name string) bool {
	if r.sc != r.m.Top {
		return true
	}
	if r.exports == nil {
		r.exports = map[string]bool{}
		for _, e := range r.m.Exports {
			r.exports[e.Local] = true
		}
	}
	return r.exports[name]
}

// exportValue visits export default value.
func (r *resolver) exportValue(v, span int, parent *lang.Symbol, doc string) {
	d := r.sc.Names["default"]
	if d == nil || r.t.Kind(v) == lang.KIdentifier {
		if n := r.t.Child(v, lang.FName); n != 0 && r.decl(n) != nil { // export default class X
			d = r.decl(n)
		}
	}
	if d == nil || r.t.Kind(v) == lang.KIdentifier || !r.held(v, span, d, parent, doc) {
		r.walk(v)
	}
}

// held adds what has a name for being exported only; false if the value is nothing of its own.
func (r *resolver) held(v, span int, d *tables.Decl, parent *lang.Symbol, doc string) bool {
	x := tables.Unwrap(r.at(v)).Node
	switch k := r.t.Kind(x); {
	case d.Func != nil && tables.IsCallable(k):
		r.functionVertex(x, span, d, parent, doc)
	case d.Class != nil && (k == lang.KClass || k == lang.KClassDeclaration ||
		k == lang.KAbstractClassDeclaration):
		r.class(x, span, d, parent, doc)
	case !d.Val.None() && !tables.IsCallable(k):
		sc := r.out.Vertex(lang.Definition{Sym: d.Value, Kind: graph.Variable, Name: d.Name, Node: span,
			Doc: doc, Flags: r.flags(d.Name), Signature: lang.OneLine(r.t.Bytes(span), maxValue)})
		r.out.Contains(d.Value, parent, r.out.Self)
		r.initialise(d, v, sc)
	default:
		return false
	}
	return true
}

// functionVertex adds a function of a module or namespace and visits it.
func (r *resolver) functionVertex(c, span int, d *tables.Decl, parent *lang.Symbol, doc string) {
	def := lang.Definition{Sym: d.Value, Kind: graph.Function, Name: d.Name, Node: span, Doc: doc,
		Flags: r.flags(d.Name), Signature: r.header(c)}
	if r.t.ChildOf(c, lang.KTokAsync) != 0 {
		def.Flags |= graph.FlagAsync
	}
	at := len(r.out.Owner.Vertices)
	sc := r.out.Vertex(def)
	r.out.Contains(d.Value, parent, r.out.Self)
	r.visit(sc, at, c)
	if d.Func.Made != nil {
		r.assignedFields(c, d.Func.Made, map[string]bool{})
	}
}

// visit visits a callable whose edges start from sc and whose vertex is at a place of the facts.
func (r *resolver) visit(sc lang.Scope, at, c int) {
	outer := r.from
	r.from, r.complexity = sc, 1
	r.types = graph.UsesType
	r.signature(c)
	r.types = graph.References
	v := &r.out.Owner.Vertices[at]
	body := r.t.Child(c, lang.FBody)
	v.Measures = r.t.Measure(c, body)
	if body != 0 {
		v.BodyHash = r.t.BodyHash(body)
		r.walk(body)
	}
	v.Complexity = r.complexity
	r.from = outer
}

// header returns the text of a definition before its body.
func (r *resolver) header(c int) string {
	t := r.t
	end := t.End(c)
	if b := t.Child(c, lang.FBody); b != 0 {
		end = t.Start(b)
	}
	text := lang.OneLine(t.Slice(t.Start(c), end), lang.MaxSignature)
	return strings.TrimSpace(strings.TrimSuffix(strings.TrimSuffix(text, ";"), "=>"))
}

// variable adds the variables of a declarator and visits the initialiser, which belongs to the
// first of them.
func (r *resolver) variable(v, span int, parent *lang.Symbol, doc string) {
	t := r.t
	val, isName := t.Child(v, lang.FValue), t.Kind(t.Child(v, lang.FName)) == lang.KIdentifier
	var first *tables.Decl
	var sc lang.Scope
	for _, n := range tables.PatternNames(t, t.Child(v, lang.FName)) {
		d := r.sc.Names[n.Name]
		if d == nil || d.Value == nil {
			continue
		}
		if tables.IsFunction(tables.Unwrap(r.at(val)).Kind()) && isName {
			r.functionVariable(v, span, d, parent, doc)
			return
		}
		def := lang.Definition{Sym: d.Value, Kind: r.variableKind(d), Name: d.Name, Node: span, Doc: doc,
			Flags: r.flags(d.Name), Signature: lang.OneLine(t.Bytes(v), maxValue)}
		if !isName {
			def.Node = n.Node
		}
		x := r.out.Vertex(def)
		r.out.Contains(d.Value, parent, r.out.Self)
		if first == nil {
			first, sc = d, x
		}
	}
	if first == nil {
		r.walk(val)
		return
	}
	r.typeOfVariable(v, sc)
	if val != 0 {
		r.initialise(first, val, sc)
	}
}

func (r *resolver) variableKind(d *tables.Decl) graph.VertexKind {
	switch {
	case d.Body != nil && d.Body.Kind == graph.Class:
		return graph.Class
	case d.Func != nil:
		return graph.Function
	case d.IsConst:
		return graph.Constant
	}
	return graph.Variable
}

// typeOfVariable visits the annotation of a variable whose edges start from sc.
func (r *resolver) typeOfVariable(v int, sc lang.Scope) {
	outer := r.from
	r.from, r.types = sc, graph.UsesType
	r.typed(v)
	r.from, r.types = outer, graph.References
}

// initialise visits the initialiser of a variable; functions of an object literal are its methods.
func (r *resolver) initialise(d *tables.Decl, val int, sc lang.Scope) {
	outer := r.from
	r.from = sc
	switch x := tables.Unwrap(r.at(val)).Node; {
	case d.Body != nil && r.t.Kind(x) == lang.KObject && d.Body.Kind == graph.Variable:
		r.c.NewQuestion()
		r.objectMembers(x, d.Body)
	case d.Body != nil && r.t.Kind(x) == lang.KClass:
		r.classParts(x, d.Body, sc)
	default:
		r.walk(val)
	}
	r.from = outer
}

// objectMembers adds the functions of an object literal as methods of the variable that holds it.
func (r *resolver) objectMembers(obj int, k *tables.Class) {
	t := r.t
	var comments lang.Comments
	for p := range t.Kids(obj) {
		if t.Kind(p) == lang.KComment {
			comments.Add(t, p)
			continue
		}
		doc := comments.Before(t, p)
		comments = lang.Comments{}
		body := p
		if t.Kind(p) == lang.KPair {
			body = tables.Unwrap(r.at(t.Child(p, lang.FValue))).Node
		}
		name, _ := tables.MemberName(r.at(p))
		m := k.Members[name]
		if !tables.IsCallable(t.Kind(body)) || m == nil || m.Symbol == nil {
			r.walk(p)
			continue
		}
		r.computed(t.Child(p, lang.FKey))
		at := len(r.out.Owner.Vertices)
		ms := r.out.Vertex(lang.Definition{Sym: m.Symbol, Kind: graph.Method, Name: name, Node: p,
			Doc: doc, Flags: r.flags(""), Signature: r.header(p)})
		r.out.Contains(m.Symbol, k.Symbol)
		r.visit(ms, at, body)
	}
}

// functionVariable adds a variable that holds a function: it is one.
func (r *resolver) functionVariable(v, span int, d *tables.Decl, parent *lang.Symbol, doc string) {
	t := r.t
	fn := tables.Unwrap(r.at(v).Child(lang.FValue)).Node
	def := lang.Definition{Sym: d.Value, Kind: graph.Function, Name: d.Name, Node: span, Doc: doc,
		Flags: r.flags(d.Name)}
	end := t.End(fn)
	if b := t.Child(fn, lang.FBody); b != 0 {
		end = t.Start(b)
	}
	text := lang.OneLine(t.Slice(t.Start(v), end), lang.MaxSignature)
	def.Signature = strings.TrimSpace(strings.TrimSuffix(text, "=>"))
	if t.ChildOf(fn, lang.KTokAsync) != 0 {
		def.Flags |= graph.FlagAsync
	}
	at := len(r.out.Owner.Vertices)
	sc := r.out.Vertex(def)
	r.out.Contains(d.Value, parent, r.out.Self)
	r.typeOfVariable(v, sc)
	r.visit(sc, at, fn)
}

func (r *resolver) typeAlias(c, span int, parent *lang.Symbol, doc string) {
	t := r.t
	d := r.decl(t.Child(c, lang.FName))
	if d == nil || d.Type == nil {
		return
	}
	outer := r.from
	r.from = r.out.Vertex(lang.Definition{Sym: d.Type, Kind: graph.TypeAlias, Name: d.Name, Node: span,
		Doc: doc, Flags: r.flags(d.Name), Signature: lang.OneLine(t.Bytes(c), lang.MaxSignature)})
	r.out.Contains(d.Type, parent, r.out.Self)
	if tp := t.ChildOf(c, lang.KTypeParameters); tp != 0 {
		r.useTypes(tp)
	}
	v := t.Child(c, lang.FValue)
	if v != 0 && d.Body != nil && t.Kind(v) == lang.KObjectType {
		r.members(v, d.Body, r.from)
	} else if v != 0 {
		r.useTypes(v)
	}
	r.from = outer
}

func (r *resolver) enum(c, span int, parent *lang.Symbol, doc string) {
	t := r.t
	d := r.decl(t.Child(c, lang.FName))
	if d == nil || d.Class == nil {
		return
	}
	outer := r.from
	r.from = r.out.Vertex(lang.Definition{Sym: d.Type, Kind: graph.Enum, Name: d.Name, Node: span,
		Doc: doc, Flags: r.flags(d.Name), Signature: "enum " + d.Name})
	r.out.Contains(d.Type, parent, r.out.Self)
	body := r.at(c).Child(lang.FBody)
	for _, n := range tables.EnumMembers(body) {
		if m := d.Class.Statics[tables.StringText(t, n.Node)]; m != nil {
			r.out.Vertex(lang.Definition{Sym: m.Symbol, Kind: graph.EnumMember, Name: m.Name, Node: n.Node,
				Flags: r.flags(d.Name)})
			r.out.Contains(m.Symbol, d.Type)
		}
	}
	for _, x := range body.Kids() {
		r.walk(x.Child(lang.FValue).Node)
	}
	r.from = outer
}

// namespace visits namespace a.b { ... }.
func (r *resolver) namespace(c, span int, parent *lang.Symbol) {
	t := r.t
	name, body := t.Child(c, lang.FName), t.Child(c, lang.FBody)
	if name == 0 || body == 0 {
		return
	}
	parts := []string{t.Text(name)}
	if t.Kind(name) != lang.KString {
		parts = tables.SplitDots(parts[0])
	} else {
		span = c
	}
	r.inside(parts, body, span, parent)
}

// inside adds a namespace and visits its body.
func (r *resolver) inside(parts []string, body, span int, parent *lang.Symbol) {
	outer := r.sc
	for _, part := range parts {
		d := r.sc.Names[part]
		if d == nil || d.Inside == nil {
			break
		}
		r.out.Vertex(lang.Definition{Sym: d.Space, Kind: graph.Module, Name: part, Node: span,
			Flags: r.flags(part), Signature: "namespace " + part})
		r.out.Contains(d.Space, parent, r.out.Self)
		parent, r.sc = d.Space, d.Inside
	}
	r.block(body, parent)
	r.sc = outer
}
