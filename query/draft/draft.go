package draft

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
)

// Source is the graph as a statement finds it, at one timestamp; see exec.Source.
type Source interface {
	Lookup(ctx context.Context, ids []graph.VertexID, doc bool) ([]graph.Vertex, error)
	Scan(ctx context.Context, spec *graph.ScanSpec, yield func([]graph.Vertex) error) error
	Count(ctx context.Context, spec *graph.ScanSpec) (int64, error)
	Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) ([]graph.Adjacency,
		error)
}

// Draft is a Source with changes. It serves one goroutine.
type Draft struct {
	// Keyed is set if shards validate key sets.
	Keyed bool

	src Source
	txn graph.TxnID

	vertices map[graph.VertexID]*vertex
	order    []*vertex // in which they came to be known
	edges    map[Edge]*edge
	lines    []*edge                   // in which they came to be known
	at       map[graph.VertexID][]Edge // made here, by their ends
	made     int                       // vertices and edges

	between  map[pair][]Edge // made here, by both ends
	hubs     map[string]hub  // by vertex and spec
	hubEdges int             // kept in hubs

	derived map[string][]graph.Vertex // what the source gave for scans of derived indexes

	recording bool
	noted     []graph.ReadEntry // while recording
	reads     map[graph.ReadEntry]bool
	entries   []graph.ReadEntry // of reads, in their order

	muted     bool             // see MuteScans
	notedKeys []soughtKeys     // while recording
	sought    []soughtKeys     // in the read set
	changed   []graph.VertexID // see Changed
	setEdges  []Edge           // see ChangedEdges
}

// vertex is one that the statement has made or may change.
type vertex struct {
	ref    graph.Ref
	before *graph.Vertex // nil: it is made here
	now    *graph.Vertex // nil: it is deleted
}

// New returns a draft without changes. The identities of what it makes follow from the id of the
// transaction that it will be.
func New(src Source, txn graph.TxnID) *Draft {
	return &Draft{src: src, txn: txn, vertices: map[graph.VertexID]*vertex{}, edges: map[Edge]*edge{},
		at: map[graph.VertexID][]Edge{}, reads: map[graph.ReadEntry]bool{},
		between: map[pair][]Edge{}, hubs: map[string]hub{},
		derived: map[string][]graph.Vertex{}}
}

// hold makes sure that vertices are known, so that they can be changed.
func (d *Draft) hold(ctx context.Context, ids []graph.VertexID) error {
	var missing []graph.VertexID
	asked := map[graph.VertexID]bool{}
	for _, id := range ids {
		if d.vertices[id] == nil && !asked[id] {
			asked[id] = true
			missing = append(missing, id)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	found, err := d.src.Lookup(ctx, missing, true)
	if err != nil {
		return err
	}
	for i := range found {
		if found[i].Kind == graph.KindNone {
			return graph.Errorf("draft", graph.KindInternal, "vertex %s does not exist", missing[i])
		}
		d.know(&vertex{ref: graph.Ref{ID: missing[i], Key: found[i].Key}, before: &found[i],
			now: &found[i]})
	}
	return nil
}

func (d *Draft) know(v *vertex) {
	d.vertices[v.ref.ID] = v
	d.order, d.changed = append(d.order, v), append(d.changed, v.ref.ID)
}

// Lookup implements Source.
func (d *Draft) Lookup(ctx context.Context, ids []graph.VertexID, doc bool) (
	[]graph.Vertex, error) {
	out := make([]graph.Vertex, len(ids))
	var missing []graph.VertexID
	var places []int
	for i, id := range ids {
		v := d.vertices[id]
		switch {
		case v == nil:
			missing, places = append(missing, id), append(places, i)
			d.read(graph.ReadEntry{Kind: graph.ReadVertex, Vertex: id})
		case v.now == nil:
			out[i].ID = id
		default:
			out[i] = *v.now
		}
	}
	if len(missing) == 0 {
		return out, nil
	}
	found, err := d.src.Lookup(ctx, missing, doc)
	for i := range found {
		out[places[i]] = found[i]
	}
	return out, err
}

// Scan implements Source: first what the statement has not touched, then the rest.
func (d *Draft) Scan(ctx context.Context, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	if err := d.NoteScan(spec); err != nil {
		return err
	}
	base := *spec
	if base.Limit > 0 {
		base.Limit += len(d.order) // so many may be left out
	}
	var stop error
	err := d.scanSource(ctx, &base, func(found []graph.Vertex) error {
		kept := make([]graph.Vertex, 0, len(found))
		for i := range found {
			if d.vertices[found[i].ID] == nil {
				kept = append(kept, found[i])
			}
		}
		if len(kept) > 0 {
			stop = yield(kept)
		}
		return stop
	})
	if err != nil || stop != nil || spec.Index == graph.IndexKeys {
		return err
	}
	var own []graph.Vertex
	for _, v := range d.order {
		if v.now != nil && spec.Finds(v.now) {
			own = append(own, *v.now)
		}
	}
	if len(own) == 0 {
		return nil
	}
	return yield(own)
}

// scanSource scans the source. Derived indexes are costly and MERGE asks for them row after row, so
// each is read once.
func (d *Draft) scanSource(ctx context.Context, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	if !spec.Index.Derived() || spec.Shard != 0 {
		return d.src.Scan(ctx, spec, yield)
	}
	key := string(graph.AppendScanSpec(nil, spec))
	all, ok := d.derived[key]
	if ok {
		return yield(all)
	}
	err := d.src.Scan(ctx, spec, func(found []graph.Vertex) error {
		all = append(all, found...)
		return yield(found)
	})
	if err == nil {
		d.derived[key] = all
	}
	return err
}

// Count implements Source.
func (d *Draft) Count(ctx context.Context, spec *graph.ScanSpec) (int64, error) {
	if len(d.order) == 0 {
		if err := d.NoteScan(spec); err != nil {
			return 0, err
		}
		return d.src.Count(ctx, spec)
	}
	n := int64(0)
	err := d.Scan(ctx, spec, func(found []graph.Vertex) error {
		n += int64(len(found))
		return nil
	})
	return n, err
}
