package index

import (
	"cmp"
	"slices"
	"sync"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/vector"
)

func (s *snapshot) stats(terms []string) *shardsearch.Response {
	resp := &shardsearch.Response{Stats: fulltext.Stats{Freq: make([]int64, len(terms))}}
	for _, p := range s.parts {
		resp.Stats.Add(p.text.Stats(terms, p.live))
	}
	return resp
}

// ranking is the state of one OpRank request. Its buffers are reused.
type ranking struct {
	parts  []part    // with the filter applied
	scores [][]int32 // text score of every row of each part
	hits   []vector.Hit
}

var rankings = sync.Pool{New: func() any { return &ranking{} }}

// rank returns the best rows by text and by vector, each with both scores.
func (s *snapshot) rank(req *shardsearch.Request) (*shardsearch.Response, error) {
	r := rankings.Get().(*ranking)
	defer func() {
		clear(r.parts)
		r.parts, r.hits = r.parts[:0], r.hits[:0]
		rankings.Put(r)
	}()
	for _, p := range s.parts {
		if p, ok := p.filtered(&req.Filter); ok {
			r.parts = append(r.parts, p)
		}
	}
	resp := &shardsearch.Response{Damaged: s.damaged}
	if len(r.parts) == 0 {
		return resp, nil
	}
	if err := r.byText(req); err != nil {
		return nil, err
	}
	query, err := r.byVector(req)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(r.hits, func(a, b vector.Hit) int { return cmp.Or(a.Part-b.Part, a.Row-b.Row) })
	hits := slices.CompactFunc(r.hits, func(a, b vector.Hit) bool {
		return a.Part == b.Part && a.Row == b.Row
	})
	resp.Candidates = make([]shardsearch.Candidate, len(hits))
	for i, h := range hits {
		p, c := &r.parts[h.Part], &resp.Candidates[i]
		c.Symbol, c.Key = &p.symbols[h.Row], p.keys[h.Row]
		if len(req.Terms) > 0 {
			c.Text = r.scores[h.Part][h.Row]
		}
		if c.HasVector = query != nil && p.embedded.Has(h.Row); c.HasVector {
			c.Vector = p.vectors.Score(query, h.Row)
		}
	}
	return resp, nil
}

// byText scores every row and keeps the best K as hits.
func (r *ranking) byText(req *shardsearch.Request) error {
	if len(req.Terms) == 0 {
		return nil
	}
	query, err := fulltext.NewQuery(req.Terms, req.Stats)
	if err != nil {
		return err
	}
	best := shardsearch.NewTop[vector.Hit](req.K)
	for i, p := range r.parts {
		if i == len(r.scores) {
			r.scores = append(r.scores, nil)
		}
		r.scores[i] = slices.Grow(r.scores[i][:0], len(p.keys))[:len(p.keys)]
		p.text.Score(query, r.scores[i])
		floor := max(best.Floor(), 1)
		for row, score := range r.scores[i] {
			if score >= floor && p.live.Has(row) {
				best.Add(score, p.keys[row], vector.Hit{Part: i, Row: row})
				floor = max(best.Floor(), 1)
			}
		}
	}
	r.hits = best.AppendTo(r.hits)
	return nil
}

// byVector adds the K nearest rows to the hits. It returns nil if the request has no vector.
func (r *ranking) byVector(req *shardsearch.Request) (*vector.Query, error) {
	if len(req.Vector) == 0 {
		return nil, nil
	}
	query, err := vector.NewQuery(req.Vector)
	if err != nil {
		return nil, err
	}
	parts := make([]vector.Part, len(r.parts))
	for i, p := range r.parts {
		parts[i] = vector.Part{Segment: p.vectors, Allow: p.embedded}
		if req.Accuracy == shardsearch.AccuracyFast {
			parts[i].Graph = p.graph
		}
	}
	hits, err := vector.Search(query, parts,
		vector.Options{K: req.K, Exact: req.Accuracy == shardsearch.AccuracyExact})
	r.hits = append(r.hits, hits...)
	return query, err
}

// filtered returns the part with only the rows that pass a filter; false if there is none.
func (p part) filtered(f *shardsearch.Filter) (_ part, ok bool) {
	if f.Repo == 0 && f.Kinds == 0 && len(f.Languages)+len(f.Paths)+len(f.IDs) == 0 {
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
	return (filter.Repo == 0 || filter.Repo == f.Repo) &&
		(len(filter.Languages) == 0 || slices.Contains(filter.Languages, f.lang)) &&
		(len(filter.Paths) == 0 || slices.ContainsFunc(filter.Paths, matches))
}
