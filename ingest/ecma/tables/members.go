package tables

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// NewClass returns a class without members.
func NewClass(m *Module, name string, kind graph.VertexKind) *Class {
	return &Class{Name: name, Kind: kind, Module: m, Members: map[string]*Member{},
		Statics: map[string]*Member{}}
}

// Read adds what a declaration, an object or an object type says of a class.
func (c *Class) Read(p Place) *Class {
	if c.Heads = append(c.Heads, p); len(c.Heads) == 1 {
		c.Params = TypeParams(p)
	}
	body := p.Child(lang.FBody)
	switch p.Kind() {
	case lang.KObject:
		for _, x := range p.Kids() {
			c.property(x)
		}
		return c
	case lang.KObjectType:
		body = p
	case lang.KEnumDeclaration:
		for _, n := range EnumMembers(body) {
			c.add(&Member{Name: StringText(n.Source.Tree, n.Node), Key: n.Text(), At: n, Static: true,
				Field: true})
		}
		return c
	}
	for _, x := range body.Kids() {
		c.element(x)
	}
	return c
}

// element adds an element of a class's body or of an object type.
func (c *Class) element(x Place) {
	name, key := MemberName(x)
	m := &Member{Name: name, Key: key, Static: x.Has(lang.KTokStatic)}
	switch k := x.Kind(); k {
	case lang.KMethodDefinition, lang.KMethodSignature, lang.KAbstractMethodSignature:
		c.method(x, m)
	case lang.KPublicFieldDefinition, lang.KFieldDefinition, lang.KPropertySignature:
		m.Field, m.At = true, x
		if fn := heldFunction(x); !fn.None() {
			m.Func = &Function{Signatures: []Place{fn}}
		}
		c.add(m)
	case lang.KCallSignature:
		c.Calls = c.Calls.With(x)
	case lang.KConstructSignature:
		c.News = c.News.With(x)
	case lang.KIndexSignature:
		c.Index = x.Child(lang.FType)
	}
}

// With returns f with one more signature; f may be nil.
func (f *Function) With(sig Place) *Function {
	if f == nil {
		f = &Function{}
	}
	f.Signatures = append(f.Signatures, sig)
	return f
}

func (c *Class) method(x Place, m *Member) {
	switch {
	case m.Name == "constructor" && c.Kind == graph.Class:
		m.Name, m.Key, m.Func = ConstructorName, ConstructorName, &Function{Signatures: []Place{x}}
		c.parameterFields(x)
	case x.Has(lang.KTokGet):
		m.Key, m.At = "<get>"+m.Key, x
	case x.Has(lang.KTokSet):
		m.Key, m.At = "<set>"+m.Key, x
	default:
		m.Func = &Function{Signatures: []Place{x}}
	}
	c.add(m)
	if c.Module.Scripted {
		c.assignedFields(x.Child(lang.FBody))
	}
}

// heldFunction returns the function that a field or variable holds by its value or its type, 0 if
// it may hold something else.
func heldFunction(x Place) Place {
	if typ := x.Child(lang.FType); !typ.None() {
		return functionType(typ)
	}
	if v := Unwrap(x.Child(lang.FValue)); IsFunction(v.Kind()) {
		return v
	}
	return Place{x.Source, 0}
}

// functionType returns the function type that p is, apart from null and undefined.
func functionType(p Place) Place {
	switch p.Kind() {
	case lang.KFunctionType:
		return p
	case lang.KTypeAnnotation, lang.KParenthesizedType, lang.KReadonlyType:
		return functionType(p.First())
	case lang.KUnionType:
		found := Place{p.Source, 0}
		for _, x := range p.Kids() {
			f := functionType(x)
			switch {
			case isNothing(x):
			case f.None() || !found.None():
				return Place{p.Source, 0}
			default:
				found = f
			}
		}
		return found
	}
	return Place{p.Source, 0}
}

// isNothing tells whether a type is null, undefined or void.
func isNothing(p Place) bool {
	if k := p.Kind(); k != lang.KLiteralType && k != lang.KPredefinedType {
		return false
	}
	switch string(p.Source.Tree.Bytes(p.Node)) {
	case "null", "undefined", "void", "never":
		return true
	}
	return false
}

// property adds a property of an object.
func (c *Class) property(x Place) {
	name, key := MemberName(x)
	m := &Member{Name: name, Key: key}
	switch x.Kind() {
	case lang.KMethodDefinition:
		c.method(x, m)
	case lang.KPair:
		m.At = x
		if v := Unwrap(x.Child(lang.FValue)); IsFunction(v.Kind()) {
			m.Func = &Function{Signatures: []Place{v}}
		} else {
			m.Field = true
		}
		c.add(m)
	case lang.KShorthandPropertyIdentifier:
		m.Name, m.Key, m.At, m.Field = x.Text(), x.Text(), x, true
		c.add(m)
	case lang.KSpreadElement:
		c.Spreads = append(c.Spreads, x.First())
	}
}

// MemberName returns the name of a member and how its symbol key has it: as it is written.
func MemberName(x Place) (name, key string) {
	n := x.Child(lang.FName)
	if n.None() {
		n = x.Child(lang.FProperty)
	}
	if n.None() {
		n = x.Child(lang.FKey)
	}
	switch {
	case n.None():
		return "", ""
	case n.Kind() == lang.KString:
		return StringText(n.Source.Tree, n.Node), n.Text()
	}
	return n.Text(), n.Text()
}

// parameterFields finds the parameters of a constructor that are fields.
func (c *Class) parameterFields(x Place) {
	for _, p := range x.Child(lang.FParameters).Kids() {
		if !IsParameterField(p.Source.Tree, p.Node) {
			continue
		}
		name := p.Child(lang.FPattern).Text()
		m := &Member{Name: name, Key: name, At: p, Field: true}
		if fn := functionType(p.Child(lang.FType)); !fn.None() {
			m.Func = &Function{Signatures: []Place{fn}}
		}
		c.add(m)
	}
}

// IsParameterField tells whether a parameter of a constructor is a field.
func IsParameterField(t *lang.Tree, p int) bool {
	return t.ChildOf(p, lang.KAccessibilityModifier) != 0 || t.ChildOf(p, lang.KTokReadonly) != 0
}

// assignedFields finds this.x = value, which makes a field in JavaScript.
func (c *Class) assignedFields(body Place) {
	t := body.Source.Tree
	for n := body.Node; n != 0 && n < t.Next(body.Node); n++ {
		if t.Kind(n) != lang.KAssignmentExpression {
			continue
		}
		name := ThisField(t, t.Child(n, lang.FLeft))
		if name == "" || c.Members[name] != nil {
			continue
		}
		m := &Member{Name: name, Key: name, At: body.To(n), Field: true}
		if v := Unwrap(body.To(t.Child(n, lang.FRight))); IsFunction(v.Kind()) {
			m.Func = &Function{Signatures: []Place{v}}
		}
		c.add(m)
	}
}

// ThisField returns x of this.x, "" for anything else.
func ThisField(t *lang.Tree, i int) string {
	if i == 0 || t.Kind(i) != lang.KMemberExpression {
		return ""
	}
	if o := t.Child(i, lang.FObject); t.Kind(o) != lang.KThis {
		return ""
	}
	return t.FieldText(i, lang.FProperty)
}

// EnumMembers returns the names of an enumeration's members.
func EnumMembers(body Place) []Place {
	var out []Place
	for _, m := range body.Kids() {
		switch m.Kind() {
		case lang.KEnumAssignment:
			out = append(out, m.Child(lang.FName))
		case lang.KPropertyIdentifier, lang.KString, lang.KComputedPropertyName:
			out = append(out, m)
		}
	}
	return out
}

// Dotted returns the text of a name or a chain of members, "" for anything else.
func Dotted(t *lang.Tree, i int) string {
	switch t.Kind(i) {
	case lang.KIdentifier, lang.KTypeIdentifier, lang.KThis, lang.KPropertyIdentifier:
		return t.Text(i)
	case lang.KMemberExpression, lang.KNestedIdentifier, lang.KNestedTypeIdentifier:
		x, p := t.First(i), t.Last(i)
		if k := t.Kind(p); k == lang.KPrivatePropertyIdentifier || x == p {
			return ""
		}
		if head := Dotted(t, x); head != "" {
			return head + "." + t.Text(p)
		}
	case lang.KNonNullExpression, lang.KParenthesizedExpression:
		return Dotted(t, t.First(i))
	}
	return ""
}

// StringText returns the text of a string without its quotes.
func StringText(t *lang.Tree, i int) string { return strings.Trim(t.Text(i), "'\"`") }
