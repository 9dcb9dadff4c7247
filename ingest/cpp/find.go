package cpp

import (
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// want says which of the things that share a name are looked for.
type want uint8

const (
	anything want = iota // a value, else a type
	values
	types  // where only a type can stand
	scopes // before ::
)

func (w want) takes(e *entity) bool {
	switch w {
	case values:
		return !e.kind.isType() && e.kind != isNamespace
	case types:
		return e.kind.isType() || e.kind == isUsing
	case scopes:
		return e.kind.isType() || e.kind == isUsing || e.kind == isNamespace
	}
	return e.kind != isNamespace
}

const deepest = 20 // bases, aliases and using declarations that are followed

// outward finds a name, which may be qualified, from a scope outwards; nil if the tree has none.
func (r *resolver) outward(scope *entity, path string, w want) *entity {
	if path == "" {
		return nil
	}
	if strings.HasPrefix(path, "::") {
		return r.inward(nil, path[2:], w)
	}
	first, rest, more := strings.Cut(path, "::")
	now := w
	if more {
		now = scopes
	}
	for depth := 0; depth < 5*deepest; depth++ {
		if e := r.within(scope, first, now, 0); e != nil {
			if !more {
				return e
			}
			return r.inward(e, rest, w)
		}
		if scope == nil {
			return nil
		}
		scope = scope.scope
	}
	return nil
}

// inward finds a qualified name in a scope.
func (r *resolver) inward(scope *entity, path string, w want) *entity {
	for {
		first, rest, more := strings.Cut(path, "::")
		now := w
		if more {
			now = scopes
		}
		e := r.within(scope, first, now, 0)
		if e == nil || !more {
			return e
		}
		if e.kind == isAlias {
			if e = r.follow(&typ{of: e}).of; e == nil {
				return nil
			}
		}
		scope, path = e, rest
	}
}

// within finds a name in one scope, in what it is derived from, and in the namespaces that it uses.
func (r *resolver) within(scope *entity, name string, w want, depth int) *entity {
	if e := r.pick(scope, name, w); e != nil {
		if e.kind == isUsing && depth < deepest {
			return r.used(e, w, depth)
		}
		return e
	}
	if scope == nil && !r.f.cpp || depth > deepest {
		return nil
	}
	if scope != nil && len(scope.shape().bases) == 0 && len(r.a.opened[scope]) == 0 {
		return nil
	}
	return r.lookups.do(step{scope, name, w, depth}, func() *entity {
		return r.inherited(scope, name, w, depth)
	})
}

// inherited finds a name in the bases of a class, or in the namespaces that a scope uses.
func (r *resolver) inherited(scope *entity, name string, w want, depth int) *entity {
	if scope != nil && scope.kind == isClass {
		for _, b := range scope.shape().bases {
			if base := r.follow(b).of; base != nil && base != scope {
				if e := r.within(base, name, w, depth+1); e != nil {
					return e
				}
			}
		}
		return nil
	}
	opened := r.a.opened[scope]
	if scope == nil {
		opened = append(opened[:len(opened):len(opened)], r.usings...)
	}
	const sideways = 4 // so much of the depth a namespace takes that another one uses
	for _, to := range opened {
		if to != scope {
			if e := r.within(to, name, w, depth+sideways); e != nil {
				return e
			}
		}
	}
	return nil
}

// used returns what a using declaration stands for.
func (r *resolver) used(e *entity, w want, depth int) *entity {
	if depth > deepest {
		return nil
	}
	return r.lookups.do(step{e, "", w, depth}, func() *entity { return r.usingTarget(e, w, depth) })
}

func (r *resolver) usingTarget(e *entity, w want, depth int) *entity {
	first, rest, more := strings.Cut(strings.TrimPrefix(e.typ.name, "::"), "::")
	for scope := e.scope; ; scope = scope.scope {
		if to := r.pick(scope, first, scopes); to != nil && to != e && more {
			if to.kind == isUsing {
				to = r.used(to, scopes, depth+1)
			}
			if to == nil {
				return nil
			}
			return r.inward(to, rest, w)
		} else if to != nil && to != e {
			return to
		}
		if scope == nil {
			return nil
		}
	}
}

// pick returns what a name means in one scope. Where several files define it the one that this file
// sees counts, then the nearest; nil if two are equally near.
func (r *resolver) pick(scope *entity, name string, w want) *entity {
	if w == anything {
		if e := r.pick(scope, name, values); e != nil {
			return e
		}
		w = types
	}
	var best *entity
	most, tie := -1, false
	for e := r.a.names.find(nameIn{scope, name}); e != nil; e = e.next {
		if !w.takes(e) {
			continue
		}
		n := r.nearness(e)
		if n < 0 {
			continue
		}
		if !e.has(isOff) || e.file == r.f && r.fn != nil && r.fn.has(isOff) {
			n += inside // before what only other platforms have, unless who asks is of theirs
		}
		switch {
		case best == nil || n > most,
			n == most && best.kind == isVariable && e.kind == isFunction: // static Handler f;
			best, most, tie = e, n, false
		case n == most && e.many && best.many && e.kind == best.kind && e.file != best.file:
			tie = true
		}
	}
	switch {
	case tie:
		return nil
	case best != nil && best.kind == isFunction && best.has(isC) && !best.defined:
		return r.linked(best)
	}
	return best
}

// linked returns which of several definitions a function that is announced will be linked to: the
// one that is nearest to this file and to the announcement. Without one it stays the announcement.
func (r *resolver) linked(announced *entity) *entity {
	best, most := announced, 0
	for e := r.a.names.find(announced.key()); e != nil; e = e.next {
		if e.kind != isFunction || !e.defined || e.inside(e.scope) || e.has(isOff) {
			continue
		}
		switch n := near(r.f.path, e.file.path) + near(announced.file.path, e.file.path); {
		case n > most:
			best, most = e, n
		case n == most:
			best = announced
		}
	}
	return best
}

const (
	beside = 100 // above every distance
	inView = 200
	inside = 300
)

// nearness says how likely this file means an entity of a name, -1 if it cannot.
func (r *resolver) nearness(e *entity) int {
	switch {
	case e.file == r.f:
		return inside
	case r.seen.sees(e.file):
		return inView
	case e.inside(e.scope):
		return -1
	case !e.defined && e.kind == isFunction:
		return -1 // announced where nobody here looks: it comes from elsewhere
	case !e.many:
		return beside
	}
	return min(near(r.f.path, e.file.path), beside-1)
}

// typed returns the entity that the name of a type stands for, nil if it is not in the tree.
func (r *resolver) typed(x *typ) *entity {
	switch {
	case x.of != nil:
		return x.of
	case x.own > 0:
		return x.file.decls[x.own-1].entity
	case x.basic || x.name == "":
		return nil
	}
	if e, ok := r.types[x]; ok {
		return e
	}
	if x.file == nil {
		if l := r.localNamed(x.name); l != nil {
			return l.is
		}
	}
	r.types[x] = nil // in case it leads to itself
	// That misses the types that bind makes, which are new each time.
	e := r.lookups.do(step{x.around(), x.name, types, outwards}, func() *entity {
		return r.outward(x.around(), x.name, types)
	})
	r.types[x] = e
	return e
}

// followed is a type behind its typedefs.
type followed struct {
	of    *entity // class or enum of the tree, else nil
	name  string  // what it is called otherwise
	args  []*typ
	fn    *typ // it is a function or a pointer to one
	ptr   int
	basic bool
	con   bool
}

func (r *resolver) follow(x *typ) followed {
	var out followed
	for depth := 0; x != nil && depth < deepest; depth++ {
		out.ptr += int(x.ptr)
		out.con = out.con || x.con
		if x.fn != nil {
			out.fn = x.fn
			return out
		}
		e := r.typed(x)
		if e == nil {
			out.name, out.args, out.basic = x.name, x.args, x.basic
			return r.outsider(x, out)
		}
		if e.kind != isAlias {
			out.of, out.name, out.args = e, e.name, x.args
			return out
		}
		x = bind(e.typ, e.shape().templates, x.args)
	}
	return out
}

// bind puts the arguments of a template in place of its parameters.
func bind(x *typ, names []string, args []*typ) *typ {
	if x == nil || len(names) == 0 || len(args) == 0 {
		return x
	}
	return bindDeep(x, names, args, 0)
}

func bindDeep(x *typ, names []string, args []*typ, depth int) *typ {
	if depth > deepest || x.of != nil || x.own > 0 {
		return x
	}
	if x.fn != nil {
		if fn := bindDeep(x.fn, names, args, depth+1); fn != x.fn {
			c := *x
			c.fn = fn
			return &c
		}
		return x
	}
	for i, n := range names {
		if n != "" && n == x.name && i < len(args) && args[i] != nil {
			c := *args[i]
			c.ptr += x.ptr
			return &c
		}
	}
	for i, a := range x.args {
		if b := bindDeep(a, names, args, depth+1); b != a {
			c := *x
			c.args = append([]*typ(nil), x.args...)
			c.args[i] = b
			for j := i + 1; j < len(c.args); j++ {
				c.args[j] = bindDeep(c.args[j], names, args, depth+1)
			}
			return &c
		}
	}
	return x
}

// refer adds a use of a definition.
func (r *resolver) refer(e *entity, at int) {
	if e == nil || e.kind == isNamespace || e.kind == isUsing {
		return
	}
	t := referenceTo(e)
	r.out.Edge(r.from, t, r.symbol(e), lang.ByType, at)
}
