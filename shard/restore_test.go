package shard

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/rowblock"
)

func emptyShard(t *testing.T) *Shard {
	s := openMem(t, vfs.NewMem())
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// exportSteps returns the restore commands for the changes in (since, at], in random blocks.
func exportSteps(t *testing.T, s *Shard, r *rand.Rand, since, at graph.Timestamp) (
	commands [][]byte, rows uint64) {
	v, err := s.View(graph.View{At: at})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = v.Close() }()
	var block rowblock.Builder
	flush := func() {
		commands = append(commands, EncodeRestore(1, 0, RestoreRows(block.Bytes())))
		block.Reset()
	}
	commits, err := v.Export(t.Context(), since, func(key, value []byte) error {
		block.Add(key, value)
		if rows++; r.IntN(10) == 0 {
			flush()
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	flush()
	for id, commit := range commits {
		commands = append(commands,
			EncodeRestore(1, 0, RestoreOutcomes([]graph.Outcome{{Import: id, Commit: commit}})))
	}
	return commands, rows
}

// TestRestoreMatchesModel exports a history in two layers, with garbage collection between them,
// and restores it with an interrupted first attempt.
func TestRestoreMatchesModel(t *testing.T) {
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 7))
		h, source, target := newHistory(t, r, 14), emptyShard(t), emptyShard(t)
		feed(t, source, r, h.entries)
		first, last := max(h.safe, 200), graph.Timestamp(1000)
		interrupted, _ := exportSteps(t, source, r, 0, first)
		full, fullRows := exportSteps(t, source, r, 0, first)
		h.safe = first + graph.Timestamp(r.IntN(10)*20)
		h.add(EncodeGC(1, 0, GC{Safepoint: h.safe, Pins: []graph.Timestamp{first}, MaxRows: 1 << 20}))
		feed(t, source, r, h.entries[len(h.entries)-1:])
		changes, changedRows := exportSteps(t, source, r, first, last)

		var log history
		for _, c := range slices.Concat(interrupted[:r.IntN(len(interrupted))], full, changes) {
			log.add(c)
		}
		feed(t, target, r, log.entries)
		compareModel(t, target, h)
		for extra := range uint64(2) {
			log.add(EncodeRestore(1, 0, RestoreCount(fullRows+changedRows+extra)))
			results, err := target.Apply(log.entries[len(log.entries)-1:])
			if err != nil || (results[0].Err == nil) != (extra == 0) {
				t.Fatalf("seed %d: count with %d extra rows: %v, %v", seed, extra, results, err)
			}
		}
		log.add(EncodeGC(1, 0, GC{Safepoint: h.safe, MaxRows: 1 << 20}))
		for _, delayed := range full {
			log.add(delayed)
		}
		feed(t, target, r, log.entries)
		compareModel(t, target, h)
	}
}

func FuzzRestoreStep(f *testing.F) {
	for _, key := range [][]byte{appendVersion(keyApplied, 2), appendVersion([]byte("X"), 3), {'N'}} {
		var block rowblock.Builder
		block.Add(key, []byte{1})
		f.Add(RestoreRows(block.Bytes()))
	}
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, step []byte) {
		s := emptyShard(t)
		results, err := s.Apply([]Entry{{1, 1, EncodeRestore(1, 0, step)}})
		if err != nil {
			t.Fatalf("the replica stopped: %v", err)
		}
		if _, rows, err := s.Recount(); err != nil || results[0].Err != nil && rows != 0 {
			t.Fatalf("a refused step left %d rows: %v", rows, err)
		}
	})
}
