package vector

import (
	"fmt"
	"math"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

// MaxDim is the largest number of dimensions.
const MaxDim = 4096

// Quantize scales v so that its largest magnitude is 127 and rounds half to even. The result is a
// durable format. It needs no scale because cosine similarity ignores length. A zero vector gives
// zeros, which score 0 against everything.
func Quantize(v []float32) ([]int8, error) {
	if err := checkDim(len(v)); err != nil {
		return nil, err
	}
	const signBit, infinity = 1 << 31, 0x7f800000
	var peakBits uint32 // magnitudes order like their bit patterns
	for i, x := range v {
		magnitude := math.Float32bits(x) &^ signBit
		if magnitude >= infinity {
			return nil, fmt.Errorf("vector component %d is %v, want a finite number", i, x)
		}
		peakBits = max(peakBits, magnitude)
	}
	codes := make([]int8, len(v))
	if peakBits != 0 {
		peak, aligned := math.Float32frombits(peakBits), len(v)&^(kernel.Align-1)
		kernels.Quantize(codes[:aligned], v[:aligned], peak)
		kernel.Portable().Quantize(codes[aligned:], v[aligned:], peak)
	}
	return codes, nil
}

func checkDim(dim int) error {
	if dim < 1 || dim > MaxDim {
		return fmt.Errorf("vector has %d dimensions, want 1 to %d", dim, MaxDim)
	}
	return nil
}
