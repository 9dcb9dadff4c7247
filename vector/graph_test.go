package vector

import (
	"context"
	"errors"
	"slices"
	"testing"
)

func TestGraphIsIndependentOfThreadCount(t *testing.T) {
	s := newSource(shape{dim: 32, cluster: 1}, 1)
	segment := s.segment(s.awkwardRecords(1000))
	want := must(segment.buildGraph(t.Context(), 1))
	for _, threads := range []int{2, 7} {
		if got := must(segment.buildGraph(t.Context(), threads)); !slices.Equal(got.nodes, want.nodes) {
			t.Errorf("%d threads built a different graph", threads)
		}
	}
	if used := int64(4*len(want.nodes) + 8*len(want.linked)); want.Bytes() != used {
		t.Errorf("Bytes() = %d, want %d", want.Bytes(), used)
	}
}

func TestGraphFindsEveryDuplicate(t *testing.T) {
	s := newSource(shape{dim: 32}, 1)
	for _, rows := range []int{0, 1, 2, 1000} {
		records, repeated := s.records(rows), s.codes()
		for i := 0; i < rows; i += 3 {
			records[i].codes = repeated
		}
		segment, allow, q := s.segment(records), s.filter(rows, 100), must(NewQuery(repeated))
		if rows > 1 {
			allow.Clear(0) // the row that stands for the others in the graph
		}
		parts := []Part{{segment, allow, must(segment.BuildGraph(t.Context()))}}
		got := results(t, q, parts, Options{K: 100})
		if want := results(t, q, parts, Options{K: 100, Exact: true}); !slices.Equal(got, want) {
			t.Errorf("%d rows: got %v, want %v", rows, got, want)
		}
	}
}

func TestWalkGivesWayToTheScan(t *testing.T) {
	const rows = minVisits + 500
	s := newSource(shape{dim: 32}, 1)
	segment, q := s.segment(s.records(rows)), s.query()
	graph := must(segment.BuildGraph(t.Context()))
	for percent, o := range map[int]Options{10: {K: 5, Effort: 1}, 100: {K: 5, Effort: MaxEffort}} {
		p := Part{segment, s.filter(rows, percent), graph}
		if new(walker).search(q, &p, p.allowedCount(), o) {
			t.Errorf("%d%% allowed, %+v: the graph answered", percent, o)
		}
		want := results(t, q, []Part{{segment, p.Allow, nil}}, o)
		if got := results(t, q, []Part{p}, o); !slices.Equal(got, want) {
			t.Errorf("%d%% allowed: got %v, want %v", percent, got, want)
		}
	}
}

// countdown is a context that is canceled after a number of checks.
type countdown struct {
	context.Context
	left int
}

func (c *countdown) Err() error {
	if c.left--; c.left < 0 {
		return context.Canceled
	}
	return nil
}

func TestBuildGraphStopsWhenCanceled(t *testing.T) {
	s := newSource(shape{dim: 8}, 1)
	segment := s.segment(s.records(1000))
	for _, checks := range []int{0, 900} {
		graph, err := segment.buildGraph(&countdown{t.Context(), checks}, 1)
		if graph != nil || !errors.Is(err, context.Canceled) {
			t.Errorf("after %d checks: got error %v", checks, err)
		}
	}
}
