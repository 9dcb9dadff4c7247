package java

import (
	"slices"
	"strconv"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// form is what a type is.
type form uint8

const (
	fUnknown   form = iota // it may be anything; elem, if there is one, is what it is at least
	fObject                // java.lang.Object where no class is at hand
	fPrimitive             // name; also void, and null for the type of null
	fClass                 // class, args; a raw type has none
	fParam                 // param
	fArray                 // elem
	fWildcard              // elem, nil for ?; lower for ? super
)

// typ is a type. It is immutable.
type typ struct {
	form  form
	lower bool
	name  string
	class *class
	args  []*typ
	elem  *typ
	param *param
}

func primitive(name string) *typ { return &typ{form: fPrimitive, name: name} }

var (
	unknown     = &typ{}
	objectType  = &typ{form: fObject}
	voidType    = primitive("void")
	nullType    = primitive("null")
	booleanType = primitive("boolean")
	charType    = primitive("char")
	intType     = primitive("int")
	longType    = primitive("long")
	floatType   = primitive("float")
	doubleType  = primitive("double")
	voidSpec    = &spec{form: fPrimitive, name: "void"}
)

// param is a type parameter.
type param struct {
	name   string
	specs  []*spec // its bounds as they are written
	bounds []*typ
}

// bound returns what every value of the parameter is at least, nil for Object.
func (p *param) bound() *typ {
	if len(p.bounds) == 0 {
		return nil
	}
	return p.bounds[0]
}

// least returns the bound of a parameter, Object if it has none; of what is made of some parameters
// it is the class alone.
func (p *param) least(without []*param) *typ {
	b := p.bound()
	switch {
	case b == nil:
		return objectType
	case !mentions(b, without):
		return b
	case b.form == fClass:
		return b.class.typeOf(nil)
	}
	return objectType
}

// constructor is the name that all constructors have.
const constructor = "<init>"

// class is a class, interface, enum or record. What jdk.gz says of one is read by open.
type class struct {
	name    string
	kind    graph.VertexKind // Class, Interface or Enum
	mods    mods
	missing bool         // nothing but the name is known
	extends bool         // it names a superclass
	at      uint32       // offset of the name
	outer   *class       // that encloses it
	file    *file        // nil outside of the tree
	sym     *lang.Symbol // nil for a type of a function
	params  []*param
	above   []*spec // supertypes as they are written, the superclass first
	record  []*spec // types of the components
	supers  []*typ
	fields  map[string]*field
	methods map[string][]*method
	nested  map[string]*class
	link    linkState
	lazy    *lazyClass
	self    *typ // with its own parameters for arguments
}

// linkState tells how far the supertypes of a class are looked up.
type linkState uint8

const (
	unlinked linkState = iota
	linking
	linked
)

// lazyClass holds what is found out about a class when it is first asked for.
type lazyClass struct {
	name    string // binary, outside of the tree
	text    string // of jdk.gz
	read    func(*class, string)
	opened  sync.Once
	climbed sync.Once
	all     []*typ // the class with everything above it, by its own parameters
	judged  sync.Once
	sole    *candidate // the method of a functional interface
}

// field is a field, enum constant or component of a record.
type field struct {
	name  string
	class *class
	mods  mods
	at    uint32
	spec  *spec
	typ   *typ
	sym   *lang.Symbol
}

// method is a method or constructor.
type method struct {
	name    string
	class   *class
	mods    mods
	at      uint32
	ordinal int // among the overloads of its name
	params  []*param
	specs   []*spec // of the arguments, and of the result
	args    []*typ
	result  *typ
	sym     *lang.Symbol

	generated bool // by a framework; it has no symbol
}

func (m *method) has(flag mods) bool { return m.mods&flag != 0 }

func newClass(name string, outer *class, f *file) *class {
	c := &class{name: name, kind: graph.Class, outer: outer, file: f, lazy: &lazyClass{},
		fields: map[string]*field{}, methods: map[string][]*method{}, nested: map[string]*class{}}
	c.self = &typ{form: fClass, class: c}
	return c
}

// open returns the class with its members.
func (c *class) open() *class {
	if c.lazy.read != nil {
		c.lazy.opened.Do(func() { c.lazy.read(c, c.lazy.text) })
	}
	return c
}

// add enters a method.
func (c *class) add(m *method) { c.methods[m.name] = append(c.methods[m.name], m) }

// number numbers the overloads of each name as SCIP does: those of instances first.
func (c *class) number() {
	for _, all := range c.methods {
		n := 0
		for _, ofType := range []bool{false, true} {
			for _, m := range all {
				if m.has(isStatic) == ofType {
					m.ordinal = n
					n++
				}
			}
		}
	}
}

// key returns the symbol key of a method whose class has one.
func (m *method) key(of string) string {
	d := graph.Descriptor{Kind: graph.MethodDesc, Name: m.name}
	if m.ordinal > 0 {
		d.Disambiguator = "+" + strconv.Itoa(m.ordinal)
	}
	const head = len("- - ")
	return of + graph.Symbol{Manager: "-", Package: "-",
		Descriptors: []graph.Descriptor{d}}.String()[head:]
}

// typeOf returns the type of the class with arguments.
func (c *class) typeOf(args []*typ) *typ {
	if len(args) == 0 {
		return &typ{form: fClass, class: c}
	}
	return &typ{form: fClass, class: c, args: args}
}

// binding says what type parameters stand for. Those that it does not name stay as they are.
type binding struct {
	params []*param
	to     []*typ // nil: not known yet
}

// bindingOf returns what the parameters of a type's class stand for. Those of a raw type are their
// bounds.
func bindingOf(t *typ) binding {
	if t.form != fClass || t == t.class.self {
		return binding{}
	}
	c := t.class.open()
	if len(t.args) == len(c.params) {
		return binding{c.params, t.args}
	}
	b := binding{c.params, make([]*typ, len(c.params))}
	for i, p := range c.params {
		b.to[i] = p.least(c.params)
	}
	return b
}

// mentions tells whether a type is made of one of some parameters.
func mentions(t *typ, params []*param) bool {
	switch {
	case t == nil || len(params) == 0:
		return false
	case t.form == fParam:
		return slices.Contains(params, t.param)
	case mentions(t.elem, params):
		return true
	}
	return slices.ContainsFunc(t.args, func(a *typ) bool { return mentions(a, params) })
}

// apply returns a type with the parameters put in. What is not known yet becomes unknown, with the
// parameter's bound if it has one.
func (b binding) apply(t *typ) *typ {
	if t == nil || len(b.params) == 0 || !mentions(t, b.params) {
		return t
	}
	if t.form == fParam {
		return upper(b.get(t.param), t.param.least(b.params))
	}
	return b.inside(t)
}

// newBinding returns a binding by which parameters may be anything within their bounds.
func newBinding(params []*param) binding { return binding{params, make([]*typ, len(params))} }

func (b binding) get(p *param) *typ {
	i := slices.Index(b.params, p)
	if i < 0 {
		return &typ{form: fParam, param: p}
	}
	if b.to[i] != nil {
		return b.to[i]
	}
	return &typ{elem: p.least(b.params)}
}

// inside is apply for what stands within another type: wildcards stay.
func (b binding) inside(t *typ) *typ {
	switch {
	case t == nil || !mentions(t, b.params):
		return t
	case t.form == fParam:
		return b.get(t.param)
	}
	out := *t
	if t.form == fArray {
		out.elem = b.apply(t.elem)
	} else if out.elem = b.inside(t.elem); t.form == fWildcard && out.elem.form == fWildcard {
		return out.elem // ? super ?: the inner one says it all
	}
	if len(t.args) > 0 {
		out.args = make([]*typ, len(t.args))
		for i, a := range t.args {
			out.args[i] = b.inside(a)
		}
	}
	return &out
}

// upper returns what a value is that was taken out of something with a wildcard, by the bound of
// the parameter that the wildcard stands for.
func upper(t, bound *typ) *typ {
	switch {
	case t.form != fWildcard:
		return t
	case t.elem == nil || t.lower:
		return bound
	}
	return t.elem
}
