//go:build compat && aged

package compat

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// step is a part of a cluster's history.
type step struct {
	name string
	age  func(*agedFixture)
	// outcome makes the step's net change by the shortest way; nil if it changes no result.
	outcome    func(*agedFixture)
	checkpoint bool
}

// history starts with data that the previous release wrote. A feature that stores anything adds a
// step, or joins one.
var history = []step{
	{name: "the upgrade", age: (*agedFixture).upgrade},
	{name: "finalizing", age: (*agedFixture).finalize, checkpoint: true},
	{name: "an unchanged ingest", age: (*agedFixture).ingestUnchanged},
	{name: "revisions", age: (*agedFixture).churnRevisions, outcome: (*agedFixture).lastRevisions},
	{name: "Cypher writes", age: (*agedFixture).churnWrites, outcome: (*agedFixture).lastWrites},
	{name: "constraints", age: (*agedFixture).churnSchema, outcome: (*agedFixture).lastSchema},
	{name: "changes of rights", age: (*agedFixture).churnRights},
	{name: "a split and a merge", age: (*agedFixture).reshard, checkpoint: true},
	{name: "a restore", age: (*agedFixture).backUpAndRestore},
	{name: "a restart", age: func(f *agedFixture) { f.crashInto(current) }, checkpoint: true},
	{name: "more writes", age: (*agedFixture).writeAgain, outcome: (*agedFixture).writeAgain},
}

// service is a repository that a job ingests from git.
var service = map[string]string{
	"svc/Orders.java": "package shop;\n\npublic class Orders {\n" +
		"  public int count() { return stored(); }\n  private int stored() { return 0; }\n}\n",
	"svc/report.rb": "class Report\n  def render\n    title\n  end\n\n" +
		"  def title\n    'x'\n  end\nend\n",
}

// agedFixture is a fixture with authentication, indexes, a backup and a job.
type agedFixture struct {
	*fixture
	released bool // the current revision of some repository was ingested by a release
}

func newAged(c *cluster) *agedFixture {
	f := &agedFixture{fixture: newFixture(c), released: c.origin != current}
	for name, text := range service {
		f.writeFile(name, text)
	}
	f.git("init", "--initial-branch=main")
	f.commitService()
	f.withWorker(c.origin, "repo", "add", filepath.Join(f.dir, "svc"), "--name=svc", "--wait")
	f.addSchemaAndRights()
	f.backUp(c.origin)

	// edited is a working tree of lib in which a function has lost a parameter.
	for name, text := range sources {
		if name, ok := strings.CutPrefix(name, "lib/"); ok {
			f.writeFile("edited/"+name, strings.ReplaceAll(text, "valid(key string)", "valid()"))
		}
	}
	return f
}

func (f *agedFixture) git(args ...string) {
	cmd := exec.CommandContext(f.ctx, "git", args...)
	cmd.Dir = filepath.Join(f.dir, "svc")
	cmd.Env = []string{"HOME=" + f.home, "PATH=" + os.Getenv("PATH")}
	for _, who := range []string{"GIT_AUTHOR", "GIT_COMMITTER"} { // for equal commit ids
		cmd.Env = append(cmd.Env, who+"_NAME=t", who+"_EMAIL=t@example.test",
			who+"_DATE=2026-01-02T00:00:00Z")
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		f.t.Fatalf("git %q: %v\n%s", args, err, out)
	}
}

func (f *agedFixture) commitService() {
	f.git("add", ".")
	f.git("commit", "--message=change")
}

// withWorker runs a command beside a worker.
func (f *agedFixture) withWorker(r release, args ...string) {
	f.t.Helper()
	worker := f.command(r.path("bin", "cgctl"), "job", "work", "--until-eof")
	input, err := worker.StdinPipe()
	f.must(err)
	f.must(worker.Start())
	f.cgctl(r, args...)
	f.must(input.Close())
	f.must(worker.Wait())
}

func (f *agedFixture) do(args ...string) string {
	f.t.Helper()
	return strings.TrimSpace(f.cgctl(current, args...))
}

func (f *agedFixture) cypher(statements ...string) {
	f.t.Helper()
	for _, statement := range statements {
		f.do("query", statement)
	}
	f.addNote(current)
}

// ingest writes files, given as name and text, and ingests their repository.
func (f *agedFixture) ingest(repo string, files ...string) {
	f.t.Helper()
	for i := 0; i < len(files); i += 2 {
		f.writeFile(repo+"/"+files[i], files[i+1])
	}
	f.do("ingest", filepath.Join(f.dir, repo), "--name="+repo)
}

func (f *agedFixture) upgrade() {
	for node := range f.Size() {
		f.roll(current, node)
	}
}

func (f *agedFixture) finalize() { f.do("upgrade", "finalize") }

func (f *agedFixture) ingestUnchanged() {
	f.ingest("app")
	f.ingest("lib")
	f.withWorker(current, "repo", "sync", "svc", "--wait")
	f.released = false
}

// churnRevisions removes annotated symbols and brings them back, and deletes a repository.
func (f *agedFixture) churnRevisions() {
	f.ingest("app", "main.go", "package main\n\nfunc main() {}\n", "tax.py", "def broken(:\n")
	f.ingest("gone", "total.py", "def total_gone():\n    '''Print a receipt.'''\n    return 1\n")
	f.ingest("lib", "extra.go", "package lib\n\nfunc Extra() { unused() }\n")
	f.must(os.Remove(filepath.Join(f.dir, "lib", "extra.go")))
	f.do("repo", "delete", "gone")
	f.lastRevisions()
}

func (f *agedFixture) lastRevisions() {
	f.ingest("app", "main.go", sources["app/main.go"], "tax.py", sources["app/tax.py"],
		"job.py", flakyJob)
	f.commit(current)
	f.writeFile("svc/Bills.java", "package shop;\n\nclass Bills {\n"+
		"  int sum(Orders o) { return o.count(); }\n}\n")
	f.commitService()
	f.withWorker(current, "repo", "sync", "svc", "--wait")
	f.addNote(current)
}

const flakyJob = "def flaky():\n    return 1\n"

func (f *agedFixture) churnWrites() {
	f.cypher("UNWIND range(1, 300) AS i CREATE (:Team {id: i})-[:HAS]->(:Member {id: i})",
		"MATCH (t:Team), (m:Method) WHERE t.id % 50 = 0 MERGE (t)-[:OWNS]->(m) SET m.hot = t.id",
		"MATCH (m:Method) REMOVE m.hot",
		"MATCH (n:Team|Member) CALL (n) { DETACH DELETE n } IN TRANSACTIONS OF 250 ROWS")
	f.notes--
	f.do("query", fmt.Sprintf("MATCH (n:Note {n: %d}) DETACH DELETE n", f.notes+1))
	f.lastWrites()
}

func (f *agedFixture) lastWrites() {
	f.cypher("MATCH (m:Method {name: 'count'}) MERGE (t:Team {id: 1}) MERGE (t)-[:OWNS]->(m)")
}

// churnSchema gives the key of a removed symbol to another vertex, and brings the symbol back.
func (f *agedFixture) churnSchema() {
	for _, statement := range []string{flakyConstraint, "DROP INDEX topic",
		"MATCH (f:Function {name: 'flaky'}) SET f:Flaky, f.ticket = 7"} {
		f.do("query", statement)
	}
	f.ingest("app", "job.py", "")
	f.do("query", "MERGE (:Flaky {ticket: 7})")
	f.ingest("app", "job.py", flakyJob)
	f.cypher("CREATE INDEX topic FOR (n:Note) ON (n.topic)")
}

func (f *agedFixture) lastSchema() {
	f.cypher(flakyConstraint, "MATCH (f:Function {name: 'flaky'}) SET f.ticket = 7",
		"CREATE (:Flaky {ticket: 7})")
}

const flakyConstraint = "CREATE CONSTRAINT flaky FOR (n:Flaky) REQUIRE n.ticket IS UNIQUE"

// churnRights lets the reader see everything for a while.
func (f *agedFixture) churnRights() {
	f.do("auth", "grant", "ann", "reader", "*")
	reader := *f.cluster
	reader.token = f.reader
	reader.cgctl(current, "search", "save a value")
	f.do("auth", "revoke", "ann", "reader", "*")
	f.do("auth", "token", "revoke", f.reader)
	f.reader = f.do("auth", "token", "create", "ann")
}

func (f *agedFixture) reshard() {
	f.do("shard", "split", "1", "--wait") // into 3 and 4
	f.do("shard", "split", "2", "--wait")
	f.do("shard", "merge", "3", "--wait")
}

// backUpAndRestore continues on a new cluster, from an incremental backup.
func (f *agedFixture) backUpAndRestore() {
	f.backUp(current)
	_, err := f.Stop()
	f.must(err)
	c := startWithShards(f.t, 4, f.releases...)
	c.cgctl(current, "restore", "--from", f.backups, "--wait")
	f.fixture = f.on(c)
	f.do("auth", "enable")
	f.withWorker(current, "repo", "sync", "svc", "--wait")
}

func (f *agedFixture) writeAgain() {
	f.commit(current)
	f.addNote(current)
}
