package e2e

import (
	"fmt"
	"testing"
)

// TestBackupAcrossSplitAndMerge changes the shards between incremental backups, after deletions
// that garbage collection has passed. The chain, and then the data directory, must give the graph.
func TestBackupAcrossSplitAndMerge(t *testing.T) {
	t.Parallel()
	location := "file://" + t.TempDir()
	source := startManaged(t, 1, "--shards=2", "--retention=1s")
	repo := newTree(t, "repo", 6, 3)
	source.ingest(newTree(t, "still", 20, 8)) // large, so the next backup is incremental
	source.ingest(repo)
	source.rows(0, openAccounts)
	source.rows(0, "CREATE CONSTRAINT FOR (a:Account) REQUIRE a.n IS UNIQUE")
	source.command(0, "full", "backup", "create", "--to", location, "--wait")
	for i, change := range [][]string{{"split", "1"}, {"merge", "4", "2"}} {
		source.ingest(repo)
		source.rows(0, fmt.Sprintf("MATCH (a:Account) WHERE a.n %% 4 = %d DELETE a", i))
		wait(t, readyWithin, "the safepoint", func() bool {
			at := fmt.Sprint("--as-of=", repo.acks[len(repo.acks)-1].timestamp)
			return source.cgctl(t.Context(), "query", at, "MATCH (n) RETURN count(n)").wait() != 0
		})
		source.command(0, "", append([]string{"shard"}, append(change, "--wait")...)...)
		source.rows(0, "MATCH (a:Account) SET a.balance = a.balance + 1")
		source.command(0, "incremental", "backup", "create", "--to", location, "--wait")
	}
	want := source.graphAt(0)
	target := startManaged(t, 1, "--shards=3")
	target.command(0, "done", "restore", "--from", location, "--wait")
	target.wantGraph(0, want)
	const lookup = "MATCH (a:Account) WHERE a.n IN range(0, 99) RETURN count(a)"
	got, stored := target.rows(0, lookup), source.rows(0, lookup)
	if fmt.Sprint(got) != fmt.Sprint(stored) {
		t.Errorf("the restored index finds %v, want %v", got, stored)
	}
	target.command(0, "ONLINE", "query", "SHOW CONSTRAINTS")
	if target.cgctl(t.Context(), "query", "CREATE (:Account {n: 2})").wait() == 0 {
		t.Error("the restored constraint allows a duplicate")
	}

	source.kill(0)
	recovered, _ := source.recoverFrom(source.DataDir(0))
	source.startOn(recovered)
	source.wantGraph(0, want)
}
