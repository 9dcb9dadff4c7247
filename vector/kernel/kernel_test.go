package kernel

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func eachTier(t *testing.T, test func(*testing.T, Set)) {
	for _, set := range Supported() {
		t.Run(set.Name, func(t *testing.T) { test(t, set) })
	}
}

func FuzzTiersMatchGo(f *testing.F) {
	for _, lines := range []uint8{0, 1, 2, 3, 5, 11, 23, 63} {
		f.Add(lines, uint64(lines))
	}
	f.Fuzz(func(t *testing.T, lines uint8, seed uint64) {
		for _, set := range Supported() {
			if err := selfCheck(set, Align*(1+int(lines%64)), seed); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestDotsAtTheExtremes(t *testing.T) {
	const dim, peak = 4096, 4096 * 127 * 127
	codes := append(slices.Repeat([]int8{127}, dim), slices.Repeat([]int8{-127}, dim)...)
	rows := []uint32{0, 1, 1, 0, 1, 0, 0, 0, 1}
	eachTier(t, func(t *testing.T, set Set) {
		for query := range uint32(2) {
			for n := range len(rows) + 1 {
				got, want := make([]int32, 16), make([]int32, 16)
				for i, row := range rows[:n] {
					want[i] = peak - 2*peak*int32(row^query)
				}
				set.Dots(got[:n], codes[query*dim:][:dim], codes, rows[:n])
				if !slices.Equal(got, want) {
					t.Errorf("%d rows: got %v, want %v", n, got, want)
				}
			}
		}
	})
}

func TestScanReachesTheLargestSumInEveryLane(t *testing.T) {
	const codeBytes = 512
	table := slices.Repeat([]byte{15: MaxEntry}, 2*codeBytes)
	eachTier(t, func(t *testing.T, set Set) {
		for row := range BlockRows {
			var lanes [BlockRows]byte
			var got, want [BlockRows]int16
			lanes[Lane(row)], want[row] = 0xff, 2*codeBytes*MaxEntry
			if set.Scan(got[:], table, slices.Repeat(lanes[:], codeBytes)); got != want {
				t.Fatalf("row %d: got %v", row, got)
			}
		}
	})
}

func TestAboveIsSignedAndStrict(t *testing.T) {
	values := slices.Repeat([]int16{math.MinInt16, -1, 0, math.MaxInt16}, 16)
	eachTier(t, func(t *testing.T, set Set) {
		for i, nibble := range []uint64{0xe, 0xc, 0x8, 0} {
			var got [1]uint64
			if set.Above(got[:], values, values[i]); got[0] != nibble*0x1111111111111111 {
				t.Errorf("above %d: got %#x", values[i], got[0])
			}
		}
	})
}

func TestRotateMatchesTheHadamardMatrix(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	v, flips := random[int32](r, 128, -127, 127), random[int32](r, 128, -1, 0)
	want := make([]int32, len(v))
	for i := range want {
		for j, x := range v {
			want[i] += x * (1 + 2*flips[j]) * int32(1-bits.OnesCount(uint(i&j))%2*2)
		}
	}
	eachTier(t, func(t *testing.T, set Set) {
		got := slices.Clone(v)
		if set.Rotate(got, flips); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}

func TestQuantizeNearTiesAtEveryScale(t *testing.T) {
	eachTier(t, func(t *testing.T, set Set) {
		for exponent := -149; exponent <= 127; exponent++ {
			peak, v := float32(math.Ldexp(1.37, exponent)), make([]float32, 256)
			for i := range 254 {
				v[i] = float32(float64(peak) * (float64(i) - 126.5) / 127)
			}
			if differs(set, len(v), func(s Set, out []int8) { s.Quantize(out, v, peak) }) {
				t.Errorf("peak %g: differs from Go", peak)
			}
		}
	})
}

func TestChoose(t *testing.T) {
	eachTier(t, func(t *testing.T, set Set) {
		if got, err := Choose(set.Name); err != nil || got.Name != set.Name {
			t.Errorf("got %s, %v", got.Name, err)
		}
	})
	if got, err := Choose(""); err != nil || got.Name != Supported()[0].Name {
		t.Errorf("default: got %s, %v", got.Name, err)
	}
	for name, want := range map[string]string{"sse": "unknown", "neon": "not supported"} {
		got, err := choose(name, []Set{Portable()})
		if got.Name != "go" || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %s, %v", name, got.Name, err)
		}
	}
}

func TestChooseRejectsAFaultyTier(t *testing.T) {
	for name, plant := range map[string]func(*Set){
		"Dots":     func(s *Set) { s.Dots = func([]int32, []int8, []int8, []uint32) {} },
		"Scan":     func(s *Set) { s.Scan = func([]int16, []byte, []byte) {} },
		"Above":    func(s *Set) { s.Above = func(o []uint64, v []int16, b int16) { aboveGo(o, v, -b) } },
		"Rotate":   func(s *Set) { s.Rotate = func([]int32, []int32) {} },
		"Quantize": func(s *Set) { s.Quantize = func([]int8, []float32, float32) {} },
	} {
		sets := []Set{Portable(), Portable()}
		sets[0].Name = "avx512"
		plant(&sets[0])
		if got, err := choose("", sets); err != nil || got.Name != "go" {
			t.Errorf("faulty %s: chose %s, %v", name, got.Name, err)
		}
		if _, err := choose("avx512", sets); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("faulty %s, forced: got %v", name, err)
		}
	}
}
