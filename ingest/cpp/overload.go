package cpp

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// overload returns which of the functions of a name is called, nil if that is not certain.
func (r *resolver) overload(v value, args []*typ) *entity {
	first := v.of
	if first.has(isC) || !r.f.cpp {
		return first
	}
	var best *entity
	most, ties := 0, 0
	for e := r.a.names.find(nameIn{first.scope, first.name}); e != nil; e = e.next {
		if e.kind != isFunction || r.nearness(e) < 0 {
			continue
		}
		n := r.fits(e, v.recv, args)
		switch {
		case n == 0:
		case n > most:
			best, most, ties = e, n, 0
		case n == most:
			ties++
		}
	}
	if ties > 0 {
		return nil
	}
	return best
}

// alone returns the only function of a name that takes so many arguments, nil if there are others:
// it is meant also where the types of the arguments are not known well enough.
func (r *resolver) alone(first *entity, args int) *entity {
	var out *entity
	for e := r.a.names.find(nameIn{first.scope, first.name}); e != nil; e = e.next {
		if e.kind != isFunction || r.nearness(e) < 0 || !e.typed.takes(args) {
			continue
		}
		if out != nil {
			return nil
		}
		out = e
	}
	return out
}

// takes tells whether a function can be called with so many arguments.
func (d *declaration) takes(args int) bool {
	return args >= int(d.need) && (args <= len(d.shape().params) || d.has(isVariadic))
}

// fits says how well arguments fit a function, 0 if they do not.
func (r *resolver) fits(e *entity, recv followed, args []*typ) int {
	const enough = 1000
	d := e.typed
	params := d.shape().params
	if !d.takes(len(args)) {
		return 0
	}
	n := enough
	if d.has(isVariadic) {
		n -= 10
	}
	for i, x := range args {
		if i >= len(params) {
			break
		}
		score := r.converts(x, params[i], d.shape().templates)
		if score < 0 || !r.agrees(params, args[:i+1], d.shape().templates) {
			return 0
		}
		n += score
	}
	if recv.of != nil && !d.has(isStatic) && d.has(isConst) != recv.con {
		n--
		if recv.con { // unless it is mutable
			n -= enough / 2
		}
	}
	if r.seen.sees(e.file) {
		n += 2
	}
	return n
}

// agrees tells whether the last argument gives a template's parameter the type that those before it
// gave it: f(T, T).
func (r *resolver) agrees(params, args []*typ, templates []string) bool {
	last := len(args) - 1
	p := params[last]
	if args[last] == nil || !slices.Contains(templates, p.name) {
		return true
	}
	b := r.follow(args[last])
	for i, x := range args[:last] {
		if x == nil || params[i].name != p.name {
			continue
		}
		a := r.follow(x)
		if a.name != "" && b.name != "" && (a.of != b.of || !sameName(a.name, b.name)) {
			return false
		}
	}
	return true
}

// operand is expr for what overloads are chosen by: its type tells whether it may be moved from.
func (r *resolver) operand(i int) *typ {
	x := r.expr(i)
	if x == nil || x.basic || !r.f.cpp {
		return x
	}
	moves := false
	switch r.t.Kind(i) {
	case lang.KCallExpression:
		moves = !x.ref || x.moves || r.t.FieldText(i, lang.FFunction) == "std::move"
	case lang.KBinaryExpression, lang.KTypeAssertion:
		moves = !x.ref || x.moves
	}
	if moves != x.moves {
		x = new(*x)
		x.moves = moves
	}
	return x
}

// converts adds to convertsTo how a reference binds, and that one const fits the other best.
func (r *resolver) converts(x, param *typ, templates []string) int {
	n := r.convertsTo(x, param, templates)
	switch {
	case n <= 0:
	case slices.Contains(templates, param.name):
		return n - 1
	case param.moves && (n == byConversion || x.basic || x.moves && !x.con):
		return n + 2
	case param.moves:
		return -1
	case n > byConversion && x.con == param.con:
		return n + 1
	}
	return n
}

// byConversion is how well a value fits that a constructor may turn into what is wanted.
const byConversion = 1

// constructible tells whether a class may be made of a value without being named.
func (r *resolver) constructible(class *entity, from followed) bool {
	for e := r.a.names.find(nameIn{class, class.name}); e != nil; e = e.next {
		params := e.typed.shape().params
		if e.kind != isFunction || len(params) > 0 && e.typed.takes(1) &&
			r.follow(params[0]).of != class && (!params[0].ref || params[0].con || params[0].moves) {
			return true
		}
	}
	return from.of != nil || len(class.shape().bases) > 0 // by an operator, or one that is inherited
}

// convertsTo says how well a value of a type fits a parameter: 0 if nothing is known, -1 if it does
// not.
func (r *resolver) convertsTo(x, param *typ, templates []string) int {
	const same, derived, number, through = 30, 20, 10, 5
	if x == nil {
		return 0
	}
	for _, name := range templates {
		if name == param.name {
			return same - 1 // whatever x is, but after a function that names its type
		}
	}
	a, p := r.follow(x), r.follow(param)
	switch {
	case x == zeroType && p.ptr > 0:
		return number
	case a.ptr > 0 && p.ptr > 0 && a.con && !p.con && a.fn == nil && p.fn == nil &&
		a.name != "nullptr":
		return -1 // const is not taken away
	case a.name == "" && a.fn == nil || p.name == "" && p.fn == nil:
		return 0
	case a.fn != nil || p.fn != nil:
		if a.fn != nil && p.fn != nil {
			return same
		}
		return 0
	case a.of != nil && a.of == p.of && a.ptr == p.ptr:
		return same
	case a.of != nil && p.of != nil && a.ptr == p.ptr && r.derives(a.of, p.of, 0):
		return derived
	case a.basic && p.basic:
		return arithmetic(a, p)
	case a.of == p.of && sameName(a.name, p.name) && a.ptr == p.ptr:
		return same
	case a.ptr > 0 && p.ptr > 0:
		if p.name == "void" {
			return through
		}
		if a.name == "nullptr" {
			return number
		}
		return -1
	case a.of != nil && a.of.kind == isEnum && p.basic && a.ptr == 0 && p.ptr == 0:
		if a.of.has(isScoped) {
			return -1
		}
		return arithmetic(followed{name: "char"}, p) // as what is smaller than int
	case p.ptr > 0 && a.ptr == 0 && a.basic, p.basic && p.ptr == 0 && a.ptr > 0 && p.name != "bool":
		return -1
	case p.basic && a.of != nil && a.of.kind == isClass, p.ptr > 0 && a.of != nil:
		return 0
	case p.of != nil && p.of.kind == isClass && p.of.defined && !r.constructible(p.of, a):
		return 0
	}
	return byConversion
}

// sameName compares the names of types outside of the tree, which a file may have opened.
func sameName(a, b string) bool {
	_, a = cut(a)
	_, b = cut(b)
	return a == b
}

// small are the types that become int before anything else.
const small = " bool char short unsigned char signed char unsigned short "

// arithmetic compares types that are keywords.
func arithmetic(a, p followed) int {
	const same, close, far = 30, 20, 10
	switch {
	case a.ptr != p.ptr:
		if a.name == "nullptr" && p.ptr > 0 || p.name == "bool" && p.ptr == 0 {
			return far
		}
		return -1
	case a.name == p.name:
		return same
	case a.ptr > 0:
		if a.name == "nullptr" || p.name == "void" {
			return far
		}
		return -1
	case p.name == "int" && strings.Contains(small, " "+a.name+" "),
		p.name == "double" && a.name == "float":
		return same - 1
	case isFloat(a.name) == isFloat(p.name):
		return close
	}
	return far
}

func isFloat(name string) bool {
	return strings.HasSuffix(name, "double") || name == "float"
}

func (r *resolver) derives(from, to *entity, depth int) bool {
	return from == to || r.ancestors.do(step{at: from, depth: depth}, func() *entity {
		for _, b := range from.shape().bases {
			if base := r.follow(b).of; base != nil && depth < deepest && r.derives(base, to, depth+1) {
				return base
			}
		}
		return nil
	}) != nil
}
