package analysis

import (
	"context"
	"io/fs"
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/changeset"
	"github.com/codegraphdb/codegraph/internal/coldsort"
	"github.com/codegraphdb/codegraph/query/read"
)

// ChangedFile is a file that differs from the base.
type ChangedFile struct {
	Path   string
	Facts  []byte // see package changeset; empty if the file was deleted
	Source string
}

// overlay is a Source that shows a base with the changes of a head graph.
type overlay struct {
	read.Source
	head    *Graph
	touched map[node]bool // its vertex or its outgoing edges differ
	defined map[node]bool // by the new facts
	foreign map[graph.VertexID]string
}

// apply returns the graph with some files replaced. Other files keep their edges, also those to
// removed symbols, which is how a change's leftover users are found.
func (g *Graph) apply(files []ChangedFile) (*comparison, error) {
	head := &Graph{table: g.table, session: g.session, state: g.state, rev: g.rev,
		vertex: slices.Clone(g.vertex), out: slices.Clone(g.out), sources: map[string]string{}}
	o := &overlay{Source: g.state.Source, head: head, touched: map[node]bool{},
		defined: map[node]bool{}, foreign: map[graph.VertexID]string{}}
	c := &comparison{base: g, head: head, edited: map[string]bool{}}
	bytes := len(g.ids)*nodeBytes + len(g.order)*8*siteBytes
	for _, f := range files {
		if !fs.ValidPath(f.Path) || f.Path == "." || c.edited[f.Path] {
			return nil, invalid("changed file %.200q is listed twice or is not a relative path", f.Path)
		}
		c.edited[f.Path], bytes = true, bytes+8*len(f.Facts)
	}
	if err := g.session.charge(bytes); err != nil {
		return nil, err
	}
	o.remove(g, c.edited)
	for _, f := range coldsort.SortedFunc(slices.Values(files), func(a, b ChangedFile) int {
		return byPlace(graph.Place{Path: a.Path}, graph.Place{Path: b.Path})
	}) {
		facts, err := changeset.Decode(f.Facts)
		if err != nil {
			return nil, err
		}
		head.replaceRecord(facts)
		if head.sources[f.Path] = f.Source; !o.add(f.Path, facts) {
			return nil, invalid("the facts of %s belong to another file or repository", f.Path)
		}
	}
	for n := range o.touched { // drop containment of what is gone
		head.out[n] = slices.DeleteFunc(head.out[n], func(e edge) bool {
			return head.vertex[n] == nil || e.typ == graph.Contains && head.vertex[e.to] == nil
		})
	}
	head.build()
	g.fit()
	head.state.Source = o
	return c, nil
}

func (o *overlay) touch(n node) {
	if !o.touched[n] {
		o.touched[n], o.head.out[n] = true, slices.Clone(o.head.out[n])
	}
}

// remove takes out what only the edited files define. Containment stays until the new facts are in.
func (o *overlay) remove(base *Graph, edited map[string]bool) {
	for _, n := range base.order {
		v := base.vertex[n]
		if !edited[v.Path] || v.Kind == graph.Directory {
			continue
		}
		shared := false // with a file that stays
		for _, l := range base.in[n] {
			if from := base.vertex[l.from]; base.edge(l).typ == graph.Contains {
				o.touch(l.from)
				shared = shared || from.Kind == graph.File && !edited[from.Path]
			}
		}
		for _, e := range base.out[n] {
			to := base.vertex[e.to]
			shared = shared || v.Kind == graph.Package && to != nil && !edited[to.Path]
		}
		if o.touch(n); shared {
			continue
		}
		o.head.vertex[n] = nil
		o.head.out[n] = slices.DeleteFunc(o.head.out[n], func(e edge) bool {
			return e.typ != graph.Contains || v.Kind == graph.File
		})
	}
}

// add puts in the facts of a file; false if they describe something else.
func (o *overlay) add(path string, facts *changeset.Facts) bool {
	head, isFile := o.head, len(facts.Vertices) == 0 && len(facts.Edges) == 0
	maps.Copy(o.foreign, facts.Foreign)
	for i := range facts.Vertices {
		v := &facts.Vertices[i]
		if v.Repo != head.rev.Repo || v.Path != path || v.ID != graph.IDOf(v.Key) {
			return false
		}
		n := head.add(v.ID)
		head.fit()
		isFile = isFile || v.Kind == graph.File
		// Of several definitions, the first in a file counts, and an edited file comes first.
		if !o.defined[n] {
			head.vertex[n], o.defined[n] = v, true
		}
		o.touch(n)
	}
	for _, list := range facts.Edges {
		n := head.add(list.Vertex)
		edges, _ := head.convert(n, list.Edges)
		head.fit()
		o.touch(n)
		type key struct {
			to  node
			typ graph.EdgeType
		}
		fresh := map[key]bool{}
		for _, e := range edges {
			fresh[key{e.to, e.typ}] = true
		}
		head.out[n] = append(slices.DeleteFunc(head.out[n], func(e edge) bool {
			return fresh[key{e.to, e.typ}]
		}), edges...)
	}
	return isFile
}

func (o *overlay) replaced(id graph.VertexID) (node, bool) {
	n := o.head.find(id)
	return n, o.touched[n]
}

// Lookup implements read.Source.
func (o *overlay) Lookup(ctx context.Context, ids []graph.VertexID, doc bool) (
	[]graph.Vertex, error) {
	found, err := o.Source.Lookup(ctx, ids, doc)
	found = slices.Clone(found)
	for i := range found {
		n, replaced := o.replaced(ids[i])
		key := o.foreign[ids[i]]
		switch {
		case replaced && o.head.vertex[n] != nil:
			old := found[i]
			found[i] = *o.head.vertex[n]
			found[i].Doc, found[i].Labels, found[i].Properties = old.Doc, old.Labels, old.Properties
		case replaced && found[i].Kind != graph.KindNone:
			found[i] = pointedAt(ids[i], found[i].Key)
		case found[i].Kind == graph.KindNone && key != "":
			found[i] = pointedAt(ids[i], key)
		}
	}
	return found, err
}

// pointedAt returns the vertex of a key that is used but not defined.
func pointedAt(id graph.VertexID, key string) graph.Vertex {
	v := graph.Vertex{ID: id, Kind: graph.ExternalSymbol, Key: key}
	s := v.Symbol()
	if v.Name = s.Name(); s.Manager == graph.ManagerUnresolved {
		v.Kind = graph.UnresolvedRef
	}
	return v
}

// Scan implements read.Source.
func (o *overlay) Scan(ctx context.Context, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	all := *spec
	all.Limit = 0
	err := o.Source.Scan(ctx, &all, func(page []graph.Vertex) error {
		return yield(slices.DeleteFunc(slices.Clone(page), func(v graph.Vertex) bool {
			_, replaced := o.replaced(v.ID)
			return replaced || o.foreign[v.ID] != ""
		}))
	})
	if err != nil {
		return err
	}
	var ids []graph.VertexID
	for n, id := range o.head.ids {
		if o.touched[node(n)] || o.foreign[id] != "" {
			ids = append(ids, id)
		}
	}
	for part := range slices.Chunk(ids, read.BatchRows) {
		page, err := o.Lookup(ctx, part, spec.Doc)
		if err == nil {
			err = yield(slices.DeleteFunc(page, func(v graph.Vertex) bool { return !spec.Finds(&v) }))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Count implements read.Source.
func (o *overlay) Count(ctx context.Context, spec *graph.ScanSpec) (n int64, err error) {
	err = o.Scan(ctx, spec, func(page []graph.Vertex) error {
		n += int64(len(page))
		return nil
	})
	return n, err
}

// Expand implements read.Source.
func (o *overlay) Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error) {
	lists, err := o.Source.Expand(ctx, ids, spec)
	lists = slices.Clone(lists)
	for i := range lists {
		n, replaced := o.replaced(ids[i])
		edges := slices.DeleteFunc(slices.Clone(lists[i].Edges), func(h graph.HalfEdge) bool {
			_, otherReplaced := o.replaced(h.Other)
			return h.ID == (graph.EdgeID{}) && (h.Out && replaced || !h.Out && otherReplaced)
		})
		add := func(e *edge, out bool, other node) {
			h := graph.HalfEdge{Type: e.typ, Out: out, Other: o.head.ids[other], Count: e.count,
				Resolution: e.resolution, Provenance: e.provenance, Confidence: e.confidence}
			if out && spec.Sites {
				h.Sites = e.sites
			}
			if spec.Allows(&h) && h.Confidence >= spec.MinConfidence &&
				(len(spec.Only) == 0 || slices.Contains(spec.Only, h.Other)) {
				edges = append(edges, h)
			}
		}
		for j := 0; replaced && spec.Out && j < len(o.head.out[n]); j++ {
			add(&o.head.out[n][j], true, o.head.out[n][j].to)
		}
		for j := 0; n != none && spec.In && j < len(o.head.in[n]); j++ {
			if l := o.head.in[n][j]; o.touched[l.from] {
				add(o.head.edge(l), false, l.from)
			}
		}
		lists[i].Edges = graph.SortHalfEdges(edges)
	}
	return lists, err
}
