//go:build purego || !(amd64 || arm64)

package kernel

import "unsafe"

func accelerated() []Set { return nil }

// Prefetch does nothing without assembly.
func Prefetch(unsafe.Pointer, int, []uint32) {}
