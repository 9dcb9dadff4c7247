package cpp

import (
	"slices"
	"sort"

	"github.com/codegraphdb/codegraph/ingest/cpp/syntax"
)

// expander tells what macros do in one file, without making their text: it sums each up once, with
// its parameters left open.
type expander struct {
	a         *analyzer
	f         *file
	seen      *visible
	own       map[string][]*macro // what the file defines itself, in order
	undefined map[string][]uint32 // where
	effects   map[*macro]*effect
	depth     int
}

// effect is what a macro does, also through others.
type effect struct {
	acts []act
	code uint32 // parameters that end up as code, from bit 1; others are dropped or made text
	rest uint8  // as in syntax.Body
}

// act is a name that a macro calls, defines, or ends with.
type act struct {
	name syntax.Pattern
	role syntax.Role
}

// Bounds for files that nobody would write.
const (
	mostActs     = 100     // of one macro
	mostBranches = 64      // that define a name, one behind the other
	mostMade     = 1 << 14 // functions that macros define in one file
)

// opaque is the effect of what is no macro, or one that is being expanded.
var opaque = &effect{code: 1<<32 - 1}

// keeps tells whether an argument, counted from 1, ends up as code.
func (e *effect) keeps(n int) bool {
	if e.rest > 0 {
		n = min(n, int(e.rest))
	}
	return n > syntax.MostParams || e.code&(1<<n) != 0
}

func newExpander(a *analyzer, f *file, seen *visible, own []macro) *expander {
	x := &expander{a: a, f: f, seen: seen, own: make(map[string][]*macro, len(own)),
		undefined: map[string][]uint32{}, effects: map[*macro]*effect{}}
	for i := range own {
		x.own[own[i].Name] = append(x.own[own[i].Name], &own[i])
	}
	for _, u := range f.undefines {
		x.undefined[u.Name] = append(x.undefined[u.Name], u.At)
	}
	return x
}

// named returns the macro that a name stands for at a place, nil if it is none.
func (x *expander) named(name string, at uint32) *macro {
	since := uint32(0)
	if n, _ := slices.BinarySearch(x.undefined[name], at); n > 0 {
		since = x.undefined[name][n-1]
	}
	var elsewhere *macro // on other platforms
	own := x.own[name]
	before := sort.Search(len(own), func(i int) bool { return own[i].At > at })
	for _, m := range slices.Backward(own[max(before-mostBranches, 0):before]) {
		switch {
		case m.At < since:
		case !m.Off:
			return x.redefined(m)
		default:
			elsewhere = m
		}
	}
	for m := x.a.macros.find(nameIn{name: name}); m != nil; m = m.next {
		switch {
		case m.file == x.f || !x.seen.sees(m.file):
		case !m.Off && !m.Undone && since == 0 && x.seen.takes(m.file):
			if x.f.off.Has(at) && x.standsIn(m) {
				return nil
			}
			return m
		case elsewhere == nil || elsewhere.Off && !m.Off:
			elsewhere = m
		}
	}
	if elsewhere != nil && x.a.names.find(nameIn{name: name}) != nil {
		return nil
	}
	return elsewhere
}

// standsIn tells whether a macro takes the place of a function that only other platforms have. Code
// for these is more likely to mean the function.
func (x *expander) standsIn(m *macro) bool {
	e := x.a.names.find(m.key())
	return m.Takes && e != nil && e.kind == isFunction && e.has(isOff) && !e.has(isStatic)
}

// redefined returns what a file that is included behind a macro of this one makes of it.
func (x *expander) redefined(own *macro) *macro {
	for m := x.a.macros.find(own.key()); m != nil; m = m.next {
		if m.Off || m.Undone || !slices.ContainsFunc(m.file.undefines,
			func(u syntax.Undefine) bool { return u.Name == m.Name }) {
			continue
		}
		for i := range x.f.includes {
			if in := &x.f.includes[i]; in.file == m.file && in.At > own.At {
				return m
			}
		}
	}
	return own
}

// effect sums a macro up. The macros in its body are those of the place where it is used first.
func (x *expander) effect(m *macro, at uint32) *effect {
	if e := x.effects[m]; e != nil {
		return e
	}
	if m == nil || x.depth > deepest {
		return opaque
	}
	x.effects[m] = opaque
	x.depth++
	e := &effect{rest: m.Rest}
	inner := make([]*effect, len(m.Uses)) // what is done with the arguments of each; nil: dropped
	for i, u := range m.Uses {
		if u.In == 0 || inner[u.In-1] != nil && inner[u.In-1].keeps(int(u.Argument)) {
			e.code |= 1 << u.Name.Param()
			inner[i] = x.take(e, m, i, at)
		}
	}
	if !m.Takes { // arguments are for the name that it ends with
		e.code, e.rest = opaque.code, 0
		if n := len(inner) - 1; n >= 0 && inner[n] != nil && m.Uses[n].Role == syntax.Ends {
			e.code, e.rest = inner[n].code, inner[n].rest
		}
	}
	x.depth--
	x.effects[m] = e
	return e
}

// take adds to e what use i of a macro does, and returns what it does with its arguments.
func (x *expander) take(e *effect, m *macro, i int, at uint32) *effect {
	u := m.Uses[i]
	inner := x.named(string(u.Name), at)
	if inner != nil && inner.Takes && u.Role == syntax.Mentions {
		return opaque
	}
	sum := x.effect(inner, at)
	if sum == opaque {
		e.add(act{u.Name, u.Role})
		return opaque
	}
	args := argumentsOf(m.Uses, i)
	for _, a := range sum.acts {
		if a.role == syntax.Ends && inner.Takes {
			continue
		}
		if a.role == syntax.Ends {
			a.role = u.Role
		}
		if u.Role != syntax.Ends || m.Takes { // else it passes on what follows
			a.name = a.name.With(args)
		}
		e.add(a)
	}
	return sum
}

func (e *effect) add(a act) {
	if a.role == syntax.Mentions || a.role == syntax.Announces || a.name == "" {
		return
	}
	for _, had := range slices.Backward(e.acts) { // once for each function
		if had == a {
			return
		}
		if had.role >= syntax.Defines {
			break
		}
	}
	if len(e.acts) < mostActs {
		e.acts = append(e.acts, a)
	}
}

// argumentsOf returns the arguments of use i; those that are no single word are empty.
func argumentsOf(uses []syntax.Use, i int) (args []syntax.Pattern) {
	for _, u := range uses[i+1:] {
		if int(u.In) <= i {
			break
		}
		if int(u.In) == i+1 && u.Whole && int(u.Argument) > len(args) {
			args = append(args, make([]syntax.Pattern, int(u.Argument)-len(args))...)
			args[u.Argument-1] = u.Name
		}
	}
	return args
}

// acts returns what a macro does with some arguments.
func (x *expander) acts(m *macro, args []syntax.Pattern, at uint32) (out []act) {
	for _, a := range x.effect(m, at).acts {
		if a.name = a.name.With(args); a.name != "" {
			out = append(out, a)
		}
	}
	return out
}
