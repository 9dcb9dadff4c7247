package shard

import (
	"bytes"
	"encoding/binary"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/rowblock"
)

// The first byte of a restore step. Values are stored in logs.
const (
	restoreRows     = 1
	restoreOutcomes = 2
	restoreCount    = 3
)

// RestoreRows returns the step that stores a row block of exported versions. The blocks of one
// export must be applied in order; repeating a prefix of them is harmless.
func RestoreRows(block []byte) []byte { return append([]byte{restoreRows}, block...) }

// RestoreOutcomes returns the step that records when imports committed.
func RestoreOutcomes(outcomes []graph.Outcome) []byte {
	b := []byte{restoreOutcomes}
	for _, o := range outcomes {
		b = binary.BigEndian.AppendUint64(b, uint64(o.Import))
		b = binary.BigEndian.AppendUint64(b, uint64(o.Commit))
	}
	return b
}

// RestoreCount returns the step that fails unless the shard has exactly so many rows.
func RestoreCount(rows uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{restoreCount}, rows)
}

// EncodeRestore makes the command that applies a restore step. It needs cluster version 2.
func EncodeRestore(term, epoch uint64, step []byte) []byte {
	return commandOf(cmdRestore, term, epoch, step)
}

// ParseExported validates the key of an exported version, and returns its slot and its import id
// or commit timestamp.
func ParseExported(key []byte) (slot graph.Slot, version graph.Timestamp, ok bool) {
	row, version := splitVersion(key)
	if version == 0 || !versioned(key[0]) || !bytes.HasPrefix(key[len(row):], make([]byte, layerLen)) {
		return 0, 0, false
	}
	if slot, ok = ingestSlot(row); ok {
		return slot, version, version.IsImport()
	}
	slot, ok = rowSlot(row)
	return slot, version, ok && version.IsImport() == document.IsRow(key[0])
}

func (a *applier) restore(e *Entry, step []byte, r *Result) error {
	switch {
	case a.st.gc.Safepoint != 0: // a delayed step would bring collected versions back
		r.Err = errorf("Apply", graph.KindConflict, "shard %d is in use", a.st.desc.ID)
	case len(step) > 1 && step[0] == restoreRows:
		if r.Err = rowblock.Each(step[1:], a.checkRestored); r.Err == nil {
			return a.restoreRows(step[1:])
		}
	case len(step)%16 == 1 && step[0] == restoreOutcomes:
		for rest := step[1:]; len(rest) > 0 && r.Err == nil; rest = rest[16:] {
			if err := a.outcome(e, rest[:16], r); err != nil {
				return err
			}
		}
	case len(step) == 9 && step[0] == restoreCount:
		if rows, _ := a.st.total(); uint64(rows) != bigU64(step[1:]) {
			r.Err = errorf("Apply", graph.KindConflict, "shard %d has %d rows, the backup has %d for it",
				a.st.desc.ID, rows, bigU64(step[1:]))
		}
	default:
		r.Err = errorf("Apply", graph.KindInvalid, "restore step of %d bytes is malformed", len(step))
	}
	return nil
}

func (a *applier) checkRestored(key, _ []byte) error {
	if slot, _, ok := ParseExported(key); !ok || !a.st.desc.Slots.Has(slot) {
		return errorf("Apply", graph.KindInvalid, "key %.64x does not belong in shard %d", key,
			a.st.desc.ID)
	}
	return nil
}

func (a *applier) restoreRows(block []byte) error {
	if err := a.commit(); err != nil { // a look-up would miss what is in the batch
		return err
	}
	if a.s.watcher != nil {
		a.s.watcher.Drop()
	}
	a.wrote = true
	a.forgetCatalog()
	stored := true // blocks arrive in order, so every row after the first new one is new
	return rowblock.Each(block, func(key, value []byte) (err error) {
		if stored {
			if _, stored, err = a.find(key); stored || err != nil {
				return err
			}
		}
		row, version := splitVersion(key)
		if !version.IsImport() {
			a.st.gc.Touch(version)
			a.touched = true
		}
		slot, _ := rowSlot(row)
		a.count(slot, key, value, 1)
		return a.batch.Set(key, value, nil)
	})
}
