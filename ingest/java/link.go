package java

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// analyzer is the analyzer for Java.
type analyzer struct {
	base lang.Base

	mu    sync.Mutex // guards files while scanning
	files map[int]*file

	classes  map[string][]*class // of the tree's top level, by dotted name
	packages map[string][]*file  // of the tree, and all that begin their names
	foreign  map[string]bool     // types from outside that some file imports by name
	outside  library

	importing bool // Link is at its first step: supertypes are not to be looked up yet
}

// New returns the analyzer for Java.
func New(base lang.Base) lang.Analyzer {
	a := &analyzer{base: base, files: map[int]*file{}, classes: map[string][]*class{},
		packages: map[string][]*file{}, foreign: map[string]bool{}}
	a.outside = library{own: a.binary, classes: map[string]*class{}}
	return a
}

// Link implements lang.Analyzer.
func (a *analyzer) Link(ctx context.Context) error {
	files := make([]*file, 0, len(a.files))
	for _, f := range a.files {
		files = append(files, f)
	}
	slices.SortFunc(files, func(x, y *file) int { return cmp.Compare(x.path, y.path) })
	for _, f := range files {
		a.enter(f)
	}
	steps := []func(*file){a.linkImports, a.completeImports, a.linkTypes, a.linkMembers}
	for i, step := range steps {
		a.importing = i == 0
		if err := ctx.Err(); err != nil {
			return err
		}
		for _, f := range files {
			step(f)
		}
	}
	return nil
}

// enter gives the types of a file their symbols.
func (a *analyzer) enter(f *file) {
	ds := namespaces(f.pkg)
	if len(ds) == 0 {
		ds = []graph.Descriptor{{Kind: graph.NamespaceDesc, Name: "."}}
	}
	s := graph.Symbol{Manager: graph.ManagerMaven, Package: f.unit.Package, Descriptors: ds}
	f.sym = lang.NewSymbol(s.String())
	head := f.sym.Key
	if f.pkg == "" {
		head = strings.TrimSuffix(head, "`.`/")
	}
	for _, c := range f.classes {
		c.sym = lang.NewSymbol(head + lang.Child(&lang.Symbol{}, graph.TypeDesc, c.name).Key)
		a.enterInner(c)
		full := qualify(f.pkg, c.name)
		a.classes[full] = append(a.classes[full], c)
	}
	a.packages[f.pkg] = append(a.packages[f.pkg], f)
	for p := front(f.pkg); p != ""; p = front(p) {
		if !a.hasPackage(p) {
			a.packages[p] = nil
		}
	}
}

// hasPackage tells whether the tree has a package, or one whose name begins with it.
func (a *analyzer) hasPackage(name string) bool {
	_, ok := a.packages[name]
	return ok
}

func qualify(pkg, name string) string {
	if pkg == "" {
		return name
	}
	return pkg + "." + name
}

func (a *analyzer) enterInner(c *class) {
	for name, inner := range c.nested {
		inner.sym = lang.Child(c.sym, graph.TypeDesc, name)
		a.enterInner(inner)
	}
}

// binary returns the tree's class of a binary name, nil if there is none.
func (a *analyzer) binary(name string) *class {
	top, inner, _ := strings.Cut(strings.ReplaceAll(name, "/", "."), "$")
	if !a.hasPackage(front(top)) {
		return nil
	}
	c := a.topLevel(top, nil)
	for c != nil && inner != "" {
		var next string
		next, inner, _ = strings.Cut(inner, "$")
		c = c.nested[next]
	}
	return c
}

// topLevel returns the class of the tree with a dotted name. Where several modules have one, the
// file that asks sees the one that lies nearest to it.
func (a *analyzer) topLevel(name string, from *file) *class {
	all := a.classes[name]
	if len(all) == 0 {
		return nil
	}
	return nearest(all, from, func(c *class) *file { return c.file })
}

// nearest returns the one of several things whose file has most directories in common with another.
func nearest[T any](all []T, from *file, of func(T) *file) T {
	best, longest := all[0], -1
	for _, x := range all {
		if from == nil || len(all) == 1 {
			break
		}
		if n := commonDirs(of(x).path, from.path); n > longest {
			best, longest = x, n
		}
	}
	return best
}

// commonDirs returns how much two paths have in common, in whole directories.
func commonDirs(a, b string) (n int) {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			break
		}
		if a[i] == '/' {
			n = i
		}
	}
	return n
}

// find returns the class with a dotted name: of the tree, of the JDK, or, if its package is none of
// theirs, one of which only the name is known. A nested one is found through the one around it.
func (a *analyzer) find(name string, from *file) *class {
	if c := a.topLevel(name, from); c != nil {
		return c
	}
	if c := a.outside.jdk(strings.ReplaceAll(name, ".", "/")); c != nil {
		return c
	}
	pkg := front(name)
	if pkg == "" {
		return nil
	}
	if first := last(pkg)[0]; first >= 'A' && first <= 'Z' && !a.hasPackage(pkg) {
		if outer := a.find(pkg, from); outer != nil {
			return a.member(outer, last(name))
		}
		return nil
	}
	if a.hasPackage(pkg) || inJDK(pkg) {
		return nil
	}
	return a.outside.missing(strings.ReplaceAll(name, ".", "/"))
}

func inJDK(pkg string) bool { return pkg == "java" || strings.HasPrefix(pkg, "java.") }

// member returns a type that is declared in another one or above it, nil if there is none.
func (a *analyzer) member(c *class, name string) *class {
	return a.memberOf(c, name, map[*class]bool{})
}

func (a *analyzer) memberOf(c *class, name string, seen map[*class]bool) *class {
	if seen[c] {
		return nil
	}
	seen[c] = true
	if inner := c.nested[name]; inner != nil {
		return inner
	}
	if c.missing {
		return a.outside.missing(c.lazy.name + "$" + name)
	}
	if c.lazy.name != "" {
		if inner := a.outside.jdk(c.lazy.name + "$" + name); inner != nil {
			return inner
		}
	}
	if a.importing {
		return nil
	}
	a.linkSupers(c)
	for _, s := range c.open().supers {
		if s.class.missing { // it may have one, or not
			continue
		}
		if inner := a.memberOf(s.class, name, seen); inner != nil {
			return inner
		}
	}
	return nil
}

// linkImports finds what a file imports, but for types that are inherited by others: what these lie
// below is looked up by imports.
func (a *analyzer) linkImports(f *file) {
	for _, imp := range f.imports {
		a.linkImport(f, imp)
		if !imp.all && !imp.static && imp.class != nil {
			a.foreign[imp.name] = imp.class.missing
		}
	}
}

// completeImports finds the rest. What a file imports by name and nobody has was made by the build.
func (a *analyzer) completeImports(f *file) {
	for _, imp := range f.imports {
		if imp.class != nil {
			continue
		}
		a.linkImport(f, imp)
		if imp.class == nil && !imp.all && !imp.static {
			imp.class = a.outside.missing(strings.ReplaceAll(imp.name, ".", "/"))
		}
	}
}

func (a *analyzer) linkImport(f *file, imp *imported) {
	switch {
	case imp.static && !imp.all:
		imp.class = a.find(front(imp.name), f)
	case imp.static, !imp.all:
		imp.class = a.find(imp.name, f)
	case !a.hasPackage(imp.name) && !inJDK(imp.name): // a package, or a type's members
		if first := last(imp.name)[0]; first >= 'A' && first <= 'Z' {
			imp.class = a.find(imp.name, f)
		}
		imp.foreign = imp.class == nil
	}
}

// linkTypes looks up the supertypes of a file's types and the bounds of their parameters.
func (a *analyzer) linkTypes(f *file) {
	for _, c := range f.classes {
		a.linkClass(c)
	}
}

func (a *analyzer) linkClass(c *class) {
	a.linkSupers(c)
	for _, inner := range c.nested {
		a.linkClass(inner)
	}
}

// linkSupers looks up what a class extends and implements, unless that is being done.
func (a *analyzer) linkSupers(c *class) {
	if c.link != unlinked {
		return
	}
	c.link = linking
	n := &names{a: a, f: c.file}
	n.enclose(c.outer)
	a.linkAbove(c, n)
}

// linkAbove looks up what a class extends and implements by the names that stand around it.
func (a *analyzer) linkAbove(c *class, around *names) {
	around.params(c.params)
	around.bounds(c.params)
	for _, s := range c.above {
		if t := around.typ(s); t.form == fClass {
			c.supers = append(c.supers, t)
		} else {
			c.supers = append(c.supers, a.outside.missing("?/"+s.name).typeOf(nil))
		}
	}
	switch {
	case c.kind == graph.Enum:
		c.supers = append([]*typ{a.jdkType("java/lang/Enum", c.self)}, c.supers...)
	case c.record != nil:
		c.supers = append([]*typ{a.jdkType("java/lang/Record")}, c.supers...)
	case c.kind == graph.Class && !c.extends:
		c.supers = append([]*typ{a.jdkType("java/lang/Object")}, c.supers...)
	}
	c.supers = slices.DeleteFunc(c.supers, func(t *typ) bool { return t.class == c })
	c.link = linked
}

// jdkType returns a type of the JDK by its binary name.
func (a *analyzer) jdkType(name string, args ...*typ) *typ {
	c := a.outside.jdk(name)
	if c == nil {
		c = a.outside.missing(name)
	}
	return c.typeOf(args)
}

// linkMembers looks up the types of all members.
func (a *analyzer) linkMembers(f *file) {
	for _, c := range f.classes {
		a.linkMembersOf(c)
	}
}

func (a *analyzer) linkMembersOf(c *class) {
	n := &names{a: a, f: c.file}
	n.enclose(c)
	a.membersOf(c, n)
	for _, inner := range c.nested {
		a.linkMembersOf(inner)
	}
}

// membersOf looks up the types of a class's members by the names that they see.
func (a *analyzer) membersOf(c *class, n *names) {
	for _, f := range c.fields {
		f.typ, f.spec = n.typ(f.spec), nil
		if c.sym != nil {
			f.sym = lang.Child(c.sym, graph.TermDesc, f.name)
		}
	}
	for _, all := range c.methods {
		for _, m := range all {
			a.linkMethod(m, n)
		}
	}
}

func (a *analyzer) linkMethod(m *method, n *names) {
	top := len(n.stack)
	n.params(m.params)
	n.bounds(m.params)
	for _, s := range m.specs {
		m.args = append(m.args, n.typ(s))
	}
	m.result, m.args, m.specs = m.args[len(m.args)-1], m.args[:len(m.args)-1], nil
	n.stack = n.stack[:top]
	if m.class.sym != nil && !m.generated &&
		(!m.has(isImplicit) || m.name != constructor && !m.has(isStatic)) {
		m.sym = lang.NewSymbol(m.key(m.class.sym.Key))
	}
}
