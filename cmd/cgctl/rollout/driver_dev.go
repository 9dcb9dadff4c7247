package rollout

import (
	"context"
	"fmt"
	"os/exec"
	"slices"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// Dev drives the cluster of `cgctl dev up`. A release is the absolute path of a codegraphd.
type Dev struct{ Cluster *localcluster.Cluster }

// Name implements Driver.
func (d Dev) Name() string { return "dev " + d.Cluster.Dir() }

// Instances implements Driver.
func (d Dev) Instances(_ context.Context, nodes []*adminv1.Node) ([]Instance, error) {
	var out []Instance
	for i, address := range d.Cluster.Addresses() {
		in := Instance{Name: fmt.Sprint("node-", i+1), Release: d.Cluster.Running(i)}
		if in.Node = only(nodes, func(n *adminv1.Node) bool {
			return n.GetClientAddress() == address
		}); in.Node == nil {
			return nil, notMember(in.Name + " in " + d.Cluster.Dir())
		}
		if d.Cluster.Exited(i) {
			in.Failure = "the process has exited; see " + d.Cluster.LogFile(i)
		}
		out = append(out, in)
	}
	return out, nil
}

// only returns the matching node, or nil unless there is exactly one.
func only(nodes []*adminv1.Node, match func(*adminv1.Node) bool) *adminv1.Node {
	i := slices.IndexFunc(nodes, match)
	if i < 0 || slices.ContainsFunc(nodes[i+1:], match) {
		return nil
	}
	return nodes[i]
}

func (d Dev) index(in Instance) int {
	return slices.Index(d.Cluster.Addresses(), in.Node.GetClientAddress())
}

// Metrics implements Driver.
func (d Dev) Metrics(ctx context.Context, in Instance) ([]byte, error) {
	return fetchMetrics(ctx, d.Cluster.OpsAddress(d.index(in)))
}

// Check implements Driver.
func (d Dev) Check(ctx context.Context, release string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*callTimeout)
	defer cancel()
	if err := exec.CommandContext(ctx, release, "version").Run(); err != nil {
		return graph.Errorf("", graph.KindInvalid, "`%s version` failed: %w", release, err)
	}
	return nil
}

// Approve implements Driver.
func (d Dev) Approve(_ context.Context, r *Record) error {
	return d.Cluster.SetUpgradeBinaries(r.From, r.To)
}

// Replace implements Driver.
func (d Dev) Replace(_ context.Context, in Instance, r *Record) error {
	if !slices.Contains(d.Cluster.UpgradeBinaries(), r.Target()) {
		return notApproved(r.Target(), d.Cluster.Dir())
	}
	if _, err := exec.LookPath(r.Target()); err != nil {
		return err
	}
	if err := d.Cluster.SetBinary(d.index(in), r.Target()); err != nil {
		return err
	}
	return d.Cluster.Restart(d.index(in))
}

// Finish implements Driver. It resets a node whose replacement was recorded but never started.
func (d Dev) Finish(_ context.Context, r *Record) error {
	for i := range d.Cluster.Size() {
		if err := d.Cluster.SetBinary(i, r.Target()); err != nil {
			return err
		}
	}
	return nil
}
