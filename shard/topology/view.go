package topology

import (
	"context"
	"slices"
	"sort"

	"github.com/codegraphdb/codegraph/graph"
)

// maxTouched is how many touched vertices a read bears: beyond that rows are the shorter way.
const maxTouched = 1 << 12

// View is the topology as one read sees it. It may be used by many goroutines.
type View struct {
	t       *Topology
	ids     []*idBlock
	blocks  []*block
	classes []class
	parts   []*Part             // that it shows
	touched map[uint32]struct{} // read from the rows
	rows    ReadRows
}

// ReadRows reads edges of vertices from the rows, at the timestamp of the view.
type ReadRows func(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error)

// Sees tells whether a read sees a version in a shard.
type Sees func(shard uint64, version graph.Timestamp) bool

// Open returns the topology as a read at a timestamp sees it, nil if it cannot show that.
func (t *Topology) Open(at graph.Timestamp, sees Sees, rows ReadRows) *View {
	return t.open(t.parts, at, sees, rows)
}

// Open returns a view of this part alone, whatever the others can show. It is not for walks.
func (p *Part) Open(at graph.Timestamp, sees Sees) *View {
	return p.t.open([]*Part{p}, at, sees, nil)
}

func (t *Topology) open(parts []*Part, at graph.Timestamp, sees Sees, rows ReadRows) *View {
	t.mu.RLock()
	touched, ok := seen(parts, at, sees)
	if !ok || len(touched) == 0 {
		v := t.view(parts, rows)
		t.mu.RUnlock()
		if !ok {
			return nil
		}
		return v
	}
	t.mu.RUnlock()
	t.mu.Lock() // to give them numbers
	defer t.mu.Unlock()
	if touched, ok = seen(parts, at, sees); !ok {
		return nil
	}
	numbers := make(map[uint32]struct{}, len(touched))
	for _, id := range touched {
		numbers[t.numberOf(id)] = struct{}{}
	}
	v := t.view(parts, rows)
	v.touched = numbers
	return v
}

func (t *Topology) view(parts []*Part, rows ReadRows) *View {
	return &View{t: t, ids: t.ids, blocks: t.blocks, classes: t.classes, rows: rows, parts: parts}
}

// seen returns the vertices that versions touch which a read sees and the blocks do not have; false
// if the blocks cannot serve it.
func seen(parts []*Part, at graph.Timestamp, sees Sees) (touched []graph.VertexID, ok bool) {
	for _, p := range parts {
		if !p.built || at < p.base {
			return nil, false
		}
		for i := range p.touched {
			if sees(p.shard.ID, p.touched[i].version) {
				touched = append(touched, p.touched[i].ids...)
			}
		}
		if len(touched) > maxTouched {
			return nil, false
		}
	}
	return touched, true
}

// Whole tells whether all shards of the graph are there, so that walks lead nowhere else.
func (v *View) Whole() bool { return v.t.whole && v.rows != nil }

// shows tells whether a vertex belongs to one of the view's parts.
func (v *View) shows(id graph.VertexID) bool {
	if len(v.parts) == 1 {
		return v.parts[0].shard.Slots.Has(id.Slot())
	}
	return v.t.whole || v.t.home(id.Slot()) != &v.t.rest
}

// Shards returns the shards that the view shows, by slots.
func (v *View) Shards() []graph.ShardRange {
	out := make([]graph.ShardRange, len(v.parts))
	for i, p := range v.parts {
		out[i] = p.shard
	}
	return out
}

// place returns the block of a vertex and its place there; false if the rows are to be read.
func (v *View) place(number uint32) (b *block, place uint32, ok bool) {
	if len(v.touched) > 0 {
		if _, yes := v.touched[number]; yes {
			return nil, 0, false
		}
	}
	n, place := number/blockSize, number%blockSize
	if int(n) >= len(v.blocks) || v.blocks[n] == nil {
		return empty, place, v.t.whole // of a shard that is elsewhere, or new and without edges
	}
	b = v.blocks[n]
	return b, place, !b.apart(place)
}

// places finds where vertices are. Those without a block have none of edges and names, unless the
// rows are to be read: their positions are in rest.
func (v *View) places(ids []graph.VertexID) (at []located, rest []int) {
	at = make([]located, len(ids))
	v.t.mu.RLock()
	defer v.t.mu.RUnlock()
	for i, id := range ids {
		at[i].block = empty
		number, _, known := v.t.find(id)
		ok := v.shows(id)
		if known && ok {
			var b *block
			var place uint32
			if b, place, ok = v.place(number); ok {
				at[i] = located{b, place}
			}
		}
		if !ok {
			rest = append(rest, i)
		}
	}
	return at, rest
}

// located is where a vertex is.
type located struct {
	*block
	place uint32
}

// edges returns those edges of a vertex among which are all that are followed. Of many it leaves
// out the wrong direction unseen: those that lead out come first.
func (v *View) edges(l located, f *filter) (to []uint32, class []uint16) {
	const few = 8
	from, end := int(l.begin[l.place]), int(l.begin[l.place+1])
	if end-from > few && (f.out == 0 || f.in == 0) {
		in := from + sort.Search(end-from, func(i int) bool { return !v.classes[l.class[from+i]].out })
		if f.in == 0 {
			end = in
		} else {
			from = in
		}
	}
	return l.to[from:end], l.class[from:end]
}

// filter says which edges are followed.
type filter struct {
	out, in    graph.EdgeSet
	confidence uint8
}

// filterOf leaves out the types that Cypher made up: blocks have none of them.
func filterOf(spec *graph.ExpandSpec) filter {
	f, types := filter{confidence: spec.MinConfidence}, spec.Types
	if types == 0 && len(spec.Named) == 0 {
		types = ^types
	}
	if spec.Out {
		f.out = types
	}
	if spec.In {
		f.in = types
	}
	return f
}

func (f *filter) allows(c *class) bool {
	return (c.out && f.out.Has(c.typ) || !c.out && f.in.Has(c.typ)) && c.confidence >= f.confidence
}

// Expand does what reads of rows do, but for the vertices at the positions in rest, which it leaves
// to them. It does not know the places of edges. Where there are more edges than wanted, all is
// left to the rows, which know where to cut.
func (v *View) Expand(ids []graph.VertexID, spec *graph.ExpandSpec) (out []graph.Adjacency,
	rest []int) {
	at, rest := v.places(ids)
	f := filterOf(spec)
	total := v.count(at, &f)
	if spec.MaxEdges > 0 && total > spec.MaxEdges {
		return make([]graph.Adjacency, len(ids)), allOf(ids)
	}
	var only []uint32 // number+1, sorted
	if len(spec.Only) > 0 {
		v.t.mu.RLock()
		only = v.t.findAll(spec.Only)
		v.t.mu.RUnlock()
		slices.Sort(only)
		total = min(total, len(only))
	}
	edges := make([]graph.HalfEdge, 0, total)
	out = make([]graph.Adjacency, len(ids))
	for i := range at {
		from := len(edges)
		to, class := v.edges(at[i], &f)
		for j, c := range class {
			if !f.allows(&v.classes[c]) {
				continue
			}
			if _, wanted := slices.BinarySearch(only, to[j]+1); len(only) > 0 && !wanted {
				continue
			}
			k := &v.classes[c]
			edges = append(edges, graph.HalfEdge{Type: k.typ, Out: k.out, Other: v.id(to[j]),
				Resolution: k.resolution, Provenance: k.provenance, Confidence: k.confidence,
				Count: k.count})
		}
		out[i].Vertex = ids[i]
		if from < len(edges) {
			out[i].Edges = edges[from:len(edges):len(edges)]
		}
	}
	return out, rest
}

// count returns how many edges of some vertices are followed.
func (v *View) count(at []located, f *filter) int {
	total := 0
	for i := range at {
		_, class := v.edges(at[i], f)
		for _, c := range class {
			if f.allows(&v.classes[c]) {
				total++
			}
		}
	}
	return total
}

func allOf(ids []graph.VertexID) []int {
	all := make([]int, len(ids))
	for i := range all {
		all[i] = i
	}
	return all
}

func (v *View) id(number uint32) graph.VertexID {
	return v.ids[number/blockSize][number%blockSize]
}
