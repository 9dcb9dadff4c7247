package node

import (
	"context"
	"fmt"
	"strings"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// upgradeServer reports and raises the cluster version.
type upgradeServer struct {
	adminv1.UnimplementedUpgradeServiceServer
	node *Node
}

// GetClusterVersion implements UpgradeService.
func (s *upgradeServer) GetClusterVersion(ctx context.Context,
	_ *adminv1.GetClusterVersionRequest) (*adminv1.GetClusterVersionResponse, error) {
	if err := s.node.waitReadIndex(ctx); err != nil {
		return nil, err
	}
	snap := s.node.meta.state.Snapshot()
	resp := &adminv1.GetClusterVersionResponse{ClusterVersion: uint32(snap.Version()),
		LatestVersion: uint32(cluster.LatestVersion),
		Members:       s.node.memberVersions(ctx, snap.Members())}
	for _, m := range resp.GetMembers() {
		resp.LatestVersion = max(resp.GetLatestVersion(), m.GetMaxClusterVersion())
	}
	return resp, nil
}

// FinalizeUpgrade implements UpgradeService.
func (s *upgradeServer) FinalizeUpgrade(ctx context.Context, _ *adminv1.FinalizeUpgradeRequest) (
	*adminv1.FinalizeUpgradeResponse, error) {
	now, err := s.GetClusterVersion(ctx, nil)
	if err != nil {
		return nil, err
	}
	target := finalizeTarget(now)
	resp := &adminv1.FinalizeUpgradeResponse{PreviousVersion: now.GetClusterVersion(),
		ClusterVersion: target}
	if target == now.GetClusterVersion() {
		return resp, nil
	}
	cmd := &cluster.Finalize{Version: cluster.Version(target)}
	var blockers []string
	for _, m := range now.GetMembers() {
		cmd.Members = append(cmd.Members, m.GetNodeId())
		switch {
		case m.GetError() != "":
			blockers = append(blockers, fmt.Sprintf("node %s does not respond", m.GetNodeId()))
		case m.GetMaxClusterVersion() < target:
			blockers = append(blockers, fmt.Sprintf("node %s (%s) supports only version %d",
				m.GetNodeId(), m.GetVersion(), m.GetMaxClusterVersion()))
		}
	}
	if len(blockers) > 0 {
		return nil, graph.Errorf("", graph.KindConflict, "cannot finalize cluster version %d: %s",
			target, strings.Join(blockers, "; ")).
			WithRemedy("upgrade and start these nodes, or remove dead ones with `cgctl node forget`")
	}
	if _, err := s.node.proposeMeta(ctx, cmd); err != nil {
		return nil, err
	}
	s.node.logger.Info("upgrade finalized", "cluster_version", target)
	return resp, nil
}

// finalizeTarget is the newest version that a member advertises, so that max-cluster-version on all
// nodes can select an intermediate one. If that gains nothing it is the latest version, and the
// refusal then names the nodes that hold the cluster back.
func finalizeTarget(now *adminv1.GetClusterVersionResponse) uint32 {
	var newest uint32
	for _, m := range now.GetMembers() {
		newest = max(newest, m.GetMaxClusterVersion())
	}
	if newest > now.GetClusterVersion() {
		return newest
	}
	return now.GetLatestVersion()
}
