package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

const openAccounts = "UNWIND range(0, 19) AS i CREATE (:Account {n: i, balance: 100})"

// TestBackupToDirectory covers refusals, the schedule, and deletions that were garbage collected
// between two backups.
func TestBackupToDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	to, from := "--to=file://"+dir, "--from=file://"+dir
	source := startManaged(t, 1, "--shards=3", "--retention=1s", "--backup-locations=file://"+dir)
	repo := newTree(t, "repo", 6, 3)
	source.ingest(repo)
	source.rows(0, openAccounts)
	source.command(3, "--backup-locations", "backup", "create", to+"-other")
	source.command(0, "running", "backup", "create", to, "--rate=1")
	source.command(7, "backup cancel", "backup", "create", to)
	source.command(0, "canceled", "backup", "cancel")
	source.command(0, "full", "backup", "create", to, "--wait")
	source.command(7, "holds data", "restore", from)

	source.rows(0, "MATCH (a:Account) WHERE a.n < 5 DELETE a")
	source.rows(0, "CREATE (:Brief)")
	source.rows(0, "MATCH (b:Brief) DELETE b")
	source.ingest(repo)
	wait(t, readyWithin, "the safepoint", func() bool {
		at := fmt.Sprint("--as-of=", repo.acks[1].timestamp)
		return source.cgctl(t.Context(), "query", at, "MATCH (n) RETURN count(n)").wait() != 0
	})
	source.command(0, "keeping 1", "backup", "schedule", to, "--every=1s", "--keep=1")
	scheduled := map[string]bool{}
	source.awaitTask("three scheduled backups", func(t *adminv1.BackupTask) bool {
		scheduled[t.GetBackupId()] = true
		return len(scheduled) > 3
	})
	source.command(0, "no schedule", "backup", "schedule", "--off")
	source.awaitTask("the last backup", taskDone)
	backups := source.backups(from)
	if len(backups) != 2 || backups[0].Layers < 2 || backups[1].Scheduled {
		t.Fatalf("want an incremental backup and the manual one: %v", backups)
	}
	if source.metric(0, "codegraph_backup_last_success_timestamp_seconds") == 0 {
		t.Error("the metric has no backup")
	}
	source.command(0, "deleted", "backup", "delete", from, backups[1].ID)
	source.command(0, "", "backup", "gc", from)

	target := startManaged(t, 1, "--shards=5")
	blocks, _ := filepath.Glob(filepath.Join(dir, "blocks", "*"))
	if err := os.Rename(blocks[0], blocks[0]+".away"); err != nil {
		t.Fatal(err)
	}
	target.command(1, filepath.Base(blocks[0])+" is missing", "restore", from, "--wait")
	if left := target.rows(0, "MATCH (n) RETURN n"); len(left) != 0 {
		t.Errorf("a refused restore left %v", left)
	}
	if err := os.Rename(blocks[0]+".away", blocks[0]); err != nil {
		t.Fatal(err)
	}
	target.command(0, "done", "restore", from, "--wait")
	target.wantGraph(0, source.graphAt(0))
	target.rows(0, "MATCH (a:Account) SET a.balance = 1")
	target.ingest(repo)
	target.checkContent(repo, target.db)
}
