package infer

import (
	"strconv"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/ecma/tables"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// RefKind is what kind of name a value was reached by.
type RefKind uint8

// The kinds of names.
const (
	RefNone RefKind = iota
	RefLocal
	RefFunc
	RefVar
	RefClass
	RefModule
	RefOutside   // of a module outside of the tree
	RefOutsideOf // a member of a value from there
	RefGlobal    // of the language or its host
	RefSeveral   // a member that several types have
)

// Value is an evaluated expression.
type Value struct {
	Type     *Type
	Ref      RefKind
	Symbol   *lang.Symbol
	Evidence lang.Evidence
	Label    string // how it is spelled
	// Several are the methods of RefSeveral, if all its members are methods of the tree.
	Several []*lang.Symbol
}

func plain(t *Type) Value { return Value{Type: t} }

// Eval evaluates an expression, once.
func (c *Checker) Eval(p tables.Place) Value {
	if p.None() {
		return Value{}
	}
	return once(c, c.vals, p, c.expr)
}

func (c *Checker) expr(p tables.Place) Value {
	switch k := p.Kind(); k {
	case lang.KIdentifier, lang.KShorthandPropertyIdentifier:
		return c.narrowed(p, c.name(p))
	case lang.KThis:
		return c.This(p)
	case lang.KMemberExpression:
		return c.narrowed(p, c.memberExpression(p))
	case lang.KSubscriptExpression:
		return c.subscript(p)
	case lang.KCallExpression:
		return plain(c.result(p))
	case lang.KNewExpression:
		return plain(c.result(p))
	case lang.KParenthesizedExpression, lang.KSatisfiesExpression, lang.KInstantiationExpression:
		return c.Eval(p.First())
	case lang.KNonNullExpression:
		return c.Eval(tables.Operand(p.First()))
	case lang.KAwaitExpression:
		return plain(c.awaited(c.Eval(p.First()).Type))
	case lang.KAsExpression:
		if typ := p.Last(); typ != p.First() {
			return plain(c.typeOf(typ, nil))
		}
		return plain(c.Eval(p.First()).Type) // as const
	case lang.KTypeAssertion:
		return plain(c.typeOf(p.First().First(), nil))
	case lang.KArrowFunction, lang.KFunctionExpression, lang.KGeneratorFunction:
		return plain(&Type{Kind: KindFunc, Func: c.functionAt(p)})
	case lang.KClass, lang.KClassDeclaration, lang.KAbstractClassDeclaration:
		return plain(&Type{Kind: KindStatic, Class: c.classAt(p)})
	case lang.KObject:
		return plain(&Type{Kind: KindObject, Class: c.classAt(p)})
	case lang.KArray:
		return plain(c.array(p))
	case lang.KTernaryExpression:
		return plain(c.union(c.Eval(p.Child(lang.FConsequence)).Type,
			c.Eval(p.Child(lang.FAlternative)).Type))
	case lang.KBinaryExpression:
		return plain(c.binary(p))
	case lang.KAssignmentExpression, lang.KAugmentedAssignmentExpression:
		return plain(c.Eval(p.Child(lang.FRight)).Type)
	case lang.KSequenceExpression:
		return plain(c.Eval(p.Last()).Type)
	case lang.KUpdateExpression:
		return plain(c.builtin("Number"))
	}
	t := c.literal(p)
	if t != nil && p.Kind() == lang.KString { // a key, or what tells types apart
		t.Name = tables.StringText(p.Source.Tree, p.Node)
	}
	return plain(t)
}

// name evaluates a name where a value is asked for.
func (c *Checker) name(p tables.Place) Value {
	name := p.Text()
	d := c.lookup(p, name, (*tables.Decl).IsValue)
	if d == nil {
		if tables.Globals[name] {
			v := OutsideValue(tables.LibModule, name)
			v.Ref = RefGlobal
			return v
		}
		return Value{Label: name}
	}
	return c.declared(d, p.Source.Module)
}

// declared evaluates a declaration as somebody in module m sees it.
func (c *Checker) declared(d *tables.Decl, m *tables.Module) Value {
	v := c.thing(c.a.Follow(d, 0), m)
	if v.Label == "" || v.Label == "default" {
		v.Label = d.Name
	}
	return v
}

// thing evaluates what a name leads to.
func (c *Checker) thing(th tables.Thing, m *tables.Module) Value {
	switch {
	case th.Module != nil:
		return Value{Type: &Type{Kind: KindModule, mod: th.Module}, Ref: RefModule,
			Symbol: th.Module.Symbol, Evidence: lang.ByImport}
	case th.From != "":
		return OutsideValue(th.From, th.Name)
	case th.Decl == nil:
		return Value{}
	}
	d := th.Decl
	v := Value{Symbol: d.Value, Ref: RefLocal, Evidence: lang.BySyntax, Label: d.Name}
	if d.Module != m {
		v.Evidence = lang.ByImport
	}
	isClass := d.Class != nil && d.Class.Kind != graph.Interface
	switch {
	case isClass:
		v.Type = &Type{Kind: KindStatic, Class: d.Class}
	case !d.Val.None():
		v.Type = c.Bound(d.Val).Type
		t := c.Force(v.Type)
		if t != nil && t.Kind == KindFunc && t.Func.Symbol != nil && isTaken(d.Val) {
			return Value{Type: t, Ref: RefFunc, Symbol: t.Func.Symbol, Evidence: lang.ByType, Label: d.Name}
		}
	case d.Func != nil:
		v.Type = &Type{Kind: KindFunc, Func: d.Func}
	case d.Inside != nil:
		v.Type, v.Symbol = &Type{Kind: KindSpace, ns: d.Inside}, d.Space
	}
	switch {
	case d.Module == nil:
	case d.Scope == c.a.Lib.Top:
		v.Ref = RefGlobal
	case isClass:
		v.Ref = RefClass
	case d.Func != nil:
		v.Ref = RefFunc
	case !d.Val.None():
		v.Ref = RefVar
	default:
		v.Ref = RefModule
	}
	if d.Extra != nil {
		v.Type = intersection([]*Type{v.Type, {Kind: KindObject, Class: d.Extra}})
	}
	if d.Inside != nil && v.Type != nil && v.Type.Kind != KindSpace { // also a class or function
		v.Type = intersection([]*Type{v.Type, {Kind: KindSpace, ns: d.Inside}})
	}
	return v
}

// isTaken tells whether a name is bound to a member of something: const {name} = x.
func isTaken(p tables.Place) bool {
	k := p.Up().Kind()
	return k == lang.KObjectPattern || k == lang.KPairPattern || k == lang.KObjectAssignmentPattern
}

// OutsideValue returns the value of a name in a module outside of the tree.
func OutsideValue(from, name string) Value {
	return Value{Type: &Type{Kind: KindOutside, From: from, Name: name}, Ref: RefOutside,
		Evidence: lang.ByImport, Label: name[LastDot(name)+1:]}
}

// LastDot returns the place of the last dot in s, -1 if there is none.
func LastDot(s string) int {
	for i := len(s) - 1; i >= 0; i-- {
		if s[i] == '.' {
			return i
		}
	}
	return -1
}

// This evaluates this where p stands.
func (c *Checker) This(p tables.Place) Value {
	child := p
	for p = p.Up(); !p.None(); child, p = p, p.Up() {
		switch k := p.Kind(); k {
		case lang.KFunctionExpression, lang.KFunctionDeclaration, lang.KGeneratorFunction,
			lang.KGeneratorFunctionDeclaration:
			if child == p.Child(lang.FBody) || k == lang.KFunctionExpression {
				return plain(c.thisOfFunction(p))
			}
		case lang.KPair, lang.KDecorator:
			if k == lang.KDecorator {
				return Value{}
			}
		case lang.KClassBody, lang.KInterfaceBody, lang.KObjectType:
			return plain(c.thisOfMember(child, p))
		case lang.KObject:
			if child.Kind() == lang.KMethodDefinition {
				return plain(c.thisOfFunction(child))
			}
		}
	}
	return Value{}
}

// selfOf returns the type of this in a class: what it is called on may be more than the class.
func (c *Checker) selfOf(k *tables.Class) *Type { return &Type{Kind: KindParam, Class: k} }

func (c *Checker) thisOfMember(child, body tables.Place) *Type {
	owner := body.Up()
	if body.Kind() == lang.KObjectType {
		owner = body
	}
	if t := thisParameter(child); !t.None() {
		return c.typeOf(t, nil)
	}
	k := c.classAt(owner)
	if child.Has(lang.KTokStatic) || child.Kind() == lang.KClassStaticBlock {
		return &Type{Kind: KindStatic, Class: k}
	}
	return c.selfOf(k)
}

// thisOfFunction returns this of a function that is no method by its syntax: as a parameter says,
// or the object that holds it.
func (c *Checker) thisOfFunction(fn tables.Place) *Type {
	if t := thisParameter(fn); !t.None() {
		return c.typeOf(t, nil)
	}
	if s, ok := c.signature(c.wanted(fn), false, nil); ok {
		if t := thisParameter(s.at); !t.None() {
			return c.typeOf(t, s.env)
		}
	}
	switch up := fn.Up(); up.Kind() {
	case lang.KPair:
		return c.thisOfObject(up.Up())
	case lang.KObject:
		return c.thisOfObject(up)
	case lang.KAssignmentExpression:
		return c.thisByAssignment(up)
	}
	if n := fn.Child(lang.FName); !n.None() {
		d := c.lookup(fn.Up(), n.Text(), (*tables.Decl).IsValue)
		if d != nil && d.Func != nil && d.Func.Made != nil {
			return c.selfOf(d.Func.Made)
		}
	}
	return nil
}

// thisByAssignment returns this of a function that is assigned to a member.
func (c *Checker) thisByAssignment(x tables.Place) *Type {
	left := x.Child(lang.FLeft)
	if k := left.Kind(); k != lang.KMemberExpression && k != lang.KSubscriptExpression {
		return nil
	}
	return c.Eval(left.Child(lang.FObject)).Type
}

// thisOfObject returns this in the functions of an object: what is expected there may say.
func (c *Checker) thisOfObject(p tables.Place) *Type {
	t := c.Force(c.expected(p))
	parts := []*Type{t}
	if t != nil && t.Kind == KindIntersection {
		parts = t.parts
	}
	for _, x := range parts {
		if x = c.Force(x); x != nil && x.Kind == KindObject && x.Class.Name == "ThisType" {
			of, _ := x.env.get(tables.KeyOf(x.Class.Params[0]))
			return c.Force(of)
		}
	}
	return c.selfOf(c.classAt(p))
}

// thisParameter returns the type that a function says this has.
func thisParameter(fn tables.Place) tables.Place {
	for _, x := range fn.Child(lang.FParameters).Kids() {
		if x.Child(lang.FPattern).Kind() == lang.KThis {
			return x.Child(lang.FType)
		}
	}
	return fn.To(0)
}

func (c *Checker) array(p tables.Place) *Type {
	const longest = 8 // of what is taken for a tuple
	t := &Type{Kind: KindTuple}
	spread := false
	for _, x := range p.Kids() {
		if x.Kind() == lang.KSpreadElement {
			spread = true
			t.parts = append(t.parts, c.element(c.Eval(x.First()).Type))
			continue
		}
		t.parts = append(t.parts, c.Eval(x).Type)
	}
	if len(t.parts) == 0 || spread || len(t.parts) > longest {
		return c.arrayOf(c.union(t.parts...))
	}
	return t
}

func (c *Checker) binary(p tables.Place) *Type {
	left, right := p.Child(lang.FLeft), p.Child(lang.FRight)
	switch op := Operator(p); op {
	case "&&":
		return c.Eval(right).Type
	case "||", "??":
		return c.union(c.Eval(left).Type, c.Eval(right).Type)
	case "+":
		a := c.Eval(left).Type
		if a != nil && a.Kind == KindObject && a.Class.Name == "Number" {
			return c.Eval(right).Type
		}
		return c.builtin("String")
	case "-", "*", "/", "%", "**", "|", "&", "^", "<<", ">>", ">>>":
		return c.builtin("Number")
	}
	return c.builtin("Boolean")
}

// Operator returns how a binary expression joins its sides.
func Operator(p tables.Place) string {
	t := p.Source.Tree
	left, right := p.Child(lang.FLeft), p.Child(lang.FRight)
	return lang.OneLine(t.Slice(t.End(left.Node), t.Start(right.Node)), 16)
}

func (c *Checker) memberExpression(p tables.Place) Value {
	x, prop := p.Child(lang.FObject), p.Child(lang.FProperty)
	if x.Kind() == lang.KSuper {
		return c.super(p, prop.Text())
	}
	return c.member(c.Eval(x).Type, prop.Text())
}

// subscript evaluates x[i].
func (c *Checker) subscript(p tables.Place) Value {
	t, i := c.Eval(p.Child(lang.FObject)).Type, p.Child(lang.FIndex)
	switch i.Kind() {
	case lang.KString:
		return c.member(t, tables.StringText(i.Source.Tree, i.Node))
	case lang.KNumber:
		if t = c.Force(t); t != nil && t.Kind == KindTuple {
			if n, err := strconv.Atoi(i.Text()); err == nil && n >= 0 && n < len(t.parts) {
				return plain(c.Force(t.parts[n]))
			}
		}
	case lang.KMemberExpression, lang.KIdentifier: // x[Symbol.iterator]
		if v := c.member(t, "["+i.Text()+"]"); v.Ref != RefNone {
			return v
		}
	}
	if e := c.element(t); e != nil {
		return plain(e)
	}
	return plain(c.indexed(t))
}
