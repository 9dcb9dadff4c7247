package infer

import (
	"slices"

	"github.com/codegraphdb/codegraph/ingest/ecma/tables"
)

// Kind is what is known of a value.
type Kind uint8

const (
	KindObject       Kind = iota // an instance of a class, interface or object type
	KindStatic                   // a class itself
	KindFunc                     // a function
	KindUnion                    // parts: one of them
	KindIntersection             // parts: all of them
	KindTuple                    // parts: an array with these elements
	KindParam                    // a type parameter, or this
	KindModule                   // all that a module exports
	KindSpace                    // a namespace
	KindOutside                  // something of a module outside of the tree
	KindOutsideOf                // an instance of that
	KindMemberOf                 // a member of such an instance: nothing is known of it but its name
	KindMapped                   // inner, with each member as at says
	KindNever                    // there is no such value
	KindLazy                     // not evaluated yet
)

// Type is a type. Nil is the type of what nothing is known of.
type Type struct {
	Kind  Kind
	Class *tables.Class
	env   *Env // what the type parameters in it stand for
	Func  *tables.Function
	parts []*Type
	param tables.ParamKey
	at    tables.Place // KindParam: its declaration; KindLazy: the node
	mod   *tables.Module
	ns    *tables.Scope
	From  string // outside: the specifier
	Name  string // outside: dotted name; KindObject: which literal or enum member it is
	inner *Type  // KindLazy: without what env says
	level int    // KindLazy: above 0 while it is being evaluated
	done  bool   // KindLazy: inner is the answer
}

// Module returns the module whose exports the type stands for, or nil.
func (t *Type) Module() *tables.Module {
	if t == nil || t.Kind != KindModule {
		return nil
	}
	return t.mod
}

// thisKey is the key of this.
var thisKey tables.ParamKey

// Instance returns the type of an instance of a class of whose type parameters nothing is known.
func Instance(k *tables.Class) *Type { return &Type{Kind: KindObject, Class: k} }

// Env is what type parameters stand for; the first entry of a key counts.
type Env struct {
	key  tables.ParamKey
	t    *Type
	next *Env
}

func (e *Env) get(k tables.ParamKey) (*Type, bool) {
	for ; e != nil; e = e.next {
		if e.key == k {
			return e.t, true
		}
	}
	return nil, false
}

func (e *Env) with(k tables.ParamKey, t *Type) *Env { return &Env{k, t, e} }

const mostParts = 64 // of a union

// union returns the type of what is one of several. What is not known is left out.
func (c *Checker) union(parts ...*Type) *Type {
	var out []*Type
	for _, p := range parts {
		p = c.Force(p)
		switch {
		case p == nil, p.Kind == KindNever:
		case p.Kind == KindUnion:
			for _, x := range p.parts {
				out = c.addPart(out, x)
			}
		default:
			out = c.addPart(out, p)
		}
	}
	switch {
	case len(out) == 0 || len(out) > mostParts:
		return nil
	case len(out) == 1:
		return out[0]
	}
	return &Type{Kind: KindUnion, parts: out}
}

func (c *Checker) addPart(parts []*Type, p *Type) []*Type {
	p = c.Force(p)
	if p == nil || slices.ContainsFunc(parts, func(x *Type) bool { return same(x, p) }) {
		return parts
	}
	return append(parts, p)
}

// same tells whether two types are the same as far as their members go.
func same(a, b *Type) bool {
	if a == b {
		return true
	}
	if a == nil || b == nil || a.Kind != b.Kind || a.Class != b.Class || a.Name != b.Name ||
		a.From != b.From || a.Func != b.Func || a.param != b.param || a.mod != b.mod || a.ns != b.ns ||
		len(a.parts) != len(b.parts) || !sameEnv(a.env, b.env) {
		return false
	}
	for i := range a.parts {
		if a.parts[i] != b.parts[i] {
			return false
		}
	}
	return true
}

func sameEnv(a, b *Env) bool {
	for a != b {
		if a == nil || b == nil || a.key != b.key || a.t != b.t && (a.t == nil || b.t == nil ||
			a.t.Kind != KindObject || b.t.Kind != KindObject || a.t.Class != b.t.Class) {
			return false
		}
		a, b = a.next, b.next
	}
	return true
}

// Force evaluates a type that was put off.
func (c *Checker) Force(t *Type) *Type {
	for t != nil && t.Kind == KindLazy {
		switch {
		case t.done:
			t = t.inner
			continue
		case t.level > 0: // it depends on itself
			c.low = min(c.low, t.level)
			return nil
		}
		t.level = c.enter()
		r := (*Type)(nil)
		if t.at.None() {
			r = c.subst(c.Force(t.inner), t.env)
		} else {
			r = c.typeOf(t.at, t.env)
		}
		t.level = 0
		if !c.leave() {
			return c.Force(r)
		}
		t.inner, t.done = r, true
	}
	return t
}

func lazy(p tables.Place, e *Env) *Type { return &Type{Kind: KindLazy, at: p, env: e} }

// later puts a substitution off, where it may change anything.
func later(t *Type, e *Env) *Type {
	if t == nil || e == nil || t.Kind == KindObject && t.isPlain() {
		return t
	}
	return &Type{Kind: KindLazy, inner: t, env: e}
}

// isPlain tells whether nothing in an object's type depends on type parameters.
func (t *Type) isPlain() bool {
	return t.env == nil && t.Class.Symbol != nil && len(t.Class.Params) == 0
}

// subst puts in what type parameters stand for.
func (c *Checker) subst(t *Type, e *Env) *Type {
	if t == nil || e == nil || !c.step() {
		return t
	}
	defer c.back()
	switch t.Kind {
	case KindLazy:
		return later(t, e)
	case KindParam:
		if r, ok := e.get(t.param); ok {
			return c.Force(r)
		}
	case KindMapped:
		out := *t
		out.env, out.inner = compose(t.env, e, true), later(t.inner, e)
		return &out
	case KindObject, KindStatic, KindFunc, KindOutsideOf:
		if t.Class != nil && t.isPlain() {
			return t
		}
		out := *t
		out.env = compose(t.env, e, t.Kind == KindFunc || t.env == nil || t.Class == nil ||
			t.Class.Symbol == nil)
		return &out
	case KindUnion, KindIntersection, KindTuple:
		parts := make([]*Type, len(t.parts))
		for i, p := range t.parts {
			parts[i] = c.subst(p, e)
		}
		if t.Kind == KindUnion {
			return c.union(parts...)
		}
		return &Type{Kind: t.Kind, parts: parts}
	}
	return t
}

// compose returns what inner says, seen with outer; open adds what outer says of the rest.
func compose(inner, outer *Env, open bool) *Env {
	if inner == nil {
		if open {
			return outer
		}
		return nil
	}
	return &Env{inner.key, later(inner.t, outer), compose(inner.next, outer, open)}
}
