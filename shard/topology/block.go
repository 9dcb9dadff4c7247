package topology

import (
	"slices"
	"strings"
	"sync/atomic"

	"github.com/codegraphdb/codegraph/graph"
)

// class is what edges share besides their ends. Most edges have one of some hundred.
type class struct {
	typ        graph.EdgeType
	out        bool
	resolution graph.Resolution
	provenance graph.Provenance
	confidence uint8
	count      uint32
}

// maxClasses bounds the table; edges that would need another one are read from the rows.
const maxClasses = 1 << 16

// block holds what the rows say of the vertices of a block of numbers. It is never changed.
type block struct {
	begin [blockSize + 1]uint32 // of the edges of each vertex
	to    []uint32
	class []uint16
	named [blockSize + 1]uint32 // where each name begins
	names string                // in lower case, a zero byte before each and after the last
	grams gramSet               // of names
	kind  [blockSize]graph.VertexKind
	rows  [blockSize / 64]uint64 // vertices to be read from the rows (T3)
	memo  [blockSize]atomic.Pointer[remembered]
}

// empty stands for blocks of which nothing is known: vertices without edges and names.
var empty = &block{}

// apart tells whether a vertex is marked.
func (b *block) apart(place uint32) bool { return b.rows[place/64]&(1<<(place%64)) != 0 }

// strip returns where the names of a strip are, with the zero byte behind the last.
func (b *block) strip(n int) (from, to int) {
	return int(b.named[n*stripSize]), int(b.named[(n+1)*stripSize]) + 1
}

func (b *block) bytes() int64 {
	const fixed = 2*4*(blockSize+1) + (1+8)*blockSize + blockSize/8 + 2*grams + 96
	return fixed + int64(6*len(b.to)+len(b.names))
}

// maxName is the length up to which indexes of rows have names whole.
const maxName = 200

// entry is what a block takes in of one vertex.
type entry struct {
	vertex graph.Vertex
	edges  []graph.HalfEdge // out first, as the rows give them
}

// builder makes a block, vertex after vertex.
type builder struct {
	t     *Topology
	b     *block
	names strings.Builder
}

// keep copies a vertex from another version of the block.
func (x *builder) keep(old *block, place uint32) {
	from, to := old.begin[place], old.begin[place+1]
	x.b.to = append(x.b.to, old.to[from:to]...)
	x.b.class = append(x.b.class, old.class[from:to]...)
	x.names.WriteString(old.names[old.named[place]:old.named[place+1]])
	x.b.kind[place] = old.kind[place]
	x.b.memo[place].Store(old.memo[place].Load())
	if old.apart(place) {
		x.mark(place)
	}
	x.end(place)
}

// put takes in what the rows say of a vertex. The topology is locked.
func (x *builder) put(place uint32, e *entry) {
	v := &e.vertex
	x.b.kind[place] = v.Kind
	if len(v.Labels) > 0 || len(v.Properties) > 0 || len(v.Name) > maxName {
		x.mark(place)
		x.end(place)
		return
	}
	x.names.WriteByte(0)
	x.names.WriteString(strings.ToLower(v.Name))
	from := len(x.b.to)
	for i := range e.edges {
		c, ok := x.t.classOf(&e.edges[i])
		if !ok {
			x.b.to, x.b.class = x.b.to[:from], x.b.class[:from]
			x.mark(place)
			break
		}
		x.b.to = append(x.b.to, x.t.numberOf(e.edges[i].Other))
		x.b.class = append(x.b.class, c)
	}
	x.end(place)
}

func (x *builder) mark(place uint32) { x.b.rows[place/64] |= 1 << (place % 64) }

func (x *builder) end(place uint32) {
	x.b.begin[place+1], x.b.named[place+1] = uint32(len(x.b.to)), uint32(x.names.Len())
}

// done returns the block. Places from one on are empty: vertices that get their numbers later.
func (x *builder) done(from uint32) *block {
	for ; from < blockSize; from++ {
		x.end(from)
	}
	x.b.to, x.b.class = slices.Concat(x.b.to), slices.Concat(x.b.class) // without room for more
	x.names.WriteByte(0)
	x.b.names = strings.Clone(x.names.String())
	for strip := range strips {
		from, to := x.b.strip(strip)
		x.b.grams.add(strip, x.b.names[from:to])
	}
	return x.b
}

// classOf returns the class of an edge; false if it has what classes do not tell.
func (t *Topology) classOf(h *graph.HalfEdge) (uint16, bool) {
	if h.TypeName != "" || h.ID != (graph.EdgeID{}) || len(h.Properties) > 0 {
		return 0, false
	}
	c := class{h.Type, h.Out, h.Resolution, h.Provenance, h.Confidence, h.Count}
	n, ok := t.classNumbers[c]
	if !ok {
		if len(t.classes) == maxClasses {
			return 0, false
		}
		n = uint16(len(t.classes))
		t.classNumbers[c] = n
		t.classes = append(t.classes, c)
	}
	return n, true
}
