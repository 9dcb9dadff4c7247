package python

import (
	"maps"
	"path"
	"slices"
)

// takeStub gives a module the types that the stub beside it declares, and what only the stub names.
func (m *module) takeStub(stub *module) {
	for _, name := range slices.Sorted(maps.Keys(stub.scope)) {
		theirs, ours := stub.scope[name], m.scope[name]
		switch {
		case ours == nil:
			if theirs.kind != isImport {
				m.scope[name] = theirs
			}
		case ours.fn != nil && theirs.fn != nil:
			ours.fn.takeStub(theirs.fn)
		case ours.class != nil && theirs.class != nil:
			ours.class.takeStub(theirs.class)
		case ours.kind == isVar && theirs.kind == isVar && ours.typ == nil:
			ours.typ = theirs.typ
		}
	}
}

func (c *class) takeStub(stub *class) {
	for _, name := range stub.order {
		theirs, ours := stub.members[name], c.members[name]
		switch {
		case ours == nil:
		case ours.fn != nil && theirs.fn != nil:
			ours.fn.takeStub(theirs.fn)
		case ours.class != nil && theirs.class != nil:
			ours.class.takeStub(theirs.class)
		case ours.fn == nil && ours.class == nil && ours.typ == nil:
			ours.typ = theirs.typ
		}
	}
}

func (fn *function) takeStub(stub *function) {
	if fn.declared == nil && stub.declared != nil {
		fn.result = stub.result
	}
	for i, p := range fn.params {
		if i < len(stub.params) && p.declared == nil && p.name == stub.params[i].name &&
			stub.params[i].declared != nil {
			fn.params[i] = stub.params[i]
		}
	}
}

// takeStubs joins modules with the stubs beside them.
func (a *analyzer) takeStubs(files []*module) {
	for _, stub := range files {
		if path.Ext(stub.path) != ".pyi" {
			continue
		}
		if m := a.lookup(stub, stub.name); m != nil && m != stub && path.Ext(m.path) == ".py" {
			m.takeStub(stub)
		}
	}
}
