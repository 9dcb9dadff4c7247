package fragment

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/wire"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// Reply is some of the rows that a shard gives.
//
//	first  rows  vertices  edges  n met*  n (figure*7)*  n (n value*)*
type Reply struct {
	First, Rows int64     // how many came before, how many these are
	Cost        read.Cost // since the first row
	Met         []bool    // for each name in doubt of the plan
	Steps       []Step    // for each line of the plan; in the last reply of a PROFILE
	Columns     [][]any   // what the Exchange passes; nil stands for nulls
}

// Step is what a step took on a shard.
type Step struct {
	Rows, Batches, Nanos, Memory int64
	Read                         read.ShardRead
}

// Encode returns the bytes of a reply, or an error of kind unsupported.
func (p *Reply) Encode() ([]byte, error) {
	e := encoder{described: map[graph.VertexID]bool{}}
	e.ints(p.First, p.Rows, p.Cost.VerticesRead, p.Cost.EdgesVisited)
	e.Uint(uint64(len(p.Met)))
	for _, met := range p.Met {
		e.Bool(met)
	}
	e.Uint(uint64(len(p.Steps)))
	for _, s := range p.Steps {
		e.ints(s.Rows, s.Batches, s.Nanos, s.Memory, s.Read.Requests, s.Read.Rows, s.Read.Edges)
	}
	e.Uint(uint64(len(p.Columns)))
	for _, c := range p.Columns {
		e.list(c, 0)
	}
	return e.done()
}

// DecodeReply reads a reply. Its vertices and edges become those of r.
func DecodeReply(b []byte, r *read.Reader, env *value.Env) (*Reply, error) {
	d := decoder{Decoder: wire.Decoder{B: b}, env: env, reader: r}
	p := &Reply{First: d.count(), Rows: d.count(),
		Cost: read.Cost{VerticesRead: d.count(), EdgesVisited: d.count()}}
	for range d.Count(1) {
		p.Met = append(p.Met, d.Bool())
	}
	for range d.Count(1) {
		p.Steps = append(p.Steps, Step{d.count(), d.count(), d.count(), d.count(),
			read.ShardRead{Requests: d.count(), Rows: d.count(), Edges: d.count()}})
	}
	p.Columns = make([][]any, d.Count(1))
	for i := range p.Columns {
		if c := d.list(0); int64(len(c)) == p.Rows {
			p.Columns[i] = c
		} else if len(c) > 0 {
			d.Fail()
		}
	}
	if p.Rows > read.BatchRows {
		d.Fail()
	}
	return p, d.done("reply")
}
