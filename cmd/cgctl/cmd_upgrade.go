package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

func (a *app) upgradeCommand() *cobra.Command {
	status := &cobra.Command{Use: "status", Args: cobra.NoArgs,
		Short:   "Show the cluster version and what each node supports",
		Example: "  cgctl upgrade status",
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.ask(cmd, a.upgradeStatus) }}
	finalize := &cobra.Command{Use: "finalize", Args: cobra.NoArgs,
		Short: "Raise the cluster version once every node is upgraded",
		Long: "Raise the cluster version, which enables the features of the new release. It is " +
			"refused while a node is older or does not respond. It cannot be undone: older nodes " +
			"are refused afterwards.",
		Example: "  cgctl upgrade finalize",
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.ask(cmd, a.finalizeUpgrade) }}
	return noun("upgrade", "Manage upgrades of the cluster", status, finalize)
}

func (a *app) upgradeStatus(ctx context.Context, c *codegraph.Client) error {
	resp, err := c.ClusterVersion(ctx)
	if err != nil {
		return err
	}
	if err := a.print(resp, func() *table { return memberTable(resp.GetMembers()) }); err != nil {
		return err
	}
	if resp.GetClusterVersion() == resp.GetLatestVersion() {
		a.note("cluster version %d, the latest", resp.GetClusterVersion())
		return nil
	}
	a.note("cluster version %d; once every node supports %d, run `cgctl upgrade finalize`",
		resp.GetClusterVersion(), resp.GetLatestVersion())
	return nil
}

func memberTable(members []*adminv1.MemberVersion) *table {
	t := newTable("NODE", "RELEASE", "SUPPORTS", "ERROR")
	for _, m := range members {
		supports := "unknown"
		if m.GetError() == "" {
			supports = fmt.Sprint(m.GetMaxClusterVersion())
		}
		t.add(m.GetNodeId(), m.GetVersion(), supports, m.GetError())
	}
	return t
}

func (a *app) finalizeUpgrade(ctx context.Context, c *codegraph.Client) error {
	resp, err := c.FinalizeUpgrade(ctx)
	if err != nil {
		return err
	}
	return a.print(resp, func() *table {
		t := newTable("PREVIOUS VERSION", "CLUSTER VERSION")
		t.add(resp.GetPreviousVersion(), resp.GetClusterVersion())
		return t
	})
}
