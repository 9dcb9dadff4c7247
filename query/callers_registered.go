package query

import (
	"context"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/uses"
)

// listRegistered turns the places at which a framework or a template is known to call v into
// dynamic calls from their files. It returns the other places.
func (c *call) listRegistered(ctx context.Context, v *read.Vertex, repo graph.RepoID,
	places []uses.Place) (rest []uses.Place, err error) {
	const confidence = 50 // as for other dynamic calls
	var files []*read.Vertex
	sites := map[*read.Vertex][]uses.Place{}
	for _, p := range places {
		if !p.Calls {
			rest = append(rest, p)
			continue
		}
		file := c.r.Vertex(graph.IDOf(graph.PathKey(repo, strings.Split(p.Path, "/"))))
		if sites[file] == nil {
			files = append(files, file)
		}
		sites[file] = append(sites[file], p)
	}
	if len(files) == 0 {
		return rest, nil
	}
	if err := c.r.Fetch(ctx, files, false); err != nil {
		return nil, err
	}
	for _, file := range files {
		if file.Props == nil || file.Props.Kind != graph.File {
			rest = append(rest, sites[file]...)
			continue
		}
		e := &read.Edge{Type: graph.Calls, Src: file.ID, Dst: v.ID, Resolution: graph.Dynamic,
			Provenance: graph.FromSyntax, Confidence: confidence, Count: uint32(len(sites[file]))}
		for _, p := range sites[file] {
			e.Sites = append(e.Sites, p.Place)
		}
		c.registered = append(c.registered, Relation{Symbol: c.r.Symbol(file), Edge: e, Depth: 1})
	}
	return rest, nil
}

// addRegistered appends the calls that listRegistered found, within the limit on rows.
func (c *call) addRegistered(ctx context.Context, relations []Relation) ([]Relation, error) {
	if len(c.registered) == 0 {
		return relations, nil
	}
	all := slices.Concat(relations, c.registered)
	if most := c.r.Limits().MaxRows; len(all) > most {
		return all[:most], c.cut(ctx, read.RowLimit(most))
	}
	return all, nil
}
