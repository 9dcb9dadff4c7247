package main

import (
	"math"
	"math/rand/v2"
	"slices"
)

// k is the number of hits per query.
const k = 10

// dataset holds unit vectors.
type dataset struct {
	rows, queries [][]float32
	truth         [][]int // per query, the k nearest rows by float32 brute force, best first
}

// resized returns a set of n rows. Each row beyond the real ones is a random real row plus half of
// another, which keeps the distribution that the queries were written for.
func (d dataset) resized(n int) dataset {
	r, rows := rand.New(rand.NewPCG(2, 0)), slices.Clone(d.rows[:min(n, len(d.rows))])
	for len(rows) < n {
		blend := slices.Clone(d.rows[r.IntN(len(d.rows))])
		for i, x := range d.rows[r.IntN(len(d.rows))] {
			blend[i] += x / 2
		}
		normalize(blend)
		rows = append(rows, blend)
	}
	return dataset{rows: rows, queries: d.queries}
}

// recall returns the share of the true neighbors found. A row that ties with the last one counts.
func (d dataset) recall(hits [][]int) float64 {
	const rounding = 1e-6
	found := 0
	for i, rows := range hits {
		least := dot(d.queries[i], d.rows[d.truth[i][k-1]]) - rounding
		for j, row := range rows[:min(k, len(rows))] {
			if row >= 0 && !slices.Contains(rows[:j], row) && dot(d.queries[i], d.rows[row]) >= least {
				found++
			}
		}
	}
	return float64(found) / float64(k*len(d.queries))
}

func dot(a, b []float32) (sum float64) {
	for i, x := range a {
		sum += float64(x) * float64(b[i])
	}
	return sum
}

func normalize(v []float32) {
	if squares := dot(v, v); squares > 0 {
		scale := float32(1 / math.Sqrt(squares))
		for i := range v {
			v[i] *= scale
		}
	}
}
