package vector

import "unsafe"

const cacheLine = 64

// arena is zeroed, cache-line-aligned memory that is handed out front to back. It may lie outside
// the Go heap, where its slices do not keep it alive: code that uses them must keep the owner
// passed to newArena reachable with runtime.KeepAlive.
type arena []byte

func heapArena(size int) arena { return alignTo(make([]byte, size+cacheLine), cacheLine)[:size] }

func alignTo(b []byte, boundary uintptr) []byte {
	return b[-uintptr(unsafe.Pointer(unsafe.SliceData(b)))&(boundary-1):]
}

// carve takes n values from the front of the arena, which must be aligned for T.
func carve[T int8 | byte | uint32 | int64 | uint64](a *arena, n int) []T {
	if n == 0 {
		return nil
	}
	first := (*T)(unsafe.Pointer(&(*a)[0]))
	*a = (*a)[n*int(unsafe.Sizeof(*first)):]
	return unsafe.Slice(first, n)
}

func roundUp(n, multiple int) int { return (n + multiple - 1) / multiple * multiple }
