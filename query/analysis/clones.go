package analysis

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// CloneRequest asks for duplicated code. Zero values mean the defaults.
type CloneRequest struct {
	Scope
	MinLines      int
	MinSimilarity float64 // 1 compares only hashes
}

// CloneGroup is a set of callables that resemble the first one.
type CloneGroup struct {
	Symbols         []*Symbol
	Exact           bool
	Similarity      float64
	DuplicatedLines int
}

// body stands for the callables with one body hash.
type body struct {
	nodes  []node
	lines  int
	vector []int8
	norm   float64
}

func lineCount(v *graph.Vertex) int { return int(v.Span.EndLine) - int(v.Span.Line) + 1 }

// Clones groups callables with equal bodies, and those with similar vectors.
func (s *Session) Clones(ctx context.Context, req CloneRequest) ([]CloneGroup, error) {
	threshold := cmp.Or(req.MinSimilarity, 0.95)
	if !(threshold >= 0.8 && threshold <= 1) {
		return nil, invalid("the similarity must be between 0.8 and 1, not %v", threshold)
	}
	g, err := s.loadScope(ctx, req.Scope, false)
	if err != nil {
		return nil, err
	}
	var bodies []*body
	byHash, selected := map[uint64]*body{}, g.selection(req.Scope)
	for _, n := range g.order {
		v := g.vertex[n]
		if v.BodyHash == 0 || lineCount(v) < cmp.Or(req.MinLines, 6) || !selected(v) ||
			v.Has(graph.FlagGenerated) {
			continue
		}
		if byHash[v.BodyHash] == nil {
			if empty, err := g.emptyBody(ctx, n); err != nil {
				return nil, err
			} else if empty {
				continue
			}
			byHash[v.BodyHash] = &body{lines: lineCount(v)}
			bodies = append(bodies, byHash[v.BodyHash])
		}
		byHash[v.BodyHash].nodes = append(byHash[v.BodyHash].nodes, n)
	}
	var out []CloneGroup
	add := func(nodes []node, similarity float64, exact bool) {
		group := CloneGroup{Exact: exact, Similarity: round(similarity)}
		for i, n := range nodes {
			if group.Symbols = append(group.Symbols, g.symbol(n)); i > 0 {
				group.DuplicatedLines += lineCount(g.vertex[n])
			}
		}
		out = append(out, group)
	}
	for _, b := range bodies {
		if len(b.nodes) > 1 {
			add(b.nodes, 1, true)
		}
	}
	if threshold < 1 {
		err = g.similarBodies(ctx, bodies, threshold, func(nodes []node, similarity float64) {
			add(nodes, similarity, false)
		})
	}
	coldsort.SortStableFunc(out, func(a, b CloneGroup) int {
		return b.DuplicatedLines - a.DuplicatedLines
	})
	return out, err
}

// emptyBody reports whether a callable has only a signature, comments and placeholders.
func (g *Graph) emptyBody(ctx context.Context, n node) (bool, error) {
	v := g.vertex[n]
	if v.Complexity > 1 {
		return false, nil
	}
	text, err := g.text(ctx, n)
	tokens := spelling(text, v.Lang)
	end := len(tokens)
	for end > 0 && (isListed(tokens[end-1], "; , . pass") || strings.HasSuffix(tokens[end-1], `"""`)) {
		end--
	}
	last := strings.Join(tokens[max(end-2, 0):end], " ")
	return last == "{ }" || last == ") end" || strings.HasSuffix(last, " :"), err
}

// loadVectors returns the bodies that have a stored vector.
func (g *Graph) loadVectors(ctx context.Context, bodies []*body) (out []*body, err error) {
	byFile := map[string]map[graph.VertexID]*body{}
	for _, b := range bodies {
		v := g.vertex[b.nodes[0]]
		if byFile[v.Path] == nil {
			byFile[v.Path] = map[graph.VertexID]*body{}
		}
		byFile[v.Path][v.ID] = b
	}
	for _, f := range g.fileList {
		if byFile[f.path] == nil || g.state.Index == nil {
			continue
		}
		d, err := g.document(ctx, f, graph.RowSymbols, graph.RowVectors)
		if err != nil {
			return nil, err
		}
		if d == nil {
			continue
		}
		model := g.state.Index.Model()
		codes, ok := d.Codes(model.ID, model.Dim)
		for i := 0; ok && i < len(d.Symbols); i++ {
			if b := byFile[f.path][d.Symbols[i].ID]; b != nil {
				b.vector = slices.Clone(codes[i*model.Dim : (i+1)*model.Dim])
				b.norm = math.Sqrt(float64(dot(b.vector, b.vector)))
			}
		}
		if err := g.session.charge(len(byFile[f.path]) * (model.Dim + nodeBytes)); err != nil {
			return nil, err
		}
	}
	out = slices.DeleteFunc(slices.Clone(bodies), func(b *body) bool { return b.norm == 0 })
	if missing := len(bodies) - len(out); missing > 0 {
		g.session.unindexed("%s: %d callables have no vector and were compared only by hash",
			g.rev.Name, missing)
	}
	return out, nil
}

func dot(a, b []int8) (sum int) {
	for i, x := range a {
		sum += int(x) * int(b[i])
	}
	return sum
}

// similarBodies groups each body with the later ones that resemble it. It sorts the bodies several
// times by the signs of different coordinates, and compares only neighbors in these orders.
func (g *Graph) similarBodies(ctx context.Context, bodies []*body, threshold float64,
	yield func([]node, float64)) error {
	const orders, window, bits = 24, 8, 32
	bodies, err := g.loadVectors(ctx, bodies)
	if err != nil || len(bodies) == 0 {
		return err
	}
	dim := len(bodies[0].vector)
	similar := map[int]map[int]float64{}
	keys := make([]uint64, len(bodies))
	for order := range orders {
		if err := g.session.live(ctx); err != nil {
			return err
		}
		for i, b := range bodies {
			var key uint64
			for bit := range bits {
				key = key<<1 | uint64(uint8(b.vector[(order*dim/orders+bit)%dim])>>7)
			}
			keys[i] = key<<32 | uint64(i)
		}
		slices.Sort(keys)
		for at, key := range keys {
			for _, other := range keys[at+1 : min(at+1+window, len(keys))] {
				i, j := int(min(uint32(key), uint32(other))), int(max(uint32(key), uint32(other)))
				if cosine := resemblance(bodies[i], bodies[j]); cosine >= threshold {
					if similar[i] == nil {
						similar[i] = map[int]float64{}
					}
					similar[i][j] = cosine
				}
			}
		}
	}
	taken := make([]bool, len(bodies))
	for i, b := range bodies {
		var members []int
		for j := range similar[i] {
			if !taken[i] && !taken[j] {
				taken[j], members = true, append(members, j)
			}
		}
		slices.Sort(members)
		nodes, lowest := []node{b.nodes[0]}, 1.0
		for _, j := range members {
			nodes, lowest = append(nodes, bodies[j].nodes[0]), min(lowest, similar[i][j])
		}
		if len(members) > 0 {
			yield(nodes, lowest)
		}
	}
	return nil
}

// resemblance is the cosine of two bodies; zero if their lengths differ by more than a quarter.
func resemblance(a, b *body) float64 {
	if 4*min(a.lines, b.lines) < 3*max(a.lines, b.lines) {
		return 0
	}
	return float64(dot(a.vector, b.vector)) / (a.norm * b.norm)
}
