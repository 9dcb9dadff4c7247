package draft

import (
	"maps"
	"reflect"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Changes counts how the transaction changes the graph.
type Changes struct {
	VerticesCreated int64
	VerticesDeleted int64
	EdgesCreated    int64
	EdgesDeleted    int64
	PropertiesSet   int64 // given, changed or taken away, but for those of what is deleted
	LabelsAdded     int64
	LabelsRemoved   int64
}

// Add adds the changes of another transaction.
func (c *Changes) Add(o *Changes) {
	c.VerticesCreated += o.VerticesCreated
	c.VerticesDeleted += o.VerticesDeleted
	c.EdgesCreated += o.EdgesCreated
	c.EdgesDeleted += o.EdgesDeleted
	c.PropertiesSet += o.PropertiesSet
	c.LabelsAdded += o.LabelsAdded
	c.LabelsRemoved += o.LabelsRemoved
}

// Part returns the transaction, empty if nothing has changed: first what is made, then what is
// changed, then what is deleted, edges before vertices.
func (d *Draft) Part() (*graph.TxnPart, Changes) {
	p := &graph.TxnPart{}
	var c Changes
	for _, v := range d.order {
		if v.now != nil {
			d.vertex(p, v, &c)
		}
	}
	for _, e := range d.lines {
		d.edge(p, e, &c)
	}
	for _, v := range d.order {
		if v.before != nil && v.now == nil {
			c.VerticesDeleted++
			// Detach: an edge that came since then is a reason to begin again, not an error.
			p.Mutations = append(p.Mutations, graph.Mutation{Kind: graph.MutateDelete, Detach: true,
				On: graph.Element{Vertex: v.ref}})
		}
	}
	if len(p.Mutations) > 0 {
		p.Reads, p.Index.Keys = d.relied(), d.keySets()
	}
	return p, c
}

// relied returns the read set without what this statement has made.
func (d *Draft) relied() []graph.ReadEntry {
	var out []graph.ReadEntry
	for _, r := range d.entries {
		if v := d.vertices[r.Vertex]; r.Kind == graph.ReadIndex || v == nil || v.before != nil {
			out = append(out, r)
		}
	}
	return out
}

func (d *Draft) vertex(p *graph.TxnPart, v *vertex, c *Changes) {
	on := graph.Element{Vertex: v.ref}
	if v.before == nil {
		c.VerticesCreated++
		c.LabelsAdded += int64(len(v.now.Labels))
		c.PropertiesSet += int64(len(v.now.Properties))
		p.Mutations = append(p.Mutations, graph.Mutation{Kind: graph.MutateCreate, On: on,
			Labels: v.now.Labels, Set: v.now.Properties})
		return
	}
	m := difference(on, v.before.Properties, v.now.Properties)
	m.Labels = without(v.now.Labels, v.before.Labels)
	m.DropLabels = without(v.before.Labels, v.now.Labels)
	c.LabelsAdded += int64(len(m.Labels))
	c.LabelsRemoved += int64(len(m.DropLabels))
	c.add(p, m)
}

func (d *Draft) edge(p *graph.TxnPart, e *edge, c *Changes) {
	on := d.element(e.Edge)
	switch {
	case e.made && e.gone:
	case e.made:
		c.EdgesCreated++
		c.PropertiesSet += int64(len(e.now))
		p.Mutations = append(p.Mutations, graph.Mutation{Kind: graph.MutateCreate, On: on,
			Halves: graph.HalfBoth, Set: e.now})
	case e.gone:
		c.EdgesDeleted++
		p.Mutations = append(p.Mutations, graph.Mutation{Kind: graph.MutateDelete, On: on,
			Halves: graph.HalfBoth})
	default:
		m := difference(on, e.before, e.now)
		m.Halves = graph.HalfBoth
		c.add(p, m)
	}
}

// add adds a change, if it is one.
func (c *Changes) add(p *graph.TxnPart, m graph.Mutation) {
	n := len(m.Set) + len(m.Remove)
	c.PropertiesSet += int64(n)
	if n+len(m.Labels)+len(m.DropLabels) > 0 {
		p.Mutations = append(p.Mutations, m)
	}
}

// difference is the mutation that turns some properties into others.
func difference(on graph.Element, before, now graph.Properties) graph.Mutation {
	m := graph.Mutation{Kind: graph.MutateSet, On: on}
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if old, had := before[name]; !had || !reflect.DeepEqual(old, now[name]) {
			if m.Set == nil {
				m.Set = graph.Properties{}
			}
			m.Set[name] = now[name]
		}
	}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if _, has := now[name]; !has {
			m.Remove = append(m.Remove, name)
		}
	}
	return m
}

func without(list, other []string) []string {
	var out []string
	for _, s := range list {
		if !slices.Contains(other, s) {
			out = append(out, s)
		}
	}
	return out
}
