package golang

import "slices"

// markSimilar links the methods of a type to those of an interface that it implements for some type
// arguments, or if types of dependencies with the same name are aliases of each other.
func markSimilar(n, i *goNamed) {
	m := matcher{bound: map[string]*goType{}}
	names := make([]string, 0, len(i.set))
	for name := range i.set {
		if have := n.set[name]; have == nil || !visibleAs(have, i.set[name]) {
			return
		}
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		if !m.match(n.set[name].typ, i.set[name].typ) {
			return
		}
	}
	for _, name := range names {
		have, want := n.set[name].declared(), i.set[name]
		if have.sym != nil && want.sym != nil && have.sym != want.sym &&
			!slices.Contains(have.similar, want.sym) {
			have.similar = append(have.similar, want.sym)
		}
	}
}

// matcher compares the types of a method with those that an interface wants.
type matcher struct {
	bound map[string]*goType // the interface's type parameters
	steps int
}

func (m *matcher) match(have, want *goType) bool {
	const mostSteps = 4096 // aliases can make a few lines stand for more than that
	if m.steps++; have == nil || want == nil || m.steps > mostSteps {
		return have == want
	}
	have, want = unalias(have), unalias(want)
	switch {
	case have.kind == tParam:
		return true
	case want.kind == tParam:
		if first := m.bound[want.name]; first != nil {
			return m.match(have, first)
		}
		m.bound[want.name] = have
		return true
	case have.kind == tExternal || want.kind == tExternal:
		return typeName(have) == typeName(want)
	}
	return have.kind == want.kind && have.named == want.named && have.variadic == want.variadic &&
		(have.kind != tBasic || have.name == want.name) && len(have.fields) == len(want.fields) &&
		m.match(have.key, want.key) && m.match(have.elem, want.elem) &&
		slices.EqualFunc(have.args, want.args, m.match) &&
		slices.EqualFunc(have.results, want.results, m.match)
}

func typeName(t *goType) string {
	if t.kind == tNamed {
		return t.named.name
	}
	return t.name
}
