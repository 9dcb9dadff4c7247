package query

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// surveySample is how many vertices of each kind db.schema.* reads in each shard.
const surveySample = 500

// surveyProcedures describe the shape of the graph, as Neo4j's procedures of these names do.
func surveyProcedures() []builtin {
	property := []check.Field{field("propertyName", check.String), field("propertyTypes", check.List),
		field("mandatory", check.Boolean)}
	nodes := append([]check.Field{field("nodeType", check.String), field("nodeLabels", check.List)},
		property...)
	return []builtin{
		procedureOf("db.schema.nodeTypeProperties", 0, nil, nodes, nodeTypeProperties),
		procedureOf("db.schema.relTypeProperties", 0, nil,
			append([]check.Field{field("relType", check.String)}, property...), relTypeProperties),
		procedureOf("db.schema.visualization", 0, nil,
			[]check.Field{field("nodes", check.List), field("relationships", check.List)}, visualization),
	}
}

// survey visits all vertices that Cypher made or labelled and a sample of the others, each once. A
// gap says so if the sample left some out.
func (c *call) survey(ctx context.Context, visit func([]*read.Vertex) error) error {
	seen := map[graph.VertexID]bool{}
	fresh := func(vs []*read.Vertex) error {
		return visit(slices.DeleteFunc(slices.Clone(vs), func(v *read.Vertex) bool {
			had := seen[v.ID]
			seen[v.ID] = true
			return had
		}))
	}
	if err := c.eachChanged(ctx, fresh); err != nil {
		return err
	}
	left := int64(0)
	for _, k := range graph.Kinds {
		spec := &graph.ScanSpec{Index: graph.IndexKind, Kinds: graph.NewKindSet(k.Kind), Doc: true}
		all, err := c.r.Count(ctx, spec)
		if err != nil {
			return err
		}
		left, spec.Limit = left+all, surveySample
		err = c.r.Scan(ctx, spec, func(vs []*read.Vertex) error {
			left -= int64(len(vs))
			return fresh(vs)
		})
		if err != nil {
			return err
		}
	}
	c.gap(GapLimit, uint64(max(left, 0)), false, "db.schema reads a sample: %d vertices were left out",
		left)
	return nil
}

// surveyEdges visits the outgoing edges of the vertices of survey.
func (c *call) surveyEdges(ctx context.Context, visit func([]*read.EdgeHandle) error) error {
	return c.survey(ctx, func(vs []*read.Vertex) error {
		var all []*read.EdgeHandle
		err := c.r.Expand(ctx, vs, graph.ExpandSpec{Out: true}, func(i int, es []graph.HalfEdge) error {
			for j := range es {
				all = append(all, read.HoldEdge(vs[i], c.r.Vertex(es[j].Other), &es[j]))
			}
			return nil
		})
		if err != nil {
			return err
		}
		return visit(all)
	})
}

// shape is what the vertices with the same labels, or the edges of a type, have.
type shape struct {
	labels []string
	count  int
	has    map[string]int             // by property
	types  map[string]map[string]bool // by property
}

type shapes map[string]*shape

func (all shapes) add(labels []string, of value.Content) error {
	name := ""
	for _, l := range labels {
		name += ":`" + l + "`"
	}
	if all[name] == nil {
		all[name] = &shape{labels: labels, has: map[string]int{}, types: map[string]map[string]bool{}}
	}
	s := all[name]
	s.count++
	props, err := of.LoadProperties()
	for key, v := range props {
		if s.has[key]++; s.types[key] == nil {
			s.types[key] = map[string]bool{}
		}
		s.types[key][propertyType(v)] = true
	}
	return err
}

// propertyType names a type as Neo4j's schema procedures do.
func propertyType(v any) string {
	if list, ok := v.([]any); ok {
		return propertyType(append(slices.Clip(list), "")[0]) + "Array"
	}
	return map[string]string{"BOOLEAN": "Boolean", "STRING": "String", "INTEGER": "Long",
		"FLOAT": "Double", "DATE": "Date", "LOCAL TIME": "LocalTime", "ZONED TIME": "Time",
		"LOCAL DATETIME": "LocalDateTime", "ZONED DATETIME": "DateTime",
		"DURATION": "Duration"}[value.TypeName(v)]
}

// yield gives a row for each property of each shape, and one for a shape without any.
func (all shapes) yield(p *ProcedureCall, withLabels bool) error {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s, head := all[name], []any{name}
		if withLabels {
			head = []any{name, textList(s.labels)}
		}
		if len(s.has) == 0 {
			if err := p.Yield(append(head, nil, nil, false)...); err != nil {
				return err
			}
		}
		for _, key := range slices.Sorted(maps.Keys(s.has)) {
			types := textList(slices.Sorted(maps.Keys(s.types[key])))
			if err := p.Yield(append(head, key, types, s.has[key] == s.count)...); err != nil {
				return err
			}
		}
	}
	return nil
}

func textList(texts []string) []any {
	out := make([]any, len(texts))
	for i, s := range texts {
		out[i] = s
	}
	return out
}

func nodeTypeProperties(c *call, p *ProcedureCall) error {
	all := shapes{}
	err := c.survey(p.Ctx, func(vs []*read.Vertex) error {
		err := c.r.Fetch(p.Ctx, vs, true)
		for i := 0; err == nil && i < len(vs); i++ {
			var labels []string
			if labels, err = vs[i].LoadLabels(); err == nil {
				err = all.add(labels, vs[i])
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	return all.yield(p, true)
}

func relTypeProperties(c *call, p *ProcedureCall) error {
	all := shapes{}
	err := c.surveyEdges(p.Ctx, func(edges []*read.EdgeHandle) error {
		err := c.r.Fill(p.Ctx, edges)
		for i := 0; err == nil && i < len(edges); i++ {
			err = all.add([]string{edges[i].Type}, edges[i])
		}
		return err
	})
	if err != nil {
		return err
	}
	return all.yield(p, false)
}

// visualization yields one row: a virtual vertex for each label, and a virtual edge for each type
// that leads from one label to another.
func visualization(c *call, p *ProcedureCall) error {
	labels := map[string]bool{}
	collect := *p
	collect.Yield = func(row ...any) error { labels[row[0].(string)] = true; return nil }
	if err := listLabels(c, &collect); err != nil {
		return err
	}
	links := map[[3]string]bool{}
	err := c.surveyEdges(p.Ctx, func(edges []*read.EdgeHandle) error {
		return c.linkLabels(p.Ctx, edges, links)
	})
	if err != nil {
		return err
	}
	edges := []any{}
	order := func(a, b [3]string) int { return slices.Compare(a[:], b[:]) }
	for _, l := range coldsort.SortedFunc(maps.Keys(links), order) {
		labels[l[0]], labels[l[2]] = true, true
		h := graph.MadeHalf(l[1], graph.EdgeID{1}, graph.Properties{"name": l[1]})
		h.Out = true
		edges = append(edges, &read.HoldEdge(c.labelVertex(l[0]), c.labelVertex(l[2]), &h).Edge)
	}
	vertices := []any{}
	for _, label := range slices.Sorted(maps.Keys(labels)) {
		vertices = append(vertices, &c.labelVertex(label).Vertex)
	}
	return p.Yield(vertices, edges)
}

// linkLabels adds the label of the source, the type and the label of the target of each edge.
func (c *call) linkLabels(ctx context.Context, edges []*read.EdgeHandle,
	links map[[3]string]bool) error {
	targets := make([]*read.Vertex, len(edges))
	for i, e := range edges {
		targets[i] = e.Dst
	}
	if err := c.r.Fetch(ctx, targets, false); err != nil {
		return err
	}
	for _, e := range edges {
		from, err := e.Src.LoadLabels()
		if err != nil {
			return err
		}
		to, err := e.Dst.LoadLabels()
		if err != nil {
			return err
		}
		for _, a := range from {
			for _, b := range to {
				links[[3]string{a, e.Type, b}] = true
			}
		}
	}
	return nil
}

// labelVertex returns the virtual vertex that stands for a label.
func (c *call) labelVertex(label string) *read.Vertex {
	key := graph.ManagerCypher + " . schema/`" + strings.ReplaceAll(label, "`", "``") + "`."
	v := c.r.Vertex(graph.IDOf(key))
	c.r.SetProps(v, &graph.Vertex{ID: v.ID, Kind: graph.Custom, Key: key, Name: label,
		Labels: []string{label}, Properties: graph.Properties{"name": label}}, true)
	return v
}
