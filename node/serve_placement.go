package node

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/rebalance"
)

// placementServer reports on rebalancing and changes its policy.
type placementServer struct {
	adminv1.UnimplementedPlacementServiceServer
	node *Node
}

// GetPlacement implements PlacementService.
func (s *placementServer) GetPlacement(ctx context.Context, _ *adminv1.GetPlacementRequest) (
	*adminv1.GetPlacementResponse, error) {
	diagnosis := diagnose(ctx, s.node)
	soon, cancel := context.WithTimeout(ctx, askNode)
	stale := s.node.waitReadIndex(soon)
	cancel()
	out := s.report(ctx, s.node.settledSurvey(ctx))
	problems, warnings := diagnosis()
	out.Problems = append(problems, out.Problems...)
	for _, warning := range append(s.node.securityWarnings(), warnings...) {
		if text, remedy, ok := auth.SplitLockout(warning); ok {
			out.Problems = append(out.Problems, &adminv1.Problem{Text: text, Remedy: remedy})
		} else {
			out.Warnings = append(out.Warnings, warning)
		}
	}
	if out.Stale = stale != nil; out.Stale {
		out.Problems = append(out.Problems, &adminv1.Problem{
			Text:   "node " + s.node.id() + " cannot reach the meta leader; its report may be out of date",
			Remedy: "check the network between the nodes"})
	}
	return &adminv1.GetPlacementResponse{Placement: out}, nil
}

func (s *placementServer) report(ctx context.Context, survey *rebalance.Survey) *adminv1.Placement {
	reasons, _ := s.node.troubles(ctx) // a missing leader is among the problems
	out := survey.Report(reasons)
	out.Problems = append(s.node.backups.Problems(), out.Problems...)
	if s.node.opts.RebalanceInterval <= 0 && len(out.GetSteps()) > 0 {
		out.Problems = append(out.Problems, &adminv1.Problem{Text: "rebalancing is turned off",
			Remedy: "set --rebalance-interval above 0 on every node"})
	}
	return out
}

// UpdatePlacement implements PlacementService.
func (s *placementServer) UpdatePlacement(ctx context.Context,
	req *adminv1.UpdatePlacementRequest) (*adminv1.UpdatePlacementResponse, error) {
	cmd, err := placementCommand(req)
	if err != nil {
		return nil, err
	}
	if err := s.node.waitReadIndex(ctx); err != nil {
		return nil, err
	}
	survey := s.node.settledSurvey(ctx)
	if err := survey.State.Require(cluster.VersionPlacement, "rebalancing"); err != nil {
		return nil, err
	}
	if set, ok := cmd.(*cluster.SetPolicy); ok && len(set.Nodes) > 0 {
		set.IfRoles = survey.State.Policy().Roles
	}
	if survey.State, err = survey.State.Preview(cmd); err != nil {
		return nil, err
	}
	if err = survey.Check(cmd); err == nil && !req.GetDryRun() {
		_, err = s.node.proposeMeta(ctx, cmd)
	}
	if err != nil {
		return nil, err
	}
	return &adminv1.UpdatePlacementResponse{Placement: s.report(ctx, survey)}, nil
}

func placementCommand(req *adminv1.UpdatePlacementRequest) (cluster.Command, error) {
	if move := req.GetMove(); move != nil {
		if !proto.Equal(req, &adminv1.UpdatePlacementRequest{Move: move, DryRun: req.GetDryRun()}) {
			return nil, graph.Errorf("", graph.KindInvalid, "a move cannot be combined with other changes")
		}
		return operatorCommand(move)
	}
	if r := req.GetReshard(); r != nil {
		ids := r.GetShardIds()
		if len(ids) < 1 || len(ids) > 2 || slices.Contains(ids, cluster.MetaShard) ||
			!proto.Equal(req, &adminv1.UpdatePlacementRequest{Reshard: r, DryRun: req.GetDryRun()}) {
			return nil, graph.Errorf("", graph.KindInvalid,
				"a split takes one shard and a merge two, without other changes")
		}
		cmd := &cluster.StartReshard{ID: r.GetId(), Shard: ids[0], NowMillis: nowMillis()}
		if len(ids) == 2 {
			cmd.Other = ids[1]
		}
		return cmd, nil
	}
	cmd := &cluster.SetPolicy{Mode: cluster.RebalanceMode(req.GetMode()), Unpin: req.GetUnpin(),
		ReplicationFactor: int(req.GetReplicationFactor()), MaxMoves: int(req.GetMaxMoves()),
		DeadAfter: time.Duration(req.GetDeadAfterSeconds()) * time.Second,
		SplitSize: req.GetSplitSize(),
		Nodes:     req.GetNodeIds(), Role: cluster.NodeRole(req.GetRole())}
	if cmd.Mode == cluster.RebalanceOnce {
		cmd.IfMode = cluster.RebalancePaused
	}
	return cmd, nil
}
