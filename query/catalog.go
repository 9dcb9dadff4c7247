package query

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/plan"
)

// catalog reads the declared indexes from the shard that has a slot. Every shard has them all.
func (e *Env) catalog(ctx context.Context, near graph.Slot) (c graph.Catalog, err error) {
	if !e.Indexes {
		return nil, nil
	}
	spec := &graph.ScanSpec{Index: graph.IndexCatalog}
	if src, ok := e.Source.(Sharded); ok {
		for _, s := range src.Shards() {
			if s.Slots.Has(near) {
				spec.Shard = s.ID
			}
		}
	}
	err = e.Source.Scan(ctx, spec, func(found []graph.Vertex) (err error) {
		if len(found) > 0 {
			c, err = graph.CatalogOf(&found[0])
		}
		return err
	})
	return c, err
}

// Catalog returns the declared indexes.
func (e *Env) Catalog(ctx context.Context) (graph.Catalog, error) { return e.catalog(ctx, 0) }

// planIndexed is plan with the declared indexes. It reads them only if one could serve the query.
func (e *Env) planIndexed(ctx context.Context, text string, params map[string]Value,
	o plan.Options) (*plan.Query, error) {
	q, err := e.plan(text, params, o)
	if err != nil {
		return nil, schemaOr(text, err)
	}
	return e.withIndexes(ctx, q, o, func(o plan.Options) (*plan.Query, error) {
		return e.plan(text, params, o)
	})
}

// withIndexes plans again with the catalog, and keeps the first plan unless an index serves.
func (e *Env) withIndexes(ctx context.Context, q *plan.Query, o plan.Options,
	again func(plan.Options) (*plan.Query, error)) (_ *plan.Query, err error) {
	if !q.Keyed {
		return q, nil
	}
	if o.Catalog, err = e.catalog(ctx, 0); err != nil || len(o.Catalog) == 0 {
		return q, err
	}
	indexed, err := again(o)
	if err != nil || indexed.Indexes {
		return indexed, err
	}
	return q, nil
}

// ExplainIndexed is Explain with the declared indexes. It calls open for the graph only if one
// could serve the query.
func (e *Env) ExplainIndexed(ctx context.Context, text string, open func() (*Env, error)) (
	string, error) {
	o := e.planOptions(nil)
	o.Params = nil
	with := func(o plan.Options) (*plan.Query, error) { return planWith(text, o) }
	q, err := with(o)
	if err == nil && q.Keyed {
		if e, err = open(); err == nil {
			q, err = e.withIndexes(ctx, q, o, with)
		}
	}
	if err != nil {
		return "", err
	}
	return q.String(), nil
}

// catalogProcedures are what SHOW INDEXES and SHOW CONSTRAINTS stand for.
func catalogProcedures() []builtin {
	text := func(name string) check.Field { return field(name, check.String) }
	columns := func(last string) []check.Field {
		return []check.Field{text("name"), text("state"), text("type"), text("entityType"),
			field("labelsOrTypes", check.List), field("properties", check.List), text(last)}
	}
	return []builtin{
		procedureOf("db.indexes", 0, nil, columns("owningConstraint"),
			func(c *call, p *ProcedureCall) error { return c.listCatalog(p, false) }),
		procedureOf("db.constraints", 0, nil, columns("ownedIndex"),
			func(c *call, p *ProcedureCall) error { return c.listCatalog(p, true) }),
	}
}

func (c *call) listCatalog(p *ProcedureCall, constraints bool) error {
	if c.env.Restricted {
		return graph.Errorf(opExecute, graph.KindForbidden,
			"listing indexes and constraints needs the right to read all repositories")
	}
	catalog, err := c.env.catalog(p.Ctx, 0)
	for i := 0; err == nil && i < len(catalog); i++ {
		d := &catalog[i]
		kind, state := "RANGE", "DROPPING"
		switch d.State {
		case graph.IndexPopulating:
			state = "POPULATING"
		case graph.IndexOnline:
			state = "ONLINE"
		}
		var partner any
		if d.Unique {
			partner = d.Name
		}
		if constraints {
			kind = "UNIQUENESS"
		}
		if d.Unique || !constraints {
			err = p.Yield(d.Name, state, kind, "NODE", []any{d.Label}, textList(d.Order), partner)
		}
	}
	return err
}
