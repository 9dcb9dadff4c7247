package main

import (
	"context"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func (a *app) leaderCommand() *cobra.Command {
	var to string
	transfer := &cobra.Command{Use: "transfer <shard>|all|meta", Args: cobra.ExactArgs(1),
		Example: "  cgctl shard leader transfer all --to 7c1e",
		Short:   "Transfer leadership of a shard or the meta group",
		Long: "Transfer leadership of a shard, all shards or the meta group. The target must be a " +
			"reachable, up-to-date voter. Automatic balancing leaves it in place for at least ten " +
			"minutes. Writes pause for a few milliseconds.",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				req, err := transferRequest(ctx, c, args[0], to)
				if err != nil {
					return err
				}
				resp, err := c.TransferLeader(ctx, req)
				if err != nil {
					return err
				}
				if err := a.print(resp, func() *table { return transferTable(resp) }); err != nil {
					return err
				}
				return transferErrors(resp)
			})
		}}
	transfer.Flags().StringVar(&to, "to", "", "target node (default: any eligible voter)")
	return noun("leader", "Manage shard leaders", transfer)
}

// transferRequest makes the request that the arguments stand for.
func transferRequest(ctx context.Context, c *codegraph.Client, which, to string) (
	*adminv1.TransferLeaderRequest, error) {
	req := &adminv1.TransferLeaderRequest{AllShards: which == "all", Meta: which == "meta"}
	if !req.GetAllShards() && !req.GetMeta() {
		id, err := strconv.ParseUint(which, 10, 64)
		if err != nil {
			return nil, usageError{fmt.Errorf(
				"invalid shard %q: expected a number, \"all\" or \"meta\"", which)}
		}
		req.ShardIds = []uint64{id}
	}
	if to == "" {
		return req, nil
	}
	nodes, err := c.Nodes(ctx)
	if err == nil {
		req.NodeId, err = nodeOf(nodes.GetNodes(), to)
	}
	return req, err
}

func transferTable(resp *adminv1.TransferLeaderResponse) *table {
	t := newTable("GROUP", "FROM", "TO", "ERROR")
	for _, m := range resp.GetTransfers() {
		name := "meta"
		if !m.GetMeta() {
			name = strconv.FormatUint(m.GetShardId(), 10)
		}
		t.add(name, shortNode(m.GetFromNodeId()), shortNode(m.GetToNodeId()), m.GetError())
	}
	return t
}

func transferErrors(resp *adminv1.TransferLeaderResponse) error {
	failed := 0
	for _, m := range resp.GetTransfers() {
		if m.GetError() != "" {
			failed++
		}
	}
	if failed == 0 {
		return nil
	}
	return graph.Errorf("", graph.KindConflict, "leadership transfer failed for %d of %d groups",
		failed,
		len(resp.GetTransfers()))
}
