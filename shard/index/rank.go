package index

import (
	"math/bits"
	"slices"
	"sync"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/vector"
)

func (s *snapshot) stats(terms []string, scope *graph.Scope) *shardsearch.Response {
	resp := &shardsearch.Response{Stats: fulltext.Stats{Freq: make([]int64, len(terms))}}
	for _, p := range s.parts {
		if p, ok := p.filtered(&shardsearch.Filter{Scope: scope}); ok {
			resp.Stats.Add(p.text.Stats(terms, p.live))
		}
	}
	return resp
}

// compiled holds the terms and the vector of a request. Each is nil if the request has none.
type compiled struct {
	text   *fulltext.Query
	vector *vector.Query
}

func compile(req *shardsearch.Request) (q *compiled, err error) {
	if req.Compiled != nil {
		if q, ok := req.Compiled.Load().(*compiled); ok {
			return q, nil
		}
	}
	q = &compiled{}
	if len(req.Terms) > 0 {
		q.text, err = fulltext.NewQuery(req.Terms, req.Stats)
	}
	if len(req.Vector) > 0 && err == nil {
		q.vector, err = vector.NewQuery(req.Vector)
	}
	if req.Compiled != nil && err == nil {
		req.Compiled.Store(q)
	}
	return q, err
}

// ranking is the state of one OpRank request. Its buffers are reused.
type ranking struct {
	parts  []part          // with the filter applied
	scores [][]int32       // text score of every row of each part
	chosen []vector.Bitmap // candidates in each part
	listed []vector.Hit    // rows that may be among the best by text
}

var rankings = sync.Pool{New: func() any { return &ranking{} }}

// rank returns the best rows by text and by vector, each with both scores.
func (s *snapshot) rank(req *shardsearch.Request) (*shardsearch.Response, error) {
	q, err := compile(req)
	if err != nil {
		return nil, err
	}
	r := rankings.Get().(*ranking)
	defer func() {
		clear(r.parts)
		r.parts, r.chosen, r.listed = r.parts[:0], r.chosen[:0], r.listed[:0]
		rankings.Put(r)
	}()
	for _, p := range s.parts {
		if p, ok := p.filtered(&req.Filter); ok {
			r.parts, r.chosen = append(r.parts, p), append(r.chosen, vector.NewBitmap(len(p.keys)))
		}
	}
	if q.text != nil {
		r.byText(q.text, req.K)
	}
	if q.vector != nil {
		if err := r.byVector(q.vector, req); err != nil {
			return nil, err
		}
	}
	return &shardsearch.Response{Damaged: s.damaged, Candidates: r.candidates(q)}, nil
}

// candidates returns the chosen rows with their scores.
func (r *ranking) candidates(q *compiled) []shardsearch.Candidate {
	n := 0
	for _, rows := range r.chosen {
		n += rows.Count()
	}
	out := make([]shardsearch.Candidate, 0, n)
	for i, p := range r.parts {
		for block, word := range r.chosen[i] {
			for ; word != 0; word &= word - 1 {
				row := 64*block + bits.TrailingZeros64(word)
				c := shardsearch.Candidate{Symbol: &p.symbols[row], Key: p.keys[row]}
				if q.text != nil {
					c.Text = r.scores[i][row]
				}
				if c.HasVector = q.vector != nil && p.embedded.Has(row); c.HasVector {
					c.Vector = p.vectors.Score(q.vector, row)
				}
				out = append(out, c)
			}
		}
	}
	return out
}

// Text scores are counted in levels of an eighth of a point. The last level has no upper bound.
const (
	levels     = 512
	levelWidth = fulltext.ScoreOne / 8
)

func levelOf(score int32) int32 { return min(score/levelWidth, levels-1) }

// byText scores every row and chooses the best k. A histogram finds the level of the k-th, so that
// only the rows of that level need ordering.
func (r *ranking) byText(q *fulltext.Query, k int) {
	var counts [levels]int32
	level, above, floor := int32(0), 0, int32(1) // above counts the rows of higher levels
	for i, p := range r.parts {
		if i == len(r.scores) {
			r.scores = append(r.scores, nil)
		}
		r.scores[i] = slices.Grow(r.scores[i][:0], len(p.keys))[:len(p.keys)]
		p.text.Score(q, r.scores[i])
		for row, score := range r.scores[i] {
			if score < floor || !p.live.Has(row) {
				continue
			}
			r.listed = append(r.listed, vector.Hit{Part: i, Row: row, Score: score})
			if counts[levelOf(score)]++; levelOf(score) > level {
				above++
			}
			for above >= k {
				level++
				above, floor = above-int(counts[level]), level*levelWidth
			}
		}
	}
	rest := shardsearch.NewTop[vector.Hit](k - above)
	for _, h := range r.listed {
		if levelOf(h.Score) > level {
			r.chosen[h.Part].Set(h.Row)
		} else if h.Score >= floor {
			rest.Add(h.Score, r.parts[h.Part].keys[h.Row], h)
		}
	}
	r.choose(rest.AppendTo(r.listed[:0]))
}

// byVector chooses the K nearest rows.
func (r *ranking) byVector(q *vector.Query, req *shardsearch.Request) error {
	parts := make([]vector.Part, len(r.parts))
	for i, p := range r.parts {
		parts[i] = vector.Part{Segment: p.vectors, Allow: p.embedded}
		if req.Accuracy == shardsearch.AccuracyFast {
			parts[i].Graph = p.graph
		}
	}
	hits, err := vector.Search(q, parts,
		vector.Options{K: req.K, Exact: req.Accuracy == shardsearch.AccuracyExact})
	r.choose(hits)
	return err
}

func (r *ranking) choose(hits []vector.Hit) {
	for _, h := range hits {
		r.chosen[h.Part].Set(h.Row)
	}
}

// filtered returns the part with only the rows that pass a filter; false if there is none.
func (p part) filtered(f *shardsearch.Filter) (_ part, ok bool) {
	if f.Scope == nil && f.Repo == 0 && f.Kinds == 0 &&
		len(f.Languages)+len(f.Paths)+len(f.IDs) == 0 {
		return p, len(p.keys) > 0
	}
	out := part{p.segment, vector.NewBitmap(len(p.keys)), vector.NewBitmap(len(p.keys)), p.graph}
	for _, file := range p.files {
		if file.from == file.to || !p.live.Has(file.from) || !file.passes(f) {
			continue
		}
		for row := file.from; row < file.to; row++ {
			if s := &p.symbols[row]; f.Kinds.Allows(s.Kind) && (len(f.IDs) == 0 || f.IDs[s.ID]) {
				ok = true
				out.live.Set(row)
				if file.hasVectors {
					out.embedded.Set(row)
				}
			}
		}
	}
	return out, ok
}

func (f *file) passes(filter *shardsearch.Filter) bool {
	matches := func(pattern string) bool { return shardsearch.MatchPath(pattern, f.Path) }
	return (filter.Repo == 0 || filter.Repo == f.Repo) && filter.Scope.Owns(f.Owner) &&
		(len(filter.Languages) == 0 || slices.Contains(filter.Languages, f.lang)) &&
		(len(filter.Paths) == 0 || slices.ContainsFunc(filter.Paths, matches))
}
