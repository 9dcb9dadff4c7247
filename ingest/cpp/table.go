package cpp

import (
	"sync"

	"github.com/codegraphdb/codegraph/ingest/cpp/syntax"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// kind is what a declaration declares.
type kind uint8

const (
	isFunction kind = iota
	isVariable      // also a field
	isEnumerator
	isClass // struct, union, class
	isEnum
	isAlias // typedef, using X = Y
	isNamespace
	isUsing // using A::b, namespace a = b: typ names what it stands for
	isMacro
)

// isType tells whether a name of this kind can stand where a type does.
func (k kind) isType() bool { return k == isClass || k == isEnum || k == isAlias }

// trait is what else is known of a declaration.
type trait uint16

const (
	hasBody    trait = 1 << iota // it defines what it declares
	isStatic                     // static, or in a namespace without a name
	isExtern                     // extern
	isVirtual                    //
	isFriend                     // it belongs to the namespace around the class
	isC                          // the name alone is its identity, as in C
	isOff                        // the reference platform leaves it out
	isScoped                     // the enum's members are in its scope; the namespace is inline
	isUnion                      //
	isStruct                     //
	isVariadic                   //
	isConst                      // a method that does not change its object; a constant
	isMember                     // it stands in a class
	isNameless                   // a type that is called like what is declared with it
)

// declaration is one declaration of one name.
type declaration struct {
	name   string
	kind   kind
	need   uint8 // arguments that a function must have
	traits trait
	at     uint32 // where the name begins
	outer  int32  // the declaration that it stands in, counted from 1; 0 for none
	typ    *typ   // of the value; result of a function; what an alias stands for
	more   *shape // what few have
	entity *entity
}

// shape is what functions of C++, classes and templates have besides.
type shape struct {
	qual      string // what qualifies the name where it is declared: A::B
	params    []*typ
	bases     []*typ
	templates []string // names of the template's parameters
}

func (d *declaration) has(t trait) bool { return d.traits&t == t }

var noShape = &shape{}

func (d *declaration) shape() *shape {
	if d.more == nil {
		return noShape
	}
	return d.more
}

// entity is what declarations of one name have in common: what a vertex stands for.
type entity struct {
	*declaration // the one that defines it, else the first
	file         *file
	scope        *entity // class or namespace; nil for the global one
	next         *entity // with the same name in the same scope
	many         bool    // several files define the name: which one is meant depends on who asks
	defined      bool
	typed        *declaration // the one that says its type: a function has its defaults there
}

// unknown tells whether this is a class that only the names of its methods speak of.
func (e *entity) unknown() bool { return e.kind == isClass && e.at == 0 && !e.defined }

func (e *entity) key() nameIn { return nameIn{e.scope, e.name} }

// mark is a macro that stands between declarations: it may open a namespace, or define functions.
type mark struct {
	name   string
	at     uint32
	before int // declarations in front of it
	args   []syntax.Pattern
	body   bool // follows
}

// made is a function that a macro defines.
type made struct {
	by   uint32 // where the macro is used
	decl int32  // in file.decls
}

// include is an #include of a file.
type include struct {
	syntax.Include
	file *file // nil if it is not in the tree
}

// file is what the first pass keeps of a file.
type file struct {
	path     string
	key      string // of its symbol
	face     uint64 // what others may notice of it, hashed
	place    int32  // in analyzer.files
	cpp      bool
	header   bool
	includes []include
	decls    []declaration // in their order; what holds others comes before them
	macros   []macro       // those that other files may use
	usings   []*typ        // namespaces whose names the whole file sees
	includer *file         // the first one that includes it
	marks    []mark        // until they are linked
	made     []made        // by these, in their order

	conditions syntax.Conditions // until they are judged
	off        syntax.Parts      // what the reference platform does not take
	undefines  []syntax.Undefine
}

// macro is a #define.
type macro struct {
	syntax.Macro
	file *file
	next *macro // with the same name
}

func (m *macro) key() nameIn { return nameIn{name: m.Name} }

// analyzer reads C and C++.
type analyzer struct {
	base lang.Base
	root string // what keys of names with external linkage begin with

	mu       sync.Mutex // guards byIndex while scanning
	byIndex  map[int]*file
	files    []*file // by path
	names    index[*entity]
	macros   index[*macro]
	given    map[string]int64 // macros that compile commands define
	includes searcher
	opened   map[*entity][]*entity // namespaces whose names another one has, too
}
