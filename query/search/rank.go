package search

import (
	"math"
	"strings"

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

// Ranking computes in integers with this unit: one standard deviation among the candidates.
const rankUnit = 1 << 20

// The share of text in percent; vectors have the rest. make eval-search TUNE=1 checks the first.
const (
	baseTextShare = 22 // plus one per word, since one vector blurs a long query
	maxTextShare  = 48
	nameTextShare = 60 // for an identifier
)

const (
	testPenalty      = rankUnit / 2
	generatedPenalty = rankUnit / 2
	valuePenalty     = rankUnit / 4 // fields, variables and constants match easily, being short
)

// Fuse scores the union of the best text and vector matches. Result i belongs to candidates[i] and
// depends on neither their order nor the architecture.
//
// Text and vector scores are standardized, which makes the mix independent of the model's range of
// cosines. A candidate without a vector gets all of its weight from text.
func Fuse(query string, candidates []Signals) []Score {
	var texts, vectors []int64
	for _, c := range candidates {
		if texts = append(texts, int64(c.Text)); c.HasVector {
			vectors = append(vectors, int64(c.Vector))
		}
	}
	text, vector, names := spreadOf(texts), spreadOf(vectors), newNameMatcher(query)
	share := min(baseTextShare+int64(len(strings.Fields(query))), maxTextShare)
	if names.isName {
		share = nameTextShare
	}
	// One step of a name match outweighs all other parts.
	step := max(text.scale(text.high), vector.scale(vector.high)) + 2*rankUnit

	scores := make([]Score, len(candidates))
	for i := range candidates {
		c := &candidates[i]
		t, v, name, prior := text.scale(int64(c.Text)), int64(0), names.bonus(c, step), -penalty(c)
		if c.HasVector {
			t, v = t*share/100, vector.scale(int64(c.Vector))*(100-share)/100
		}
		scores[i] = Score{
			Total: float64(t+v+name+prior) / rankUnit,
			Text:  float64(t) / rankUnit, Vector: float64(v) / rankUnit,
			Name: float64(name) / rankUnit, Prior: float64(prior) / rankUnit,
		}
	}
	return scores
}

func penalty(c *Signals) (p int64) {
	if c.Test {
		p += testPenalty
	}
	if c.Generated {
		p += generatedPenalty
	}
	switch c.Kind {
	case graph.Field, graph.Variable, graph.Constant, graph.EnumMember:
		p += valuePenalty
	}
	return p
}

// spread describes the distribution of one raw score.
type spread struct{ mean, deviation, high int64 }

func spreadOf(values []int64) spread {
	var sum, high, squares int64
	n := int64(max(len(values), 1))
	for _, x := range values {
		sum, high = sum+x, max(high, x)
	}
	for _, x := range values {
		half := (x - sum/n) / 2 // its square cannot overflow
		squares += half * half / n
	}
	// The floor keeps tiny differences among a few similar candidates from looking large.
	return spread{sum / n, max(2*int64(math.Sqrt(float64(squares))), high/100, 1), high}
}

// scale returns the z-score of x, shifted by three deviations so that it need not be negative.
func (s spread) scale(x int64) int64 {
	return max(0, (x-s.mean)*rankUnit/s.deviation+3*rankUnit)
}
