package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// unindexed looks up, by the value of a property, the vertices of one scan that no index has by it.
// It reads them once, and follows the statement's own changes to user-created vertices.
type unindexed struct {
	x       *run
	byValue map[string][]*read.Vertex // may list vertices that have lost the value
	entered map[keyedVertex]bool
	reader  *read.Reader
	writes  int // Reader.Writes when they were read
	changes int // of the draft, that were followed
	held    int64
}

// having returns the vertices of a scan whose property has one of the values.
func (u *unindexed) having(spec *graph.ScanSpec, key string, values []any) ([]*read.Vertex, error) {
	if err := u.update(spec, key); err != nil {
		return nil, err
	}
	var out []*read.Vertex
	for i := 0; i < len(values) && len(u.byValue) > 0; i++ {
		want := value.Key(values[i])
		err := u.each(spec, key, u.byValue[want], func(v *read.Vertex, now string) {
			if now == want {
				out = append(out, v)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (u *unindexed) update(spec *graph.ScanSpec, key string) error {
	r := u.x.r
	switch {
	case u.reader != r:
	case u.writes == r.Writes:
		return nil
	case r.Draft != nil && spec.Index == graph.IndexUser && spec.Value != "":
		var changed []*read.Vertex
		for _, id := range r.Draft.Changed()[u.changes:] {
			changed = append(changed, r.Vertex(id))
		}
		u.writes, u.changes = r.Writes, u.changes+len(changed)
		return u.enter(spec, key, changed)
	default:
		r.Release(u.held)
	}
	*u = unindexed{x: u.x, reader: r, writes: r.Writes, byValue: map[string][]*read.Vertex{},
		entered: map[keyedVertex]bool{}}
	if r.Draft != nil {
		u.changes = len(r.Draft.Changed())
	}
	return u.x.scan(spec, func(vs []*read.Vertex) error { return u.enter(spec, key, vs) })
}

func (u *unindexed) enter(spec *graph.ScanSpec, key string, vs []*read.Vertex) error {
	const entryBytes = 128
	err := u.each(spec, key, vs, func(v *read.Vertex, now string) {
		if e := (keyedVertex{now, v.ID}); !u.entered[e] {
			u.entered[e], u.byValue[now] = true, append(u.byValue[now], v)
		}
	})
	if err != nil {
		return err
	}
	u.held += int64(len(vs)) * entryBytes
	return u.x.r.Charge(int64(len(vs)) * entryBytes)
}

// each visits those of vs that the scan finds now, with the key of their property.
func (u *unindexed) each(spec *graph.ScanSpec, key string, vs []*read.Vertex,
	visit func(v *read.Vertex, now string)) error {
	vs = slices.DeleteFunc(slices.Clone(vs), func(v *read.Vertex) bool { return v.Deleted })
	if err := u.x.r.Fetch(u.x.ctx, vs, false); err != nil {
		return err
	}
	vs, err := keepVertices(vs, spec.Finds)
	for i := 0; err == nil && i < len(vs); i++ {
		var p any
		if p, err = vs[i].LoadProperty(key); err == nil {
			visit(vs[i], value.Key(p))
		}
	}
	return err
}

// scan is Reader.Scan, also during an upgrade, when some nodes refuse derived indexes.
func (x *run) scan(spec *graph.ScanSpec, emit func([]*read.Vertex) error) error {
	if !spec.Index.Derived() {
		return x.r.Scan(x.ctx, spec, emit)
	}
	var failed error
	passed := map[graph.VertexID]bool{}
	err := x.r.Scan(x.ctx, spec, func(vs []*read.Vertex) error {
		for _, v := range vs {
			passed[v.ID] = true
		}
		failed = emit(vs)
		return failed
	})
	if failed != nil || !graph.IsKind(err, graph.KindInvalid) {
		return err
	}
	if spec.Index == graph.IndexUser {
		// Only a scan of everything could replace it, which is too slow for a point query: until the
		// upgrade is over, lookups find what they found before.
		return nil
	}
	return x.scanEdgeEnds(spec, passed, emit)
}

// scanEdgeEnds does a scan of graph.IndexExternal by following all edges, but for the vertices that
// were passed on.
func (x *run) scanEdgeEnds(spec *graph.ScanSpec, passed map[graph.VertexID]bool,
	emit func([]*read.Vertex) error) error {
	if err := x.findEdgeEnds(); err != nil {
		return err
	}
	ends := slices.DeleteFunc(slices.Clone(x.edgeEnds), func(id graph.VertexID) bool {
		return passed[id]
	})
	if src, ok := x.r.Source().(read.Sharded); ok {
		for _, shard := range src.Shards() {
			if shard.ID == spec.Shard {
				ends = slices.DeleteFunc(ends, func(id graph.VertexID) bool {
					return !shard.Slots.Has(id.Slot())
				})
			}
		}
	}
	for part := range slices.Chunk(ends, read.BatchRows) {
		vs := make([]*read.Vertex, len(part))
		for i, id := range part {
			vs[i] = x.r.Vertex(id)
		}
		if err := x.r.Fetch(x.ctx, vs, false); err != nil {
			return err
		}
		vs, err := keepVertices(vs, spec.Finds)
		if err == nil {
			err = emit(vs)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// findEdgeEnds finds, once, the ends of edges that the kind index does not have.
func (x *run) findEdgeEnds() error {
	const entryBytes = 48
	if x.edgeEnds != nil {
		return nil
	}
	defer x.r.Paged(x.r.Paged(false))
	stored, ends := map[graph.VertexID]bool{}, []graph.VertexID{}
	note := func(_ int, edges []graph.HalfEdge) error {
		before := len(ends)
		for i := range edges {
			if _, known := stored[edges[i].Other]; !known {
				stored[edges[i].Other], ends = false, append(ends, edges[i].Other)
			}
		}
		return x.r.Charge(int64(len(ends)-before) * entryBytes)
	}
	err := x.r.Scan(x.ctx, &graph.ScanSpec{Index: graph.IndexKind}, func(vs []*read.Vertex) error {
		for _, v := range vs {
			stored[v.ID] = true
		}
		return x.r.Expand(x.ctx, vs, graph.ExpandSpec{Out: true}, note)
	})
	if err == nil {
		x.edgeEnds = slices.DeleteFunc(ends, func(id graph.VertexID) bool { return stored[id] })
	}
	return err
}

// noteScans enters scans into what MERGE relies on, although their results came from elsewhere.
func (x *run) noteScans(specs []graph.ScanSpec) error {
	for i := 0; x.r.Draft != nil && i < len(specs); i++ {
		if err := x.r.Draft.NoteScan(&specs[i]); err != nil {
			return err
		}
	}
	return nil
}
