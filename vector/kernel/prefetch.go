//go:build !purego && (amd64 || arm64)

package kernel

import "unsafe"

// Prefetch starts loading the cache line at base+size*i for every i in indexes.
//
//go:noescape
func Prefetch(base unsafe.Pointer, size int, indexes []uint32)
