package main

import (
	"math"
	"slices"
)

// A sweep ends after maxDoublings or when a point is slower than minQPS.
const (
	maxDoublings = 9
	minQPS       = 150
)

// pass is one run of all queries.
type pass struct {
	Hits    [][]int
	Seconds float64
}

type point struct {
	Value  int     `json:"value"`
	Recall float64 `json:"recall"`
	QPS    float64 `json:"qps"`
}

// curve is the recall and throughput of one index as a search parameter grows.
type curve struct {
	System       string  `json:"system"`
	Index        string  `json:"index"`
	Setting      string  `json:"setting"`
	Bytes        int64   `json:"bytes"`
	BuildSeconds float64 `json:"build_cpu_seconds"`
	Points       []point `json:"points"` // by ascending value

	first  int
	search func(value int) (pass, error)
}

// measure adds a point, or keeps the better time if it exists.
func (c *curve) measure(d dataset, value int) error {
	run, err := c.search(value)
	if err != nil {
		return err
	}
	i, ok := slices.BinarySearchFunc(c.Points, value, func(p point, v int) int { return p.Value - v })
	if !ok {
		c.Points = slices.Insert(c.Points, i, point{Value: value, Recall: d.recall(run.Hits)})
	}
	c.Points[i].QPS = max(c.Points[i].QPS, float64(len(d.queries))/run.Seconds)
	return nil
}

// sweep doubles the parameter until it is one step past the recall, then narrows the crossing.
func (c *curve) sweep(d dataset, recall float64) error {
	for step := range maxDoublings {
		reached := len(c.around(recall)) > 0
		if err := c.measure(d, c.first<<step); err != nil {
			return err
		}
		qps := c.Points[step].QPS
		if reached || qps < minQPS || len(c.around(recall)) > 0 && qps < 4*minQPS {
			break
		}
	}
	for range 2 {
		if p := c.around(recall); len(p) == 2 && p[1].Value-p[0].Value > 1 {
			if err := c.measure(d, (p[0].Value+p[1].Value)/2); err != nil {
				return err
			}
		}
	}
	return nil
}

// around returns the first point that reaches the recall, after its predecessor if it has one.
func (c *curve) around(recall float64) []point {
	i := slices.IndexFunc(c.Points, func(p point) bool { return p.Recall >= recall })
	return c.Points[max(0, i-1) : i+1]
}

// qpsAt interpolates the throughput at a recall. If the curve does not reach it, the result is
// the throughput of its last point, which is an upper bound.
func (c *curve) qpsAt(recall float64) (qps float64, reached bool) {
	switch p := c.around(recall); len(p) {
	case 0:
		return c.Points[len(c.Points)-1].QPS, false
	case 1:
		return p[0].QPS, true
	default:
		share := (recall - p[0].Recall) / (p[1].Recall - p[0].Recall)
		return p[0].QPS * math.Pow(p[1].QPS/p[0].QPS, share), true
	}
}
