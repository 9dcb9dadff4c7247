package vector

import "testing"

func TestScanRecall(t *testing.T) {
	const rows = 5000
	for _, shape := range []shape{
		{name: "uniform", dim: 256},
		{name: "clustered", dim: 256, cluster: 1},
		{name: "tight clusters", dim: 256, cluster: 8},
		{name: "anisotropic", dim: 384, common: 1},
		{name: "narrow cone", dim: 256, common: 5},
		{name: "outlier dimensions", dim: 256, common: 1, outlier: 15},
		{name: "sparse", dim: 256, sparse: 3},
		{name: "1 dimension", dim: 1},
		{name: "2 dimensions", dim: 2},
		{name: "3 dimensions", dim: 3},
		{name: "16 dimensions", dim: 16},
		{name: "100 dimensions", dim: 100},
		{name: "1024 dimensions", dim: 1024, cluster: 1},
	} {
		t.Run(shape.name, func(t *testing.T) {
			s := newSource(shape, 1)
			segment := s.segment(s.records(rows))
			s.checkRecall(t, "all rows", Part{Segment: segment})
			s.checkRecall(t, "1% allowed", Part{Segment: segment, Allow: s.filter(rows, 1)})
			s.checkRecall(t, "20% replaced", Part{Segment: segment, Allow: s.filter(rows, 80)},
				Part{Segment: s.segment(s.records(rows / 5))})
		})
	}
}

// Here 1% of the rows are too many to be scored exactly.
func TestFilteredRecallOfALargeSegment(t *testing.T) {
	const rows = 150 * exactRows
	s := newSource(shape{dim: 128, cluster: 1}, 2)
	s.checkRecall(t, "1% allowed", Part{Segment: s.segment(s.records(rows)), Allow: s.filter(rows, 1)})
}

func TestGraphRecall(t *testing.T) {
	const rows = 4000
	for _, shape := range []shape{
		{name: "uniform", dim: 128},
		{name: "clustered", dim: 256, cluster: 1},
		{name: "tight clusters", dim: 64, cluster: 8},
		{name: "narrow cone", dim: 64, common: 5},
		{name: "2 dimensions", dim: 2},
		{name: "8 dimensions", dim: 8},
	} {
		t.Run(shape.name, func(t *testing.T) {
			s := newSource(shape, 3)
			segment := s.segment(s.awkwardRecords(rows))
			graph := must(segment.BuildGraph(t.Context()))
			whole := Part{segment, nil, graph}
			if !new(walker).search(s.query(), &whole, rows, Options{K: 10, Effort: DefaultEffort}) {
				t.Fatal("the walk gave way to the scan, so the graph is not tested")
			}
			s.checkRecall(t, "all rows", whole)
			s.checkRecall(t, "1% allowed", Part{segment, s.filter(rows, 1), graph})
			s.checkRecall(t, "30% allowed", Part{segment, s.filter(rows, 30), graph})
			s.checkRecall(t, "20% replaced", Part{segment, s.filter(rows, 80), graph},
				Part{Segment: s.segment(s.records(rows / 5))})
		})
	}
}
