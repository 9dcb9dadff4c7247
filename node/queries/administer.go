package queries

import (
	"context"
	"strings"
	"time"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// command is SHOW QUERIES or KILL QUERY id. Neither reads the graph, nor waits for its turn: they
// are for a node that has too much to do.
type command struct {
	kill bool
	id   string
}

// administration returns what a text commands; nil if it is a query, or what only one can answer.
func administration(text string, params map[string]query.Value) *command {
	word, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	if !strings.EqualFold(word, "SHOW") && !strings.EqualFold(word, "KILL") {
		return nil
	}
	stmt, err := parse.Query(text)
	if err != nil {
		return nil // package query says why
	}
	call, ok := stmt.Parts[0].Clauses[0].(*ast.Call)
	if !ok || call.Star || call.Yield != nil || call.Where != nil {
		return nil
	}
	if name := call.Procedure.Text; name != "dbms.listQueries" && name != "dbms.killQuery" {
		return nil
	}
	if len(call.Args) == 0 {
		return &command{}
	}
	c := &command{kill: true}
	switch arg := call.Args[0].(type) {
	case *ast.String:
		c.id = arg.Value
	case *ast.Param:
		c.id, _ = params[arg.Name].(string)
	}
	return c
}

// administer does what was commanded and answers as a query would.
func (s *Server) administer(ctx context.Context, c *command,
	stream queryv1.QueryService_ExecuteServer) error {
	began := time.Now()
	var found []*queryv1.RunningQuery
	trailer := &queryv1.Trailer{Complete: true}
	if c.kill {
		if c.id == "" {
			return graph.Errorf("query.CancelQuery", graph.KindInvalid, "KILL QUERY requires an id").
				WithRemedy("write KILL QUERY 'id'; SHOW QUERIES lists them")
		}
		resp, err := s.CancelQuery(ctx, &queryv1.CancelQueryRequest{QueryId: c.id})
		if err != nil {
			return err
		}
		found = append(found, resp.GetQuery())
	} else {
		resp, err := s.ListQueries(ctx, &queryv1.ListQueriesRequest{})
		if err != nil {
			return err
		}
		found = resp.GetQueries()
		for _, node := range resp.GetUnreachable() {
			trailer.Complete = false
			trailer.Gaps = append(trailer.Gaps, &queryv1.Gap{Detail: node, Partial: true,
				Cause: queryv1.GapCause_GAP_CAUSE_SHARD_UNAVAILABLE})
		}
	}
	trailer.Cost = &queryv1.Cost{ElapsedMicros: uint64(time.Since(began).Microseconds())}
	rows := make(query.Batch, len(columns))
	for _, q := range found {
		for i, v := range cells(q) {
			rows[i] = append(rows[i], v)
		}
	}
	header := &queryv1.Header{}
	for _, c := range columns {
		header.Columns = append(header.Columns, c.Name)
	}
	return stream.Send(&queryv1.ExecuteResponse{Header: header, Rows: wire.Rows(rows),
		Trailer: trailer})
}
