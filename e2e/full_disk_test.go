package e2e

import "testing"

func TestWritesContinueBesideAFullDisk(t *testing.T) {
	t.Parallel()
	const write = "UNWIND range(1, 100) AS i CREATE (:Note {i: i})" // reaches every shard
	r := newRig(t, 3)
	e, h := managed{r, r.client()}, newTree(t, "repo", 6, 1)
	e.ingest(h)
	restartFull := func(i int) {
		r.kill(i)
		r.env = append(r.env, "CODEGRAPH_DISK_FLOOR=1048576TiB") // no disk has as much
		r.startNode(i)
	}
	restartFull(0)
	full := r.nodeIDs(e.db)[0]
	r.waitCaughtUp(e.db)
	e.command(0, "", "shard", "leader", "transfer", "all", "--to", full)
	wait(t, readyWithin, "a full node that leads nothing", func() bool {
		return r.metric(0, "codegraph_raft_leader") == 0
	})
	e.rows(0, write)
	e.ingest(h)
	e.checkContent(h, e.db)

	restartFull(1)
	restartFull(2)
	e.command(7, "MiB free", "query", write)
	e.command(0, "", "query", "MATCH (n:Note) DETACH DELETE n")
	e.command(0, "", "repo", "delete", "repo")
	if left := e.rows(0, "MATCH (n) RETURN n.key"); len(left) > 0 {
		t.Errorf("left after the deletions: %v", left)
	}
}
