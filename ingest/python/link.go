package python

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Link implements lang.Analyzer.
func (a *analyzer) Link(ctx context.Context) error {
	files := a.sortedModules()
	for _, m := range files {
		a.byFile[m.path] = m
	}
	for _, m := range files {
		a.nameModule(m)
	}
	for _, m := range files {
		m.declare()
	}
	a.takeStubs(files)
	v := a.evaluator()
	for _, m := range files {
		for _, x := range m.inOrder {
			if c, ok := x.(*class); ok {
				v.ancestors(c)
			}
		}
	}
	for _, m := range files {
		for _, e := range m.exprs() {
			v.settle(e)
		}
	}
	for _, m := range files {
		drop(m.exprs()...)
	}
	return ctx.Err()
}

// exprs returns the exprs of the tables, in the order of the file.
func (m *module) exprs() []*expr {
	var out []*expr
	for _, x := range m.inOrder {
		switch x := x.(type) {
		case *function:
			for _, p := range x.params {
				out = append(out, p.declared, p.value, p.fallback)
			}
			out = append(out, x.declared, x.result, x.decorated)
		case *class:
			out = append(out, x.meta)
			for _, name := range x.order {
				out = append(out, x.members[name].typ, x.members[name].value)
			}
		case *object:
			out = append(out, x.typ, x.value, x.alias)
		}
	}
	return out
}

// sortedModules returns the modules by path, sources before stubs.
func (a *analyzer) sortedModules() []*module {
	out := make([]*module, 0, len(a.modules))
	for _, m := range a.modules {
		out = append(out, m)
	}
	slices.SortFunc(out, func(x, y *module) int {
		return cmp.Or(cmp.Compare(path.Ext(x.path), path.Ext(y.path)), cmp.Compare(x.path, y.path))
	})
	return out
}

// nameModule gives a module its name: its path below the directory that is searched for imports.
func (a *analyzer) nameModule(m *module) {
	u := a.base.UnitOf(graph.ManagerPython, dirOf(m.path))
	rel := strings.TrimPrefix(strings.TrimPrefix(m.path, u.Dir), "/")
	prefix := u.Dir
	if a.byFile[path.Join(u.Dir, "src/__init__.py")] == nil && strings.HasPrefix(rel, "src/") {
		rel, prefix = strings.TrimPrefix(rel, "src/"), path.Join(u.Dir, "src")
	}
	rel = strings.TrimSuffix(rel, path.Ext(rel))
	if a.byFile["__init__.py"] != nil { // the root itself is a package
		rel = path.Join(a.base.Root, prefix, rel)
	}
	m.name = moduleName(rel)
	if m.name == "" {
		m.name = moduleName(path.Base(a.base.Root))
	}
	m.unit = u.Dir
	a.findRoots(m)
	ext := path.Ext(m.path)
	importable := ext == ".py" || ext == ".pyi"
	if importable {
		a.byName[m.name] = append(a.byName[m.name], m)
		a.nameDirs(m)
	} else if a.below([]string{""}, strings.TrimSuffix(m.path, ext)) != nil {
		m.name += "-" + cmp.Or(strings.TrimPrefix(ext, "."), "script") // a module has the plain name
	}
	m.sym = lang.NewSymbol(graph.Symbol{Manager: graph.ManagerPython, Package: u.Package,
		Descriptors: []graph.Descriptor{{Kind: graph.NamespaceDesc, Name: m.name}}}.String())
	if chain := a.chainName(m); chain != m.name && importable {
		if _, twice := a.byChain[chain]; twice {
			a.byChain[chain] = nil
		} else {
			a.byChain[chain] = m
		}
	}
}

func dirOf(p string) string {
	if d := path.Dir(p); d != "." {
		return d
	}
	return ""
}

func moduleName(rel string) string {
	rel = strings.TrimSuffix(strings.TrimSuffix(rel, "__init__"), "/")
	return strings.ReplaceAll(rel, "/", ".")
}

// chainName returns the name that a module has below the last directory without __init__.
func (a *analyzer) chainName(m *module) string {
	dir := dirOf(m.path)
	top := dir
	for top != "" && a.byFile[top+"/__init__.py"] != nil {
		top = dirOf(top)
	}
	rel := strings.TrimPrefix(strings.TrimPrefix(m.path, top), "/")
	return moduleName(strings.TrimSuffix(rel, path.Ext(rel)))
}

// declare gives the definitions of a module their symbols; what holds others comes before them.
func (m *module) declare() {
	inner := map[innerName]int{}
	for _, x := range m.inOrder {
		if fn, ok := x.(*function); ok && fn.class == nil {
			inner[innerName{fn.around(), fn.name}]++
		}
	}
	for _, x := range m.inOrder {
		switch x := x.(type) {
		case *function:
			if x.name == "lambda" { // it belongs to the definition around it
				continue
			}
			parent := m.parent(x.outer)
			if c := x.around(); c != nil && x.class == nil && c.members[x.name] == nil &&
				inner[innerName{c, x.name}] == 1 {
				parent = c.sym // scip-python names it so, also where others have the same name
			}
			x.sym = lang.Child(parent, graph.MethodDesc, x.name)
		case *class:
			x.sym = lang.Child(m.parent(x.outer), graph.TypeDesc, x.name)
		case *object:
			switch x.kind {
			case isFunc:
				x.sym = x.fn.sym
			case isClass:
				x.sym = x.class.sym
			case isVar:
				x.sym = lang.Child(m.sym, graph.TermDesc, x.name)
				x.alias = &expr{op: opType, x: x.value}
			}
		}
	}
	for _, x := range m.inOrder {
		if c, ok := x.(*class); ok {
			c.declare()
		}
	}
}

// innerName is a name of functions inside of a class's methods.
type innerName struct {
	class *class
	name  string
}

// around returns the class that a function stands in, at any depth.
func (fn *function) around() *class {
	for outer := fn.outer; outer != nil; {
		switch x := outer.(type) {
		case *class:
			return x
		case *function:
			outer = x.outer
		}
	}
	return nil
}

func (m *module) parent(outer any) *lang.Symbol {
	switch x := outer.(type) {
	case *function:
		return x.sym
	case *class:
		return x.sym
	}
	return m.sym
}

func (c *class) declare() {
	for _, name := range c.order {
		switch m := c.members[name]; {
		case m.class != nil:
			m.sym = m.class.sym
		case m.fn != nil:
			m.sym = m.fn.sym
		default:
			m.sym = lang.Child(c.sym, graph.TermDesc, name)
		}
	}
}

// find returns the module that an import names; full is its absolute name.
func (a *analyzer) find(from *module, ref importRef) (m *module, full string) {
	full = ref.module
	if ref.level > 0 {
		parts := strings.Split(from.name, ".")
		drop := ref.level
		if from.isPackage {
			drop--
		}
		if drop >= len(parts) && !(drop == len(parts) && from.isPackage) {
			if drop > len(parts) {
				return nil, full
			}
		}
		full = strings.Join(parts[:max(len(parts)-drop, 0)], ".")
		if ref.module != "" {
			full = strings.TrimPrefix(full+"."+ref.module, ".")
		}
		return a.lookup(from, full), full
	}
	return a.findAbsolute(from, full), full
}
