package golang

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Outline implements lang.Outliner. All that others can ask of a file is in its declarations.
func (g *golang) Outline(i int) lang.Outline {
	g.mu.Lock()
	f := g.files[i]
	g.mu.Unlock()
	return g.outline(f)
}

func (g *golang) outline(f *goFile) lang.Outline {
	via := g.via(f.dir)
	of := f.standing()
	out := lang.Outline{Scope: lang.WordOf(f.dir), Parts: []lang.Part{{Hash: of}}}
	d := &lang.Description{Names: "goDecl.name goDecl.recv goField.name"}
	for i := range f.decls {
		decl := &f.decls[i]
		if decl.name == "_" || decl.kind == declFunc && decl.name == "init" {
			continue
		}
		for _, p := range decl.parts(d) {
			p.Hash ^= of
			if !strings.Contains(p.Name, ".") { // members are reached without their package
				p.Via = via
			}
			out.Parts = append(out.Parts, p)
		}
	}
	return g.shares(f, out)
}

// via returns the word that every import of a directory's package has; AnyWord if there is none.
func (g *golang) via(dir string) lang.Word {
	name := path.Base(g.importPath(dir))
	for i := range g.base.Units {
		for from, to := range g.base.Units[i].Replaces {
			if to == dir && path.Base(from) != name {
				return lang.AnyWord
			}
		}
	}
	return lang.PathWord(name)
}

// parts returns the parts of a declaration: who asks for a field or a method does so by its name,
// and not because of its type.
func (d *goDecl) parts(of *lang.Description) []lang.Part {
	called := func(p lang.Part, owner, name string) lang.Part {
		p.Name, p.Names, p.Narrow = name, []lang.Word{lang.WordOf(name)}, !isExported(name)
		if owner != "" {
			p.Name = owner + "." + name
			p.Hash ^= xxhash.Sum64String(owner)
		}
		return p
	}
	switch {
	case d.kind == declMethod:
		p := called(of.Part(d), d.recv, d.name)
		if len(d.recvParams) > 0 { // their constraints stand at the type
			p.Words = lang.Sorted(append(p.Words, lang.WordOf(d.recv)))
		}
		return []lang.Part{p}
	case d.kind != declType || d.typ.kind != tStruct && d.typ.kind != tInterface:
		return []lang.Part{called(of.Part(d), "", d.name)}
	}
	head, under := *d, *d.typ
	head.typ, under.fields = &under, nil
	var members []lang.Part
	for i := range d.typ.fields {
		if m := &d.typ.fields[i]; m.embedded {
			under.fields = append(under.fields, *m)
		} else {
			members = append(members, called(of.Part(m), d.name, m.name))
		}
	}
	return append(members, called(of.Part(&head), "", d.name))
}

// shares adds what all files of a tree say together: which names of packages outside of it are
// types, and which packages of the standard library it imports.
func (g *golang) shares(f *goFile, out lang.Outline) lang.Outline {
	seen := map[uint64]bool{}
	share := func(what, which string, names ...lang.Word) {
		h := xxhash.Sum64String(what + "\x00" + which)
		if !seen[h] {
			out.Parts = append(out.Parts, lang.Part{Hash: h, Names: names, Shared: true})
		}
		seen[h] = true
	}
	for _, e := range f.extTypes {
		from := e.pkg
		if imp := f.importNamed(e.pkg); imp != nil {
			from = imp.path
		}
		share("type", from+"\x00"+e.name, lang.WordOf(e.name))
	}
	for _, imp := range f.imports {
		if stdSources()[imp.path] != nil {
			share("std", imp.path)
		}
	}
	return out
}

// standing hashes what decides which declaration of a name counts.
func (f *goFile) standing() uint64 {
	h := xxhash.New()
	for _, b := range []bool{f.builds, f.ignored, f.test} {
		_, _ = h.Write([]byte{map[bool]byte{true: 1}[b]})
	}
	_, _ = h.WriteString(f.pkgName)
	return h.Sum64()
}

// importNamed returns the import that a name of the file most likely stands for.
func (f *goFile) importNamed(name string) *goImport {
	for _, imp := range f.imports {
		if imp.alias == name || imp.alias == "" && slices.Contains(packageNames(imp.path), name) {
			return imp
		}
	}
	return nil
}

// Linked implements lang.Outliner. What a file says without naming it is which interfaces its types
// implement, which methods its methods override, and where the packages are that it imports.
func (g *golang) Linked(i int, mentions func(string) bool) lang.Linked {
	f := g.files[i]
	if f == nil {
		return lang.Linked{}
	}
	out := f.leads()
	for _, imp := range f.imports {
		out.Own ^= xxhash.Sum64String(imp.path + "\x00" + imp.sym.Key)
	}
	for _, n := range f.pkg.types {
		if mentions(n.name) {
			out.Own ^= n.concluded()
		}
	}
	return out
}

// leads tells where a file's package is, and where its imports lead.
func (f *goFile) leads() lang.Linked {
	out := lang.Linked{Place: xxhash.Sum64String(f.pkg.sym.Key + "\x00" + f.pkg.name),
		Leads: map[lang.Word]lang.Word{}}
	lead := func(word lang.Word, imp *goImport) {
		to := imp.sym.Key
		if imp.pkg != nil {
			to += "\x00" + imp.pkg.name
		}
		out.Leads[word] ^= lang.WordOf(to)
	}
	for name, imp := range f.names {
		lead(lang.WordOf(name), imp)
	}
	for _, imp := range f.dots {
		lead(lang.AnyWord, imp)
	}
	return out
}

// concluded hashes what implementations has found out about a type, in whatever order.
func (n *goNamed) concluded() uint64 {
	one := func(from string, to *lang.Symbol) uint64 {
		return xxhash.Sum64String(from + "\x00" + to.Key)
	}
	var h uint64
	for _, i := range n.impls {
		h ^= one(n.sym.Key, i)
	}
	for _, m := range n.members {
		for _, o := range m.overrides {
			h ^= one(m.sym.Key, o)
		}
		for _, o := range m.similar {
			h ^= one("~"+m.sym.Key, o)
		}
	}
	return h
}

// Refresh implements lang.Refresher.
func (g *golang) Refresh(ctx context.Context, p *lang.Parser, f *lang.File) (*lang.Refreshed,
	error) {
	old := g.files[f.Index]
	if old == nil {
		return nil, graph.Errorf("golang.Refresh", graph.KindInternal, "%s was not scanned", f.Path)
	}
	one := &golang{base: g.base, files: map[int]*goFile{}}
	res, err := one.Scan(ctx, p, f)
	if err != nil {
		return nil, err
	}
	now := one.files[f.Index]
	out := &lang.Refreshed{Result: res, Outline: one.outline(now)}
	now.pkg, now.extTypes = old.pkg, nil
	g.linkImports(now)
	out.Linked = now.leads()
	out.Take = func() { old.imports, old.names, old.dots = now.imports, now.names, now.dots }
	return out, nil
}

var _ lang.Refresher = (*golang)(nil)
