package node

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

// short makes a node collect what is older than a second.
func short(o *Options) { o.Retention = time.Second }

// collected waits until no shard keeps versions from before a commit.
func collected(t *testing.T, n *testNode, commit uint64) {
	t.Helper()
	eventually.Nil(t, "versions are collected", func() error {
		open, _ := n.groups.List()
		for _, r := range open {
			st := r.State().Stats()
			if st.Safepoint < graph.Timestamp(commit) || st.Due != 0 {
				return fmt.Errorf("shard %d: %+v", r.Desc().ID, st)
			}
		}
		return nil
	})
}

// baseRows counts the rows that a repository has at a timestamp.
func baseRows(n *testNode, repo, at uint64) (int, error) {
	owners, err := baseOf(n, &ingestv1.BaseRequest{RepoId: repo, Timestamp: at})
	rows := 0
	for _, count := range owners {
		rows += count
	}
	return rows, err
}

// baseOf asks for a base and counts the rows of each owner.
func baseOf(n *testNode, req *ingestv1.BaseRequest) (map[graph.OwnerID]int, error) {
	owners := map[graph.OwnerID]int{}
	stream, err := n.ingest().Base(call(n.t), req)
	for err == nil {
		var m *ingestv1.BaseResponse
		m, err = stream.Recv()
		for _, r := range m.GetRows() {
			info, err := graph.ParseRow(r.GetKey())
			if err != nil {
				return nil, err
			}
			owners[info.Owner]++
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return owners, told(err)
}

// TestBaseOfOwners: who asks for some owners gets all that these wrote, and nothing of others.
func TestBaseOfOwners(t *testing.T) {
	t.Parallel()
	n := single(t)
	im := begin(n, "r", "1")
	var files []*graph.OwnerFacts
	for i := range 60 {
		f := withRepo(im, file(fmt.Sprintf("p%d", i), nil, "A", "B"))
		files = append(files, f)
	}
	im.put(files...)
	req := &ingestv1.BaseRequest{RepoId: im.open.GetRepoId(), Timestamp: im.commit().GetTimestamp()}
	all, err := baseOf(n, req)
	if err != nil || len(all) != len(files) {
		t.Fatalf("%d owners, want %d, %v", len(all), len(files), err)
	}
	for _, f := range files {
		req.Owners = []*ingestv1.Owner{{Id: uint64(f.Owner()), Slot: uint32(f.Home)}}
		got, err := baseOf(n, req)
		if err != nil || len(got) != 1 || got[f.Owner()] != all[f.Owner()] {
			t.Errorf("%s: %v, %v", f.Path, got, err)
		}
		req.Owners[0].Id++ // nobody, but the next one is near
		if got, err := baseOf(n, req); err != nil || len(got) != 0 {
			t.Errorf("nobody: %v, %v", got, err)
		}
	}
}

// TestBaseOutlivesRetention: a repository whose last revision is older than the retention, and than
// a commit of another one, can be taken in again; what is older still is refused.
func TestBaseOutlivesRetention(t *testing.T) {
	t.Parallel()
	n := single(t, short)
	old := ingestFile(n, "old", "1", file("p", nil, "A", "B"))
	collected(t, n, ingestFile(n, "other", "1", file("q", nil, "C")))

	im := begin(n, "old", "2")
	at := im.open.GetBaseTimestamp()
	// Another commit whose retention ends while the import is open.
	last := ingestFile(n, "other", "2", file("q", nil, "D"))
	eventually.Nil(t, "the retention ends", func() error {
		if end := graph.TimestampAt(time.Now().Add(-time.Second).UnixMilli()); uint64(end) < last {
			return fmt.Errorf("%s is before %d", end, last)
		}
		return nil
	})
	if rows, err := baseRows(n, im.open.GetRepoId(), at); err != nil || rows == 0 {
		t.Errorf("the base of the open import has %d rows, %v", rows, err)
	}
	if err := im.abort(); err != nil {
		t.Fatal(err)
	}
	collected(t, n, last)
	if _, err := baseRows(n, im.open.GetRepoId(), old); !graph.IsKind(err, graph.KindNotFound) {
		t.Errorf("a read before the safepoint: %v, want %s", err, graph.KindNotFound)
	}
}

// rowsOf counts the rows of a kind, all versions, in all shards.
func rowsOf(n *testNode, kind byte) (rows int64) {
	open, _ := n.groups.List()
	for _, r := range open {
		rows += r.State().Stats().Rows[kind]
	}
	return rows
}

// pinsAgree waits until every shard keeps those of meta's pins that lie below its safepoint, and no
// others, and until one keeps so many.
func pinsAgree(t *testing.T, n *testNode, most int) {
	t.Helper()
	eventually.Nil(t, "the shards keep meta's pins", func() error {
		_, pins := n.meta.state.Snapshot().Retained()
		open, _ := n.groups.List()
		found := 0
		for _, r := range open {
			st := r.State().Stats()
			i, _ := slices.BinarySearch(pins, st.Safepoint)
			if !slices.Equal(st.Pins, pins[:i]) {
				return fmt.Errorf("shard %d keeps %v of %v", st.Descriptor.ID, st.Pins, pins)
			}
			found = max(found, len(st.Pins))
		}
		if found != most {
			return fmt.Errorf("a shard keeps %d pins", found)
		}
		return nil
	})
}

// TestRule1_12PinsOfMeta: what was pinned in meta can be read after the retention, as long as it is
// pinned, and nothing else from before the safepoint; the shards know the pins from the commands of
// GC.
func TestRule1_12PinsOfMeta(t *testing.T) {
	t.Parallel()
	n := single(t, short)
	c1 := ingestFile(n, "r", "1", file("p", nil, "A", "B"))
	before, err := baseRows(n, 1, c1)
	if err != nil {
		t.Fatal(err)
	}
	pin := &cluster.AddPin{Name: "release", At: graph.Timestamp(c1), NowMillis: 1}
	if _, err := n.proposeMeta(call(t), pin); err != nil {
		t.Fatal(err)
	}
	c2 := ingestFile(n, "r", "2", file("p", nil, "A"))
	c3 := ingestFile(n, "r", "3", file("p", nil, "C"))
	collected(t, n, c3)
	pinsAgree(t, n, 1)
	if rows, err := baseRows(n, 1, c1); err != nil || rows != before {
		t.Errorf("at the pin there are %d rows, %v; want %d", rows, err, before)
	}
	if _, err := baseRows(n, 1, c2); !graph.IsKind(err, graph.KindNotFound) {
		t.Errorf("a read below the safepoint, not at the pin: %v", err)
	}
	kept := rowsOf(n, graph.RowVertex)
	if _, err := n.proposeMeta(call(t), &cluster.RemovePin{Name: "release"}); err != nil {
		t.Fatal(err)
	}
	pinsAgree(t, n, 0)
	eventually.Nil(t, "what the pin held goes", func() error {
		if rows := rowsOf(n, graph.RowVertex); rows >= kept {
			return fmt.Errorf("%d rows, %d before", rows, kept)
		}
		return nil
	})
	if _, err := baseRows(n, 1, c1); !graph.IsKind(err, graph.KindNotFound) {
		t.Errorf("a read where the pin was: %v", err)
	}
}

// TestRetentionWithoutImports: versions that transactions have replaced go though nothing is
// imported, and the next import still finds its base.
func TestRetentionWithoutImports(t *testing.T) {
	t.Parallel()
	n := single(t, short)
	ingestFile(n, "r", "1", file("p", nil, "A", "B"))
	key := n.mustMutate(newTxn(0, createVertex("Account", 1))).GetResults()[0].GetKey()
	for i := range int64(3) {
		n.mustMutate(newTxn(0, setBalance(key, 10+i)))
	}
	eventually.Nil(t, "one version stays", func() error {
		if rows := rowsOf(n, graph.RowMade); rows != 1 {
			return fmt.Errorf("%d rows", rows)
		}
		return nil
	})
	if got, _, err := n.balance(key, strong()); err != nil || got != 12 {
		t.Errorf("the balance is %d, %v", got, err)
	}
	im := begin(n, "r", "2")
	if base := im.open.GetBaseTimestamp(); base <= uint64(n.meta.state.Snapshot().LastCommit()) {
		t.Errorf("the base is read at %d, not above the last commit", base)
	}
	rows, err := baseRows(n, im.open.GetRepoId(), im.open.GetBaseTimestamp())
	if err != nil || rows == 0 {
		t.Errorf("the base has %d rows, %v", rows, err)
	}
	im.put(withRepo(im, file("p", nil, "A", "D")))
	im.commit()
	eventually.Nil(t, "the revision is seen", func() error { return visible(n, "p.D") })
}
