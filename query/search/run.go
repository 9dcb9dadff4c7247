package search

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/vector"
)

// Mode selects the signals that rank results. Values are those of the API.
type Mode uint8

// The modes.
const (
	Hybrid   Mode = iota + 1 // BM25, vectors and names, fused
	Text                     // BM25
	Semantic                 // cosine similarity
)

// MaxResults limits Query.Limit.
const MaxResults = shardsearch.MaxK / 2

// Query is a validated search.
type Query struct {
	Mode     Mode
	Text     string
	Vector   []int8 // nil: the vector of Text
	Limit    int
	Accuracy shardsearch.Accuracy
	Filter   shardsearch.Filter
	Exclude  graph.VertexID
}

// Hit is one result.
type Hit struct {
	*shardsearch.Candidate
	Score Score
}

// BM25 returns the raw text score.
func (h Hit) BM25() float64 { return float64(h.Text) / fulltext.ScoreOne }

// Cosine returns the raw vector score. It means nothing unless HasVector is set.
func (h Hit) Cosine() float64 { return float64(h.Vector) / vector.ScoreOne }

// Run searches all shards. It returns the best symbols, each once, and the number of documents
// that could not be decoded.
func Run(ctx context.Context, b Backend, q *Query) (hits []Hit, damaged int, err error) {
	req, err := prepare(ctx, b, q)
	if err != nil {
		return nil, 0, err
	}
	for {
		all, err := b.Broadcast(ctx, req)
		if err != nil {
			return nil, 0, err
		}
		hits, damaged = merge(all, req.K)
		exhausted := len(hits) < req.K || req.K == shardsearch.MaxK
		if hits = order(hits, q); len(hits) == q.Limit || exhausted {
			return hits, damaged, nil
		}
		// Symbols with definitions in many files filled the candidates.
		req.K = min(4*req.K, shardsearch.MaxK)
	}
}

// prepare embeds the query and gathers the term statistics of the whole cluster.
func prepare(ctx context.Context, b Backend, q *Query) (req *shardsearch.Request, err error) {
	req = &shardsearch.Request{Op: shardsearch.OpStats, Model: b.Model(), Accuracy: q.Accuracy,
		K: max(Candidates, 2*q.Limit)}
	codes := q.Vector
	if codes == nil && q.Mode != Text {
		if codes, err = b.Embed(ctx, q.Text); err != nil {
			return nil, err
		}
	}
	if q.Mode != Semantic {
		req.Terms = fulltext.Terms(q.Text)
	}
	if len(req.Terms) > 0 {
		all, err := b.Broadcast(ctx, req)
		if err != nil {
			return nil, err
		}
		req.Stats.Freq = make([]int64, len(req.Terms))
		for _, resp := range all {
			req.Stats.Add(resp.Stats)
		}
	}
	// The zero vector, of text that the model does not know, is equally far from everything.
	if slices.ContainsFunc(codes, func(c int8) bool { return c != 0 }) {
		req.Vector = codes
	}
	req.Op, req.Filter, req.Compiled = shardsearch.OpRank, q.Filter, &atomic.Value{}
	return req, nil
}

// merge returns the union of the cluster's best k by text and best k by vector, which is the same
// however the symbols are sharded.
func merge(all []*shardsearch.Response, k int) (hits []Hit, damaged int) {
	byText := shardsearch.NewTop[*shardsearch.Candidate](k)
	byVector := shardsearch.NewTop[*shardsearch.Candidate](k)
	for _, resp := range all {
		damaged += resp.Damaged
		for i := range resp.Candidates {
			c := &resp.Candidates[i]
			if c.Text > 0 {
				byText.Add(c.Text, c.Key, c)
			}
			if c.HasVector {
				byVector.Add(c.Vector, c.Key, c)
			}
		}
	}
	union := byVector.AppendTo(byText.AppendTo(nil))
	slices.SortFunc(union, func(a, b *shardsearch.Candidate) int { return cmp.Compare(a.Key, b.Key) })
	for _, c := range slices.Compact(union) {
		hits = append(hits, Hit{Candidate: c})
	}
	return hits, damaged
}

// order scores the candidates and keeps the best definition of each of the best symbols.
func order(hits []Hit, q *Query) []Hit {
	for i, s := range scores(hits, q) {
		hits[i].Score = s
	}
	slices.SortFunc(hits, func(a, b Hit) int {
		return cmp.Or(cmp.Compare(b.Score.Total, a.Score.Total), cmp.Compare(a.Key, b.Key))
	})
	seen, out := map[graph.VertexID]bool{q.Exclude: true}, hits[:0]
	for _, h := range hits {
		if len(out) < q.Limit && !seen[h.ID] {
			seen[h.ID], out = true, append(out, h)
		}
	}
	return out
}

func scores(hits []Hit, q *Query) []Score {
	if q.Mode == Hybrid {
		signals := make([]Signals, len(hits))
		for i, h := range hits {
			signals[i] = Signals{Name: h.Name, Container: h.Container, Path: h.File.Path, Kind: h.Kind,
				Test: h.Flags&graph.FlagTest != 0, Generated: h.Flags&graph.FlagGenerated != 0,
				HasVector: h.HasVector, Text: h.Text, Vector: h.Vector}
		}
		return Fuse(q.Text, signals)
	}
	out := make([]Score, len(hits))
	for i, h := range hits { // the other raw score is zero
		out[i] = Score{Total: h.BM25() + h.Cosine(), Text: h.BM25(), Vector: h.Cosine()}
	}
	return out
}
