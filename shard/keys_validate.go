package shard

import (
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/planted"
)

// maxKeyCandidates bounds the vertices that one key set makes Apply look at.
const maxKeyCandidates = 200_000

// annotated decodes the labels and properties in a vertex's C or P row; nil for a tombstone and for
// other rows.
func annotated(row, value []byte) (*graph.Vertex, error) {
	switch {
	case len(value) == 0 || !ofVertex(row):
		return nil, nil
	case row[0] == graph.RowMade:
		return graph.DecodeMade(graph.VertexID(row[1:]), value)
	}
	o, err := graph.DecodeOverlay(value)
	if err != nil {
		return nil, err
	}
	return &graph.Vertex{ID: graph.VertexID(row[1:]), Labels: o.Labels, Properties: o.Properties}, nil
}

// ofVertex reports whether a row has the labels and properties of a vertex.
func ofVertex(row []byte) bool {
	return len(row) == 1+idLen && row[0] == graph.RowMade ||
		len(row) == 2+idLen && row[0] == graph.RowOverlay
}

// newestVertex returns the newest version of a vertex's C or P row.
func (a *applier) newestVertex(id graph.VertexID) (row []byte, at graph.Timestamp, value []byte,
	err error) {
	row = graph.MadeRowKey(id)
	if at, value, err = a.newest(row); at == 0 && err == nil {
		row = graph.OverlayRowKey(id)
		at, value, err = a.newest(row)
	}
	return row, at, value, err
}

// keys refuses the transaction if another one has written, or has prepared, a vertex that one of
// its key sets finds (S16).
func (x *evaluation) keys() error {
	sets := x.part.Index.Keys
	if len(sets) == 0 || planted.On(planted.KeysUnchecked) {
		return nil
	}
	for _, p := range x.a.st.pendingTxns() {
		if err := x.stagedKeys(&p); err != nil || x.refused != nil {
			return err
		}
	}
	for i := range sets {
		if err := x.committedKeys(&sets[i]); err != nil || x.refused != nil {
			return err
		}
	}
	return nil
}

func (x *evaluation) stagedKeys(p *PendingTxn) error {
	for b := int(p.Slots.Lo >> 8); p.Txn != x.txn && b <= int(p.Slots.Hi>>8); b++ {
		staged := graph.StagedPrefix(byte(b), p.Txn)
		for _, kind := range []byte{graph.RowMade, graph.RowOverlay} {
			err := x.a.each(append(slices.Clip(staged), kind), func(key, value []byte) (bool, error) {
				v, err := annotated(key[len(staged):], value[min(1, len(value)):])
				if v != nil && err == nil && anyFinds(x.part.Index.Keys, v) {
					x.blockOn(p)
				}
				return x.refused == nil, err
			})
			if err != nil || x.refused != nil {
				return err
			}
		}
	}
	return nil
}

func anyFinds(sets []graph.KeySet, v *graph.Vertex) bool {
	return slices.ContainsFunc(sets, func(s graph.KeySet) bool { return s.Finds(v) })
}

// blockOn refuses the transaction until a prepared one with the same key has ended.
func (x *evaluation) blockOn(p *PendingTxn) {
	name := graph.IndexLockOf(&graph.RowInfo{Slot: graph.Slot(p.Slots.Lo), Index: graph.IndexHeldKeys})
	x.blocked = &graph.Lock{Name: name, Txn: p.Txn, Exclusive: true, Prepare: p.Prepare,
		Start: p.Start, Primary: p.Primary}
	x.refuse(conflict(graph.ReasonLocked, "transaction %s is writing a vertex with the same key",
		p.Txn).WithRemedy("retry when it has finished"))
}

func (x *evaluation) committedKeys(set *graph.KeySet) error {
	catalog, err := x.a.catalog()
	if err != nil {
		return err
	}
	f, left := &keyFinder{set: set}, maxKeyCandidates
	for b := int(x.slots.Lo >> 8); b <= int(x.slots.Hi>>8) && x.refused == nil; b++ {
		it, err := x.a.store.recent.All()
		if err != nil {
			return err
		}
		ids, err := f.candidates(it, byte(b), catalog)
		if err != nil {
			return err
		}
		if left -= len(ids); left < 0 {
			x.refuse(errorf("Apply", graph.KindLimit, "transaction %s makes shard %d check more than "+
				"%d vertices for a key", x.txn, x.a.st.desc.ID, maxKeyCandidates).
				WithRemedy("create an index on the label and the properties of the MERGE"))
			break
		}
		if err := x.unchangedKeys(set, ids); err != nil {
			return err
		}
	}
	return nil
}

func (x *evaluation) unchangedKeys(set *graph.KeySet, ids []graph.VertexID) error {
	for _, id := range ids {
		row, at, value, err := x.a.newestVertex(id)
		if err != nil {
			return err
		}
		if at <= x.start {
			continue
		}
		v, err := annotated(row, value)
		if err != nil {
			return err
		}
		if v != nil && set.Finds(v) {
			x.changed("a vertex with the same key", at)
			break
		}
	}
	return nil
}

// keyHolders refuses the transaction if it writes a vertex that a key set of a prepared one finds.
func (x *evaluation) keyHolders() error {
	for _, p := range x.a.st.pendingTxns() {
		lo := graph.Slot(p.Slots.Lo)
		value, ok, err := x.a.find(graph.StagedRowKey(lo, p.Txn, graph.HeldKeysRowKey(byte(lo>>8))))
		if err != nil {
			return err
		}
		if !ok || p.Txn == x.txn || planted.On(planted.KeysUnchecked) {
			continue
		}
		sets, err := graph.DecodeKeySets(value[min(1, len(value)):])
		if err != nil {
			return err
		}
		for _, row := range slices.Sorted(maps.Keys(x.rows)) {
			v, err := annotated([]byte(row), x.rows[row])
			if err != nil {
				return err
			}
			if v != nil && anyFinds(sets, v) {
				x.blockOn(&p)
				return nil
			}
		}
	}
	return nil
}

// holdKeys adds the key sets to the rows that are staged. They never become a version.
func (x *evaluation) holdKeys() {
	if sets := x.part.Index.Keys; len(sets) > 0 {
		x.rows[string(graph.HeldKeysRowKey(byte(x.slots.Lo>>8)))] = graph.EncodeKeySets(sets)
	}
}

// isIndexRow reports whether a row is an X row of an index.
func isIndexRow(row []byte, ix graph.Index) bool {
	return row[0] == graph.RowIndex && graph.Index(row[2]) == ix
}
