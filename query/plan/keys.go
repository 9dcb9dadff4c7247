package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
)

// KeyLookup narrows a LabelScan to the vertices whose properties may equal values of the row. The
// filter after it decides.
type KeyLookup struct {
	graph.Keyed
	By    []Expr // one for each property
	Many  bool   // there is one property, and By gives a list of its values
	Own   bool   // Label is not one of ingest's, so shards can scan by key
	Index string // the declared index that serves it, if any
	// Via is a built-in index on one of the properties, which serves a few rows.
	Via *IndexScan
}

// keyAccess returns a lookup by key instead of best: always in MERGE, elsewhere if a declared index
// serves it.
func (m *matchPlan) keyAccess(v *patVertex, best access) (access, bool) {
	own, builtin := v.labels.required()
	seek, _ := best.op.(*Seek)
	if seek != nil && seek.Key && m.merging && len(own) == 0 {
		seek.Merged = &graph.Keyed{Label: builtin, Properties: []string{"key"}}
	}
	if seek != nil || len(own) == 0 && !m.merging {
		return best, false
	}
	equal, member := m.keyConds(v)
	m.keyed = m.keyed || len(own) > 0 && len(equal)+len(member) > 0
	key := &KeyLookup{Keyed: graph.Keyed{Label: builtin, Properties: slices.Sorted(maps.Keys(equal))}}
	for _, name := range key.Properties {
		key.By = append(key.By, equal[name])
	}
	if indexed := m.indexed(own, key, member); indexed != nil {
		m.indexes = true
		return access{op: &LabelScan{To: v.slot, Labels: v.labels, Key: indexed},
			cost: min(best.cost, costSeek+1)}, true
	}
	if !m.merging || len(equal) == 0 {
		return best, false
	}
	if key.Own = len(own) > 0; key.Own {
		key.Label = own[0]
	}
	if key.Via, _ = best.op.(*IndexScan); len(m.joinKeys(v)) > 0 {
		best.cost = min(best.cost, costName)
	}
	return access{op: &LabelScan{To: v.slot, Labels: v.labels, Key: key}, cost: best.cost}, true
}

// indexed returns the lookup that a declared index on one of the labels serves; nil if none does.
func (m *matchPlan) indexed(labels []string, key *KeyLookup, member map[string]Expr) *KeyLookup {
	for _, label := range labels {
		on := graph.Keyed{Label: label, Properties: key.Properties}
		if index := m.options.Catalog.Covering(&on); index != nil {
			return &KeyLookup{Keyed: on, By: key.By, Own: true, Index: index.Name}
		}
		for _, name := range slices.Sorted(maps.Keys(member)) {
			on.Properties = []string{name}
			if index := m.options.Catalog.Covering(&on); index != nil {
				return &KeyLookup{Keyed: on, By: []Expr{member[name]}, Many: true, Own: true,
					Index: index.Name}
			}
		}
	}
	return nil
}

// keyConds returns, by property of v, the bound values that it equals and the lists that it is in.
func (m *matchPlan) keyConds(v *patVertex) (equal, member map[string]Expr) {
	equal, member = map[string]Expr{}, map[string]Expr{}
	note := func(into map[string]Expr, own, other Expr) {
		if p, ok := own.(*Prop); ok && p.Of == Expr(v.slot) && m.ready(other) {
			into[p.Key] = other
		}
	}
	for _, c := range m.conds {
		switch e, ok := c.expr.(*Binary); {
		case !ok || c.used || len(c.pending) > 0:
		case e.Op == ast.Eq:
			note(equal, e.L, e.R)
			note(equal, e.R, e.L)
		case e.Op == ast.MemberOf:
			note(member, e.L, e.R)
		}
	}
	return equal, member
}

// required returns the labels that every vertex must have: those of Cypher's own, and one of a kind
// if there is one.
func (l *Labels) required() (own []string, kind string) {
	for i := 0; l != nil && i < len(l.conds); i++ {
		names, ok := l.conds[i].Names(ast.LabelAnd)
		for j := 0; ok && j < len(names); j++ {
			name := names[j].Text
			if kinds, builtin := l.known[name]; !builtin {
				own = append(own, name)
			} else if list := kinds.List(); list[0].String() == name && list[0] != graph.Custom {
				kind = name
			}
		}
	}
	return own, kind
}

// text is the lookup in a printed plan.
func (k *KeyLookup) text() string {
	text := " by key " + strings.Join(k.Properties, ", ")
	if k.Index != "" {
		text += " using index " + k.Index
	}
	return text
}

// keyExpansions gives the expansions of a pattern the equalities that follow them.
func keyExpansions(ops []Op) {
	var last *Expand
	for _, op := range ops {
		filter, ok := op.(*Filter)
		if !ok {
			last, _ = op.(*Expand)
			continue
		}
		for i := 0; last != nil && i < len(filter.Conds); i++ {
			eq, ok := filter.Conds[i].(*Binary)
			if !ok || eq.Op != ast.Eq {
				continue
			}
			p, ok := eq.L.(*Prop)
			by := slotSet{}
			by.uses(eq.R)
			known := len(by) > 0 && !by[last.To.N] && (last.Edge == nil || !by[last.Edge.N])
			if ok && known && (p.Of == Expr(last.Edge) || p.Of == Expr(last.To) && !last.Into) {
				last.Keys = append(last.Keys, ExpandKey{p.Of == Expr(last.Edge), p.Key, eq.R})
			}
		}
	}
}
