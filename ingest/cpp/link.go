package cpp

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// New returns the analyzer for C and C++.
func New(base lang.Base) lang.Analyzer {
	return &analyzer{base: base, root: rootKey(base.Repo), byIndex: map[int]*file{},
		names: newIndex[*entity](), macros: newIndex[*macro](), opened: map[*entity][]*entity{},
		given: givenMacros(base.Defines)}
}

// Link implements lang.Analyzer.
func (a *analyzer) Link(ctx context.Context) error {
	for _, f := range a.byIndex {
		a.files = append(a.files, f)
	}
	slices.SortFunc(a.files, func(x, y *file) int { return cmp.Compare(x.path, y.path) })
	a.includes = newSearcher(a.files, a.base.Includes)
	for i, f := range a.files {
		f.place = int32(i)
		for n := range f.includes {
			x := &f.includes[n]
			if x.file = a.includes.find(f, x); x.file != nil && x.file.includer == nil {
				x.file.includer = f
			}
		}
	}
	a.languages()
	if err := a.preprocess(ctx); err != nil {
		return err
	}
	for _, step := range []func(*file){a.enterScopes, a.enterScopes, a.enterAliases,
		a.enterDefinitions, a.enterRest} {
		if err := ctx.Err(); err != nil {
			return err
		}
		for _, f := range a.files {
			step(f)
		}
	}
	return ctx.Err()
}

// languages tells headers that only C++ includes from those of C: names in the others have no more
// identity than C gives them.
func (a *analyzer) languages() {
	reached := func(cpp bool) []bool {
		out := make([]bool, len(a.files))
		for _, f := range a.files {
			if !f.header && f.cpp == cpp && !out[f.place] {
				reach(f, out)
			}
		}
		return out
	}
	inC, inCpp := reached(false), reached(true)
	for i, f := range a.files {
		if f.cpp || f.header && inCpp[i] && !inC[i] {
			f.cpp = true
			continue
		}
		for n := range f.decls {
			d := &f.decls[n]
			d.traits |= isC
			if d.kind == isFunction {
				d.more = nil // parameters tell nothing apart
			}
		}
	}
}

// reach marks a file and what it includes.
func reach(f *file, marked []bool) {
	marked[f.place] = true
	for todo := []*file{f}; len(todo) > 0; {
		f, todo = todo[len(todo)-1], todo[:len(todo)-1]
		for i := range f.includes {
			if x := f.includes[i].file; x != nil && !marked[x.place] {
				marked[x.place] = true
				todo = append(todo, x)
			}
		}
	}
}

// enterScopes enters namespaces and types with their members' scopes. It is called twice, for what
// is defined outside of the class that declares it.
func (a *analyzer) enterScopes(f *file) {
	for i := range f.decls {
		d := &f.decls[i]
		if d.entity != nil || d.outer > 0 && f.decls[d.outer-1].entity == nil {
			continue
		}
		switch {
		case d.kind == isNamespace:
			a.enterNamespace(f, d)
		case (d.kind == isClass || d.kind == isEnum) && d.has(hasBody):
			if scope, ok := a.scopeOf(f, d); ok {
				a.define(f, d, scope)
			}
		}
	}
}

func (a *analyzer) enterNamespace(f *file, d *declaration) {
	scope := f.outer(d)
	for e := a.names.find(nameIn{scope, d.name}); e != nil; e = e.next {
		if e.kind == isNamespace && (d.name != "" || e.file == f) {
			d.entity = e
			return
		}
	}
	e := a.enter(f, d, scope)
	if d.has(isScoped) || d.name == "" {
		a.opened[scope] = append(a.opened[scope], e)
	}
}

// outer returns the scope that a declaration stands in.
func (f *file) outer(d *declaration) *entity { return f.scope(d.outer) }

// scope returns what the declaration of a number declares, nil for 0.
func (f *file) scope(number int32) *entity {
	if number == 0 {
		return nil
	}
	return f.decls[number-1].entity
}

// enter adds an entity to its scope; the first one of a name stays in front.
func (a *analyzer) enter(f *file, d *declaration, scope *entity) *entity {
	e := &entity{declaration: d, file: f, scope: scope, defined: d.has(hasBody), typed: d}
	if first := a.names.find(e.key()); first != nil {
		e.next, first.next = first.next, e
	} else {
		a.names.add(e)
	}
	d.entity = e
	return e
}

// scopeOf returns the scope that a declaration belongs to, false if what qualifies it is not known.
func (a *analyzer) scopeOf(f *file, d *declaration) (*entity, bool) {
	scope := f.outer(d)
	if d.has(isC) && d.kind.isType() && !d.has(isNameless) {
		return nil, true // a struct of C is no scope
	}
	for d.has(isFriend) && scope != nil && scope.kind == isClass {
		scope = scope.scope
	}
	qual := d.shape().qual
	if qual == "" {
		return scope, true
	}
	at := a.search(f, scope, qual)
	return at, at != nil
}

// search finds the class or namespace of a qualified name, from a scope outwards.
func (a *analyzer) search(f *file, scope *entity, path string) *entity {
	first, rest, more := strings.Cut(strings.TrimPrefix(path, "::"), "::")
	for {
		if e := a.nested(f, scope, first); e != nil {
			for more && e != nil {
				first, rest, more = strings.Cut(rest, "::")
				e = a.nested(f, e, first)
			}
			return e
		}
		if scope == nil {
			return nil
		}
		scope = scope.scope
	}
}

// nested finds a class or namespace in a scope: of several the nearest.
func (a *analyzer) nested(f *file, scope *entity, name string) *entity {
	return a.nestedAt(&guard{}, f, scope, name, 0)
}

func (a *analyzer) nestedAt(g *guard, f *file, scope *entity, name string, depth int) *entity {
	const deepest = 5
	var best *entity
	most := -1
	for e := a.names.find(nameIn{scope, name}); e != nil; e = e.next {
		if e.kind == isNamespace || e.kind == isClass || e.kind == isEnum {
			if n := nearTo(f, e.file); n > most {
				best, most = e, n
			}
		}
	}
	opened := a.opened[scope]
	if best != nil || depth == deepest || len(opened) == 0 {
		return best
	}
	return g.do(step{at: scope, depth: depth}, func() *entity {
		for _, o := range opened {
			if best == nil && o != scope {
				best = a.nestedAt(g, f, o, name, depth+1)
			}
		}
		return best
	})
}

// nearTo says how near a file is to another one.
func nearTo(f, other *file) int {
	if f == other {
		return 1 << 20
	}
	return near(f.path, other.path)
}

// sort of names that can stand for the same thing.
func (k kind) group() kind {
	switch k {
	case isEnum, isAlias:
		return isClass
	case isEnumerator:
		return isVariable
	}
	return k
}

// inside tells whether a name is known in its file only.
func (d *declaration) inside(scope *entity) bool {
	return d.has(isStatic) && (scope == nil || scope.kind == isNamespace)
}

// define enters a definition. Where several files define a name it has an entity for each.
func (a *analyzer) define(f *file, d *declaration, scope *entity) {
	var others []*entity
	for e := a.names.find(nameIn{scope, d.name}); e != nil; e = e.next {
		if e.kind.group() != d.kind.group() || !a.same(e, d) {
			continue
		}
		if e.file == f {
			if e.has(isOff) && !d.has(isOff) { // the one of the reference platform says what it is
				e.declaration, e.typed = d, d
			}
			d.entity = e
			return
		}
		if !e.inside(scope) && !d.inside(scope) {
			others = append(others, e)
		}
	}
	e := a.enter(f, d, scope)
	for _, other := range others { // the other platforms' does not count
		other.many = other.many || other.has(isOff) || !e.has(isOff)
		e.many = e.many || e.has(isOff) || !other.has(isOff)
	}
}

// same tells whether two declarations of a name mean one thing: overloads do not.
func (a *analyzer) same(e *entity, d *declaration) bool {
	if d.kind != isFunction || e.has(isC) || d.has(isC) {
		return true
	}
	return signature(e.declaration) == signature(d)
}

// enterAliases enters typedefs; typedef struct a a; names what is there already.
func (a *analyzer) enterAliases(f *file) {
	for i := range f.decls {
		d := &f.decls[i]
		if d.kind != isAlias || d.entity != nil {
			continue
		}
		scope := f.outer(d)
		if _, target := cut(d.typ.name); target == d.name && d.typ.ptr == 0 {
			if e := a.nested(f, scope, d.name); e != nil && e.scope == scope {
				d.entity = e
				continue
			}
		}
		d.traits |= hasBody
		a.define(f, d, scope)
	}
}

// enterDefinitions enters functions with a body, variables, enumerators and using declarations.
func (a *analyzer) enterDefinitions(f *file) {
	for i := range f.decls {
		d := &f.decls[i]
		if d.entity != nil {
			continue
		}
		switch {
		case d.kind == isUsing:
			a.enterUsing(f, d)
		case d.kind == isEnumerator:
			scope := f.outer(d)
			if scope != nil && !scope.has(isScoped) {
				scope = scope.scope
			}
			if d.has(isC) {
				scope = nil
			}
			a.define(f, d, scope)
		case d.has(hasBody) && (d.kind == isFunction || d.kind == isVariable):
			scope, ok := a.scopeOf(f, d)
			if !ok {
				scope = a.unknownClass(f, d)
			}
			a.define(f, d, scope)
		}
	}
}

// unknownClass enters the class that a method names, which nothing in the tree defines.
func (a *analyzer) unknownClass(f *file, d *declaration) *entity {
	scope := f.outer(d)
	for part := range strings.SplitSeq(d.shape().qual, "::") {
		e := a.nested(f, scope, part)
		if e == nil {
			e = a.enter(f, &declaration{name: part, kind: isClass, traits: isOff}, scope)
		}
		scope = e
	}
	return scope
}

func (a *analyzer) enterUsing(f *file, d *declaration) {
	scope := f.outer(d)
	switch {
	case d.name != "":
		a.enter(f, d, scope)
	case scope == nil:
		f.usings = append(f.usings, d.typ)
	default:
		if to := a.search(f, scope, d.typ.name); to != nil && to != scope {
			a.opened[scope] = append(a.opened[scope], to)
		}
	}
}

// enterRest enters declarations without a definition, and joins them with it.
func (a *analyzer) enterRest(f *file) {
	for i := range f.decls {
		d := &f.decls[i]
		if d.entity != nil || d.kind == isUsing || d.outer > 0 && f.outer(d) == nil {
			continue
		}
		scope, ok := a.scopeOf(f, d)
		if !ok {
			continue
		}
		if e := a.defined(f, d, scope); e != nil {
			d.entity = e
			if d.kind == isFunction && len(d.shape().params) >= len(e.typed.shape().params) &&
				e.typed == e.declaration {
				e.typed = d
			}
			continue
		}
		a.enter(f, d, scope)
	}
}

// defined finds what a declaration announces.
func (a *analyzer) defined(f *file, d *declaration, scope *entity) *entity {
	var exact, similar *entity
	like := 0
	for e := a.names.find(nameIn{scope, d.name}); e != nil; e = e.next {
		if e.kind.group() != d.kind.group() ||
			(e.inside(scope) || d.inside(scope)) && e.file != f {
			continue
		}
		switch {
		case e.many && e.file != f:
			continue
		case a.same(e, d):
			if exact == nil || e.file == f {
				exact = e
			}
		case e.defined && !(e.file == f && e.outer == d.outer && d.has(isMember)) &&
			len(e.shape().params) == len(d.shape().params) && e.typed == e.declaration:
			similar = e
			like++
		}
	}
	if exact == nil && like == 1 { // the same type may have several names; members of a class differ
		return similar
	}
	return exact
}
