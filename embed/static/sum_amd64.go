//go:build !purego

package static

import "golang.org/x/sys/cpu"

func addRow(s *sums, row *[Dim / 2]byte, weight uint64) {
	if cpu.X86.HasAVX2 {
		addRowAVX2(s, row, weight)
	} else {
		addRowGo(s, row, weight)
	}
}

//go:noescape
func addRowAVX2(s *sums, row *[Dim / 2]byte, weight uint64)
