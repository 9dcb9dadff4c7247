package syntax

import (
	"bytes"
	"math"
	"strings"
	"unicode"
)

// branch is one way through an #if.
type branch struct {
	from, to int  // its tokens
	first    bool // the reference platform takes it if it comes here
	active   bool // and it comes here
	dead     bool // no platform does
}

// group is an #if with its branches.
type group struct {
	branches []branch
	outer    bool // what it stands in is active
	taken    bool // one of the branches is the first that holds
	sure     bool // one of the branches is taken on every platform
}

// chooser decides what of an #if is read: all of its branches where each is a sequence of whole
// declarations or statements, else the one that the reference platform takes, else the first.
type chooser struct {
	l          *lexer
	cpp        bool
	open       []group
	defined    map[string]int64 // by the file, so far
	lookUp     func(name string) (int64, bool)
	conditions Conditions
	undefines  []Undefine
	macros     []define
	include    []Include
}

func (c *chooser) active() bool {
	if len(c.open) == 0 {
		return true
	}
	g := &c.open[len(c.open)-1]
	return g.branches[len(g.branches)-1].active
}

// run goes through the directives of a file.
func (c *chooser) run() {
	c.defined = map[string]int64{}
	c.lookUp = func(name string) (int64, bool) {
		v, ok := c.defined[name]
		return v, ok
	}
	for _, d := range c.l.directives {
		switch d.name {
		case "if", "ifdef", "ifndef", "elif", "else", "elifdef", "elifndef", "endif":
			c.conditions.add(c.l, d)
			c.branch(d)
		case "include", "include_next", "import":
			if x, ok := c.l.include(d); ok {
				c.include = append(c.include, x)
			}
		case "define":
			c.define(d)
		case "undef":
			c.undefine(d)
		}
	}
	for len(c.open) > 0 {
		c.end(len(c.l.tokens) - 1)
		c.close()
	}
}

// branch takes a directive that begins or ends a branch.
func (c *chooser) branch(d directive) {
	switch {
	case strings.HasPrefix(d.name, "if"):
		c.open = append(c.open, group{outer: c.active()})
		c.begin(d)
	case len(c.open) == 0:
	case d.name == "endif":
		c.end(d.token)
		c.close()
	default:
		c.end(d.token)
		c.begin(d)
	}
}

func (c *chooser) define(d directive) {
	m, ok := c.l.macro(d)
	if !ok {
		return
	}
	value := int64(0)
	if !m.Takes {
		v := condition{l: c.l, t: c.l.lines[d.from+1 : d.to], defined: c.lookUp, cpp: c.cpp}
		value = v.ternary()
	}
	m.Value = int32(min(max(value, math.MinInt32), math.MaxInt32))
	c.macros = append(c.macros, m)
	if c.active() {
		c.defined[m.Name] = value
	}
}

func (c *chooser) undefine(d directive) {
	if d.from == d.to {
		return
	}
	name := c.l.text(c.l.lines[d.from])
	c.undefines = append(c.undefines, Undefine{name, d.span.start})
	if c.active() {
		delete(c.defined, name)
	}
}

// begin starts a branch.
func (c *chooser) begin(d directive) {
	g := &c.open[len(c.open)-1]
	b := branch{from: d.token}
	holds, always := true, true
	t := c.l.lines[d.from:d.to]
	if d.name != "else" {
		v := condition{l: c.l, t: t, defined: c.lookUp, cpp: c.cpp}
		switch d.name {
		case "ifdef", "ifndef", "elifdef", "elifndef":
			holds = false
			if len(t) > 0 {
				_, holds = v.lookUp(c.l.text(t[0]))
			}
			holds, always = holds != (d.name[len(d.name)-4] == 'n'), !v.guess
		default:
			holds, always = v.evaluate()
		}
	}
	b.dead = g.sure || always && !holds
	b.first = !g.taken && holds
	b.active = g.outer && b.first
	g.taken = g.taken || holds
	g.sure = g.sure || always && holds
	g.branches = append(g.branches, b)
}

func (c *chooser) end(to int) {
	g := &c.open[len(c.open)-1]
	g.branches[len(g.branches)-1].to = to
}

// close ends a group and decides what stays of it.
func (c *chooser) close() {
	const deepest = 30 // each level looks at its tokens once more
	g := c.open[len(c.open)-1]
	c.open = c.open[:len(c.open)-1]
	all := len(c.open) < deepest
	for _, b := range g.branches {
		all = all && (b.dead || c.l.whole(b))
	}
	if b := &g.branches[0]; !g.taken && len(c.open) < deepest { // no other one stands in its way
		_, b.first = c.l.balanced(*b)
	}
	for _, b := range g.branches {
		if b.dead || !all && !b.first {
			c.l.leaveOut(b.from, b.to)
		}
	}
}

// leaveOut drops tokens. The last one tells where what stays before them ends.
func (l *lexer) leaveOut(from, to int) {
	if from >= to {
		return
	}
	for i := from; i < to; i++ {
		l.tokens[i].off = true
	}
	l.tokens[to-1].pair = int32(from - 1)
}

// whole tells whether a branch begins and ends between declarations, statements or elements.
func (l *lexer) whole(b branch) bool {
	before := b.from - 1
	for l.tokens[before].off {
		before = int(l.tokens[before].pair)
	}
	switch l.tokens[before].op {
	case none, ';', '{', '}', ',', ':', ')', kwElse, kwDo:
		if l.tokens[before].form != noForm && l.tokens[before].op == none &&
			!l.shouts(l.tokens[before]) { // a name, a literal
			return false
		}
	default:
		return false
	}
	last, ok := l.balanced(b)
	return ok &&
		(last.op == ';' || last.op == '}' || last.op == ',' || last.op == ':' ||
			l.shouts(last))
}

// balanced tells whether a branch closes the brackets that it opens, and returns its last token.
func (l *lexer) balanced(b branch) (last token, ok bool) {
	braces, others := 0, 0
	last = token{op: ';'}
	for _, t := range l.tokens[b.from:b.to] {
		if t.off {
			continue
		}
		switch t.op {
		case '{':
			braces++
		case '}':
			braces--
		case '(', '[':
			others++
		case ')', ']':
			others--
		}
		if braces < 0 || others < 0 {
			return last, false
		}
		last = t
	}
	return last, braces == 0 && others == 0
}

// shouts tells whether a token is a word in capitals at the beginning of its line, like END_TEST.
func (l *lexer) shouts(t token) bool {
	return t.form == word && t.fresh && !bytes.ContainsFunc(l.src[t.start:t.end], unicode.IsLower)
}
