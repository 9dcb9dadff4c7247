package plan

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/value"
)

// Query is a plan.
type Query struct {
	Columns  []string // none for a query that returns nothing
	Parts    []*Part
	Distinct bool // UNION without ALL
	AsOf     Expr // a constant or a parameter that names what is read; nil: what there is
	Explain  bool
	Profile  bool
	Writes   bool    // it changes the graph
	Batches  bool    // in several transactions
	Calls    bool    // edges of type CALLS are followed
	Keyed    bool    // a declared index could serve it
	Indexes  bool    // one does
	Wide     bool    // it only reads, and begins with a large scan
	Parallel bool    // it has a parallel Exchange
	Doubts   []Doubt // names that the schema does not have

	rows map[Op]float64 // that steps are expected to give; nil without statistics
}

// Part is a sequence of steps over rows of Width slots; Out are the slots of the columns.
type Part struct {
	Ops   []Op
	Width int
	Out   []int
}

// Op is one step. It takes rows and gives rows; the first one of a part takes one row of nulls.
//
//	finding     *Seek *IndexScan *LabelScan *CountScan *Exchange
//	following   *Expand *CountReach *Ends *Shortest *Repeat *Choose *MakePath
//	computing   *Filter *Project *Aggregate *Distinct *Sort *Skip *Limit *Unwind
//	subqueries  *Optional *Collect *CallQuery *Procedure
//	writing     *Gate *Create *Merge *Set *Delete
type Op interface{ step() }

// Seek finds vertices by key or id. Where Many is set, By is a list.
type Seek struct {
	Merged *graph.Keyed // in MERGE, what the statement relies on if it finds nothing
	To     *Slot
	Key    bool // By is a symbol key, not an id
	By     Expr
	Many   bool
	Labels *Labels
}

// IndexScan finds vertices by an index of texts. Where Many is set, By is a list.
type IndexScan struct {
	To        *Slot
	Index     graph.Index
	Match     graph.Match
	By        Expr
	Many      bool
	Qualified bool // By is a qualified name: its last part is looked up
	Base      bool // By is a path: its last part is looked up
	Labels    *Labels
	Repo      Expr // name of a repository; nil means any
}

// LabelScan finds vertices by their labels. With Join it is a hash join: the vertices are read
// once, and a row gets those whose keys may equal its own. A Filter after it decides.
type LabelScan struct {
	To     *Slot
	Labels *Labels
	Repo   Expr
	Join   []JoinKey
	Key    *KeyLookup // if not nil, there is neither Repo nor Join
}

// JoinKey is an equality between something of the scanned vertex and something of the row.
type JoinKey struct {
	Own, Row Expr
	Many     bool // Row gives a list that must have Own; then it is the only key
}

// CountScan counts what LabelScan would find.
type CountScan struct {
	To     *Slot
	Labels *Labels
	Repo   Expr
}

// Exchange runs steps on each shard, where the shard is, and goes on with their rows in the order
// of the shards. It is the first step of its part; the first of its own is a scan.
type Exchange struct {
	Ops    []Op
	Passes []*Slot // what later steps read; the other slots are null
	// Parallel says that it reads so much, and to its end, that shards of one node should run side by
	// side.
	Parallel bool
}

// Expand follows edges from a vertex.
type Expand struct {
	From, To *Slot
	Edge     *Slot // the edge, or, where Variable is set, the list of edges; nil if nobody asks
	Into     bool  // To is bound: keep what leads there
	Out, In  bool
	Types    Types
	Unique   []*Slot // edges of the same MATCH, or lists of them: must be others
	Variable bool
	Min, Max int
	Reach    bool   // each end once, with a shortest path to it as Edge: trails are not enumerated
	Shared   bool   // of Reach: an end that one row has led to is not needed for another
	Until    []Expr // of Reach, if not nil: one row is wanted for each that leads to such an end
	Each     []HopFilter
	Reverse  bool // the pattern reads from To to From: turn the list of edges round
	// For, if there are any, take properties of To, which is all that is read of it.
	For []Assign
	// Keys are set in statements that write. The filter after the step compares them.
	Keys []ExpandKey
}

// ExpandKey is a property of an edge or its far end, with the value that it must have.
type ExpandKey struct {
	OnEdge   bool
	Property string
	By       Expr
}

// HopFilter is a condition on each edge of a path. The slots, of which any may be nil, take the
// edge and its ends in the order of the pattern.
type HopFilter struct {
	Left, Edge, Right *Slot
	Cond              Expr
}

// CountReach gives one row: how many different vertices Reach leads to from all rows together.
type CountReach struct {
	Reach  *Expand
	Others bool // a search's own start does not count
	To     *Slot
}

// Ends goes from an edge that is bound to its two ends. Where one of them is bound it must be the
// same.
type Ends struct {
	Edge, Left, Right *Slot
	Copy              *Slot // takes the edge, for comparisons with others
	HasLeft, HasRight bool  // bound
	Out, In           bool  // the edge may lead from Left to Right, from Right to Left
	Types             *Labels
	Unique            []*Slot
}

// Shortest finds the shortest paths between two bound vertices: Count of them or, with Groups, all
// of the Count smallest lengths.
type Shortest struct {
	From, To *Slot
	Edges    *Slot
	Out, In  bool
	Types    Types
	Min, Max int
	Count    int
	Groups   bool
	Bare     bool // nothing is asked of the edges but their ends
	Each     []HopFilter
	Accept   *Body // if not nil, only paths for which it gives a row count
}

// Gather makes a list of the values that a variable has in the repetitions of a path.
type Gather struct{ From, To *Slot }

// Repeat follows a path several times, each time from where it ended.
type Repeat struct {
	From, To *Slot
	Into     bool
	Edges    *Slot // all edges, in order
	Unique   []*Slot
	Min, Max int
	Start    *Slot // where a repetition begins
	Round    *Slot // the path of a repetition
	Body     *Body
	Lists    []Gather
}

// Choose keeps of the paths that a subquery finds for a row the shortest ones between each pair of
// ends: Count of them or, with Groups, all of the Count smallest lengths.
type Choose struct {
	Path   *Slot
	Body   *Body
	Count  int
	Groups bool
}

// Filter keeps the rows for which all conditions are true.
type Filter struct{ Conds []Expr }

// MakePath puts a path together from its start and its edges, each of them one or a list.
type MakePath struct {
	To    *Slot
	Start *Slot
	Edges []*Slot

	unused bool // nobody reads it
}

// Assign computes a value.
type Assign struct {
	To   *Slot
	Expr Expr
}

// Assigned returns the expressions of assignments.
func Assigned(items []Assign) []Expr {
	out := make([]Expr, len(items))
	for i, a := range items {
		out[i] = a.Expr
	}
	return out
}

// Project computes values.
type Project struct{ Items []Assign }

// Agg is one aggregate. Without Args it is count(*).
type Agg struct {
	To       *Slot
	Fn       *value.AggregateFunction
	Distinct bool
	Args     []Expr
}

// Aggregate groups rows by keys. Each group goes on as its first row, so that all variables from
// before can be read. Row, here and in the next steps, is set in a subquery: it tells the rows
// around it apart, each of which has groups, orders and limits of its own.
type Aggregate struct {
	Keys []Assign
	Aggs []Agg
	Row  *Slot
}

// Distinct keeps the first of equal rows.
type Distinct struct {
	Slots []*Slot
	Row   *Slot
}

// SortKey is one key of Sort.
type SortKey struct {
	Expr Expr
	Desc bool
}

// Sort orders rows; Limit, if not nil, is how many are needed, and Skip how many of them are left
// out later.
type Sort struct {
	Keys        []SortKey
	Skip, Limit Expr
}

// Skip leaves out the first rows.
type Skip struct {
	N   Expr
	Row *Slot
}

// Limit keeps the first rows: N of them, and as many as Skip, if not nil, leaves out later.
type Limit struct {
	Skip Expr
	N    Expr
	Row  *Slot
}

// Unwind makes a row of each element of a list.
type Unwind struct {
	To   *Slot
	List Expr
}

// Body is a subquery. It runs for a batch of rows, which find their results by the number in Row.
type Body struct {
	Parts [][]Op
	Row   *Slot
	// Distinct, for a UNION, are the columns: equal rows count once.
	Distinct []*Slot
}

// Optional runs a subquery for each row and keeps the row, with nulls, where it gives none.
type Optional struct {
	Body  *Body
	Nulls []*Slot
}

// CollectMode says what Collect makes of the rows.
type CollectMode uint8

// The modes of Collect.
const (
	CollectExists CollectMode = iota
	CollectCount
	CollectList
)

// Collect runs a subquery for each row and stores whether it gives a row, how many, or a list of
// Yield.
type Collect struct {
	To    *Slot
	Mode  CollectMode
	Body  *Body
	Yield Expr

	local bool // it reads an element of a comprehension
}

// CallQuery runs a subquery for each row and goes on with the rows that it gives. One that returns
// nothing, Unit, leaves the rows as they are.
type CallQuery struct {
	Body   *Body
	Unit   bool
	Writes bool // it changes the graph, and runs for one row after the other
}

// Transactions runs steps for so many rows at a time, each time in a transaction of its own.
type Transactions struct {
	Ops     []Op
	Rows    Expr
	OnError ast.OnError
	Status  *Slot // nil if nobody asks
}

// Procedure calls a procedure for each row and goes on with a row for each that it yields.
type Procedure struct {
	Signature *check.Procedure
	Args      []Expr
	Yield     []ProcedureColumn
}

// ProcedureColumn takes one column of a procedure.
type ProcedureColumn struct {
	Column int
	To     *Slot
}

func (*Exchange) step()     {}
func (*Seek) step()         {}
func (*IndexScan) step()    {}
func (*LabelScan) step()    {}
func (*CountScan) step()    {}
func (*CountReach) step()   {}
func (*Expand) step()       {}
func (*Ends) step()         {}
func (*Shortest) step()     {}
func (*Repeat) step()       {}
func (*Choose) step()       {}
func (*Filter) step()       {}
func (*MakePath) step()     {}
func (*Project) step()      {}
func (*Aggregate) step()    {}
func (*Distinct) step()     {}
func (*Sort) step()         {}
func (*Skip) step()         {}
func (*Limit) step()        {}
func (*Unwind) step()       {}
func (*Optional) step()     {}
func (*Collect) step()      {}
func (*CallQuery) step()    {}
func (*Procedure) step()    {}
func (*Transactions) step() {}
