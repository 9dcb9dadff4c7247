package graph

// The kinds of the label groups Callable, Type and Symbol.
const (
	CallableKinds KindSet = 1<<Function | 1<<Method | 1<<Constructor
	TypeKinds     KindSet = 1<<Class | 1<<Struct | 1<<Interface | 1<<Enum | 1<<TypeAlias
	SymbolKinds   KindSet = CallableKinds | TypeKinds | 1<<EnumMember | 1<<Field | 1<<Variable |
		1<<Constant
)

// Groups of edge types.
const (
	// UseEdges stand for an occurrence of the target's name in the source.
	UseEdges EdgeSet = 1<<Calls | 1<<CallReference | 1<<References | 1<<Extends | 1<<Instantiates |
		1<<UsesType | 1<<Embeds
	// SubtypeEdges are declared in most languages, and inferred in Go.
	SubtypeEdges EdgeSet = 1<<Implements | 1<<Overrides
	// DependencyEdges are those along which a change of the target may affect the source.
	DependencyEdges EdgeSet = UseEdges | SubtypeEdges | 1<<Imports | 1<<DependsOn
)

// Callable reports whether k is a function, a method or a constructor.
func (k VertexKind) Callable() bool { return CallableKinds.Has(k) }
