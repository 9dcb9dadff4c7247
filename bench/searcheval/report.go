package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"

	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/query/search"
)

// target is the least ratio of hybrid to BM25 MRR@10 on each data set.
const target = 1.15

type result struct {
	Name      string   `json:"name"`
	Documents int      `json:"documents"`
	Queries   int      `json:"queries"`
	BM25      estimate `json:"bm25"`
	Vector    estimate `json:"vector"`
	Hybrid    estimate `json:"hybrid"`
	Ratio     estimate `json:"hybrid_over_bm25"`
}

func evaluate(set *dataset, retrievals []retrieval) result {
	var bm25, vector, hybrid []float64
	for _, r := range retrievals {
		var texts, vectors []int32
		var totals []float64
		for i, score := range search.Fuse(r.query, r.candidates) {
			texts, vectors = append(texts, r.candidates[i].Text), append(vectors, r.candidates[i].Vector)
			totals = append(totals, score.Total)
		}
		bm25 = append(bm25, reciprocalRank(texts[:r.fromText], r.answer))
		vector = append(vector, reciprocalRank(vectors, r.answer))
		hybrid = append(hybrid, reciprocalRank(totals, r.answer))
	}
	return result{set.name, len(set.documents), len(retrievals),
		mean(bm25), mean(vector), mean(hybrid), ratio(hybrid, bm25)}
}

const rowFormat = "%9v %7v  %-19v  %-19v  %-19v  %-19v  %v\n"

func printHeader(split string, model embed.Model) {
	fmt.Printf("MRR@10 on %s queries with 95 %% intervals, model %s\n", split, model.ID())
	fmt.Printf(rowFormat, "functions", "queries", "BM25", "vectors", "hybrid", "hybrid / BM25", "set")
}

func (r result) print() {
	fmt.Printf(rowFormat, r.Documents, r.Queries, r.BM25, r.Vector, r.Hybrid, r.Ratio, r.Name)
}

// report prints a table and a line of JSON, and fails if a data set misses the target.
func report(ctx context.Context, sets []*dataset, model embed.Model) error {
	results, missed := []result{}, []string{}
	printHeader("test", model)
	for _, set := range sets {
		retrievals, err := retrieve(ctx, set, set.test, model)
		if err != nil {
			return err
		}
		r := evaluate(set, retrievals)
		r.print()
		if results = append(results, r); r.Ratio.Value < target {
			missed = append(missed, fmt.Sprintf("%s: hybrid is %.3fx BM25", r.Name, r.Ratio.Value))
		}
	}
	err := json.NewEncoder(os.Stdout).Encode(map[string]any{
		"model": model.ID(), "target": target, "sets": results, "missed": missed})
	if err == nil && len(missed) > 0 {
		return fmt.Errorf("%d of %d sets miss the target of %.2fx", len(missed), len(sets), target)
	}
	return err
}
