package python

import (
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// assigned is what a name is given.
type assigned struct {
	e   *expr
	typ *expr // declared type, nil if none is written
	at  int   // the name
}

// also returns an expr that is old or e.
func also(old, e *expr) *expr {
	switch {
	case old == nil:
		return e
	case e == nil:
		return old
	case old.op == opAny && old.n > 0: // made here
		old.args = append(old.args, e)
		return old
	}
	return &expr{op: opAny, n: 1, args: []*expr{old, e}}
}

// define gives a name a value: in the function, class or module that it belongs to.
func (w *walker) define(name string, a assigned) {
	s := w.s
	if name == "" {
		return
	}
	if a.typ != nil {
		a.e = &expr{op: opAssigned, x: a.e, args: []*expr{a.typ}}
	}
	switch {
	case s.inner > 0:
		s.Set(name, a.e)
	case s.fn != nil && !s.outside[name]:
		s.set(name, a.e)
	case s.class != nil:
		s.Set(name, a.e)
		w.field(s.class, name, a, true)
	default:
		w.variable(name, a)
	}
}

// variable enters a variable of the module.
func (w *walker) variable(name string, a assigned) {
	if w.r != nil {
		return
	}
	o := w.m.scope[name]
	if o == nil {
		o = &object{kind: isVar, name: name, at: w.t.Start(a.at), global: w.s.fn != nil}
		w.enter(o)
	}
	if o.global && w.s.fn == nil { // what the module sets comes before what its functions do
		o.at, o.global = w.t.Start(a.at), false
	}
	if o.kind != isVar {
		return
	}
	o.value = also(o.value, a.e)
	if o.typ == nil {
		o.typ = a.typ
	}
}

// enter adds a name of the top level. The first definition counts, but one that comes after an
// import takes its place; if it may not come it is kept beside it.
func (w *walker) enter(o *object) {
	o.mod = w.m
	w.m.inOrder = append(w.m.inOrder, o)
	switch old := w.m.scope[o.name]; {
	case old == nil:
		w.m.scope[o.name] = o
	case old.kind != isImport || o.kind == isVar || o.kind == isImport:
	case w.maybe && old.next == nil:
		old.next = o
	case !w.maybe:
		o.before = old
		w.m.scope[o.name] = o
	}
}

// field enters a field of a class.
func (w *walker) field(c *class, name string, a assigned, inBody bool) {
	if w.r != nil || c == nil {
		return
	}
	m := c.members[name]
	if m == nil || inBody && !m.inBody {
		m = &member{name: name, at: w.t.Start(a.at), inBody: inBody}
		c.add(m)
	}
	if m.fn != nil || m.class != nil {
		return
	}
	m.value = also(m.value, a.e)
	if m.typ == nil {
		m.typ = a.typ
	}
}

// add enters a member. The first one counts, but what the body of the class defines goes before
// what methods set through self.
func (c *class) add(m *member) {
	m.of = c
	old := c.members[m.name]
	if old == nil {
		c.order = append(c.order, m.name)
	}
	if old == nil || m.inBody && !old.inBody {
		c.members[m.name] = m
	}
}

// assignment visits x = value, x: T = value, x = y = value and returns the value.
func (w *walker) assignment(i int) *expr {
	t := w.t
	left, right := t.Child(i, lang.FLeft), t.Child(i, lang.FRight)
	back := w.r.declare(w, left, i)
	a := assigned{e: unknown}
	if typ := t.Child(i, lang.FType); typ != 0 {
		a.typ = w.annotation(typ)
		a.e = a.typ
	} else {
		a.typ = w.comment(i)
	}
	if right != 0 {
		if t.Kind(right) == lang.KAssignment {
			a.e = w.assignment(right)
		} else {
			a.e = w.value(right)
		}
	}
	w.r.enter(back)
	if w.r == nil && !w.s.Flows() && t.Kind(left) == lang.KIdentifier &&
		string(t.Bytes(left)) == "__all__" {
		w.m.public = names(t, right)
	}
	if w.r != nil && w.s.fn == nil && w.s.class == nil {
		w.r.exportAlias(left, right)
	}
	w.target(left, a)
	return a.e
}

// names reads a list of strings; nil if it is none.
func names(t *lang.Tree, i int) map[string]bool {
	if k := t.Kind(i); k != lang.KList && k != lang.KTuple {
		return nil
	}
	out := map[string]bool{}
	for c := range t.Kids(i) {
		if t.Kind(c) != lang.KString {
			return nil
		}
		out[strings.Trim(t.Text(c), `"'`)] = true
	}
	return out
}

func (w *walker) augmented(i int) {
	t := w.t
	left := t.Child(i, lang.FLeft)
	w.value(left)
	w.value(t.Child(i, lang.FRight))
	if t.Kind(left) == lang.KIdentifier && string(t.Bytes(left)) == "__all__" && w.r == nil {
		w.m.public = nil
	}
}

// assign sets what stands on the left side.
func (w *walker) assign(left int, e *expr) {
	if left == 0 {
		return
	}
	w.r.enter(w.r.declare(w, left, left))
	w.target(left, assigned{e: e})
}

func (w *walker) target(left int, a assigned) {
	t := w.t
	a.at = left
	switch t.Kind(left) {
	case lang.KIdentifier:
		w.again(left)
		w.define(t.Text(left), a)
	case lang.KAttribute:
		w.setAttribute(left, a)
	case lang.KSubscript:
		w.value(left)
	case lang.KAsPatternTarget, lang.KListSplatPattern, lang.KParenthesizedExpression:
		if x := t.First(left); x != 0 {
			if t.Kind(left) == lang.KListSplatPattern {
				a.e = &expr{op: opMake, name: "list", args: []*expr{{op: opEach, x: a.e}}}
			}
			w.target(x, a)
		} else {
			w.define(t.Text(left), a)
		}
	default:
		n := int32(0)
		for c := range t.Kids(left) {
			if t.Kind(c) != lang.KComment {
				w.target(c, assigned{e: &expr{op: opPart, x: a.e, n: n}})
				n++
			}
		}
	}
}

// again tells that a variable of the module is set that was set before.
func (w *walker) again(left int) {
	if w.r == nil || w.s.inner > 0 || w.s.class != nil {
		return
	}
	name := w.t.Text(left)
	if o := w.m.scope[name]; o != nil && o.at != w.t.Start(left) &&
		(w.s.fn == nil || w.s.outside[name]) {
		w.see(used, &expr{op: opName, name: name, mod: w.m}, left)
	}
}

// setAttribute visits x.name = value; through self it is a field.
func (w *walker) setAttribute(left int, a assigned) {
	t := w.t
	m := w.attribute(left)
	own := w.ownField(left)
	if own == "" || !w.r.defines(w.s.fn.class, own, left) {
		w.see(used, m, left)
	}
	if a.e != none {
		a.e = &expr{op: opAssigned, x: a.e, args: []*expr{m}}
	}
	if own != "" {
		value := a
		if a.e != none {
			value.e = a.e.x
		}
		w.field(w.s.fn.class, own, value, false)
	}
	if name := dotted(t, left); name != "" && w.s.fn != nil {
		w.s.Set(name, a.e)
	}
}

// ownField returns x if self.x stands at i, in a method itself.
func (w *walker) ownField(i int) string {
	fn, t := w.s.fn, w.t
	if fn == nil || fn.class == nil || fn.self == "" || w.s.inner > 0 {
		return ""
	}
	x := t.Child(i, lang.FObject)
	if t.Kind(x) != lang.KIdentifier || string(t.Bytes(x)) != fn.self {
		return ""
	}
	return t.FieldText(i, lang.FAttribute)
}

// importStatement enters what an import makes known.
func (w *walker) importStatement(i int) {
	if w.r != nil {
		w.r.imports(w.t, i)
	}
	for _, imp := range imports(w.t, i) {
		switch {
		case w.s.fn != nil || w.s.class != nil:
			if !imp.star {
				w.s.set(imp.binds, &expr{op: opImport, mod: w.m, imp: &imp.bound})
			}
		case w.r != nil:
			w.r.exportImport(imp)
		case imp.star:
			w.m.stars = append(w.m.stars, imp.ref)
		default:
			w.enter(&object{kind: isImport, name: imp.binds, imp: imp.bound})
		}
	}
}
