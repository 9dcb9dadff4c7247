package node

import (
	"context"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/node/jobs"
)

// jobs returns what serves JobService.
func (n *Node) jobs() *jobs.Server {
	return &jobs.Server{State: n.meta.state, Propose: n.proposeMeta, Fresh: n.waitReadIndex}
}

// operations returns what serves google.longrunning.Operations.
func (n *Node) operations() *jobs.Operations {
	return &jobs.Operations{State: n.meta.state, Propose: n.proposeMeta, Fresh: n.waitReadIndex,
		Troubles: n.troubles}
}

// AwaitJob waits until a job is there that a new worker on a machine would get, and returns where
// that worker reaches this node.
func (n *Node) AwaitJob(ctx context.Context, host string) (address string, err error) {
	_, err = n.meta.state.Wait(ctx, func(s *cluster.Snapshot) bool {
		return s.Jobs().Next(host) != nil
	})
	return n.advertised(n.servers.clientL), err
}

// SourceURLs lists the URLs of the registered sources; false while the node may not know them.
func (n *Node) SourceURLs() (urls []string, known bool) {
	known = n.current.Load()
	for _, s := range n.meta.state.Snapshot().Jobs().Sources {
		urls = append(urls, s.URL)
	}
	return urls, known
}
