package main

import (
	"context"
	"fmt"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// limitMemory holds the process to a limit until ctx ends. Go's own limit does not count Pebble's
// cache and memtables, which lie outside of its heap: so it is lowered by what these take.
func limitMemory(ctx context.Context, limit int64) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		debug.SetMemoryLimit(heapLimit(limit, outsideOfHeap()))
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// heapLimit leaves the heap what topology and queries may hold, half of the limit, and some room:
// below that the collector would run all the time and free nothing.
func heapLimit(limit, outside int64) int64 { return max(limit-max(outside, 0), limit/8*5) }

// outsideOfHeap returns the resident bytes that Go does not know of; 0 where the system does not
// tell.
func outsideOfHeap() int64 {
	var size, resident, shared int64 // pages
	statm, _ := os.ReadFile("/proc/self/statm")
	if _, err := fmt.Sscan(string(statm), &size, &resident, &shared); err != nil {
		return 0
	}
	known := []metrics.Sample{{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(known)
	return (resident-shared)*int64(os.Getpagesize()) -
		int64(known[0].Value.Uint64()-known[1].Value.Uint64())
}
