package metagroup

import (
	"log/slog"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// TestReplayFromSnapshot persists a snapshot after later entries were applied, as Raft may, and
// replays the log on top of it.
func TestReplayFromSnapshot(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	opts := &Options{Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)}
	log, err := opts.openLog()
	must(err)
	m, index := &machine{state: cluster.NewState()}, uint64(0)
	apply := func(c cluster.Command) {
		index++
		b, err := cluster.EncodeCommand(c)
		must(err)
		b, err = cluster.PrepareCommand(b, cluster.Stamp{NowMillis: 1, Term: 2,
			Draw: func() (graph.Timestamp, error) { return graph.Timestamp(10 * index), nil }})
		must(err)
		must(log.StoreLog(&raft.Log{Index: index, Term: 2, Data: b}))
		_, err = m.state.Apply(index, 2, b)
		must(err)
	}
	apply(&cluster.Init{ClusterID: "c", Name: "c", Nodes: []string{"n"}, Shards: 1,
		ReplicationFactor: 1, NowMillis: 1})
	apply(&cluster.ExtendWindow{Until: 1000})
	snapshot, err := m.Snapshot()
	must(err)
	apply(&cluster.OpenImport{RepoName: "r", Revision: "1", RequestID: "1", NowMillis: 1})
	apply(&cluster.CommitImport{Import: m.state.Snapshot().Imports()[0].ID, Attempt: 1,
		Untouched: []uint64{1}, NowMillis: 1})

	store, err := opts.openSnapshots()
	must(err)
	_, transport := raft.NewInmemTransport("n")
	sink, err := store.Create(1, 2, 2, raft.Configuration{}, 1, transport)
	must(err)
	must(snapshot.Persist(sink))
	must(log.DeleteRange(1, 2))
	must(log.Close())

	r, err := Replay(opts.Dir, opts.Logger)
	must(err)
	if r.Base.AppliedIndex() != 2 || r.Index != 4 || len(r.Commits) != 1 ||
		r.Commits[0].At != r.Last.LastCommit() || r.Commits[0].Before.LastCommit() != 0 {
		t.Errorf("base at %d, %+v", r.Base.AppliedIndex(), r)
	}
}
