package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
)

const cutoff, resamples = 10, 1000

// reciprocalRank returns 1/rank of scores[answer], or 0 beyond the cutoff or if it is absent. Ties
// are averaged over their possible orders.
func reciprocalRank[T cmp.Ordered](scores []T, answer int) float64 {
	if answer < 0 || answer >= len(scores) {
		return 0
	}
	better, equal, sum := 0, 0, 0.0
	for _, score := range scores {
		if score > scores[answer] {
			better++
		} else if score == scores[answer] {
			equal++
		}
	}
	for rank := better + 1; rank <= min(better+equal, cutoff); rank++ {
		sum += 1 / float64(rank)
	}
	return sum / float64(equal)
}

// estimate is a value with its 95 % bootstrap interval.
type estimate struct {
	Value float64 `json:"value"`
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
}

func (e estimate) String() string { return fmt.Sprintf("%.3f (%.3f-%.3f)", e.Value, e.Low, e.High) }

func mean(values []float64) estimate {
	return ratio(values, slices.Repeat([]float64{1}, len(values)))
}

// ratio estimates sum(a) / sum(b), resampling a and b in pairs.
func ratio(a, b []float64) estimate {
	sample := func(pick func(i int) int) float64 {
		var x, y float64
		for i := range a {
			i = pick(i)
			x, y = x+a[i], y+b[i]
		}
		return x / max(y, 1.0/cutoff) // a resample may hold no hit at all
	}
	random, samples := rand.New(rand.NewPCG(1, 1)), make([]float64, resamples)
	for i := range samples {
		samples[i] = sample(func(int) int { return random.IntN(len(a)) })
	}
	slices.Sort(samples)
	const tail = resamples / 40
	return estimate{sample(func(i int) int { return i }), samples[tail], samples[resamples-1-tail]}
}
