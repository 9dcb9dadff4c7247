package link

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// Definitions returns the definitions that have an external symbol as an alias.
func (l *Linker) Definitions(ctx context.Context, external *graph.Vertex) ([]*graph.Vertex, error) {
	symbol := external.Symbol()
	wanted, packages := []string{external.Name}, map[string]bool{}
	if name, members := graph.ExportNameOf(symbol); members > 0 {
		origins, recorded, err := l.exportOrigins(ctx, name, members)
		if err != nil || !recorded && name.Manager == graph.ManagerGo {
			return nil, err
		}
		for _, n := range origins {
			wanted, packages[n.Path[0]] = append(wanted, n.Path[len(n.Path)-1]), true
		}
	}
	slices.Sort(wanted)
	var found []*graph.Vertex
	for _, text := range slices.Compact(wanted) {
		spec := &graph.ScanSpec{Index: graph.IndexName, Value: text}
		err := l.r.Scan(ctx, spec, func(batch []*read.Vertex) error {
			for _, v := range batch {
				s := v.Props.Symbol()
				n, _ := graph.ExportNameOf(s)
				if s.Manager == symbol.Manager && (len(n.Path) == 0 || packages[n.Path[0]]) {
					found = append(found, v.Props)
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	if err := l.findNames(ctx, found); err != nil {
		return nil, err
	}
	found = slices.DeleteFunc(found, func(v *graph.Vertex) bool {
		return !slices.Contains(l.candidateIDs(v.ID), external.ID)
	})
	// A variable or type alias that only renames another definition gives way to it.
	if targets := slices.DeleteFunc(slices.Clone(found), func(v *graph.Vertex) bool {
		return valueKinds.Has(v.Kind) || v.Kind == graph.TypeAlias
	}); len(targets) > 0 {
		return targets, nil
	}
	return found, nil
}
