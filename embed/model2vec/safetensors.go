package model2vec

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
)

const (
	maxHeaderBytes = 1 << 20
	maxValue       = 1e12 // keeps weighted sums finite
)

// safetensors is a file of a 64-bit header length, a JSON header and the tensors' bytes.
type safetensors struct {
	tensors map[string]tensor
	data    []byte
}

type tensor struct {
	Dtype   string
	Shape   []int
	Offsets [2]int `json:"data_offsets"`
}

func parseSafetensors(data []byte) (*safetensors, error) {
	if len(data) < 8 || binary.LittleEndian.Uint64(data) > uint64(min(len(data)-8, maxHeaderBytes)) {
		return nil, errors.New("not a safetensors file (truncated, or a Git LFS pointer?)")
	}
	end := 8 + binary.LittleEndian.Uint64(data)
	f := &safetensors{data: data[end:]}
	if err := json.Unmarshal(data[8:end], &f.tensors); err != nil {
		return nil, fmt.Errorf("invalid header: %w", err)
	}
	return f, nil
}

// read returns the values of a non-empty tensor of the given rank, or nil if it is absent.
func (f *safetensors) read(name string, rank int) ([]float32, error) {
	t, ok := f.tensors[name]
	if !ok {
		return nil, nil
	}
	width, decode := decoder(t.Dtype)
	if decode == nil {
		return nil, fmt.Errorf("%w type %.20q of tensor %q", ErrUnsupported, t.Dtype, name)
	}
	size, start, end := width, t.Offsets[0], t.Offsets[1]
	for _, n := range t.Shape {
		if n <= 0 || n > len(f.data)/size {
			return nil, fmt.Errorf("tensor %q is empty or larger than the file", name)
		}
		size *= n
	}
	if len(t.Shape) != rank || start < 0 || start > end || end > len(f.data) || end-start != size {
		return nil, fmt.Errorf("tensor %q has a wrong shape or wrong offsets", name)
	}
	values := make([]float32, size/width)
	for i := range values {
		x := decode(f.data[start+i*width:])
		if math.IsNaN(x) || math.Abs(x) > maxValue {
			return nil, fmt.Errorf("tensor %q contains %v", name, x)
		}
		values[i] = float32(x)
	}
	return values, nil
}

func decoder(dtype string) (width int, decode func([]byte) float64) {
	le := binary.LittleEndian
	switch dtype {
	case "F64":
		return 8, func(b []byte) float64 { return math.Float64frombits(le.Uint64(b)) }
	case "F32":
		return 4, func(b []byte) float64 { return float64(math.Float32frombits(le.Uint32(b))) }
	case "F16":
		return 2, func(b []byte) float64 { return float16(le.Uint16(b)) }
	case "I64":
		return 8, func(b []byte) float64 { return float64(int64(le.Uint64(b))) }
	case "I32":
		return 4, func(b []byte) float64 { return float64(int32(le.Uint32(b))) }
	case "I8":
		return 1, func(b []byte) float64 { return float64(int8(b[0])) }
	}
	return 0, nil
}

// float16 decodes an IEEE half-precision number. Infinities become NaN.
func float16(h uint16) float64 {
	if h&0x7c00 == 0x7c00 {
		return math.NaN()
	}
	// Move the bits into a float32, then correct the exponent's bias.
	return float64(math.Float32frombits(uint32(h&0x8000)<<16|uint32(h&0x7fff)<<13)) * 0x1p112
}
