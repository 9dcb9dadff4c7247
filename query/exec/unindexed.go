package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// unindexed looks up, by the value of a property, the vertices of one scan that no index has by it.
// It reads them once.
type unindexed struct {
	x       *run
	byValue map[string][]*read.Vertex
	writes  int // Reader.Writes when they were read
	held    int64
}

// having returns the vertices of a scan whose property has one of the values.
func (u *unindexed) having(spec *graph.ScanSpec, key string, values []any) ([]*read.Vertex, error) {
	if u.byValue == nil || u.writes != u.x.r.Writes {
		if err := u.load(spec, key); err != nil {
			return nil, err
		}
	}
	var out []*read.Vertex
	for i := 0; i < len(values) && len(u.byValue) > 0; i++ {
		out = append(out, u.byValue[value.Key(values[i])]...)
	}
	return out, u.x.r.Fetch(u.x.ctx, out, false)
}

func (u *unindexed) load(spec *graph.ScanSpec, key string) error {
	const entryBytes = 64
	r := u.x.r
	r.Release(u.held)
	u.byValue, u.writes, u.held = map[string][]*read.Vertex{}, r.Writes, 0
	return u.x.scan(spec, func(vs []*read.Vertex) error {
		for _, v := range vs {
			p, err := v.LoadProperty(key)
			if err != nil {
				return err
			}
			k := value.Key(p)
			u.byValue[k] = append(u.byValue[k], v)
		}
		u.held += int64(len(vs)) * entryBytes
		return r.Charge(int64(len(vs)) * entryBytes)
	})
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
