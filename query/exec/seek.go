package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// seekStep finds vertices by key or id.
type seekStep struct {
	flow
	op   *plan.Seek
	need *plan.Need
	user unindexed // vertices whose key is a property that Cypher gave
}

func (s *seekStep) push(b batch) error {
	if err := s.x.prepare(b, s.need); err != nil {
		return err
	}
	asked := make([][]any, b.n)
	var vs []*read.Vertex
	w := make(row, s.x.width)
	for i := range asked {
		var err error
		if asked[i], err = s.x.values(s.op.By, b.load(w, i), s.op.Many); err != nil {
			return err
		}
		for _, v := range asked[i] {
			vs = append(vs, s.vertex(v)...)
		}
	}
	if err := s.x.r.Fetch(s.x.ctx, vs, false); err != nil {
		return err
	}
	s.begin(b, s.op.To)
	for i, values := range asked {
		for _, v := range values {
			found, err := s.find(v)
			for j := 0; err == nil && j < len(found); j++ {
				err = s.branch(i, &found[j].Vertex)
			}
			if err != nil {
				return err
			}
		}
	}
	return s.flush()
}

// vertex returns the vertex whose identity a value is, if it is one.
func (s *seekStep) vertex(v any) []*read.Vertex {
	text, ok := v.(string)
	if !ok {
		return nil
	}
	if s.op.Key && !graph.IsMade(text) {
		return []*read.Vertex{s.x.r.Vertex(graph.IDOf(text))}
	}
	if id, ok := graph.ParseVertexID(text); ok && !s.op.Key && id.String() == text {
		return []*read.Vertex{s.x.r.Vertex(id)}
	}
	return nil
}

// find returns the vertices that have a value as their id or key.
func (s *seekStep) find(v any) ([]*read.Vertex, error) {
	found, err := keepVertices(s.vertex(v), func(p *graph.Vertex) bool {
		return p.Kind != graph.KindNone && s.op.Labels.Meets(p)
	})
	// A symbol's key under one of its labels is the point query: it asks one shard only.
	if err != nil || !s.op.Key || len(found) > 0 && s.op.Labels != nil {
		return found, err
	}
	if value.Equal(v, v) != true { // it has a NaN or a null, and no filter follows
		return found, nil
	}
	if err := s.note(v); err != nil {
		return nil, err
	}
	more, err := s.user.having(&graph.ScanSpec{Index: graph.IndexUser, Value: "key"}, "key", []any{v})
	if err != nil {
		return nil, err
	}
	more, err = keepVertices(more, s.op.Labels.Meets)
	return slices.Concat(found, more), err
}

// note enters a key into what MERGE relies on; before the cluster has key sets, the labels.
func (s *seekStep) note(v any) error {
	d := s.x.r.Draft
	if d == nil || !d.Keyed || s.op.Merged == nil {
		return s.x.noteScans(labelSpecs(s.op.Labels, 0))
	}
	if key, ok := hashKey(v); ok {
		d.NoteKeys(s.op.Merged, []string{key})
	}
	return nil
}

// keepVertices returns the vertices for which keep is true.
func keepVertices(vs []*read.Vertex, keep func(*graph.Vertex) bool) ([]*read.Vertex, error) {
	out := make([]*read.Vertex, 0, len(vs))
	for _, v := range vs {
		p, err := v.Read(false)
		if err != nil {
			return nil, err
		}
		if keep(p) {
			out = append(out, v)
		}
	}
	return out, nil
}

// values computes what an index is asked for: a value, or those of a list, each once. Null matches
// nothing.
func (x *run) values(e plan.Expr, w row, many bool) ([]any, error) {
	v, err := x.eval(e, w)
	if err != nil || v == nil {
		return nil, err
	}
	if !many {
		return []any{v}, nil
	}
	list, _, err := value.Elements(v)
	if err != nil {
		return nil, err
	}
	var out []any
	seen := map[string]bool{}
	for _, v := range list {
		if key := value.Key(v); v != nil && !seen[key] {
			seen[key] = true
			out = append(out, v)
		}
	}
	return out, nil
}
