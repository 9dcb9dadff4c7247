package node

import (
	"cmp"
	"context"
	"errors"
	"io"
	"sync"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/node/group"
)

// Guards against data directories that were copied or rolled back.

const (
	// twinWithin is how long a starting member waits for gossip to name a peer that it can ask.
	twinWithin = time.Second
	// divergedFile marks a data directory whose meta group conflicts with the cluster's.
	divergedFile = "DIVERGED"
)

// refuseTwin fails if another running process has this node's id. It runs before any Raft group is
// opened, so a copy of a data directory never votes in place of a reachable original.
func (n *Node) refuseTwin(ctx context.Context) error {
	if n.clusterID() == "" || len(n.opts.Join) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, twinWithin+askNode)
	defer cancel()
	var peers []string
	for began := time.Now(); ; {
		for _, m := range n.gossip.Members() {
			if m.Alive() && m.Peer().ID != n.id() {
				peers = append(peers, m.Peer().ID)
			}
		}
		if len(peers) > 0 || time.Since(began) > twinWithin || pace.Sleep(ctx, retryPause) != nil {
			break
		}
	}
	errs := make([]error, len(peers))
	var wg sync.WaitGroup
	for i, peer := range peers[:min(len(peers), 3)] {
		wg.Go(func() { errs[i] = n.askForTwin(ctx, peer) })
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// askForTwin has a peer call this node's id at the address that it knows.
func (n *Node) askForTwin(ctx context.Context, peer string) error {
	client, err := n.replicaClient(peer)
	if err != nil {
		return nil
	}
	resp, err := client.MetaStatus(ctx, &peerv1.MetaStatusRequest{RelayTo: n.id()})
	if err != nil || resp.GetNodeId() != n.id() || resp.GetProcessId() == n.process {
		return nil
	}
	return graph.Errorf("node.start", graph.KindConflict,
		"node %s is already running at %s: %s is a copy of its data directory", n.id(),
		resp.GetPeerAddress(), n.opts.DataDir).
		WithRemedy("start this node with an empty data directory, or stop the other one")
}

// markDiverged keeps the node from starting again, and with that from dropping its meta log.
func (n *Node) markDiverged(why error) {
	if !errors.Is(why, group.ErrDiverged) {
		return
	}
	f, err := n.dir.FS.Create(n.dir.Join(divergedFile), "unspecified")
	if err == nil {
		_, err = io.WriteString(f, why.Error()+"\n")
		err = errors.Join(err, f.Sync(), f.Close())
	}
	if err != nil {
		n.logger.Error("marking the data directory as diverged", "err", err)
	}
}

func (n *Node) refuseDiverged() error {
	if _, err := n.dir.FS.Stat(n.dir.Join(divergedFile)); err != nil {
		return nil
	}
	return graph.Errorf("node.start", graph.KindConflict,
		"this node has acknowledged writes that the cluster has lost; see %s", n.dir.Join(divergedFile)).
		WithRemedy("keep them with `cgctl offline recover`, or discard them by starting with an " +
			"empty data directory")
}

// divergedShards lists the replicas here that conflict with their leaders.
func (n *Node) divergedShards() (ids []uint64) {
	for _, c := range n.groups.Corrupt() {
		if c.Diverged() {
			ids = append(ids, c.Shard)
		}
	}
	return ids
}
