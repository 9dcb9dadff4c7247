package query

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// writtenVertex is a vertex before and after a transaction. Where it does not exist, it is empty.
type writtenVertex struct{ before, after graph.Vertex }

// Claim checks a transaction against the uniqueness constraints at the snapshot, and adds the keys
// that it gives to vertices. Shards then make sure that no other transaction has taken them since.
func (e *Env) Claim(ctx context.Context, part *graph.TxnPart) error {
	at := slices.IndexFunc(part.Mutations, func(m graph.Mutation) bool {
		return !m.On.IsEdge() && len(m.Labels)+len(m.Set) > 0
	})
	if at < 0 {
		return nil
	}
	catalog, err := e.catalog(ctx, part.Mutations[at].On.Vertex.ID.Slot())
	catalog = slices.DeleteFunc(catalog, func(d graph.IndexDef) bool { return !d.Enforced() })
	if err != nil || len(catalog) == 0 {
		return err
	}
	written, err := e.writtenVertices(ctx, part)
	for i := 0; err == nil && i < len(catalog); i++ {
		err = e.claim(ctx, &catalog[i], written, part)
	}
	return err
}

// writtenVertices returns the vertices that a transaction writes.
func (e *Env) writtenVertices(ctx context.Context, part *graph.TxnPart) ([]writtenVertex, error) {
	var out []writtenVertex
	var stored []graph.VertexID
	places := map[graph.VertexID]int{}
	for _, m := range part.Mutations {
		id := m.On.Vertex.ID
		if _, known := places[id]; known || m.On.IsEdge() {
			continue
		}
		places[id], out = len(out), append(out, writtenVertex{before: graph.Vertex{ID: id}})
		if m.Kind == graph.MutateSet {
			stored = append(stored, id)
		}
	}
	for ids := range slices.Chunk(stored, read.BatchRows) {
		found, err := e.Source.Lookup(ctx, ids, false)
		if err != nil {
			return nil, err
		}
		for i, v := range found {
			v.ID = ids[i]
			out[places[v.ID]] = writtenVertex{v, v}
		}
	}
	for _, m := range part.Mutations {
		if m.On.IsEdge() {
			continue
		}
		v := &out[places[m.On.Vertex.ID]].after
		if m.Kind == graph.MutateDelete {
			*v = graph.Vertex{}
			continue
		}
		next, err := m.ApplyOverlay(&graph.Overlay{Labels: v.Labels, Properties: v.Properties})
		if err != nil {
			return nil, err
		}
		v.Labels, v.Properties = next.Labels, next.Properties
	}
	return out, nil
}

func (e *Env) claim(ctx context.Context, d *graph.IndexDef, written []writtenVertex,
	part *graph.TxnPart) error {
	var keys []string
	taken, own := keyValues{}, map[graph.VertexID]*writtenVertex{}
	for i := range written {
		own[written[i].before.ID] = &written[i]
		old, values := d.Values(&written[i].before), d.Values(&written[i].after)
		if values == nil || slices.EqualFunc(old, values, graph.EqualValues) {
			continue
		}
		if keys = append(keys, graph.HashKey(values...)); !taken.add(values) {
			return violation(d, values)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	for i := range written { // those that keep their key are left out of the scan below, too
		old, values := d.Values(&written[i].before), d.Values(&written[i].after)
		if values != nil && slices.EqualFunc(old, values, graph.EqualValues) && taken.has(values) {
			return violation(d, values)
		}
	}
	set := graph.NewKeySet(d.Keyed, keys)
	set.Claim = true
	part.Index.Keys = append(part.Index.Keys, set)
	spec := set.Scan()
	if e.Snapshot.Holders {
		spec = set.Holders()
	}
	return e.Source.Scan(ctx, spec, func(found []graph.Vertex) error {
		for i := range found {
			values, mine := d.Values(&found[i]), own[found[i].ID]
			switch absent := found[i].Key == ""; {
			case values == nil || !taken.has(values):
			case absent && (mine == nil || d.Values(&mine.after) == nil):
				part.Index.Unlabel = append(part.Index.Unlabel,
					graph.Unlabel{Vertex: found[i].ID, Label: d.Label})
			case mine == nil:
				return violation(d, values)
			}
		}
		return nil
	})
}

// unlabelAbsent returns the transaction that removes the label of a new constraint from the absent
// symbols that would come back as duplicates. Present lists the other vertices of src, by key.
func unlabelAbsent(ctx context.Context, src Source, d *graph.IndexDef,
	present map[string][]graph.VertexID) (*graph.TxnPart, error) {
	part, absent, all := &graph.TxnPart{}, keyValues{}, graph.NewKeySet(d.Keyed, nil)
	return part, src.Scan(ctx, all.Holders(), func(found []graph.Vertex) error {
		for i := range found {
			values := d.Values(&found[i])
			rivals, err := src.Lookup(ctx, present[graph.HashKey(values...)], false)
			if err != nil {
				return err
			}
			if !absent.add(values) || slices.ContainsFunc(rivals, func(v graph.Vertex) bool {
				return slices.EqualFunc(values, d.Values(&v), graph.EqualValues)
			}) {
				part.Index.Unlabel = append(part.Index.Unlabel,
					graph.Unlabel{Vertex: found[i].ID, Label: d.Label})
			}
		}
		return nil
	})
}

// keyValues is a set of the values of keys, by their hashes.
type keyValues map[string][][]any

func (s keyValues) has(values []any) bool {
	return slices.ContainsFunc(s[graph.HashKey(values...)], func(other []any) bool {
		return slices.EqualFunc(values, other, graph.EqualValues)
	})
}

// add reports whether the values are new.
func (s keyValues) add(values []any) bool {
	if s.has(values) {
		return false
	}
	key := graph.HashKey(values...)
	s[key] = append(s[key], values)
	return true
}

func violation(d *graph.IndexDef, values []any) error {
	texts := make([]string, len(values))
	for i, v := range values {
		if s, ok := v.(string); ok {
			texts[i] = fmt.Sprintf("%s = %.100q", d.Properties[i], s)
		} else {
			texts[i] = fmt.Sprintf("%s = %.100s", d.Properties[i], fmt.Sprint(v))
		}
	}
	return graph.Errorf(opExecute, graph.KindExists,
		"constraint %s allows only one vertex with label %s and %s", d.Name, d.Label,
		strings.Join(texts, ", ")).WithReason(graph.ReasonConstraint)
}
