package analysis

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// DefaultHotspots is the number of hotspots that a request gets by default.
const DefaultHotspots = 20

// Hotspot is a callable with the parts of its score.
type Hotspot struct {
	Symbol     *Symbol
	Score      float64
	Callers    int
	Centrality float64 // PageRank; the average is 1
	Tested     bool
}

// Hotspots returns the callables that are most complex, central and untested.
func (s *Session) Hotspots(ctx context.Context, scope Scope, limit int) ([]Hotspot, error) {
	g, err := s.loadScope(ctx, scope, false)
	if err != nil {
		return nil, err
	}
	tested := newMarker(g)
	for _, n := range g.order {
		if v := g.vertex[n]; v.Has(graph.FlagTest) || v.Kind == graph.File && g.fileOf(v).test {
			tested.mark(n, live, none)
		}
	}
	tested.spread(live)
	c := g.condense(LevelFunction, 0, g.selection(Scope{Tests: scope.Tests}))
	rank, callers := c.pageRank(), make([]int, len(c.names))
	for _, a := range c.arcs {
		callers[a.to]++
	}
	type scored struct {
		node  node
		score float64
	}
	var all []scored
	selected := g.selection(scope)
	for _, n := range g.order {
		if v := g.vertex[n]; c.unit[n] >= 0 && selected(v) && v.Complexity > 0 &&
			!v.Has(graph.FlagGenerated) && !v.Has(graph.FlagAbstract) {
			score := float64(v.Complexity) * (1 + math.Log2(1+rank[c.unit[n]]))
			if tested.level[n] == dead {
				score *= 2
			}
			all = append(all, scored{n, score})
		}
	}
	coldsort.SortStableFunc(all, func(a, b scored) int { return cmp.Compare(b.score, a.score) })
	var out []Hotspot
	for _, h := range all[:min(len(all), cmp.Or(limit, DefaultHotspots))] {
		u := c.unit[h.node]
		out = append(out, Hotspot{g.symbol(h.node), round(h.score), callers[u], round(rank[u]),
			tested.level[h.node] != dead})
	}
	return out, s.charge(len(out) * vertexBytes)
}

func round(x float64) float64 { return math.Round(x*1000) / 1000 }

// pageRank returns ranks whose average is 1.
func (c *condensed) pageRank() []float64 {
	const damping, rounds = 0.85, 30
	n := len(c.names)
	rank := slices.Repeat([]float64{1}, n)
	for range rounds {
		next, left := make([]float64, n), float64(n)
		for _, a := range c.arcs {
			share := damping * rank[a.from] / float64(len(c.out[a.from]))
			next[a.to], left = next[a.to]+share, left-share
		}
		for u := range next {
			next[u] += left / float64(n)
		}
		rank = next
	}
	return rank
}
