package query

import (
	"context"
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// builtin is a procedure that there is always. It reads through the question that calls it, so that
// its bounds hold and its gaps are told. To add one, write it and put it into builtins.
type builtin struct {
	check.Procedure
	run func(c *call, p *ProcedureCall) error
}

// builtins is never written after its making.
var builtins = func() map[string]*builtin {
	out := map[string]*builtin{}
	for _, b := range slices.Concat(showProcedures(), surveyProcedures(),
		schemaProcedures(), codeProcedures(), searchProcedures(), analysisProcedures(),
		catalogProcedures(), clientProcedures()) {
		out[b.Name], signatures[b.Name] = &b, &b.Procedure
	}
	return out
}()

// procedureOf makes a builtin; the last of in may be left out if least is smaller.
func procedureOf(name string, least int, in, out []check.Field,
	run func(c *call, p *ProcedureCall) error) builtin {
	return builtin{check.Procedure{Name: name, In: in, Out: out, Least: least}, run}
}

func field(name string, kind check.Kinds) check.Field {
	return check.Field{Name: name, Type: check.Type{Is: kind, Of: check.Any}}
}

// builtinSignature finds the signature of a builtin.
func builtinSignature(name string) (*check.Procedure, bool) {
	b := builtins[name]
	if b == nil {
		return nil, false
	}
	return &b.Procedure, true
}

// procedure returns what CALL runs.
func (c *call) procedure(name string) *Procedure {
	if c.env.Procedures != nil {
		if p := c.env.Procedures(name); p != nil {
			return p
		}
	}
	b := builtins[name]
	if b == nil {
		return nil
	}
	return &Procedure{Procedure: b.Procedure, Run: func(p *ProcedureCall) error { return b.run(c, p) }}
}

// schemaProcedures tell what there is in the graph.
func schemaProcedures() []builtin {
	text := func(name string) []check.Field { return []check.Field{field(name, check.String)} }
	return []builtin{
		procedureOf("db.labels", 0, nil, text("label"), listLabels),
		procedureOf("db.relationshipTypes", 0, nil, text("relationshipType"), listTypes),
		procedureOf("db.propertyKeys", 0, nil, text("propertyKey"), listProperties),
	}
}

// yieldSorted yields names, each in a row.
func yieldSorted(p *ProcedureCall, names map[string]bool) error {
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if err := p.Yield(name); err != nil {
			return err
		}
	}
	return nil
}

// listLabels yields the labels that vertices have, but for those that are only pointed at.
func listLabels(c *call, p *ProcedureCall) error {
	names := map[string]bool{}
	for _, k := range graph.Kinds {
		spec := &graph.ScanSpec{Index: graph.IndexKind, Kinds: graph.NewKindSet(k.Kind)}
		n, err := c.r.Count(p.Ctx, spec)
		if err != nil {
			return err
		}
		if n > 0 && k.Kind != graph.Custom {
			names[k.Label] = true
		}
	}
	err := c.eachChanged(p.Ctx, func(vs []*read.Vertex) error {
		for _, v := range vs {
			for _, l := range v.Props.Labels {
				names[l] = true
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return yieldSorted(p, names)
}

// eachChanged passes the vertices that Cypher made or gave a label.
func (c *call) eachChanged(ctx context.Context, yield func([]*read.Vertex) error) error {
	for _, spec := range []*graph.ScanSpec{
		{Index: graph.IndexLabel, Match: graph.MatchPrefix},
		{Index: graph.IndexKind, Kinds: graph.NewKindSet(graph.Custom)},
	} {
		if err := c.r.Scan(ctx, spec, yield); err != nil {
			return err
		}
	}
	return nil
}

// listTypes yields the edge types of the schema, and those that Cypher made up at the vertices that
// it made or gave a label.
func listTypes(c *call, p *ProcedureCall) error {
	names := map[string]bool{}
	for _, t := range graph.EdgeTypes {
		names[t.Name] = t.Type != graph.CustomEdge
	}
	delete(names, graph.CustomEdge.String())
	err := c.eachChangedEdge(p.Ctx, func(h *graph.HalfEdge) { names[h.Named()] = true })
	if err != nil {
		return err
	}
	return yieldSorted(p, names)
}

func (c *call) eachChangedEdge(ctx context.Context, visit func(*graph.HalfEdge)) error {
	return c.eachChanged(ctx, func(vs []*read.Vertex) error {
		spec := graph.ExpandSpec{Out: true, In: true}
		return c.r.Expand(ctx, vs, spec, func(_ int, edges []graph.HalfEdge) error {
			for i := range edges {
				visit(&edges[i])
			}
			return nil
		})
	})
}

// listProperties yields the properties of the schema, and those that Cypher gave to what listTypes
// looks at.
func listProperties(c *call, p *ProcedureCall) error {
	names := map[string]bool{}
	for _, info := range slices.Concat(graph.VertexProperties, graph.EdgeProperties) {
		names[info.Name] = true
	}
	add := func(props graph.Properties) {
		for name := range props {
			names[name] = true
		}
	}
	err := c.eachChanged(p.Ctx, func(vs []*read.Vertex) error {
		for _, v := range vs {
			add(v.Props.Properties)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := c.eachChangedEdge(p.Ctx, func(h *graph.HalfEdge) { add(h.Properties) }); err != nil {
		return err
	}
	return yieldSorted(p, names)
}

// codeProcedures are the typed calls, for use within a query. A symbol is given as a vertex or as a
// text that names it, like the Symbol of a Ref.
func codeProcedures() []builtin {
	symbol := field("symbol", check.Vertex|check.String)
	related := []check.Field{field("node", check.Vertex), field("depth", check.Integer),
		field("type", check.String), field("line", check.Integer)}
	oneHop := func(spec func(*read.Vertex) graph.ExpandSpec,
		gaps func(*call, context.Context, *read.Vertex) error) func(*call, *ProcedureCall) error {
		return func(c *call, p *ProcedureCall) error {
			v, err := c.argument(p, 0)
			if err != nil || v == nil {
				return err
			}
			found, err := c.oneHop(p.Ctx, v, spec(v), spec(v).In)
			if err != nil {
				return err
			}
			if err := gaps(c, p.Ctx, v); err != nil {
				return err
			}
			return c.yieldRelations(p, found)
		}
	}
	return []builtin{
		procedureOf("cg.callers", 1, []check.Field{symbol}, related,
			oneHop(callersSpec, (*call).unresolvedCallers)),
		procedureOf("cg.callees", 1, []check.Field{symbol}, related,
			oneHop(calleesSpec, (*call).unresolvedCallees)),
		procedureOf("cg.impact", 1, []check.Field{symbol, field("depth", check.Integer)}, related,
			callImpact),
		procedureOf("cg.path", 2, []check.Field{field("from", symbol.Type.Is),
			field("to", symbol.Type.Is), field("depth", check.Integer)},
			[]check.Field{field("path", check.Path)}, callPath),
	}
}

// argument returns the symbol that an argument names; nil for null.
func (c *call) argument(p *ProcedureCall, i int) (*read.Vertex, error) {
	switch v := p.Args[i].(type) {
	case nil:
		return nil, nil
	case string:
		return c.resolve(p.Ctx, Ref{Symbol: v})
	case *value.Vertex:
		u := c.r.Vertex(v.ID)
		return u, c.r.Fetch(p.Ctx, []*read.Vertex{u}, false)
	}
	return nil, value.Errorf(value.TypeError, value.InvalidArgumentType,
		"a symbol must be a node or a name, not %s", value.KindOf(p.Args[i]))
}

// number returns an optional argument that is an integer between 1 and most.
func number(p *ProcedureCall, i, absent, most int) (int, error) {
	if i >= len(p.Args) || p.Args[i] == nil {
		return absent, nil
	}
	n, ok := p.Args[i].(int64)
	if !ok || n < 1 || n > int64(most) {
		return 0, value.Errorf(value.ArgumentError, value.NumberOutOfRange,
			"argument %d must be an integer between 1 and %d", i+1, most)
	}
	return int(n), nil
}

func (c *call) yieldRelations(p *ProcedureCall, found []Relation) error {
	for i := range found {
		rel := &found[i]
		var line any
		if len(rel.Edge.Sites) > 0 {
			line = int64(rel.Edge.Sites[0].Line)
		}
		err := p.Yield(c.r.Vertex(rel.Symbol.ID), int64(rel.Depth), rel.Edge.Named(), line)
		if err != nil {
			return err
		}
	}
	return nil
}

func callImpact(c *call, p *ProcedureCall) error {
	depth, err := number(p, 1, DefaultImpactDepth, MaxImpactDepth)
	if err != nil {
		return err
	}
	v, err := c.argument(p, 0)
	if err != nil || v == nil {
		return err
	}
	found, err := c.impact(p.Ctx, v, depth)
	if err != nil {
		return err
	}
	return c.yieldRelations(p, found)
}

func callPath(c *call, p *ProcedureCall) error {
	depth, err := number(p, 2, DefaultPathDepth, MaxPathDepth)
	if err != nil {
		return err
	}
	var ends [2]*read.Vertex
	for i := range ends {
		if ends[i], err = c.argument(p, i); err != nil || ends[i] == nil {
			return err
		}
	}
	search := &read.PathSearch{From: ends[0], To: ends[1], Out: true,
		Types: graph.NewEdgeSet(graph.Calls), Max: depth}
	found, err := c.shortestRoute(p.Ctx, search)
	if err != nil || found == nil {
		return err
	}
	path, err := c.pathValue(p.Ctx, search, found)
	if err != nil {
		return err
	}
	return p.Yield(path)
}
