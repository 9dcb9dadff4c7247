package vector

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
)

// scatter divides the records among parts at random and mixes in runs of disallowed decoys.
func (s source) scatter(records, decoys []record) []Part {
	var parts []Part
	for order := s.Perm(len(records)); len(order) > 0; {
		size := min(len(order), s.IntN(1<<s.IntN(12)))
		var rows []record
		allow := NewBitmap(size * (1 + len(decoys)))
		for _, i := range order[:size] {
			if s.IntN(200) == 0 {
				rows = append(rows, decoys[s.IntN(len(decoys)):]...)
			}
			allow.Set(len(rows))
			rows = append(rows, records[i])
		}
		if len(rows) == size {
			allow = nil
		}
		parts, order = append(parts, Part{Segment: s.segment(rows), Allow: allow}), order[size:]
	}
	return parts
}

func TestResultIsIndependentOfLayout(t *testing.T) {
	approximate := 0
	for seed := range 24 {
		s := newSource(shape{dim: []int{2, 40, 128, 256}[seed%4], cluster: seed % 3}, uint64(seed))
		records, decoys := s.awkwardRecords(1+s.IntN(3000)), s.records(200)
		whole, scattered := []Part{{Segment: s.segment(records)}}, s.scatter(records, decoys)
		for _, decoy := range decoys[170:] {
			q := must(NewQuery(decoy.codes))
			o := Options{K: 1 + s.IntN(100), Effort: []int{0, 1, 30}[s.IntN(3)]}
			want := results(t, q, whole, o)
			if got := results(t, q, scattered, o); !slices.Equal(got, want) {
				t.Fatalf("seed %d, %+v: got %v, want %v", seed, o, got, want)
			}
			if !slices.Equal(want, results(t, q, whole, Options{K: o.K, Exact: true})) {
				approximate++
			}
		}
	}
	if approximate < 100 {
		t.Errorf("only %d results were approximate; exact ones agree trivially", approximate)
	}
}

func TestExactMatchesSorting(t *testing.T) {
	s := newSource(shape{dim: 70}, 1)
	for _, rows := range []int{0, 1, 63, 64, 65, 1000} {
		segment := s.segment(s.awkwardRecords(rows))
		oversized := slices.Repeat(Bitmap{math.MaxUint64}, 20)
		for _, q := range []*Query{s.query(), must(NewQuery(make([]int8, s.dim)))} {
			var want []result
			for row := range rows {
				want = append(want, result{segment.Key(row), segment.Score(q, row)})
			}
			slices.SortFunc(want, func(a, b result) int {
				return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(a.key, b.key))
			})
			for _, o := range []Options{
				{K: 1, Exact: true}, {K: 64, Exact: true}, {K: math.MaxInt}, {K: 5, Effort: math.MaxInt},
			} {
				got := results(t, q, []Part{{Segment: segment, Allow: oversized}}, o)
				if !slices.Equal(got, want[:min(o.K, rows)]) {
					t.Errorf("%d rows, %+v: got %v", rows, o, got)
				}
			}
		}
	}
}

func TestConcurrentSearchesShareAQuery(t *testing.T) {
	s := newSource(shape{dim: 32}, 1)
	linked, q := s.segment(s.records(300)), s.query()
	parts := []Part{
		{Segment: linked, Graph: must(linked.BuildGraph(t.Context()))},
		{Segment: s.segment(s.records(1000))},
	}
	want := must(Search(q, parts, Options{K: 20}))
	var group sync.WaitGroup
	for range 8 {
		group.Go(func() {
			for range 20 {
				if got := must(Search(q, parts, Options{K: 20})); !slices.Equal(got, want) {
					t.Errorf("got %v, want %v", got, want)
				}
			}
		})
	}
	group.Wait()
}

func TestSearchAllocatesOnlyItsResult(t *testing.T) {
	s := newSource(shape{dim: 64}, 1)
	parts, q, scratch := []Part{{Segment: s.segment(s.records(2000))}}, s.query(), new(searcher)
	search := func() { scratch.search(q, parts, Options{K: 50, Effort: DefaultEffort}) }
	if got := testing.AllocsPerRun(10, search); got != 1 {
		t.Errorf("got %v allocations, want 1", got)
	}
}

func errorOf[T any](_ T, err error) error { return err }

func TestInvalidInput(t *testing.T) {
	s := newSource(shape{dim: 4}, 1)
	segment, q, one := s.segment(s.records(65)), s.query(), Options{K: 1}
	foreign := must(s.segment(s.records(65)).BuildGraph(t.Context()))
	short := must(NewQuery([]int8{1}))
	for want, err := range map[string]error{
		"has 0 dimensions":    errorOf(Quantize(nil)),
		"has 4097 dimensions": errorOf(Quantize(make([]float32, MaxDim+1))),
		"component 1 is NaN":  errorOf(Quantize([]float32{1, float32(math.NaN())})),
		"component 0 is -Inf": errorOf(Quantize([]float32{float32(math.Inf(-1))})),
		"want 1 to 4096":      errorOf(NewQuery(nil)),
		"has -1 dimensions":   errorOf(NewSegment(-1, nil, nil)),
		"want 1 rows of 2":    errorOf(NewSegment(2, []uint64{1}, []int8{1})),
		"no query":            errorOf(Search(nil, nil, one)),
		"k is 0":              errorOf(Search(q, nil, Options{})),
		"effort is -1":        errorOf(Search(q, nil, Options{K: 1, Effort: -1})),
		"no segment":          errorOf(Search(q, []Part{{}}, one)),
		"the index has 4":     errorOf(Search(short, []Part{{Segment: segment}}, one)),
		"covers 64 of 65":     errorOf(Search(q, []Part{{segment, NewBitmap(64), nil}}, one)),
		"another segment":     errorOf(Search(q, []Part{{segment, nil, foreign}}, one)),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got error %v, want %q", err, want)
		}
	}
}
