package fragment

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/wire"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// version changes with the bytes, and with what steps that print alike do.
const version = 2

// Request asks for the rows that one shard gives for the Exchange of a query.
//
//	version  text  statistics  plan  part  now  edges  memory  n (repo name)*  params
type Request struct {
	Text       string
	Statistics []byte // that it was planned by
	Plan       string // what came of that, as EXPLAIN shows it
	Part       int
	Now        int64           // of the query, in ms since 1970
	Limits     read.Limits     // MaxEdges and MaxMemory
	Revisions  []read.Revision // Repo and Name
	Params     map[string]any
}

// Encode returns the bytes of a request, or an error of kind unsupported.
func (q *Request) Encode() ([]byte, error) {
	var e encoder
	e.Byte(version)
	e.String(q.Text)
	e.Bytes(q.Statistics)
	e.String(q.Plan)
	e.ints(int64(q.Part), q.Now, q.Limits.MaxEdges, q.Limits.MaxMemory)
	e.Uint(uint64(len(q.Revisions)))
	for i := range q.Revisions {
		e.Uint(uint64(q.Revisions[i].Repo))
		e.String(q.Revisions[i].Name)
	}
	e.value(q.Params, 0)
	return e.done()
}

// DecodeRequest reads a request; env finds the time zones of its parameters.
func DecodeRequest(b []byte, env *value.Env) (*Request, error) {
	d := decoder{Decoder: wire.Decoder{B: b}, env: env}
	if v := d.Byte(); v != version {
		return nil, Refuse("the request is of version %d, not %d", v, version)
	}
	q := &Request{Text: d.String(), Statistics: d.Bytes(), Plan: d.String(), Part: int(d.count()),
		Now: d.int(), Limits: read.Limits{MaxEdges: d.count(), MaxMemory: d.count()}}
	for range d.Count(2) {
		q.Revisions = append(q.Revisions, read.Revision{Repo: graph.RepoID(d.Uint()), Name: d.String()})
	}
	q.Params, _ = d.value(0).(map[string]any)
	return q, d.done("request")
}

const op = "query.Fragment"

// Refuse returns the error after which the node that asked runs the steps itself (F1).
func Refuse(format string, args ...any) error {
	return graph.Errorf(op, graph.KindUnsupported, format, args...)
}
