package shard

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard/disk"
)

// Stats is what the replica knows of itself, cheaply, as of the last Apply.
type Stats struct {
	Descriptor  Descriptor
	Applied     uint64
	AppliedTerm uint64
	Base        uint64
	Incarnation uint64
	Frozen      uint64 // index of the freeze; zero: the shard takes writes
	Safepoint   graph.Timestamp
	Watermark   graph.Timestamp
	Imports     int // whose state is kept
	Open        int // of these, without an outcome
	// Due is the first safepoint at which a pass of GC would find something that no pass has seen
	// to its end; zero: there is nothing, but for what a pin held that is gone.
	Due       graph.Timestamp
	Rows      map[byte]int64    // physical rows per kind, too many after a split; do not change
	TotalRows int64             // exact, also after a split
	Pins      []graph.Timestamp // below the safepoint, still readable; do not change
	// Pending is how many transactions are prepared here and not resolved, MinPrepare the lowest of
	// their timestamps: commits above it are to come.
	Pending    int
	MinPrepare graph.Timestamp
}

// publish makes a new summary after a change.
func (s *Shard) publish() {
	st := s.st
	sum := &Stats{Descriptor: st.desc, Applied: st.applied.index, AppliedTerm: st.applied.term,
		Base: st.base, Incarnation: st.incarnation, Safepoint: st.gc.Safepoint,
		Watermark: st.gc.Watermark, Imports: len(st.imports), Rows: make(map[byte]int64, 8),
		Pins: st.gc.Pins, Pending: len(st.pending), Due: st.gc.Changed[0], Frozen: st.frozen,
		TotalRows: st.rows}
	for k, n := range st.kinds {
		sum.Rows[k] = n
	}
	for id, i := range st.imports {
		if i.decided == 0 {
			sum.Open++
			continue
		}
		if st.gc.Swept(i.decided, i.commit) {
			continue
		}
		due := i.commit
		if i.aborted() {
			due = id + 1
		}
		if sum.Due == 0 || due < sum.Due {
			sum.Due = due
		}
	}
	for _, p := range st.pending {
		if sum.MinPrepare == 0 || p.Prepare < sum.MinPrepare {
			sum.MinPrepare = p.Prepare
		}
	}
	s.summary.Store(sum)
}

// Stats returns what the replica knows of itself.
func (s *Shard) Stats() Stats { return *s.summary.Load() }

// Metrics are figures of the storage engine.
type Metrics = disk.Metrics

// Metrics returns figures of the storage engine; they are zero when the shard is closed.
func (s *Shard) Metrics() Metrics {
	cur, err := s.current("Metrics")
	if err != nil {
		return Metrics{}
	}
	m := disk.MetricsOf(cur.db)
	if err := cur.release(); err != nil {
		s.opts.Logger.Error("close a store", "err", err)
	}
	return m
}

// Recount reads every row and returns the digest and number that it finds. It is for tests and for
// checks of a replica: after it, Digest must return the same.
func (s *Shard) Recount() (Digest, int64, error) {
	s.apply.Lock()
	defer s.apply.Unlock()
	if s.dead != nil {
		return Digest{}, 0, s.dead
	}
	it, err := s.store.Load().db.NewIter(nil)
	if err != nil {
		return Digest{}, 0, errorf("Recount", graph.KindOther, "%w", err)
	}
	d, rows, err := disk.HashRows(it, func(int) error { return nil })
	if cerr := it.Close(); err == nil {
		err = cerr
	}
	if err != nil {
		err = s.blame("Recount", s.store.Load(), err)
		err = errorf("Recount", graph.KindOf(err), "shard %d: %w", s.opts.ID, err)
	}
	return d, rows, err
}
