package graded

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/parse"
	"github.com/codegraphdb/codegraph/query/querytest/reference"
	"github.com/codegraphdb/codegraph/query/querytest/tck"
	"github.com/codegraphdb/codegraph/query/value"
)

// Engine is the engine as a database that querytest/tck can grade. Queries that write run on
// querytest/reference.
type Engine struct {
	Shards int  // 0 stands for 1
	Remote int  // so many of them are on other nodes
	Plain  bool // see query.Env
	// Cached keeps plans and runs each query twice: what counts is the second answer.
	Cached  bool
	Counted bool // plans go by the statistics of the graph
	Profile bool // all queries begin with PROFILE
	Own     int  // queries that the engine ran itself
	// Parallel makes the graph seem so large that shards run on goroutines of their own.
	Parallel bool

	reference reference.Graded
	source    *seen // nil if the graph has changed
	plans     *query.Plans
	// spoil, if set, plants a bug: it changes what the engine sees.
	spoil func(*seen)
	// disturb, if set, changes what another node replies.
	disturb            func(*replies)
	fragments, refused int // that other nodes ran, and did not
	forks              atomic.Int64
}

// Reset implements tck.Database.
func (e *Engine) Reset(procedures []tck.Procedure) error {
	e.source, e.plans = nil, nil
	if e.Cached {
		e.plans = query.NewPlans()
	}
	return e.reference.Reset(procedures)
}

// Run implements tck.Database.
func (e *Engine) Run(text string, params map[string]any) (*tck.Result, error) {
	if writes(text) {
		e.source = nil
		return e.reference.Run(text, params)
	}
	if e.source == nil {
		vertices, edges := e.reference.Elements()
		e.source = see(vertices, edges, max(e.Shards, 1))
		if e.spoil != nil {
			e.spoil(e.source)
		}
	}
	e.Own++
	env := &query.Env{Source: spread{e.source, e}, Snapshot: &query.Snapshot{},
		Procedures: e.procedure, Functions: e.reference.Functions(), Plain: e.Plain, Plans: e.plans}
	if e.Counted {
		env.Statistics = e.source.Statistics()
	}
	if e.Parallel {
		env.Statistics = new(*e.source.Statistics())
		env.Statistics.Scale(100_000, 1)
		env.Fork = func() (query.Source, func()) {
			e.forks.Add(1)
			return env.Source, func() {}
		}
	}
	if e.Profile {
		text = "PROFILE " + text
	}
	out, err := e.ask(env, text, params)
	if e.Cached && err == nil {
		out, err = e.ask(env, text, params)
	}
	if err != nil {
		return nil, reference.Failure(err)
	}
	return out, nil
}

func (e *Engine) ask(env *query.Env, text string, params map[string]any) (*tck.Result, error) {
	out := &result{source: e.source}
	_, err := env.Execute(context.Background(), text, params, out)
	return &out.Result, err
}

// writes tells whether a query changes the graph; one that is not right does not.
func writes(text string) bool {
	stmt, err := parse.Query(text)
	if err != nil {
		return false
	}
	info, err := check.Query(stmt, check.Options{})
	return err == nil && info.Writes
}

// procedure finds a procedure of the scenario.
func (e *Engine) procedure(name string) *query.Procedure {
	p := e.reference.Procedure(name)
	if p == nil {
		return nil
	}
	return &query.Procedure{Procedure: p.Procedure, Run: func(c *query.ProcedureCall) error {
		rows, err := p.Run(c.Args)
		if err != nil {
			return err
		}
		for _, r := range rows {
			if err := c.Yield(r...); err != nil {
				return err
			}
		}
		return nil
	}}
}

// result is an answer in the values that querytest/tck compares.
type result struct {
	tck.Result
	source *seen
}

// Header implements query.Sink.
func (r *result) Header(columns []string) error {
	r.Columns = columns
	return nil
}

// Rows implements query.Sink.
func (r *result) Rows(b query.Batch) error {
	for _, w := range b.Rows() {
		out := make([]any, len(w))
		for i, v := range w {
			out[i] = r.value(v)
		}
		r.Result.Rows = append(r.Result.Rows, out)
	}
	return nil
}

func (r *result) value(v query.Value) any {
	switch v := v.(type) {
	case *query.Symbol:
		return &value.Vertex{ID: r.vertex(v.ID).ID, Labels: v.Labels, Properties: loaded(v.Properties)}
	case *query.Edge:
		return &value.Edge{ID: v.ID, Type: v.Named(), From: r.vertex(v.Src), To: r.vertex(v.Dst),
			Properties: loaded(v.Properties)}
	case *query.Path:
		p := &value.Path{}
		for _, s := range v.Symbols {
			p.Vertices = append(p.Vertices, r.value(s).(*value.Vertex))
		}
		for _, e := range v.Edges {
			p.Edges = append(p.Edges, r.value(e).(*value.Edge))
		}
		return p
	case []query.Value:
		out := make([]any, len(v))
		for i, x := range v {
			out[i] = r.value(x)
		}
		return out
	case map[string]query.Value:
		out := make(map[string]any, len(v))
		for k, x := range v {
			out[k] = r.value(x)
		}
		return out
	}
	return v
}

// vertex returns what a vertex is compared as.
func (r *result) vertex(id graph.VertexID) *value.Vertex {
	if r.source == nil {
		return &value.Vertex{ID: id}
	}
	return r.source.back[id]
}

func loaded(props graph.Properties) map[string]any {
	env := &value.Env{Zones: time.LoadLocation}
	out := make(map[string]any, len(props))
	for name, v := range props {
		out[name] = env.Load(v)
	}
	return out
}
