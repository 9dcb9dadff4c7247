package vector

import (
	"math"
	"slices"
	"testing"
)

func TestQuantizeFormat(t *testing.T) {
	eachTier(t, func(t *testing.T) {
		for v, want := range map[[5]float32][]int8{
			{}:                            {0, 0, 0, 0, 0},
			{1, -1, 0.5, -0.25, 0.001}:    {127, -127, 64, -32, 0},
			{-254, 1, 3, 5, -5}:           {-127, 0, 2, 2, -2},
			{math.MaxFloat32, 1}:          {127, 0, 0, 0, 0},
			{math.SmallestNonzeroFloat32}: {127, 0, 0, 0, 0},
		} {
			got := must(Quantize(slices.Repeat(v[:], 15))) // a kernel call and a tail
			if !slices.Equal(got, slices.Repeat(want, 15)) {
				t.Errorf("%v: got %v, want %v", v, got, want)
			}
		}
	})
}

func TestScoreIsTheCosine(t *testing.T) {
	dot := func(a, b []int8) (sum float64) {
		for i := range a {
			sum += float64(max(a[i], -127)) * float64(max(b[i], -127))
		}
		return sum
	}
	eachTier(t, func(t *testing.T) {
		for _, dim := range []int{1, 63, 65, 256, MaxDim} {
			s := newSource(shape{dim: dim}, 1)
			records := append(s.records(3), record{codes: append(make([]int8, dim-1), 1)})
			for _, code := range []int8{-128, 0, 127} {
				records = append(records, record{codes: slices.Repeat([]int8{code}, dim)})
			}
			segment := s.segment(records)
			for i, a := range records {
				q := must(NewQuery(a.codes))
				for j, b := range records {
					norms := max(1, math.Sqrt(dot(a.codes, a.codes)*dot(b.codes, b.codes)))
					got, want := segment.Score(q, j), ScoreOne*dot(a.codes, b.codes)/norms
					if math.Abs(float64(got)-want) > 0.8 {
						t.Errorf("dim %d, rows %d and %d: got %d, want %.1f", dim, i, j, got, want)
					}
				}
			}
		}
	})
}

func TestSegmentSharesNoMemory(t *testing.T) {
	keys, codes := []uint64{7}, []int8{1, 2}
	segment := must(NewSegment(2, keys, codes))
	keys[0], codes[0], segment.Row(0)[1] = 0, 0, 0
	if segment.Key(0) != 7 || !slices.Equal(segment.Row(0), []int8{1, 2}) {
		t.Errorf("got key %d, row %v", segment.Key(0), segment.Row(0))
	}
}

func TestBitmap(t *testing.T) {
	b := NewBitmap(65)
	b.Set(0)
	b.Set(63)
	b.Set(64)
	b.Clear(63)
	if b.Count() != 2 || !b.Has(0) || !b.Has(64) || b.Has(63) || b.Has(128) || b.Has(-1) {
		t.Errorf("got %x", b)
	}
}
