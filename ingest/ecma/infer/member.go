package infer

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/ecma/tables"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// member evaluates t.name.
func (c *Checker) member(t *Type, name string) Value {
	none := Value{Label: name}
	t = c.Force(t)
	if t == nil || !c.step() {
		return none
	}
	defer c.back()
	if c.a.Base.DropReceivers && t.Kind != KindModule && t.Kind != KindSpace && t.Kind != KindOutside {
		return none
	}
	switch t.Kind {
	case KindModule:
		th := c.a.Exported(t.mod, name, 0)
		if !th.Found && t.mod.Beyond == "" && t.mod.Exports["="].Local != "" {
			return c.member(c.declared(t.mod.Top.Find(t.mod.Exports["="].Local), t.mod).Type, name)
		}
		return relabel(c.thing(th, nil), name)
	case KindSpace:
		if d := t.ns.Names[name]; d != nil {
			return relabel(c.declared(d, nil), name)
		}
	case KindObject, KindStatic:
		return c.classMember(t, t, name)
	case KindParam:
		return c.paramMember(t, name)
	case KindFunc:
		if name == "prototype" && t.Func.Made != nil {
			return Value{Type: Instance(t.Func.Made), Ref: RefLocal, Label: name}
		}
		return c.classMember(c.builtin("Function"), t, name)
	case KindMapped:
		return c.mappedMember(t, name)
	case KindTuple:
		return c.member(c.arrayOf(c.union(t.parts...)), name)
	case KindUnion:
		return c.unionMember(t, name)
	case KindIntersection:
		for _, part := range t.parts {
			if v := c.member(part, name); v.Ref != RefNone {
				return v
			}
		}
	case KindOutside:
		full := name
		if t.Name != "" && t.Name != "default" { // a default export often stands for the module
			full = t.Name + "." + name
		}
		v := OutsideValue(t.From, full)
		if t.From == tables.LibModule {
			v.Ref = RefGlobal
		}
		return v
	case KindOutsideOf:
		return memberOutside(t, name)
	}
	return none
}

// memberOutside returns a member of an instance of something outside of the tree.
func memberOutside(t *Type, name string) Value {
	return Value{Type: &Type{Kind: KindMemberOf, From: t.From, Name: t.Name + "." + name},
		Ref: RefOutsideOf, Label: name}
}

func relabel(v Value, name string) Value {
	v.Label = name
	return v
}

// paramMember evaluates a member of this, or of a value whose type parameter has a constraint.
func (c *Checker) paramMember(t *Type, name string) Value {
	if t.param == thisKey {
		return c.classMember(Instance(t.Class), t, name)
	}
	if bound := t.at.Child(lang.FConstraint); !bound.None() {
		return c.member(c.typeOf(bound, nil), name)
	}
	return Value{Label: name}
}

// unionMember evaluates a member of what is one of several. A part that has no such member cannot
// be meant, or the program would not compile.
func (c *Checker) unionMember(t *Type, name string) Value {
	var out Value
	var types []*Type
	var methods []*lang.Symbol
	for _, part := range t.parts {
		v := c.member(part, name)
		if v.Ref == RefNone {
			continue
		}
		if v.Ref == RefFunc && v.Symbol != nil && !v.Symbol.Foreign {
			methods = append(methods, v.Symbol)
		}
		if out.Ref != RefNone && out.Symbol != v.Symbol {
			out.Ref = RefSeveral
		} else if out.Ref == RefNone {
			out = v
		}
		types = append(types, v.Type)
	}
	if out.Ref == RefNone {
		return Value{Label: name}
	}
	if out.Ref == RefSeveral && len(methods) == len(types) {
		out.Several = methods
	}
	out.Type = c.union(types...)
	return out
}

// classMember evaluates a member of an object or class; self is what it is asked of.
func (c *Checker) classMember(t, self *Type, name string) Value {
	if t == nil {
		return Value{Label: name}
	}
	m, e, beyond := c.FindMember(t, name, 0)
	switch {
	case m != nil:
		return c.memberValue(m, e.with(thisKey, self))
	case beyond != nil:
		return memberOutside(beyond, name)
	case t.Kind == KindStatic && name == "prototype":
		return Value{Type: Instance(t.Class), Ref: RefLocal, Label: name}
	case t.Kind == KindStatic && t.Class.Kind != graph.Enum && t.Class.Name != "Function":
		return c.classMember(c.builtin("Function"), self, name)
	case t.Kind == KindObject && t.Class.Name != "Object":
		if v := c.classMember(c.builtin("Object"), self, name); v.Ref != RefNone {
			return v
		}
		if ix := t.Class.Index; !ix.None() {
			return Value{Type: c.typeOf(ix, t.env), Ref: RefLocal, Label: name}
		}
	}
	return Value{Label: name}
}

// FindMember looks for a member in a class and what it is derived from. e is what the type
// parameters there stand for. If there is none, it may come from the only base outside of the tree.
func (c *Checker) FindMember(t *Type, name string, depth int) (m *tables.Member, e *Env,
	beyond *Type) {
	names := t.Class.Members
	if t.Kind == KindStatic {
		names = t.Class.Statics
	}
	if m = names[name]; m != nil {
		return m, t.env, nil
	}
	if depth > tables.Deepest {
		return nil, nil, nil
	}
	for _, b := range c.Bases(t) {
		switch b = c.Force(b); {
		case b == nil:
		case b.Kind == KindOutsideOf, b.Kind == KindOutside:
			beyond = b
		case b.Kind == KindObject, b.Kind == KindStatic:
			m, e, o := c.FindMember(b, name, depth+1)
			if m != nil {
				return m, e, nil
			}
			if o != nil {
				beyond = o
			}
		}
	}
	return nil, nil, beyond
}

// Bases returns what a class or object is directly derived from.
func (c *Checker) Bases(t *Type) []*Type {
	if !c.step() {
		return nil
	}
	defer c.back()
	var out []*Type
	for _, h := range t.Class.Heads {
		for _, b := range Heritage(h) {
			if b.IsType && t.Kind == KindStatic {
				continue
			}
			out = c.Flatten(out, c.Base(b, t))
		}
	}
	for _, x := range t.Class.Spreads {
		out = c.Flatten(out, c.subst(c.Eval(x).Type, t.env))
	}
	return out
}

// Flatten adds a base; an intersection is several.
func (c *Checker) Flatten(out []*Type, t *Type) []*Type {
	t = c.Force(t)
	if t != nil && (t.Kind == KindIntersection || t.Kind == KindUnion) {
		for _, p := range t.parts {
			out = c.Flatten(out, p)
		}
		return out
	}
	if t != nil && t.Kind == KindParam {
		t = c.constraint(t)
	}
	return append(out, t)
}

// Parent is what a class or interface is derived from.
type Parent struct {
	At         tables.Place // a type, or the expression after extends
	args       tables.Place // its type arguments, if it is an expression
	IsType     bool
	Implements bool
}

// Heritage returns what a class or interface is declared to be derived from.
func Heritage(head tables.Place) []Parent {
	var out []Parent
	for _, x := range head.Kids() {
		switch x.Kind() {
		case lang.KExtendsTypeClause:
			for _, y := range x.Kids() {
				out = append(out, Parent{At: y, IsType: true})
			}
		case lang.KClassHeritage:
			for _, y := range x.Kids() {
				switch y.Kind() {
				case lang.KExtendsClause:
					out = append(out, Parent{At: y.Child(lang.FValue), args: y.ChildOf(lang.KTypeArguments)})
				case lang.KImplementsClause:
					for _, z := range y.Kids() {
						out = append(out, Parent{At: z, IsType: true, Implements: true})
					}
				default: // JavaScript
					out = append(out, Parent{At: y})
				}
			}
		}
	}
	return out
}

// Base evaluates a base of t.
func (c *Checker) Base(b Parent, t *Type) *Type {
	if b.IsType {
		return c.typeOf(b.At, t.env)
	}
	v := c.subst(c.Eval(b.At).Type, t.env)
	if t.Kind == KindStatic {
		return v
	}
	var args []*Type
	for _, a := range b.args.Kids() {
		args = append(args, lazy(a, t.env))
	}
	return c.instance(v, args)
}

// instance returns the type of new t().
func (c *Checker) instance(t *Type, args []*Type) *Type {
	t = c.Force(t)
	if t == nil {
		return nil
	}
	switch t.Kind {
	case KindStatic:
		return &Type{Kind: KindObject, Class: t.Class, env: bind(t.Class, args, t.env)}
	case KindOutside:
		return &Type{Kind: KindOutsideOf, From: t.From, Name: t.Name}
	case KindFunc:
		if t.Func.Made != nil {
			return Instance(t.Func.Made)
		}
	case KindIntersection:
		var parts []*Type
		for _, p := range t.parts {
			parts = append(parts, c.instance(p, args))
		}
		return intersection(parts)
	}
	if s, ok := c.signature(t, true, nil); ok {
		return c.returns(s.at, s.env)
	}
	return nil
}

// memberValue evaluates a member that was found.
func (c *Checker) memberValue(m *tables.Member, e *Env) Value {
	v := Value{Symbol: m.Symbol, Evidence: lang.ByType, Label: m.Name, Ref: RefVar}
	if m.Symbol == nil { // of an object or type without a name
		v.Ref = RefLocal
	}
	switch {
	case m.Func != nil && !m.Field:
		v.Type = &Type{Kind: KindFunc, Func: m.Func, env: e}
		if v.Ref == RefVar {
			v.Ref = RefFunc
		}
	case m.Of.Kind == graph.Enum:
		v.Type = &Type{Kind: KindObject, Class: m.Of, Name: m.Name}
	default:
		if m.Func != nil && v.Ref == RefVar {
			v.Ref = RefFunc
		}
		v.Type = c.fieldType(m.At, e)
	}
	return v
}

// fieldType evaluates the type of a field, accessor or property at its declaration.
func (c *Checker) fieldType(p tables.Place, e *Env) *Type {
	switch p.Kind() {
	case lang.KMethodDefinition, lang.KMethodSignature, lang.KAbstractMethodSignature: // get, set
		if p.Has(lang.KTokSet) {
			return nil
		}
		return c.returns(p, e)
	case lang.KShorthandPropertyIdentifier:
		return c.subst(c.Eval(p).Type, e)
	case lang.KAssignmentExpression:
		return c.subst(c.Eval(p.Child(lang.FRight)).Type, e)
	}
	if typ := p.Child(lang.FType); !typ.None() {
		return c.typeOf(typ, e)
	}
	return c.subst(c.Eval(p.Child(lang.FValue)).Type, e)
}

// super evaluates super.name: the member of what the class around p is derived from.
func (c *Checker) super(p tables.Place, name string) Value {
	self := c.This(p).Type
	if self == nil || self.Class == nil {
		return Value{Label: name}
	}
	t := Instance(self.Class)
	if self.Kind == KindStatic {
		t.Kind = KindStatic
	}
	for _, b := range c.Bases(t) {
		if b = c.Force(b); b == nil {
			continue
		}
		if v := c.member(b, name); v.Ref != RefNone {
			return v
		}
	}
	return Value{Label: name}
}

// constraint returns what a type parameter is at least.
func (c *Checker) constraint(t *Type) *Type {
	t = c.Force(t)
	if t == nil || t.Kind != KindParam {
		return t
	}
	if t.param == thisKey {
		return Instance(t.Class)
	}
	if bound := t.at.Child(lang.FConstraint); !bound.None() {
		return c.typeOf(bound, nil)
	}
	return nil
}

// asBase returns t as an instance of a class or interface that it is derived from, or nil.
func (c *Checker) asBase(t *Type, k *tables.Class, depth int) *Type {
	t = c.constraint(t)
	switch {
	case t == nil, depth > tables.Deepest:
		return nil
	case t.Kind == KindTuple:
		return c.asBase(c.arrayOf(c.union(t.parts...)), k, depth+1)
	case t.Kind == KindIntersection:
		for _, p := range t.parts {
			if b := c.asBase(p, k, depth+1); b != nil {
				return b
			}
		}
		return nil
	case t.Kind != KindObject:
		return nil
	case t.Class == k:
		return t
	}
	for _, b := range c.Bases(t) {
		if b = c.asBase(b, k, depth+1); b != nil {
			return b
		}
	}
	return nil
}

// element returns what an iteration over t gives.
func (c *Checker) element(t *Type) *Type {
	t = c.constraint(t)
	if t == nil {
		return nil
	}
	switch t.Kind {
	case KindTuple:
		return c.union(t.parts...)
	case KindUnion:
		var parts []*Type
		for _, p := range t.parts {
			parts = append(parts, c.element(p))
		}
		return c.union(parts...)
	}
	for _, name := range []string{"Iterable", "AsyncIterable", "ArrayLike"} {
		d := c.a.Lib.Top.Names[name]
		if b := c.asBase(t, d.Class, 0); b != nil {
			e, _ := b.env.get(tables.KeyOf(d.Class.Params[0]))
			return c.Force(e)
		}
	}
	for _, name := range []string{"[Symbol.iterator]", "[Symbol.asyncIterator]"} {
		if v := c.member(t, name); v.Ref != RefNone && t.Kind == KindObject {
			next := c.member(c.call0(v.Type), "next")
			return c.member(c.awaited(c.call0(next.Type)), "value").Type
		}
	}
	return nil
}

// call0 returns what a call of t without arguments gives.
func (c *Checker) call0(t *Type) *Type {
	s, ok := c.signature(t, false, nil)
	if !ok {
		return nil
	}
	return c.returns(s.at, s.env)
}

// indexed returns what an index signature of t gives.
func (c *Checker) indexed(t *Type) *Type {
	if t = c.constraint(t); t == nil || t.Kind != KindObject {
		return nil
	}
	if ix := t.Class.Index; !ix.None() {
		return c.typeOf(ix, t.env)
	}
	return nil
}

// awaited returns what a promise gives; anything else gives itself.
func (c *Checker) awaited(t *Type) *Type {
	t = c.Force(t)
	if t != nil && t.Kind == KindUnion {
		var parts []*Type
		for _, p := range t.parts {
			parts = append(parts, c.awaited(p))
		}
		return c.union(parts...)
	}
	for _, name := range []string{"Promise", "PromiseLike"} {
		d := c.a.Lib.Top.Names[name]
		if b := c.asBase(t, d.Class, 0); b != nil {
			e, _ := b.env.get(tables.KeyOf(d.Class.Params[0]))
			return c.awaited(e)
		}
	}
	return t
}
