package shardsearch

import (
	"sync/atomic"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
)

// Op selects what a shard does. Values travel between nodes.
type Op uint8

// The operations.
const (
	OpStats  Op = iota + 1 // count the documents that have Terms
	OpRank                 // return the best K symbols by text and the best K by vector
	OpLocate               // find the slot of Document.Owner
	OpRead                 // read Section of Document from Part on
)

// Accuracy selects how vectors are searched. Values are those of the API.
type Accuracy uint8

// The levels of accuracy.
const (
	AccuracyHigh  Accuracy = iota // 1-bit scan with int8 re-rank
	AccuracyExact                 // int8 scan
	AccuracyFast                  // as AccuracyHigh, but large segments use a graph
)

// MaxK limits Request.K.
const MaxK = 2000

// Model identifies the vectors that a search uses.
type Model struct {
	ID  string
	Dim int
}

// Filter restricts a search. An empty field allows everything.
type Filter struct {
	Repo      graph.RepoID
	Kinds     graph.KindSet
	Languages []string
	Paths     []string     // patterns; see MatchPath
	Scope     *graph.Scope // set by the shard from its view; never encoded
	IDs       map[graph.VertexID]bool
}

// Request is one operation on one shard. It is shared between shards and must not be changed.
type Request struct {
	Op       Op
	Model    Model
	Terms    []string
	Stats    fulltext.Stats // of all shards, so that scores do not depend on the sharding
	Vector   []int8
	K        int
	Accuracy Accuracy
	Filter   Filter
	// Compiled, if set, is where the first local shard leaves its compiled query for the others.
	Compiled *atomic.Value

	Document document.Ref
	Section  byte
	Part     int
}

// File describes the document of a candidate.
type File struct {
	document.Ref
	Repo graph.RepoID
	Path string
}

// Symbol describes a candidate.
type Symbol struct {
	ID              graph.VertexID
	Kind            graph.VertexKind
	Flags           graph.Flags
	Line, EndLine   uint32
	Name, Container string
	File            *File
}

// Candidate is a symbol with its raw scores. The symbol is shared and must not be changed.
type Candidate struct {
	*Symbol
	Key          uint64 // breaks ties, the smaller first
	Text, Vector int32
	HasVector    bool
}

// Response is a shard's result.
type Response struct {
	Loading    bool // the index is being built; send the request again
	Stats      fulltext.Stats
	Candidates []Candidate
	Damaged    int // documents that could not be decoded

	Found    bool
	Slot     graph.Slot
	Data     []byte
	NextPart int // zero at the end of the section
}
