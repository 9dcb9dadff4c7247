package vector

import "slices"

const (
	// prunedDegree leaves free slots, so that most reverse edges are added without pruning.
	prunedDegree = 24
	// minDegree is reached with the nearest rejected candidates if too few are diverse.
	minDegree = 18
)

// pruner is the scratch space for choosing the neighbors of a row.
type pruner struct {
	candidates []candidate
	open       []candidate
	rows       []uint32
	scores     []int32
}

// addEdge links source to target, and prunes the neighbors of source if they overflow.
func (p *pruner) addEdge(g *Graph, source, target uint32) {
	n := g.node(source)
	if !n.full() {
		n.link(target)
		return
	}
	p.rows = append(append(p.rows[:0], n.neighbors()...), target)
	p.candidates = p.candidates[:0]
	for i, score := range p.scoreRows(g, source) {
		p.candidates = append(p.candidates, newCandidate(score, p.rows[i]))
	}
	p.prune(g, source, p.candidates)
}

// prune replaces the neighbors of row with candidates in diverse directions: nearest first, each
// chosen neighbor eliminates the candidates that are closer to it than to row.
func (p *pruner) prune(g *Graph, row uint32, candidates []candidate) {
	slices.Sort(candidates)
	n := g.node(row)
	n.unlinkAll()
	p.open = append(p.open[:0], candidates...)
	for open := p.open; len(open) > 0 && len(n.neighbors()) < prunedDegree; {
		chosen := open[len(open)-1].row()
		n.link(chosen)
		p.rows = p.rows[:0]
		for _, c := range open[:len(open)-1] {
			p.rows = append(p.rows, c.row())
		}
		kept := 0
		for i, score := range p.scoreRows(g, chosen) {
			if score <= open[i].score() && score < ScoreOne {
				open[kept] = open[i]
				kept++
			}
		}
		open = open[:kept]
	}
	for i := len(candidates) - 1; i >= 0 && len(n.neighbors()) < minDegree; i-- {
		if !slices.Contains(n.neighbors(), candidates[i].row()) {
			n.link(candidates[i].row())
		}
	}
}

// scoreRows returns the scores of p.rows against a row.
func (p *pruner) scoreRows(g *Graph, row uint32) []int32 {
	p.scores = resize(p.scores, len(p.rows))
	return g.segment.scoreRows(p.scores, g.segment.point(row), p.rows)
}
