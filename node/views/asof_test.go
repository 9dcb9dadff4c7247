package views

import (
	"fmt"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// fakeMeta is a meta group of one node.
type fakeMeta struct {
	t     *testing.T
	state *cluster.State
	index uint64
	now   graph.Timestamp
}

func (m *fakeMeta) must(c cluster.Command) []byte {
	m.t.Helper()
	b, err := cluster.EncodeCommand(c)
	if err != nil {
		m.t.Fatal(err)
	}
	b, err = cluster.PrepareCommand(b, cluster.Stamp{NowMillis: 1, Term: 1,
		Draw: func() (graph.Timestamp, error) { m.now += 2; return m.now, nil }})
	if err != nil {
		m.t.Fatal(err)
	}
	m.index++
	out, err := m.state.Apply(m.index, 1, b)
	if err != nil {
		m.t.Fatal(err)
	}
	return out
}

// commit takes c<n> in, the last of its line, and returns when.
func (m *fakeMeta) commit(n int, pin uint32) graph.Timestamp {
	m.t.Helper()
	var line []string
	for i := n; i > 0; i-- {
		line = append(line, fmt.Sprintf("c%03d", i))
	}
	im, err := cluster.DecodeResult[cluster.OpenResult](m.must(&cluster.OpenImport{RepoName: "r",
		Revision: line[0], Commits: line, RequestID: line[0], NowMillis: 1}))
	if err != nil {
		m.t.Fatal(err)
	}
	at, err := cluster.DecodeResult[cluster.CommitResult](m.must(&cluster.CommitImport{
		Import: im.Import, Attempt: 1, Seals: []cluster.ShardIndex{{Shard: 1, Index: 1}},
		PinLast: pin, NowMillis: 1}))
	if err != nil {
		m.t.Fatal(err)
	}
	m.now = max(m.now, at.Commit)
	return at.Commit
}

// TestAsOfCommit: a commit can be read as long as some view sees it; for another one, the error
// names the nearest that can be.
func TestAsOfCommit(t *testing.T) {
	m := &fakeMeta{t: t, state: cluster.NewState(), now: graph.TimestampAt(1000)}
	m.must(&cluster.Init{ClusterID: "c", Name: "c", Nodes: []string{"n"}, Shards: 1,
		ReplicationFactor: 1, NowMillis: 1})
	m.must(&cluster.ExtendWindow{Until: graph.TimestampAt(9000)})
	pinned := m.commit(2, 3)
	m.commit(4, 0)
	m.commit(5, 0)
	m.now = graph.TimestampAt(2000)
	safepoint := m.now
	m.must(&cluster.AdvanceSafepoint{To: safepoint})
	last := m.commit(7, 0)
	s := m.state.Snapshot()
	for commit, want := range map[string]graph.Timestamp{"c002": pinned, "c005": safepoint,
		"c007": last} {
		at, err := revisionAt(s, "r", commit)
		if err != nil || at != want {
			t.Errorf("%s is seen at %s, %v; want %s", commit, at, err, want)
		}
		if v, err := s.View(at); err != nil || v.Revisions()[0].Revision.Revision != commit {
			t.Errorf("%s: the view at %s is %v, %v", commit, at, v, err)
		}
	}
	at, err := revisionAt(s, "", "c004") // superseded, collected
	if err == nil {
		_, err = s.View(at)
	}
	if !graph.IsKind(err, graph.KindNotFound) {
		t.Errorf("a commit that is collected: %v", err)
	}
	for commit, near := range map[string]string{"c001": "r@c002", "c003": "r@c002", "c006": "r@c005",
		"other": "r@c007"} {
		_, err := revisionAt(s, "", commit)
		if graph.ReasonOf(err) != graph.ReasonNotIngested || !strings.Contains(err.Error(), near) {
			t.Errorf("%s, which was never taken in: %v; want %s named", commit, err, near)
		}
	}
}
