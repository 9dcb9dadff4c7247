package syntax

import (
	"bytes"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// File is a parsed file.
type File struct {
	Tree       *lang.Tree
	Cpp        bool // C++, not C
	Includes   []Include
	Macros     []Macro
	Undefines  []Undefine
	Conditions Conditions
}

// Mode says what is read of a file.
type Mode struct {
	Cpp     bool // it is C++; a file that may be either is looked at
	Header  bool // it may be either
	Outline bool // the bodies of functions are left out
}

const deepest = 200 // levels of statements and expressions

// node is a place of the tree that is being made.
type node = lang.Place

// parser reads tokens. Everything between two brackets is read with stop at the closing one.
type parser struct {
	lexer
	b       lang.Builder
	t       []token
	i       int // the next token
	stop    int // where the innermost list of tokens ends
	depth   int
	cpp     bool
	outline bool
	notes   notes
	pending []node // parameters of the template that is being read
}

// notes are what stands between declarations: comments and directives.
type notes struct {
	comments []span
	includes []Include
	macros   []define
}

var parsers = sync.Pool{New: func() any { return &parser{} }}

// Parse reads a file.
func Parse(src []byte, m Mode) *File {
	p := parsers.Get().(*parser)
	defer parsers.Put(p)
	cpp := m.Cpp
	c := p.prepare(src, cpp)
	if m.Header && !cpp && p.looksLikeCpp() {
		cpp = true
		c = p.prepare(src, cpp)
	}
	p.cpp, p.outline, p.depth = cpp, m.Outline, 0
	f := &File{Cpp: cpp, Includes: c.include, Macros: make([]Macro, len(c.macros)),
		Undefines: c.undefines, Conditions: c.conditions}
	for i := range c.macros {
		f.Macros[i] = c.macros[i].Macro
	}
	p.notes = notes{p.comments, c.include, c.macros}
	p.b.Reset()
	root := p.b.Node(lang.KSourceFile, 0, uint32(len(src)))
	if at, ok := p.match(); !ok {
		p.b.Add(root, lang.FNone, p.b.Node(lang.KError, at, at+1))
	}
	p.i, p.stop = 1, len(p.t)-1
	p.declarations(root, "")
	f.Tree = p.b.Tree(src, root)
	return f
}

// prepare cuts the file into the tokens that are read.
func (p *parser) prepare(src []byte, cpp bool) *chooser {
	p.run(src, cpp)
	c := &chooser{l: &p.lexer, cpp: cpp}
	c.run()
	p.t = p.t[:0]
	for _, t := range p.tokens {
		if !t.off {
			t.pair = 0
			p.t = append(p.t, t)
		}
	}
	return c
}

// looksLikeCpp tells whether a header that was read as C is C++.
func (p *parser) looksLikeCpp() bool {
	for i := 1; i+2 < len(p.t); i++ {
		t, next := &p.t[i], &p.t[i+1]
		if t.op == opScope {
			return true
		}
		if t.form != word || t.op != none || !t.fresh {
			continue
		}
		after := p.t[i+2].op
		switch string(p.src[t.start:t.end]) {
		case "namespace":
			if next.op == '{' || next.form == word && after == '{' {
				return true
			}
		case "template":
			if next.op == '<' {
				return true
			}
		case "class":
			if next.form == word && (after == '{' || after == ':' || after == ';') {
				return true
			}
		case "public", "private", "protected":
			if next.op == ':' && p.t[i+2].fresh {
				return true
			}
		case "using":
			if next.form == word && p.t[i+2].form != punct {
				return true
			}
		}
	}
	return false
}

// word returns the text of a token.
func (p *parser) word(i int) string { return string(p.src[p.t[i].start:p.t[i].end]) }

// op returns the next token's, none at the end of the list.
func (p *parser) op() op {
	if p.i >= p.stop {
		return none
	}
	return p.t[p.i].op
}

// name tells whether a token is a name.
func (p *parser) name(i int) bool { return p.t[i].form == word && p.t[i].op == none }

// between reads what stands between two brackets and goes on behind them.
func (p *parser) between(open int, read func()) {
	end, stop := int(p.t[open].pair), p.stop
	p.depth++
	if p.depth > deepest {
		p.b.TooDeep()
	} else {
		p.i, p.stop = open+1, end
		read()
	}
	p.depth--
	p.i, p.stop = end+1, stop
}

// skipParens goes past what stands in parentheses, if something does here.
func (p *parser) skipParens() {
	if p.op() == '(' {
		p.step()
	}
}

// leaf makes a node of tokens, the last one not included.
func (p *parser) leaf(k lang.Kind, from, to int) node {
	return p.b.Node(k, p.t[from].start, p.t[to-1].end)
}

// flush adds the comments and directives that stand before a place.
func (p *parser) flush(parent node, before uint32) {
	n := &p.notes
	after := p.t[p.i-1].end // what stands before is part of something else
	for {
		at := before
		if len(n.comments) > 0 {
			at = min(at, n.comments[0].start)
		}
		if len(n.includes) > 0 {
			at = min(at, n.includes[0].At)
		}
		if len(n.macros) > 0 {
			at = min(at, n.macros[0].At)
		}
		switch {
		case at >= before:
			return
		case len(n.comments) > 0 && n.comments[0].start == at:
			if at >= after {
				p.b.Add(parent, lang.FNone, p.b.Node(lang.KComment, at, n.comments[0].end))
			}
			n.comments = n.comments[1:]
		case len(n.includes) > 0 && n.includes[0].At == at:
			x := p.b.Node(lang.KInclude, at, n.includes[0].End)
			p.b.Add(x, lang.FPath, p.b.Node(lang.KString, at, n.includes[0].End))
			p.b.Add(parent, lang.FNone, x)
			n.includes = n.includes[1:]
		default:
			p.b.Add(parent, lang.FNone, p.macro(&n.macros[0]))
			n.macros = n.macros[1:]
		}
	}
}

func (p *parser) macro(m *define) node {
	x := p.b.Node(lang.KMacro, m.line.start, m.line.end)
	p.b.Add(x, lang.FName, p.b.Node(lang.KIdentifier, m.At, m.At+uint32(len(m.Name))))
	if m.Takes {
		p.b.Add(x, lang.FParameters, p.b.Node(lang.KParameters, m.param.start, m.param.end))
	}
	return x
}

// attribute tells whether a word looks like a macro that says something about a declaration, not
// like its name: EXPORT, __init.
func (p *parser) attribute(i int) bool {
	w := p.word(i)
	if strings.HasPrefix(w, "__") {
		return true
	}
	const shortest = 1
	return len(w) > shortest && strings.ToUpper(w) == w && strings.Trim(w, "0123456789_") != ""
}

// alone tells whether the next token looks like a macro and has its line for itself.
func (p *parser) alone() bool {
	return p.name(p.i) && p.t[p.i].fresh && p.t[p.i+1].fresh && p.attribute(p.i)
}

// gap tells whether an empty line stands before a token.
func (p *parser) gap(i int) bool {
	return bytes.Count(p.src[p.t[i-1].end:p.t[i].start], []byte("\n")) > 1
}

// lone reads a macro that stands for statements or declarations.
func (p *parser) lone() node {
	n := p.leaf(lang.KExpressionStatement, p.i, p.i+1)
	p.b.Add(n, lang.FNone, p.leaf(lang.KIdentifier, p.i, p.i+1))
	p.i++
	return n
}
