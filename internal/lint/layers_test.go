package lint

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
)

// layers is the architecture: `row | a b < c` says that package c, in that row, may import a and
// b and nothing else of ours. Every import points to a lower row, or to a sub-package in the
// order given here. internal/invariants, internal/planted, internal/pace and internal/coldsort lie
// under everything, and internal/eventually under every test; they are not repeated. Names of
// packages that have no code yet are here so that they are built where they belong.
//
// DO NOT CHANGE THIS TABLE TO FIX A BUILD. If a package needs something from the row beside it,
// it declares an interface and node wires the two. A change here is a change of the architecture
// and goes with a line in ARCHITECTURE.md that gives the reason.
const layers = `
0 |                                       < internal/invariants
0 |                                       < internal/planted
0 |                                       < internal/eventually
0 |                                       < internal/units
0 |                                       < internal/pace
0 |                                       < internal/coldsort
0 |                                       < internal/rowblock
0 |                                       < internal/buildinfo
0 |                                       < internal/certs
0 |                                       < internal/roots
0 |                                       < internal/safetext
0 |                                       < graph/camel
0 |                                       < graph/wire
0 | graph/camel graph/wire                < graph
0 | graph                                 < graph/moment
0 | graph                                 < graph/usage
0 | graph graph/usage                     < internal/changeset
0 | graph graph/wire                      < graph/statistics
0 |                                       < vector/kernel
0 | vector/kernel                         < vector
0 |                                       < fulltext/token
0 | fulltext/token                        < fulltext
0 | graph graph/wire                      < graph/document
0 | graph graph/wire graph/document fulltext < internal/shardsearch
1 | fulltext/token                        < embed/static
1 |                                       < embed/model2vec
1 | graph embed/static embed/model2vec    < embed

1 | graph                                 < shard/disk
1 | graph                                 < shard/fetch
1 | graph graph/statistics                < shard/topology
1 | graph                                 < shard/mvcc
1 | graph vector shard/disk shard/mvcc graph/document internal/rowblock < shard
1 | graph                                 < raftlog
1 | graph graph/document fulltext vector shard internal/shardsearch < shard/index

2 |                                       < query/ast
2 | query/ast                             < query/parse
2 | query/ast query/parse                 < query/check
2 |                                       < query/temporal
2 | graph query/ast query/temporal        < query/value
2 | graph graph/statistics query/ast query/parse query/check query/value < query/plan
2 | graph query/value query/draft query/plan < query/read
2 | graph graph/wire query/temporal query/value query/read < query/fragment
2 | graph query/ast query/check query/value query/draft query/plan query/read query/fragment
    < query/exec
2 | graph graph/camel graph/moment graph/statistics query/ast query/parse query/check query/value
    query/draft query/plan query/read query/fragment query/exec graph/document vector
    internal/shardsearch query/search query/analysis query/link query/uses graph/usage < query
2 | graph graph/document internal/changeset internal/shardsearch query/read query/search
    graph/camel query/link query/uses graph/usage < query/analysis
2 | graph graph/usage query/read       < query/uses
2 | graph query/read                      < query/link
2 | graph query/value                     < query/querytest/tck
2 |                                       < query/querytest/random
2 | graph query/ast query/parse query/check query/value query/querytest/tck
    < query/querytest/reference
2 | graph graph/statistics query query/parse query/check query/value query/querytest/memory
    query/querytest/tck query/querytest/reference < query/querytest/graded
2 | graph embed fulltext fulltext/token graph/document vector internal/shardsearch < query/search
2 | graph                                 < query/draft
2 | graph                                 < query/querytest/memory
2 | graph                                 < txn
2 | graph                                 < cluster/jobs
2 | graph                                 < cluster/access
2 | graph cluster/jobs cluster/access     < cluster
2 |                                       < ingest/flow
2 | graph                                 < ingest/lang
2 | graph ingest/lang                     < ingest/golang
2 | graph ingest/lang ingest/flow         < ingest/python
2 | graph ingest/lang                     < ingest/java
2 | ingest/lang                           < ingest/cpp/syntax
2 | graph ingest/lang ingest/cpp/syntax   < ingest/cpp
2 | graph ingest/lang                     < ingest/ecma/tables
2 | graph ingest/lang ingest/ecma/tables  < ingest/ecma/infer
2 | graph ingest/lang ingest/ecma/tables ingest/ecma/infer < ingest/ecma
2 | ingest/lang                           < ingest/pick
2 | graph                                 < ingest/tables/packages
2 | ingest/lang                           < ingest/tables/library
2 | ingest/lang                           < ingest/tables/outline
2 | graph ingest/lang ingest/flow ingest/pick ingest/tables/packages ingest/tables/library
    ingest/tables/outline < ingest/tables
2 | graph internal/roots internal/safetext < ingest/checkout
2 | graph ingest/lang                     < ingest/scip
2 | graph ingest/lang graph/usage      < ingest/memo
2 | graph ingest/lang graph/usage      < ingest/uses
2 | graph ingest/lang                     < ingest/routes
2 | graph graph/camel ingest/lang         < ingest/tested
2 | graph ingest/lang ingest/golang ingest/python ingest/ecma ingest/java ingest/cpp
    ingest/tables ingest/scip ingest/memo ingest/routes ingest/tested ingest/uses < ingest
2 | graph                                 < backup/store
2 | graph backup/store internal/rowblock  < backup
2 | api/...                               < api/...
2 | graph api/... internal/safetext       < api
2 | graph api/...                         < internal/render
2 | graph embed vector                    < internal/vectorize
2 | cluster                               < cluster/placement

3 | graph api api/...                     < node/transport
3 | graph cluster raftlog                 < node/host
3 | api api/...                           < node/tracing
3 | graph cluster node/host node/datadir internal/units backup/store internal/certs
    < node/settings
3 | graph raftlog                         < node/datadir
3 | graph txn cluster                     < node/oracle
3 | graph shard cluster                   < node/retention
3 | graph shard txn api api/... node/wire < node/txns
3 | graph txn                             < node/closed
3 | graph cluster api/... node/oracle node/closed < node/views
3 | graph graph/wire api/... query internal/shardsearch cluster shard shard/index node/closed
    node/views < node/reads
3 | graph graph/statistics api/... cluster query shard shard/mvcc shard/topology node/views
    < node/shape
3 | graph query query/parse query/temporal query/value api/... query/analysis < node/wire
3 | graph                                 < node/admission
3 | graph graph/moment graph/statistics query query/ast query/parse query/check api api/...
    node/admission node/wire node/txns internal/shardsearch query/search node/auth query/analysis
    query/value < node/queries
3 | graph raftlog shard/fetch             < node/checkpoints
3 | graph api api/... shard raftlog cluster node/transport node/datadir node/checkpoints
    < node/group
3 | graph api/... cluster shard node/group < node/integrity
3 | graph raftlog cluster node/transport node/group < node/metagroup
3 | graph cluster api/...                 < node/operators
3 | graph cluster api/...                 < node/space
3 | graph api api/... backup backup/store cluster shard internal/rowblock node/reads node/views
    < node/backups
3 | graph backup backup/store cluster raftlog shard node/datadir node/group node/metagroup
    < node/recovery
3 | graph cluster cluster/jobs api/... api node/operators internal/safetext < node/jobs
3 | graph graph/document cluster cluster/access api/... node/jobs internal/roots internal/safetext
    api cluster/jobs < node/auth
3 | graph graph/statistics vector embed shard raftlog query query/parse query/plan query/exec txn
    cluster backup api api/... node/transport node/group node/host node/datadir node/oracle
    node/txns node/wire node/queries node/integrity node/metagroup node/operators node/retention
    node/closed node/views node/reads node/settings node/jobs node/admission node/shape
    graph/document internal/shardsearch shard/index query/search node/embedding node/rebalance
    node/backups node/auth internal/certs node/tracing cluster/jobs node/space
    node/builds < node
3 | graph api api/... graph/document embed internal/vectorize internal/certs internal/changeset
    < codegraph
3 | graph cluster embed internal/vectorize api/... internal/safetext < node/embedding
3 | graph api/... query < node/builds
3 | graph cluster cluster/placement api/... node/operators < node/rebalance

4 | codegraph graph api/... internal/render internal/safetext < gateway/tools
4 |                                       < gateway/console
4 | codegraph graph api api/... internal/render gateway/tools gateway/console < gateway
4 | codegraph graph api api/...           < internal/localcluster
4 | codegraph graph api api/... node      < internal/testcluster
4 | graph ingest ingest/lang query query/querytest/memory < bench/resolve
4 | graph embed ingest                    < bench/searcheval/corpus
4 | graph embed fulltext vector query/search bench/searcheval/corpus < bench/searcheval
4 |                                       < bench/drive
4 |                                       < bench/peers
4 | embed vector vector/kernel            < bench/vectors
4 | codegraph api/... bench/drive bench/peers < bench/callgraph
4 | codegraph graph api api/... vector ingest raftlog internal/localcluster bench/resolve
    bench/drive bench/peers bench/callgraph < bench
4 | graph                                 < chaos/history
4 | chaos/history                         < chaos/check
4 | chaos/history chaos/check             < chaos/toydb
4 | chaos/history chaos/check             < chaos/report
4 | codegraph graph api api/... internal/localcluster < chaos/rig
4 | graph chaos/rig chaos/history chaos/workload < chaos/nemesis
4 | codegraph graph api api/... chaos/history chaos/check < chaos/workload
4 | codegraph graph api api/... chaos/history chaos/check chaos/report chaos/rig chaos/nemesis
    chaos/workload < chaos/cell
4 | codegraph graph api api/... chaos/rig chaos/workload < chaos/campaign
4 | chaos/history chaos/check chaos/report chaos/rig chaos/cell chaos/campaign < chaos/cmd/chaos
4 | codegraph graph api/... cluster raftlog node node/host node/settings node/datadir
    chaos/history chaos/check chaos/workload < chaos/sim
4 | codegraph graph api api/... internal/testcluster internal/localcluster chaos/history
    chaos/check chaos/report backup < e2e

5 | node node/settings node/recovery graph backup backup/store internal/units internal/buildinfo
    ingest/checkout codegraph gateway < cmd/codegraphd
5 | graph internal/safetext               < cmd/cgctl/shell
5 | graph ingest                          < cmd/cgctl/saves
5 | codegraph graph api/... ingest ingest/checkout internal/render internal/safetext
    cmd/cgctl/saves < cmd/cgctl/importer
5 | graph api/... internal/shardsearch    < cmd/cgctl/policy
5 | api/... internal/safetext             < cmd/cgctl/report
5 | graph api/... ingest ingest/lang      < cmd/cgctl/patch
5 | codegraph graph api/... internal/localcluster < cmd/cgctl/rollout
5 | codegraph ingest ingest/checkout graph graph/moment api api/... internal/localcluster
    cmd/cgctl/shell cmd/cgctl/importer internal/units internal/buildinfo graph/document backup
    backup/store cmd/cgctl/rollout internal/certs internal/safetext internal/render
    gateway/tools cmd/cgctl/policy cmd/cgctl/report cmd/cgctl/patch < cmd/cgctl

5 |                                       < bench/resolve/oracle/golang
5 |                                       < internal/lint
5 |                                       < internal/notices
5 | embed/static fulltext/token bench/searcheval/corpus < embed/train
5 | graph                                 < internal/schemadoc
5 | node/settings                         < internal/refdoc
5 |                                       < internal/manual
5 | codegraph api/... internal/localcluster node/settings < internal/deploytest
5 | query/querytest/graded query/querytest/random query/value < internal/evalcypher
5 | graph query/querytest/tck query/querytest/reference query/querytest/graded query/value api/...
    codegraph node/wire internal/localcluster < internal/tck
5 |                                       < internal/stdapi
5 | codegraph graph api api/... internal/localcluster < compat
`

// testLayers says what the tests of a package may import beyond what its code may: drivers that
// start a cluster, and the far side of a seam.
const testLayers = `
1 | txn shard/topology                    < shard
2 | ingest/golang                         < ingest/scip
2 | query query/querytest/memory query/analysis query/search graph/document graph/usage
    internal/changeset internal/shardsearch < ingest
2 | query/querytest/memory                < query/link
2 | query/querytest/memory                < query
2 | query/querytest/random                < query/querytest/reference
2 | query/querytest/random                < query/querytest/graded
2 | query/querytest/memory query/querytest/reference query/value < query/draft
3 | internal/localcluster internal/testcluster ingest < codegraph
3 | codegraph                             < node
3 | graph                                 < node/tracing
4 | ingest                                < internal/localcluster
4 | ingest                                < internal/testcluster
4 | ingest shard                          < e2e
4 | chaos/toydb                           < chaos/check
4 | chaos/toydb                           < chaos/report
4 | chaos/toydb                           < chaos/cmd/chaos
5 | internal/localcluster codegraph       < cmd/codegraphd
5 | node/settings                         < cmd/cgctl
5 | api                                   < cmd/cgctl/importer
`

// layer is one line of the table.
type layer struct {
	row     int
	imports map[string]bool
}

// parseLayers reads the table. A line that starts with white space continues the one above.
func parseLayers(text string) (map[string]layer, error) {
	out := map[string]layer{}
	text = strings.ReplaceAll(text, "\n ", " ")
	for _, line := range strings.Split(text, "\n") {
		if strings.TrimSpace(line) == "" {
			continue
		}
		row, rest, ok1 := strings.Cut(line, "|")
		left, name, ok2 := strings.Cut(rest, "<")
		n, err := strconv.Atoi(strings.TrimSpace(row))
		name = strings.TrimSpace(name)
		if !ok1 || !ok2 || err != nil || len(strings.Fields(name)) != 1 {
			return nil, fmt.Errorf("layers: %q is not `row | a b < c`", line)
		}
		if _, twice := out[name]; twice {
			return nil, fmt.Errorf("layers: %s stands in the table twice", name)
		}
		l := layer{row: n, imports: map[string]bool{}}
		for _, imp := range strings.Fields(left) {
			l.imports[imp] = true
		}
		out[name] = l
	}
	return out, nil
}

// packageName is a directory's name in the table: the root is codegraph, and everything
// generated below api is one entry.
func packageName(dir string) string {
	switch {
	case dir == ".":
		return "codegraph"
	case strings.HasPrefix(dir, "api/"):
		return "api/..."
	}
	return dir
}

// checkLayers compares every import of our own packages with the table.
func checkLayers(all tree) []finding {
	table, err := parseLayers(layers)
	if err != nil {
		return []finding{{path: "internal/lint/layers_test.go", what: err.Error()}}
	}
	tests, err := parseLayers(testLayers)
	if err != nil {
		return []finding{{path: "internal/lint/layers_test.go", what: err.Error()}}
	}
	var out []finding
	unknown := map[string]bool{}
	for _, s := range all {
		name := packageName(s.dir)
		if _, ok := table[name]; !ok {
			if !unknown[name] {
				out = append(out, unknownPackage(s, name))
			}
			unknown[name] = true
			continue
		}
		out = append(out, checkImports(s, name, table, tests)...)
	}
	return out
}

// checkImports checks the imports of one file.
func checkImports(s *source, name string, table, tests map[string]layer) []finding {
	var out []finding
	for _, spec := range s.ast.Imports {
		to, ours := ownImport(spec.Path.Value)
		under := to == "internal/invariants" || to == "internal/planted" || to == "internal/pace" ||
			to == "internal/coldsort" || s.test && to == "internal/eventually"
		if !ours || to == name || under || table[name].imports[to] {
			continue
		}
		if s.test && tests[name].imports[to] {
			continue
		}
		what := fmt.Sprintf("package %s may not import %s", name, to)
		if l, ok := table[to]; ok && l.row >= table[name].row {
			what += fmt.Sprintf(": row %d looks at row %d, imports point down", table[name].row, l.row)
		}
		out = append(out, s.at(spec.Pos(), what, "declare a small interface in "+name+
			" and let node (or the command) wire the two; the table is in internal/lint/layers_test.go"))
	}
	return out
}

// ownImport returns the table's name of an import path, if the path is ours.
func ownImport(quoted string) (string, bool) {
	p, err := strconv.Unquote(quoted)
	if err != nil || !within(p, module) {
		return "", false
	}
	p = strings.TrimPrefix(strings.TrimPrefix(p, module), "/")
	if p == "" {
		p = "."
	}
	return packageName(p), true
}

func unknownPackage(s *source, name string) finding {
	return s.at(s.ast.Package, "package "+name+" is not in the layer table",
		"put the code where the table says it belongs; if it is a new part of the architecture, "+
			"add `row | imports < "+name+"` to internal/lint/layers_test.go and a line with the "+
			"reason to ARCHITECTURE.md")
}

// TestLayerTable checks the table itself: every import goes to a lower row, or stays in its row
// within one directory (query/plan under query), and no two packages import each other.
func TestLayerTable(t *testing.T) {
	table, err := parseLayers(layers)
	if err != nil {
		t.Fatal(err)
	}
	for name, l := range table {
		for imp := range l.imports {
			below, ok := table[imp]
			switch {
			case !ok:
				t.Errorf("%s imports %s, which is not in the table", name, imp)
			case below.row > l.row:
				t.Errorf("%s (row %d) imports %s (row %d): imports point down", name, l.row, imp, below.row)
			case below.row == l.row && !siblings(name, imp):
				t.Errorf("%s imports %s beside it in row %d", name, imp, l.row)
			case imp != name && below.imports[name]:
				t.Errorf("%s and %s import each other", name, imp)
			}
		}
	}
	extra, err := parseLayers(testLayers)
	if err != nil {
		t.Fatal(err)
	}
	for name, l := range extra {
		if _, ok := table[name]; !ok {
			t.Errorf("testLayers names %s, which is not in the table", name)
		}
		for imp := range l.imports {
			if _, ok := table[imp]; !ok {
				t.Errorf("tests of %s import %s, which is not in the table", name, imp)
			}
		}
	}
}

// siblings says whether two packages of a row may know each other: sub-packages of one
// directory, and the drivers of row 4, which build on the two cluster starters.
func siblings(a, b string) bool {
	first := func(p string) string { return strings.SplitN(p, "/", 2)[0] }
	if a == "internal/shardsearch" { // joins the model and the text index for rows 1 and 2
		return true
	}
	if a == "internal/changeset" { // encodes the model
		return first(b) == "graph"
	}
	if a == "internal/render" { // formats the messages of the API
		return b == "api/..."
	}
	if b == "internal/testcluster" || b == "internal/localcluster" {
		return a == "bench" || first(a) == "chaos" || a == "e2e"
	}
	if a == "e2e" { // uses the recorder and the checkers
		return first(b) == "chaos"
	}
	return first(a) == first(b) && first(a) != "internal"
}

// TestLayerTableRefuses feeds the parser lines that are not rules.
func TestLayerTableRefuses(t *testing.T) {
	for _, text := range []string{"1 graph < shard", "x | graph < shard", "1 | graph", "1 | a < b c",
		"1 | a < b\n1 | a < b"} {
		if _, err := parseLayers(text); err == nil {
			t.Errorf("parseLayers(%q) gave no error", text)
		}
	}
}
