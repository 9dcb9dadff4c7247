//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// sources are the repositories of the fixture. app uses lib, and the restricted reader may read
// only app.
var sources = map[string]string{
	"lib/go.mod": "module example.test/lib\n",
	"lib/store.go": `package lib

// Sink accepts values.
type Sink interface{ Put(key, value string) }

// Store keeps values in memory.
type Store struct{ values map[string]string }

// Put saves a value under a key.
func (s *Store) Put(key, value string) {
	if valid(key) {
		s.values[key] = value
	}
}

func valid(key string) bool { return key != "" }

func unused() {}
`,
	"lib/store_test.go": `package lib

import "testing"

func TestPut(t *testing.T) { new(Store).Put("", "") }
`,
	"app/go.mod": "module example.test/app\n\nrequire example.test/lib v1.0.0\n",
	"app/main.go": `package main

import (
	"fmt"

	"example.test/lib"
)

// checkout records an order and prints a receipt.
func checkout(s *lib.Store) {
	s.Put("order", "1")
	fmt.Println("paid")
}

func main() { checkout(&lib.Store{}) }
`,
	"app/tax.py":   "import rates\n" + fmt.Sprintf(pythonSum, "total_tax", "rates.total_rate"),
	"app/rates.py": "import tax\n" + fmt.Sprintf(pythonSum, "total_rate", "tax.total_tax"),
	"app/cart.ts": "export class Cart {\n  add(item: string) { this.log(item); }\n" +
		"  log(item: string) {}\n}\n",
}

// pythonSum gives two files a clone each, and a cycle between them.
const pythonSum = `
def %s(orders):
    """Sum the amounts of all paid orders."""
    total = 0
    for order in orders:
        if order.paid and order.amount > 0:
            total = total + order.amount * order.count
        elif order.refunded:
            total = total - order.amount * order.count
    return round(total, 2)

def other(orders):
    return %s(orders)
`

// fixture writes a little of everything that a release can store.
type fixture struct {
	*cluster
	dir       string
	revisions []revision // of lib
	notes     int
	reader    string // token of the restricted reader
	revoked   string // token
	backups   string // location
}

type revision struct{ Revision, Timestamp string }

// newFixture writes what both releases can store: revisions, and data written with Cypher.
func newFixture(c *cluster) *fixture {
	f := &fixture{cluster: c, dir: c.t.TempDir(), backups: "file://" + c.t.TempDir()}
	for name, text := range sources {
		f.writeFile(name, text)
	}
	f.commit(c.origin)
	f.cgctl(c.origin, "ingest", filepath.Join(f.dir, "app"), "--name=app")
	f.commit(c.origin)
	for _, statement := range []string{
		"CREATE (:Values {text: 'ü', int: -9007199254740993, float: 0.5, flag: true, list: [1, 2], " +
			"day: date('2026-01-02'), at: datetime('2026-01-02T03:04:05Z'), span: duration('P1DT2H')})",
		"MATCH (f:Function {name: 'checkout'}) SET f:Reviewed, f.owner = 'ann'",
		"MATCH (:Function {name: 'main'})-[e:CALLS]->() SET e.hot = true",
		"CREATE (:Note {n: -1})",
		"MATCH (n:Note {n: -1}) DELETE n",
	} {
		f.cgctl(c.origin, "query", statement)
	}
	f.addNote(c.origin)
	return f
}

// addVersion2 writes what needs cluster version 2, and a full backup halfway through.
func (f *fixture) addVersion2() {
	f.addSchemaAndRights()
	f.cgctl(f.origin, "rebalance", "set", "--max-moves=3")
	f.backUp(f.origin)
	f.cgctl(f.origin, "shard", "split", "1", "--wait")
}

func (f *fixture) addSchemaAndRights() {
	run := func(args ...string) string { return strings.TrimSpace(f.cgctl(f.origin, args...)) }
	run("query", createConstraint)
	run("query", "CREATE INDEX topic FOR (n:Note) ON (n.topic)")
	run("auth", "grant", "ann", "reader", "app")
	f.reader = run("auth", "token", "create", "ann")
	f.revoked = run("auth", "token", "create", "ann")
	run("auth", "token", "revoke", f.revoked)
	f.token = run("auth", "enable")
}

func (f *fixture) backUp(by release) {
	f.t.Helper()
	f.cgctl(by, "backup", "create", "--to", f.backups, "--wait")
}

func (f *fixture) writeFile(name, text string) {
	path := filepath.Join(f.dir, name)
	f.must(os.MkdirAll(filepath.Dir(path), 0o700))
	f.must(os.WriteFile(path, []byte(text), 0o600))
}

// commit ingests a revision of lib, in which one function replaces another.
func (f *fixture) commit(by release) {
	f.t.Helper()
	f.writeFile("lib/seed.go", fmt.Sprintf(
		"package lib\n\nfunc Seed%d(s *Store) { s.Put(\"seed\", \"\") }\n", len(f.revisions)+1))
	var r revision
	out := f.cgctl(by, "ingest", filepath.Join(f.dir, "lib"), "--name=lib", "-o=json")
	f.must(json.Unmarshal([]byte(out), &r))
	f.revisions = append(f.revisions, r)
}

func (f *fixture) addNote(by release) {
	f.t.Helper()
	f.notes++
	f.cgctl(by, "query", fmt.Sprintf("MATCH (f:Function {name: 'checkout'}) "+
		"CREATE (:Note {n: %d, topic: 'tax'})-[:ABOUT {w: 0.5}]->(f)", f.notes))
}

// write adds data with a release's Go client and cgctl. A note is always the last write.
func (f *fixture) write(by release) {
	f.t.Helper()
	if by != current {
		f.wantClientWrites(by, fmt.Sprint("Client", f.notes))
	}
	f.commit(by)
	f.addNote(by)
}

// on returns the fixture for a cluster that has a copy of its data.
func (f *fixture) on(c *cluster) *fixture {
	moved := *f
	moved.cluster, c.token = c, f.token
	return &moved
}

func (c *cluster) wantClientWrites(r release, name string) {
	c.t.Helper()
	out, stderr, err := c.run(r.path("bin", "client"), strings.Join(c.Addresses(), ","), name)
	if err != nil || out != name+"\n" {
		c.t.Fatalf("the Go client of %s: %q, %v\n%s", r, out, err, stderr)
	}
}
