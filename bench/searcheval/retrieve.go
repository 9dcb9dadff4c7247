package main

import (
	"cmp"
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/query/search"
	"github.com/codegraphdb/codegraph/vector"
)

// retrieval is the union of a query's best text and vector matches.
type retrieval struct {
	query      string
	candidates []search.Signals // those of text search come first
	fromText   int
	answer     int // index in candidates, or -1
}

func retrieve(ctx context.Context, set *dataset, queries []query,
	model embed.Model) ([]retrieval, error) {
	texts, keys := make([]string, len(set.documents)), make([]uint64, len(set.documents))
	for i, d := range set.documents {
		texts[i], keys[i] = d.Text(), uint64(i)
	}
	for _, q := range queries {
		texts = append(texts, q.text)
	}
	codes, err := encode(ctx, model, texts)
	if err != nil {
		return nil, err
	}
	vectors, err := vector.NewSegment(model.Dim(), keys, slices.Concat(codes[:len(keys)]...))
	if err != nil {
		return nil, err
	}
	index, results := newTextIndex(set, fulltext.DefaultParams()), make([]retrieval, len(queries))
	for i, q := range queries {
		scores, err := index.score(q.text)
		if err != nil {
			return nil, err
		}
		vq, err := vector.NewQuery(codes[len(keys)+i])
		if err != nil {
			return nil, err
		}
		hits, err := vector.Search(vq, []vector.Part{{Segment: vectors}},
			vector.Options{K: search.Candidates})
		if err != nil {
			return nil, err
		}
		rows := topRows(scores, search.Candidates)
		r := retrieval{query: q.text, fromText: len(rows)}
		for _, hit := range hits {
			if !slices.Contains(rows, hit.Row) {
				rows = append(rows, hit.Row)
			}
		}
		for _, row := range rows {
			d := &set.documents[row]
			r.candidates = append(r.candidates, search.Signals{
				Name: d.Name, Container: d.Container, Path: d.Path, Kind: d.Kind,
				HasVector: true, Text: scores[row], Vector: vectors.Score(vq, row),
			})
		}
		r.answer = slices.Index(rows, q.answer)
		results[i] = r
	}
	return results, nil
}

func encode(ctx context.Context, model embed.Model, texts []string) ([][]int8, error) {
	vectors, err := model.Embed(ctx, texts)
	codes := make([][]int8, len(vectors))
	for i := 0; i < len(vectors) && err == nil; i++ {
		codes[i], err = vector.Quantize(vectors[i])
	}
	return codes, err
}

type textIndex struct {
	segment *fulltext.Segment
	live    []uint64
	scores  []int32
}

func newTextIndex(set *dataset, p fulltext.Params) textIndex {
	b, n := fulltext.Builder{Params: p}, len(set.documents)
	for _, d := range set.documents {
		b.Add(fulltext.Document(d.Symbol))
	}
	return textIndex{b.Build(), slices.Repeat([]uint64{^uint64(0)}, n/64+1), make([]int32, n)}
}

// score returns every document's score. The next call overwrites them.
func (x textIndex) score(text string) ([]int32, error) {
	terms := fulltext.Terms(text)
	q, err := fulltext.NewQuery(terms, x.segment.Stats(terms, x.live))
	if err != nil {
		return nil, err
	}
	x.segment.Score(q, x.scores)
	return x.scores, nil
}

// topRows returns the rows of the k highest positive scores.
func topRows(scores []int32, k int) []int {
	var rows []int
	for row, score := range scores {
		if score > 0 && (len(rows) < k || score > scores[rows[k-1]]) {
			i, _ := slices.BinarySearchFunc(rows, row, func(a, b int) int {
				return cmp.Or(cmp.Compare(scores[b], scores[a]), a-b)
			})
			rows = slices.Insert(rows, i, row)[:min(len(rows)+1, k)]
		}
	}
	return rows
}
