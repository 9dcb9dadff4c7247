package cpp

import (
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/ingest/cpp/syntax"
)

// sharer keeps one copy of what declarations have in common: names and types. Files that are read
// one after the other share names.
type sharer struct {
	texts map[string]string
	types map[typeKey]*typ // of one file
}

// typeKey is what tells types of one file apart that have no template arguments.
type typeKey struct {
	name                   string
	fn                     *typ
	own, outer             int32
	ptr                    int8
	basic, ref, moves, con bool
}

const mostTexts = 1 << 16 // names that a sharer remembers

var sharers = sync.Pool{New: func() any {
	return &sharer{texts: map[string]string{}, types: map[typeKey]*typ{}}
}}

// release lets the next file have the sharer.
func (x *sharer) release() {
	clear(x.types)
	sharers.Put(x)
}

// text returns a string that equals s and is the same for all who ask.
func (x *sharer) text(s string) string {
	if known, ok := x.texts[s]; ok {
		return known
	}
	if len(x.texts) >= mostTexts {
		clear(x.texts)
	}
	x.texts[s] = s
	return s
}

// declaration makes one share what others of its file have, too. Nobody changes that afterwards.
func (x *sharer) declaration(d *declaration) {
	d.name, d.typ = x.text(d.name), x.typ(d.typ)
	if d.more == nil {
		return
	}
	d.more.qual = x.text(d.more.qual)
	x.all(d.more.params)
	x.all(d.more.bases)
	for i, name := range d.more.templates {
		d.more.templates[i] = x.text(name)
	}
}

func (x *sharer) all(types []*typ) {
	for i, t := range types {
		types[i] = x.typ(t)
	}
}

// typ returns a type that says the same as t, in the same place where that matters.
func (x *sharer) typ(t *typ) *typ {
	if t == nil {
		return nil
	}
	t.name, t.fn = x.text(t.name), x.typ(t.fn)
	if t.basic || t.fn != nil {
		t.file, t.outer = nil, 0
	}
	if len(t.args) > 0 {
		x.all(t.args)
		return t
	}
	k := typeKey{t.name, t.fn, t.own, t.outer, t.ptr, t.basic, t.ref, t.moves, t.con}
	if known := x.types[k]; known != nil {
		return known
	}
	x.types[k] = t
	return t
}

// macros returns what the tables keep of macros. Their names lie in one text, for a file can have a
// hundred thousand of them that occur nowhere else.
func (x *sharer) macros(f *file, defined []syntax.Macro) []macro {
	var names strings.Builder
	for i := range defined {
		names.WriteString(defined[i].Name)
	}
	all, out := names.String(), make([]macro, len(defined))
	for i, m := range defined {
		m.Name, all = all[:len(m.Name)], all[len(m.Name):]
		for k := range m.Uses {
			m.Uses[k].Name = syntax.Pattern(x.text(string(m.Uses[k].Name)))
		}
		out[i] = macro{Macro: m, file: f}
	}
	return out
}
