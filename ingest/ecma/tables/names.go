package tables

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Module is the top level of one file.
type Module struct {
	Path    string
	Test    bool
	Symbol  *lang.Symbol
	Top     *Scope
	Exports map[string]Export
	stars   []string // export * from "..."
	Imports []string // all specifiers, in order
	entries []string // keys of the names under which its package exports it
	Linked  map[string]Target
	src     *Source
	Classes map[uint32]*Class // those that others can reach, by where they start
	isolate bool              // it imports or exports something: its names are its own
	Beyond  string            // declare module "x": what is not declared may be in x itself

	Scripted bool // it is JavaScript, which needs no declaration of fields
}

func newModule(p string) *Module {
	return &Module{Path: p, Test: isTest(p), Top: NewScope(nil), Exports: map[string]Export{},
		Linked: map[string]Target{}, Classes: map[uint32]*Class{}}
}

// Target is what a specifier leads to.
type Target struct {
	Module *Module
	Symbol *lang.Symbol // also for a module outside of the tree
}

// Export is what an exported name stands for.
type Export struct {
	Local string // a name of the module, "" if it comes from elsewhere
	from  string // specifier
	name  string // in that module; "*" for all of it
}

// Scope is the names of a module, namespace, function or block.
type Scope struct {
	Parent *Scope
	Names  map[string]*Decl
	order  []string
}

// NewScope returns a scope without names; parent may be nil.
func NewScope(parent *Scope) *Scope { return &Scope{Parent: parent, Names: map[string]*Decl{}} }

// Open returns the declaration of a name, made if there is none; whatever has one name is one.
func (sc *Scope) Open(name string) *Decl {
	d := sc.Names[name]
	if d == nil {
		d = &Decl{Name: name, Scope: sc}
		sc.Names[name] = d
		sc.order = append(sc.order, name)
	}
	return d
}

// Decl is all that a name of a scope stands for. A name may be a value, a type and a namespace at
// once, each with a symbol of its own.
type Decl struct {
	Name    string
	Module  *Module // nil for names of functions
	Scope   *Scope
	Val     Place // variable: its name, from where its type is found
	IsConst bool
	Func    *Function
	Class   *Class // class, interface or enumeration
	Body    *Class // what a variable or type alias names: an object with functions, an object type
	Extra   *Class // members that are assigned to it
	Alias   Place  // type alias or type parameter
	Inside  *Scope
	imp     *importRef
	equals  string // import x = a.b

	Value, Type, Space *lang.Symbol
}

// importRef is what an import binds a name to.
type importRef struct {
	from string
	name string // "*" for the module itself
}

// IsValue tells whether the name can stand for a value.
func (d *Decl) IsValue() bool {
	return !d.Val.None() || d.Func != nil || d.Class != nil && d.Class.Kind != graph.Interface ||
		d.Inside != nil || d.foreign()
}

// IsType tells whether the name can stand for a type, or for what holds one.
func (d *Decl) IsType() bool {
	return d.Class != nil || !d.Alias.None() || d.Inside != nil || d.foreign()
}

// foreign tells whether the name stands for something declared elsewhere.
func (d *Decl) foreign() bool { return d.imp != nil || d.equals != "" }

// Function is a function or method with its overloads.
type Function struct {
	Signatures []Place
	Symbol     *lang.Symbol
	Made       *Class // of what new makes, if it is no class that does
}

// Class is a class, interface, enumeration, object or object type.
type Class struct {
	Name    string
	Kind    graph.VertexKind
	Module  *Module
	Heads   []Place // its declarations
	Params  []Place // type parameters of the first
	Symbol  *lang.Symbol
	Members map[string]*Member
	Statics map[string]*Member
	Order   []*Member
	Calls   *Function
	News    *Function
	Index   Place   // the type that an index signature gives
	Spreads []Place // ...x in an object
}

// Member is a method, field or accessor.
type Member struct {
	Name   string
	Key    string // as the symbol key has it
	Symbol *lang.Symbol
	Of     *Class
	Func   *Function // methods
	At     Place     // what is no method: its declaration
	Static bool
	Field  bool // its symbol is that of a value, also if it holds a function
}

// ConstructorName is the name of a constructor among the members of its class.
const ConstructorName = "<constructor>"

// add enters a member; overloads share one, and so do a getter and its setter.
func (c *Class) add(m *Member) *Member {
	if m.Name == "" {
		return m
	}
	m.Of = c
	names := c.Members
	if m.Static {
		names = c.Statics
	}
	old := names[m.Name]
	switch {
	case old == nil:
		names[m.Name] = m
		c.Order = append(c.Order, m)
		return m
	case old.Func != nil && m.Func != nil:
		old.Func.Signatures = append(old.Func.Signatures, m.Func.Signatures...)
	case old.Func == nil && strings.HasPrefix(old.Key, "<set>"): // what is read has a type
		old.At, old.Key = m.At, m.Key
	}
	return old
}

// declare gives the declarations of a scope their symbols.
func (sc *Scope) declare(parent *lang.Symbol) {
	for _, name := range sc.order {
		d := sc.Names[name]
		isClass := d.Class != nil && d.Class.Kind != graph.Interface
		if d.Class != nil || !d.Alias.None() {
			d.Type = child(parent, graph.TypeDesc, name)
		}
		switch {
		case isClass:
			d.Value = d.Type
		case !d.Val.None():
			d.Value = child(parent, graph.TermDesc, name)
		case d.Func != nil:
			d.Value = child(parent, graph.MethodDesc, name)
		}
		if d.Func != nil {
			d.Func.Symbol = d.Value
		}
		if d.Class != nil {
			d.Class.declare(d.Type)
		}
		if d.Extra != nil {
			d.Extra.declare(d.Value)
		}
		if d.Func != nil && d.Func.Made != nil {
			d.Func.Made.declare(d.Value)
		}
		if d.Body != nil {
			owner := d.Value
			if !d.Alias.None() {
				owner = d.Type
			}
			d.Body.declare(owner)
		}
		if d.Inside != nil {
			d.Space = child(parent, graph.NamespaceDesc, name)
			d.Inside.declare(d.Space)
		}
	}
}

// child returns the symbol of something declared in parent; what the language brings along is
// nobody's here.
func child(parent *lang.Symbol, kind graph.DescriptorKind, name string) *lang.Symbol {
	s := lang.Child(parent, kind, name)
	s.Foreign = parent.Foreign
	return s
}

func (c *Class) declare(sym *lang.Symbol) {
	if sym == nil { // members that are given to what is no value: an import, a namespace
		return
	}
	c.Symbol = sym
	for _, m := range c.Order {
		switch {
		case !m.Field:
			m.Symbol = child(sym, graph.MethodDesc, m.Key)
		case c.Kind != graph.Variable: // the data of an object has no vertices
			m.Symbol = child(sym, graph.TermDesc, m.Key)
		}
		if m.Func != nil {
			m.Func.Symbol = m.Symbol
		}
	}
}

// TypeParams returns the type parameters that a declaration has.
func TypeParams(p Place) []Place {
	tp := p.ChildOf(lang.KTypeParameters)
	if tp.None() {
		return nil
	}
	return tp.Kids()
}

// KeyOf returns the key of a type parameter's declaration.
func KeyOf(tp Place) ParamKey { return ParamKey{tp.Source.Module, tp.Start()} }

// ParamKey tells type parameters apart: by module and place. The zero value is this.
type ParamKey struct {
	mod *Module
	at  uint32
}

// SplitDots returns the parts of a.b.c.
func SplitDots(name string) []string {
	parts := strings.Split(name, ".")
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	return parts
}
