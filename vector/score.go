package vector

import "math"

// ScoreOne is the score of two vectors with the same direction: a score is cosine * ScoreOne.
const ScoreOne = 1 << 20

// loadCodes copies src to dst and returns 2^40 divided by its length, or 0 for a zero vector.
// Quantize never produces -128; it is read as -127 so that kernels can negate any code.
func loadCodes(dst, src []int8) (inverseNorm int64) {
	var squares int64
	dst = dst[:len(src)]
	for i, c := range src {
		c = max(c, -127)
		dst[i] = c
		squares += int64(c) * int64(c)
	}
	if squares == 0 {
		return 0
	}
	// IEEE 754 fixes the result of a square root and of a division on every architecture.
	return int64((1 << 40) / math.Sqrt(float64(squares)))
}

// cosine turns a dot product into a score. By Cauchy-Schwarz the product stays near 2^62.
func cosine(dot int32, rowInverse, queryInverse int64) int32 {
	return int32(((int64(dot)*rowInverse>>18)*queryInverse + 1<<41) >> 42)
}

func sqrt(x int64) int64 { return int64(math.Sqrt(float64(x))) }
