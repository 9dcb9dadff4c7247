package java

import (
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Resolve implements lang.Analyzer.
func (a *analyzer) Resolve(ctx context.Context, p *lang.Parser, f *lang.File,
	out *lang.Facts) error {
	t, err := p.Parse(ctx, lang.Java, f.Src)
	if err != nil {
		return err
	}
	s := a.files[f.Index]
	if s == nil {
		return graph.Errorf("java.Resolve", graph.KindInternal, "%s was not scanned", f.Path)
	}
	out.SetTree(t)
	out.Owner.Home = s.sym.ID.Slot()
	r := &resolver{names: names{a: a, f: s}, t: t, out: out, from: out.FileScope()}
	r.packageVertex()
	if compact(t) {
		c := s.classes[0]
		r.from = out.Vertex(lang.Definition{Sym: c.sym, Kind: c.kind, Name: c.name, Node: lang.Root,
			Flags: r.flags(c.mods)})
		out.Contains(c.sym, s.sym, out.Self)
		r.visit(lang.Root, c)
		return nil
	}
	var comments lang.Comments
	next := 0
	for c := range t.Kids(lang.Root) {
		if t.Kind(c) == lang.KComment {
			comments.Add(t, c)
			continue
		}
		if declares(t.Kind(c)) {
			r.class(c, s.classes[next], comments.Before(t, c), s.sym, out.Self)
			next++
		}
		comments = lang.Comments{}
	}
	return nil
}

// packageVertex adds the package and what the file imports.
func (r *resolver) packageVertex() {
	for c := range r.t.Kids(lang.Root) {
		if r.t.Kind(c) == lang.KPackageDeclaration {
			r.out.Vertex(lang.Definition{Sym: r.f.sym, Kind: graph.Package, Name: last(r.f.pkg), Node: c,
				Signature: "package " + r.f.pkg, Flags: graph.FlagExported})
			for x := range r.t.Kids(c) {
				if k := r.t.Kind(x); k == lang.KMarkerAnnotation || k == lang.KAnnotation {
					r.annotation(x)
				}
			}
		}
	}
	for _, imp := range r.f.imports {
		if sym := r.importedPackage(imp); sym != nil {
			r.out.Edge(r.from, graph.Imports, sym, lang.ByImport, 0)
		}
	}
}

// importedPackage returns the package that an import takes something from.
func (r *resolver) importedPackage(imp *imported) *lang.Symbol {
	c := imp.class
	if c == nil {
		if all := r.a.packages[imp.name]; len(all) > 0 {
			return nearest(all, r.f, func(f *file) *file { return f }).sym
		}
		artefact := ""
		if inJDK(imp.name) {
			artefact = jdkPackage
		}
		return r.out.Foreign(graph.Symbol{Manager: graph.ManagerMaven, Package: artefact,
			Descriptors: namespaces(imp.name)}.String())
	}
	if c.file != nil {
		return c.file.sym
	}
	return r.out.Foreign(c.sym.Key[:strings.LastIndexByte(c.sym.Key, '/')+1])
}

// flags returns the flags of a definition by its modifiers.
func (r *resolver) flags(m mods) (f graph.Flags) {
	if m&(isPublic|isProtected) != 0 {
		f |= graph.FlagExported
	}
	if m&isStatic != 0 {
		f |= graph.FlagStatic
	}
	if m&isAbstract != 0 {
		f |= graph.FlagAbstract
	}
	if r.f.test {
		f |= graph.FlagTest
	}
	return f
}

// header returns the text of a declaration from its last annotation to its body.
func (r *resolver) header(i int) string {
	t := r.t
	from, to := t.Start(i), t.End(i)
	for x := range t.Kids(t.ChildOf(i, lang.KModifiers)) {
		from = t.End(x)
	}
	if body := t.Child(i, lang.FBody); body != 0 {
		to = t.Start(body)
	}
	return strings.TrimSuffix(lang.OneLine(t.Slice(from, to), lang.MaxSignature), ";")
}

// class adds a type and visits what is in it.
func (r *resolver) class(i int, c *class, doc string, parents ...*lang.Symbol) {
	outer := r.from
	r.from = r.out.Vertex(lang.Definition{Sym: c.sym, Kind: c.kind, Name: c.name, Node: i, Doc: doc,
		Signature: r.header(i), Flags: r.flags(c.mods)})
	r.out.Contains(c.sym, parents...)
	r.heritage(i, c)
	r.classBody(i, c)
	r.from = outer
}

// heritage reports what the head of a type names: annotations, bounds, supertypes.
func (r *resolver) heritage(i int, c *class) {
	t := r.t
	r.annotations(i)
	top := len(r.stack)
	r.params(reader{t: t, f: r.f}.params(t.Child(i, lang.FTypeParameters)))
	for x := range t.Kids(i) {
		switch k := t.Kind(x); k {
		case lang.KTypeParameters:
			r.useTypes(x, c.uses(graph.UsesType))
		case lang.KSuperclass:
			r.bases(x, c.uses(graph.Extends))
		case lang.KSuperInterfaces:
			r.bases(t.ChildOf(x, lang.KTypeList), c.uses(graph.Implements))
		case lang.KExtendsInterfaces:
			r.bases(t.ChildOf(x, lang.KTypeList), c.uses(graph.Extends))
		}
	}
	r.stack = r.stack[:top]
}

// uses returns how a declaration refers to a type; what has no vertex only mentions it (J2).
func (c *class) uses(edge graph.EdgeType) graph.EdgeType {
	if c.sym == nil {
		return graph.References
	}
	return edge
}

// bases reports the supertypes in a list, and the types that these are made of.
func (r *resolver) bases(list int, edge graph.EdgeType) {
	for x := range r.t.Kids(list) {
		r.base = base{r.t.NameOf(x), edge}
		r.useTypes(x, graph.References)
		r.base = base{}
	}
}

// annotations reports the annotations of a declaration.
func (r *resolver) annotations(i int) {
	for x := range r.t.Kids(r.t.ChildOf(i, lang.KModifiers)) {
		if r.t.Kind(x) != lang.KComment {
			r.annotation(x)
		}
	}
}

// classBody visits the components and members of a type.
func (r *resolver) classBody(i int, c *class) {
	top := len(r.stack)
	r.stack = append(r.stack, entry{class: c})
	if c.record != nil {
		r.components(r.t.Child(i, lang.FParameters), c)
	}
	r.stack = r.stack[:top]
	r.visit(r.t.Child(i, lang.FBody), c)
}

// components adds what a record holds, each with its accessor if nobody has written that.
func (r *resolver) components(list int, c *class) {
	t := r.t
	for x := range t.Kids(list) {
		n := nameOf(t, x)
		if n == 0 {
			continue
		}
		f := c.fields[t.Text(n)]
		outer := r.from
		if f != nil && f.sym != nil {
			d := lang.Definition{Sym: f.sym, Kind: graph.Field, Name: f.name, Node: x,
				Signature: lang.OneLine(t.Bytes(x), lang.MaxSignature), Flags: r.flags(f.mods)}
			r.from = r.out.Vertex(d)
			r.out.Contains(f.sym, c.sym)
			for _, m := range c.methods[f.name] {
				if m.has(isImplicit) {
					d.Sym, d.Kind, d.Flags = m.sym, graph.Method, r.flags(m.mods)
					r.out.Vertex(d)
					r.out.Contains(m.sym, c.sym)
				}
			}
		}
		r.annotations(x)
		r.useTypes(max(t.Child(x, lang.FType), spreadNode(t, x)), c.uses(graph.UsesType))
		r.from = outer
	}
}

// visit visits the members in the body of a type.
func (r *resolver) visit(body int, c *class) {
	top := len(r.stack)
	r.stack = append(r.stack, entry{class: c})
	r.members(body, c)
	r.stack = r.stack[:top]
}

func (r *resolver) members(body int, c *class) {
	t := r.t
	var comments lang.Comments
	for x := range t.Kids(body) {
		switch k := t.Kind(x); k {
		case lang.KComment:
			comments.Add(t, x)
			continue
		case lang.KFieldDeclaration, lang.KConstantDeclaration, lang.KLocalVariableDeclaration:
			r.fields(x, c, comments.Before(t, x))
		case lang.KEnumConstant:
			r.constant(x, c, comments.Before(t, x))
		case lang.KMethodDeclaration, lang.KConstructorDeclaration, lang.KCompactConstructorDeclaration,
			lang.KAnnotationTypeElementDeclaration:
			r.method(x, c, comments.Before(t, x))
		case lang.KEnumBodyDeclarations, lang.KError:
			r.members(x, c)
		case lang.KBlock, lang.KStaticInitializer:
			r.scoped(x)
		default:
			inner := c.nested[t.FieldText(x, lang.FName)]
			switch {
			case !declares(k) || inner == nil:
			case inner.sym == nil:
				r.heritage(x, inner)
				r.classBody(x, inner)
			default:
				r.class(x, inner, comments.Before(t, x), c.sym)
			}
		}
		comments = lang.Comments{}
	}
}

// fields adds the fields of a declaration; its type and annotations belong to the first.
func (r *resolver) fields(x int, c *class, doc string) {
	t, outer := r.t, r.from
	first := true
	for d := range t.Kids(x) {
		if t.Kind(d) != lang.KVariableDeclarator {
			continue
		}
		r.from = outer
		n := t.Child(d, lang.FName)
		f := c.fields[t.Text(n)]
		if f == nil {
			continue
		}
		if f.sym != nil {
			r.from = r.out.Vertex(lang.Definition{Sym: f.sym, Kind: graph.Field, Name: f.name, Node: x,
				Doc: doc, Signature: r.header(x), Flags: r.flags(f.mods)})
			r.out.Contains(f.sym, c.sym)
		}
		if first {
			r.annotations(x)
			r.useTypes(t.Child(x, lang.FType), c.uses(graph.UsesType))
			first = false
		}
		if v := t.Child(d, lang.FValue); v != 0 {
			r.value(v, f.typ)
		}
	}
	r.from = outer
}

// constant adds a constant of an enum; it is made by a constructor.
func (r *resolver) constant(x int, c *class, doc string) {
	t, outer := r.t, r.from
	n := t.Child(x, lang.FName)
	f := c.fields[t.Text(n)]
	if f != nil && f.sym != nil {
		r.from = r.out.Vertex(lang.Definition{Sym: f.sym, Kind: graph.EnumMember, Name: f.name, Node: x,
			Doc: doc, Signature: r.header(x), Flags: r.flags(f.mods)})
		r.out.Contains(f.sym, c.sym)
	}
	r.annotations(x)
	args := r.arguments(t.Child(x, lang.FArguments))
	r.construct(c.self, args, n, &passing{args: args}, false)
	if body := t.Child(x, lang.FBody); body != 0 {
		r.anonymous(body, c.self)
	}
	r.from = outer
}

// method adds a method or constructor and visits its body.
func (r *resolver) method(x int, c *class, doc string) {
	t, outer, before := r.t, r.from, r.body
	m := methodAt(c, t.Start(t.Child(x, lang.FName)))
	if m == nil {
		return
	}
	vertex, complexity := -1, r.complexity
	if m.sym != nil {
		d := lang.Definition{Sym: m.sym, Kind: graph.Method, Name: m.name, Node: x, Doc: doc,
			Signature: r.header(x), Flags: r.flags(m.mods), Body: t.Child(x, lang.FBody)}
		if m.name == constructor {
			d.Kind, d.Name = graph.Constructor, c.name
		}
		vertex, r.complexity = len(r.out.Owner.Vertices), 1
		r.from = r.out.Vertex(d)
		r.out.Contains(m.sym, c.sym)
		for _, o := range r.a.overridden(c.self, m) {
			r.edge(graph.Overrides, r.symbol(o), 0)
		}
	}
	top := len(r.stack)
	r.params(m.params)
	r.annotations(x)
	for p := range t.Kids(x) {
		switch {
		case t.Kind(p) == lang.KTypeParameters, t.Kind(p) == lang.KThrows, t.Field(p) == lang.FType:
			r.useTypes(p, c.uses(graph.UsesType))
		}
	}
	if t.Kind(x) == lang.KCompactConstructorDeclaration {
		for _, f := range c.fields {
			if f.mods&isStatic == 0 {
				r.stack = append(r.stack, entry{name: f.name, typ: f.typ})
			}
		}
	}
	r.formals(t.Child(x, lang.FParameters), c.uses(graph.UsesType), nil)
	r.body = &body{want: m.result}
	for _, f := range []lang.Field{lang.FBody, lang.FValue} {
		if b := t.Child(x, f); b != 0 {
			r.statement(b)
		}
	}
	r.stack, r.body, r.from = r.stack[:top], before, outer
	if vertex >= 0 {
		r.out.Owner.Vertices[vertex].Complexity = r.complexity
		r.complexity = complexity
	}
}

// methodAt returns the method of a class whose name stands at an offset.
func methodAt(c *class, at uint32) *method {
	for _, all := range c.methods {
		for _, m := range all {
			if m.at == at && !m.has(isImplicit) {
				return m
			}
		}
	}
	return nil
}

// overridden returns the methods that a method overrides: on each way up, the first.
func (a *analyzer) overridden(t *typ, m *method) (out []*method) {
	if m.name == constructor || m.has(isStatic|isPrivate) {
		return nil
	}
	var climb func(t *typ, depth int)
	climb = func(t *typ, depth int) {
		const deepest = 50
		if depth > deepest {
			return
		}
		for _, s := range t.class.open().supers {
			s = bindingOf(t).apply(s)
			found := false
			for _, o := range s.class.open().methods[m.name] {
				if len(o.args) == len(m.args) && !o.has(isStatic) && inherits(m.class, o) &&
					a.sameArgs(candidate{m, m.class.self}, candidate{o, s}) {
					found = true
					if !slices.Contains(out, o) {
						out = append(out, o)
					}
				}
			}
			if !found {
				climb(s, depth+1)
			}
		}
	}
	climb(t, 0)
	return out
}
