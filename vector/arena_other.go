//go:build !linux

package vector

func newArena[T any](_ *T, size int) (arena, error) { return heapArena(size), nil }
