package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cloud.google.com/go/longrunning/autogen/longrunningpb"
	"github.com/google/uuid"
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

const replicaLong = `Add, remove and replace replicas. Each change is a job that survives
node failures; a shard runs one change at a time.

A shard whose replicas you add, remove or move is pinned: rebalancing leaves it
alone until "cgctl rebalance run --unpin", unless one of its nodes dies or leaves.

Corrupt replicas are replaced automatically; "cgctl job list" shows the reason.`

func (a *app) replicaCommand() *cobra.Command {
	add := a.replicaChange(adminv1.ReplicaChange_REPLICA_CHANGE_ADD, "add",
		"Add a replica on a node")
	remove := a.replicaChange(adminv1.ReplicaChange_REPLICA_CHANGE_REMOVE, "remove",
		"Remove a replica from a node")
	replace := a.replicaChange(adminv1.ReplicaChange_REPLICA_CHANGE_REPLACE, "replace",
		"Move a replica to a node, or rebuild it in place")
	c := noun("replica", "Add, remove and replace replicas", add, remove, replace)
	c.Long, c.Example = replicaLong, replace.Example
	return c
}

func (a *app) replicaChange(change adminv1.ReplicaChange, verb, short string) *cobra.Command {
	var from string
	cmd := &cobra.Command{Use: verb + " <shard>|meta|all <node>", Short: short,
		Args:    cobra.ExactArgs(2),
		Example: "  cgctl shard replica " + verb + " 4 7c1e",
		Long: short + ".\n\nIdentify a node by its id or a unique prefix. \"meta\" is the meta group; " +
			"\"all\" is the meta group and every shard the change applies to. The command returns once " +
			"the changes have started; follow or cancel them with `cgctl job`.",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				reqs, err := changeRequests(ctx, c, change, args, from)
				if err != nil {
					return err
				}
				started := make([]*longrunningpb.Operation, len(reqs))
				for i, req := range reqs {
					resp, err := c.ChangeReplicas(ctx, req)
					if err != nil {
						return err
					}
					started[i] = &longrunningpb.Operation{Name: resp.GetOperator().GetOperation()}
					if started[i].Metadata, err = anypb.New(resp.GetOperator()); err != nil {
						return err
					}
				}
				return a.printOperations(started)
			})
		}}
	if change == adminv1.ReplicaChange_REPLICA_CHANGE_REPLACE {
		cmd.Example += "\n  cgctl shard replica replace all 7c1e --from 3fa8"
		cmd.Flags().StringVar(&from, "from", "",
			"node to move the replica from (default: rebuild it on the same node)")
	}
	return cmd
}

// changeRequests makes the requests that the arguments of a verb stand for, one for each shard.
func changeRequests(ctx context.Context, c *codegraph.Client, change adminv1.ReplicaChange,
	args []string, from string) ([]*adminv1.ChangeReplicasRequest, error) {
	nodes, err := c.Nodes(ctx)
	if err != nil {
		return nil, err
	}
	node, err := nodeOf(nodes.GetNodes(), args[1])
	if err != nil {
		return nil, err
	}
	like := adminv1.ChangeReplicasRequest{Change: change, NodeId: node}
	switch change {
	case adminv1.ReplicaChange_REPLICA_CHANGE_REMOVE:
		like.NodeId, like.FromNodeId = "", node
	case adminv1.ReplicaChange_REPLICA_CHANGE_REPLACE:
		like.FromNodeId = node
		if from != "" {
			like.FromNodeId, err = nodeOf(nodes.GetNodes(), from)
		}
	}
	if err != nil {
		return nil, err
	}
	shards, err := shardsFor(ctx, c, args[0], &like)
	if err != nil {
		return nil, err
	}
	if args[0] == "all" && metaToo(nodes.GetNodes(), &like) {
		shards = append([]uint64{metaGroup}, shards...)
	}
	var out []*adminv1.ChangeReplicasRequest
	for _, id := range shards {
		out = append(out, &adminv1.ChangeReplicasRequest{Id: uuid.NewString(), Change: change,
			ShardId: id, MetaGroup: id == metaGroup, NodeId: like.GetNodeId(),
			FromNodeId: like.GetFromNodeId()})
	}
	return out, nil
}

// metaGroup stands for the meta group where a shard's id is expected; no shard has it.
const metaGroup = 0

// metaToo tells whether a change for all shards concerns the voters of the meta group, too.
func metaToo(nodes []*adminv1.Node, req *adminv1.ChangeReplicasRequest) bool {
	loses, has := req.GetFromNodeId() == "", false
	for _, n := range nodes {
		loses = loses || n.GetMetaVoter() && n.GetId() == req.GetFromNodeId()
		has = has || n.GetMetaVoter() && n.GetId() == req.GetNodeId()
	}
	return loses && (!has || req.GetNodeId() == req.GetFromNodeId())
}

// shardsFor returns the shard that an argument names; for "all" those that a change makes sense
// for.
func shardsFor(ctx context.Context, c *codegraph.Client, arg string,
	req *adminv1.ChangeReplicasRequest) (out []uint64, err error) {
	if arg == "meta" {
		return []uint64{metaGroup}, nil
	}
	if arg != "all" {
		id, err := strconv.ParseUint(arg, 10, 64)
		if err != nil || id == metaGroup {
			return nil, usageError{fmt.Errorf("invalid shard %q: expected a number, \"meta\" or \"all\"",
				arg)}
		}
		return []uint64{id}, nil
	}
	resp, err := c.Shards(ctx, false)
	if err != nil {
		return nil, err
	}
	for _, s := range resp.GetShards() {
		loses, has := req.GetFromNodeId() == "", false
		for _, r := range s.GetReplicas() {
			loses = loses || r.GetNodeId() == req.GetFromNodeId()
			has = has || r.GetNodeId() == req.GetNodeId()
		}
		if loses && (!has || req.GetNodeId() == req.GetFromNodeId()) {
			out = append(out, s.GetId())
		}
	}
	return out, nil
}

// nodeOf returns the id of the node whose id begins so.
func nodeOf(nodes []*adminv1.Node, prefix string) (string, error) {
	var found []string
	for _, n := range nodes {
		if n.GetId() == prefix {
			return prefix, nil
		}
		if strings.HasPrefix(n.GetId(), prefix) {
			found = append(found, n.GetId())
		}
	}
	if len(found) != 1 {
		return "", usageError{fmt.Errorf("%d nodes match the id prefix %q; see `cgctl node list`",
			len(found), prefix)}
	}
	return found[0], nil
}

// changeName says what an operator does.
func changeName(o *adminv1.Operator) string {
	group, to, from := "meta", shortNode(o.GetNodeId()), shortNode(o.GetFromNodeId())
	if !o.GetMetaGroup() {
		group = "shard " + strconv.FormatUint(o.GetShardId(), 10)
	}
	switch {
	case o.GetReshard() != nil:
		return reshardName(o.GetReshard())
	case from == "":
		return group + ": add " + to
	case to == "":
		return group + ": remove " + from
	case to == from:
		return group + ": renew " + to
	}
	return group + ": " + to + " for " + from
}

func operatorState(o *adminv1.Operator) (state, note string) {
	state = "running"
	if o.GetStep() == "done" {
		state = "done"
	}
	notes := []string{o.GetReason(), o.GetError()}
	if o.GetCancelled() != "" {
		state = "cancelled"
		notes = append(notes, o.GetCancelled())
	}
	return state, strings.Join(slices.DeleteFunc(notes, func(s string) bool { return s == "" }), ": ")
}

func shortNode(id string) string { return id[:min(len(id), shownNodeID)] }
