package tables

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Programs without classes make members by assignment: f.name = value, and F.prototype.name = value
// for what new F() makes.

// Settled returns what an expression comes to: of a = b = c it is c.
func Settled(p Place) Place {
	for p = Unwrap(p); p.Kind() == lang.KAssignmentExpression; {
		p = Unwrap(p.Child(lang.FRight))
	}
	return p
}

// Assigned splits the left side of an assignment that makes a member: of which name, and whether of
// what new makes. name is "" if it makes none, and "prototype" if it makes all of them.
func Assigned(left Place) (of, name string, made bool) {
	parts := strings.Split(Dotted(left.Source.Tree, left.Node), ".")
	switch n := len(parts); {
	case n == 2 && parts[0] != "this" && parts[0] != "module" && parts[0] != "exports":
		return parts[0], parts[1], false
	case n == 3 && parts[1] == "prototype":
		return parts[0], parts[2], true
	}
	return "", "", false
}

// assign enters a member that is made by assignment.
func (s *scanner) assign(x Place) {
	of, name, made := Assigned(x.Child(lang.FLeft))
	d := s.sc.Names[of]
	if d == nil || name == "" {
		return
	}
	v := Settled(x.Child(lang.FRight))
	if name == "prototype" {
		if d.Func != nil {
			k := d.Func.prototype(s.m, d.Name)
			k.Spreads = append(k.Spreads, v)
		}
		return
	}
	m := &Member{Name: name, Key: name, At: x, Field: true}
	if IsFunction(v.Kind()) {
		m.Func, m.Field = &Function{Signatures: []Place{v}}, false
	}
	var k *Class
	switch {
	case d.Class != nil:
		k, m.Static = d.Class, !made
	case made && d.Func != nil:
		k = d.Func.prototype(s.m, d.Name)
	case made:
		return
	case d.Body != nil:
		k = d.Body
	default:
		if d.Extra == nil {
			d.Extra = NewClass(s.m, d.Name, graph.Variable)
		}
		k = d.Extra
	}
	k.add(m)
}

// prototype returns the class of what new makes of a function.
func (f *Function) prototype(m *Module, name string) *Class {
	if f.Made == nil {
		f.Made = NewClass(m, name, graph.Class)
	}
	return f.Made
}

// constructs gives a function a class if it sets fields on this.
func (s *scanner) constructs(d *Decl, fn Place) {
	if !s.m.Scripted || !IsCallable(fn.Kind()) {
		return
	}
	k := NewClass(s.m, d.Name, graph.Class)
	if k.assignedFields(fn.Child(lang.FBody)); len(k.Order) > 0 && d.Func.Made == nil {
		d.Func.Made = k
	}
}

// Classes returns all that has members of a name.
func (d *Decl) Classes() []*Class {
	var out []*Class
	for _, k := range []*Class{d.Class, d.Body, d.Extra} {
		if k != nil {
			out = append(out, k)
		}
	}
	if d.Func != nil && d.Func.Made != nil {
		out = append(out, d.Func.Made)
	}
	return out
}
