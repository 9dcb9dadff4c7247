package shard

import (
	"bytes"

	"github.com/cockroachdb/pebble/v2"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard/mvcc"
)

// collect carries out one GC command: it looks at about MaxRows versions from the cursor on and
// removes those that no read at or above the safepoint, or at a pin, can see (1.4, 1.12).
func (a *applier) collect(e *Entry, body []byte, r *Result) error {
	gc := decodeGCCommand(body)
	if gc == nil {
		r.Err = errorf("Apply", graph.KindInvalid, "GC command of %d bytes is malformed", len(body))
		return nil
	}
	g := &a.st.gc
	gc.Pins = g.Honoured(gc.Pins, gc.Safepoint)
	if r.Err = a.admitGC(gc); r.Err != nil {
		return nil
	}
	if err := a.commit(); err != nil { // what it reads must be there
		return err
	}
	if len(gc.Cursor) == 0 {
		if g.Begin(e.Index, gc.Safepoint, gc.Pins) {
			a.publishOutcomes(g.Watermark) // before the rows go: nobody may look there any more
		}
	}
	next, err := a.sweep(gc.Cursor, gc.MaxRows, r)
	if err != nil {
		return errorf("Apply", graph.KindOther, "shard %d: collect: %w", a.st.desc.ID, err)
	}
	g.Cursor = next
	r.Cursor, r.Done = next, next == nil
	if r.Done {
		return a.finishGC()
	}
	return a.batch.Set(keyGC, g.Encode(), nil)
}

func (a *applier) admitGC(gc *GC) error {
	g := &a.st.gc
	if gc.Safepoint < g.Safepoint {
		return errorf("Apply", graph.KindConflict, "safepoint %s is below the present one, %s",
			gc.Safepoint, g.Safepoint)
	}
	if p := a.st.pendingTxns(); len(p) > 0 && gc.Safepoint >= p[0].Prepare {
		return errorf("Apply", graph.KindConflict,
			"transaction %s has been under way since %s, below the safepoint %s", p[0].Txn,
			p[0].Prepare, gc.Safepoint).WithReason(graph.ReasonLocked)
	}
	if len(gc.Cursor) == 0 {
		return nil
	}
	if !g.Continues(gc.Cursor, gc.Safepoint, gc.Pins) {
		return errorf("Apply", graph.KindConflict,
			"GC does not continue where the pass of safepoint %s stopped", g.Safepoint).
			WithRemedy("begin a new pass")
	}
	return nil
}

// sweep visits row keys from the cursor on and returns where the next command begins, nil at the
// end.
func (a *applier) sweep(cursor []byte, most int, r *Result) (next []byte, err error) {
	it, err := a.store.recent.All()
	if err != nil {
		return nil, err
	}
	var versions []mvcc.Version
	var row []byte
	var dead []graph.Timestamp
	seen := 0
	if len(cursor) == 0 {
		cursor = []byte{0} // before every row
	}
	for ok := it.SeekGE(cursor); ok; {
		switch kind := it.Key()[0]; kind {
		case graph.RowMeta, graph.RowLock:
			ok = it.SeekGE([]byte{kind + 1})
			continue
		case graph.RowTxn:
			if seen >= most {
				return bytes.Clone(it.Key()), nil
			}
			seen++
			if err := a.pruneRecord(it, r); err != nil {
				return nil, err
			}
			ok = it.Next()
			continue
		}
		key, id := splitVersion(it.Key())
		if seen >= most {
			return bytes.Clone(key), nil
		}
		row, versions = append(row[:0], key...), versions[:0]
		for ok && bytes.Equal(key, row) {
			lazy := it.LazyValue()
			at, ended := a.committedAt(id)
			versions = append(versions, mvcc.Version{ID: id, At: at, Ended: ended,
				Tombstone: lazy.Len() == 0})
			seen++
			if ok = it.Next(); ok {
				key, id = splitVersion(it.Key())
			}
		}
		dead = a.st.gc.Dead(versions, dead[:0])
		for _, id := range dead {
			r.Removed++
			if err := a.remove(row, id); err != nil {
				return nil, err
			}
		}
	}
	return nil, it.Error()
}

// committedAt returns when a version was committed, zero if it was aborted; ended is false if that
// is not known here. Of an import below the watermark the id stands for the commit: no allowed read
// tells them apart (S8).
func (a *applier) committedAt(id graph.Timestamp) (at graph.Timestamp, ended bool) {
	if !id.IsImport() || id < a.st.gc.Watermark {
		return id, true
	}
	s := a.st.imports[id]
	if s == nil || s.decided == 0 {
		return 0, false
	}
	return s.commit, true
}

// pruneRecord removes the record of a transaction that is over.
func (a *applier) pruneRecord(it *pebble.Iterator, r *Result) error {
	if len(it.Key()) != 1+1+txnLen {
		return nil
	}
	value, err := it.ValueAndErr()
	if err != nil {
		return err
	}
	rec, err := graph.DecodeTxnRecord(value)
	if err != nil {
		return err
	}
	if !a.st.gc.Over(rec) {
		return nil
	}
	r.Removed++
	a.count(graph.Anchor(rec.Primary, rec.Slots), it.Key(), value, -1)
	return a.batch.Delete(it.Key(), nil)
}

// remove deletes one version and takes it out of counters and digest.
func (a *applier) remove(row []byte, id graph.Timestamp) error {
	a.key = appendVersion(append(a.key[:0], row...), id)
	value, err := a.get(a.key)
	if err != nil {
		return err
	}
	slot, ok := rowSlot(row)
	if !ok {
		return errorf("Apply", graph.KindCorrupt, "stored key %x is malformed", a.key)
	}
	a.count(slot, a.key, value, -1)
	return a.batch.Delete(a.key, nil)
}

// get returns the value of a key that must be there, without moving the iterator of the sweep.
func (a *applier) get(key []byte) ([]byte, error) {
	v, closer, err := a.store.db.Get(key)
	if err != nil {
		return nil, err
	}
	a.value = append(a.value[:0], v...)
	return a.value, closer.Close()
}

// finishGC ends a pass: imports that were settled before it began have no row left that a look-up
// could matter for, so the watermark rises to the first that was not (S8).
func (a *applier) finishGC() error {
	g := &a.st.gc
	mark := g.SettledAt()
	for _, id := range a.st.sortedImports() {
		s := a.st.imports[id]
		if s.decided == 0 || s.decided >= g.Pass || !s.aborted() && !s.committed(mark) {
			mark = min(mark, id)
			break
		}
	}
	g.Finish(mark)
	for _, id := range a.st.sortedImports() {
		if id >= g.Watermark {
			break
		}
		delete(a.st.imports, id)
		delete(a.imports, id)
		if err := a.batch.Delete(importKey(id), nil); err != nil {
			return err
		}
	}
	a.pruned = true
	return a.batch.Set(keyGC, g.Encode(), pebble.NoSync)
}

// publishOutcomes gives new views a table of the present state, under a watermark.
func (a *applier) publishOutcomes(watermark graph.Timestamp) {
	next := newOutcomes(a.st)
	next.Watermark = watermark
	a.store.outcomes.Store(next)
}
