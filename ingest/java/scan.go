package java

import (
	"context"
	"path"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// file is what the first pass keeps of a file.
type file struct {
	path    string
	test    bool
	pkg     string // dotted name of the package
	unit    *lang.Unit
	sym     *lang.Symbol // of the package
	imports []*imported
	classes []*class
}

// imported is an import of a file.
type imported struct {
	name    string // dotted, without the star
	static  bool
	all     bool
	class   *class // the type, or the one that has the static member; nil for a package
	foreign bool   // a package of which nothing is known
}

// last returns the last part of a dotted name.
func last(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

// front returns a dotted name without its last part.
func front(name string) string { return name[:max(strings.LastIndexByte(name, '.'), 0)] }

// isTest tells whether a file holds tests, by the directories and names that build tools look for.
func isTest(p string) bool {
	base := strings.TrimSuffix(path.Base(p), ".java")
	return strings.Contains("/"+p, "/test/") || strings.Contains("/"+p, "/tests/") ||
		strings.Contains("/"+p, "/androidTest/") || strings.HasSuffix(base, "Test") ||
		strings.HasSuffix(base, "Tests") || strings.HasSuffix(base, "TestCase")
}

// Scan implements lang.Analyzer.
func (a *analyzer) Scan(ctx context.Context, p *lang.Parser, f *lang.File) (lang.Result, error) {
	t, err := p.Parse(ctx, lang.Java, f.Src)
	if err != nil {
		return lang.Result{}, err
	}
	s := &file{path: f.Path, test: isTest(f.Path), unit: a.base.UnitOf(graph.ManagerMaven, f.Dir())}
	r, implicit := reader{t: t, f: s}, compact(t)
	for c := range t.Kids(lang.Root) {
		switch t.Kind(c) {
		case lang.KPackageDeclaration:
			s.pkg = dotted(t, t.Last(c))
		case lang.KImportDeclaration:
			s.imports = append(s.imports, readImport(t, c))
		default:
			if declares(t.Kind(c)) && !implicit {
				s.classes = append(s.classes, r.class(c, nil))
			}
		}
	}
	if implicit {
		s.classes = []*class{r.implicitClass()}
	}
	a.mu.Lock()
	a.files[f.Index] = s
	a.mu.Unlock()
	return t.Result(), nil
}

func readImport(t *lang.Tree, c int) *imported {
	imp := &imported{all: t.ChildOf(c, lang.KAsterisk) != 0}
	for x := range t.Kids(c) {
		if k := t.Kind(x); k == lang.KIdentifier || k == lang.KScopedIdentifier {
			imp.name = dotted(t, x)
			words := strings.Fields(string(t.Slice(t.Start(c), t.Start(x))))
			imp.static = len(words) > 1 && words[1] == "static"
		}
	}
	return imp
}

// declares tells whether a node of a kind declares a type.
func declares(k lang.Kind) bool {
	switch k {
	case lang.KClassDeclaration, lang.KInterfaceDeclaration, lang.KEnumDeclaration,
		lang.KRecordDeclaration, lang.KAnnotationTypeDeclaration:
		return true
	}
	return false
}

// reader reads the declarations of types.
type reader struct {
	t *lang.Tree
	f *file
}

// class reads the declaration of a type with all its members.
func (r reader) class(i int, outer *class) *class {
	t := r.t
	name := t.Child(i, lang.FName)
	c := newClass(t.Text(name), outer, r.f)
	c.at, c.mods = t.Start(name), modifiers(t, i)
	if outer != nil && outer.kind == graph.Interface {
		c.mods |= isPublic | isStatic
	}
	switch t.Kind(i) {
	case lang.KInterfaceDeclaration, lang.KAnnotationTypeDeclaration:
		c.kind = graph.Interface
	case lang.KEnumDeclaration:
		c.kind = graph.Enum
	}
	c.params = r.params(t.Child(i, lang.FTypeParameters))
	for x := range t.Kids(i) {
		switch t.Kind(x) {
		case lang.KSuperclass:
			c.above, c.extends = append([]*spec{readType(t, t.Last(x))}, c.above...), true
		case lang.KSuperInterfaces, lang.KExtendsInterfaces:
			for b := range t.Kids(t.ChildOf(x, lang.KTypeList)) {
				if t.Kind(b) != lang.KComment {
					c.above = append(c.above, readType(t, b))
				}
			}
		}
	}
	if t.Kind(i) == lang.KRecordDeclaration {
		r.components(t.Child(i, lang.FParameters), c)
	}
	if c.kind == graph.Enum {
		r.enumMethods(c)
	}
	r.members(t.Child(i, lang.FBody), c)
	if t.Kind(i) == lang.KRecordDeclaration {
		r.completeRecord(c)
	}
	r.lombok(i, c)
	r.springData(c)
	c.number()
	return c
}

// compact reports whether a file has methods outside any class, as Java 25 allows.
func compact(t *lang.Tree) bool {
	return t.ChildOf(lang.Root, lang.KMethodDeclaration) != 0 && t.Errors() == 0
}

// implicitClass reads a compact file as the body of a class that is named after the file.
func (r reader) implicitClass() *class {
	c := newClass(strings.TrimSuffix(path.Base(r.f.path), ".java"), nil, r.f)
	r.members(lang.Root, c)
	c.number()
	return c
}

// enumMethods adds what every enum has.
func (r reader) enumMethods(c *class) {
	own := &spec{form: fClass, name: c.name}
	const flags = isPublic | isStatic | isImplicit
	c.add(&method{name: "values", class: c, mods: flags, specs: []*spec{arrayOf(own, 1)}})
	c.add(&method{name: "valueOf", class: c, mods: flags,
		specs: []*spec{{form: fClass, name: "java.lang.String"}, own}})
}

// params reads type parameters.
func (r reader) params(list int) []*param {
	if list == 0 {
		return nil
	}
	var out []*param
	for x := range r.t.Kids(list) {
		if r.t.Kind(x) != lang.KTypeParameter {
			continue
		}
		p := &param{name: r.t.Text(r.t.ChildOf(x, lang.KTypeIdentifier))}
		if b := r.t.ChildOf(x, lang.KTypeBound); b != 0 {
			for s := range r.t.Kids(b) {
				if r.t.Kind(s) != lang.KComment {
					p.specs = append(p.specs, readType(r.t, s))
				}
			}
		}
		out = append(out, p)
	}
	return out
}

// components reads what a record holds: a field and a method of that name for each.
func (r reader) components(list int, c *class) {
	c.record = append([]*spec{}, r.arguments(list, &method{})...) // not nil: it is a record
	for x := range r.t.Kids(list) {
		n := nameOf(r.t, x)
		if n == 0 {
			continue
		}
		s := c.record[len(c.fields)]
		f := &field{name: r.t.Text(n), class: c, at: r.t.Start(n), mods: isPrivate, spec: s}
		c.fields[f.name] = f
	}
}

// completeRecord adds the accessors and the constructor that nobody has written.
func (r reader) completeRecord(c *class) {
	for _, f := range c.fields {
		written := false
		for _, m := range c.methods[f.name] {
			written = written || len(m.specs) == 1
		}
		if !written {
			c.add(&method{name: f.name, class: c, at: f.at, mods: isPublic | isImplicit,
				specs: []*spec{f.spec}})
		}
	}
	for _, m := range c.methods[constructor] {
		if len(m.specs) == len(c.record)+1 {
			return
		}
	}
	c.add(&method{name: constructor, class: c, at: c.at, mods: isPublic | isImplicit,
		specs: append(append([]*spec{}, c.record...), voidSpec)})
}

// members reads the body of a type.
func (r reader) members(body int, c *class) {
	t := r.t
	for x := range t.Kids(body) {
		switch k := t.Kind(x); k {
		case lang.KFieldDeclaration, lang.KConstantDeclaration, lang.KLocalVariableDeclaration:
			r.fields(x, c)
		case lang.KEnumConstant:
			n := t.Child(x, lang.FName)
			c.fields[t.Text(n)] = &field{name: t.Text(n), class: c, at: t.Start(n),
				mods: isPublic | isStatic, spec: &spec{form: fClass, name: c.name}}
		case lang.KMethodDeclaration, lang.KConstructorDeclaration, lang.KCompactConstructorDeclaration,
			lang.KAnnotationTypeElementDeclaration:
			c.add(r.method(x, c))
		case lang.KEnumBodyDeclarations, lang.KError:
			r.members(x, c)
		default:
			if declares(k) {
				inner := r.class(x, c)
				c.nested[inner.name] = inner
			}
		}
	}
}

func (r reader) fields(x int, c *class) {
	t := r.t
	typ, m := readType(t, t.Child(x, lang.FType)), modifiers(t, x)
	if c.kind == graph.Interface {
		m |= isPublic | isStatic
	}
	for d := range t.Kids(x) {
		if t.Kind(d) == lang.KVariableDeclarator {
			n := t.Child(d, lang.FName)
			c.fields[t.Text(n)] = &field{name: t.Text(n), class: c, at: t.Start(n), mods: m,
				spec: arrayOf(typ, dimensions(t, d))}
		}
	}
}

// method reads a method or constructor; one that is compact has the arguments of its record.
func (r reader) method(x int, c *class) *method {
	t := r.t
	n := t.Child(x, lang.FName)
	m := &method{name: t.Text(n), class: c, at: t.Start(n), mods: modifiers(t, x),
		params: r.params(t.Child(x, lang.FTypeParameters))}
	result := voidSpec
	switch t.Kind(x) {
	case lang.KConstructorDeclaration, lang.KCompactConstructorDeclaration:
		m.name = constructor
	default:
		result = arrayOf(readType(t, t.Child(x, lang.FType)), dimensions(t, x))
	}
	if t.Kind(x) == lang.KCompactConstructorDeclaration {
		m.specs = append(m.specs, c.record...)
	} else {
		m.specs = r.arguments(t.Child(x, lang.FParameters), m)
	}
	m.specs = append(m.specs, result)
	if c.kind == graph.Interface {
		if m.mods&isPrivate == 0 {
			m.mods |= isPublic
		}
		if t.Child(x, lang.FBody) == 0 {
			m.mods |= isAbstract
		}
	}
	return m
}

// arguments reads the types of a method's arguments.
func (r reader) arguments(list int, m *method) []*spec {
	if list == 0 {
		return nil
	}
	var out []*spec
	for x := range r.t.Kids(list) {
		switch r.t.Kind(x) {
		case lang.KFormalParameter:
			out = append(out, arrayOf(readType(r.t, r.t.Child(x, lang.FType)), dimensions(r.t, x)))
		case lang.KSpreadParameter:
			m.mods |= isVariable
			out = append(out, arrayOf(readType(r.t, spreadNode(r.t, x)), 1))
		}
	}
	return out
}

// spreadNode returns the place of T in T... x, 0 if there is none.
func spreadNode(t *lang.Tree, x int) int {
	for c := range t.Kids(x) {
		if isType(t.Kind(c)) {
			return c
		}
	}
	return 0
}

// nameOf returns the name of an argument, 0 if it has none.
func nameOf(t *lang.Tree, x int) int {
	switch t.Kind(x) {
	case lang.KFormalParameter:
		return t.Child(x, lang.FName)
	case lang.KSpreadParameter:
		return t.Child(t.ChildOf(x, lang.KVariableDeclarator), lang.FName)
	}
	return 0
}
