//go:build !purego

package kernel

import "golang.org/x/sys/cpu"

func accelerated() []Set {
	var sets []Set
	if cpu.X86.HasAVX2 && cpu.X86.HasAVX512F && cpu.X86.HasAVX512BW && cpu.X86.HasAVX512VNNI {
		sets = append(sets,
			Set{"avx512", dotsAVX512, scanAVX512, aboveAVX512, rotateAVX512, quantizeAVX512})
	}
	if cpu.X86.HasAVX2 {
		sets = append(sets, Set{"avx2", dotsAVX2, scanAVX2, aboveAVX2, rotateAVX2, quantizeAVX2})
	}
	return sets
}

//go:noescape
func dotsAVX2(out []int32, query, codes []int8, rows []uint32)

//go:noescape
func scanAVX2(out []int16, table, blocks []byte)

//go:noescape
func aboveAVX2(out []uint64, values []int16, bound int16)

//go:noescape
func rotateAVX2(v, flips []int32)

//go:noescape
func quantizeAVX2(out []int8, v []float32, peak float32)

//go:noescape
func dotsAVX512(out []int32, query, codes []int8, rows []uint32)

//go:noescape
func scanAVX512(out []int16, table, blocks []byte)

//go:noescape
func aboveAVX512(out []uint64, values []int16, bound int16)

//go:noescape
func rotateAVX512(v, flips []int32)

//go:noescape
func quantizeAVX512(out []int8, v []float32, peak float32)
