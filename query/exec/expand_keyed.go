package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
)

// keyedExpandStep is an expandStep of a write that compares properties of the edge or its far end.
// For a vertex that many rows start from, it keeps the edges in a table by those properties, so
// that a row costs the same however many edges the vertex has. The filter after it decides.
type keyedExpandStep struct {
	expandStep
	by   []plan.Expr
	need *plan.Need

	buffer    *draft.Draft
	tables    map[edgeEnds]*edgeTable
	byEnd     map[graph.VertexID][]listedEdge
	byEdge    map[draft.Edge][]listedEdge
	vertexLog int // entries of buffer.Changed that the tables include
	edgeLog   int // and of buffer.ChangedEdges
}

// edgeEnds is where edges start, and where they lead if the pattern fixes that.
type edgeEnds struct{ from, to *read.Vertex }

// edgeTable has edges by key. It may list those that were deleted or have lost the key.
type edgeTable struct {
	from    *read.Vertex
	asked   int
	byKey   map[string][]graph.HalfEdge // nil until it was asked often
	entered map[keyedEdge]bool
	made    int // edges of the buffer that it includes
}

type listedEdge struct {
	table *edgeTable
	half  graph.HalfEdge
}

type keyedEdge struct {
	key  string
	edge draft.Edge
	out  bool
}

func newKeyedExpandStep(f flow, op *plan.Expand) *keyedExpandStep {
	s := &keyedExpandStep{expandStep: expandStep{flow: f, op: op}}
	for _, k := range op.Keys {
		s.by = append(s.by, k.By)
	}
	s.need = plan.NeedOf(s.by...)
	return s
}

func (s *keyedExpandStep) push(b batch) error {
	ends, ok := s.commonEnds(b)
	if !ok || s.x.r.Draft == nil {
		return s.expandStep.push(b)
	}
	t, err := s.table(ends)
	if err != nil {
		return err
	}
	if t.asked += b.n; t.asked <= fewLookups {
		return s.expandStep.push(b)
	}
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	keys, ok := s.keys(b)
	if !ok {
		return s.expandStep.push(b)
	}
	spec := edgesOf(s.op)
	if s.op.Into {
		spec.Only = []graph.VertexID{ends.to.ID}
	}
	if err := s.update(t, &spec); err != nil {
		return err
	}
	if s.op.Edge == nil {
		s.begin(b, s.op.To)
	} else {
		s.begin(b, s.op.To, s.op.Edge)
	}
	for i, key := range keys {
		if err := s.follow(i, t.from, s.current(t.from, t.byKey[key])); err != nil {
			return err
		}
	}
	return s.flush()
}

// commonEnds returns the ends that all rows of a batch have, if they do.
func (s *keyedExpandStep) commonEnds(b batch) (ends edgeEnds, ok bool) {
	only := func(slot *plan.Slot) *read.Vertex {
		if groups, vs := bySource(b.of(slot)); len(vs) == 1 && len(groups[0]) == b.n {
			return vs[0]
		}
		return nil
	}
	if ends.from = only(s.op.From); s.op.Into {
		ends.to = only(s.op.To)
	}
	return ends, ends.from != nil && (ends.to != nil || !s.op.Into)
}

// keys returns the key of each row. It is not ok if one fails or cannot be stored.
func (s *keyedExpandStep) keys(b batch) (keys []string, ok bool) {
	defer s.x.r.Discard(s.x.r.Computed())
	w := make(row, s.x.width)
	for i := range b.n {
		values, err := s.x.evalAll(s.by, b.load(w, i))
		key, ok := hashKey(values...)
		if err != nil || !ok {
			return nil, false
		}
		keys = append(keys, key)
	}
	return keys, true
}

func (s *keyedExpandStep) table(ends edgeEnds) (*edgeTable, error) {
	if d := s.x.r.Draft; s.buffer != d {
		s.buffer, s.vertexLog, s.edgeLog = d, len(d.Changed()), len(d.ChangedEdges())
		s.tables = map[edgeEnds]*edgeTable{}
		s.byEnd, s.byEdge = map[graph.VertexID][]listedEdge{}, map[draft.Edge][]listedEdge{}
	}
	if t := s.tables[ends]; t != nil {
		return t, nil
	}
	const tableBytes = 96
	s.tables[ends] = &edgeTable{from: ends.from}
	return s.tables[ends], s.x.r.Charge(tableBytes)
}

// update fills a table when it is first used, and brings it up to date with the statement's writes.
func (s *keyedExpandStep) update(t *edgeTable, spec *graph.ExpandSpec) error {
	var changed []listedEdge
	for _, id := range s.buffer.Changed()[s.vertexLog:] {
		changed = append(changed, s.byEnd[id]...)
	}
	for _, id := range s.buffer.ChangedEdges()[s.edgeLog:] {
		changed = append(changed, s.byEdge[id]...)
	}
	s.vertexLog, s.edgeLog = len(s.buffer.Changed()), len(s.buffer.ChangedEdges())

	var added []graph.HalfEdge
	added, t.made = s.buffer.MadeSince(t.from.ID, spec, t.made)
	if t.byKey == nil {
		t.byKey, t.entered = map[string][]graph.HalfEdge{}, map[keyedEdge]bool{}
		added = nil
		err := s.x.r.Expand(s.x.ctx, []*read.Vertex{t.from}, *spec,
			func(_ int, edges []graph.HalfEdge) error {
				added = append(added, edges...)
				return nil
			})
		if err != nil {
			return err
		}
	}
	s.buffer.NoteEdges(t.from.ID, spec)
	onEnd := slices.ContainsFunc(s.op.Keys, func(k plan.ExpandKey) bool { return !k.OnEdge })
	for _, h := range added {
		l, id := listedEdge{t, h}, draft.EdgeOf(t.from.ID, &h)
		if changed, s.byEdge[id] = append(changed, l), append(s.byEdge[id], l); onEnd {
			s.byEnd[h.Other] = append(s.byEnd[h.Other], l)
		}
	}
	return s.enter(changed, onEnd)
}

// enter lists edges under their present keys.
func (s *keyedExpandStep) enter(edges []listedEdge, onEnd bool) error {
	const entryBytes = 512
	edges = slices.DeleteFunc(edges, func(l listedEdge) bool {
		_, gone, _ := s.buffer.Edge(draft.EdgeOf(l.table.from.ID, &l.half))
		return gone
	})
	ends := make([]*read.Vertex, len(edges))
	for i := range edges {
		ends[i] = s.x.r.Vertex(edges[i].half.Other)
	}
	if onEnd {
		if err := s.x.r.Fetch(s.x.ctx, ends, false); err != nil {
			return err
		}
	}
	values := make([]any, len(s.op.Keys))
	for i := range edges {
		t, h := edges[i].table, &edges[i].half
		edge := read.HoldEdge(t.from, ends[i], h)
		for j, k := range s.op.Keys {
			var err error
			if k.OnEdge {
				values[j], err = edge.LoadProperty(k.Property)
			} else {
				values[j], err = ends[i].LoadProperty(k.Property)
			}
			if err != nil {
				return err
			}
		}
		key, ok := hashKey(values...)
		if entry := (keyedEdge{key, edge.Identity(), h.Out}); ok && !t.entered[entry] {
			t.entered[entry], t.byKey[key] = true, append(t.byKey[key], *h)
			if err := s.x.r.Charge(entryBytes); err != nil {
				return err
			}
		}
	}
	return nil
}

// current returns listed edges as the statement has left them, in the order of an expansion.
func (s *keyedExpandStep) current(from *read.Vertex, listed []graph.HalfEdge) []graph.HalfEdge {
	var edges []graph.HalfEdge
	for _, h := range listed {
		now, gone, known := s.buffer.Edge(draft.EdgeOf(from.ID, &h))
		if known {
			h.Properties = now
		}
		if !gone {
			edges = append(edges, h)
		}
	}
	return graph.SortHalfEdges(edges)
}
