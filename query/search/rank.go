package search

import (
	"math"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/graph"
)

// Candidates is how many results each of text and vector search contributes to Fuse.
const Candidates = 50

// Signals is what ranking knows about one candidate.
type Signals struct {
	Name, Container, Path string
	Kind                  graph.VertexKind
	Test, Generated       bool
	HasVector             bool  // false in a repository without vectors
	Text                  int32 // BM25 * fulltext.ScoreOne
	Vector                int32 // cosine * (1 << 20)
}

// Score is a candidate's rank and its parts. Total is exactly their sum; higher is better.
type Score struct{ Total, Text, Vector, Name, Prior float64 }

// Fuse scores the union of the best text and vector matches. Result i belongs to candidates[i] and
// depends on neither their order nor the architecture.
func Fuse(query string, candidates []Signals) []Score {
	best := int32(1)
	for _, c := range candidates {
		best = max(best, c.Text)
	}
	_, name, isName := fulltext.SplitName(query)
	scores := make([]Score, len(candidates))
	for i, c := range slices.All(candidates) {
		s := &scores[i]
		s.Text = round(0.3 * float64(c.Text) / float64(best))
		if c.HasVector {
			s.Vector = round(float64(c.Vector) / (1 << 20))
		}
		if isName && strings.EqualFold(name, c.Name) {
			s.Name = 1
		}
		if c.Test || c.Generated {
			s.Prior = round(-0.05)
		}
		s.Total = s.Text + s.Vector + s.Name + s.Prior
	}
	return scores
}

// round keeps 20 binary places, which makes sums of parts exact.
func round(x float64) float64 { return math.Round(x*(1<<20)) / (1 << 20) }
