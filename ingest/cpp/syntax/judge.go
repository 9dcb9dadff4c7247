package syntax

import "sort"

// Conditions are the lines #if, #else, #endif and their like of a file. Parse judges them by the
// file alone; who knows what it includes can do better.
type Conditions struct {
	text []byte   // one a line
	at   []uint32 // where each stands in the file
}

// Undefine is an #undef.
type Undefine struct {
	Name string
	At   uint32
}

func (c *Conditions) add(l *lexer, d directive) {
	c.text = append(append(c.text, l.src[d.span.start:l.lines[d.to-1].end]...), " \n"...)
	c.at = append(c.at, d.span.start)
}

// Parts are parts of a file, in their order.
type Parts []span

// Has tells whether a place lies in one of them.
func (p Parts) Has(at uint32) bool {
	i := sort.Search(len(p), func(i int) bool { return p[i].start > at })
	return i > 0 && at < p[i-1].end
}

// Judge returns what the reference platform does not take. It goes through the file: pass is told
// that all up to a place is taken, or not; defined is asked for the macros at the place reached.
func (c *Conditions) Judge(cpp bool, pass func(until uint32, taken bool),
	defined func(name string) (int64, bool)) (off Parts) {
	const end = 1<<32 - 1
	l := &lexer{}
	l.run(c.text, cpp)
	x := &chooser{l: l, cpp: cpp, lookUp: defined}
	from := uint32(0)
	reach := func(at uint32) {
		if pass(at, x.active()); !x.active() {
			off = append(off, span{from, at})
		}
		from = at
	}
	for i, d := range l.directives[:min(len(l.directives), len(c.at))] {
		reach(c.at[i])
		x.branch(d)
	}
	reach(end)
	return off
}
