package e2e

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/backup"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checksums returns the digest of every file below a directory.
func checksums(t *testing.T, dir string) map[string][sha256.Size]byte {
	sums := map[string][sha256.Size]byte{}
	must(t, filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || e.Name() == "BALLAST" {
			return err
		}
		content, err := os.ReadFile(path)
		sums[path] = sha256.Sum256(content)
		return err
	}))
	return sums
}

// recoverFrom returns a new data directory and the report.
func (e managed) recoverFrom(survivors ...string) (string, backup.Recovery) {
	e.t.Helper()
	var report backup.Recovery
	to := filepath.Join(e.t.TempDir(), "recovered")
	p := e.cgctl(e.t.Context(),
		append([]string{"offline", "recover", "-o", "json", "--to", to}, survivors...)...)
	if p.wait() != 0 || json.Unmarshal(p.out.Bytes(), &report) != nil {
		e.t.Fatal(p)
	}
	return to, report
}

// without hides a part of a data directory while do runs.
func without(t *testing.T, path string, do func()) {
	hidden := filepath.Join(t.TempDir(), "hidden")
	must(t, os.Rename(path, hidden))
	must(t, os.Mkdir(path, 0o750))
	do()
	must(t, os.Remove(path))
	must(t, os.Rename(hidden, path))
}

// startOn runs the first node on a data directory.
func (e managed) startOn(dir string) {
	must(e.t, os.RemoveAll(e.DataDir(0)))
	must(e.t, os.Rename(dir, e.DataDir(0)))
	e.startNode(0)
}

// TestOfflineRecover recovers from a current survivor, and from survivors whose shards and meta
// group are at different points. Each result must be the old cluster at the reported timestamp.
func TestOfflineRecover(t *testing.T) {
	t.Parallel()
	e, repo := startManaged(t, 3, "--shards=3"), newTree(t, "repo", 12, 2)
	current, stale := e.DataDir(0), e.DataDir(2)
	e.ingest(repo)
	e.rows(0, openAccounts)
	e.command(0, "", "shard", "verify", "all") // every replica has caught up
	managed{e.rig, e.client(2)}.rows(0, "MATCH (a:Account) RETURN a")
	e.kill(2)
	e.rows(0, "MATCH (a:Account) SET a.balance = a.balance + 1")
	e.ingest(repo)
	e.command(1, "is in use", "offline", "recover", "--dry-run", current)
	e.kill(0, 1)

	before := checksums(t, current)
	e.command(2, "must be outside", "offline", "recover", current, "--to", current+"/new")
	e.command(7, "is not empty", "offline", "recover", current, "--to", stale)
	e.command(2, "not a data directory", "offline", "recover", "--dry-run", t.TempDir())
	whole, report := e.recoverFrom(current)
	if !maps.Equal(checksums(t, current), before) {
		t.Error("the survivor was changed")
	}
	var shardBehind, metaBehind string
	var shardReport, metaReport backup.Recovery
	without(t, filepath.Join(current, "shards", "2"), func() {
		e.command(1, "no usable replica of shard 2", "offline", "recover", "--dry-run", current)
		shardBehind, shardReport = e.recoverFrom(current, stale)
	})
	without(t, filepath.Join(current, "meta"), func() {
		metaBehind, metaReport = e.recoverFrom(current, stale)
	})
	if r := shardReport; r.Repositories[0].Lost != repo.acks[1].revision || len(r.Warnings) < 2 ||
		report.Repositories[0].Lost != "" {
		t.Errorf("wrong losses: %+v and %+v", report, r)
	}

	e.start()
	wantWhole, wantHistory := e.graphAt(0), e.graphAt(repo.acks[0].timestamp)
	wantShard, wantMeta := e.graphAt(uint64(shardReport.At)), e.graphAt(uint64(metaReport.At))
	e.kill(0, 1, 2)
	check := func(dir string, want []string, total string) {
		e.startOn(dir)
		e.db = e.client(0)
		e.wantGraph(0, want)
		e.wantGraph(repo.acks[0].timestamp, wantHistory)
		e.command(0, total, "query", "MATCH (a:Account) RETURN sum(a.balance)")
	}
	check(shardBehind, wantShard, "2000")
	e.kill(0)
	check(metaBehind, wantMeta, "2020")
	e.kill(0)
	check(whole, wantWhole, "2020")
	e.ingest(repo)
	e.refuseOldMember(1, report.ClusterID)
	e.growBack()
	e.checkContent(repo, e.client(1, 2))
}

// refuseOldMember starts a node of the lost cluster, which knows the new node's address.
func (e managed) refuseOldMember(node int, oldCluster string) {
	must(e.t, e.StartNode(node))
	wait(e.t, readyWithin, "the refusal", func() bool {
		log, _ := os.ReadFile(e.LogFile(node))
		return strings.Contains(string(log), fmt.Sprintf(`to cluster \"%s\"`, oldCluster))
	})
	if p := run(e.t.Context(), "cgctl", "--address", e.Addresses()[node], "--tls-ca", e.CA(),
		"--timeout=1s", "query", "CREATE (:Note)"); p.wait() != 5 {
		e.t.Errorf("a write through the old member: %v", p)
	}
	if nodes := e.placement().GetNodes(); len(nodes) != 1 {
		e.t.Errorf("the old member joined: %v", nodes)
	}
	e.kill(node)
}

// growBack adds two empty nodes, and then kills the recovered one.
func (e managed) growBack() {
	for _, node := range []int{1, 2} {
		must(e.t, os.RemoveAll(e.DataDir(node)))
	}
	e.start()
	e.command(0, "", "rebalance", "set", "--replication-factor=3")
	e.command(0, "", "rebalance", "run", "--wait")
	e.wantShards(3, 3, 3)
	e.kill(0)
}
