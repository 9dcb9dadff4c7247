package main

import (
	"context"
	"log"

	"github.com/codegraphdb/codegraph/vector"
)

// buildIndexes returns the curves of package vector: the scan and the graph.
func buildIndexes(ctx context.Context, d dataset, large bool) ([]*curve, error) {
	start, dim := processSeconds(), len(d.rows[0])
	keys, codes := make([]uint64, len(d.rows)), make([]int8, 0, len(d.rows)*dim)
	for i, v := range d.rows {
		row, err := vector.Quantize(v)
		if err != nil {
			return nil, err
		}
		keys[i], codes = uint64(i), append(codes, row...)
	}
	segment, err := vector.NewSegment(dim, keys, codes)
	if err != nil {
		return nil, err
	}
	newCurve := func(name string, graph *vector.Graph, bytes int64) *curve {
		log.Printf("built %s %s: %d MiB", codegraph, name, bytes>>20)
		parts := []vector.Part{{Segment: segment, Graph: graph}}
		return &curve{System: codegraph, Index: name, Setting: "effort=%d",
			first: vector.DefaultEffort / 8, Bytes: bytes, BuildSeconds: processSeconds() - start,
			search: func(effort int) (pass, error) { return searchAll(d.queries, parts, effort) }}
	}
	scan := newCurve("scan", nil, segment.Bytes())
	graph, err := segment.BuildGraph(ctx)
	if err != nil {
		return nil, err
	}
	walk := newCurve("graph", graph, segment.Bytes()+graph.Bytes())
	if !large {
		walk.System = forced
	}
	return []*curve{scan, walk}, nil
}

// searchAll times each query from its float32 form, as the peers are timed.
func searchAll(queries [][]float32, parts []vector.Part, effort int) (pass, error) {
	rows, start := make([][]int, len(queries)), threadSeconds()
	for i, v := range queries {
		codes, err := vector.Quantize(v)
		if err != nil {
			return pass{}, err
		}
		q, err := vector.NewQuery(codes)
		if err != nil {
			return pass{}, err
		}
		hits, err := vector.Search(q, parts, vector.Options{K: k, Effort: effort})
		if err != nil {
			return pass{}, err
		}
		rows[i] = make([]int, len(hits))
		for j, hit := range hits {
			rows[i][j] = hit.Row
		}
	}
	return pass{Hits: rows, Seconds: threadSeconds() - start}, nil
}
