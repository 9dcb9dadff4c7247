package graph

import (
	"slices"
	"strings"
)

// Outcome is what became of an import: the timestamp of its commit, zero if it was aborted.
type Outcome struct {
	Import Timestamp
	Commit Timestamp
}

// View is a read at one timestamp. Outcomes lists imports committed at or before At that a shard
// may not have heard of yet; they travel with the view.
type View struct {
	At       Timestamp
	Outcomes []Outcome
	Scope    *Scope // nil shows everything
}

// ScanSpec asks for the vertices that an index finds. Exactly one index is used: Index with Value,
// or, for IndexKind, Kinds (the zero set means all kinds).
type ScanSpec struct {
	Index  Index
	Value  string  // exact value, or what values begin with or contain
	Match  Match   // how Value is compared
	Kinds  KindSet // filter, and what IndexKind scans
	Repo   RepoID  // filter; zero means any
	Doc    bool    // fill in Vertex.Doc
	Limit  int     // stop after so many vertices of this shard; zero means no limit
	Shard  uint64  // a source of several shards scans only this one; zero means all
	Cursor []byte  // where the last answer stopped; opaque, nil to begin
}

// Match is how a scan compares the indexed value. Values are wire-stable.
type Match uint8

// The ways to compare.
const (
	MatchExact Match = iota
	MatchPrefix
	MatchSubstring // reads the whole index
)

// Matches compares an indexed value with the one that is asked for.
func (s *ScanSpec) Matches(value string) bool {
	switch s.Match {
	case MatchExact:
		return value == s.Value
	case MatchPrefix:
		return strings.HasPrefix(value, s.Value)
	}
	return strings.Contains(value, s.Value)
}

// Finds tells whether a scan finds a vertex. An external vertex is in no stored index.
func (s *ScanSpec) Finds(v *Vertex) bool {
	if s.Index.Derived() {
		return v.Kind != KindNone && s.findsDerived(v)
	}
	pointed := v.Kind == KindNone || v.Kind.External()
	if pointed || s.Repo != 0 && v.Repo != s.Repo || s.Kinds != 0 && s.Kinds&v.KindSet() == 0 {
		return false
	}
	return s.Index == IndexKind || slices.ContainsFunc(IndexValues(s.Index, v), s.Matches)
}

// ExpandSpec asks for the edges of given vertices.
type ExpandSpec struct {
	Out, In       bool
	Types         EdgeSet    // zero means any, if Named is empty
	Named         []string   // and these types that Cypher made up
	Only          []VertexID // keep edges to these only; empty means all
	Sites         bool       // fill in HalfEdge.Sites (out edges)
	MinConfidence uint8
	MaxEdges      int // over all vertices of the request; zero means no limit
}

// Walk asks where paths of one to Max edges lead from a vertex or, with To, for a shortest one.
type Walk struct {
	From, To VertexID
	Max      int
	Edges    ExpandSpec                     // which edges are followed; neither Only nor MaxEdges
	Spend    func(edges, bytes int64) error // is told of more looked at and held; may end the walk
	// Looked, if there is one, is told of edges looked at from a vertex that had not to be read.
	Looked func(at VertexID, edges int64)
}

// Adjacency is the edges of one vertex: sorted by direction, type and other end.
type Adjacency struct {
	Vertex VertexID
	Edges  []HalfEdge
	More   bool // MaxEdges cut the list
}

// AppendScanSpec appends the wire form of s.
func AppendScanSpec(b []byte, s *ScanSpec) []byte {
	e := into(b)
	e.Byte(byte(s.Index))
	e.String(s.Value)
	e.Byte(byte(s.Match))
	e.Uint(uint64(s.Kinds))
	e.Uint(uint64(s.Repo))
	e.Bool(s.Doc)
	e.Uint(uint64(max(s.Limit, 0)))
	e.Bytes(s.Cursor)
	return e.B
}

// DecodeScanSpec decodes what AppendScanSpec wrote.
func DecodeScanSpec(b []byte) (*ScanSpec, error) {
	d := from(b)
	s := &ScanSpec{Index: Index(d.Byte()), Value: d.String(), Match: Match(d.Byte()),
		Kinds: KindSet(d.Uint()), Repo: RepoID(d.Uint()), Doc: d.Bool(), Limit: int(d.Uint32()),
		Cursor: d.Bytes()}
	return s, d.done("graph.DecodeScanSpec", "scan spec")
}

// AppendExpandSpec appends the wire form of s.
func AppendExpandSpec(b []byte, s *ExpandSpec) []byte {
	e := into(b)
	e.Bool(s.Out)
	e.Bool(s.In)
	e.Uint(uint64(s.Types))
	e.Bool(s.Sites)
	e.Byte(s.MinConfidence)
	e.Uint(uint64(max(s.MaxEdges, 0)))
	e.Uint(uint64(len(s.Only)))
	for _, v := range s.Only {
		e.id(v)
	}
	e.strings(s.Named)
	return e.B
}

// Allows tells whether edges of a type are asked for.
func (s *ExpandSpec) Allows(h *HalfEdge) bool {
	if s.Types == 0 && len(s.Named) == 0 {
		return true
	}
	return s.Types.Has(h.Type) || h.TypeName != "" && slices.Contains(s.Named, h.TypeName)
}

// DecodeExpandSpec decodes what AppendExpandSpec wrote.
func DecodeExpandSpec(b []byte) (*ExpandSpec, error) {
	d := from(b)
	s := &ExpandSpec{Out: d.Bool(), In: d.Bool(), Types: EdgeSet(d.Uint()), Sites: d.Bool(),
		MinConfidence: d.Byte(), MaxEdges: int(d.Uint32())}
	for range d.Count(idLen) {
		s.Only = append(s.Only, d.id())
	}
	s.Named = d.strings()
	return s, d.done("graph.DecodeExpandSpec", "expand spec")
}

// AppendAdjacency appends the wire form of a.
func AppendAdjacency(b []byte, a *Adjacency) []byte {
	e := into(b)
	e.id(a.Vertex)
	e.Bool(a.More)
	e.Uint(uint64(len(a.Edges)))
	for i := range a.Edges {
		h := &a.Edges[i]
		e.Byte(byte(h.Type))
		e.Bool(h.Out)
		e.id(h.Other)
		e.Byte(byte(h.Resolution))
		e.Byte(byte(h.Provenance))
		e.Byte(h.Confidence)
		e.Uint(uint64(h.Count))
		e.Uint(uint64(len(h.Sites)))
		for _, s := range h.Sites {
			e.Uint(uint64(s.Line))
			e.Uint(uint64(s.Column))
		}
		e.Uint(uint64(len(h.Elsewhere)))
		for _, p := range h.Elsewhere {
			e.String(p.Path)
			e.Uint(uint64(p.Line))
			e.Uint(uint64(p.Column))
		}
		e.Raw(h.ID[:])
		e.String(h.TypeName)
		e.properties(h.Properties)
	}
	return e.B
}

// TakeAdjacency decodes one adjacency from the front of b and returns the rest.
func TakeAdjacency(b []byte) (*Adjacency, []byte, error) {
	const least = 42
	d := from(b)
	a := &Adjacency{Vertex: d.id(), More: d.Bool()}
	a.Edges = make([]HalfEdge, d.Count(least))
	for i := range a.Edges {
		h := &a.Edges[i]
		h.Type, h.Out, h.Other = EdgeType(d.Byte()), d.Bool(), d.id()
		decodeEvidence(&d, h)
		if n := d.Count(2); n > 0 {
			h.Sites = make([]Site, n)
			for j := range h.Sites {
				h.Sites[j] = Site{d.Uint32(), d.Uint32()}
			}
		}
		if n := d.Count(3); n > 0 {
			h.Elsewhere = make([]Place, n)
			for j := range h.Elsewhere {
				h.Elsewhere[j] = Place{d.String(), d.Uint32(), d.Uint32()}
			}
		}
		copy(h.ID[:], d.Take(edgeIDLen))
		h.TypeName, h.Properties = d.String(), d.properties()
	}
	if d.Bad {
		return nil, nil, Errorf("graph.TakeAdjacency", KindCorrupt, "adjacency is malformed")
	}
	return a, d.B, nil
}

// AppendIDs appends the wire form of a list of ids.
func AppendIDs(b []byte, ids []VertexID) []byte {
	for _, v := range ids {
		b = append(b, v[:]...)
	}
	return b
}

// DecodeIDs decodes what AppendIDs wrote.
func DecodeIDs(b []byte) ([]VertexID, error) {
	if len(b)%idLen != 0 {
		return nil, Errorf("graph.DecodeIDs", KindCorrupt, "list of ids has %d bytes", len(b))
	}
	ids := make([]VertexID, len(b)/idLen)
	for i := range ids {
		copy(ids[i][:], b[i*idLen:])
	}
	return ids, nil
}
