package draft

import (
	"github.com/codegraphdb/codegraph/graph"
)

// Record begins to note what is read.
func (d *Draft) Record() { d.recording, d.noted, d.notedKeys = true, nil, nil }

// Recorded ends that. With keep, what was read goes into the read set: MERGE needs it where it
// found nothing, which must still be so when the transaction commits.
func (d *Draft) Recorded(keep bool) {
	d.recording = false
	if !keep {
		return
	}
	d.keepKeys()
	for _, r := range d.noted {
		d.enter(r)
	}
}

// Rely enters vertices that a condition held for. Of those that the transaction changes nothing may
// have changed anyway.
func (d *Draft) Rely(ids []graph.VertexID) {
	for _, id := range ids {
		d.enter(graph.ReadEntry{Kind: graph.ReadVertex, Vertex: id})
	}
}

func (d *Draft) read(r graph.ReadEntry) {
	if d.recording {
		d.noted = append(d.noted, r)
	}
}

func (d *Draft) enter(r graph.ReadEntry) {
	if !d.reads[r] {
		d.reads[r] = true
		d.entries = append(d.entries, r)
	}
}

// NoteScan notes what a scan looks at. Of kinds, that is what transactions give them: a label.
// What imports make has no properties that MERGE could look for, but for names, which have an
// index.
func (d *Draft) NoteScan(spec *graph.ScanSpec) error {
	entry := graph.ReadEntry{Kind: graph.ReadIndex, Index: spec.Index, Value: spec.Value}
	switch {
	case !d.recording || d.muted || spec.Index.Derived():
		return nil
	case spec.Index == graph.IndexKind && spec.Kinds != 0:
		entry.Index = graph.IndexLabel
		for _, k := range spec.Kinds.List() {
			entry.Value = k.String()
			d.read(entry)
		}
		return nil
	case spec.Index == graph.IndexKind:
		for _, k := range graph.Kinds { // a label of the schema takes a vertex out of the kind Custom
			if k.Kind != graph.Custom && !k.Kind.External() {
				d.read(graph.ReadEntry{Kind: graph.ReadIndex, Index: graph.IndexLabel, Value: k.Label})
			}
		}
		entry.Value = graph.KindIndexValue(graph.Custom)
	case spec.Match != graph.MatchExact:
		return graph.Errorf("draft", graph.KindInternal,
			"an index range read cannot be validated")
	}
	d.read(entry)
	return nil
}

// readEdges notes the edges of a vertex that spec asks for.
func (d *Draft) readEdges(id graph.VertexID, spec *graph.ExpandSpec) {
	if !d.recording {
		return
	}
	types := append([]string{}, spec.Named...)
	for i := range graph.EdgeTypes {
		if t := &graph.EdgeTypes[i]; spec.Types.Has(t.Type) {
			types = append(types, t.Name)
		}
	}
	if len(types) == 0 {
		types = []string{""}
	}
	for _, t := range types {
		if spec.Out {
			d.read(graph.ReadEntry{Kind: graph.ReadEdges, Vertex: id, Out: true, Type: t})
		}
		if spec.In {
			d.read(graph.ReadEntry{Kind: graph.ReadEdges, Vertex: id, Type: t})
		}
	}
}
