package tables

import (
	"path"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Outline returns what others may ask of a file: the statements of its top level, without what
// keep leaves out (JT2).
func (a *Tables) Outline(i int) lang.Outline {
	a.mu.Lock()
	m := a.Modules[i]
	a.mu.Unlock()
	o := outliner{m: m, t: m.src.Tree, also: map[string][]lang.Word{}}
	o.exports()
	out := lang.Outline{Scope: lang.WordOf(m.Path)}
	for c := range o.t.Kids(lang.Root) {
		if p, ok := o.part(c); ok {
			out.Parts = append(out.Parts, p)
		}
	}
	return out
}

// Linked returns what Link has made of a file: where each of its imports leads.
func (a *Tables) Linked(i int) lang.Linked {
	m := a.Modules[i]
	if m == nil {
		return lang.Linked{}
	}
	out := lang.Linked{Place: xxhash.Sum64String(m.Symbol.Key), Leads: map[lang.Word]lang.Word{},
		Alias: map[lang.Word][]lang.Word{}}
	out.Own = xxhash.Sum64String(strings.Join(m.entries, "\n"))
	also := func(what, word lang.Word) { out.Alias[what] = append(out.Alias[what], word) }
	for spec, to := range m.Linked {
		word := lang.PathWord(path.Base(spec))
		if out.Leads[word] ^= m.lead(spec); to.Module != nil {
			also(to.Module.word(), word)
		}
	}
	for name, d := range m.Top.Names {
		if d.imp == nil {
			continue
		}
		local, there := lang.WordOf(name), lang.WordOf(d.imp.name)
		out.Leads[local] ^= m.lead(d.imp.from) + there
		if to := m.Linked[d.imp.from].Module; to != nil {
			also(to.word(), local)
		}
		if there != local {
			also(there, local)
		}
	}
	return out
}

// word stands for a module as a whole, as who imports it means it without naming anything in it.
func (m *Module) word() lang.Word { return lang.WordOf("\x00" + m.Path) }

// lead tells where a specifier leads.
func (m *Module) lead(spec string) lang.Word {
	switch to := m.Linked[spec]; {
	case to.Module != nil:
		return lang.WordOf(to.Module.Path + " " + to.Module.Beyond)
	case to.Symbol != nil:
		return lang.WordOf(to.Symbol.Key)
	}
	return lang.AnyWord
}

type outliner struct {
	m    *Module
	t    *lang.Tree
	also map[string][]lang.Word // words by which others reach a name, beside the name
}

// exports finds out by which words others reach what the file declares.
func (o *outliner) exports() {
	for name, e := range o.m.Exports {
		if e.Local == "" {
			continue
		}
		word := lang.WordOf(name)
		if name == "default" || name == "=" {
			word = o.m.word()
		}
		o.also[e.Local] = append(o.also[e.Local], word)
	}
}

// part returns the part that a statement makes; false if nobody sees it, as an import by itself.
func (o *outliner) part(c int) (lang.Part, bool) {
	text := o.visible(c)
	if len(text) == 0 || o.t.Kind(c) == lang.KImportStatement {
		return lang.Part{}, false
	}
	p := lang.Part{Hash: xxhash.Sum64(text), Words: lang.WordsOf(text)}
	names := o.declared(c)
	if names == nil { // it may change anything that it mentions
		p.Names = append(append(p.Names, p.Words...), o.m.word())
		return p, true
	}
	p.Name = names[0]
	p.Narrow = o.m.isolate || !strings.HasSuffix(o.m.Path, ".d.ts")
	for _, name := range names {
		p.Names = append(append(p.Names, lang.WordOf(name)), o.also[name]...)
		p.Narrow = p.Narrow && len(o.also[name]) == 0
	}
	return p, true
}

// visible returns the text of a statement without what is left out of the tables, and comments.
func (o *outliner) visible(c int) []byte {
	var out []byte
	t, from := o.t, o.t.Start(c)
	for n := c; n < t.Next(c); n++ {
		if t.Kind(n) == lang.KComment || t.Next(n) == n+1 && prunable(t.Kind(n)) {
			out = append(out, t.Slice(from, t.Start(n))...)
			from = t.End(n)
		}
	}
	return append(out, t.Slice(from, t.End(c))...)
}

// prunable tells what prune may have emptied.
func prunable(k lang.Kind) bool {
	return k == lang.KExpressionStatement || k == lang.KStatementBlock || k == lang.KJsxElement ||
		k == lang.KJsxSelfClosingElement
}

// declared returns the names that a statement declares; nil if it does more than that.
func (o *outliner) declared(c int) []string {
	t := o.t
	if t.Kind(c) == lang.KExportStatement {
		if c = t.Child(c, lang.FDeclaration); c == 0 {
			return nil
		}
	}
	switch t.Kind(c) {
	case lang.KFunctionDeclaration, lang.KGeneratorFunctionDeclaration, lang.KFunctionSignature,
		lang.KClassDeclaration, lang.KAbstractClassDeclaration, lang.KInterfaceDeclaration,
		lang.KEnumDeclaration, lang.KTypeAliasDeclaration:
		if n := t.Child(c, lang.FName); n != 0 {
			return []string{t.Text(n)}
		}
	case lang.KLexicalDeclaration, lang.KVariableDeclaration:
		var names []string
		for v := range t.Kids(c) {
			if t.Kind(v) == lang.KVariableDeclarator {
				for _, p := range PatternNames(t, t.Child(v, lang.FName)) {
					names = append(names, p.Name)
				}
			}
		}
		return names
	}
	return nil
}
