package query

import (
	"context"
	"errors"

	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/query/exec"
	"github.com/codegraphdb/codegraph/query/fragment"
	"github.com/codegraphdb/codegraph/query/plan"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/value"
)

// RunFragment is the other end of Sharded.Send: it runs a fragment of another node's query on a
// Source of one shard, and passes on the replies. Snapshot, statistics and bounds are those of the
// request, but for Limits.Lender; the deadline is that of ctx.
func (e *Env) RunFragment(ctx context.Context, request []byte, reply func([]byte) error) error {
	functions := *e.functions()
	req, err := fragment.DecodeRequest(request, &functions)
	if err != nil {
		return err
	}
	key := planKey{text: req.Text, params: paramNames(req.Params), foreign: string(req.Statistics)}
	q, err := e.Plans.get(key, func() (*plan.Query, error) {
		o := e.planOptions(req.Params)
		o.Statistics = statistics.Decode(req.Statistics)
		return planWith(req.Text, o)
	})
	if err != nil || q.String() != req.Plan {
		return fragment.Refuse("this node produced a different plan")
	}
	functions.Now, req.Limits.Lender = func() int64 { return req.Now }, e.Limits.Lender
	r := read.NewReader(e.Source, &Snapshot{Revisions: req.Revisions}, req.Limits)
	defer r.Close()
	f := exec.Fragment{Query: q, Part: req.Part, Reply: reply}
	err = f.Run(ctx, r, exec.RunOptions{Params: req.Params, Env: &functions, Profile: e.profile(q)})
	if mistake := (*value.Error)(nil); errors.As(err, &mistake) {
		return fragment.Refuse("%v", err) // who asked meets it too, and knows its class then
	}
	return err
}
