package queries

import (
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/check"
)

// columns are those of SHOW QUERIES and KILL QUERY.
var columns = []check.Field{text("id"), text("query"), text("tag"), text("principal"),
	number("elapsedMillis"), number("memory"), text("node")}

func text(name string) check.Field {
	return check.Field{Name: name, Type: check.Type{Is: check.String, Of: check.Any}}
}

func number(name string) check.Field {
	return check.Field{Name: name, Type: check.Type{Is: check.Integer, Of: check.Any}}
}

// cells is a query as a row of columns.
func cells(q *queryv1.RunningQuery) []any {
	return []any{q.GetId(), q.GetQuery(), q.GetTag(), q.GetPrincipal(),
		int64(q.GetElapsedMicros() / 1000), int64(q.GetMemory()), q.GetNode()}
}

// procedure is Server.procedure, except that a read-only request cannot end a query.
func (q *question) procedure(name string) *query.Procedure {
	p := q.server.procedure(name)
	if req, ok := q.req.(*queryv1.ExecuteRequest); ok && req.GetReadOnly() &&
		name == "dbms.killQuery" {
		p.Run = func(*query.ProcedureCall) error { return errReadOnly() }
	}
	return p
}

// procedure finds what SHOW QUERIES and KILL QUERY stand for within a query.
func (s *Server) procedure(name string) *query.Procedure {
	p := &query.Procedure{Procedure: check.Procedure{Name: name, Out: columns}}
	switch name {
	case "dbms.listQueries":
		p.Run = func(c *query.ProcedureCall) error {
			resp, err := s.ListQueries(c.Ctx, &queryv1.ListQueriesRequest{})
			if err != nil {
				return err
			}
			for _, q := range resp.GetQueries() {
				if err := c.Yield(cells(q)...); err != nil {
					return err
				}
			}
			return nil
		}
	case "dbms.killQuery":
		p.In = []check.Field{text("id")}
		p.Run = func(c *query.ProcedureCall) error {
			id, ok := c.Args[0].(string)
			if !ok {
				return graph.Errorf("query.CancelQuery", graph.KindInvalid, "a query id must be a string")
			}
			resp, err := s.CancelQuery(c.Ctx, &queryv1.CancelQueryRequest{QueryId: id})
			if err != nil {
				return err
			}
			return c.Yield(cells(resp.GetQuery())...)
		}
	default:
		return nil
	}
	return p
}
