package java

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// What the tables hold of names, and of what is no part of a meaning (lang.Description).
const (
	outlineNames  = "class.name method.name field.name param.name"
	outlinePlaces = `class.at class.outer class.file class.lazy class.self class.link method.class
		method.at field.class field.at`
)

// outliner lists what others may ask of one file.
type outliner struct {
	d   *lang.Description
	out lang.Outline
}

// Outline implements lang.Outliner. All that others can ask of a file is in its declarations, and
// in that there is its package.
func (a *analyzer) Outline(i int) lang.Outline {
	a.mu.Lock()
	f := a.files[i]
	a.mu.Unlock()
	o := outliner{d: &lang.Description{Names: outlineNames, Places: outlinePlaces},
		out: lang.Outline{Scope: lang.WordOf(f.pkg)}}
	for p := f.pkg; p != ""; p = front(p) {
		o.out.Parts = append(o.out.Parts, lang.Part{Hash: xxhash.Sum64String("package " + p),
			Names: []lang.Word{lang.WordOf(last(p))}, Shared: true})
	}
	var via lang.Word // who names a class of a package from outside names the package
	if f.pkg != "" {
		via = lang.WordOf(last(f.pkg))
	}
	for _, c := range f.classes {
		o.class(c, qualify(f.pkg, c.name), via)
	}
	return o.out
}

// class adds the parts of a class with a full name. Members are reached without its package.
func (o *outliner) class(c *class, full string, via lang.Word) {
	called := []lang.Word{lang.WordOf(c.name)}
	if hides(full) {
		called, via = append(called, lang.AnyWord), 0
	}
	add := func(p lang.Part, name string, names ...lang.Word) {
		p.Hash ^= xxhash.Sum64String(full + " " + name)
		p.Name, p.Names = name, names
		o.out.Parts = append(o.out.Parts, p)
	}
	head := *c
	head.fields, head.methods, head.nested = nil, nil, nil
	p := o.d.Part(&head)
	p.Via = via
	add(p, c.name, called...)
	for _, name := range slices.Sorted(maps.Keys(c.fields)) {
		add(o.d.Part(c.fields[name]), c.name+"."+name, lang.WordOf(name))
	}
	for _, name := range slices.Sorted(maps.Keys(c.methods)) {
		names := []lang.Word{lang.WordOf(name)}
		switch {
		case name == constructor:
			names = called
		case c.isInterface(): // a lambda has its method without naming it
			names = append(names, called...)
		}
		for _, m := range c.methods[name] {
			add(o.d.Part(m), c.name+"."+name, names...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.nested)) {
		o.class(c.nested[name], full+"$"+name, 0)
	}
}

// hides tells whether a class of the tree stands for one of the JDK (J4), which is reached through
// others of the JDK by who names neither.
func hides(full string) bool {
	top, inner, nested := strings.Cut(full, "$")
	name := strings.ReplaceAll(top, ".", "/")
	if nested {
		name += "$" + inner
	}
	_, ok := jdkTexts()[name]
	return ok
}

// Linked implements lang.Outliner: where the imports of a file lead, and which types from outside
// of the tree it shows others (onlyForeign).
func (a *analyzer) Linked(i int, _ func(string) bool) lang.Linked {
	f := a.files[i]
	if f == nil {
		return lang.Linked{}
	}
	out := lang.Linked{Place: xxhash.Sum64String(f.sym.Key), Leads: map[lang.Word]lang.Word{}}
	for _, imp := range f.imports {
		word := lang.WordOf(last(imp.name))
		if imp.all {
			word = lang.AnyWord
		}
		out.Leads[word] ^= lang.WordOf(imp.name + " " + a.lead(f, imp))
		if !imp.all && a.foreign[imp.name] {
			out.Parts = append(out.Parts, lang.Part{Hash: xxhash.Sum64String("import " + imp.name),
				Names: []lang.Word{word}, Shared: true})
		}
	}
	return out
}

// lead tells where an import of a file leads.
func (a *analyzer) lead(f *file, imp *imported) string {
	switch all := a.packages[imp.name]; {
	case imp.class != nil:
		return imp.class.sym.Key + strconv.FormatBool(imp.class.missing) +
			strconv.FormatBool(imp.class.missing && a.ownPackage(imp.class))
	case len(all) > 0:
		return nearest(all, f, func(f *file) *file { return f }).sym.Key
	}
	return strconv.FormatBool(imp.foreign)
}

var _ lang.Outliner = (*analyzer)(nil)
