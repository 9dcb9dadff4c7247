package syntax

import (
	"slices"
	"strings"
)

// Macro is a #define.
type Macro struct {
	Name   string
	At     uint32
	Value  int32 // in a condition, as far as its own file tells
	Takes  bool  // it takes arguments
	Off    bool  // in a branch that the reference platform does not take
	Undone bool  // by an #undef of its file
	*Body        // never nil
}

// Body is what the body of a macro does to those that use it.
type Body struct {
	Uses  []Use
	Opens []string // the namespaces that it opens and leaves open, without inline ones
	Ends  bool     // it closes what another one opened
	Rest  uint8    // the parameter that takes all further arguments, from 1; 0 if none does
}

// noBody is what most macros have: a literal does nothing.
var noBody = &Body{}

// Pattern is a name in the body of a macro, perhaps pasted together. A byte from 1 to MostParams
// stands for the argument of that number.
type Pattern string

// MostParams is how many parameters of a macro are told apart.
const MostParams = ' ' - 1

func isParam(r rune) bool { return r <= MostParams }

// Param returns which parameter a pattern is, 0 if it is something else.
func (p Pattern) Param() int {
	if len(p) == 1 && isParam(rune(p[0])) {
		return int(p[0])
	}
	return 0
}

// Plain tells whether a pattern is a name whatever the arguments are.
func (p Pattern) Plain() bool { return !strings.ContainsFunc(string(p), isParam) }

// With puts arguments in. It returns "" if one that is needed is no word.
func (p Pattern) With(args []Pattern) Pattern {
	const longest = 200
	if p.Plain() {
		return p
	}
	var out []byte
	for _, c := range []byte(p) {
		switch {
		case !isParam(rune(c)):
			out = append(out, c)
		case c == 0 || int(c) > len(args) || args[c-1] == "" || len(out) > longest:
			return ""
		default:
			out = append(out, args[c-1]...)
		}
	}
	return Pattern(out)
}

// Role is what the body of a macro does with a name.
type Role uint8

// The roles. From Announces on parentheses follow the name.
const (
	Mentions Role = iota
	Ends          // nothing follows: what calls the macro calls it
	Announces
	Calls
	Defines // a function; it is a bit, which these may be added to:

	Static Role = 1 << 3
	Head   Role = 1 << 4 // only if a body follows the macro
)

// Use is a name in the body of a macro.
type Use struct {
	Name     Pattern
	Role     Role
	In       uint8 // the use in whose parentheses it stands, from 1; 0 for none
	Argument uint8 // in which of its arguments, from 1
	Whole    bool  // it is all of that argument
}

// define is a macro with its places in the file.
type define struct {
	Macro
	line  span // from its # on
	param span // the parameters
}

const mostUses = 200 // names in the body of a macro that are kept

// macro returns what d defines.
func (l *lexer) macro(d directive) (define, bool) {
	if d.from == d.to || l.lines[d.from].form != word {
		return define{}, false
	}
	name := l.lines[d.from]
	m := define{Macro: Macro{Name: l.text(name), At: name.start, Body: noBody}, line: d.span}
	r := bodyReader{l: l, t: l.lines[d.from+1 : d.to]}
	if m.Takes = r.op(0) == '(' && r.t[0].start == name.end; m.Takes {
		m.param = r.parameters()
	}
	r.read()
	r.Opens, r.Ends = l.opens(r.t)
	if len(r.Uses) > 0 || len(r.Opens) > 0 || r.Ends {
		m.Body = &Body{slices.Clone(r.Uses), r.Opens, r.Ends, r.Rest}
	}
	return m, true
}

// bodyReader reads what follows the name of a macro.
type bodyReader struct {
	Body
	l      *lexer
	t      []token
	params []string
	open   []parenthesis
	braces int
	static bool // since the last declaration ended
}

// parenthesis is one that is open.
type parenthesis struct {
	in, argument uint8 // as for a Use
	list         bool  // it is the one of that use, not one inside of an argument
}

func (r *bodyReader) op(i int) op {
	if i < 0 || i >= len(r.t) {
		return none
	}
	return r.t[i].op
}

// parameters takes the list of parameters and returns where it stands.
func (r *bodyReader) parameters() span {
	n := 1
	for ; n < len(r.t) && r.op(n) != ')'; n++ {
		switch {
		case r.t[n].form == word:
			r.params = append(r.params, r.l.text(r.t[n]))
		case r.op(n) == opDots:
			if r.t[n-1].form != word {
				r.params = append(r.params, "__VA_ARGS__")
			}
			r.Rest = uint8(min(len(r.params), MostParams))
		}
	}
	n = min(n, len(r.t)-1)
	at := span{r.t[0].start, r.t[n].end}
	r.t, r.params = r.t[n+1:], r.params[:min(len(r.params), MostParams)]
	return at
}

func (r *bodyReader) read() {
	for i := 0; i < len(r.t) && len(r.Uses) < mostUses; i++ {
		switch t := r.t[i]; t.op {
		case '(':
			in := r.inner()
			r.open = append(r.open, parenthesis{in: in.in, argument: in.argument})
		case ')':
			r.open = r.open[:max(len(r.open)-1, 0)]
		case ',':
			if in := r.inner(); in.list && in.argument < MostParams {
				r.open[len(r.open)-1].argument++
			}
		case '{':
			r.braces++
		case '}':
			r.braces, r.static = r.braces-1, false
		case ';', kwStatic:
			r.static = t.op == kwStatic
		case none:
			if t.form == word || t.form == number && r.inner().list {
				i = r.use(i)
			}
		}
	}
}

func (r *bodyReader) inner() parenthesis {
	if len(r.open) == 0 {
		return parenthesis{}
	}
	return r.open[len(r.open)-1]
}

// use reads the name that begins at a token, and the parenthesis behind it. It returns the last
// token that it has taken.
func (r *bodyReader) use(first int) (last int) {
	name := r.piece(first)
	for last = first; r.op(last+1) == opPaste && last+2 < len(r.t) && r.t[last+2].form != punct; {
		last += 2
		name += r.piece(last)
	}
	before, after, in := r.op(first-1), r.op(last+1), r.inner()
	member := before == '.' || before == opArrow || before == opScope
	if before == '#' || member && name.Param() == 0 {
		return last
	}
	u := Use{Name: name, In: in.in, Argument: in.argument,
		Whole: in.list && (before == '(' || before == ',') && (after == ')' || after == ',')}
	if !member {
		u.Role = r.role(first, last)
	}
	r.Uses = append(r.Uses, u)
	if after != '(' {
		return last
	}
	r.open = append(r.open, parenthesis{uint8(len(r.Uses)), 1, true})
	return last + 1
}

func (r *bodyReader) piece(i int) Pattern {
	text := r.l.text(r.t[i])
	if n := slices.Index(r.params, text); n >= 0 {
		return Pattern([]byte{byte(n + 1)})
	}
	return Pattern(text)
}

// role tells by what stands around a name what is done with it.
func (r *bodyReader) role(first, last int) Role {
	switch {
	case last+1 == len(r.t):
		return Ends
	case last+2 == len(r.t) && first > 0 && r.piece(first).Param() > 0 && r.piece(last+1).Param() > 0:
		return r.defines() | Head // type name parameters
	case r.op(last+1) != '(':
		return Mentions
	}
	typ := first - 1
	for r.op(typ) == '*' {
		typ--
	}
	builtin := r.op(typ) == kwBuiltin
	if len(r.open) > 0 || !builtin && (typ < 0 || r.t[typ].form != word || r.op(typ) != none) {
		return Calls
	}
	behind := r.behind(last + 1)
	typed := builtin || r.braces == 0 && (r.static || typ == first-1) // else a * f(b)
	switch {
	case r.braces == 0 && r.op(behind) == '{':
		return r.defines()
	case r.braces == 0 && typed && behind == len(r.t):
		return r.defines() | Head
	case typed:
		return Announces
	}
	return Calls
}

func (r *bodyReader) defines() Role {
	if r.static {
		return Defines | Static
	}
	return Defines
}

// behind returns the token behind the parenthesis that closes one.
func (r *bodyReader) behind(open int) int {
	i := open + 1
	for depth := 1; depth > 0 && i < len(r.t); i++ {
		switch r.op(i) {
		case '(':
			depth++
		case ')':
			depth--
		}
	}
	return i
}

// opens lists the namespaces that a macro opens without closing them, and tells whether it closes
// more than it opens.
func (l *lexer) opens(body []token) (out []string, ends bool) {
	depth, inline := 0, false
	for i := 0; i < len(body); i++ {
		switch body[i].op {
		case kwQualifier:
			inline = true
			continue
		case kwNamespace:
			for i++; i < len(body) && body[i].op != '{'; i++ {
				if body[i].form == word && body[i].op == none && !inline {
					out = append(out, l.text(body[i]))
				}
			}
			depth++
		case '{':
			depth++
		case '}':
			depth--
		}
		inline = false
	}
	if depth <= 0 {
		out = nil
	}
	return out, depth < 0
}
