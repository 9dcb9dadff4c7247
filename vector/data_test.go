package vector

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

// eachTier runs a test with each tier forced, so tests of this package must not be parallel.
func eachTier(t *testing.T, test func(*testing.T)) {
	defer func(chosen kernel.Set) { kernels = chosen }(kernels)
	for _, kernels = range kernel.Supported() {
		t.Run(Tier(), test)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// shape describes a distribution. The weights are relative to a noise of weight 1.
type shape struct {
	name    string
	dim     int
	cluster int // weight of one of 50 centers
	common  int // weight of a direction shared by all vectors
	outlier int // extra weight of the first three dimensions
	sparse  int // if set, the number of dimensions that are not zero
}

// source draws vectors using integers only, so they are the same on every architecture.
type source struct {
	shape
	*rand.Rand
}

func newSource(s shape, seed uint64) source { return source{s, rand.New(rand.NewPCG(seed, 0))} }

func bell(x uint64) int { return int(x&255+x>>8&255+x>>16&255+x>>24&255) - 510 }

func (s source) codes() []int8 {
	v, center := make([]float32, s.dim), 1+s.Uint64N(50)
	for range s.sparse {
		v[s.IntN(s.dim)] = float32(bell(s.Uint64()))
	}
	for i := uint64(0); s.sparse == 0 && i < uint64(s.dim); i++ {
		x := bell(s.Uint64()) + s.cluster*bell(mix(center<<32|i)) + s.common*bell(mix(1<<50|i))
		if i < 3 {
			x *= 1 + s.outlier
		}
		v[i] = float32(x)
	}
	return must(Quantize(v))
}

func (s source) query() *Query { return must(NewQuery(s.codes())) }

type record struct {
	key   uint64
	codes []int8
}

func (s source) records(n int) []record {
	records := make([]record, n)
	for i := range records {
		records[i] = record{s.Uint64(), s.codes()}
	}
	return records
}

// awkwardRecords includes duplicates, zero vectors and the code -128.
func (s source) awkwardRecords(n int) []record {
	records := s.records(n)
	for i := range records {
		switch s.IntN(20) {
		case 0, 1:
			copy(records[i].codes, records[s.IntN(min(n, 5))].codes)
		case 2:
			clear(records[i].codes)
		case 3:
			records[i].codes[s.IntN(s.dim)] = -128
		}
	}
	return records
}

func (s source) segment(records []record) *Segment {
	keys, codes := make([]uint64, 0, len(records)), make([]int8, 0, len(records)*s.dim)
	for _, r := range records {
		keys, codes = append(keys, r.key), append(codes, r.codes...)
	}
	return must(NewSegment(s.dim, keys, codes))
}

func (s source) filter(rows, percent int) Bitmap {
	allow := NewBitmap(rows)
	for _, row := range s.Perm(rows)[:rows*percent/100] {
		allow.Set(row)
	}
	return allow
}

type result struct {
	key   uint64
	score int32
}

// results searches and checks that every hit is allowed, distinct and correctly scored.
func results(t *testing.T, q *Query, parts []Part, o Options) []result {
	t.Helper()
	var out []result
	hits := must(Search(q, parts, o))
	for i, hit := range hits {
		p := parts[hit.Part]
		if !p.allows(uint32(hit.Row)) || hit.Score != p.Segment.Score(q, hit.Row) ||
			i > 0 && (hit == hits[i-1] || hit.Score > hits[i-1].Score) {
			t.Fatalf("hit %d is disallowed, repeated, out of order or wrongly scored: %+v", i, hit)
		}
		out = append(out, result{p.Segment.Key(hit.Row), hit.Score})
	}
	return out
}

func (s source) checkRecall(t *testing.T, name string, parts ...Part) {
	t.Helper()
	const queries, k = 100, 10
	found := 0
	for range queries {
		q := s.query()
		exact := results(t, q, parts, Options{K: k, Exact: true})
		for _, r := range results(t, q, parts, Options{K: k}) {
			if slices.Contains(exact, r) {
				found++
			}
		}
	}
	recall := float64(found) / (queries * k)
	if t.Logf("%s: recall@10 %.3f", name, recall); recall < 0.99 {
		t.Errorf("%s: recall is below 0.99", name)
	}
}
