package vector

import (
	"math/bits"
	"sync"
)

// codeBits returns the length of a rotated vector and of its 1-bit code. Short vectors are padded
// because the error of an estimate falls with the number of bits.
func codeBits(dim int) int { return max(128, 1<<bits.Len(uint(dim-1))) }

// rotationFlips holds the fixed pseudo-random signs of each round. One round does not spread a
// sparse vector evenly; three behave like a random rotation.
var rotationFlips = sync.OnceValue(func() *[3][MaxDim]int32 {
	var flips [3][MaxDim]int32
	for round := range flips {
		for i := range flips[round] {
			flips[round][i] = -int32(mix(uint64(round*MaxDim+i)) >> 63)
		}
	}
	return &flips
})

// rotate writes the rotated codes to out. The length grows by at most 64 per round, from at most
// 127*64, and so stays below 2^31.
func rotate(out []int32, codes []int8) {
	clear(out[len(codes):])
	for i, c := range codes {
		out[i] = int32(c)
	}
	flips := rotationFlips()
	for round := range flips {
		kernels.Rotate(out, flips[round][:])
	}
}

// mix returns output i of the SplitMix64 generator.
func mix(i uint64) uint64 {
	x := (i + 1) * 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
