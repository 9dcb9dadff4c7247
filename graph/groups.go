package graph

// The kinds of the label groups Callable, Type and Symbol.
const (
	CallableKinds KindSet = 1<<Function | 1<<Method | 1<<Constructor
	TypeKinds     KindSet = 1<<Class | 1<<Struct | 1<<Interface | 1<<Enum | 1<<TypeAlias
	SymbolKinds   KindSet = CallableKinds | TypeKinds | 1<<EnumMember | 1<<Field | 1<<Variable |
		1<<Constant
)

// Callable reports whether k is a function, a method or a constructor.
func (k VertexKind) Callable() bool { return CallableKinds.Has(k) }
