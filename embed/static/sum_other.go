//go:build !amd64 || purego

package static

func addRow(s *sums, row *[Dim / 2]byte, weight uint64) { addRowGo(s, row, weight) }
