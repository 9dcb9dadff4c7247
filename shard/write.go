package shard

import (
	"bytes"
	"encoding/binary"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/planted"
)

func bigU64(b []byte) uint64 { return binary.BigEndian.Uint64(b) }

// write applies a batch of an import, as a whole or not at all.
func (a *applier) write(e *Entry, c *command, r *Result) error {
	b, err := graph.DecodeBatch(c.body)
	if graph.IsKind(err, graph.KindUnsupported) {
		return err
	}
	if err != nil {
		r.Err = err
		return nil
	}
	if b.Import < a.st.gc.Watermark {
		r.Err = errorf("Apply", graph.KindConflict, "import %s is older than what is kept since %s",
			b.Import, a.st.gc.Watermark).WithRemedy("open a new import")
		return nil
	}
	s := a.st.imports[b.Import]
	first := s == nil
	if first {
		s = &importState{next: 1, written: writtenRows{}}
	}
	if r.Duplicate, r.Err = s.admit(b); r.Duplicate || r.Err != nil {
		r.SealIndex = s.sealed
		return nil
	}
	if r.Err = a.checkRows(b, c.typ == cmdDocumentWrite); r.Err != nil {
		return nil
	}
	if err := a.rows(s, b); err != nil {
		return err
	}
	if first {
		a.st.imports[b.Import] = s
	}
	s.record(b, e.Index)
	r.SealIndex = s.sealed
	a.imports[b.Import] = struct{}{}
	return nil
}

// checkRows refuses a batch with rows that are malformed, not of this shard, or there twice.
func (a *applier) checkRows(b *graph.Batch, documents bool) error {
	sorted := true
	for i := range b.Rows {
		key := b.Rows[i].Key
		slot, ok := ingestSlot(key)
		if documents && document.IsRow(key[0]) {
			slot, ok = rowSlot(key)
		}
		if !ok {
			return errorf("Apply", graph.KindInvalid, "import %s, batch %d: row %d: key %x is malformed",
				b.Import, b.Seq, i, key[:min(len(key), 64)])
		}
		if !a.st.desc.Slots.Has(slot) {
			return errorf("Apply", graph.KindInvalid,
				"import %s, batch %d: row %d belongs to slot %d, shard %d has %d..%d", b.Import, b.Seq,
				i, slot, a.st.desc.ID, a.st.desc.Slots.Lo, a.st.desc.Slots.Hi)
		}
		sorted = sorted && (i == 0 || bytes.Compare(b.Rows[i-1].Key, key) < 0)
	}
	if sorted { // as clients send them
		return nil
	}
	seen := make(map[string]int, len(b.Rows))
	for i := range b.Rows {
		key := string(b.Rows[i].Key)
		if j, ok := seen[key]; ok {
			return errorf("Apply", graph.KindInvalid, "import %s, batch %d: rows %d and %d have one key",
				b.Import, b.Seq, j, i)
		}
		seen[key] = i
	}
	return nil
}

// rows writes the rows of a batch. What an import may have written before is looked up, as in an
// earlier attempt.
func (a *applier) rows(s *importState, b *graph.Batch) error {
	again := s.written.Add(b.Rows)
	documents := a.st.kinds[graph.RowSymbols] > 0 || HasDocuments(b)
	if documents || len(again) > 0 && a.wrote { // a look-up would miss what is in the batch
		if err := a.commit(); err != nil {
			return err
		}
	}
	if err := a.supersedeDocuments(b); err != nil {
		return errorf("Apply", graph.KindOther, "shard %d: %w", a.st.desc.ID, err)
	}
	for i := range b.Rows {
		row := &b.Rows[i]
		// A document row may replace a tombstone that an earlier batch caused.
		lookUp := document.IsRow(row.Key[0]) || again[keyOwner(row.Key)]
		if err := a.put(b.Import, i, row, lookUp); err != nil {
			return errorf("Apply", graph.KindOther, "shard %d: %w", a.st.desc.ID, err)
		}
	}
	a.wrote = true
	return nil
}

// put writes one row. If the import may have written it before, the old one leaves the counters, so
// that they and the digest stay exact (3.7).
func (a *applier) put(id graph.Timestamp, i int, row *graph.Row, again bool) error {
	if row.Key[0] == graph.RowIn && (planted.On(planted.DropReverse) && i%4 == 0 ||
		planted.On(planted.KeepOldHalves) && len(row.Value) == 0) {
		return nil
	}
	slot, _ := rowSlot(row.Key)
	a.watch(row.Key, id)
	a.key = appendVersion(append(a.key[:0], row.Key...), id)
	if again {
		old, ok, err := a.find(a.key)
		if err != nil {
			return err
		}
		if ok {
			a.count(slot, a.key, old, -1)
		}
	}
	op := a.batch.SetDeferred(len(a.key), len(row.Value))
	copy(op.Key, a.key)
	copy(op.Value, row.Value)
	if err := op.Finish(); err != nil {
		return err
	}
	a.count(slot, a.key, row.Value, 1)
	return nil
}
