package node

import (
	"context"
	"sync"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// supportedVersion is the newest cluster version that this node advertises.
func (n *Node) supportedVersion() cluster.Version {
	if limit := cluster.Version(n.opts.MaxClusterVersion); limit != 0 {
		return min(limit, cluster.LatestVersion)
	}
	return cluster.LatestVersion
}

// clusterVersion also counts the data directory's record, which is ahead of the meta state while a
// restarted node replays its log.
func (n *Node) clusterVersion() cluster.Version {
	return max(n.meta.state.Snapshot().Version(), cluster.Version(n.dir.ClusterVersion()))
}

// admitVersion refuses a node that is too old for the cluster.
func (n *Node) admitVersion(node string, advertised uint32) error {
	have, need := cluster.Advertised(advertised), n.clusterVersion()
	if have >= need {
		return nil
	}
	return tooOld(node, uint32(have), uint32(need))
}

func tooOld(node string, have, need uint32) error {
	return graph.Errorf("", graph.KindForbidden,
		"node %s supports cluster version %d, but the cluster is at version %d", node, have, need).
		WithRemedy("run a newer codegraphd, without a lower --max-cluster-version")
}

// require fails unless the cluster version has a feature. It catches up with the meta group before
// it refuses, so a feature works through every node as soon as finalize returns.
func (n *Node) require(ctx context.Context, v cluster.Version, feature string) error {
	if n.meta.state.Snapshot().Version() < v {
		if err := n.waitReadIndex(ctx); err != nil {
			return err
		}
	}
	return n.meta.state.Snapshot().Require(v, feature)
}

// memberVersions asks nodes, in parallel, which cluster version they support.
func (n *Node) memberVersions(ctx context.Context, ids []string) []*adminv1.MemberVersion {
	ctx, cancel := context.WithTimeout(ctx, askNode)
	defer cancel()
	out := make([]*adminv1.MemberVersion, len(ids))
	var wg sync.WaitGroup
	for i, id := range ids {
		wg.Go(func() {
			resp, err := (&adminServer{node: n}).askOne(ctx, id, &peerv1.ReplicaStatusRequest{})
			out[i] = &adminv1.MemberVersion{NodeId: id, Version: resp.GetVersion()}
			if err != nil {
				out[i].Error = err.Error()
				return
			}
			out[i].MaxClusterVersion = uint32(cluster.Advertised(resp.GetMaxClusterVersion()))
		})
	}
	wg.Wait()
	return out
}

// initialVersion returns the newest version that all founders support. A founder that stays
// unknown counts as the oldest; `cgctl upgrade finalize` can raise the version later.
func (n *Node) initialVersion(ctx context.Context, founders []string) cluster.Version {
	ctx, cancel := context.WithTimeout(ctx, askNode)
	defer cancel()
	version := n.supportedVersion()
	for _, id := range founders {
		version = min(version, n.founderVersion(ctx, id))
	}
	return version
}

func (n *Node) founderVersion(ctx context.Context, id string) cluster.Version {
	for {
		if m, ok := n.gossip.Member(id); ok {
			return cluster.Advertised(m.Meta.MaxClusterVersion)
		}
		if m := n.memberVersions(ctx, []string{id})[0]; m.GetError() == "" {
			return cluster.Version(m.GetMaxClusterVersion())
		}
		if pace.Sleep(ctx, longRetryPause) != nil {
			n.logger.Warn("a founder's version is unknown; starting at the base cluster version",
				"founder", id)
			return cluster.VersionBase
		}
	}
}
