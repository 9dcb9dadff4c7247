package shard

import (
	"bytes"
	"context"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/codegraphdb/codegraph/graph"
)

// keyFinder lists candidates for the vertices that a key set finds. It ignores versions, so what it
// lists includes what any view or the newest state has.
type keyFinder struct {
	set     *graph.KeySet
	index   string   // name of the index that entries are for
	entries []string // sorted
}

// candidates returns the ids in one bucket, sorted: from an online index, else from the label.
func (f *keyFinder) candidates(it *pebble.Iterator, bucket byte, c graph.Catalog) (
	[]graph.VertexID, error) {
	index := c.Covering(&f.set.Keyed)
	if index == nil {
		return labelled(it, bucket, f.set.Label)
	}
	if f.index != index.Name {
		f.index, f.entries = index.Name, f.set.Entries(index)
	}
	var ids []graph.VertexID
	head := graph.IndexPrefix(bucket, graph.IndexProperty, "", false)
	// Rows and wanted entries skip over each other, so the cost is that of the fewer.
	for left := f.entries; len(left) > 0; {
		prefix := graph.IndexPrefix(bucket, graph.IndexProperty, left[0], true)
		ok := it.SeekGE(prefix)
		for ; ok && hasPrefix(it.Key(), prefix); ok = it.Next() {
			ids = append(ids, graph.VertexID(it.Key()[len(prefix):]))
		}
		if !ok || !hasPrefix(it.Key(), head) {
			break
		}
		next, _ := slices.BinarySearch(left, string(it.Key()[len(head):len(prefix)-1]))
		left = left[max(next, 1):]
	}
	slices.SortFunc(ids, func(a, b graph.VertexID) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(ids), it.Error()
}

// labelled returns, sorted, the vertices of a bucket that have a label in any version; for no
// label, those that Cypher created.
func labelled(it *pebble.Iterator, bucket byte, label string) (ids []graph.VertexID, err error) {
	prefix, at := []byte{graph.RowMade, bucket}, 1
	if label != "" {
		prefix = graph.IndexPrefix(bucket, graph.IndexLabel, label, true)
		at = len(prefix)
	}
	for ok := it.SeekGE(prefix); ok && hasPrefix(it.Key(), prefix); ok = it.Next() {
		ids = append(ids, graph.VertexID(it.Key()[at:]))
	}
	return slices.Compact(ids), it.Error()
}

// catalog returns the value of the shard's catalog row as of the view. All buckets have the same.
func (v *View) catalog() ([]byte, error) {
	bucket := byte(v.s.Descriptor().Slots.Lo >> 8)
	if !v.rows.seekPrefix(graph.CatalogRowKey(bucket)) {
		return nil, v.rows.err()
	}
	return v.rows.value()
}

// scanCatalog is Scan for graph.IndexCatalog. A reader of some repositories is shown none.
func (v *View) scanCatalog() ([]graph.Vertex, []byte, error) {
	value, err := v.catalog()
	if err != nil || len(value) == 0 || v.scope != nil {
		return nil, nil, err
	}
	return []graph.Vertex{graph.CatalogVertex(value)}, nil, nil
}

// scanKeys is Scan for graph.IndexKeys, graph.IndexHolders and graph.IndexLabelled. Its cursor is
// the last id returned.
func (v *View) scanKeys(ctx context.Context, spec *graph.ScanSpec) ([]graph.Vertex, []byte, error) {
	list, fetch, err := v.keyScan(ctx, spec)
	if err != nil {
		return nil, nil, err
	}
	slots := v.s.Descriptor().Slots
	first := int(slots.Lo >> 8)
	if len(spec.Cursor) > 0 {
		first = max(first, int(spec.Cursor[0]))
	}
	var out []graph.Vertex
	for bucket := first; bucket <= int(slots.Hi>>8); bucket++ {
		ids, err := list(byte(bucket))
		if err != nil {
			return nil, nil, v.wrap(err)
		}
		for _, id := range ids {
			if bytes.Compare(id[:], spec.Cursor) <= 0 {
				continue
			}
			found, err := fetch(id)
			if err != nil {
				return nil, nil, err
			}
			if out = append(out, found...); spec.Limit > 0 && len(out) == spec.Limit {
				return out, id[:], nil
			}
		}
	}
	return out, nil, nil
}

// keyScan returns how a scan lists the candidates of a bucket, and what it gives for each.
func (v *View) keyScan(ctx context.Context, spec *graph.ScanSpec) (
	list func(byte) ([]graph.VertexID, error), fetch func(graph.VertexID) ([]graph.Vertex, error),
	err error) {
	rows, err := v.indexRows()
	if err != nil {
		return nil, nil, err
	}
	rows.it.SetBounds(nil, nil)
	if spec.Index == graph.IndexLabelled && v.scope == nil {
		return func(b byte) ([]graph.VertexID, error) { return labelled(rows.it, b, spec.Value) },
			func(id graph.VertexID) ([]graph.Vertex, error) {
				return []graph.Vertex{{ID: id, Kind: graph.Custom}}, canceled(ctx)
			}, nil
	}
	sets, err := graph.DecodeKeySets([]byte(spec.Value))
	if err != nil || len(sets) != 1 {
		return nil, nil, errorf("Scan", graph.KindInvalid, "the keys of a scan are malformed")
	}
	value, err := v.catalog()
	if err != nil {
		return nil, nil, err
	}
	catalog, err := graph.DecodeCatalog(value)
	f := &keyFinder{set: &sets[0]}
	holders := spec.Index == graph.IndexHolders && v.scope == nil
	anyKey := holders && f.set.Empty()
	if anyKey {
		catalog = nil // an index serves only given keys
	}
	return func(b byte) ([]graph.VertexID, error) { return f.candidates(rows.it, b, catalog) },
		func(id graph.VertexID) ([]graph.Vertex, error) {
			found, err := v.Lookup(ctx, []graph.VertexID{id}, spec.Doc)
			absent := err == nil && holders && found[0].Kind == graph.KindNone
			if absent {
				found[0].Kind = graph.Custom
				err = v.overlay(&found[0])
			}
			wanted := err == nil && f.set.Finds(&found[0])
			if anyKey {
				wanted = absent && err == nil && f.set.Values(&found[0]) != nil
			}
			if !wanted {
				return nil, err
			}
			return found, nil
		}, err
}
