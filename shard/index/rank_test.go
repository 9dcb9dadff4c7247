package index

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/vector"
)

// The best K by text are the first K of all matches, with ties and with scores above every level.
func TestTextSelectionEqualsSorting(t *testing.T) {
	const rows = 200
	rng, words, s := rand.New(rand.NewPCG(1, 1)), strings.Fields("fig kiwi lime plum nut"), &snapshot{}
	for range 3 {
		var text fulltext.Builder
		p := part{segment: &segment{symbols: make([]shardsearch.Symbol, rows)},
			live: vector.NewBitmap(rows)}
		for range rows {
			body := strings.Join(words[rng.IntN(len(words)):], " ") + " "
			text.Add(fulltext.Document{Body: strings.Repeat(body, rng.IntN(9))})
			p.keys = append(p.keys, rng.Uint64())
			p.live.Set(rng.IntN(rows))
		}
		p.text, s.parts = text.Build(), append(s.parts, p)
	}
	req := shardsearch.Request{Terms: fulltext.Terms("fig kiwi lime plum")}
	req.Stats = s.stats(req.Terms, nil).Stats
	best := func(k int) []shardsearch.Candidate {
		req.K = k
		list := must(s.rank(&req)).Candidates
		slices.SortFunc(list, func(a, b shardsearch.Candidate) int {
			return cmp.Or(cmp.Compare(b.Text, a.Text), cmp.Compare(a.Key, b.Key))
		})
		return list
	}
	for _, rarer := range []int64{1, 1 << 30} {
		req.Stats.Docs, req.Stats.Length = req.Stats.Docs*rarer, req.Stats.Length*rarer
		all := best(shardsearch.MaxK)
		if int64(len(all)) != slices.Max(req.Stats.Freq) {
			t.Fatalf("%d matches for frequencies %v", len(all), req.Stats.Freq)
		}
		for k := 1; k <= len(all); k++ {
			if !slices.Equal(best(k), all[:k]) {
				t.Fatalf("the best %d differ", k)
			}
		}
	}
}
