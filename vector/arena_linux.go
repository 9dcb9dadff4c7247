package vector

import (
	"fmt"
	"runtime"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

const (
	hugePage = 2 << 20
	// collectEvery is the least number of bytes mapped between two forced collections.
	collectEvery = 256 << 20
)

var mappedBytes, mappedSinceCollection atomic.Int64

// newArena returns size bytes that live as long as owner. Large arenas use huge pages.
func newArena[T any](owner *T, size int) (arena, error) {
	if size < hugePage {
		return heapArena(size), nil
	}
	mapping, err := unix.Mmap(-1, 0, size+hugePage, unix.PROT_READ|unix.PROT_WRITE,
		unix.MAP_PRIVATE|unix.MAP_ANON)
	if err != nil {
		return nil, fmt.Errorf("allocate %d bytes for the vector index: %w", size, err)
	}
	memory := alignTo(mapping, hugePage)[:size]
	// The tail keeps small pages so that no more than size is resident. The advice is optional.
	_ = unix.Madvise(memory[:size&^(hugePage-1)], unix.MADV_HUGEPAGE)
	runtime.AddCleanup(owner, func(mapping []byte) {
		if unix.Munmap(mapping) == nil {
			mappedBytes.Add(-int64(size))
		}
	}, mapping)
	paceCollector(int64(size))
	return memory, nil
}

// paceCollector starts a collection now and then. The runtime does not count mapped memory, so
// dropped segments would otherwise pile up while the heap is quiet.
func paceCollector(size int64) {
	total := mappedBytes.Add(size)
	if mappedSinceCollection.Add(size) >= max(collectEvery, total/4) {
		mappedSinceCollection.Store(0)
		go runtime.GC()
	}
}
