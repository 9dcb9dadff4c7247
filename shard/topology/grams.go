package topology

// The names of a block are searched in strips. Those of a strip have some 200 different runs of
// three bytes, so one run in five that it lacks seems to be there, and hardly any word.
const (
	strips    = 16
	stripSize = blockSize / strips
	grams     = 1 << 10
)

// gramSet tells, for the hash of each run of three bytes, which strips have such a run.
type gramSet [grams]uint16

// add takes in the text of a strip.
func (s *gramSet) add(strip int, text string) {
	for i := range max(0, len(text)-2) {
		s[gram(text[i:])] |= 1 << strip
	}
}

func gram(text string) uint32 {
	const odd = 0x9E3779B1 // spreads the bits (Knuth, The Art of Computer Programming 3, 6.4)
	return (uint32(text[0]) | uint32(text[1])<<8 | uint32(text[2])<<16) * odd / (1 << 32 / grams)
}
