package tables

import (
	"context"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/tables/packages"
)

// analyzer reads the files of one language.
type analyzer struct {
	language *language
	*syntax  // from the first file on
	base     lang.Base
	names    map[place]*slot
	root     *entity // what lies outside of all namespaces
	builtin  *entity // holds the types that are known by name only
	ready    bool    // types of values can be found

	mu     sync.Mutex // guards what follows, until Link
	files  map[int]*file
	byPath map[string]*file // from Link on
}

func newAnalyzer(l *language, base lang.Base) *analyzer {
	return &analyzer{language: l, base: base, files: map[int]*file{},
		byPath: map[string]*file{}, names: map[place]*slot{},
		root: &entity{space: ofRoom}, builtin: &entity{space: ofRoom}}
}

// Link implements lang.Analyzer.
func (a *analyzer) Link(ctx context.Context) error {
	if len(a.files) == 0 {
		return nil
	}
	a.syntax = a.language.compiled()
	files := make([]*file, 0, len(a.files))
	for _, f := range a.files {
		files = append(files, f)
	}
	slices.SortFunc(files, func(x, y *file) int { return x.index - y.index })
	var defs []*def
	for _, f := range files {
		a.byPath[f.path] = f
		a.settle(f)
		defs = append(defs, f.defs...)
	}
	for _, d := range defs {
		if !d.adds {
			a.enter(d)
		}
	}
	a.markOwn()
	a.bindUses(files)
	steps := []func(*def){a.parameters, a.extend, a.receive, a.inherit, a.flatten, a.name,
		func(*def) { a.ready = true }, func(d *def) { a.typeOf(d) }}
	for _, step := range steps {
		if err := ctx.Err(); err != nil {
			return err
		}
		for _, d := range defs {
			step(d)
		}
	}
	for _, f := range files {
		f.outline = nil
	}
	return nil
}

// settle finds out which package a file belongs to, and in which namespace its top level lies.
func (a *analyzer) settle(f *file) {
	if a.manager == "" {
		f.scope = &entity{name: baseName(f.path), space: ofRoom, outer: a.root,
			key: lang.FileKey(a.base.Repo, f.path)}
		a.slotAt(a.root, f.path)[ofRoom] = f.scope
		f.names = a.ownNames(f)
		return
	}
	pkg, dir := "repo:"+strconv.FormatUint(uint64(a.base.Repo), 10), ""
	if u := a.base.UnitOf(a.manager, dirOf(f.path)); u != nil {
		pkg, dir = u.Package, u.Dir
	}
	f.prefix = graph.Symbol{Manager: a.manager, Package: pkg}.String()
	f.scope = a.root
	if a.home != nil {
		h := a.home(strings.TrimPrefix(strings.TrimPrefix(f.path, dir), "/"), pkg)
		for i, part := range append(h.Hidden, h.Shown...) {
			f.scope = a.room(f.scope, part, i < len(h.Hidden))
		}
		a.claim(f, f.scope)
	}
	f.names = a.ownNames(f)
}

// ownNames returns what holds the names that only a file knows.
func (a *analyzer) ownNames(f *file) *entity {
	if a.rules.reexports {
		return f.scope
	}
	return &entity{space: ofRoom, outer: f.scope}
}

func dirOf(p string) string {
	if d := path.Dir(p); d != "." {
		return d
	}
	return ""
}

func (a *analyzer) slotAt(in *entity, name string) *slot {
	p := place{in, name}
	s := a.names[p]
	if s == nil {
		s = new(slot)
		a.names[p] = s
	}
	return s
}

// entity returns what has a name of one kind at a place; it is made if nothing has.
func (a *analyzer) entity(in *entity, name string, sp space) *entity {
	s := a.slotAt(in, name)
	if s[sp] == nil {
		s[sp] = &entity{name: name, space: sp, outer: in}
	}
	return s[sp]
}

// room returns a namespace in another one.
func (a *analyzer) room(in *entity, name string, hidden bool) *entity {
	e := a.entity(in, name, ofRoom)
	if e.key = in.key; !hidden {
		e.key += below(graph.Descriptor{Kind: graph.NamespaceDesc, Name: name})
	}
	return e
}

// claim gives a namespace the symbol that it has in the package of a file, unless it has one.
func (a *analyzer) claim(f *file, e *entity) {
	if e.sym == nil && e.isRoom() {
		e.sym = a.roomSymbol(f, e)
	}
}

// roomSymbol returns the symbol of a namespace in the package of a file.
func (a *analyzer) roomSymbol(f *file, e *entity) *lang.Symbol {
	key := e.key
	if key == "" {
		key = below(graph.Descriptor{Kind: graph.NamespaceDesc, Name: packages.Top})
	}
	return lang.NewSymbol(f.prefix + key)
}

func below(d graph.Descriptor) string { return (&lang.Symbol{}).Below(d).Key }

// enter gives a definition its entity.
func (a *analyzer) enter(d *def) {
	in := d.f.scope
	if d.in >= 0 {
		in = d.f.defs[d.in].ent
	}
	if in == nil || d.ent != nil {
		return // it waits for its extension, or was entered with it
	}
	sp := spaceOf(d.rule)
	parts := []string{d.name}
	if sp == ofRoom || d.rule.is == Type || a.manager == "" {
		parts = strings.Split(d.name, ".")
	}
	if sp == ofRoom {
		for _, part := range parts {
			in = a.room(in, part, false)
		}
		d.ent = in
		a.claim(d.f, in)
	} else {
		for _, part := range parts[:len(parts)-1] { // class A::B
			in = a.entity(in, part, ofType)
		}
		if d.file {
			in = a.private(d.f, in)
		}
		d.ent = a.entity(in, parts[len(parts)-1], sp)
		d.name = d.ent.name
	}
	if d.ent.kind == graph.KindNone {
		d.ent.kind = d.kind
	}
	d.ent.defs = append(d.ent.defs, d)
}

// private returns the part of a namespace that only one file sees.
func (a *analyzer) private(f *file, in *entity) *entity {
	e := a.room(in, path.Base(f.path), false)
	if !slices.Contains(f.names.wild, e) {
		f.names.wild = append(f.names.wild, e)
	}
	return e
}

// name gives a definition its symbol.
func (a *analyzer) name(d *def) {
	if d.sym != nil || d.ent == nil || d.adds {
		return
	}
	if d.ent.isRoom() {
		d.sym = a.roomSymbol(d.f, d.ent)
		return
	}
	kind := map[space]graph.DescriptorKind{ofType: graph.TypeDesc, ofCall: graph.MethodDesc,
		ofValue: graph.TermDesc}[d.ent.space]
	own := graph.Descriptor{Kind: kind, Name: d.name, Disambiguator: a.overload(d)}
	if kind == graph.TypeDesc && own.Disambiguator != "" { // only methods have a place for it
		own.Name, own.Disambiguator = d.name+"+"+own.Disambiguator, ""
	}
	d.sym = a.parent(d).Below(own)
	if d.ent.sym == nil {
		d.ent.sym = d.sym
	}
}

// parent returns the symbol of what holds a definition: the one in the same file, if there are
// several.
func (a *analyzer) parent(d *def) *lang.Symbol {
	in := d.ent.outer
	if in.isRoom() {
		return &lang.Symbol{Key: d.f.prefix + in.key}
	}
	if d.in >= 0 {
		if o := d.f.defs[d.in]; o.ent == in && !o.adds {
			a.name(o)
			return o.sym
		}
	}
	if len(in.defs) > 0 {
		a.name(in.defs[0])
	}
	if in.sym == nil { // a type that nothing here defines
		room := d.f.scope
		for i := d.in; i >= 0; i = d.f.defs[i].in {
			if e := d.f.defs[i].ent; e != nil && e.isRoom() {
				room = e
				break
			}
		}
		return (&lang.Symbol{Key: d.f.prefix + room.key}).Below(
			graph.Descriptor{Kind: graph.TypeDesc, Name: in.name})
	}
	return in.sym
}
