package query

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/check"
)

// cypherDialect is the version by which Neo4j's clients choose their syntax. Later ones would make
// them use features that we lack, such as vector indexes.
const cypherDialect = "5.0.0"

// clientProcedures are what Neo4j's clients and scripts call to learn about the server.
func clientProcedures() []builtin {
	name, seconds := field("name", check.String), field("seconds", check.Integer)
	row := func(values ...any) func(*call, *ProcedureCall) error {
		return func(_ *call, p *ProcedureCall) error { return p.Yield(values...) }
	}
	return []builtin{
		procedureOf("dbms.components", 0, nil,
			[]check.Field{name, field("versions", check.List), field("edition", check.String)},
			row("codegraph", []any{cypherDialect}, "community")),
		procedureOf("db.ping", 0, nil, []check.Field{field("success", check.Boolean)}, row(true)),
		procedureOf("db.info", 0, nil, []check.Field{name}, row("codegraph")),
		procedureOf("db.awaitIndexes", 0, []check.Field{seconds}, nil,
			func(c *call, p *ProcedureCall) error { return requireBuilt(c.env, p, nil) }),
		procedureOf("db.awaitIndex", 1, []check.Field{name, seconds}, nil,
			func(c *call, p *ProcedureCall) error {
				name, _ := p.Args[0].(string)
				return requireBuilt(c.env, p, &name)
			}),
	}
}

// requireBuilt fails if the named index, or any for nil, is being built. A query reads one
// snapshot, so waiting would not change the answer.
func requireBuilt(e *Env, p *ProcedureCall, name *string) error {
	if e.Restricted {
		return graph.Errorf(opExecute, graph.KindForbidden,
			"checking indexes needs the right to read all repositories")
	}
	catalog, err := e.catalog(p.Ctx, 0)
	if err != nil {
		return err
	}
	found := name == nil
	for i := range catalog {
		d := &catalog[i]
		if name != nil && d.Name != *name {
			continue
		}
		if found = true; d.State == graph.IndexPopulating {
			return graph.Errorf(opExecute, graph.KindConflict, "index %s is still being built", d.Name).
				WithRemedy("retry, or run its CREATE statement with IF NOT EXISTS, which waits")
		}
	}
	if !found {
		return graph.Errorf(opExecute, graph.KindNotFound, "there is no index %q", *name)
	}
	return nil
}
