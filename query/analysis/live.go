package analysis

import "github.com/codegraphdb/codegraph/graph"

// liveness is how surely a symbol is used.
type liveness uint8

const (
	dead liveness = iota
	possiblyLive
	live
)

// marker finds what a set of roots reaches. A method is reached through an interface or a base
// class once both its type and the overridden method are.
type marker struct {
	*Graph
	level    []liveness
	cause    []node // what reached it
	queue    []node
	mentions map[node][]node // further edges, by name alone
	named    map[node]bool   // methods of dead types whose name is in use
}

func newMarker(g *Graph) *marker {
	return &marker{Graph: g, level: make([]liveness, len(g.vertex)),
		cause: make([]node, len(g.vertex))}
}

func (m *marker) mark(n node, level liveness, cause node) {
	if m.vertex[n] != nil && m.level[n] < level {
		m.level[n], m.cause[n], m.queue = level, cause, append(m.queue, n)
	}
}

// postpone notes that the name of a method is in use, and reports whether that has to wait for its
// type: without a value of the type, no call reaches the method.
func (m *marker) postpone(n node) bool {
	p := m.parent[n]
	if p == none || m.level[p] != dead {
		return false
	}
	m.named[n] = true
	return true
}

// spread marks what the queued nodes reach.
func (m *marker) spread(level liveness) {
	for i := 0; i < len(m.queue); i++ {
		n := m.queue[i]
		v := m.vertex[n]
		for _, e := range m.out[n] {
			if uses(v, e.typ) || e.typ == graph.Contains && m.parent[e.to] == n &&
				m.livesWithType(e.to, level) {
				m.mark(e.to, level, n)
			}
		}
		if p := m.parent[n]; p != none {
			m.mark(p, level, n)
		}
		for _, to := range m.mentions[n] {
			if !m.postpone(to) {
				m.mark(to, level, n)
			}
		}
		if v.Kind != graph.Method {
			continue
		}
		for _, l := range m.in[n] {
			if p := m.parent[l.from]; m.edge(l).typ == graph.Overrides && (p == none || m.level[p] > dead) {
				m.mark(l.from, level, n)
			}
		}
	}
	m.queue = m.queue[:0]
}

// livesWithType reports whether a member is reached as soon as its type is.
func (m *marker) livesWithType(n node, level liveness) bool {
	v := m.vertex[n]
	switch v.Kind {
	case graph.Field, graph.EnumMember, graph.Constructor:
		return true
	case graph.Method:
		for _, e := range m.out[n] {
			if e.typ == graph.Overrides && (m.vertex[e.to] == nil || m.level[e.to] > dead) {
				return true
			}
		}
		if protocolMethod(v) {
			return true
		}
	}
	return level == possiblyLive && (m.named[n] || m.memberDoubt(n) != "")
}

// memberDoubt says why a member of a live type may be needed although nothing refers to it.
func (g *Graph) memberDoubt(n node) string {
	switch v := g.vertex[n]; {
	case v.Has(graph.FlagAbstract):
		return "never called, but implementations and assertions may depend on it"
	case v.Has(graph.FlagExported) || rulesOf(v.Lang).reflective || g.calledFromOutside(n):
		return "no known use, but reflection or an external interface may reach it"
	}
	return ""
}
