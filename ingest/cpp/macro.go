package cpp

import (
	"bytes"
	"cmp"
	"slices"
	"unicode"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/cpp/syntax"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// macroUse returns the name and the arguments of a macro that stands between declarations.
func macroUse(t *lang.Tree, node int) (name, list int) {
	if d := t.ChildOf(node, lang.KVariableDeclarator); d != 0 {
		return t.Child(d, lang.FName), t.Child(d, lang.FParameters)
	}
	if t.Kind(node) != lang.KExpressionStatement {
		return 0, 0
	}
	if call := t.ChildOf(node, lang.KCallExpression); call != 0 {
		return t.Child(call, lang.FFunction), t.Child(call, lang.FArguments)
	}
	return t.ChildOf(node, lang.KIdentifier), 0
}

// wordsOf returns the arguments in a list; those that are no single word are empty.
func wordsOf(t *lang.Tree, list int) (words []syntax.Pattern) {
	other := func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for c := range t.Kids(list) {
		switch text := t.Bytes(c); {
		case t.Field(c) == lang.FBody:
		case bytes.ContainsFunc(text, other):
			words = append(words, "")
		default:
			words = append(words, syntax.Pattern(text))
		}
	}
	return words
}

// site is where a macro is used.
type site struct {
	name, list int // the list is 0 if no parentheses follow
	whole      int // all of it, if it stands between declarations
	doc        string
}

// expand refers to a macro, and calls what its body calls: that is what the compiler binds here.
// Functions that it defines take the calls behind them.
func (r *resolver) expand(m *macro, s site) {
	r.out.Edge(r.from, graph.References, r.macroSymbol(m), lang.BySyntax, s.name)
	if m.Takes && s.list == 0 {
		return
	}
	at := r.t.Start(s.name)
	var args []syntax.Pattern
	for _, a := range r.macros.effect(m, at).acts {
		if args == nil && !a.name.Plain() {
			args = wordsOf(r.t, s.list)
		}
		name := string(a.name.With(args))
		switch {
		case a.role >= syntax.Defines && s.whole != 0:
			r.made(name, s)
		case a.name.Param() > 0: // it is called where it is written
		case a.role != syntax.Ends || !m.Takes && s.list != 0:
			e := r.outward(r.scope, name, anything)
			if e != nil && e.kind == isClass {
				e = r.pick(e, e.name, values) // its constructor
			}
			if e != nil && e.kind == isFunction {
				r.callAny(e, s.name)
			}
		}
	}
}

// callAny adds a call with arguments that are not known: of overloads none is chosen (CP1).
func (r *resolver) callAny(e *entity, at int) {
	for o := r.a.names.find(e.key()); o != nil && !e.has(isC); o = o.next {
		if o != e && o.kind == isFunction && r.nearness(o) >= 0 && !r.a.same(o, e.declaration) {
			r.out.Unresolved(r.from, e.name, lang.NoEvidence, at)
			return
		}
	}
	r.out.Edge(r.from, graph.Calls, r.symbol(e), lang.ByType, at)
}

// made adds a function that a macro defines, and goes on inside of it (CP6).
func (r *resolver) made(name string, s site) {
	t, at := r.t, r.t.Start(s.name)
	i, _ := slices.BinarySearchFunc(r.f.made, at, func(m made, at uint32) int {
		return cmp.Compare(m.by, at)
	})
	for ; i < len(r.f.made) && r.f.made[i].by == at; i++ {
		d := &r.f.decls[r.f.made[i].decl]
		if d.name != name || d.entity == nil {
			continue
		}
		def := lang.Definition{Sym: r.symbol(d.entity), Kind: graph.Function, Name: name, At: at,
			Node: s.whole, Doc: s.doc, Flags: r.flags(d.has(isStatic)),
			Signature: lang.OneLine(t.Slice(at, t.End(s.list)), lang.MaxSignature)}
		for c := range t.Kids(s.list) {
			if t.Text(c) == name {
				def.At = t.Start(c)
			}
		}
		r.from = r.vertex(def, !d.has(isOff), r.out.Self)
	}
}

// macroCall goes through the use of a macro with arguments. What it makes nothing of is no code,
// and what it calls itself is called where it is named.
func (r *resolver) macroCall(m *macro, s site) {
	r.expand(m, s)
	e, n := r.macros.effect(m, r.t.Start(s.name)), 0
	for c := range r.t.Kids(s.list) {
		if n == 0 || r.t.Field(c) != lang.FBody {
			n++
		}
		does := func(role syntax.Role) bool {
			return slices.ContainsFunc(e.acts, func(a act) bool {
				return a.name.Param() == n && min(a.role, syntax.Defines) == role
			})
		}
		switch {
		case !e.keeps(n), s.whole != 0 && does(syntax.Defines):
		case r.t.Kind(c) == lang.KIdentifier && does(syntax.Calls):
			if v := r.name(c); v.macro != nil {
				r.use(v, c)
			} else {
				r.invoke(v, c, nil)
			}
		default:
			r.statement(c)
		}
	}
}
