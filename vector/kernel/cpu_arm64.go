//go:build !purego

package kernel

// accelerated needs no feature test: the kernels use only ARMv8.0 instructions.
func accelerated() []Set {
	return []Set{{"neon", dotsNEON, scanNEON, aboveNEON, rotateNEON, quantizeNEON}}
}

//go:noescape
func dotsNEON(out []int32, query, codes []int8, rows []uint32)

//go:noescape
func scanNEON(out []int16, table, blocks []byte)

//go:noescape
func aboveNEON(out []uint64, values []int16, bound int16)

//go:noescape
func rotateNEON(v, flips []int32)

//go:noescape
func quantizeNEON(out []int8, v []float32, peak float32)
