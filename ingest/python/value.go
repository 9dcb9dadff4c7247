package python

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// walker goes through a file. In the first pass it fills in the tables, in the second it tells the
// reporter what stands where.
type walker struct {
	a *analyzer
	m *module
	t *lang.Tree
	s *scope
	r *reporter // nil in the first pass

	maybe  bool // below an if or try of the module, whose other ways may define the same
	quiet  bool // what is looked at was told already
	naming bool // strings may be names of types
	async  bool // of the last with statement
	itself int  // the string that TypeVar and NewType get first: their own name
}

// see tells that something is used at a place.
func (w *walker) see(how use, e *expr, at int) {
	if w.r != nil && !w.quiet {
		w.r.events = append(w.r.events, event{e: e, at: at, how: how, from: w.r.from})
	}
}

// value returns the expression at i and tells what it uses.
func (w *walker) value(i int) *expr {
	if i == 0 {
		return unknown
	}
	t := w.t
	switch t.Kind(i) {
	case lang.KIdentifier:
		e, held := w.lookUp(t.Text(i))
		if !held {
			w.see(used, e, i)
		}
		return e
	case lang.KAttribute:
		e := w.attribute(i)
		w.see(used, e, i)
		return w.current(i, e)
	case lang.KCall:
		return w.call(i)
	case lang.KParenthesizedExpression:
		return w.value(t.First(i))
	case lang.KAwait:
		return &expr{op: opAwait, x: w.value(t.First(i))}
	case lang.KSubscript:
		return w.subscript(i)
	case lang.KConditionalExpression:
		return w.conditional(i)
	case lang.KBooleanOperator, lang.KNotOperator, lang.KComparisonOperator:
		e, _, _ := w.test(i)
		return e
	case lang.KBinaryOperator:
		return w.binary(i)
	case lang.KNamedExpression:
		e := w.value(t.Child(i, lang.FValue))
		w.assign(t.Child(i, lang.FName), e)
		return e
	case lang.KLambda:
		return w.lambda(i)
	case lang.KYield:
		return w.yield(i)
	case lang.KUnaryOperator:
		return w.value(t.First(i))
	}
	return w.literal(i)
}

// literal returns a container or constant, or visits what is none.
func (w *walker) literal(i int) *expr {
	t := w.t
	switch k := t.Kind(i); k {
	case lang.KListComprehension, lang.KSetComprehension, lang.KDictionaryComprehension,
		lang.KGeneratorExpression:
		return w.comprehension(i)
	case lang.KList, lang.KTuple, lang.KSet, lang.KExpressionList:
		e := &expr{op: opMake, name: literalType(k)}
		for c := range t.Kids(i) {
			if x := w.value(c); len(e.args) < manyParts {
				e.args = append(e.args, x)
			}
		}
		return e
	case lang.KDictionary:
		return w.dictionary(i)
	case lang.KNoneLiteral:
		return none
	case lang.KComment, lang.KStringContent:
		return none
	case lang.KListSplat, lang.KDictionarySplat:
		return &expr{op: opStar, x: w.value(t.First(i))}
	}
	for c := range t.Kids(i) {
		w.statement(c)
	}
	b := literalType(t.Kind(i))
	if b == "" {
		return unknown
	}
	e := &expr{op: opMake, name: b}
	if w.naming && b == "str" && i != w.itself {
		e.x = w.quoted(i, typed)
	}
	return e
}

// withTypes runs fn where strings may be names of types: List["A"], cast("A", x).
func (w *walker) withTypes(fn func()) {
	old := w.naming
	w.naming = true
	fn()
	w.naming = old
}

// manyParts is how many parts of a literal say what it holds: there are tables in source code.
const manyParts = 16

func (w *walker) dictionary(i int) *expr {
	var keys, values []*expr
	for c := range w.t.Kids(i) {
		if w.t.Kind(c) != lang.KPair {
			w.value(c)
			continue
		}
		k, v := w.value(w.t.Child(c, lang.FKey)), w.value(w.t.Child(c, lang.FValue))
		if len(keys) < manyParts {
			keys, values = append(keys, k), append(values, v)
		}
	}
	return &expr{op: opMake, name: "dict", args: []*expr{anyOf(keys...), anyOf(values...)}}
}

// literalType returns the built-in class of a literal.
func literalType(k lang.Kind) string {
	switch k {
	case lang.KString, lang.KConcatenatedString:
		return "str"
	case lang.KList, lang.KListComprehension:
		return "list"
	case lang.KDictionary, lang.KDictionaryComprehension:
		return "dict"
	case lang.KSet, lang.KSetComprehension:
		return "set"
	case lang.KTuple, lang.KExpressionList:
		return "tuple"
	case lang.KGeneratorExpression:
		return "Generator"
	case lang.KInteger:
		return "int"
	case lang.KFloat:
		return "float"
	case lang.KTrue, lang.KFalse, lang.KComparisonOperator, lang.KNotOperator:
		return "bool"
	}
	return ""
}

// name returns what a name stands for by Python's scopes.
func (w *walker) name(name string) *expr {
	e, _ := w.lookUp(name)
	return e
}

// lookUp returns what a name stands for; held tells that it is a variable of a function, which is
// no definition by itself.
func (w *walker) lookUp(name string) (e *expr, held bool) {
	inside := true // no function lies between here and s
	for s := w.s; s != nil; s = s.up {
		if s.outside[name] {
			break
		}
		if inside {
			if e, ok := s.Find(name); ok {
				if s.class != nil && e.op != opDef && s.class.members[name] != nil {
					return &expr{op: opMember, x: known(s.class.whole), name: name}, false
				}
				return e, e.op != opDef && e.op != opImport
			}
		} else if s.fn != nil {
			if e := s.ever(name); e != nil {
				return e, e.op != opDef && e.op != opImport
			}
		}
		inside = inside && s.fn == nil
	}
	return &expr{op: opName, name: name, mod: w.m}, false
}

// attribute returns x.name and tells of the use of x.
func (w *walker) attribute(i int) *expr {
	x := w.value(w.t.Child(i, lang.FObject))
	return &expr{op: opMember, x: x, name: w.t.FieldText(i, lang.FAttribute)}
}

// current returns what is known here of an attribute: it may just have been set or tested.
func (w *walker) current(i int, e *expr) *expr {
	if now, ok := w.s.Member(func() string { return dotted(w.t, i) }); ok {
		return now
	}
	return e
}

// dotted returns the text of a name or a chain of attributes, "" for anything else.
func dotted(t *lang.Tree, i int) string {
	switch t.Kind(i) {
	case lang.KIdentifier, lang.KDottedName:
		return t.Text(i)
	case lang.KAttribute, lang.KMemberType:
		x := t.First(i)
		if head := dotted(t, x); head != "" {
			return head + "." + t.Text(t.Last(i))
		}
	}
	return ""
}

func (w *walker) call(i int) *expr {
	t := w.t
	fn, args := t.Child(i, lang.FFunction), t.Child(i, lang.FArguments)
	if t.Kind(fn) == lang.KIdentifier && string(t.Bytes(fn)) == "super" {
		return w.superCall(args)
	}
	var callee *expr
	switch t.Kind(fn) {
	case lang.KIdentifier:
		var held bool
		if callee, held = w.lookUp(t.Text(fn)); held {
			callee = &expr{op: opAny, args: []*expr{callee}}
		}
		w.see(called, callee, fn)
	case lang.KAttribute:
		callee = w.attribute(fn)
		w.see(called, callee, t.Child(fn, lang.FAttribute))
		callee = w.current(fn, callee)
	case lang.KSubscript: // something out of a table, List[int]
		callee = w.value(fn)
		at := t.Child(fn, lang.FValue)
		if dotted(t, at) == "" {
			at = args
		}
		w.see(called, callee, at)
	default: // the result of a call
		callee = w.value(fn)
		w.see(called, callee, args)
	}
	e := &expr{op: opCall, x: callee}
	switch callee.name {
	case "cast", "ForeignKey", "OneToOneField", "ManyToManyField":
		w.withTypes(func() { e.args = w.arguments(args) })
	case "TypeVar", "NewType":
		w.itself = t.First(args)
		w.withTypes(func() { e.args = w.arguments(args) })
	default:
		e.args = w.arguments(args)
	}
	w.seeArguments(e, args)
	for _, a := range e.args {
		if fn := a.lambda(); fn != nil {
			for _, p := range fn.params {
				if p.value.op == opParam { // what it gets is up to what it is given to
					p.value.args = append(p.value.args[:1:1], e)
				}
			}
		}
	}
	return e
}

// lambda returns the lambda that an argument is, nil if it is none.
func (e *expr) lambda() *function {
	if e.op == opKeyword {
		e = e.x
	}
	if e.op == opKnown && len(e.t) == 1 && e.t[0].kind == sFunc && e.t[0].fn.name == "lambda" {
		return e.t[0].fn
	}
	return nil
}

func (w *walker) arguments(args int) []*expr {
	if args == 0 {
		return nil
	}
	if w.t.Kind(args) == lang.KGeneratorExpression {
		return []*expr{w.value(args)}
	}
	var out []*expr
	for c := range w.t.Kids(args) {
		switch w.t.Kind(c) {
		case lang.KComment:
		case lang.KKeywordArgument:
			out = append(out, &expr{op: opKeyword, name: w.t.FieldText(c, lang.FName),
				x: w.value(w.t.Child(c, lang.FValue))})
		default:
			out = append(out, w.value(c))
		}
	}
	return out
}

// superCall returns super(), whose members are those of the classes after the one around it.
func (w *walker) superCall(args int) *expr {
	if list := w.arguments(args); len(list) > 0 {
		return &expr{op: opSuper, x: list[0]}
	}
	if c := w.class(); c != nil {
		return known(types{{kind: sSuper, class: c}})
	}
	return unknown
}

// class returns the class around, nil if there is none.
func (w *walker) class() *class {
	for s := w.s; s != nil; s = s.up {
		if s.class != nil {
			return s.class
		}
	}
	return nil
}

func (w *walker) subscript(i int) *expr {
	t := w.t
	x := t.Child(i, lang.FValue)
	e := &expr{op: opIndex, n: -1, x: w.value(x)}
	for c := range t.Kids(i) {
		switch {
		case c == x:
		case t.Kind(c) == lang.KSlice:
			w.literal(c)
			return e.x
		default:
			if n, err := strconv.ParseInt(t.Text(c), 10, 32); err == nil && n >= 0 {
				e.n = int32(n)
			}
			if x := e.x.name; x != "" && x[0] >= 'A' && x[0] <= 'Z' {
				w.withTypes(func() { e.args = append(e.args, w.value(c)) })
			} else {
				e.args = append(e.args, w.value(c))
			}
		}
	}
	return e
}

// between returns what stands between two children, the operator, or between one and the end of
// its parent.
func (w *walker) between(a, b int) string {
	end := w.t.Start(b)
	if b < a {
		end = w.t.End(b)
	}
	return string(bytes.TrimSpace(w.t.Slice(w.t.End(a), end)))
}

// operators are the methods that binary operators ask.
var operators = map[string]string{"+": "__add__", "-": "__sub__", "*": "__mul__", "@": "__matmul__",
	"/": "__truediv__", "//": "__floordiv__", "%": "__mod__", "**": "__pow__", "<<": "__lshift__",
	">>": "__rshift__", "&": "__and__", "|": "__or__", "^": "__xor__"}

func (w *walker) binary(i int) *expr {
	a, b := w.t.Child(i, lang.FLeft), w.t.Child(i, lang.FRight)
	x, y := w.value(a), w.value(b)
	e := &expr{op: opOperator, x: x, args: []*expr{y}, name: operators[w.between(a, b)]}
	w.seeImplicit(x, i, e.name)
	return e
}

// conditional visits `a if c else b`.
func (w *walker) conditional(i int) *expr {
	var part [3]int
	n := 0
	for c := range w.t.Kids(i) {
		if w.t.Kind(c) != lang.KComment && n < len(part) {
			part[n] = c
			n++
		}
	}
	_, yes, no := w.test(part[1])
	a := w.under(yes, part[0])
	return anyOf(a, w.under(no, part[2]))
}

// under returns the value at i where some facts hold.
func (w *walker) under(facts []fact, i int) *expr {
	if len(facts) == 0 {
		return w.value(i)
	}
	w.s.Push()
	w.s.Learn(facts)
	e := w.value(i)
	w.s.Pop()
	return e
}

// test returns a condition's value, and what is known where it holds and where it does not.
func (w *walker) test(i int) (e *expr, yes, no []fact) {
	t := w.t
	if i == 0 {
		return unknown, nil, nil
	}
	switch t.Kind(i) {
	case lang.KParenthesizedExpression:
		return w.test(t.First(i))
	case lang.KNotOperator:
		_, yes, no = w.test(t.First(i))
		return &expr{op: opMake, name: "bool"}, no, yes
	case lang.KBooleanOperator:
		return w.boolean(i)
	case lang.KComparisonOperator:
		for c := range t.Kids(i) {
			w.value(c)
		}
		return &expr{op: opMake, name: "bool"}, nil, nil
	case lang.KCall:
		e = w.value(i)
		yes, no = w.isInstance(i)
		return e, yes, no
	}
	return w.value(i), nil, nil
}

func (w *walker) boolean(i int) (e *expr, yes, no []fact) {
	a, b := w.t.Child(i, lang.FLeft), w.t.Child(i, lang.FRight)
	w.fn().complexity++
	x, aYes, aNo := w.test(a)
	or := strings.HasPrefix(w.between(a, b), "or")
	given := aYes
	if or {
		given = aNo
	}
	w.s.Push()
	w.s.Learn(given)
	y, bYes, bNo := w.test(b)
	w.s.Pop()
	if or {
		return anyOf(x, y), both(aYes, bYes), append(aNo, bNo...)
	}
	return y, append(aYes, bYes...), both(aNo, bNo)
}

// both returns what is known where one of two conditions holds: what each says of the same name.
func both(a, b []fact) []fact {
	var out []fact
	for _, x := range a {
		for _, y := range b {
			if x.Name == y.Name {
				out = append(out, fact{Name: x.Name, V: anyOf(x.V, y.V), Of: x.Of})
			}
		}
	}
	return out
}

// isInstance reads isinstance(x, C) and issubclass(x, C).
func (w *walker) isInstance(i int) (yes, no []fact) {
	t := w.t
	fn, args := t.FieldText(i, lang.FFunction), t.Child(i, lang.FArguments)
	if fn != "isinstance" && fn != "issubclass" || args == 0 {
		return nil, nil
	}
	at, c := t.First(args), t.Last(args)
	name := dotted(t, at)
	if name == "" || at == c || w.quiet { // or it stands in another one, which looks again
		return nil, nil
	}
	quiet := w.quiet
	w.quiet = true
	x, classes := w.value(at), []*expr{w.value(c)}
	w.quiet = quiet
	if classes[0].op == opMake {
		classes = classes[0].args
	}
	return []fact{{Name: name, V: &expr{op: opIs, x: x, args: classes, name: fn}, Of: x}},
		[]fact{{Name: name, V: &expr{op: opIsNot, x: x, args: classes, name: fn}, Of: x}}
}

func (w *walker) lambda(i int) *expr {
	w.s.Push()
	w.s.inner++
	fn := &function{name: "lambda", mod: w.m}
	if w.r == nil {
		w.m.inOrder = append(w.m.inOrder, fn)
	}
	if ps := w.t.Child(i, lang.FParameters); ps != 0 {
		w.parameters(ps, fn, w.s)
	}
	fn.result = w.value(w.t.Child(i, lang.FBody))
	w.s.inner--
	w.s.Pop()
	fn.value = types{{kind: sFunc, fn: fn}}
	return known(fn.value)
}

// comprehension visits [body for x in y if z]: the clauses first.
func (w *walker) comprehension(i int) *expr {
	t := w.t
	w.s.Push()
	w.s.inner++
	body := t.Child(i, lang.FBody)
	for c := range t.Kids(i) {
		switch t.Kind(c) {
		case lang.KForInClause:
			w.bindLoop(c)
		case lang.KIfClause:
			_, yes, _ := w.test(t.First(c))
			w.s.Learn(yes)
		}
	}
	e := &expr{op: opMake, name: literalType(t.Kind(i))}
	if t.Kind(body) == lang.KPair {
		e.args = []*expr{w.value(t.Child(body, lang.FKey)), w.value(t.Child(body, lang.FValue))}
	} else {
		e.args = []*expr{w.value(body)}
	}
	w.s.inner--
	w.s.Pop()
	return e
}

// bindLoop gives the names on the left of `in` what the right side holds.
func (w *walker) bindLoop(i int) {
	over := w.value(w.t.Child(i, lang.FRight))
	w.seeImplicit(over, w.t.Child(i, lang.FRight), "__iter__")
	w.assign(w.t.Child(i, lang.FLeft), &expr{op: opEach, x: over})
}

func (w *walker) yield(i int) *expr {
	x := w.t.First(i)
	e := w.value(x)
	rest := bytes.TrimPrefix(w.t.Bytes(i), []byte("yield"))
	if bytes.HasPrefix(bytes.TrimSpace(rest), []byte("from")) {
		e = &expr{op: opEach, x: e}
	}
	f := w.fn()
	if x != 0 {
		f.yields = append(f.yields, e)
	} else {
		f.yields = append(f.yields, none)
	}
	return &expr{op: opSent, fn: f.fn}
}

// fn returns the scope of the function that is walked through, or of the class or module.
func (w *walker) fn() *scope {
	for s := w.s; s.up != nil; s = s.up {
		if s.fn != nil {
			return s
		}
	}
	return w.s
}
