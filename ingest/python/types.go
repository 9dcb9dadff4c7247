package python

import (
	"bytes"
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// annotation returns an instance of the type at i, and tells what it names.
func (w *walker) annotation(i int) *expr {
	return &expr{op: opType, x: w.typeName(i, typed)}
}

// typeName returns what an annotation or a base class says, and tells of the names in it.
func (w *walker) typeName(i int, how use) *expr {
	t := w.t
	switch t.Kind(i) {
	case lang.KType, lang.KParenthesizedExpression:
		return w.typeName(t.First(i), how)
	case lang.KIdentifier:
		e := w.name(t.Text(i))
		w.see(how, e, i)
		if c := w.class(); c != nil && e.name == "Self" {
			return known(c.cls)
		}
		return e
	case lang.KAttribute, lang.KMemberType:
		e := &expr{op: opMember, x: w.typeName(t.First(i), typed), name: t.Text(t.Last(i))}
		w.see(how, e, i)
		return e
	case lang.KString:
		return w.quoted(i, how)
	case lang.KNoneLiteral:
		return none
	case lang.KBinaryOperator, lang.KUnionType: // A | None
		var all []*expr
		for c := range t.Kids(i) {
			all = append(all, w.typeName(c, how))
		}
		return anyOf(all...)
	case lang.KSubscript, lang.KGenericType:
		return w.genericType(i, how)
	case lang.KList: // parameters of a Callable
		e := &expr{op: opMake, name: "tuple"}
		for c := range t.Kids(i) {
			e.args = append(e.args, w.typeName(c, how))
		}
		return e
	}
	return w.value(i)
}

// ellipsis is the name of an opIndex like Tuple[int, ...].
const ellipsis = "..."

// genericType reads Optional[X], List[X], Dict[K, V], Type[X] and the like.
func (w *walker) genericType(i int, how use) *expr {
	t := w.t
	base := t.First(i)
	e := &expr{op: opIndex, n: -1, x: w.typeName(base, how)}
	if last := e.x.name; last == "Literal" || last == "Annotated" {
		if x := t.Child(i, lang.FSubscript); x != 0 && last == "Annotated" {
			e.args = []*expr{w.typeName(x, typed)}
		}
		return e
	}
	for c := range t.Kids(i) {
		switch k := t.Kind(c); {
		case c == base || k == lang.KComment:
		case string(t.Bytes(c)) == ellipsis:
			e.name = ellipsis
		case k == lang.KOther || k == lang.KTypeParameter || k == lang.KTuple:
			for a := range t.Kids(c) {
				if string(t.Bytes(a)) == ellipsis {
					e.name = ellipsis
					continue
				}
				e.args = append(e.args, w.typeName(a, typed))
			}
		default:
			e.args = append(e.args, w.typeName(c, typed))
		}
	}
	return e
}

// quoted reads an annotation that is written as a string.
func (w *walker) quoted(i int, how use) *expr {
	text := strings.Trim(w.t.Text(i), `"' `)
	if c := w.t.ChildOf(i, lang.KStringContent); c != 0 {
		i = c
	}
	p := &typeParser{w: w, text: text, at: i, how: how}
	e := p.union()
	if p.text != "" {
		return unknown
	}
	return e
}

// comment reads `# type: X` behind an assignment, as it was written before annotations; nil if
// there is none.
func (w *walker) comment(i int) *expr {
	const most = 200
	end := w.t.End(i)
	line, _, _ := bytes.Cut(w.t.Slice(end, min(end+most, w.t.End(lang.Root))), []byte("\n"))
	text, ok := bytes.CutPrefix(bytes.TrimSpace(line), []byte("# type:"))
	if !ok || bytes.Contains(text, []byte("ignore")) {
		return nil
	}
	text, _, _ = bytes.Cut(text, []byte("#"))
	p := &typeParser{w: w, text: strings.TrimSpace(string(text)), at: i}
	quiet := w.quiet
	w.quiet = true // the names stand in a comment
	e := p.union()
	w.quiet = quiet
	if p.text != "" {
		return nil
	}
	return &expr{op: opType, x: e}
}

// typeParser reads types in strings: names, dots, brackets and bars.
type typeParser struct {
	w    *walker
	text string // what is left
	at   int
	how  use
}

func (p *typeParser) take(s string) bool {
	p.text = strings.TrimLeft(p.text, " \t\r\n")
	rest, ok := strings.CutPrefix(p.text, s)
	if ok {
		p.text = strings.TrimLeft(rest, " \t\r\n")
	}
	return ok
}

func (p *typeParser) word() string {
	n := 0
	for n < len(p.text) && (p.text[n] == '_' || p.text[n] >= 0x80 || isAlphanumeric(p.text[n])) {
		n++
	}
	word := p.text[:n]
	p.text = strings.TrimLeft(p.text[n:], " \t\r\n")
	return word
}

func isAlphanumeric(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
}

func (p *typeParser) union() *expr {
	all := []*expr{p.one()}
	for p.take("|") {
		all = append(all, p.one())
	}
	return anyOf(all...)
}

func (p *typeParser) one() *expr {
	if p.take("[") { // parameters of a Callable
		return &expr{op: opMake, name: "tuple", args: p.list(&expr{})}
	}
	name := p.word()
	switch name {
	case "":
		return unknown
	case "None":
		return none
	}
	e := p.w.name(name)
	if c := p.w.class(); c != nil && name == "Self" {
		return known(c.cls)
	}
	for p.take(".") {
		e = &expr{op: opMember, x: e, name: p.word()}
	}
	p.w.see(p.how, e, p.at)
	if p.take("[") {
		e = &expr{op: opIndex, n: -1, x: e}
		e.args = p.list(e)
	}
	return e
}

// list reads what stands in the brackets of a type.
func (p *typeParser) list(of *expr) []*expr {
	var out []*expr
	for p.text != "" && !p.take("]") {
		before := len(p.text)
		if p.take(ellipsis) {
			of.name = ellipsis
		}
		if !p.take(",") && !strings.HasPrefix(p.text, "]") {
			out = append(out, p.union())
		}
		if len(p.text) == before { // something that is no type
			p.text = ""
		}
	}
	return out
}

// asType returns what has the type that an annotation says. What a loop sets may be a type that
// holds itself: it is looked into a few levels, and for a while.
func (v *evaluator) asType(e *expr) types {
	const levels, most = 50, 10_000
	if v.typing == 0 {
		v.typed = 0
	}
	if v.typing >= levels || v.typed >= most {
		return nil
	}
	v.typing++
	v.typed++
	t := v.readType(e)
	v.typing--
	return t
}

// parts adds what a union consists of to out, each once.
func (e *expr) parts(seen map[*expr]bool, out []*expr) []*expr {
	switch {
	case seen[e]:
		return out
	case e.op != opAny:
		seen[e] = true
		return append(out, e)
	}
	seen[e] = true
	for _, a := range e.args {
		out = a.parts(seen, out)
	}
	return out
}

func (v *evaluator) readType(e *expr) types {
	switch e.op {
	case opName, opMember, opDef, opImport:
		x := v.bind(e)
		if x.object != nil && x.object.kind == isVar {
			return v.types(x.object.alias)
		}
		return v.instances(x.t)
	case opAny:
		var out types
		for _, a := range e.parts(map[*expr]bool{}, nil) {
			out = join(out, v.asType(a))
		}
		return out
	case opIndex:
		return v.genericOf(e)
	case opOperator: // an alias: A | B
		return join(v.asType(e.x), v.asType(e.args[0]))
	case opCall:
		return v.newType(e)
	case opAssigned:
		return v.asType(e.x)
	case opMake:
		if e.x != nil {
			return v.asType(e.x)
		}
		return opaque
	}
	return v.instances(v.types(e))
}

// newType returns what TypeVar("T", bound=X) and NewType("N", X) say as an annotation.
func (v *evaluator) newType(e *expr) types {
	callee := v.types(e.x)
	if len(callee) != 1 || callee[0].kind != sForeign {
		return nil
	}
	switch lastPart(callee[0].path) {
	case "TypeVar":
		s := &shape{kind: sVariable}
		var bound types // or what it may be: TypeVar("T", A, B)
		for i, a := range e.args {
			if a.op == opKeyword && a.name == "bound" {
				bound = v.asType(a.x)
			} else if a.op != opKeyword && i > 0 {
				bound = join(bound, v.asType(a))
			}
		}
		s.bound = known(bound)
		return types{s}
	case "NewType":
		if len(e.args) > 1 {
			return v.asType(e.args[1])
		}
	}
	return nil
}

// instances returns what a call of the classes in t makes.
func (v *evaluator) instances(t types) types {
	var out types
	for _, s := range t {
		switch s.kind {
		case sClass:
			if s.own {
				out = join(out, s.class.self)
			} else if len(s.args) > 0 {
				out = join(out, types{{kind: sInstance, class: s.class, args: s.args}})
			} else {
				out = join(out, s.class.one)
			}
		case sForeign:
			out = join(out, v.foreignType(s))
		case sVariableClass:
			out = join(out, s.args[0])
		}
	}
	return out
}

// foreignType returns an instance of a class outside of the tree.
func (v *evaluator) foreignType(s *shape) types {
	switch s.path {
	case "typing.Any", "typing_extensions.Any", "builtins.object":
		return nil
	case "typing.Text", "typing.AnyStr":
		return opaque
	}
	return anInstance(s.path, s.args...)
}

// genericOf returns what has a type like Optional[X] or List[X].
func (v *evaluator) genericOf(e *expr) types {
	base := v.types(e.x)
	if len(base) == 0 || len(e.args) == 0 {
		return v.asType(e.x)
	}
	s := base[0]
	if s.kind != sForeign {
		if s.kind == sClass {
			return types{{kind: sInstance, class: s.class, args: v.eachType(e.args)}}
		}
		return v.asType(e.x)
	}
	last := e.args[len(e.args)-1]
	switch lastPart(s.path) {
	case "Optional", "Final", "ClassVar", "Annotated", "Required", "NotRequired", "ReadOnly",
		"Mapped":
		return v.asType(e.args[0])
	case "Union":
		var out types
		for _, a := range e.args {
			out = join(out, v.asType(a))
		}
		return out
	case "Type", "type":
		return v.classesOf(v.asType(e.args[0]))
	case "Literal":
		return opaque
	case "Callable":
		args := []types{v.asType(last)}
		if e.args[0].op == opMake {
			args = append(args, v.eachType(e.args[0].args)...)
		}
		return anInstance(callable, args...)
	case "Tuple", "tuple":
		if e.name == ellipsis {
			return iterable(v.asType(e.args[0]))
		}
		return anInstance(tupleClass, v.eachType(e.args)...)
	}
	return anInstance(s.path, v.eachType(e.args)...)
}

func (v *evaluator) eachType(of []*expr) []types {
	out := make([]types, len(of))
	for i, e := range of {
		out[i] = v.asType(e)
	}
	return out
}

// classesOf returns the classes of values.
func (v *evaluator) classesOf(t types) types {
	var out types
	for _, s := range t {
		switch s.kind {
		case sInstance:
			if s.own {
				out = join(out, s.class.cls)
			} else {
				out = join(out, s.class.whole)
			}
		case sForeignInstance:
			if s.path != "" {
				out = join(out, types{{kind: sForeign, path: s.path}})
			}
		case sVariable:
			out = join(out, types{{kind: sVariableClass, args: []types{{s}}}})
		}
	}
	return out
}
