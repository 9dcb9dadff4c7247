package tables

import (
	"bytes"
	"context"
	"regexp"
	"sort"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Resolve implements lang.Analyzer.
func (a *analyzer) Resolve(ctx context.Context, p *lang.Parser, f *lang.File,
	out *lang.Facts) error {
	own := a.files[f.Index]
	if own == nil {
		return graph.Errorf("tables.Resolve", graph.KindInternal, "%s was not scanned", f.Path)
	}
	t, err := a.parse(ctx, p, f.Src)
	if err != nil {
		return err
	}
	out.SetTree(t)
	w := &walker{analyzer: a, f: own, t: t, out: out, scopes: map[string]lang.Scope{},
		state: state{in: own.scope, nearest: own.scope, from: out.FileScope()}}
	w.topLevel()
	w.uses()
	w.exports()
	w.all(lang.Root)
	return nil
}

// at returns the definition that stands at a place, nil if only the code around knows it.
func (f *file) at(i int) *def {
	k := sort.Search(len(f.defs), func(k int) bool { return f.defs[k].node >= i })
	if k < len(f.defs) && f.defs[k].node == i && f.defs[k].ent != nil {
		return f.defs[k]
	}
	return nil
}

// topLevel adds the vertex of the namespace that a file is, where it is one by its place.
func (w *walker) topLevel() {
	for _, d := range w.f.defs {
		if d.sym != nil { // most of what the file says is about things with this slot
			w.out.Owner.Home = d.sym.ID.Slot()
			break
		}
	}
	if w.home == nil || w.f.scope == w.root {
		return
	}
	name := w.f.scope.name
	def := lang.Definition{Sym: w.roomSymbol(w.f, w.f.scope), Kind: graph.Module, Name: name,
		Node: lang.Root, Signature: "module " + name, Flags: graph.FlagExported}
	if w.f.test {
		def.Flags |= graph.FlagTest
	}
	w.out.Vertex(def)
}

// define adds what the declaration at i defines, and looks at what is below it.
func (w *walker) define(i int, r *rule) {
	lead := w.lead
	if w.lead = 0; lead == 0 {
		lead = i
	}
	if r.each == nil || w.out != nil && w.f.at(i) != nil {
		w.defineAt(i, i, lead)
		return
	}
	r.each.All(w.t, i, func(at int) { w.defineAt(i, at, lead) })
}

// defineAt is define for one of the things that the declaration at head defines.
func (w *walker) defineAt(head, at, lead int) {
	r, d := w.rule(w.t, head), (*def)(nil)
	if w.out != nil {
		d = w.f.at(at)
	}
	if d != nil {
		r = d.rule
	}
	if r.is == Module && r.body.In(w.t, at) == 0 {
		w.elsewhere(at, r)
		return
	}
	back, n := w.state, w.locals.Len()
	if d != nil {
		w.vertex(d, lead)
		if back.def != nil && back.def.rule.is == Callable { // a field that a function makes
			w.from, w.def, w.branches = back.from, back.def, back.branches
		}
		w.goInto(d, at)
	}
	t := w.contents(head, at, r, d)
	w.locals.Cut(n)
	branches := w.branches
	w.state = back
	if d != nil && r.is == Space && r.body.In(w.t, at) == 0 { // it holds what follows
		w.in, w.nearest = d.ent, d.ent
	}
	if d == nil { // only the code around knows it, and has what it refers to
		w.branches = branches
		if n := r.name.In(w.t, at); n != 0 && r.is != Callable && !w.importsAs(w.t.Bytes(n)) {
			w.locals.Add(bare(w.t.Bytes(n)), local{typ: t, named: r.is == Type})
		}
	}
}

// contents looks at all that a definition holds, what it says of itself before its body, and
// returns its declared type, or that of its value.
func (w *walker) contents(head, at int, r *rule, d *def) (t typ) {
	written := r.typ.In(w.t, at)
	if written == 0 {
		written = r.typ.In(w.t, head)
	}
	p := parts{r.name.Through(w.t, at), r.typ.Through(w.t, at), r.of.Through(w.t, at),
		r.initial(w.t, at), r.body.In(w.t, at)}
	w.header = r.is != Space && r.is != Module
	if r.is != Callable {
		if t = w.typeAt(written); written == at {
			return t
		}
	}
	for c := range w.t.Kids(at) {
		switch {
		case c == p.body:
			if r.is == Callable {
				t, written = w.typeAt(written), 0
			}
			w.header = false
			w.inBody(c, r)
		case c == p.name || c == p.typ && c != p.of:
		case w.t.Kind(c) == lang.KComment:
			w.comment(c)
		case c == p.of:
			w.onType(w.typeAt(c), r)
		case r.is == Type && r.args.Has(w.t, c):
			w.fieldsIn(c)
		case r.bases.Has(w.t, c):
			r.bases.All(w.t, at, func(b int) {
				if c <= b && b < w.t.Next(c) {
					w.derives(b, r, d)
				}
			})
		case c == p.value:
			w.header = false
			if v := w.read(c); !t.known() {
				t = v.typ
			}
		default:
			w.read(c)
		}
	}
	if v := r.initial(w.t, head); head != at && p.value == 0 && r.each.In(w.t, head) == at {
		w.header = false // a, b = f()
		t = w.read(v).typ
	}
	if r.is == Callable {
		if p.body == 0 {
			t = w.typeAt(written)
		} else if d != nil {
			w.measured(d)
		}
	}
	return t
}

// parts are the places in a definition that have a meaning of their own.
type parts struct{ name, typ, of, value, body int }

// onType goes into the type that a function is a method of without standing in it.
func (w *walker) onType(t typ, r *rule) {
	if r.is == Callable && t.ent != nil {
		w.self, w.in = t, t.ent
	}
}

func (w *walker) inBody(i int, r *rule) {
	if r.is == Callable || w.rule(w.t, i).is == Own {
		w.read(i)
		return
	}
	w.all(i)
}

// elsewhere reports that a namespace holds one that another file is.
func (w *walker) elsewhere(i int, r *rule) {
	name := bare(w.t.Bytes(r.name.In(w.t, i)))
	if e := w.names[place{w.in, string(name)}].pick(aPath); w.out != nil && e != nil && e.isRoom() {
		w.out.Contains(e.sym, w.roomSymbol(w.f, w.in))
	}
}

// derives reports what a type is made from.
func (w *walker) derives(i int, around *rule, d *def) {
	w.baseIn(i, around, func(v value, r *rule) {
		if d == nil {
			w.use(v)
			return
		}
		e, to, t := v.ent, (*lang.Symbol)(nil), r.edge
		switch {
		case e == nil:
			return
		case e.far != "":
			to = w.farSymbol(e, graph.TypeDesc)
		default:
			to = e.sym
			if t == graph.EdgeNone && e.kind == graph.Interface && d.ent.kind != graph.Interface {
				t = graph.Implements
			}
		}
		if t == graph.EdgeNone {
			t = graph.Extends
		}
		at := v.at
		if sc := w.from; sc.Sym != nil && w.scopes[sc.Sym.Key].Sym == nil {
			at = 0 // the type stands in another file, or behind
		}
		w.edge(t, to, w.evidence(v), at)
	})
}

// vertex adds the vertex of a definition, and makes it what edges start from.
func (w *walker) vertex(d *def, lead int) {
	w.def, w.branches = d, 0
	if d.adds {
		w.from = lang.Scope{Sym: d.ent.sym, Line: 1}
		if d.ent.sym != nil {
			if sc, ok := w.scopes[d.ent.sym.Key]; ok {
				w.from = sc
			}
		}
		return
	}
	def := lang.Definition{Sym: d.sym, Kind: d.kind, Name: d.name, Node: d.head, Flags: d.flags,
		Signature: w.signed(d), Doc: w.documented(d, lead)}
	if d.ent.isRoom() {
		def.Name = d.ent.name
	}
	if d.rule.is == Callable {
		def.Body, def.Measures = w.measures(d)
	}
	if d.rule.is == Callable && d.rule.body != nil && d.rule.body.In(w.t, d.node) == 0 &&
		!bytes.HasSuffix(w.t.Bytes(d.head), []byte("end")) { // def a; end
		def.Flags |= graph.FlagAbstract
	}
	if w.from = w.add(def, d); d.ent.space == ofValue {
		w.latest = w.from
	}
	if d.kind == graph.Method {
		w.overrides(d)
	}
}

// add adds a vertex, and returns the scope of its body. Another form of it belongs to the first.
func (w *walker) add(def lang.Definition, d *def) lang.Scope {
	if first, ok := w.scopes[def.Sym.Key]; ok {
		return first
	}
	sc := w.out.Vertex(def)
	w.scopes[def.Sym.Key] = sc
	w.out.Contains(def.Sym, w.holders(d)...)
	return sc
}

// holders returns the symbols of what holds a definition.
func (w *walker) holders(d *def) []*lang.Symbol {
	for i := d.in; i >= 0; i = w.f.defs[i].in {
		switch o := w.f.defs[i]; {
		case o.ent == nil || o.adds && o.ent.sym == nil:
		case o.adds:
			return []*lang.Symbol{o.ent.sym}
		case o.ent.isRoom():
			return []*lang.Symbol{o.sym, w.out.Self}
		default:
			return []*lang.Symbol{o.sym}
		}
	}
	if w.home != nil && w.f.scope != w.root {
		return []*lang.Symbol{w.roomSymbol(w.f, w.f.scope), w.out.Self}
	}
	return []*lang.Symbol{w.out.Self}
}

// signed returns a definition as it is written, without annotations, comments and body.
func (w *walker) signed(d *def) string {
	from, _ := w.syntax.header(w.t, d.head, d.rule.name.In(w.t, d.node))
	to := w.t.End(d.head)
	if body := d.rule.body.In(w.t, d.node); body != 0 && d.rule.is != Value {
		to = w.t.Start(body)
	}
	for c := range w.t.Kids(d.head) {
		if w.t.Kind(c) == lang.KComment && w.t.Start(c) > from {
			to = min(to, w.t.Start(c))
		}
	}
	text := w.t.Slice(from, max(from, to))
	if d.rule.is == Type {
		text, _, _ = bytes.Cut(text, []byte("{"))
	}
	return strings.TrimRight(lang.OneLine(text, lang.MaxSignature), " {=;,:")
}

// tag is an element of XML in a comment.
var tag = regexp.MustCompile(`</?[A-Za-z][^>]*>`)

// documents is what tables call annotations that document what they stand before.
const documents = "doc"

// documented returns the comment above a definition.
func (w *walker) documented(d *def, lead int) string {
	doc := w.notes.Before(w.t, lead)
	for c := range w.t.Kids(d.head) {
		if r := w.rule(w.t, c); doc == "" && r.is == Mark && r.called == documents {
			lines := strings.Split(w.t.Text(c), "\n")
			for i, l := range lines {
				lines[i] = strings.TrimLeft(strings.TrimSpace(l), "- ")
			}
			doc = strings.TrimSpace(strings.Join(lines, "\n"))
		}
	}
	if w.quirks.xmlDocs && strings.Contains(doc, "<") {
		doc = strings.TrimSpace(tag.ReplaceAllString(doc, ""))
	}
	return strings.ToValidUTF8(doc[:min(len(doc), graph.MaxDoc)], "")
}

// measures returns the body of a function, and the figures that its text gives.
func (w *walker) measures(d *def) (body int, m graph.Measures) {
	if args := d.rule.args.In(w.t, d.node); d.rule.args != nil {
		m.Arity = 1
		end := w.t.Start(args)
		for c := range w.t.Kids(args) {
			switch p := w.rule(w.t, c); {
			case p.is == Binds, p.is == Value, string(w.t.Bytes(c)) == "...":
				m.Arity++
			case args != d.node && (p.is == Name || p.is == Variable) &&
				!bytes.Contains(w.t.Slice(end, w.t.Start(c)), []byte("=")): // that is a default
				m.Arity++
			}
			end = w.t.End(c)
		}
	}
	if body = d.rule.body.In(w.t, d.node); body != 0 {
		m.Cognitive = w.t.Cognitive(body) + 1
	}
	return body, m
}

// measured notes how complex a function is.
func (w *walker) measured(d *def) {
	for i := len(w.out.Owner.Vertices) - 1; i >= 0; i-- {
		if v := &w.out.Owner.Vertices[i]; v.ID == d.sym.ID {
			v.Complexity = max(v.Complexity, w.branches+1)
			return
		}
	}
}

// overrides links a method to the one of its name above.
func (w *walker) overrides(d *def) {
	if d.in < 0 {
		return
	}
	for _, b := range w.f.defs[d.in].bases {
		e, _ := w.inType(b, []byte(d.name), aCall)
		if e == nil || e == d.ent || e.space != ofCall {
			continue
		}
		above := e.defs[0]
		for _, o := range e.defs {
			if o.takes == d.takes {
				above = o
				break
			}
		}
		w.edge(graph.Overrides, above.sym, lang.ByType, 0)
		return
	}
}

// fieldsIn looks at the parameters of a type, some of which are its fields.
func (w *walker) fieldsIn(args int) {
	for c := range w.t.Kids(args) {
		if r := w.rule(w.t, c); r.is == Binds && w.out != nil && w.f.at(c) != nil {
			w.defineAt(c, c, c)
		} else {
			w.read(c)
		}
	}
}

// importsAs tells whether the top level of a file has a name because it imports something.
func (w *walker) importsAs(name []byte) bool {
	return w.def == nil && w.names[place{w.f.names, string(name)}] != nil
}
