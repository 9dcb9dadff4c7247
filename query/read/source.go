package read

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
)

// Source is what a query reads from: every shard of the graph at one timestamp. With AllowPartial
// it leaves out shards that cannot be read and reports them through Snapshot.Unavailable.
type Source interface {
	// Lookup returns one vertex per id, in the order of ids. A vertex that is only pointed at is an
	// ExternalSymbol or UnresolvedRef; one that is not there has no kind.
	Lookup(ctx context.Context, ids []graph.VertexID, doc bool) ([]graph.Vertex, error)
	// Scan passes the vertices that an index finds to yield, each once, in an order that does not
	// change between equal scans. Vertices that are only pointed at are in no index. The limit of
	// spec holds per shard. Yield may keep what it is passed.
	Scan(ctx context.Context, spec *graph.ScanSpec, yield func([]graph.Vertex) error) error
	// Count returns how many vertices Scan would pass.
	Count(ctx context.Context, spec *graph.ScanSpec) (int64, error)
	// Expand returns the edges of each id, in the order of ids.
	Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) ([]graph.Adjacency,
		error)
}

// Sharer is what a Source may be, too: it has vertices in memory, and need not copy them.
type Sharer interface {
	// Share is Lookup for who changes none of the vertices.
	Share(ctx context.Context, ids []graph.VertexID, doc bool) ([]*graph.Vertex, error)
	// Ends returns the vertices that Expand would lead to from one, without their documentation; false
	// unless all are in memory and within MaxEdges.
	Ends(from graph.VertexID, spec *graph.ExpandSpec) ([]*graph.Vertex, bool)
}

// Walker is what a Source may be, too: it walks over the graph without reading edges one by one,
// where it can. It finds what searches over Expand would find, in the same order.
type Walker interface {
	// Reach passes what a walk leads to, each vertex once, nearest first. If ok is false it cannot
	// tell, and has passed nothing.
	Reach(ctx context.Context, w *graph.Walk, level func(found []graph.VertexID) error) (ok bool,
		err error)
	// Path returns the edges of a shortest path between different vertices, nil if there is none.
	Path(ctx context.Context, w *graph.Walk) (path []graph.Edge, ok bool, err error)
}

// Sharded is what a Source may be, too: it scans single shards, and has those that are on other
// nodes run a fragment of the query.
type Sharded interface {
	// Shards lists them in the order of scans.
	Shards() []Shard
	// Send has a fragment run where a shard is. It does not wait.
	Send(ctx context.Context, shard uint64, fragment []byte) Replies
}

// Shard is one shard of a source.
type Shard struct {
	ID     uint64
	Remote bool // it is read on another node
	Slots  graph.SlotRange
}

// Replies are what a shard says to a fragment. They begin anew if another replica takes over.
type Replies interface {
	// Next returns io.EOF after the last one. After an error of kind unsupported the caller is to run
	// the fragment itself.
	Next() ([]byte, error)
	// Close ends the fragment.
	Close()
}

// ShardRead is what was asked of one shard.
type ShardRead struct {
	Shard                 uint64
	Requests, Rows, Edges int64 // rows are vertices read or counted over
}

// Watched is what a Source may be, too: it tells what it asks of each shard. It may do so from
// several goroutines, but only as long as it is being asked.
type Watched interface {
	Watch(tell func(ShardRead))
}

// Snapshot says what a Source shows.
type Snapshot struct {
	Timestamp graph.Timestamp
	Token     graph.Timestamp
	Revisions []Revision // sorted by name
	// Unavailable names the shards that could not be read so far; nil stands for none.
	Unavailable func() []string
	// Holders is set if the source serves graph.IndexHolders and applies graph.Unlabel.
	Holders bool
}

// Revision is the ingested state of one repository.
type Revision struct {
	Repo       graph.RepoID
	Name       string
	Revision   string
	Timestamp  graph.Timestamp
	Files      uint64
	Skipped    uint64 // files not parsed
	Partial    uint64 // files parsed in part
	Unresolved uint64 // calls whose target is not known
	// GapFamilies are those whose code the skipped and partial files may call; zero means any.
	GapFamilies graph.LanguageSet
	// LacksUses is set if the revision has no record of uses. Otherwise TemplateFamilies are those of
	// GapFamilies that only templates affect, which the record covers.
	LacksUses        bool
	TemplateFamilies graph.LanguageSet

	Indexed bool     // every file has a search document
	Models  []string // and vectors of these models
}

// RepoName returns the name of a repository, empty if the snapshot does not have it.
func (s *Snapshot) RepoName(id graph.RepoID) string {
	for i := range s.Revisions {
		if s.Revisions[i].Repo == id {
			return s.Revisions[i].Name
		}
	}
	return ""
}

// RepoID returns the id of the repository with a name.
func (s *Snapshot) RepoID(name string) (graph.RepoID, bool) {
	for i := range s.Revisions {
		if s.Revisions[i].Name == name {
			return s.Revisions[i].Repo, true
		}
	}
	return 0, false
}
