package rollout

import (
	"context"
	"fmt"
	"io"
	"net/http"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// Instance is a node as its driver sees it.
type Instance struct {
	Node *adminv1.Node
	// Name is what the operator calls it: a pod, a host or a number.
	Name string
	// Release is what it runs; empty if that is unknown or it is being replaced.
	Release string
	// Failure says why its process is known not to run.
	Failure string
}

// Driver restarts nodes with another release: an image, a binary or a version.
type Driver interface {
	// Name identifies the driver and its deployment in the record.
	Name() string
	// Instances returns the nodes in a stable order; the first is the canary.
	Instances(ctx context.Context, nodes []*adminv1.Node) ([]Instance, error)
	// Metrics returns a node's /metrics page.
	Metrics(ctx context.Context, in Instance) ([]byte, error)
	// Check fails if a release cannot be installed. It changes nothing.
	Check(ctx context.Context, release string) error
	// Approve remembers that the operator has named the record's releases (RO4).
	Approve(ctx context.Context, r *Record) error
	// Replace restarts a node with the record's target. It may return before the node is up.
	Replace(ctx context.Context, in Instance, r *Record) error
	// Finish is called once all nodes run the record's target.
	Finish(ctx context.Context, r *Record) error
}

// Target is the release that the nodes are being moved to.
func (r *Record) Target() string {
	if r.Phase == RollingBack || r.Phase == RolledBack {
		return r.From
	}
	return r.To
}

const maxMetrics = 32 << 20

// fetchMetrics reads /metrics from an ops port.
func fetchMetrics(ctx context.Context, address string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/metrics", nil)
	if err != nil {
		return nil, err
	}
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req) // no proxy, no redirects
	if err != nil {
		return nil, err
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", req.URL, resp.Status)
	}
	return io.ReadAll(io.LimitReader(resp.Body, maxMetrics))
}

func notApproved(release, where string) error {
	return graph.Errorf("", graph.KindForbidden,
		"the upgrade record names %q, which `cgctl upgrade start` did not record in %s", release, where)
}

func notMember(name string) error {
	return graph.Errorf("", graph.KindConflict,
		"%s does not match exactly one node of the connected cluster", name).
		WithRemedy("check --address or --context, and run `cgctl doctor`")
}
