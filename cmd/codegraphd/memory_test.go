package main

import (
	"syscall"
	"testing"
)

func TestMemoryOutsideOfTheHeapCounts(t *testing.T) {
	const limit, taken = 8 << 30, 256 << 20
	before := heapLimit(limit, outsideOfHeap())
	b, err := syscall.Mmap(-1, 0, taken, syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(b)
	clear(b)
	if now := heapLimit(limit, outsideOfHeap()); now > before-taken/2 {
		t.Errorf("the heap may have %d bytes, and %d before %d were taken", now, before, taken)
	}
	if got := heapLimit(limit, 2*limit); got < limit/2 {
		t.Errorf("only %d bytes are left for the heap", got)
	}
}
