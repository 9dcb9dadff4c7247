package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func (a *app) shardSplitCommand() *cobra.Command {
	return a.reshardCommand(&cobra.Command{Use: "split <shard>", Args: cobra.ExactArgs(1),
		Short: "Split a shard into two new ones",
		Long: "Split a shard into two new ones with about the same number of rows. They get new ids " +
			"and begin on the same nodes. Reads continue; writes to the shard pause briefly.",
		Example: "  cgctl shard split 4 --wait"})
}

func (a *app) shardMergeCommand() *cobra.Command {
	return a.reshardCommand(&cobra.Command{Use: "merge <shard> [<neighbor>]",
		Args: cobra.RangeArgs(1, 2), Short: "Merge two neighboring shards into a new one",
		Long: "Merge a shard with a neighbor, by default the one with the next slots. The neighbor " +
			"first moves to the shard's nodes. Reads continue; ingests, and writes to both shards, pause " +
			"while one of them is copied.",
		Example: "  cgctl shard merge 17 18 --wait"})
}

func (a *app) reshardCommand(cmd *cobra.Command) *cobra.Command {
	req := &adminv1.UpdatePlacementRequest{}
	resolve := func(ctx context.Context, c *codegraph.Client, args []string) error {
		req.Reshard = &adminv1.ReshardRequest{Id: uuid.NewString()}
		for _, arg := range args {
			id, err := strconv.ParseUint(arg, 10, 64)
			if err != nil || id == metaGroup {
				return usageError{fmt.Errorf("%q is not a shard id; see `cgctl shard list`", arg)}
			}
			req.Reshard.ShardIds = append(req.Reshard.ShardIds, id)
		}
		if cmd.Name() != "merge" || len(args) == 2 {
			return nil
		}
		next, err := neighborOf(ctx, c, req.Reshard.ShardIds[0])
		req.Reshard.ShardIds = append(req.Reshard.ShardIds, next)
		return err
	}
	return a.changeCommand(&placementChange{req: req, resolve: resolve}, cmd)
}

// neighborOf returns the shard with the next slots, or the previous one for the last shard.
func neighborOf(ctx context.Context, c *codegraph.Client, id uint64) (uint64, error) {
	resp, err := c.Shards(ctx, false)
	if err != nil {
		return 0, err
	}
	shards := resp.GetShards()
	for i, s := range shards {
		switch {
		case s.GetId() != id:
		case i+1 < len(shards):
			return shards[i+1].GetId(), nil
		case i > 0:
			return shards[i-1].GetId(), nil
		default:
			return 0, graph.Errorf("", graph.KindConflict, "shard %d is the only shard", id)
		}
	}
	return 0, graph.Errorf("", graph.KindNotFound, "shard %d does not exist", id).
		WithRemedy("see `cgctl shard list`")
}

// reshardName says what a split or merge does, e.g. "split 4 into 17, 18".
func reshardName(r *adminv1.Reshard) string {
	list := func(ids []uint64) string {
		return strings.ReplaceAll(strings.Trim(fmt.Sprint(ids), "[]"), " ", ", ")
	}
	name := "split " + list(r.GetSourceShardIds())
	if len(r.GetSourceShardIds()) > 1 {
		name = "merge " + list(r.GetSourceShardIds())
	}
	if targets := r.GetTargetShardIds(); len(targets) > 0 {
		name += " into " + list(targets)
	}
	return name
}
