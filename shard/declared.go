package shard

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// catalog returns the newest catalog of the shard. The state caches it; whoever writes a catalog
// row calls forgetCatalog.
func (a *applier) catalog() (graph.Catalog, error) {
	if a.st.catalog == nil {
		_, value, err := a.newest(graph.CatalogRowKey(byte(a.st.desc.Slots.Lo >> 8)))
		if err != nil {
			return nil, err
		}
		c, err := graph.DecodeCatalog(value)
		if err != nil {
			return nil, err
		}
		a.st.catalog = &c
	}
	return *a.st.catalog, nil
}

// forgetCatalog makes the next transaction wait for the batch and read the catalog again.
func (a *applier) forgetCatalog() { a.st.catalog, a.mixed = nil, true }

// unlabel removes labels from absent symbols (S18).
func (x *evaluation) unlabel() error {
	for _, u := range x.part.Index.Unlabel {
		symbol := graph.Ref{ID: u.Vertex, Key: u.Vertex.String()} // the key is only for messages
		m := &graph.Mutation{Kind: graph.MutateSet, On: graph.Element{Vertex: symbol},
			DropLabels: []string{u.Label}}
		if err := x.overlay(m, graph.OverlayRowKey(u.Vertex)); err != nil || x.refused != nil {
			return err
		}
	}
	return nil
}

// declared adds the rows of declared indexes: entries for the vertices that are written or
// reindexed, and a new catalog (S17).
func (x *evaluation) declared() error {
	catalog, err := x.a.catalog()
	if err != nil {
		return err
	}
	if len(catalog) > 0 {
		if err := x.entries(catalog); err != nil || x.refused != nil {
			return err
		}
	}
	next := x.part.Index.Catalog
	for b := int(x.slots.Lo >> 8); len(next) > 0 && b <= int(x.slots.Hi>>8); b++ {
		row := graph.CatalogRowKey(byte(b))
		if _, err := x.load(row, "the catalog of indexes"); err != nil || x.refused != nil {
			return err
		}
		x.rows[string(row)] = next
	}
	return nil
}

func (x *evaluation) entries(catalog graph.Catalog) error {
	for _, row := range slices.Sorted(maps.Keys(x.rows)) {
		if !ofVertex([]byte(row)) {
			continue
		}
		err := x.entriesOf(catalog, []byte(row), x.found[row], x.rows[row])
		if err != nil || x.refused != nil {
			return err
		}
	}
	for _, id := range x.part.Index.Reindex {
		row, _, value, err := x.a.newestVertex(id)
		if err == nil {
			err = x.entriesOf(catalog, row, value, value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// entriesOf makes the entries of a vertex those of its next value.
func (x *evaluation) entriesOf(catalog graph.Catalog, row, old, next []byte) error {
	before, err := annotated(row, old)
	if err != nil {
		return err
	}
	after, err := annotated(row, next)
	for i := 0; i < len(catalog) && err == nil; i++ {
		err = x.entry(&catalog[i], graph.VertexID(row[1:]), before, after)
	}
	return err
}

func (x *evaluation) entry(d *graph.IndexDef, id graph.VertexID,
	before, after *graph.Vertex) error {
	var old, key string
	var had, has bool
	if before != nil {
		old, had = d.KeyOf(before)
	}
	if after != nil {
		key, has = d.KeyOf(after)
	}
	if d.Enforced() && key != "" && key != old && !x.claimed(d, key) {
		x.refuse(conflict(graph.ReasonUnclaimed,
			"a uniqueness constraint covers vertex %s, and the transaction has not checked it", id).
			WithRemedy("retry; such a write needs the right to read the whole graph"))
		return nil
	}
	has = has && d.State != graph.IndexDropping
	if had && (!has || old != key) {
		if err := x.ensure(graph.Row{Key: d.Row(id, old).Key}); err != nil {
			return err
		}
	}
	if has {
		return x.ensure(d.Row(id, key))
	}
	return nil
}

func (x *evaluation) claimed(d *graph.IndexDef, key string) bool {
	return slices.ContainsFunc(x.part.Index.Keys, func(s graph.KeySet) bool {
		return s.Claim && s.Equal(&d.Keyed) && s.Has(key)
	})
}

// ensure writes an entry or its tombstone, unless that is what is stored.
func (x *evaluation) ensure(r graph.Row) error {
	_, stored, err := x.a.newest(r.Key)
	if (len(stored) > 0) != (len(r.Value) > 0) {
		x.rows[string(r.Key)] = r.Value
	}
	return err
}
