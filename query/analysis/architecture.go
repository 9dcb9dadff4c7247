package analysis

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// Package describes a directory of source files.
type Package struct {
	Path           string
	Files, Symbols int
	FanIn, FanOut  int
	Community      int // from 1, the largest first
}

// Architecture returns the packages by community, and their dependencies by references.
func (s *Session) Architecture(ctx context.Context, scope Scope, depth int) (
	[]Package, []Dependency, error) {
	g, err := s.loadScope(ctx, scope, true)
	if err != nil {
		return nil, nil, err
	}
	c := g.condense(LevelPackage, depth, g.selection(scope))
	packages := make([]Package, len(c.names))
	for u, community := range c.communities() {
		packages[u] = Package{Path: c.names[u], Community: community, FanOut: len(c.out[u])}
	}
	for _, f := range g.fileList {
		if u := c.unit[f.node]; u >= 0 {
			packages[u].Files++
			packages[u].Symbols += len(f.symbols)
		}
	}
	var dependencies []Dependency
	for _, a := range c.arcs {
		packages[a.to].FanIn++
		dependencies = append(dependencies, c.dependency(a))
	}
	coldsort.SortFunc(packages, func(a, b Package) int {
		return cmp.Or(a.Community-b.Community, strings.Compare(a.Path, b.Path))
	})
	coldsort.SortStableFunc(dependencies, func(a, b Dependency) int {
		return b.References - a.References
	})
	return packages, dependencies, s.live(ctx)
}

// tie is an undirected edge, listed at both ends. Weights are integers, so that sums do not depend
// on their order.
type tie struct{ to, weight int }

// communities groups units by the Louvain method. Weights grow with the logarithm of the
// references, so that one heavily used package does not absorb the rest.
func (c *condensed) communities() []int {
	ties := make([][]tie, len(c.names))
	for _, a := range c.arcs {
		w := 1 + int(math.Log2(float64(a.weight)))
		ties[a.from], ties[a.to] = append(ties[a.from], tie{a.to, w}), append(ties[a.to], tie{a.from, w})
	}
	of := make([]int, len(ties))
	for u := range of {
		of[u] = u
	}
	for {
		group, count := regroup(ties)
		if count == len(ties) {
			break
		}
		for u := range of {
			of[u] = group[of[u]]
		}
		merged := make([][]tie, count)
		for u, list := range ties {
			for _, t := range list {
				merged[group[u]] = append(merged[group[u]], tie{group[t.to], t.weight})
			}
		}
		ties = merged
	}
	size := map[int]int{}
	for _, community := range of {
		size[community]++
	}
	number := make([]int, len(of))
	for i, community := range slices.SortedFunc(maps.Keys(size), func(a, b int) int {
		return cmp.Or(size[b]-size[a], a-b)
	}) {
		number[community] = i + 1
	}
	for u := range of {
		of[u] = number[of[u]]
	}
	return of
}

// regroup moves each vertex to the neighboring group that raises modularity most, until none moves.
func regroup(ties [][]tie) (group []int, count int) {
	const maxRounds = 20
	n, total := len(ties), 0
	group, degree := make([]int, n), make([]int, n)
	for u, list := range ties {
		group[u] = u
		for _, t := range list {
			degree[u], total = degree[u]+t.weight, total+t.weight
		}
	}
	sum, shared := slices.Clone(degree), make([]int, n)
	for round, moved := 0, true; moved && round < maxRounds; round++ {
		moved = false
		for u, list := range ties {
			for _, t := range list {
				if t.to != u {
					shared[group[t.to]] += t.weight
				}
			}
			sum[group[u]] -= degree[u]
			gain := func(g int) int { return shared[g]*total - sum[g]*degree[u] }
			best := group[u]
			for _, t := range list {
				if gain(group[t.to]) > gain(best) {
					best, moved = group[t.to], true
				}
			}
			for _, t := range list {
				shared[group[t.to]] = 0
			}
			group[u], sum[best] = best, sum[best]+degree[u]
		}
	}
	numbers := map[int]int{}
	for u, g := range group {
		if _, ok := numbers[g]; !ok {
			numbers[g] = len(numbers)
		}
		group[u] = numbers[g]
	}
	return group, len(numbers)
}
