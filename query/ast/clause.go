package ast

// Span is the part of the query text, in bytes, that an element of the tree was read from.
type Span struct {
	Start, End int
}

// Bounds is the span itself; every element of the tree has it by embedding.
func (s Span) Bounds() Span { return s }

// Mode says whether a query is run or explained.
type Mode uint8

// The modes.
const (
	Run Mode = iota
	Explain
	Profile
)

// Statement is a whole query, or the body of a subquery: parts joined by UNION.
type Statement struct {
	Span
	Mode     Mode
	AsOf     Expr // AS OF before the first clause: *String, *Int or *Param; nil if absent
	Parts    []Part
	UnionAll bool   // the parts are joined by UNION ALL
	Text     string // the text that all spans of this tree point into
}

// Source is the text that a span covers.
func (s *Statement) Source(at Span) string { return s.Text[at.Start:at.End] }

// Part is a sequence of clauses, at least one, in an order that the parser found right.
type Part struct {
	Span
	Clauses []Clause
}

// Clause is one of *Match, *Unwind, *Call, *CallQuery, *With, *Return, *Create, *Merge, *Set,
// *Remove, *Delete, *Finish.
type Clause interface {
	Bounds() Span
	clause()
}

// Match is MATCH or OPTIONAL MATCH with its WHERE.
type Match struct {
	Span
	Optional bool
	Paths    []Path
	Where    Expr // nil if absent
}

// Unwind is UNWIND list AS name.
type Unwind struct {
	Span
	List Expr
	As   Name
}

// Call is CALL of a procedure.
type Call struct {
	Span
	Optional  bool // keep a row without results, with null outputs
	Procedure Name // dotted
	Implicit  bool // without parentheses: the arguments are parameters of the same names
	Args      []Expr
	Star      bool // YIELD *
	Yield     []YieldItem
	Where     Expr // nil if absent
}

// YieldItem is one column that a procedure yields. As is the zero Name if it keeps its name.
type YieldItem struct {
	Span
	Field, As Name
}

// CallQuery is CALL { } or CALL (names) { }: the body runs once for each row. Without Scoped, the
// body sees the variables that its first clause, a WITH of plain names, imports.
type CallQuery struct {
	Span
	Scoped   bool   // names were given in parentheses, perhaps none
	Star     bool   // CALL (*) { }: every variable
	Imports  []Name // CALL (a, b) { }
	Body     *Statement
	Optional bool     // keep a row without results, with null outputs
	Batches  *Batches // nil without IN TRANSACTIONS
}

// Batches is IN TRANSACTIONS after a subquery: it commits once for every so many rows.
type Batches struct {
	Span
	Rows    Expr // nil if absent
	OnError OnError
	Status  Name // of REPORT STATUS AS; absent if not written
}

// OnError says what follows when one of several transactions fails.
type OnError uint8

// The choices of ON ERROR.
const (
	OnErrorFail OnError = iota
	OnErrorContinue
	OnErrorBreak
)

// Finish is FINISH, which ends a query without rows.
type Finish struct {
	Span
}

// Projection is what WITH and RETURN share. Its span is the whole clause.
type Projection struct {
	Span
	Distinct    bool
	Star        bool // * comes before Items
	Items       []Item
	OrderBy     []SortItem
	Skip, Limit Expr // nil if absent
}

// Item is one projected expression. As is the zero Name without AS; the name of the column is then
// the text of the item's span, which unlike that of Expr includes parentheses around the whole.
type Item struct {
	Span
	Expr Expr
	As   Name
}

// SortItem is one key of ORDER BY.
type SortItem struct {
	Span
	Expr       Expr
	Descending bool
}

// With is WITH and its WHERE.
type With struct {
	Projection
	Where Expr // nil if absent
}

// Return is RETURN.
type Return struct {
	Projection
}

// Create is CREATE.
type Create struct {
	Span
	Paths []Path
}

// Merge is MERGE with what ON CREATE SET and ON MATCH SET assign.
type Merge struct {
	Span
	Path              Path
	OnCreate, OnMatch []SetItem
}

// Set is SET.
type Set struct {
	Span
	Items []SetItem
}

// SetItem is one assignment. Target says which:
//
//	*Property   of.key = value; null removes the property
//	*Index      of[key] = value, the same with a computed key
//	*Variable   v = value replaces all properties by a map, or by those of a vertex or edge;
//	            with Add, v += value changes only those that the map names
//	*HasLabels  of:A:B adds labels; Value is nil
type SetItem struct {
	Span
	Target Expr
	Add    bool
	Value  Expr
}

// Remove is REMOVE. Each item is a *Property, an *Index or, for labels, a *HasLabels.
type Remove struct {
	Span
	Items []Expr
}

// Delete is DELETE or DETACH DELETE of vertices, edges and paths.
type Delete struct {
	Span
	Detach bool
	Items  []Expr
}

// Name is a variable, label, type, property or alias as written, without quotes.
type Name struct {
	Span
	Text string
}

// Present tells whether the name was written; an empty name in backticks was.
func (n Name) Present() bool { return n.Text != "" || n.End > n.Start }

func (*Match) clause()     {}
func (*Unwind) clause()    {}
func (*Call) clause()      {}
func (*CallQuery) clause() {}
func (*With) clause()      {}
func (*Return) clause()    {}
func (*Create) clause()    {}
func (*Merge) clause()     {}
func (*Set) clause()       {}
func (*Remove) clause()    {}
func (*Delete) clause()    {}
func (*Finish) clause()    {}
