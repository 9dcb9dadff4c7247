//go:build s3server

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// repeat calls step in the background until the returned function is called.
func repeat(t *testing.T, pause time.Duration, step func(i int)) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			step(i)
			time.Sleep(pause)
		}
	})
	t.Cleanup(wg.Wait)
	return func() { cancel(); wg.Wait() }
}

// restartNode kills and restarts the coordinator (offset 0) or a node after it.
func (e managed) restartNode(offset int) {
	leader := 0
	wait(e.t, readyWithin, "a meta leader", func() bool {
		leader = (leader + 1) % e.Size()
		return e.metric(leader, "codegraph_meta_leader") == 1
	})
	e.kill((leader + offset) % e.Size())
	e.start()
}

// transfer may fail while a node is down; the total must hold either way.
func (e managed) transfer(i int) {
	_, _ = e.db.QueryAll(e.t.Context(), &queryv1.ExecuteRequest{Query: fmt.Sprintf(
		"MATCH (a:Account {n: %d}), (b:Account {n: %d}) "+
			"SET a.balance = a.balance - 3, b.balance = b.balance + 3 CREATE (a)-[:PAID]->(b)",
		i%20, (i+1+i%7)%20)})
}

// TestBackupToS3 backs up under transfers, ingests, kills, garbage collection and S3 faults. Every
// backup must restore, into another topology, to what the source had at its timestamp.
func TestBackupToS3(t *testing.T) {
	s3, key := newFaultyS3(t), filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(key, []byte(strings.Repeat("5", 64)), 0o600); err != nil {
		t.Fatal(err)
	}
	to, from, nodeKey, ownKey := "--to="+s3.location, "--from="+s3.location,
		"--backup-key-file="+key, "--key-file="+key
	source, busy := startManaged(t, 3, nodeKey), newTree(t, "busy", 8, 2)
	source.ingest(newTree(t, "still", 20, 8))
	source.ingest(busy)
	source.rows(0, openAccounts)
	stopBank := repeat(t, 50*time.Millisecond, source.transfer)
	stopIngests := repeat(t, 2*time.Second, func(int) {
		if err := source.ingestNext(t.Context(), busy); err != nil {
			t.Error(err)
		}
	})
	stopGC := repeat(t, 500*time.Millisecond, func(int) {
		if p := source.cgctl(t.Context(), "backup", "gc", from, ownKey); p.wait() != 0 && p.code != 7 {
			t.Error(p)
		}
	})
	for _, victim := range []int{1, 0} { // an uploader, then the coordinator
		s3.stall.Store(true)
		source.command(0, "running", "backup", "create", to)
		wait(t, readyWithin, "a stalled upload", func() bool { return !s3.stall.Load() })
		source.restartNode(victim)
		source.awaitTask("the backup", taskDone)
	}
	stopIngests()
	source.command(0, "done", "snapshot", "create", to, "--wait")
	stopBank()
	stopGC()

	backups := source.backups(from, ownKey)
	if len(backups) != 3 || backups[1].Layers != 2 {
		t.Fatalf("want three backups, the second one incremental: %v", backups)
	}
	var small managed
	for _, b := range slices.Backward(backups) {
		small = startManaged(t, 1, nodeKey, "--shards=4")
		small.command(0, "done", "restore", from, fmt.Sprint("--as-of=", b.Timestamp), "--wait")
		small.wantGraph(0, source.graphAt(b.Timestamp))
		small.command(0, "2000", "query", "MATCH (a:Account) RETURN sum(a.balance)")
	}
	first := busy.acks[0].timestamp
	history := source.graphAt(first)
	source.kill(0, 1, 2)
	if len(small.rows(0, "MATCH ()-[r:PAID]->() RETURN 1")) == 0 {
		t.Error("no transfer was backed up")
	}
	small.ingest(busy)
	small.checkContent(busy, small.db)
	small.command(0, "full", "backup", "create", to, "--wait")

	large := startManaged(t, 3, nodeKey)
	s3.interruptRestore(large, small.backups(from, ownKey)[0].ID, backups[0].ID)
	large.wantGraph(0, small.graphAt(0))
	large.wantGraph(first, history)
	large.command(0, "", "shard", "verify", "all")
	keyless := startManaged(t, 1, "--shards=1")
	keyless.command(2, "no key was given", "restore", from)
	keyless.command(1, "no key was given", "backup", "create", to, "--full", "--wait")
	large.command(0, "match the backup", "backup", "drill", from, ownKey)
}

// interruptRestore cancels a restore halfway, and kills the coordinator of the next attempt.
func (s *faultyS3) interruptRestore(e managed, id, otherID string) {
	from := "--from=" + s.location
	s.holdRereads()
	e.command(0, id, "restore", from)
	e.awaitTask("loaded rows", func(t *adminv1.BackupTask) bool {
		return t.GetPhase() == "load" && t.GetParts() > 0
	})
	e.command(0, "canceled", "backup", "cancel")
	e.command(7, "incomplete", "query", "MATCH (n) RETURN count(n)")
	e.command(7, "incomplete", "query", "CREATE (:Note)")
	e.command(7, "incomplete", "restore", from, "--backup", otherID)
	e.command(1, "until the restore is complete", "doctor")
	e.command(0, id, "restore", from)
	e.restartNode(0)
	s.release()
	e.awaitTask("the restore", taskDone)
}
