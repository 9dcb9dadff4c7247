package analysis

import (
	"cmp"
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// Cycle is a strongly connected component.
type Cycle struct {
	Members []string
	Breaks  []Dependency // a minimal set whose removal leaves no cycle
}

// Cycles lists the dependency cycles, the largest first.
func (s *Session) Cycles(ctx context.Context, scope Scope, level Level) ([]Cycle, error) {
	g, err := s.loadScope(ctx, scope, true)
	if err != nil {
		return nil, err
	}
	c := g.condense(cmp.Or(level, LevelPackage), 0, g.selection(scope))
	component, groups := c.components()
	var out []Cycle
	for _, members := range groups {
		breaks, err := c.feedbackArcs(ctx, members, component)
		if err != nil {
			return nil, err
		}
		var cycle Cycle
		for _, u := range members {
			cycle.Members = append(cycle.Members, c.name(u))
		}
		for _, a := range breaks {
			cycle.Breaks = append(cycle.Breaks, c.dependency(a))
		}
		out = append(out, cycle)
	}
	coldsort.SortStableFunc(out, func(a, b Cycle) int { return len(b.Members) - len(a.Members) })
	return out, nil
}

// components numbers the strongly connected components, dependencies first (Tarjan), and lists
// those with several members.
func (c *condensed) components() (component []int, groups [][]int) {
	type frame struct{ unit, next int }
	n := len(c.names)
	component = slices.Repeat([]int{-1}, n)
	index, low := make([]int, n), make([]int, n)
	var stack []int
	visited, found := 0, 0
	for root := range n {
		if index[root] != 0 {
			continue
		}
		for calls := []frame{{root, 0}}; len(calls) > 0; {
			f := &calls[len(calls)-1]
			u := f.unit
			if index[u] == 0 {
				visited++
				index[u], low[u], stack = visited, visited, append(stack, u)
			}
			if f.next < len(c.out[u]) {
				if w := c.arcs[c.out[u][f.next]].to; index[w] == 0 {
					calls = append(calls, frame{w, 0}) // this arc is looked at again afterwards
				} else if f.next++; component[w] < 0 {
					low[u] = min(low[u], low[w])
				}
				continue
			}
			if calls = calls[:len(calls)-1]; low[u] != index[u] {
				continue
			}
			var members []int
			for w := -1; w != u; stack = stack[:len(stack)-1] {
				w = stack[len(stack)-1]
				component[w], members = found, append(members, w)
			}
			if found++; len(members) > 1 {
				groups = append(groups, slices.Sorted(slices.Values(members)))
			}
		}
	}
	coldsort.SortFunc(groups, func(a, b []int) int { return a[0] - b[0] })
	return component, groups
}

// feedbackArcs returns few and light arcs whose removal makes a component acyclic. It orders the
// members greedily, takes the arcs that point backwards, and puts back each that closes no cycle.
func (c *condensed) feedbackArcs(ctx context.Context, members, component []int) ([]arc, error) {
	var arcs []arc
	touching := map[int][]arc{}
	for _, u := range members {
		for _, i := range c.out[u] {
			if a := c.arcs[i]; component[a.to] == component[u] {
				arcs = append(arcs, a)
				touching[u], touching[a.to] = append(touching[u], a), append(touching[a.to], a)
			}
		}
	}
	position, err := c.linearOrder(ctx, members, touching)
	if err != nil {
		return nil, err
	}
	kept := map[int][]int{}
	var back, out []arc
	for _, a := range arcs {
		if position[a.from] < position[a.to] {
			kept[a.from] = append(kept[a.from], a.to)
		} else {
			back = append(back, a)
		}
	}
	coldsort.SortStableFunc(back, func(a, b arc) int { return b.weight - a.weight })
	for _, a := range back {
		if err := c.g.session.live(ctx); err != nil {
			return nil, err
		}
		if shortestPath(a.to, a.from, func(u int) []int { return kept[u] }) != nil {
			out = append(out, a)
		} else {
			kept[a.from] = append(kept[a.from], a.to)
		}
	}
	slices.Reverse(out)
	return out, nil
}

// linearOrder is the heuristic of Eades, Lin and Smyth: sinks go last, and sources, or else the
// member with the largest surplus of outgoing weight, go first.
func (c *condensed) linearOrder(ctx context.Context, members []int, touching map[int][]arc) (
	map[int]int, error) {
	in, out := make([]int, len(c.names)), make([]int, len(c.names))
	for _, u := range members {
		for _, a := range touching[u] {
			if a.from == u {
				out[u], in[a.to] = out[u]+a.weight, in[a.to]+a.weight
			}
		}
	}
	position, left := map[int]int{}, slices.Clone(members)
	for first, last := 0, len(left)-1; len(left) > 0; {
		if err := c.g.session.live(ctx); err != nil {
			return nil, err
		}
		best := 0
		for i, u := range left {
			if in[u] == 0 || out[u] == 0 {
				best = i
				break
			}
			if b := left[best]; out[u]-in[u] > out[b]-in[b] {
				best = i
			}
		}
		u := left[best]
		if left = slices.Delete(left, best, best+1); out[u] == 0 {
			position[u], last = last, last-1
		} else {
			position[u], first = first, first+1
		}
		for _, a := range touching[u] {
			if a.from == u {
				in[a.to] -= a.weight
			} else {
				out[a.from] -= a.weight
			}
		}
	}
	return position, nil
}

// shortestPath returns the units on a path, with both ends; nil if there is none.
func shortestPath(from, to int, next func(int) []int) []int {
	previous := map[int]int{from: from}
	for queue := []int{from}; len(queue) > 0; queue = queue[1:] {
		u := queue[0]
		if u == to {
			path := []int{to}
			for ; u != from; u = previous[u] {
				path = append(path, previous[u])
			}
			slices.Reverse(path)
			return path
		}
		for _, w := range next(u) {
			if _, seen := previous[w]; !seen {
				previous[w], queue = u, append(queue, w)
			}
		}
	}
	return nil
}

// route names the units on a shortest path; nil if there is none.
func (c *condensed) route(from, to int) (names []string) {
	for _, u := range shortestPath(from, to, func(u int) (next []int) {
		for _, i := range c.out[u] {
			next = append(next, c.arcs[i].to)
		}
		return next
	}) {
		names = append(names, c.name(u))
	}
	return names
}
