package analysis

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	record "github.com/codegraphdb/codegraph/query/uses"
)

// inheritedTies pairs the methods of the subject's name that a subtype makes override each other.
func (p *planner) inheritedTies(ctx context.Context) (map[node][]node, error) {
	named := slices.DeleteFunc(slices.Clone(p.order), func(n node) bool {
		return p.vertex[n].Name != p.subject.Name
	})
	bases, err := p.usesFinder().Bases(ctx, p.definitions(named))
	inherited := map[node][]node{}
	p.structural = map[node][]node{}
	for i, list := range bases {
		for _, base := range list {
			ties := inherited
			if base.Structural {
				ties = p.structural
			}
			if a, b := named[i], p.find(base.ID); p.defines(base.ID) {
				ties[a], ties[b] = append(ties[a], b), append(ties[b], a)
			}
		}
	}
	return inherited, err
}

// readRecord adds the recorded places that are not sites already. Those that depend on the name are
// uncertain sites; the others raise the risk.
func (p *planner) readRecord(ctx context.Context) error {
	found, err := p.placesOf(ctx, p.definitions(p.subject.nodes), record.KeepNames)
	if p.rev.LacksUses {
		p.doubt("this revision has no record of uses other than calls; ingest it again")
	}
	listed := map[graph.Place]bool{}
	for _, s := range slices.Concat(p.home, p.Uncertain) {
		listed[s.Place] = s.Repo == p.rev.Name && s.role != roleDefinition
	}
	doubt := func(at graph.Place, why string) {
		if !listed[at] {
			listed[at] = true
			p.Uncertain = append(p.Uncertain, Site{Repo: p.rev.Name, Place: at, Evidence: why})
		}
	}
	for i, places := range found {
		n := p.subject.nodes[i]
		for _, place := range places {
			switch {
			case listed[place.Place]:
			case p.kind == Rename && p.survivesRename(n, place):
				listed[place.Place] = true
				p.raise(mediumRisk, "see %s:%d: %s", place.Path, place.Line, place.Why())
			default:
				doubt(place.Place, place.Why())
			}
		}
		for _, m := range p.structural[n] {
			if !slices.Contains(p.subject.nodes, m) {
				doubt(placeOf(p.vertex[m]), "a member of the same name, which may have to match structurally")
			}
		}
	}
	return err
}

// survivesRename reports whether a place reaches n without its name: a route's handler, a class
// that is registered as a value, and the constructor that is renamed with it.
func (p *planner) survivesRename(n node, place record.Place) bool {
	if place.ByName() || place.Way == usage.Computed {
		return false
	}
	v := p.vertex[n]
	return (typeKinds.Has(v.Kind) || v.Kind == graph.Constructor) && !place.Weak ||
		p.hasEdge(n, graph.NewEdgeSet(graph.Handles))
}
