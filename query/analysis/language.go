package analysis

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
)

// language holds what the analyses know about one language. The algorithms consult it and name no
// language themselves. Each lang_*.go file starts from generic and replaces what differs.
type language struct {
	traits
	reach        reachRules
	loading      loadRules
	declarations declarationRules
	scopes       scopeRules
	renames      renameRules
}

// traits are the differences between languages that need no code.
type traits struct {
	syntax
	reserved        string   // names that a definition may not take, separated by white space
	protocolMethods []string // called by the runtime or standard library without an interface

	resolved           bool // ingest resolves enough references for dead code to be certain
	staticNames        bool // no string names a symbol, and calls of functions are always resolved
	implicitInterfaces bool // ingest infers subtype edges; the source does not declare them
	structuralTypes    bool // an object fits any type whose members it has
	reflective         bool // even private members may be reached by reflection
	typeBeforeName     bool // a declaration is written as in C
	keywordArguments   bool // callers may depend on the names of parameters
	advisoryTypes      bool // a wrong type annotation stops nothing from running
	explicitReceiver   bool // a bare name is never a member
	fixedConstructor   bool // a constructor is not named after its class

	directoryScope  bool // the files of a directory share their top-level names
	importsPackages bool // files import whole directories, explicitly and without cycles
	fileModules     bool // each file is a module with import and export clauses
	typeNamesFile   bool // a file that is named after its type must stay so
	packageTests    bool // the tests of a directory form one binary, with only what it imports

	guest          bool // it calls the other languages of its family, but is written differently
	usedEverywhere bool // code in any language is generated from it
}

// reachRules say what counts as used.
type reachRules interface {
	// importable reports whether other repositories may import a file that is not a test.
	importable(g *Graph, f *file) bool
	// runsAsTest reports whether a test runner starts a callable in test code by its name.
	runsAsTest(v *graph.Vertex) bool
	// isRoot reports whether a symbol is live without a reference, apart from tests and main.
	isRoot(v *graph.Vertex) bool
	// visible reports whether a file can refer to a symbol by name. The imports of an unread file
	// are unknown.
	visible(g *Graph, n node, f *file, unread bool) bool
	// removalDoubt says why it may be unsafe to delete an unused symbol; empty if it is safe.
	removalDoubt(g *Graph, n node) string
}

// loadRules say what runs when a file is loaded.
type loadRules interface {
	// runsOnLoad reports whether the runtime calls a function before the rest of its package.
	runsOnLoad(v *graph.Vertex) bool
	// hasInitializer reports whether a variable's initializer runs code.
	hasInitializer(g *Graph, n node) bool
	// embedsData reports whether a file may contain a data file of its directory or below.
	embedsData(g *Graph, f *file, data string) bool
	// hasEffect reports whether t, which l has just read outside of definitions, affects loading.
	hasEffect(l *lexer, previous string, t token) bool
}

// declarationRules say which changes break users.
type declarationRules interface {
	// declarationOf returns the tokens of a signature, from the source if the stored one is clipped.
	declarationOf(ctx context.Context, g *Graph, n node) (declaration, error)
	// compare compares two different declarations of the same symbol.
	compare(v *graph.Vertex, before, after declaration) incompatibility
	// isAlias reports whether a type is another name for a type, with the same members.
	isAlias(v *graph.Vertex) bool
	// lostCapability finds a breaking change of a symbol that its declaration does not show.
	lostCapability(c *comparison, n node) incompatibility
}

// scopeRules classify the occurrences of a name that no edge accounts for. i is a token of x.
type scopeRules interface {
	// declaresAt reports whether a name looks like the declaration of a local, a parameter or a field.
	declaresAt(x *fileScan, i int) bool
	classifyWord(x *fileScan, i int) (verdict, string)
	classifyString(x *fileScan, i int) (verdict, string)
	// lacksImport reports whether a name that the graph resolves needs an import that was not found.
	lacksImport(x *fileScan, i int) bool
	// replacement returns the text that a rename puts in place of a use; empty if that is unclear.
	replacement(x *fileScan, i int) string
}

// renameRules say what else depends on the name of a plan's subject.
type renameRules interface {
	validName(name string, s *Symbol) bool
	// tiedNames returns the symbols whose name must match that of n although no edge says so.
	tiedNames(p *planner, n node) []node
	// namesakeDoubt says why member n of another type may have to match; empty if it need not.
	namesakeDoubt(p *planner, n node) string
	// checkDefinition adds blockers and doubts for one of the definitions to rename.
	checkDefinition(p *planner, n node)
	// checkRename adds blockers and doubts for the rename as a whole.
	checkRename(p *planner)
}

// rulesOf returns the rules for the language of a vertex or a file.
func rulesOf(name string) *language {
	switch name {
	case "go":
		return goLanguage
	case "javascript", "typescript", "tsx":
		return scriptLanguage
	case "python":
		return pythonLanguage
	case "java":
		return javaLanguage
	case "kotlin", "scala":
		return jvmLanguage
	case "c", "cpp", "csharp":
		return cLanguage
	case "swift":
		return swiftLanguage
	case "ruby", "bash":
		return hashCommentLanguage
	case "protobuf":
		return protobufLanguage
	}
	return generic
}

// hostLanguages has one language of each family that unsupported files are checked against.
var hostLanguages = []string{"go", "python", "typescript", "java", "cpp"}

// sameFamily reports whether code in one language can refer to code in the other.
func sameFamily(a, b string) bool {
	family := graph.FamilyOf(a)
	return a == b || family == graph.FamilyOf(b) && family != graph.FamilyOther
}

// canMove reports whether a definition can move between files of two languages.
func canMove(from, to string) bool {
	return sameFamily(from, to) && rulesOf(from).guest == rulesOf(to).guest
}
