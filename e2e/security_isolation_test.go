package e2e

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// hiddenMark is in every name, path and text that only repository B has.
const hiddenMark = "zebra"

// B calls and implements A. A calls one function of B, and each has a C function checksum.
var isolationFiles = map[string]string{
	"a/go.mod": "module example.com/a\n\nrequire example.com/b v1.0.0\n",
	"a/store/store.go": `package store

import (
	"fmt"

	"example.com/b/api"
)

// Backend keeps values.
type Backend interface{ Put(key string) error }

type Memory struct{ keys []string }

// Put stores a key.
func (m *Memory) Put(key string) error { m.keys = append(m.keys, key); return validate(key) }

func validate(key string) error { return fmt.Errorf("bad %s", api.Shared(key)) }

// Open opens a store.
func Open() Backend { m := &Memory{}; m.Put("x"); return m }

func Unused() {}
`,
	"a/store/store_test.go": "package store\nimport \"testing\"\n" +
		"func TestOpen(t *testing.T) { Open() }",
	"a/sum.c": "int checksum(int x) { return x; }\n" +
		"int twice(int x) { return checksum(x); }",
	"b/go.mod": "module example.com/b\n\nrequire example.com/a v1.0.0\n",
	"b/api/zebra.go": `package api

import (
	"fmt"
	"os"

	"example.com/a/store"
)

// Shared opens the zebra store.
func Shared(zebra string) string { store.Open(); return ZebraKey() }

func ZebraKey() string { store.Unused(); zebraMissing(); return os.Getenv("ZEBRA") }

type ZebraBackend struct{ store.Memory }

func (ZebraBackend) Put(key string) error { return fmt.Errorf("zebra %s", key) }
`,
	"b/a_zebra.c": "/** Counts zebras. */\nint checksum(int zebra) { return zebra_sum(zebra); }\n" +
		"int zebra_sum(int x) { return twice(x); }",
}

func TestSecurityIsolation(t *testing.T) {
	t.Parallel()
	for _, leak := range findLeaks(t, filepath.Join(programs, "codegraphd")) {
		t.Error(leak)
	}
}

// findLeaks compares what a reader of A gets from a cluster with A and B, through a node with
// replicas and one without, with what an admin gets from a cluster with only A.
func findLeaks(t *testing.T, binary string) (leaks []string) {
	both, only := newSecured(t, binary, 1, 2), newSecured(t, binary, 1, 1)
	for name, text := range isolationFiles {
		both.write(name, text)
	}
	for _, s := range []*secured{both, only} {
		s.tool(s.as("admin", "ingest", both.path("a"), "--name", "team/a")...)
	}
	both.tool(both.as("admin", "ingest", both.path("b"), "--name", "zebra/b")...)
	token := both.addUser("alice", "reader", "team/*")
	hidden := checked(both.admin.Repositories(t.Context(), "zebra/b"))(t).GetRepositories()[0]
	keys := symbolKeys(t, both.admin)

	compare := func(phase string, seed uint64, mode queryv1.ReadMode) {
		probes := isolationProbes(keys, hidden.GetRevision(), seed, mode)
		options := &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_STRONG}
		checked(both.admin.QueryAll(t.Context(), &queryv1.ExecuteRequest{Query: "RETURN 1",
			Options: options}))(t)
		var readers []*codegraph.Client
		for _, address := range both.Addresses() {
			readers = append(readers, both.dial(codegraph.Options{Addresses: []string{address},
				Gateway: true, AuthToken: token, Token: both.admin.Token()}))
		}
		sensitive, began := 0, time.Now()
		for _, p := range probes {
			want := p.result(t.Context(), only.admin)
			if all := p.result(t.Context(), both.admin); withoutRevisions(all) != withoutRevisions(want) {
				sensitive++
			}
			for node, reader := range readers {
				got := p.result(t.Context(), reader)
				if got != want || !hasMark(p.name) && hasMark(got) {
					leaks = append(leaks, fmt.Sprintf("%s, node %d: %s\n got: %.1500s\nwant: %.1500s", phase,
						node, p.name, got, want))
				}
			}
		}
		t.Logf("%s: %d requests in %v; B changes an admin's result of %d", phase, len(probes),
			time.Since(began).Round(time.Second), sensitive)
		if sensitive < len(probes)/4 {
			t.Errorf("%s: too few requests touch B", phase)
		}
	}
	compare("ingested", 1, queryv1.ReadMode_READ_MODE_SNAPSHOT)

	both.addUser("bob", "writer", "team/*")
	both.addUser("bob", "reader", "*")
	both.addUser("carol", "writer", "team/a")
	for _, change := range []string{"(f {name: 'Shared'}) SET f.x = 1",
		"({name: 'ZebraKey'})-->(f:ExternalSymbol) SET f:X",
		"({name: 'Shared'})-[e:CALLS]->({name: 'Open'}) SET e.x = 1",
		"(f {name: 'Open'}) CREATE (f)-[:T]->(f)"} {
		if p := run(t.Context(), "cgctl", both.as("bob", "query", "MATCH "+change)...); p.wait() != 3 {
			t.Errorf("a writer of A changes more than A: %v", p)
		}
	}
	const annotate = "MATCH (f {name: 'Open'})-[e:CALLS]->() SET f:Hot, f.owner = 'core', e.n = 1"
	both.tool(both.as("carol", "query", annotate)...)
	only.tool(only.as("admin", "query", annotate)...)
	both.tool(both.as("admin", "query", "MATCH (a {name: 'Open'}), (b {name: 'Shared'}) "+
		"SET b:Hot:Zebra, b.zebra = 1 CREATE (a)-[:ZEBRA]->(b), (:Hot {name: 'zebra'})-[:T]->(a)")...)
	both.write("a/store/more.go", "package store\n\nfunc More() { Open() }\n")
	for _, s := range []*secured{both, only} {
		s.tool(s.as("admin", "ingest", both.path("a"), "--name", "team/a")...)
	}
	keys = symbolKeys(t, both.admin)
	compare("after writes", 2, queryv1.ReadMode_READ_MODE_STRONG)

	for _, args := range [][]string{{"status"}, {"repo", "list"}, {"job", "list"}, {"model", "show"},
		{"explain", "MATCH (a)-->(b) RETURN a"}, {"query", "PROFILE MATCH (a)--(b) RETURN count(*)"},
		{"query", "SHOW QUERIES"}} {
		if out := both.tool(both.as("alice", append(args, "-o", "json")...)...); hasMark(out) {
			leaks = append(leaks, fmt.Sprintf("cgctl %v: %s", args, out))
		}
	}
	return leaks
}

var revisionFields = regexp.MustCompile(`revisions: \{.*?\} ?`)

func withoutRevisions(result string) string { return revisionFields.ReplaceAllString(result, "") }

func hasMark(text string) bool { return strings.Contains(strings.ToLower(text), hiddenMark) }

// symbolKeys lists the keys of all vertices with an edge, of both repositories.
func symbolKeys(t *testing.T, admin *codegraph.Client) (keys []string) {
	res := checked(admin.QueryAll(t.Context(), &queryv1.ExecuteRequest{
		Query:   "MATCH ()--(n) RETURN DISTINCT n",
		Options: &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_STRONG}}))(t)
	for _, row := range res.Rows {
		keys = append(keys, row[0].GetSymbolValue().GetKey())
	}
	slices.Sort(keys)
	return keys
}

// isolationProbe is one request. Its name has all that it sends.
type isolationProbe struct {
	name string
	send func(context.Context, *codegraph.Client) ([]proto.Message, error)
}

var (
	costs      = regexp.MustCompile(`(?s)cost: +\{.*?\}`)
	timestamps = regexp.MustCompile(`(timestamp|token): +\d+|at \d+ \([^)]*\)`)
)

// result renders a response or error in an order of its own, without costs and timestamps.
func (p isolationProbe) result(ctx context.Context, c *codegraph.Client) string {
	messages, err := p.send(ctx, c)
	var lines []string
	if err != nil {
		lines, messages = []string{err.Error()}, nil
		for _, candidate := range codegraph.Candidates(err) {
			messages = append(messages, candidate)
		}
	}
	for _, m := range messages {
		lines = append(lines, prototext.Format(m))
	}
	for i, line := range lines {
		line = timestamps.ReplaceAllString(costs.ReplaceAllString(line, ""), "")
		lines[i] = strings.Join(strings.Fields(line), " ")
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

func unaryProbe[Req, Resp proto.Message](req Req,
	call func(*codegraph.Client, context.Context, Req) (Resp, error)) isolationProbe {
	return isolationProbe{fmt.Sprintf("%T %v", req, req),
		func(ctx context.Context, c *codegraph.Client) ([]proto.Message, error) {
			resp, err := call(c, ctx, req)
			return []proto.Message{resp}, err
		}}
}

func cypherProbe(query string, o *queryv1.ReadOptions) isolationProbe {
	return isolationProbe{query,
		func(ctx context.Context, c *codegraph.Client) ([]proto.Message, error) {
			res, err := c.QueryAll(ctx, &queryv1.ExecuteRequest{Query: query, Options: o})
			if err != nil {
				return nil, err
			}
			out := []proto.Message{res.Trailer}
			for _, row := range res.Rows {
				out = append(out, &queryv1.ListValue{Values: row})
			}
			return out, nil
		}}
}

func isolationProbes(keys []string, hiddenRevision string, seed uint64,
	mode queryv1.ReadMode) (all []isolationProbe) {
	type client = codegraph.Client
	o, rng := &queryv1.ReadOptions{Mode: mode}, rand.New(rand.NewPCG(seed, 0))
	for _, key := range append([]string{"Put", "Shared", "Zebr", "ZebraKey", "checksu"}, keys...) {
		ref, to := &queryv1.SymbolRef{Symbol: key}, &queryv1.SymbolRef{Symbol: keys[rng.IntN(len(keys))]}
		all = append(all,
			unaryProbe(&queryv1.GetSymbolRequest{Ref: ref, Options: o}, (*client).GetSymbol),
			unaryProbe(&queryv1.GetSourceRequest{Ref: ref, Options: o}, (*client).GetSource),
			unaryProbe(&queryv1.NeighborsRequest{Ref: ref, Options: o}, (*client).Neighbors),
			unaryProbe(&queryv1.CallersRequest{Ref: ref, Options: o}, (*client).Callers),
			unaryProbe(&queryv1.CalleesRequest{Ref: ref, Options: o}, (*client).Callees),
			unaryProbe(&queryv1.ImpactRequest{Ref: ref, Options: o}, (*client).Impact),
			unaryProbe(&queryv1.FindPathRequest{From: ref, To: to, Options: o}, (*client).FindPath),
			unaryProbe(&queryv1.PlanRefactoringRequest{Ref: ref, Options: o,
				Refactoring: queryv1.Refactoring_REFACTORING_DELETE}, (*client).PlanRefactoring),
			unaryProbe(&queryv1.SearchRequest{SimilarTo: ref, Options: o}, (*client).Search),
			unaryProbe(ref, func(c *client, ctx context.Context, r *queryv1.SymbolRef) (
				*queryv1.Symbol, error) {
				return c.Vertex(ctx, r.GetSymbol(), o)
			}))
	}
	for _, text := range []string{"e", "put", "zebra", "open store", "checksum", "Shared"} {
		all = append(all,
			unaryProbe(&queryv1.SearchSymbolsRequest{Text: text, Options: o}, (*client).SearchSymbols),
			unaryProbe(&queryv1.SearchRequest{Text: text, SnippetLines: 3, Explain: true, Options: o},
				(*client).Search))
	}
	for _, repo := range []string{"team/a", "zebra/b", "missing"} {
		scope := &queryv1.AnalysisScope{Repo: repo}
		all = append(all,
			unaryProbe(&queryv1.FindDeadCodeRequest{Scope: scope, IncludeExported: true, Options: o},
				(*client).FindDeadCode),
			unaryProbe(&queryv1.GetArchitectureRequest{Scope: scope, Options: o}, (*client).GetArchitecture),
			unaryProbe(&queryv1.DiffRevisionsRequest{Repo: repo, Base: hiddenRevision, Options: o},
				(*client).DiffRevisions),
			unaryProbe(&queryv1.CheckChangeRequest{Repo: repo, Options: o, Rules: []*queryv1.PolicyRule{{
				Id: "all", Kind: &queryv1.PolicyRule_Cypher_{Cypher: &queryv1.PolicyRule_Cypher{
					Query: "MATCH (n) RETURN n ORDER BY n.key"}}}}}, (*client).CheckChange))
		all = append(all, isolationProbe{"export " + repo,
			func(ctx context.Context, c *client) (out []proto.Message, _ error) {
				for m, err := range c.Export(ctx, &queryv1.ExportRequest{Repo: repo, Options: o}) {
					if out = append(out, m); err != nil {
						return nil, err
					}
				}
				return out, nil
			}})
	}
	for _, query := range []string{"MATCH (n) RETURN count(*)", "MATCH (n:Hot) RETURN n",
		"MATCH (n:Hot) RETURN count(n)", "MATCH (n:Zebr)-[:ZEBR]-() RETURN n.zebr",
		"MATCH (n {repo: 'zebra/b'}) RETURN n", "MATCH (n:Repository) RETURN n",
		"CALL db.labels()", "CALL db.relationshipTypes()", "CALL db.propertyKeys()",
		"AS OF 'abcdef' MATCH (n) RETURN n", "AS OF '" + hiddenRevision + "' MATCH (n) RETURN n",
		"AS OF 'zebra/b@" + hiddenRevision + "' MATCH (n) RETURN n"} {
		all = append(all, cypherProbe(query, o))
	}
	for range 150 {
		all = append(all, cypherProbe(randomCodeQuery(rng), o))
	}
	return all
}

// randomCodeQuery returns a query over the code schema whose rows do not depend on its plan.
func randomCodeQuery(rng *rand.Rand) string {
	pick := func(of ...string) string { return of[rng.IntN(len(of))] }
	vertex := func(name string) string {
		return "(" + name + pick("", "", "", "", ":Callable", ":Function", ":File", ":Hot",
			":ExternalSymbol", " {name: 'Open'}", " {name: 'checksum'}") + ")"
	}
	hop := func() string {
		edge := "[" + pick("", "", ":CALLS", ":CALLS", ":CALLS|IMPORTS|CONTAINS") +
			pick("", "", "", "*1..2", "*0..2") + "]"
		return fmt.Sprintf(pick("-%s->", "<-%s-", "-%s-"), edge)
	}
	return "MATCH p = " + vertex("a") + hop() + vertex("b") +
		pick("", "", hop()+vertex("c"), " OPTIONAL MATCH (b)"+hop()+vertex("c"),
			" WHERE NOT (b)<-[:CALLS]-()", " WHERE b.name CONTAINS 'e'", " WHERE a.repo <> b.repo") +
		" RETURN " + pick("a, b", "p", "count(*)", "DISTINCT properties(b)", "b.name, b.doc, b.path",
		"a.key, count(DISTINCT b)", "labels(b), count(*)", "b.key, COUNT { (b)--() }",
		"b.key AS k ORDER BY k LIMIT 3")
}
