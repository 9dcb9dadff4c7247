package draft

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
)

// Change is what SET and REMOVE do to a vertex or an edge. Edges have no labels.
type Change struct {
	Labels     []string         // to add
	DropLabels []string         // to take away
	Set        graph.Properties // to set; there are no nulls
	Remove     []string         // to take away
	Replace    bool             // take away all properties but those of Set
}

func (c *Change) mutation(on graph.Element) *graph.Mutation {
	m := &graph.Mutation{Kind: graph.MutateSet, On: on, Labels: c.Labels, DropLabels: c.DropLabels,
		Set: c.Set, Remove: c.Remove, Replace: c.Replace}
	if on.IsEdge() {
		m.Halves = graph.HalfBoth
	}
	return m
}

// NewVertex makes a vertex and returns it.
func (d *Draft) NewVertex(labels []string, properties graph.Properties) (*graph.Vertex, error) {
	ref := graph.RefOf(graph.MadeKey(d.txn, d.made))
	m := &graph.Mutation{Kind: graph.MutateCreate, On: graph.Element{Vertex: ref}, Labels: labels,
		Set: properties}
	if err := m.Validate(); err != nil {
		return nil, err
	}
	v, _, err := m.ApplyVertex(nil)
	if err != nil {
		return nil, err
	}
	d.made++
	d.know(&vertex{ref: ref, now: v})
	return v, nil
}

// NewEdge makes an edge between two vertices that are there, but for its ID, and returns it as its
// source sees it.
func (d *Draft) NewEdge(ctx context.Context, id Edge, properties graph.Properties) (
	*graph.HalfEdge, error) {
	if err := d.hold(ctx, []graph.VertexID{id.From, id.To}); err != nil {
		return nil, err
	}
	id.ID = graph.EdgeIDOf(d.txn, d.made)
	e := &edge{Edge: id, made: true}
	m := &graph.Mutation{Kind: graph.MutateCreate, On: d.element(e.Edge), Halves: graph.HalfBoth,
		Set: properties}
	if err := m.Validate(); err != nil {
		return nil, err
	}
	h, err := m.ApplyHalf(nil, true)
	if err != nil {
		return nil, err
	}
	e.now = h.Properties
	d.made++
	d.knowEdge(e)
	d.at[id.From] = append(d.at[id.From], id)
	d.between[pair{id.From, id.To}] = append(d.between[pair{id.From, id.To}], id)
	if id.To != id.From {
		d.between[pair{id.To, id.From}] = append(d.between[pair{id.To, id.From}], id)
		d.at[id.To] = append(d.at[id.To], id)
	}
	half := e.half(true)
	return &half, nil
}

// Hold reads all that is going to be changed at once; what is not held is read when it is changed.
func (d *Draft) Hold(ctx context.Context, vertices []graph.VertexID, edges []Edge) error {
	if err := d.hold(ctx, vertices); err != nil {
		return err
	}
	return d.holdEdges(ctx, edges)
}

// SetVertex changes a vertex and returns it as it is now.
func (d *Draft) SetVertex(ctx context.Context, id graph.VertexID, c *Change) (*graph.Vertex,
	error) {
	if err := d.hold(ctx, []graph.VertexID{id}); err != nil {
		return nil, err
	}
	v := d.vertices[id]
	if v.now == nil {
		return nil, deleted("vertex " + v.ref.Key)
	}
	m := c.mutation(graph.Element{Vertex: v.ref})
	if err := m.Validate(); err != nil {
		return nil, err
	}
	d.changed = append(d.changed, id)
	if v.ref.Made() {
		next, _, err := m.ApplyVertex(v.now)
		if err == nil {
			v.now = next
		}
		return next, err
	}
	if err := keeps(&m.On, graph.VertexProperties, c, v.now.Properties); err != nil {
		return nil, err
	}
	o, err := m.ApplyOverlay(&graph.Overlay{Labels: v.now.Labels, Properties: v.now.Properties})
	if err != nil {
		return nil, err
	}
	next := *v.now
	next.Labels, next.Properties = o.Labels, o.Properties
	v.now = &next
	return v.now, nil
}

// SetEdge changes an edge and returns the properties that Cypher gave it.
func (d *Draft) SetEdge(ctx context.Context, id Edge, c *Change) (graph.Properties, error) {
	if err := d.holdEdges(ctx, []Edge{id}); err != nil {
		return nil, err
	}
	e := d.edges[id]
	m := c.mutation(d.element(id))
	if e.gone {
		return nil, deleted(m.On.String())
	}
	if err := m.Validate(); err != nil {
		return nil, err
	}
	if id.ID == (graph.EdgeID{}) {
		if err := keeps(&m.On, graph.EdgeProperties, c, e.now); err != nil {
			return nil, err
		}
	}
	h, err := m.ApplyHalf(&graph.Half{Properties: e.now}, true)
	if err != nil {
		return nil, err
	}
	e.now, d.setEdges = h.Properties, append(d.setEdges, id)
	return e.now, nil
}

// keeps refuses to take away properties that ingest gives: they can only be covered.
func keeps(on *graph.Element, given []graph.PropertyInfo, c *Change, over graph.Properties) error {
	refuse := func(what string) error {
		return graph.Errorf("draft", graph.KindConflict, "%s comes from ingest: %s", on, what).
			WithReason(graph.ReasonOwnedByIngest).
			WithRemedy("set properties with +=; those in docs/SCHEMA.md can be overridden but not removed")
	}
	if c.Replace {
		return refuse("its properties cannot be replaced as a whole")
	}
	for _, name := range c.Remove {
		if _, covered := over[name]; covered {
			continue
		}
		for i := range given {
			if given[i].Name == name {
				return refuse("property " + name + " cannot be removed")
			}
		}
	}
	return nil
}

func deleted(what string) error {
	return graph.Errorf("draft", graph.KindNotFound, "%s was deleted by this statement", what)
}
