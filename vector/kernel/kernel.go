package kernel

const (
	// Align is the number that vector lengths are padded to a multiple of.
	Align = 64
	// BlockRows is the number of rows whose 1-bit codes are interleaved in one block.
	BlockRows = 64
	// MaxEntry is the largest look-up table entry: eight of them add up within a byte.
	MaxEntry = 31
)

// Set is the kernels of one tier.
type Set struct {
	// Name is "avx512", "avx2", "neon" or "go".
	Name string

	// Dots sets out[i] to the dot product of query and row rows[i] of codes. Rows are len(query)
	// long, a positive multiple of Align. No value may be -128.
	Dots func(out []int32, query, codes []int8, rows []uint32)

	// Scan sets out[r] to the sum of the table entries selected by the 1-bit code of row r. Code
	// byte j selects table[32*j+low nibble] and table[32*j+16+high nibble], and is stored at
	// offset BlockRows*j+Lane(r) of its block. len(out) is a multiple of BlockRows and len(table)
	// a positive multiple of 128.
	Scan func(out []int16, table, blocks []byte)

	// Above sets bit i of out to values[i] > bound, for 64*len(out) values.
	Above func(out []uint64, values []int16, bound int16)

	// Rotate negates v[i] where flips[i] is -1 (the others are 0), then applies the unnormalized
	// Walsh-Hadamard transform. len(v) is a power of two, at least Align.
	Rotate func(v, flips []int32)

	// Quantize sets out[i] to v[i]/peak*127, rounded half to even. len(v) is a multiple of Align
	// (any length for the Go tier); peak is positive, finite and no less than any magnitude in v.
	Quantize func(out []int8, v []float32, peak float32)
}

// Lane returns the position of a row within its block. The first 32 rows take the even bytes and
// the others the odd bytes, so that splitting 16-bit lanes yields sums in row order.
func Lane(row int) int { return row&31<<1 | row>>5&1 }
