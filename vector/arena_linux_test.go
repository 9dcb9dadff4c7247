package vector

import (
	"runtime"
	"testing"
	"time"
	"unsafe"
)

func TestMappedMemoryLivesAsLongAsItsOwner(t *testing.T) {
	await := func(want int64) {
		t.Helper()
		deadline := time.Now().Add(time.Minute)
		for runtime.GC(); mappedBytes.Load() != want; runtime.GC() {
			if time.Now().After(deadline) {
				t.Fatalf("%d bytes are mapped, want %d", mappedBytes.Load(), want)
			}
		}
	}
	s := newSource(shape{dim: MaxDim, sparse: 9}, 1)
	segment := s.segment(s.records(600))
	await(segment.Bytes())
	if address := uintptr(unsafe.Pointer(&segment.signs[0])); address%hugePage != 0 {
		t.Errorf("address %#x is not aligned to a huge page", address)
	}
	hits := must(Search(must(NewQuery(segment.Row(599))), []Part{{Segment: segment}}, Options{K: 1}))
	if hits[0] != (Hit{Row: 599, Score: ScoreOne}) {
		t.Errorf("got %+v", hits)
	}
	await(0)
}
