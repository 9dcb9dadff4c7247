package read

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/query/value"
)

// page has the vertices of one batch of a scan, and those that their edges lead to. So a query that
// filters or counts holds what it keeps, not what it has looked at.
type page struct {
	open      bool
	vertices  handles
	propsHeld int64
}

// Paged says whether the vertices that are met from now on are forgotten with the batch of the scan
// under way, and returns what held before. Who holds a value for longer must Keep it.
func (r *Reader) Paged(on bool) (was bool) {
	was, r.page.open = r.page.open, on
	return was
}

func (r *Reader) table() *handles {
	if r.page.open {
		return &r.page.vertices
	}
	return &r.vertices
}

func (r *Reader) turnPage() {
	if r.page.open {
		r.held -= int64(r.page.vertices.n) * handleBytes
		r.propsHeld -= r.page.propsHeld
		r.page = page{open: true}
	}
}

// Keep returns values in which no vertex goes with a page: the same list, if none does.
func (r *Reader) Keep(values []any) []any {
	if !r.page.open {
		return values
	}
	defer r.Paged(r.Paged(false))
	kept, _ := r.keepAll(values)
	return kept
}

func (r *Reader) keepAll(values []any) (kept []any, changed bool) {
	kept = values
	for i, v := range values {
		if v, other := r.keep(v); other {
			if !changed {
				kept, changed = slices.Clone(values), true
			}
			kept[i] = v
		}
	}
	return kept, changed
}

// keep knows no paths: no step makes them within a page.
func (r *Reader) keep(v any) (kept any, changed bool) {
	switch v := v.(type) {
	case *value.Vertex:
		h, _ := VertexOf(v)
		return &r.keepVertex(h).Vertex, h.paged
	case *value.Edge:
		e, _ := EdgeOf(v)
		return &HoldEdge(r.keepVertex(e.Src), r.keepVertex(e.Dst), new(e.Half())).Edge, true
	case []any:
		return r.keepAll(v)
	case map[string]any:
		out := v
		for name, x := range v {
			if x, other := r.keep(x); other {
				if !changed {
					out, changed = maps.Clone(v), true
				}
				out[name] = x
			}
		}
		return out, changed
	}
	return v, false
}

func (r *Reader) keepVertex(v *Vertex) *Vertex {
	kept := r.Vertex(v.ID)
	if kept.Props == nil && v.Props != nil {
		r.SetProps(kept, new(*v.Props), v.doc) // a copy: they lie in one piece with the whole batch
	}
	return kept
}
