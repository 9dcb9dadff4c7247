package main

import (
	"context"
	"fmt"

	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/query/search"
)

// tune prints the parameters that suit the dev queries best. Fusion is fitted to the compiled BM25
// parameters, so run it again after changing those.
func tune(ctx context.Context, sets []*dataset, model embed.Model) error {
	var all []retrieval
	printHeader("dev", model)
	for _, set := range sets {
		retrievals, err := retrieve(ctx, set, set.dev, model)
		if err != nil {
			return err
		}
		evaluate(set, retrievals).print()
		all = append(all, retrievals...)
	}
	tuneFusion(all)
	return tuneText(sets)
}

// tuneFusion prints the hybrid MRR with more and less weight on text.
func tuneFusion(retrievals []retrieval) {
	for _, factor := range []float64{0.25, 0.5, 0.75, 1, 1.25, 1.5, 2, 3} {
		sum := 0.0
		for _, r := range retrievals {
			var totals []float64
			for _, s := range search.Fuse(r.query, r.candidates) {
				totals = append(totals, s.Total+(factor-1)*s.Text)
			}
			sum += reciprocalRank(totals, r.answer)
		}
		fmt.Printf("hybrid %.4f with %.2f times the text score\n", sum/float64(len(retrievals)), factor)
	}
}

// tuneText climbs from the default parameters, one at a time, to the best MRR of BM25 alone.
func tuneText(sets []*dataset) error {
	p := fulltext.DefaultParams()
	best, err := textMRR(sets, p)
	for improved := true; improved && err == nil; {
		fmt.Printf("BM25 %.4f with %+v\n", best, p)
		improved = false
		values := []*uint8{&p.Name, &p.K1, &p.B, &p.Container, &p.Path, &p.Signature, &p.Doc}
		for _, value := range values {
			old := int(*value)
			steps := []int{min(old+max(old/2, 1), 100), old - max(old/3, 1)}
			if value == &p.B {
				steps = []int{min(old+10, 100), old - 10}
			}
			for _, next := range steps {
				*value = uint8(max(next, 1))
				mrr, err := textMRR(sets, p)
				if err != nil {
					return err
				}
				if mrr > best+0.0005 {
					best, improved = mrr, true
					break
				}
				*value = uint8(old)
			}
		}
	}
	return err
}

func textMRR(sets []*dataset, p fulltext.Params) (mrr float64, err error) {
	for _, set := range sets {
		index := newTextIndex(set, p)
		for _, q := range set.dev {
			scores, err := index.score(q.text)
			if err != nil {
				return 0, err
			}
			mrr += reciprocalRank(scores, q.answer) / float64(len(set.dev)*len(sets))
		}
	}
	return mrr, nil
}
