package shard

import (
	"github.com/codegraphdb/codegraph/graph"
)

// ImportRecord is what a replica knows of an import at or above its watermark.
type ImportRecord struct {
	Sealed  bool
	Decided bool
	Commit  graph.Timestamp // zero if it is undecided or aborted
}

// ImportRecords returns the replica's imports by id.
func (s *Shard) ImportRecords() map[graph.Timestamp]ImportRecord {
	s.apply.Lock()
	defer s.apply.Unlock()
	records := make(map[graph.Timestamp]ImportRecord, len(s.st.imports))
	for id, im := range s.st.imports {
		records[id] = ImportRecord{im.sealed != 0, im.decided != 0, im.commit}
	}
	return records
}

// EachTxn calls yield for every transaction record that was stored when the view was opened.
func (v *View) EachTxn(yield func(graph.TxnID, *graph.TxnRecord) error) error {
	it := v.rows.it
	for ok := it.SeekGE([]byte{graph.RowTxn}); ok && it.Key()[0] == graph.RowTxn; ok = it.Next() {
		if len(it.Key()) != 2+txnLen { // a staged row
			continue
		}
		value, err := v.rows.value()
		if err != nil {
			return err
		}
		record, err := graph.DecodeTxnRecord(value)
		if err == nil {
			err = yield(graph.TxnID(it.Key()[2:]), record)
		}
		if err != nil {
			return err
		}
	}
	return v.rows.err()
}
