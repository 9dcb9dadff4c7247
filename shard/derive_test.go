package shard

import (
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/codegraphdb/codegraph/graph"
)

// next applies a command as the next entry.
func next(t *testing.T, s *Shard, encode func(term, epoch uint64) []byte) Result {
	t.Helper()
	index, _ := s.Applied()
	results, err := s.Apply([]Entry{{index + 1, 1, encode(1, s.Descriptor().Epoch)}})
	if err != nil {
		t.Fatal(err)
	}
	return results[0]
}

func frozen(t *testing.T, s *Shard) Source {
	t.Helper()
	r := next(t, s, EncodeFreeze)
	if r.Err != nil {
		t.Fatal(r.Err)
	}
	return Source{s, r.SealIndex}
}

func derived(t *testing.T, fs vfs.FS, dir string, slots SlotRange, sources ...Source) *Shard {
	t.Helper()
	opts := Options{ID: uint64(len(dir)), Epoch: 1, Slots: slots, FS: fs, MemTableSize: 64 << 10}
	if err := Derive(t.Context(), dir, opts, sources...); err != nil {
		t.Fatal(err)
	}
	s, err := Open(dir, opts)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	if err := s.Trim(t.Context()); err != nil {
		t.Fatal(err)
	}
	digest, rows := s.Digest()
	if found, n, err := s.Recount(); err != nil || found != digest || n != rows ||
		n != s.Stats().TotalRows {
		t.Fatalf("%s counts %d rows and stores %d: %v", dir, rows, n, err)
	}
	return s
}

func wantOnlyOwn(t *testing.T, s *Shard) {
	t.Helper()
	v, err := s.View(graph.View{At: 1000})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = v.Close() }()
	for _, name := range modelNames {
		id := graph.IDOf(symbolKey(name))
		found, err := v.Lookup(t.Context(), []graph.VertexID{id}, true)
		if err != nil || found[0].Kind != graph.KindNone && !s.Descriptor().Slots.Has(id.Slot()) {
			t.Fatalf("%v has %v: %v", s.Descriptor(), found, err)
		}
	}
}

// TestSplitAndMergeMatchModel splits a history, collects one half further than the other, and
// merges the halves again.
func TestSplitAndMergeMatchModel(t *testing.T) {
	uneven := 0
	for seed := range uint64(40) {
		r, fs := rand.New(rand.NewPCG(seed, 9)), vfs.NewMem()
		h, parent := newHistory(t, r, 14), openMem(t, fs)
		feed(t, parent, r, h.entries)
		cut, _ := parent.Median()
		source := frozen(t, parent)
		halves := []*Shard{derived(t, fs, "low", SlotRange{Hi: uint16(cut) - 1}, source),
			derived(t, fs, "high", SlotRange{Lo: uint16(cut), Hi: graph.Slots - 1}, source)}
		for _, half := range halves { // the other half's rows are hidden from point reads too
			if _, err := half.Flush(); err != nil {
				t.Fatal(err)
			}
			wantOnlyOwn(t, half)
		}
		low, _ := halves[0].Digest()
		high, _ := halves[1].Digest()
		if whole, _ := parent.Digest(); low.Add(high) != whole {
			t.Fatalf("seed %d: the halves do not add up to their source", seed)
		}
		if err := parent.Close(); err != nil {
			t.Fatal(err)
		}

		h.safe = max(h.safe, 200) + graph.Timestamp(r.IntN(8)*20)
		next(t, halves[r.IntN(2)], func(term, epoch uint64) []byte {
			return EncodeGC(term, epoch, GC{Safepoint: h.safe, MaxRows: 1 << 20})
		})
		if halves[0].Stats().Watermark != halves[1].Stats().Watermark {
			uneven++
		}
		merged := derived(t, fs, "merged", allSlots(), frozen(t, halves[0]), frozen(t, halves[1]))
		compareModel(t, merged, h)
		h.safe = 1000
		next(t, merged, func(term, epoch uint64) []byte {
			return EncodeGC(term, epoch, GC{Safepoint: h.safe, MaxRows: 1 << 20})
		})
		compareModel(t, merged, h)
	}
	if uneven < 20 {
		t.Errorf("only %d merges had different watermarks", uneven)
	}
}

func TestFreeze(t *testing.T) {
	fs := vfs.NewMem()
	s := openMem(t, fs)
	write := func(term, epoch uint64) []byte {
		return EncodeWrite(term, epoch, (&graph.Batch{Import: 101, Attempt: 1, Seq: 1, Repo: 1}).Encode())
	}
	source := frozen(t, s)
	if again := frozen(t, s); again != source {
		t.Errorf("frozen at %d, and then at %d", source.Index, again.Index)
	}
	if _, err := s.Flush(); err != nil || s.Close() != nil {
		t.Fatal(err)
	}
	s = openMem(t, fs)
	defer func() { _ = s.Close() }()
	if r := next(t, s, write); !graph.IsKind(r.Err, graph.KindStaleEpoch) {
		t.Errorf("a write to a frozen shard: %v", r.Err)
	}
	next(t, s, EncodeThaw)
	if r := next(t, s, write); r.Err != nil || r.Duplicate {
		t.Errorf("a write after the thaw: %+v", r)
	}
	frozen(t, s)
	err := Derive(t.Context(), "late", Options{ID: 2, Slots: allSlots(), FS: fs},
		Source{s, source.Index})
	if !graph.IsKind(err, graph.KindConflict) {
		t.Errorf("deriving from an earlier freeze: %v", err)
	}
}
