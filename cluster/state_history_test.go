package cluster

import (
	"bytes"
	"fmt"
	"runtime"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func newHistoryMachine(t testing.TB) *machine {
	m := newMachine(t, 1)
	m.must(&Finalize{Version: VersionHistory, Members: []string{"n1"}})
	return m
}

// save commits a revision that claims a package, or deletes the repository.
func (m *machine) save(repo string, pinLast uint32, remove bool) (graph.Timestamp, error) {
	request := fmt.Sprint("rev", m.index)
	open := &OpenImport{RepoName: repo, Delete: remove, RequestID: request, NowMillis: 5}
	if !remove {
		open.Revision, open.Packages = request, []Package{{"go", repo}}
	}
	im, _ := DecodeResult[OpenResult](m.must(open))
	_, err := m.try(&CommitImport{Import: im.Import, Attempt: 1, Seals: []ShardIndex{{1, m.index}},
		PinLast: pinLast, NowMillis: 5})
	m.must(&OutcomeDone{im.Import, []ShardIndex{{1, m.index}}})
	return m.Snapshot().LastCommit(), err
}

func (m *machine) saveMany(repo string, n int, pinLast uint32) (commits []graph.Timestamp) {
	m.t.Helper()
	for range n {
		at, err := m.save(repo, pinLast, false)
		if err != nil {
			m.t.Fatal(err)
		}
		commits = append(commits, at)
	}
	return commits
}

// wantSeen checks that the view at a commit has that commit's revision of a repository.
func (m *machine) wantSeen(repo string, at graph.Timestamp) {
	m.t.Helper()
	v, err := m.Snapshot().View(at)
	if err != nil {
		m.t.Fatal(err)
	}
	for _, r := range v.Revisions() {
		if r.Name == repo && r.Commit == at && v.RepoName(r.Repo) == repo {
			return
		}
	}
	m.t.Fatalf("the view at %s lacks that revision of %s: %v", at, repo, v.Revisions())
}

func TestRevisionsLastForTheRetentionPeriod(t *testing.T) {
	m := newHistoryMachine(t)
	quiet := m.saveMany("quiet", 1, 1)[0]
	busy := m.saveMany("busy", 3*keptRevisions, 0)
	m.must(&AddPin{Name: "p", At: busy[3], NowMillis: 1})
	before := m.Snapshot()
	encoded, _ := before.Encode()
	for _, passed := range []int{0, keptRevisions, len(busy) - 1} {
		m.must(&AdvanceSafepoint{To: busy[passed]})
		m.wantSeen("quiet", quiet)
		m.wantSeen("busy", busy[3])
		for _, at := range busy[passed:] {
			m.wantSeen("busy", at)
		}
	}
	if r, _ := m.Snapshot().Repository("busy"); len(r.Revisions) != keptRevisions+1 {
		t.Errorf("%d revisions outlived the retention period", len(r.Revisions))
	}
	m.saveMany("busy", 3, 2)
	if again, _ := before.Encode(); !bytes.Equal(again, encoded) {
		t.Error("later commands changed a published state")
	}
}

func TestDeletedRepositoriesLastForTheRetentionPeriod(t *testing.T) {
	m := newHistoryMachine(t)
	var first []graph.Timestamp
	for i := range keptDeleted + 5 {
		first = append(first, m.saveMany(fmt.Sprint("r", i), keptOfDeleted+1, 0)[0])
		if _, err := m.save(fmt.Sprint("r", i), 0, true); err != nil {
			t.Fatal(err)
		}
	}
	for i, at := range first {
		m.wantSeen(fmt.Sprint("r", i), at)
	}
	m.must(&AddPin{Name: "p", At: first[1], NowMillis: 1})
	m.must(&AdvanceSafepoint{To: m.Snapshot().LastCommit()})
	m.wantSeen("r1", first[1])
	if n := m.Snapshot().d.repos.len(); n != keptDeleted+1 {
		t.Errorf("%d deleted repositories are remembered", n)
	}
}

func TestPinsAreLimitedPerRepository(t *testing.T) {
	m := newMachine(t, 1)
	m.saveMany("a", maxPins, maxPins)
	if _, err := m.save("b", 100, false); !graph.IsKind(err, graph.KindLimit) {
		t.Fatalf("version 1 has a limit for the cluster: %v", err)
	}
	m.must(&Finalize{Version: VersionHistory, Members: []string{"n1"}})
	pinned := m.saveMany("c", 120, 100)[20:]
	m.must(&Expire{NowMillis: 2 * LeaseMillis, LeadingMillis: 1})
	m.must(&AdvanceSafepoint{To: m.Snapshot().LastCommit()})
	encoded, _ := m.Encode()
	if err := m.Restore(encoded); err != nil || len(m.Snapshot().Pins()) != maxPins+100 {
		t.Fatalf("%d pins, %v", len(m.Snapshot().Pins()), err)
	}
	for _, at := range pinned {
		m.wantSeen("c", at)
	}
	if _, err := m.save("a", maxPins+1, false); !graph.IsKind(err, graph.KindLimit) {
		t.Fatalf("too many pins in one repository: %v", err)
	}
}

// withRepositories returns a state with n repositories, each with a claim and a pin.
func withRepositories(t testing.TB, n int) *machine {
	m := newHistoryMachine(t)
	for i := range max(n, keptEnded) {
		m.saveMany(fmt.Sprint("r", i%n), 1, 1)
	}
	return m
}

// commitAndView does what one ingest makes a node do with the meta state.
func (m *machine) commitAndView() {
	at := m.saveMany("r0", 1, 1)[0]
	if _, err := m.Snapshot().View(at); err != nil || m.Snapshot().NeedsExpire(5, 5) {
		m.t.Fatal("no view, or something expired: ", err)
	}
}

func TestCommitAllocatesNothingPerRepository(t *testing.T) {
	allocated := func(repos int) uint64 {
		m := withRepositories(t, repos)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for range 100 {
			m.commitAndView()
		}
		runtime.ReadMemStats(&after)
		return (after.TotalAlloc - before.TotalAlloc) / 100
	}
	few, many := allocated(10), allocated(3000)
	t.Logf("a commit allocates %d bytes with 10 repositories and %d with 3000", few, many)
	if many > few+few/4 {
		t.Error("the cost grows with the number of repositories")
	}
}

func BenchmarkCommit(b *testing.B) {
	for _, repos := range []int{10, 10_000} {
		b.Run(fmt.Sprint("repositories=", repos), func(b *testing.B) {
			m := withRepositories(b, repos)
			b.ReportAllocs()
			for b.Loop() {
				m.commitAndView()
			}
		})
	}
}
