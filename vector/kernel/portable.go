package kernel

import "math"

// Portable returns the pure Go kernels.
func Portable() Set {
	return Set{"go", dotsGo, scanGo, aboveGo, rotateGo, quantizeGo}
}

func dotsGo(out []int32, query, codes []int8, rows []uint32) {
	for i, row := range rows {
		code := codes[int(row)*len(query):][:len(query)]
		var sum int32
		for j, q := range query {
			sum += int32(q) * int32(code[j])
		}
		out[i] = sum
	}
}

func scanGo(out []int16, table, blocks []byte) {
	for ; len(out) > 0; out = out[BlockRows:] {
		var sums [BlockRows]int16
		for t := table; len(t) > 0; t, blocks = t[64:], blocks[2*BlockRows:] {
			entries, codes := (*[64]byte)(t), (*[2 * BlockRows]byte)(blocks)
			for lane := range sums {
				a, b := int(codes[lane]), int(codes[BlockRows+lane])
				sums[lane] += int16(entries[a&15] + entries[16+a>>4] + entries[32+b&15] + entries[48+b>>4])
			}
		}
		for row := range sums {
			out[row] = sums[Lane(row)]
		}
	}
}

func aboveGo(out []uint64, values []int16, bound int16) {
	for i := range out {
		var word uint64
		for _, v := range values[64*i:][:64] {
			word = word>>1 | uint64(int64(bound)-int64(v))&(1<<63)
		}
		out[i] = word
	}
}

func rotateGo(v, flips []int32) {
	for i, flip := range flips[:len(v)] {
		v[i] = (v[i] ^ flip) - flip
	}
	for step := 1; step < len(v); step *= 2 {
		for start := 0; start < len(v); start += 2 * step {
			for i := start; i < start+step; i++ {
				v[i], v[i+step] = v[i]+v[i+step], v[i]-v[i+step]
			}
		}
	}
}

// quantizeGo divides first because 127/peak overflows for tiny peaks. There is no addition for a
// compiler to fuse with the multiplication.
func quantizeGo(out []int8, v []float32, peak float32) {
	for i, x := range v {
		out[i] = int8(math.RoundToEven(float64(float32(float32(x/peak) * 127))))
	}
}
