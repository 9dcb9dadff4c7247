package python

import (
	"context"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Resolve implements lang.Analyzer.
func (a *analyzer) Resolve(ctx context.Context, p *lang.Parser, f *lang.File,
	out *lang.Facts) error {
	t, err := p.Parse(ctx, lang.Python, f.Src)
	if err != nil {
		return err
	}
	m := a.modules[f.Index]
	if m == nil {
		return graph.Errorf("python.Resolve", graph.KindInternal, "%s was not scanned", f.Path)
	}
	out.SetTree(t)
	out.Owner.Home = m.sym.ID.Slot()
	r := &reporter{a: a, v: a.evaluator(), m: m, t: t, out: out, from: out.FileScope(),
		scopes: map[string]lang.Scope{}, places: map[string]int{}}
	name := lastPart(m.name)
	r.out.Vertex(lang.Definition{Sym: m.sym, Kind: graph.Module, Name: name, Node: lang.Root,
		Doc: r.docstring(lang.Root), Flags: r.flags(name), Signature: "module " + m.name})
	w := &walker{a: a, m: m, t: t, s: &scope{}, r: r}
	w.children(lang.Root)
	r.flush()
	r.exportDefinitions()
	return nil
}

func (r *reporter) flags(name string) graph.Flags {
	var f graph.Flags
	special := strings.HasPrefix(name, "__") && strings.HasSuffix(name, "__")
	if !strings.HasPrefix(name, "_") || special {
		f |= graph.FlagExported
	}
	if r.m.test {
		f |= graph.FlagTest
	}
	return f
}

// docstring returns the string that a body begins with.
func (r *reporter) docstring(body int) string {
	t := r.t
	stmt := t.First(body)
	if stmt == 0 || t.Kind(stmt) != lang.KExpressionStatement {
		return ""
	}
	s := t.First(stmt)
	if s == 0 || t.Kind(s) != lang.KString {
		return ""
	}
	text := t.Text(s)
	text = strings.TrimLeft(text, "rRbBuUfF")
	text = strings.TrimSpace(strings.Trim(text, `"'`))
	var lines []string
	for l := range strings.Lines(text) {
		lines = append(lines, strings.TrimSpace(l))
	}
	doc := strings.Join(lines, "\n")
	if len(doc) > graph.MaxDoc {
		doc = strings.ToValidUTF8(doc[:graph.MaxDoc], "")
	}
	return doc
}

// enter makes a definition what edges start from, and returns what it was before. Without a
// reporter, in the first pass, nothing happens, here and below.
func (r *reporter) enter(from lang.Scope) lang.Scope {
	if r == nil {
		return lang.Scope{}
	}
	back := r.from
	r.from = from
	return back
}

// vertex adds a definition and returns its scope: that of the first one with its key, which is the
// one that stays.
func (r *reporter) vertex(def lang.Definition, parents ...*lang.Symbol) lang.Scope {
	sc := r.out.Vertex(def)
	if first, ok := r.scopes[def.Sym.Key]; ok {
		return first
	}
	r.scopes[def.Sym.Key] = sc
	r.out.Contains(def.Sym, parents...)
	return sc
}

// parents returns what holds a definition.
func (r *reporter) parents(outer any) []*lang.Symbol {
	if outer == nil {
		return []*lang.Symbol{r.m.sym, r.out.Self}
	}
	return []*lang.Symbol{r.m.parent(outer)}
}

func (r *reporter) header(d, body int) string {
	t := r.t
	return strings.TrimSuffix(lang.OneLine(t.Slice(t.Start(d), t.Start(body)), lang.MaxSignature),
		":")
}

// function adds a function or method and goes into it.
func (r *reporter) function(d, span int, fn *function) lang.Scope {
	if r == nil {
		return lang.Scope{}
	}
	if r.isOverload(fn) {
		return r.from
	}
	body := r.t.Child(d, lang.FBody)
	def := lang.Definition{Sym: fn.sym, Kind: graph.Function, Name: fn.name, Node: span,
		Flags: r.flags(fn.name), Doc: r.docstring(body), Signature: r.header(d, body), Body: body}
	if fn.async {
		def.Flags |= graph.FlagAsync
	}
	if fn.class != nil {
		def.Kind = graph.Method
		if fn.name == "__init__" {
			def.Kind = graph.Constructor
		}
		if fn.how == staticMethod {
			def.Flags |= graph.FlagStatic
		}
	}
	def.Flags |= r.decorated(span)
	if _, again := r.scopes[fn.sym.Key]; !again {
		r.places[fn.sym.Key] = len(r.out.Owner.Vertices)
	}
	back := r.enter(r.vertex(def, r.parents(fn.outer)...))
	if fn.class != nil {
		r.overrides(fn)
	}
	return back
}

// decorated returns what the decorators of a definition say of it.
func (r *reporter) decorated(span int) (f graph.Flags) {
	for _, dec := range decorators(r.t, span) {
		switch last := lastPart(dec); {
		case strings.HasSuffix(last, "abstractmethod"):
			f |= graph.FlagAbstract
		case last == "final":
			f |= graph.FlagFinal
		}
	}
	return f
}

func (r *reporter) complexity(fn *function, n uint32) {
	if r.isOverload(fn) {
		return
	}
	v := &r.out.Owner.Vertices[r.places[fn.sym.Key]]
	v.Complexity = max(v.Complexity, n)
}

// overrides links a method to the next one of its name above.
func (r *reporter) overrides(fn *function) {
	for _, k := range r.v.ancestors(fn.class)[1:] {
		if o := k.members[fn.name]; o != nil && o.fn != nil {
			r.out.Edge(r.from, graph.Overrides, o.sym, lang.ByType, 0)
			return
		}
	}
}

// classKind tells enumerations and protocols from plain classes.
func (r *reporter) classKind(c *class) graph.VertexKind {
	switch {
	case r.v.isEnum(c):
		return graph.Enum
	case c.protocol:
		return graph.Interface
	}
	return graph.Class
}

// classDefinition adds a class and goes into it.
func (r *reporter) classDefinition(d, span int, c *class) lang.Scope {
	if r == nil {
		return lang.Scope{}
	}
	body := r.t.Child(d, lang.FBody)
	return r.enter(r.vertex(lang.Definition{Sym: c.sym, Kind: r.classKind(c), Name: c.name,
		Node: span, Flags: r.flags(c.name) | r.decorated(span), Doc: r.docstring(body),
		Signature: r.header(d, body)},
		r.parents(c.outer)...))
}

// declare adds the variables and fields that the left side of an assignment sets first. What the
// right side of a variable or a class's field refers to belongs to it.
func (r *reporter) declare(w *walker, left, node int) lang.Scope {
	if r == nil || w.s.inner > 0 {
		return r.enter(r.scope())
	}
	back, first := r.from, true
	for _, n := range targets(r.t, left) {
		var sc lang.Scope
		s, name := w.s, r.t.Text(n)
		switch {
		case r.t.Kind(n) == lang.KAttribute:
			if name = w.ownField(n); name != "" {
				r.field(s.fn.class, name, n, node)
			}
			continue
		case s.class != nil:
			sc = r.field(s.class, name, n, node)
		case s.fn == nil || s.outside[name]:
			sc = r.variable(name, n, node, w.maybe)
		}
		if first && sc.Sym != nil && s.fn == nil {
			r.from, first = sc, false
		}
	}
	return back
}

// scope returns what edges start from.
func (r *reporter) scope() lang.Scope {
	if r == nil {
		return lang.Scope{}
	}
	return r.from
}

const maxValue = 200 // bytes of an assignment that are kept as its signature

// defines tells whether a field is set at a place for the first time, and no class above declares
// it.
func (r *reporter) defines(c *class, name string, at int) bool {
	if r == nil {
		return false
	}
	m := c.members[name]
	return m != nil && m.fn == nil && m.class == nil && m.at == r.t.Start(at) &&
		(m.inBody || r.v.find(c, name, 0) == m)
}

// field adds the vertex of a field where it is first set.
func (r *reporter) field(c *class, name string, at, node int) lang.Scope {
	m := c.members[name]
	if m == nil {
		return lang.Scope{}
	}
	if !r.defines(c, name, at) {
		return r.scopes[m.sym.Key]
	}
	kind := graph.Field
	if m.inBody && r.v.isEnum(c) {
		kind = graph.EnumMember
	}
	return r.vertex(lang.Definition{Sym: m.sym, Kind: kind, Name: name, Node: node,
		Flags:     r.flags(name) | r.annotated(node),
		Signature: lang.OneLine(r.t.Bytes(node), maxValue)}, c.sym)
}

// annotated returns what the annotation of an assignment says: x: Final = 1.
func (r *reporter) annotated(assignment int) graph.Flags {
	typ, _, _ := strings.Cut(r.t.FieldText(assignment, lang.FType), "[")
	if lastPart(typ) == "Final" {
		return graph.FlagFinal
	}
	return 0
}

func (r *reporter) variable(name string, at, node int, maybe bool) lang.Scope {
	o := r.m.scope[name]
	if o == nil || o.kind != isVar {
		return lang.Scope{}
	}
	if r.t.Start(at) != o.at && !maybe {
		return r.scopes[o.sym.Key]
	}
	kind := graph.Variable
	if strings.ToUpper(name) == name && strings.ToLower(name) != name {
		kind = graph.Constant
	}
	return r.vertex(lang.Definition{Sym: o.sym, Kind: kind, Name: name, Node: node,
		Flags:     r.flags(name) | r.annotated(node),
		Signature: lang.OneLine(r.t.Bytes(node), maxValue)}, r.m.sym, r.out.Self)
}
