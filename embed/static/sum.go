package static

import "encoding/binary"

// sums holds one 16-bit sum per dimension: sums[j][i] has dimensions 16i+j, +4, +8 and +12.
type sums [4][Dim / 16]uint64

// addRowGo adds weight times a row's nibbles to s, four at a time.
func addRowGo(s *sums, row *[Dim / 2]byte, weight uint64) {
	const nibbles = 0x000f000f000f000f
	for i := range Dim / 16 {
		x := binary.LittleEndian.Uint64(row[8*i:])
		s[0][i] += x & nibbles * weight
		s[1][i] += x >> 4 & nibbles * weight
		s[2][i] += x >> 8 & nibbles * weight
		s[3][i] += x >> 12 & nibbles * weight
	}
}
