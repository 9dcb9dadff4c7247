//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const question = "write a snapshot to disk"

const remedy = "cgctl upgrade finalize"

// repository is a copy of a real package, with one file that the tests rewrite.
type repository struct {
	*cluster
	dir      string
	revision int
}

func (c *cluster) newRepository() *repository {
	r := &repository{cluster: c, dir: c.t.TempDir()}
	c.must(os.CopyFS(r.dir, os.DirFS(c.origin.path("raftlog"))))
	c.must(os.WriteFile(filepath.Join(r.dir, "go.mod"), []byte("module example.test/r\n"), 0o600))
	return r
}

// commit ingests a new revision and returns its timestamp. Old and new cgctl must then read it.
func (r *repository) commit(by release) string {
	r.t.Helper()
	r.revision++
	name := fmt.Sprint("Zebra", r.revision)
	r.must(os.WriteFile(filepath.Join(r.dir, "zebra.go"),
		[]byte("package raftlog\n\nfunc "+name+"() { Disk() }\n"), 0o600))
	var summary struct{ Timestamp string }
	r.must(json.Unmarshal([]byte(r.cgctl(by, "ingest", r.dir, "--name=r", "-o=json")), &summary))
	for _, reader := range []release{r.origin, current} {
		got := r.cgctl(reader, "callers", "Disk", "--repo=r", "--strong")
		if !strings.Contains(got, name) || strings.Count(got, "Zebra") != 1 {
			r.t.Fatalf("%s reads, after %s was written:\n%s", reader, name, got)
		}
	}
	return summary.Timestamp
}

// exercise writes and reads with every client, then compares the replicas.
func (r *repository) exercise() {
	r.t.Helper()
	for _, by := range []release{r.origin, current} {
		r.commit(by)
		r.cgctl(by, "query", "MATCH (f:Function {name: 'Disk'}) SET f.seen = coalesce(f.seen, 0) + 1 "+
			"CREATE (:Note {n: f.seen, day: date('2026-01-02')})-[:ABOUT {w: 0.5}]->(f)")
	}
	r.wantClientWrites(r.origin, fmt.Sprint("Client", r.revision))
	r.wantEqualDigests()
}

// content returns all vertices and edges, as the released cgctl prints them.
func (c *cluster) content(when string) (out string) {
	c.t.Helper()
	for _, query := range []string{
		// The first release's MATCH (n) omits these kinds; the edges and checkCypher cover them.
		"MATCH (n) WHERE NOT n:ExternalSymbol AND NOT n:UnresolvedRef " +
			"RETURN n.key, labels(n), n.path, n.line, n.signature, n.doc, n.seen, n.n, n.day " +
			"ORDER BY n.key",
		"MATCH (a)-[e]->(b) RETURN a.key, type(e), b.key, e.count, e.w ORDER BY a.key, type(e), b.key",
	} {
		table := c.cgctl(c.origin, "query", when, "--limit=100000", query)
		out += strings.Join(strings.Fields(table), " ")
	}
	if len(out) < 100_000 {
		c.t.Fatalf("the graph is nearly empty: %s", out)
	}
	return out
}

// unchanged checks that a step keeps the present and the past.
func (c *cluster) unchanged(what, past string, step func()) {
	c.t.Helper()
	before := c.content("--strong") + c.content("--as-of="+past)
	step()
	if c.content("--strong")+c.content("--as-of="+past) != before {
		c.t.Fatalf("%s changed the content", what)
	}
}

func (c *cluster) wantFeaturesOff() {
	c.t.Helper()
	c.says(true, remedy, "search", question)
	c.says(false, remedy, "search", question, "--mode=semantic")
	c.says(false, remedy, "symbol", "Disk", "--source")
	c.says(false, remedy, "model", "set", "builtin")
	c.says(false, remedy, "shard", "split", "1")
	c.says(false, remedy, "auth", "token", "create", "ops")
}

func TestMixedUpgradeFromFirstRelease(t *testing.T) {
	t.Parallel()
	c := start(t, first, first, first)
	r := c.newRepository()
	past := r.commit(first)
	r.exercise()
	c.wantFeaturesOff()
	c.says(false, "older version", "upgrade", "finalize")

	c.unchanged("upgrading two nodes", past, func() { c.roll(current, 0, 1) })
	r.exercise()
	c.wantFeaturesOff()
	c.checkCypher()
	c.says(false, remedy, "query", createConstraint, "--address="+c.Addresses()[0], "--gateway")
	c.says(false, "supports only version 1", "upgrade", "finalize")

	c.roll(current, 2)
	r.exercise()
	c.wantFeaturesOff()
	c.unchanged("rolling back", past, func() { c.roll(first, 0, 1, 2) })
	r.exercise()

	c.unchanged("upgrading after a crash", past, func() { c.crashInto(current) })
	c.unchanged("finalizing", past, func() { c.cgctl(current, "upgrade", "finalize") })
	c.says(true, "not indexed", "search", question, "--repo=r")
	r.commit(current)
	r.wantEqualSearches()
	r.wantNoStaleVector()
	c.unchanged("indexing", past, func() { c.cgctl(current, "query", createConstraint) })
	r.exercise()
	c.checkCypher()
	c.checkConstraint()

	c.unchanged("splitting", past, func() { c.cgctl(current, "shard", "split", "1", "--wait") })
	r.exercise()
	c.unchanged("merging", past, func() { c.cgctl(current, "shard", "merge", "2", "3", "--wait") })
	r.exercise()
	c.checkConstraint()

	c.restart(2, first)
	c.wantExit(2, "has format 5")
	c.must(os.RemoveAll(c.DataDir(2)))
	c.must(c.StartNode(2))
	c.wantExit(2, "supports cluster version 1")
}

func TestMixedUpgradeFromPreviousRelease(t *testing.T) {
	t.Parallel()
	c := start(t, previous, previous, previous)
	r := c.newRepository()
	past := r.commit(previous)
	r.exercise()

	c.unchanged("upgrading two nodes", past, func() { c.roll(current, 0, 1) })
	c.says(false, "supports only version 2", "upgrade", "finalize")
	c.unchanged("indexing", past, func() { c.onNode(0, "query", createConstraint) })
	c.unchanged("splitting", past, func() { c.cgctl(current, "shard", "split", "1", "--wait") })
	r.exercise()
	r.wantEqualSearches()
	c.checkCypher()
	c.checkConstraint()
	backups := "file://" + t.TempDir()
	c.cgctl(previous, "backup", "create", "--to", backups, "--wait")
	c.cgctl(previous, "backup", "drill", "--from", backups)

	c.roll(current, 2)
	c.wantVersion(2)
	c.unchanged("merging", past, func() { c.cgctl(current, "shard", "merge", "2", "3", "--wait") })
	r.exercise()
	c.unchanged("rolling back", past, func() { c.roll(previous, 0, 1, 2) })
	r.exercise()

	c.unchanged("upgrading after a crash", past, func() { c.crashInto(current) })
	c.unchanged("finalizing", past, func() { c.cgctl(previous, "upgrade", "finalize") })
	c.wantVersion(3)
	r.exercise()
	r.wantEqualSearches()
	c.checkConstraint()

	const refusal = "supports cluster version 2, but the cluster is at version 3"
	c.restart(2, previous)
	c.wantExit(2, refusal)
	c.must(os.RemoveAll(c.DataDir(2)))
	c.must(os.Remove(c.LogFile(2)))
	c.must(c.StartNode(2))
	c.wantExit(2, refusal)
}

func (r *repository) wantEqualSearches() {
	r.t.Helper()
	var want string
	for node, address := range r.Addresses() {
		var got struct {
			Symbols []struct{ ID string }
			Scores  []float64
		}
		out := r.cgctl(current, "search", question, "--address="+address, "--limit=30", "-o=json")
		r.must(json.Unmarshal([]byte(out), &got))
		if node == 0 {
			want = fmt.Sprint(got)
		}
		if len(got.Scores) != 30 || fmt.Sprint(got) != want {
			r.t.Fatalf("node %d finds %v, node 0 %s", node, got, want)
		}
	}
}

func (r *repository) wantNoStaleVector() {
	r.t.Helper()
	search := []string{"search", "zebra", "--mode=semantic", "--path=zebra.go", "--repo=r"}
	if got := r.cgctl(current, search...); !strings.Contains(got, "func Zebra") {
		r.t.Fatalf("before the old client's ingest: %q", got)
	}
	r.commit(first)
	if got := r.cgctl(current, search...); got != "" {
		r.t.Fatalf("after the old client's ingest: %q", got)
	}
	r.says(true, "not indexed", search...)
}

func TestMixedFoundersStartAtTheOlderVersion(t *testing.T) {
	t.Parallel()
	for i, old := range []release{first, previous} {
		t.Run(old.String(), func(t *testing.T) {
			c := start(t, current, current, old)
			c.says(true, fmt.Sprintf("cluster version %d;", i+1), "upgrade", "status")
			c.newRepository().exercise()
		})
	}
}
