package query

import (
	"context"
	"maps"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/exec"
	"github.com/codegraphdb/codegraph/query/fragment"
	"github.com/codegraphdb/codegraph/query/parse"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/value"
)

// Sink takes the answer of a query as it comes: the header once, then batches of rows. An error
// ends the query.
type Sink interface {
	Header(columns []string) error
	Rows(Batch) error
}

const opParse, opExecute = "query.Parse", "query.Execute"

// QueryError is a mistake in the text of a query. Its kind is graph.KindInvalid, or
// graph.KindUnsupported for what Cypher has and this version does not run.
type QueryError struct {
	Err          error        // has the kind
	Cause        *parse.Error // has the class, in openCypher's words
	Line, Column int          // from 1; columns count characters
	Rendered     string       // the line with a caret, and what was expected
}

// Error returns the message with the place in the query.
func (e *QueryError) Error() string { return e.Err.Error() }

// Unwrap returns the error with its kind, and the one with its class.
func (e *QueryError) Unwrap() []error { return []error{e.Err, e.Cause} }

func planWith(text string, o plan.Options) (*plan.Query, error) {
	stmt, err := parse.Query(text)
	if err != nil {
		return nil, queryError(err)
	}
	q, err := plan.Make(stmt, o)
	if err != nil {
		return nil, queryError(err)
	}
	return q, nil
}

// Explain returns the plan of a query, one step a line, without running it.
func (e *Env) Explain(text string) (string, error) {
	o := e.planOptions(nil)
	o.Params = nil // they come when it runs
	q, err := planWith(text, o)
	if err != nil {
		return "", err
	}
	return q.String(), nil
}

func queryError(err error) error {
	e, ok := err.(*parse.Error)
	if !ok {
		return err
	}
	kind := graph.KindInvalid
	switch e.Code {
	case parse.CodeUnsupported:
		kind = graph.KindUnsupported
	case parse.CodeTooLarge:
		kind = graph.KindLimit
	}
	err = &graph.Error{Op: opParse, Kind: kind, Msg: e.Error(), Remedy: e.Hint}
	return &QueryError{Err: err, Cause: e, Line: e.Line, Column: e.Column, Rendered: e.Render()}
}

// Execute runs a Cypher query and passes its answer to sink. Parameters are Values without symbols,
// edges and paths. A query that begins with EXPLAIN gives its plan, one step a row; after PROFILE
// the trailer has the plan with what the steps took. AS OF gives a *PastError where Past is not
// set.
func (e *Env) Execute(ctx context.Context, text string, params map[string]Value,
	sink Sink) (*Trailer, error) {
	params, err := checkParams(params)
	if err != nil {
		return nil, err
	}
	q, err := e.planIndexed(ctx, text, params, e.planOptions(params))
	if err != nil {
		return nil, err
	}
	q = e.localPlan(q, text, params)
	if q.Batches && !q.Explain {
		return nil, ErrBatches
	}
	if q.Writes && !q.Explain {
		return nil, ErrWrites
	}
	if err := e.past(q, params); err != nil && !q.Explain {
		return nil, err
	}
	c, ctx := e.begin(ctx)
	defer c.cancel()
	c.constant = !readsGraph(q)
	if q.Explain {
		return c.end(""), explainTo(sink, q)
	}
	if err := sink.Header(q.Columns); err != nil {
		return nil, err
	}
	profile := e.profile(q)
	err = exec.Run(ctx, c.r, q, exec.RunOptions{Params: params, Env: e.functions(),
		Procedures: c.procedure, Sink: sink.Rows, Profile: profile, Fork: e.Fork,
		Request: func() *fragment.Request {
			return &fragment.Request{Text: text, Statistics: e.Statistics.Encode()}
		},
		OnBound: func(err error) error { return c.cut(ctx, err) }})
	if err != nil {
		return nil, err
	}
	if q.Calls {
		for i := range e.Snapshot.Revisions {
			rev := &e.Snapshot.Revisions[i]
			c.gap(GapUnresolved, rev.Unresolved, false, "%s: %d calls are not resolved", rev.Name,
				rev.Unresolved)
		}
	}
	warnings := c.warnings(ctx, q)
	t := c.end("")
	t.Warnings, t.Profile = warnings, profiled(q, profile)
	return t, nil
}

// planOptions say what the query may use.
func (e *Env) planOptions(params map[string]Value) plan.Options {
	o := plan.Options{Plain: e.Plain, Statistics: e.Statistics}
	o.Params = func(name string) bool {
		_, ok := params[name]
		return ok
	}
	o.Procedures = func(name string) (*check.Procedure, bool) {
		if e.Procedures != nil {
			if p := e.Procedures(name); p != nil {
				return &p.Procedure, true
			}
		}
		return builtinSignature(name)
	}
	return o
}

// functions returns what functions may ask of the outside. The time is the same for a whole query.
func (e *Env) functions() *value.Env {
	if e.Functions != nil {
		return e.Functions
	}
	now := time.Now().UnixMilli()
	return &value.Env{Random: rand.Float64, Now: func() int64 { return now }, Zones: time.LoadLocation}
}

// warnings lists the names that the query mentions and the graph seems to lack.
func (c *call) warnings(ctx context.Context, q *plan.Query) []Warning {
	var out []Warning
	for _, d := range q.Doubts {
		if c.r.Lacks(ctx, d) {
			out = append(out, Warning{d.Error.Line, d.Error.Column, d.Error.Message, d.Error.Hint})
		}
	}
	return out
}

func explainTo(sink Sink, q *plan.Query) error {
	if err := sink.Header([]string{"plan"}); err != nil {
		return err
	}
	var lines []Value
	for line := range strings.Lines(q.String()) {
		lines = append(lines, strings.TrimSuffix(line, "\n"))
	}
	return sink.Rows(Batch{lines})
}

// checkParams refuses values that a query cannot compute with, and turns machine-sized integers
// into int64.
func checkParams(params map[string]Value) (map[string]Value, error) {
	out, copied := params, false
	for name, v := range params {
		switch v.(type) {
		case string, int64:
			continue
		}
		if !copied {
			out, copied = maps.Clone(params), true
		}
		v = widen(v)
		if err := value.Check("parameter $"+name, v); err != nil {
			return nil, &graph.Error{Op: opExecute, Kind: graph.KindInvalid, Err: err}
		}
		out[name] = v
	}
	return out, nil
}

// widen copies a value and makes int64 of every int.
func widen(v Value) Value {
	switch v := v.(type) {
	case int:
		return int64(v)
	case []Value:
		out := make([]Value, len(v))
		for i := range v {
			out[i] = widen(v[i])
		}
		return out
	case map[string]Value:
		out := make(map[string]Value, len(v))
		for k, x := range v {
			out[k] = widen(x)
		}
		return out
	}
	return v
}
