package python

import (
	_ "embed"
	"slices"
	"sync"
	"unsafe"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// stdNames are the top-level modules of the standard library.
//
//go:embed std.txt
var stdNames string

// builtinNames are the names that every module sees.
//
//go:embed builtins.txt
var builtinNames string

var wordSet = lang.WordSet

// analyzer reads Python.
type analyzer struct {
	base     lang.Base
	std      map[string]bool
	builtins map[string]bool

	mu      sync.Mutex // guards modules while scanning
	modules map[int]*module

	byName  map[string][]*module // by canonical name; projects may share one
	byChain map[string]*module   // by the name that the chain of __init__ files gives; nil: ambiguous
	byFile  map[string]*module

	provided map[string]bool     // top-level modules of the dependencies
	roots    map[string][]string // import roots, by the directory that declares them
	dirNames map[string]string   // canonical names of directories

	named map[unsafe.Pointer]lang.Named // what has a part in an outline
}

// New returns the analyzer for Python.
func New(base lang.Base) lang.Analyzer {
	a := &analyzer{base: base, std: wordSet(stdNames), builtins: wordSet(builtinNames),
		modules: map[int]*module{}, byName: map[string][]*module{}, byChain: map[string]*module{},
		byFile: map[string]*module{}, provided: providedModules(base.Dependencies),
		roots: map[string][]string{}, dirNames: map[string]string{}}
	for _, r := range base.ImportRoots {
		if !slices.Contains(a.roots[r.Dir], r.Root) {
			a.roots[r.Dir] = append(a.roots[r.Dir], r.Root)
		}
	}
	return a
}

// module is what one file defines.
type module struct {
	name      string
	path      string
	isPackage bool // __init__
	test      bool
	sym       *lang.Symbol
	scope     map[string]*object
	stars     []importRef     // from m import *
	public    map[string]bool // __all__, nil if it is not a plain list

	unit                        string   // directory of its project
	declaredRoots, impliedRoots []string // see findRoots; each is empty or ends in a slash

	functions map[uint32]*function // by the place of the definition, also those inside of others
	classes   map[uint32]*class
	inOrder   []any // all *function, *class and *object, as they were found
}

// importRef names a module as an import statement does.
type importRef struct {
	level  int // leading dots
	module string
	name   string // from module import name; "" for the module itself
}

type objectKind uint8

const (
	isClass objectKind = iota
	isFunc
	isVar
	isImport
)

// object is a name of a module's top level.
type object struct {
	kind   objectKind
	name   string
	mod    *module
	sym    *lang.Symbol
	class  *class
	fn     *function
	imp    importRef
	value  *expr   // variables: all that is assigned
	typ    *expr   // their declared type
	alias  *expr   // what they mean in an annotation
	next   *object // the definition after an import, which is often the fallback beside it
	before *object // the import whose place it took
	at     uint32  // where a variable is set first
	global bool    // only functions set it
}

// class is a class of the tree.
type class struct {
	name     string
	mod      *module
	sym      *lang.Symbol
	outer    any     // *class or *function that it stands in, nil for the module
	bases    []*expr // what stands in the parentheses
	meta     *expr
	members  map[string]*member
	order    []string // names of members, as they were found
	supers   []*class
	foreign  []string  // bases outside the tree, dotted
	holds    types     // bases outside the tree with type arguments: List[T]
	params   types     // its type variables
	given    [][]types // what it gives to those of supers, nil for nothing
	protocol bool
	open     bool     // some base is not known or not in the tree
	mro      []*class // itself first; nil until Link asks
	whole    types    // the class as a value, an instance of it, and the same for cls and self
	one      types
	cls      types
	self     types
}

// member is a method, field or inner class of a class.
type member struct {
	name   string
	sym    *lang.Symbol
	of     *class
	fn     *function
	class  *class
	value  *expr  // fields: all that is assigned
	typ    *expr  // their declared type
	inBody bool   // set in the class, not through self
	at     uint32 // where it is set first
}

// binding is how a method is reached.
type binding uint8

const (
	plainMethod binding = iota
	property
	staticMethod
	classMethod
)

// function is a function or method of the tree.
type function struct {
	name      string
	mod       *module
	sym       *lang.Symbol
	outer     any // *class or *function that it stands in, nil for the module
	class     *class
	how       binding
	self      string // name of the first parameter of a method
	async     bool
	context   bool // a context manager made of a generator
	params    []*param
	declared  *expr // annotated result
	result    *expr // what a call gives
	decorated *expr // what decorators make of it, nil if nothing is known
	value     types // the function as a value
	overload  bool  // it is only a signature
}

// param is a parameter.
type param struct {
	name     string
	declared *expr // its annotation
	value    *expr // what it is inside of the function
	star     bool
	fallback *expr // default value
}

// shapeKind is what is known of a value.
type shapeKind uint8

const (
	sModule shapeKind = iota
	sClass
	sInstance
	sSuper // what super() gives
	sFunc
	sForeign         // a module or something in it, outside the tree
	sForeignInstance // an instance of a class outside the tree; path "" if the class is not known
	sVariable        // what a call decides: a type variable, a parameter without annotation
	sVariableClass   // a class that a call decides: type[T]
	sVariableResult  // what a call of a variable gives
	sVariableMember  // a member of a variable: path is its name
)

// shape is one thing that a value can be. It does not change once made.
type shape struct {
	kind  shapeKind
	own   bool // self or cls: on a subclass it is that
	mod   *module
	class *class
	fn    *function
	path  string  // foreign: dotted
	args  []types // of a container: what it holds; of type[T]: T
	on    *shape  // methods: what they were taken from
	bound *expr   // of a type variable
	steps int     // of what is made of a variable
}

// types is what a value can be, as far as it is known; None is not among it.
type types []*shape

// refKind is what kind of name a value was reached by.
type refKind uint8

const (
	rNone refKind = iota
	rLocal
	rFunc
	rVar
	rClass
	rModule
	rForeign       // by path from an import
	rForeignMember // a member of an instance of a foreign class
	rBuiltin
)

// value is what a name stands for.
type value struct {
	t        types
	ref      refKind
	sym      *lang.Symbol
	ev       lang.Evidence
	name     string
	path     string // foreign
	object   *object
	class    *class
	fn       *function
	fallback *object // defined where the import that gives the value does not run
}
