package kernel

import (
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
)

// selfCheck compares a tier with the portable kernels on seeded input. dim is a multiple of Align.
func selfCheck(set Set, dim int, seed uint64) error {
	const rowCount, scanned = 19, 2 * BlockRows
	r := rand.New(rand.NewPCG(seed, 0))
	codes := random[int8](r, rowCount*dim, -127, 127)
	rows := random[uint32](r, rowCount, 0, rowCount-1)
	table := random[byte](r, 4*dim, 0, MaxEntry)
	blocks := random[byte](r, scanned*dim/8, 0, 255)
	values := random[int16](r, scanned, -4, 4)
	wide := random[int32](r, 1<<bits.Len(uint(dim-1)), -1<<18, 1<<18)
	flips := random[int32](r, len(wide), -1, 0)
	floats := random[float32](r, dim, -508, 508) // quarter steps, which include rounding ties

	var failed string
	switch {
	case differs(set, rowCount, func(s Set, out []int32) { s.Dots(out, codes[:dim], codes, rows) }):
		failed = "Dots"
	case differs(set, scanned, func(s Set, out []int16) { s.Scan(out, table, blocks) }):
		failed = "Scan"
	case differs(set, scanned/64, func(s Set, out []uint64) { s.Above(out, values, 1) }):
		failed = "Above"
	case differs(set, len(wide), func(s Set, out []int32) { copy(out, wide); s.Rotate(out, flips) }):
		failed = "Rotate"
	case differs(set, dim, func(s Set, out []int8) { s.Quantize(out, floats, 508) }):
		failed = "Quantize"
	default:
		return nil
	}
	return fmt.Errorf("SIMD tier %q failed its self-check: %s differs from Go", set.Name, failed)
}

// differs compares n results and the memory behind them, which a kernel must leave alone.
func differs[T comparable](set Set, n int, run func(Set, []T)) bool {
	got, want := make([]T, n+Align), make([]T, n+Align)
	run(set, got[:n])
	run(Portable(), want[:n])
	return !slices.Equal(got, want)
}

func random[T int8 | byte | int16 | int32 | uint32 | float32](r *rand.Rand, n, low, high int) []T {
	out := make([]T, n)
	for i := range out {
		out[i] = T(low + r.IntN(high-low+1))
	}
	return out
}
