package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/rollout"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
)

func (a *app) upgradeCommand() *cobra.Command {
	status := &cobra.Command{Use: "status", Args: cobra.NoArgs,
		Short:   "Show the cluster version, each node's release and the latest rollout",
		Example: "  cgctl upgrade status",
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.ask(cmd, a.upgradeStatus) }}
	finalize := &cobra.Command{Use: "finalize", Args: cobra.NoArgs,
		Short: "Raise the cluster version once every node is upgraded",
		Long: "Raise the cluster version, which enables the features of the new release. It is " +
			"refused while a node is older or does not respond. It cannot be undone: older nodes " +
			"are refused afterwards.",
		Example: "  cgctl upgrade finalize",
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.ask(cmd, a.finalizeUpgrade) }}
	return noun("upgrade", "Manage upgrades of the cluster", a.upgradeCheckCommand(),
		a.upgradeStartCommand(), status, a.upgradePauseCommand(), a.upgradeResumeCommand(),
		a.upgradeRollbackCommand(), finalize)
}

// rolloutReport is the latest rollout in `cgctl upgrade status`.
type rolloutReport struct {
	State  string `json:"state"`
	From   string `json:"from"`
	To     string `json:"to"`
	Driver string `json:"driver"`
	Reason string `json:"reason,omitempty"`
	Step   string `json:"step,omitempty"`
	Holder string `json:"holder,omitempty"`
}

func reportRollout(r *rollout.Record, holder *adminv1.Job) *rolloutReport {
	out := &rolloutReport{State: string(r.Phase), From: r.From, To: r.To, Driver: r.Driver,
		Reason: r.Reason, Step: holder.GetProgress().GetPhase(), Holder: holder.GetWorker()}
	switch {
	case !r.Unfinished():
	case r.Paused && holder != nil:
		out.State += ", pausing"
	case r.Paused:
		out.State += ", paused"
	case holder == nil:
		out.State += ", interrupted"
	}
	return out
}

// clusterVersion also works while only nodes of the first release can be reached.
func clusterVersion(ctx context.Context, c *codegraph.Client) (
	*adminv1.GetClusterVersionResponse, error) {
	resp, err := c.ClusterVersion(ctx)
	if !rollout.TooOld(err) {
		return resp, err
	}
	nodes, err := c.Nodes(ctx)
	resp = &adminv1.GetClusterVersionResponse{ClusterVersion: 1}
	for _, n := range nodes.GetNodes() {
		resp.Members = append(resp.Members, &adminv1.MemberVersion{NodeId: n.GetId(),
			Version: n.GetVersion()})
	}
	return resp, err
}

func (a *app) upgradeStatus(ctx context.Context, c *codegraph.Client) error {
	resp, err := clusterVersion(ctx, c)
	if err != nil {
		return err
	}
	store := rollout.JobStore{Client: c}
	record, err := store.Load(ctx)
	if err != nil {
		return err
	}
	var report *rolloutReport
	if record != nil {
		holder, err := store.Holder(ctx)
		if err != nil {
			return err
		}
		report = reportRollout(record, holder)
	}
	if err := a.printUpgrade(resp, report); err != nil {
		return err
	}
	switch version, latest := resp.GetClusterVersion(), resp.GetLatestVersion(); latest {
	case 0:
		a.note("cluster version %d; the first release does not report what nodes support", version)
	case version:
		a.note("cluster version %d, the latest", version)
	default:
		a.note("cluster version %d; once every node supports %d, run `cgctl upgrade finalize`",
			version, latest)
	}
	return nil
}

func (a *app) printUpgrade(resp *adminv1.GetClusterVersionResponse, report *rolloutReport) error {
	if a.flags.output != formatTable {
		var fields map[string]any
		raw, err := json.Marshal(render.Message{Proto: resp})
		if err == nil {
			err = json.Unmarshal(raw, &fields)
		}
		if err != nil {
			return err
		}
		if report != nil {
			fields["rollout"] = report
		}
		return a.printValue(fields)
	}
	if err := a.printTable(memberTable(resp.GetMembers())); err != nil || report == nil {
		return err
	}
	if _, err := fmt.Fprintln(a.out); err != nil {
		return err
	}
	return a.printTable(rolloutTable(report))
}

func rolloutTable(r *rolloutReport) *table {
	t := newTable("ROLLOUT", "FROM", "TO", "DETAIL")
	t.add(r.State, r.From, r.To, cmp.Or(r.Step, r.Reason))
	return t
}

func memberTable(members []*adminv1.MemberVersion) *table {
	t := newTable("NODE", "RELEASE", "SUPPORTS", "ERROR")
	for _, m := range members {
		supports := "unknown"
		if m.GetMaxClusterVersion() != 0 {
			supports = fmt.Sprint(m.GetMaxClusterVersion())
		}
		t.add(m.GetNodeId(), m.GetVersion(), supports, m.GetError())
	}
	return t
}

func (a *app) finalizeUpgrade(ctx context.Context, c *codegraph.Client) error {
	store := rollout.JobStore{Client: c}
	record, err := store.Load(ctx)
	if err != nil {
		return err
	}
	if record.Unfinished() {
		return graph.Errorf("", graph.KindConflict, "the rollout of %s is unfinished", record.To).
			WithRemedy("finish it with `cgctl upgrade resume` or `cgctl upgrade rollback`")
	}
	resp, err := c.FinalizeUpgrade(ctx)
	if err == nil && record != nil {
		err = store.Clear(ctx)
	}
	if err != nil {
		return err
	}
	return a.print(resp, func() *table {
		t := newTable("PREVIOUS VERSION", "CLUSTER VERSION")
		t.add(resp.GetPreviousVersion(), resp.GetClusterVersion())
		return t
	})
}
