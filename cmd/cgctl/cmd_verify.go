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

func (a *app) verifyCommand() *cobra.Command {
	return &cobra.Command{Use: "verify <shard>...|all", Args: cobra.MinimumNArgs(1),
		Example: "  cgctl shard verify all",
		Short:   "Compare the replicas of shards",
		Long: "Compare the replicas of each shard at the same log index, without interrupting " +
			"service. The cluster also does this every hour. A replica that differs from the majority " +
			"is taken out of service and replaced; see \"cgctl job list\".",
		RunE: func(cmd *cobra.Command, args []string) error {
			req := &adminv1.VerifyShardsRequest{AllShards: len(args) == 1 && args[0] == "all"}
			for _, arg := range args {
				id, err := strconv.ParseUint(arg, 10, 64)
				if err != nil && !req.GetAllShards() {
					return usageError{fmt.Errorf("invalid shard %q: expected a number or \"all\"", arg)}
				}
				req.ShardIds = append(req.ShardIds, id)
			}
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				resp, err := c.VerifyShards(ctx, req)
				if err != nil {
					return err
				}
				if err := a.print(resp, func() *table { return verifyTable(resp) }); err != nil {
					return err
				}
				return verifyErrors(resp)
			})
		}}
}

func verifyTable(resp *adminv1.VerifyShardsResponse) *table {
	t := newTable("SHARD", "INDEX", "NODE", "ROWS", "DIGEST", "FOUND").numbers(0, 1, 3)
	for _, s := range resp.GetShards() {
		id, index := strconv.FormatUint(s.GetShardId(), 10), strconv.FormatUint(s.GetIndex(), 10)
		if s.GetError() != "" {
			t.add(id, "", "", "", "", s.GetError())
		}
		for _, r := range s.GetReplicas() {
			found := "same"
			switch {
			case r.GetDiverged():
				found = "differs; being replaced"
			case r.GetError() != "":
				found = "unknown: " + r.GetError()
			}
			t.add(id, index, shortNode(r.GetNodeId()), strconv.FormatUint(r.GetRows(), 10),
				r.GetDigest(), found)
		}
	}
	return t
}

// verifyErrors says in one error how much is wrong and how much is unknown.
func verifyErrors(resp *adminv1.VerifyShardsResponse) error {
	differ, unknown := 0, 0
	for _, s := range resp.GetShards() {
		if s.GetError() != "" {
			unknown++
		}
		for _, r := range s.GetReplicas() {
			switch {
			case r.GetDiverged():
				differ++
			case r.GetError() != "":
				unknown++
			}
		}
	}
	switch {
	case differ > 0:
		return graph.Errorf("", graph.KindCorrupt, "%d replicas differ, %d could not be compared",
			differ, unknown)
	case unknown > 0:
		return graph.Errorf("", graph.KindUnavailable, "%d replicas could not be compared", unknown)
	}
	return nil
}
