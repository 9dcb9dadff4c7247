package python

import (
	"path"
	"slices"
	"strings"
	"unsafe"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Outline implements lang.Outliner. What a module offers depends on the types of its values, which
// only Link can tell.
func (a *analyzer) Outline(int) lang.Outline { return lang.Outline{} }

// Linked implements lang.Outliner.
func (a *analyzer) Linked(i int, _ func(string) bool) lang.Linked {
	m := a.modules[i]
	if m == nil {
		return lang.Linked{}
	}
	if a.named == nil {
		a.nameParts()
	}
	d := &lang.Description{Named: a.named, Names: outlineNames, Places: outlinePlaces}
	top := d.Part(&struct {
		stars  []importRef
		public map[string]bool
	}{m.stars, m.public})
	top.Name, top.Names = lastPart(m.name), m.importedAs(a.base.Root)
	out := lang.Linked{Place: xxhash.Sum64String(strings.Join(slices.Concat(
		[]string{m.sym.Key, a.chainName(m)}, m.impliedRoots), "\x00")),
		Parts: []lang.Part{top}}
	for _, x := range m.inOrder {
		if !anonymous(x) {
			out.Parts = append(out.Parts, part(d, x))
		}
	}
	return out
}

// What the tables hold of names, and of what is no part of a meaning (lang.Description).
const (
	outlineNames = `object.name object.mod object.sym object.class object.fn class.name class.mod
		class.sym class.outer class.order member.name member.sym member.of member.fn member.class
		function.name function.mod function.sym function.outer function.class function.self
		param.name param.value`
	outlinePlaces = `object.at class.bases class.whole class.one class.cls class.self member.at
		function.value expr.state expr.level expr.round`
)

// anonymous tells whether x is a function without a name: it belongs to what holds it.
func anonymous(x any) bool {
	fn, ok := x.(*function)
	return ok && fn.name == "lambda"
}

// part returns the part of a function, class or name of the top level.
func part(d *lang.Description, x any) lang.Part {
	p := d.Part(x)
	switch x := x.(type) {
	case *object:
		p.Name = x.name
	case *class:
		p.Name = x.name
	case *function:
		p.Name = x.name
		if x.class != nil && strings.HasPrefix(x.name, "__") { // nobody calls it by its name
			p.Names = append(p.Names, lang.WordOf(x.class.name))
		}
	}
	p.Names = append(p.Names, lang.WordOf(p.Name))
	return p
}

// importedAs returns the words that all imports of a module have: it is named by its file, or if it
// is a package by its directory.
func (m *module) importedAs(root string) []lang.Word {
	name := strings.TrimSuffix(path.Base(m.path), path.Ext(m.path))
	if m.isPackage {
		name = path.Base(path.Join(root, path.Dir(m.path)))
	}
	return []lang.Word{lang.PathWord(name)}
}

// nameParts lists everything that has a part in the outline of some file.
func (a *analyzer) nameParts() {
	a.named = map[unsafe.Pointer]lang.Named{}
	for _, m := range a.modules {
		a.named[unsafe.Pointer(m)] = lang.Named{Key: m.sym.Key, Name: lang.WordOf(lastPart(m.name))}
		for _, x := range m.inOrder {
			switch x := x.(type) {
			case *object:
				a.named[unsafe.Pointer(x)] = lang.Named{Key: m.sym.Key + x.name, Name: lang.WordOf(x.name)}
			case *class:
				a.named[unsafe.Pointer(x)] = lang.Named{Key: x.sym.Key, Name: lang.WordOf(x.name)}
			case *function:
				if !anonymous(x) {
					a.named[unsafe.Pointer(x)] = lang.Named{Key: x.sym.Key, Name: lang.WordOf(x.name)}
				}
			}
		}
	}
}

var _ lang.Outliner = (*analyzer)(nil)
