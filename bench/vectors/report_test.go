package main

import (
	"encoding/xml"
	"math"
	"slices"
	"testing"
)

func TestRecallCountsTiesButNotRepeats(t *testing.T) {
	d := dataset{
		rows:    append(slices.Repeat([][]float32{{1, 0}}, k+1), []float32{0, 1}),
		queries: [][]float32{{1, 0}},
		truth:   [][]int{{0, 1, 2, 3, 4, 5, 6, 7, 8, 9}},
	}
	if got := d.recall([][]int{{0, 0, k, k + 1, -1}}); got != 0.2 {
		t.Errorf("got %v, want 0.2", got)
	}
}

func TestThroughputAtARecall(t *testing.T) {
	c := curve{Points: []point{{1, 0.90, 400}, {2, 0.98, 100}}}
	for recall, want := range map[float64]float64{0.5: 400, 0.94: 200, 0.98: 100, 0.99: 100} {
		if got, reached := c.qpsAt(recall); math.Abs(got-want) > 1e-6 || reached != (recall < 0.99) {
			t.Errorf("at %v: got %v, %v, want %v", recall, got, reached, want)
		}
	}
}

func TestReportNamesMissedTargets(t *testing.T) {
	for _, c := range []struct {
		own   point
		bytes int64
		want  []string
	}{
		{point{1, 0.99, 280}, 40, nil},
		{point{1, 0.99, 260}, 41, []string{"s: throughput vs hnswlib", "s: bytes vs hnswlib"}},
		{point{1, 0.97, 900}, 40, []string{"s: recall 0.98"}},
	} {
		s := &suite{Name: "s", Recall: 0.98, rows: 1, speedups: map[string]float64{hnswlib: 3}}
		s.Curves = []*curve{
			{System: codegraph, Index: "<scan>", Bytes: c.bytes, Points: []point{c.own}},
			{System: hnswlib, Bytes: 100, Points: []point{{1, 0.99, 100}}},
		}
		var r report
		if r.addSuite(s); !slices.Equal(r.Missed, c.want) {
			t.Errorf("%+v: missed %q, want %q", c.own, r.Missed, c.want)
		}
		if err := xml.Unmarshal(s.plot(), new(struct{})); err != nil {
			t.Errorf("plot: %v", err)
		}
	}
}
