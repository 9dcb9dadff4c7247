package cpp

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/ingest/cpp/syntax"
)

// preprocess does for declarations what a preprocessor would: it finds out which branches count
// (CP5), and what macros between declarations make (CP6).
func (a *analyzer) preprocess(ctx context.Context) error {
	for _, f := range a.files {
		a.enterMacros(f)
	}
	seen := &visible{}
	for _, f := range a.includedFirst() {
		if err := ctx.Err(); err != nil {
			return err
		}
		a.judge(f, seen)
	}
	for _, f := range a.files {
		a.openMarks(f)
		a.makeFunctions(f, seen)
		if f.marks = nil; !f.shares() {
			f.macros = nil
		}
	}
	return nil
}

// shares tells whether other files may use the macros of one.
func (f *file) shares() bool { return f.header || f.includer != nil }

// enterMacros makes the macros of a file known to those that include it.
func (a *analyzer) enterMacros(f *file) {
	for i := 0; f.shares() && i < len(f.macros); i++ {
		m := &f.macros[i]
		m.Off = true // until it is judged
		if first := a.macros.find(m.key()); first != nil {
			m.next, first.next = first.next, m
		} else {
			a.macros.add(m)
		}
	}
}

// includedFirst returns the files, each behind those that it includes, but for circles.
func (a *analyzer) includedFirst() []*file {
	out := make([]*file, 0, len(a.files))
	met := make([]bool, len(a.files))
	var visit func(f *file)
	visit = func(f *file) {
		if f == nil || met[f.place] {
			return
		}
		met[f.place] = true
		for i := range f.includes {
			visit(f.includes[i].file)
		}
		out = append(out, f)
	}
	for _, f := range a.files {
		visit(f)
	}
	return out
}

// judgement is where the judging of a file's conditions has come to.
type judgement struct {
	a    *analyzer
	f    *file
	seen *visible
	own  map[string]*macro // nil for what it has undefined

	macros, undefines, includes int // how many are behind
}

// judge marks what the reference platform does not take of a file.
func (a *analyzer) judge(f *file, seen *visible) {
	seen.begin(f, len(a.files))
	seen.followed = 1 // its own includes come one by one
	j := &judgement{a: a, f: f, seen: seen, own: make(map[string]*macro, len(f.macros))}
	f.off, f.conditions = f.conditions.Judge(f.cpp, j.pass, j.defined), syntax.Conditions{}
	f.undefines = slices.DeleteFunc(f.undefines, func(u syntax.Undefine) bool {
		return f.off.Has(u.At)
	})
	for i := range f.decls {
		if d := &f.decls[i]; f.off.Has(d.at) {
			d.traits |= isOff
		}
	}
}

func (j *judgement) pass(until uint32, taken bool) {
	f := j.f
	for ; j.includes < len(f.includes) && f.includes[j.includes].At < until; j.includes++ {
		x := &f.includes[j.includes]
		if x.Off = !taken; taken {
			j.seen.add(x.file)
		}
	}
	for ; j.undefines < len(f.undefines) && f.undefines[j.undefines].At < until; j.undefines++ {
		u := f.undefines[j.undefines]
		if j.define(u.At, taken); !taken {
			continue
		}
		if m := j.own[u.Name]; m != nil {
			m.Undone = true
		}
		j.own[u.Name] = nil
	}
	j.define(until, taken)
}

func (j *judgement) define(until uint32, taken bool) {
	for ; j.macros < len(j.f.macros) && j.f.macros[j.macros].At < until; j.macros++ {
		m := &j.f.macros[j.macros]
		if m.Off = !taken; taken {
			j.own[m.Name] = m
		}
	}
}

func (j *judgement) defined(name string) (int64, bool) {
	found, own := j.own[name]
	for m := j.a.macros.find(nameIn{name: name}); m != nil && !own && found == nil; m = m.next {
		if m.Off || m.Undone || m.file == j.f {
			continue
		}
		if j.seen.follow(false); j.seen.sees(m.file) {
			found = m
		}
	}
	if found != nil {
		return int64(found.Value), true
	}
	value, ok := j.a.given[name]
	return value, ok && !own
}

// givenMacros returns the values of macros that the compiler is given as NAME or NAME=VALUE.
func givenMacros(defines []string) map[string]int64 {
	out := map[string]int64{}
	for _, d := range defines {
		name, value, _ := strings.Cut(d, "=")
		out[name], _ = strconv.ParseInt(cmp.Or(value, "1"), 0, 64) // what is no number counts as 0
	}
	return out
}

// makeFunctions declares the functions that macros define: SYSCALL_DEFINE1(close, ...) { ... }.
func (a *analyzer) makeFunctions(f *file, seen *visible) {
	var x *expander
	for _, use := range f.marks {
		if len(use.args) == 0 || len(f.made) >= mostMade {
			continue
		}
		if x == nil {
			seen.look(f, len(a.files))
			x = newExpander(a, f, seen, f.macros)
		}
		for _, act := range x.acts(x.named(use.name, use.at), use.args, use.at) {
			if act.role < syntax.Defines || act.role&syntax.Head != 0 && !use.body {
				continue
			}
			d := declaration{name: string(act.name), kind: isFunction, at: use.at,
				traits: hasBody | isC, typ: madeType}
			if act.role&syntax.Static != 0 {
				d.traits |= isStatic
			}
			if f.off.Has(use.at) {
				d.traits |= isOff
			}
			f.made = append(f.made, made{use.at, int32(len(f.decls))})
			f.decls = append(f.decls, d)
		}
	}
}

// madeType is that of a function of which only the name is known.
var madeType = &typ{fn: &typ{}}

// openMarks puts declarations into the namespaces that macros open: LIB_BEGIN_NAMESPACE.
func (a *analyzer) openMarks(f *file) {
	n, open := len(f.decls), int32(0)
	for i, m := range f.marks {
		to := n
		if i+1 < len(f.marks) {
			to = f.marks[i+1].before
		}
		x := a.macros.find(nameIn{name: m.name})
		for x != nil && x.Off {
			x = x.next
		}
		switch {
		case x != nil && x.Ends:
			open = 0
		case x != nil:
			for _, name := range x.Opens {
				f.decls = append(f.decls, declaration{name: name, kind: isNamespace, outer: open})
				open = int32(len(f.decls))
			}
		}
		for k := m.before; k < to && open > 0; k++ {
			if f.decls[k].outer == 0 {
				f.decls[k].outer = open
			}
		}
	}
}
