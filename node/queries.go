package node

import (
	"context"
	"runtime"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/node/admission"
	"github.com/codegraphdb/codegraph/node/builds"
	"github.com/codegraphdb/codegraph/node/queries"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/query"
)

// forQueries is what package queries takes from the node.
type forQueries struct{ node *Node }

// leastQueryMemory is what the queries of a node may hold together, however little it has.
const leastQueryMemory = 64 << 20

// openQueries makes what answers questions. All of them together may hold a quarter of the node's
// memory: the rest is for storage, caches, and what the collector has not freed yet.
func (n *Node) openQueries() {
	n.builds = builds.New(forBuilds{n}, n.logger)
	n.queries = queries.NewServer(queries.Options{Cluster: forQueries{n}, Node: n.id(),
		Txns: n.txns, AwaitBuild: n.builds.Await,
		Logger: n.logger, Bounds: admission.BoundsFor(runtime.GOMAXPROCS(0)),
		Memory: max(n.opts.MemoryLimit/4, leastQueryMemory), Slow: n.opts.SlowQuery})
}

// Open implements queries.Cluster.
func (f forQueries) Open(ctx context.Context, o *queryv1.ReadOptions) (*queries.Reading, error) {
	view, err := f.node.viewFor(ctx, o)
	if err != nil {
		return nil, err
	}
	src := f.node.reads.Open(view, reads.Options{Partial: o.GetAllowPartial(),
		Priority: o.GetPriority()})
	snap := &query.Snapshot{Timestamp: view.At, Token: view.At, Unavailable: src.Unavailable,
		Holders: f.node.meta.state.Snapshot().Version() >= cluster.VersionKeyHolders}
	for _, r := range view.Revisions() {
		rev := query.Revision{Repo: r.Repo, Name: r.Name,
			Revision: r.Revision.Revision, Timestamp: r.Commit, Files: r.Stats.Files,
			Skipped: r.Stats.SkippedFiles, Partial: r.Stats.PartialFiles,
			Unresolved: r.Stats.Unresolved, GapFamilies: r.Stats.GapFamilies,
			LacksUses:        !r.Stats.UsesRecorded,
			TemplateFamilies: r.Stats.GapFamilies &^ r.Stats.Unrecorded}
		if r.Search != nil {
			rev.Indexed, rev.Models = true, r.Search.Models
		}
		snap.Revisions = append(snap.Revisions, rev)
	}
	return &queries.Reading{Source: f.node.shape.Over(src, view), Snapshot: snap,
		Fork: func() (query.Source, func()) {
			rows := src.Fork()
			return f.node.shape.Over(rows, view), rows.Close
		},
		Index: f.node.search.Backend(src), Cost: src.Cost, Close: src.Close,
		Indexes: f.node.meta.state.Snapshot().Version() >= cluster.VersionIndexes,
		Late:    func() []*queryv1.LateShard { return f.node.late(view.Late) }}, nil
}

// RequireIndexes implements queries.Cluster.
func (f forQueries) RequireIndexes(ctx context.Context) error {
	return f.node.require(ctx, cluster.VersionIndexes, "an index or a constraint")
}

// Statistics implements queries.Cluster.
func (f forQueries) Statistics() *statistics.Graph { return f.node.shape.Statistics() }

// Others implements queries.Cluster.
func (f forQueries) Others() []string {
	var out []string
	for _, other := range f.node.meta.state.Snapshot().Nodes() {
		if other.ID != f.node.id() {
			out = append(out, other.ID)
		}
	}
	return out
}

// Peer implements queries.Cluster.
func (f forQueries) Peer(node string) (peerv1.QueriesServiceClient, error) {
	conn, err := f.node.peers.conn(node)
	if err != nil {
		return nil, err
	}
	return peerv1.NewQueriesServiceClient(conn), nil
}
