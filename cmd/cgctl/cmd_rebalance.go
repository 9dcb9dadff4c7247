package main

import (
	"context"
	"errors"
	"math"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/internal/units"
)

func (a *app) rebalanceCommand() *cobra.Command {
	setMode := func(verb, mode, short string) (*cobra.Command, *placementChange) {
		change := &placementChange{req: &adminv1.UpdatePlacementRequest{Mode: mode}}
		return a.changeCommand(change, &cobra.Command{Use: verb, Short: short, Args: cobra.NoArgs,
			Example: "  cgctl rebalance " + verb + " --wait"}), change
	}
	run, change := setMode("run", "once", "Carry out the plan, even while rebalancing is paused")
	run.Flags().BoolVar(&change.req.Unpin, "unpin", false,
		"also balance the shards that were placed by hand, now and later")
	pause, _ := setMode("pause", "paused", "Start no more moves, not even to replace dead nodes")
	resume, _ := setMode("resume", "auto", "Move replicas automatically again")
	return noun("rebalance", "Manage the placement of replicas",
		a.placementReport("status", "Show the policy and each node's load", loadTable),
		a.placementReport("plan", "List the running and planned steps", stepTable),
		run, pause, resume, a.rebalanceSetCommand())
}

func (a *app) placementReport(verb, short string,
	of func(*adminv1.Placement) *table) *cobra.Command {
	return &cobra.Command{Use: verb, Short: short, Args: cobra.NoArgs,
		Example: "  cgctl rebalance " + verb,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				p, err := c.Placement(ctx)
				if err != nil {
					return err
				}
				return a.printPlacement(p, of)
			})
		}}
}

func (a *app) rebalanceSetCommand() *cobra.Command {
	req := &adminv1.UpdatePlacementRequest{}
	cmd := a.changeCommand(&placementChange{req: req}, &cobra.Command{Use: "set", Args: cobra.NoArgs,
		Short:   "Change the replication factor or the limits of rebalancing",
		Example: "  cgctl rebalance set --replication-factor 3 --wait"})
	f := cmd.Flags()
	f.Uint32Var(&req.ReplicationFactor, "replication-factor", 0, "replicas of each shard, 1 to 7")
	f.Uint32Var(&req.MaxMoves, "max-moves", 0, "replicas that move at the same time, 1 to 32")
	f.Func("dead-after", "`duration` that a node may be down before its replicas are replaced",
		func(text string) error {
			d, err := units.ParseDuration(text)
			req.DeadAfterSeconds = uint32(min(max(d/time.Second, 0), math.MaxUint32))
			return err
		})
	f.Func("split-size", "`size` above which a shard is split, or off", func(text string) (err error) {
		if strings.EqualFold(text, "off") {
			req.SplitSize = -1
			return nil
		}
		if req.SplitSize, err = units.ParseSize(text); err == nil && req.SplitSize <= 0 {
			return errors.New("it must be positive, or off")
		}
		return err
	})
	cmd.PreRunE = func(*cobra.Command, []string) error {
		values := map[string]uint32{"replication-factor": req.ReplicationFactor,
			"max-moves": req.MaxMoves, "dead-after": req.DeadAfterSeconds}
		given := req.SplitSize != 0
		for name, value := range values {
			if given = given || value > 0; f.Changed(name) && value == 0 {
				return invalid("--%s is too small", name)
			}
		}
		if !given {
			return invalid("give --replication-factor, --max-moves, --dead-after or --split-size")
		}
		return nil
	}
	return cmd
}

func (a *app) nodeRoleCommands() (out []*cobra.Command) {
	for _, c := range []struct{ verb, role, short string }{
		{"drain", "drained", "Move leadership off nodes before maintenance; their replicas stay"},
		{"undrain", "active", "Return drained or decommissioning nodes to service"},
		{"decommission", "leaving", "Move all replicas off nodes; they are removed once stopped"},
	} {
		req := &adminv1.UpdatePlacementRequest{Role: c.role}
		resolve := func(ctx context.Context, client *codegraph.Client, args []string) error {
			nodes, err := client.Nodes(ctx)
			req.NodeIds = make([]string, len(args))
			for i := 0; i < len(args) && err == nil; i++ {
				req.NodeIds[i], err = nodeOf(nodes.GetNodes(), args[i])
			}
			return err
		}
		out = append(out, a.changeCommand(&placementChange{req: req, resolve: resolve},
			&cobra.Command{Use: c.verb + " <node>...", Short: c.short, Args: cobra.MinimumNArgs(1),
				Example: "  cgctl node " + c.verb + " 7c1e --wait"}))
	}
	return out
}

func (a *app) shardMoveCommand() *cobra.Command {
	var from, to string
	req := &adminv1.UpdatePlacementRequest{}
	resolve := func(ctx context.Context, c *codegraph.Client, args []string) error {
		if from == "" || to == "" || args[0] == "all" {
			return invalid("name one shard, --from and --to")
		}
		moves, err := changeRequests(ctx, c, adminv1.ReplicaChange_REPLICA_CHANGE_REPLACE,
			[]string{args[0], to}, from)
		if err != nil {
			return err
		}
		if req.Move = moves[0]; req.Move.GetNodeId() == req.Move.GetFromNodeId() {
			return invalid("--from and --to are the same node")
		}
		return nil
	}
	cmd := a.changeCommand(&placementChange{req: req, resolve: resolve}, &cobra.Command{
		Use: "move <shard>|meta", Short: "Move a replica and pin the shard where it then is",
		Args: cobra.ExactArgs(1), Example: "  cgctl shard move 4 --from 3fa8 --to 7c1e --wait"})
	cmd.Flags().StringVar(&from, "from", "", "node that has the replica")
	cmd.Flags().StringVar(&to, "to", "", "node that gets it")
	return cmd
}
