package node

import (
	"context"
	"strings"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/backups"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/shard"
)

func (n *Node) openBackups() (err error) {
	n.backups, err = backups.New(backups.Deps{Views: n.views, Logger: n.logger,
		KeyFile: n.opts.BackupKeyFile, Locations: n.opts.BackupLocations,
		AnyLocation: len(n.opts.BackupLocations) == 0 && n.opts.LocalClientsOnly(),
		Term:        n.meta.leading.Term, Sync: n.waitReadIndex, Propose: n.proposeMeta,
		Alive: n.alive, Dial: n.peers.conn, OpenView: n.exportView, WriteShard: n.writeShard})
	return err
}

func (n *Node) exportView(ctx context.Context, id uint64, view *peerv1.View) (*shard.View, error) {
	r := n.ownReplica(id)
	if r == nil {
		return nil, graph.Errorf("", graph.KindUnavailable, "shard %d is not open on this node", id)
	}
	if err := r.WaitApplied(ctx, view.GetMinApplied()); err != nil {
		return nil, graph.Errorf("", graph.KindUnavailable, "shard %d lags: %w", id, err)
	}
	return r.State().View(reads.ViewFromPeer(view))
}

// usesData reports whether a method reads or writes the graph, and so must wait for a restore.
func usesData(method string) bool {
	return strings.HasPrefix(method, "/codegraph.") &&
		!strings.HasPrefix(method, "/codegraph.admin.") ||
		method == adminv1.AdminService_ListRepositories_FullMethodName
}
