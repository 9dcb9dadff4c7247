package ecma

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/ecma/infer"
	"github.com/codegraphdb/codegraph/ingest/ecma/tables"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// class adds a class or interface and visits its members.
func (r *resolver) class(c, span int, d *tables.Decl, parent *lang.Symbol, doc string) {
	t := r.t
	def := lang.Definition{Sym: d.Type, Kind: d.Class.Kind, Name: d.Name, Node: span, Doc: doc,
		Flags: r.flags(d.Name), Signature: r.header(c)}
	if t.Kind(c) == lang.KAbstractClassDeclaration {
		def.Flags |= graph.FlagAbstract
	}
	sc := r.out.Vertex(def)
	r.out.Contains(d.Type, parent, r.out.Self)
	r.classParts(c, d.Class, sc)
}

// classParts adds the bases and members of a class whose vertex is there.
func (r *resolver) classParts(c int, k *tables.Class, sc lang.Scope) {
	t := r.t
	outer := r.from
	r.from = sc
	r.bases(c, sc)
	if tp := t.ChildOf(c, lang.KTypeParameters); tp != 0 {
		r.types = graph.UsesType
		r.useTypes(tp)
		r.types = graph.References
	}
	for h := range t.Kids(c) {
		switch t.Kind(h) {
		case lang.KClassHeritage:
			r.heritage(h, false)
		case lang.KExtendsTypeClause:
			r.typeArguments(h)
		case lang.KDecorator:
			r.walk(h)
		}
	}
	if body := t.Child(c, lang.FBody); body != 0 {
		r.members(body, k, sc)
	}
	r.from = outer
}

// bases adds the edges to what a class or interface extends and implements.
func (r *resolver) bases(c int, sc lang.Scope) {
	for _, b := range infer.Heritage(r.at(c)) {
		r.c.NewQuestion()
		t := r.c.Force(r.c.Base(b, &infer.Type{Kind: infer.KindObject}))
		if b.IsType && !r.isClass(b.At) { // Omit<X, ...> and the like
			continue
		}
		edge := graph.Extends
		if b.Implements {
			edge = graph.Implements
		}
		for _, p := range r.c.Flatten(nil, t) {
			switch {
			case p == nil:
			case p.Kind == infer.KindObject && p.Class.Symbol != nil && !r.a.IsGlobal(p.Class.Symbol):
				r.out.Edge(sc, edge, p.Class.Symbol, r.found(p.Class.Module), b.At.Node)
			case p.Kind == infer.KindOutsideOf && p.From != tables.LibModule && p.Name != "":
				key := tables.ForeignKey(p.From, p.Name, graph.TypeDesc)
				if ev, ok := r.a.Evidence(p.From); ok {
					r.out.Edge(sc, edge, r.out.Foreign(key), ev, b.At.Node)
				}
			}
		}
	}
}

// isClass tells whether a type names a class or interface, or something outside.
func (r *resolver) isClass(p tables.Place) bool {
	if p.Kind() == lang.KGenericType {
		p = p.Child(lang.FName)
	}
	th := r.c.TypeName(p)
	return th.Decl == nil || th.Decl.Class != nil
}

// heritage visits what the extends and implements clauses name besides the bases themselves; all of
// it, if the class has no vertex.
func (r *resolver) heritage(h int, all bool) {
	t := r.t
	for x := range t.Kids(h) {
		switch t.Kind(x) {
		case lang.KExtendsClause:
			if v := t.Child(x, lang.FValue); v != 0 && (all || tables.Dotted(t, v) == "") {
				r.walk(v)
			}
			r.typeArguments(x)
		case lang.KImplementsClause:
			if all {
				r.useTypes(x)
			} else {
				r.typeArguments(x)
			}
		default:
			if all || tables.Dotted(t, x) == "" {
				r.walk(x)
			}
		}
	}
}

// typeArguments reports the types in the type arguments of a clause.
func (r *resolver) typeArguments(i int) {
	for n := i + 1; n < r.t.Next(i); n++ {
		if r.t.Kind(n) == lang.KTypeArguments {
			r.useTypes(n)
			n = r.t.Next(n) - 1
		}
	}
}

// members visits the body of a class, interface or object type.
func (r *resolver) members(body int, k *tables.Class, sc lang.Scope) {
	t := r.t
	var comments lang.Comments
	seen := map[string]bool{}
	for x := range t.Kids(body) {
		r.from = sc
		switch t.Kind(x) {
		case lang.KComment:
			comments.Add(t, x)
			continue
		case lang.KMethodDefinition, lang.KMethodSignature, lang.KAbstractMethodSignature:
			r.method(x, k, comments.Before(t, x))
			r.assignedFields(x, k, seen)
		case lang.KPublicFieldDefinition, lang.KFieldDefinition, lang.KPropertySignature:
			r.field(x, k, comments.Before(t, x), seen)
		case lang.KClassStaticBlock, lang.KDecorator:
			r.walk(x)
		default:
			r.types = graph.UsesType
			r.useTypes(x)
			r.types = graph.References
		}
		comments = lang.Comments{}
	}
	r.from = sc
}

// memberFlags returns the flags of a member by its modifiers.
func (r *resolver) memberFlags(x int) graph.Flags {
	t := r.t
	f := graph.FlagExported
	if m := t.ChildOf(x, lang.KAccessibilityModifier); m != 0 && string(t.Bytes(m)) != "public" {
		f = 0
	}
	if name, _ := tables.MemberName(r.at(x)); strings.HasPrefix(name, "#") {
		f = 0
	}
	if r.m.Test {
		f |= graph.FlagTest
	}
	if t.ChildOf(x, lang.KTokStatic) != 0 {
		f |= graph.FlagStatic
	}
	if t.ChildOf(x, lang.KTokAsync) != 0 {
		f |= graph.FlagAsync
	}
	if t.ChildOf(x, lang.KTokReadonly) != 0 {
		f |= graph.FlagFinal
	}
	if t.ChildOf(x, lang.KTokAbstract) != 0 || t.Kind(x) == lang.KAbstractMethodSignature {
		f |= graph.FlagAbstract
	}
	return f
}

// member returns the member that x declares.
func (r *resolver) member(x int, k *tables.Class) *tables.Member {
	name, _ := tables.MemberName(r.at(x))
	if name == "constructor" && k.Kind == graph.Class && r.t.Kind(x) != lang.KPublicFieldDefinition {
		name = tables.ConstructorName
	}
	if r.t.ChildOf(x, lang.KTokStatic) != 0 {
		return k.Statics[name]
	}
	return k.Members[name]
}

func (r *resolver) method(x int, k *tables.Class, doc string) {
	t := r.t
	m := r.member(x, k)
	if m == nil || m.Symbol == nil {
		r.function(x)
		return
	}
	if k.Kind == graph.Class && r.overload(x, m.Func, &doc) {
		return
	}
	kind, shown := graph.Method, m.Name
	if m.Name == tables.ConstructorName {
		kind, shown = graph.Constructor, "constructor"
	}
	sym := m.Symbol
	if _, key := tables.MemberName(r.at(x)); t.ChildOf(x, lang.KTokSet) != 0 && m.Key != "<set>"+key {
		sym = lang.Child(k.Symbol, graph.MethodDesc, "<set>"+key) // beside a getter
	}
	def := lang.Definition{Sym: sym, Kind: kind, Name: shown, Node: x, Doc: doc,
		Flags: r.memberFlags(x), Signature: r.header(x)}
	if t.Kind(x) == lang.KMethodSignature && k.Kind != graph.Class {
		def.Flags |= graph.FlagAbstract
	}
	at := len(r.out.Owner.Vertices)
	sc := r.out.Vertex(def)
	r.out.Contains(sym, k.Symbol)
	if kind != graph.Constructor {
		r.overrides(sc, m, k)
	}
	for d := range t.Kids(x) {
		if t.Kind(d) == lang.KDecorator {
			r.walk(d)
		}
	}
	r.computed(t.Child(x, lang.FName))
	r.visit(sc, at, x)
	if kind == graph.Constructor {
		r.parameterFields(x, k)
	}
}

// overrides links a method to those of its name in the bases and interfaces.
func (r *resolver) overrides(sc lang.Scope, m *tables.Member, k *tables.Class) {
	if m.Static || m.Func == nil {
		return
	}
	r.c.NewQuestion()
	for _, b := range r.c.Bases(infer.Instance(k)) {
		if b = r.c.Force(b); b == nil || b.Kind != infer.KindObject {
			continue
		}
		o, _, _ := r.c.FindMember(b, m.Name, 0)
		if o != nil && o.Symbol != nil && o.Func != nil && o.Symbol != m.Symbol && !o.Symbol.Foreign {
			r.out.Edge(sc, graph.Overrides, o.Symbol, lang.ByType, 0)
		}
	}
}

// parameterFields adds the fields that a constructor's parameters declare.
func (r *resolver) parameterFields(x int, k *tables.Class) {
	t := r.t
	ps := t.Child(x, lang.FParameters)
	if ps == 0 {
		return
	}
	for p := range t.Kids(ps) {
		if tables.IsParameterField(t, p) {
			r.fieldVertex(k, t.FieldText(p, lang.FPattern), p, r.memberFlags(p))
		}
	}
}

func (r *resolver) fieldVertex(k *tables.Class, name string, node int, f graph.Flags) {
	m := k.Members[name]
	if m == nil || !m.Field || m.Symbol == nil {
		return
	}
	r.out.Vertex(lang.Definition{Sym: m.Symbol, Kind: fieldKind(m), Name: name, Node: node, Flags: f,
		Signature: lang.OneLine(r.t.Bytes(node), maxValue)})
	r.out.Contains(m.Symbol, k.Symbol)
}

// fieldKind returns what a field is: one that always holds a function is a method.
func fieldKind(m *tables.Member) graph.VertexKind {
	if m.Func != nil {
		return graph.Method
	}
	return graph.Field
}

// assignedFields adds the fields that a method of a script sets on this.
func (r *resolver) assignedFields(x int, k *tables.Class, seen map[string]bool) {
	t := r.t
	body := t.Child(x, lang.FBody)
	if !r.m.Scripted {
		return
	}
	for n := body; body != 0 && n < t.Next(body); n++ {
		if t.Kind(n) != lang.KAssignmentExpression {
			continue
		}
		if name := tables.ThisField(t, t.Child(n, lang.FLeft)); name != "" && !seen[name] {
			seen[name] = true
			r.fieldVertex(k, name, n, graph.FlagExported)
		}
	}
}

func (r *resolver) field(x int, k *tables.Class, doc string, seen map[string]bool) {
	t := r.t
	m := r.member(x, k)
	if m == nil || m.Symbol == nil {
		r.nestedMember(x)
		return
	}
	seen[m.Name] = true
	def := lang.Definition{Sym: m.Symbol, Kind: fieldKind(m), Name: m.Name, Node: x, Doc: doc,
		Flags: r.memberFlags(x), Signature: lang.OneLine(t.Bytes(x), maxValue)}
	sc := r.out.Vertex(def)
	r.out.Contains(m.Symbol, k.Symbol)
	outer := r.from
	r.from, r.types = sc, graph.UsesType
	r.typed(x)
	r.types = graph.References
	r.computed(t.Child(x, lang.FName))
	r.walk(t.Child(x, lang.FValue))
	for d := range t.Kids(x) {
		if t.Kind(d) == lang.KDecorator {
			r.walk(d)
		}
	}
	r.from = outer
}
