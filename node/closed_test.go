package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/closed"
	"github.com/codegraphdb/codegraph/node/oracle"
	"github.com/codegraphdb/codegraph/node/views"
)

// TestReadModes founds a cluster and asks of it what the modes of reads promise, beside
// transactions and without.
func TestReadModes(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	for _, c := range []struct {
		name string
		test func(*testing.T, []*testNode)
	}{
		{"as of a commit, no transactions", testAsOfCommit},
		{"snapshots", testSnapshots},
		{"as of a commit", testAsOfCommit},
		{"as of a timestamp", testAsOfTimestamp},
		{"sessions", testTokens},
		{"a token needs no oracle", testRule6_3Token},
		{"awaited", testAwait},
		{"after elections", testIdleSinceElection},
		{"locks", testSnapshotsPassLocks},
	} {
		t.Run(c.name, func(t *testing.T) {
			part := make([]*testNode, len(nodes))
			for i, n := range nodes {
				part[i] = n.in(t)
			}
			c.test(t, part)
		})
	}
}

// read reads the balance of a vertex.
func (n *testNode) read(key string, o *queryv1.ReadOptions) (int64, *queryv1.Trailer, error) {
	resp, err := n.query().GetSymbol(call(n.t), &queryv1.GetSymbolRequest{
		Ref: &queryv1.SymbolRef{Symbol: key}, Options: o})
	return resp.GetSymbol().GetProperties()["balance"].GetIntValue(), resp.GetTrailer(), told(err)
}

// Snapshot reads see what was written, a little later, from the node's own replicas.
func testSnapshots(t *testing.T, nodes []*testNode) {
	for i, n := range nodes {
		key := n.mustMutate(newTxn(0, createVertex("A", int64(i)+1))).GetResults()[0].GetKey()
		for j, via := range nodes {
			eventually.Nil(t, fmt.Sprintf("written through %d, read through %d", i, j), func() error {
				got, trailer, err := via.read(key, nil)
				if err == nil && (got != int64(i)+1 || trailer.GetCost().GetRemoteCalls() != 0) {
					err = fmt.Errorf("%d, %v", got, trailer)
				}
				return err
			})
		}
	}
}

// What is under way holds snapshot reads up nowhere.
func testSnapshotsPassLocks(t *testing.T, nodes []*testNode) {
	a, b := lost(t, nodes, false)
	for i, n := range nodes {
		for _, key := range []string{a, b} {
			eventually.Nil(t, fmt.Sprintf("%s is there through %d", key, i), func() error {
				began := time.Now()
				got, trailer, err := n.read(key, nil)
				if took := time.Since(began); took > 5*time.Second {
					t.Errorf("a snapshot read took %v", took)
				}
				if err == nil && got != 1 || len(trailer.GetLate()) > 0 {
					t.Errorf("%d, %v", got, trailer)
				}
				return err
			})
		}
	}
	pending := 0
	open, _ := nodes[0].groups.List()
	for _, r := range open {
		pending += len(r.State().Pending())
	}
	if pending == 0 {
		t.Error("the transaction has ended meanwhile: nothing was shown")
	}
}

// testTokens is rule 6.2: who sends back what he got never goes backwards, whichever node he asks;
// what he has written is there at once.
func testTokens(t *testing.T, nodes []*testNode) {
	key := nodes[0].mustMutate(newTxn(0, createVertex("A", 0))).GetResults()[0].GetKey()
	behind := 0
	for i := range int64(30) {
		token := nodes[i%3].mustMutate(newTxn(0, setBalance(key, i))).GetToken()
		for j := range int64(3) {
			n := nodes[(i+j)%3]
			if at := n.views.Minimum(); uint64(at) < token {
				behind++
			}
			got, trailer, err := n.read(key, &queryv1.ReadOptions{Token: token})
			if err != nil || got != i || trailer.GetToken() < token {
				t.Fatalf("write %d at %d, read through %d: %d, %v, %v", i, token, (i+j)%3, got, trailer,
					err)
			}
			token = trailer.GetToken()
		}
	}
	if behind == 0 {
		t.Error("no node lagged behind a token: nothing was shown")
	}
}

// testRule6_3Token: a token above closed timestamps is served without the oracle, on a node that
// has heard of no closed timestamp at all; one that was never granted is refused.
func testRule6_3Token(t *testing.T, nodes []*testNode) {
	token := nodes[0].mustMutate(newTxn(0, createVertex("A", 1))).GetToken()
	deps := nodes[1].views.Deps
	deps.Closed = closed.NewKnown(time.Now)
	deps.Grants = oracle.NewBatcher(func(context.Context, int) (oracle.Grant, error) {
		return oracle.Grant{}, graph.Errorf("test", graph.KindUnavailable, "the oracle is gone")
	})
	c := views.New(deps)
	r, err := c.For(t.Context(), &queryv1.ReadOptions{Token: token})
	if err != nil || uint64(r.At) != token || r.By != views.Closed {
		t.Errorf("%+v, %v", r, err)
	}
	if _, err := c.For(t.Context(), strong()); !graph.IsKind(err, graph.KindUnavailable) {
		t.Errorf("a strong read without the oracle: %v", err)
	}
	for _, forged := range []graph.Timestamp{1 << 10, 1 << 40} {
		o := &queryv1.ReadOptions{Token: uint64(nodes[0].meta.state.Snapshot().Window() + forged)}
		if _, err := c.For(t.Context(), o); !graph.IsKind(err, graph.KindInvalid) {
			t.Errorf("a token that was never granted: %v", err)
		}
	}
}

// A revision is shown by all nodes without a token when it is awaited.
func testAwait(t *testing.T, nodes []*testNode) {
	for i, n := range nodes {
		name := fmt.Sprintf("Awaited%d", i)
		token := ingestFile(n, "awaited", name, file("w"+name, nil, name))
		resp, err := n.query().Await(call(t), &queryv1.AwaitRequest{Token: token})
		if err != nil || len(resp.GetBehind()) > 0 {
			t.Fatal(resp, err)
		}
		for j, via := range nodes {
			if err := visible(via, "w"+name+"."+name); err != nil {
				t.Errorf("ingested through %d, read through %d: %v", i, j, err)
			}
		}
	}
	short, cancel := context.WithTimeout(t.Context(), 4*time.Second) // a tenth of it to say so
	defer cancel()
	never := uint64(nodes[0].meta.state.Snapshot().Window() + 1<<40)
	resp, err := nodes[0].query().Await(short, &queryv1.AwaitRequest{Token: never})
	if err != nil || len(resp.GetBehind()) != len(nodes) {
		t.Errorf("a token that never comes: %v, %v", resp, err)
	}
}

// The last entries of a shard's log may be those of an election, which no state machine sees.
func testIdleSinceElection(t *testing.T, nodes []*testNode) {
	token := ingestFile(nodes[0], "idle", "1", file("idle", nil, "A"))
	if _, err := nodes[0].query().Await(call(t), &queryv1.AwaitRequest{Token: token}); err != nil {
		t.Fatal(err)
	}
	for _, to := range nodes { // two of them did not lead it
		resp, err := nodes[0].admin().TransferLeader(call(t),
			&adminv1.TransferLeaderRequest{AllShards: true, NodeId: to.id()})
		if err != nil {
			t.Fatal(resp, told(err))
		}
	}
	made := nodes[0].mustMutate(newTxn(0, createVertex("A", 1))).GetToken() // after the elections
	if _, err := nodes[0].query().Await(call(t), &queryv1.AwaitRequest{Token: made}); err != nil {
		t.Fatal(err)
	}
	for i, n := range nodes {
		began := time.Now()
		if err := visible(n, "idle.A"); err != nil || time.Since(began) > eventually.Patience/2 {
			t.Errorf("read through %d after %v: %v", i, time.Since(began), err)
		}
	}
}

func testAsOfCommit(t *testing.T, nodes []*testNode) {
	repo := fmt.Sprintf("asof%d", nodes[0].meta.state.Snapshot().LastCommit())
	ingestFile(nodes[0], repo, "aaaa1111", file(repo, nil, "Old"))
	token := ingestFile(nodes[1], repo, "bbbb2222", file(repo, nil, "New"))
	if _, err := nodes[0].query().Await(call(t), &queryv1.AwaitRequest{Token: token}); err != nil {
		t.Fatal(err)
	}
	get := func(n *testNode, symbol, commit string) error {
		_, err := n.query().GetSymbol(call(t), &queryv1.GetSymbolRequest{
			Ref:     &queryv1.SymbolRef{Symbol: repo + "." + symbol},
			Options: &queryv1.ReadOptions{AsOfCommit: commit, AsOfRepo: repo}})
		return told(err)
	}
	for i, n := range nodes {
		for _, c := range []struct {
			symbol, commit string
			there          bool
		}{{"Old", "aaaa1111", true}, {"Old", "aaaa", true}, {"New", "aaaa1111", false},
			{"New", "bbbb2222", true}, {"New", "", true}} {
			err := get(n, c.symbol, c.commit)
			if c.there != (err == nil) || err != nil && !graph.IsKind(err, graph.KindNotFound) {
				t.Errorf("%s as of %q through %d: %v", c.symbol, c.commit, i, err)
			}
		}
		err := get(n, "New", "cccc3333")
		if graph.ReasonOf(err) != graph.ReasonNotIngested || !graph.IsKind(err, graph.KindNotFound) ||
			!strings.Contains(fmt.Sprint(err), repo+"@bbbb2222") {
			t.Errorf("a commit that was never ingested: %v", err)
		}
		asOfInQuery(t, n, repo)
	}
}

// asOfInQuery asks for the same revisions by AS OF, which wins over the options of a strong read.
func asOfInQuery(t *testing.T, n *testNode, repo string) {
	t.Helper()
	for commit, want := range map[string]string{"aaaa1111": "0", "bbbb": "1"} {
		text := fmt.Sprintf("AS OF '%s@%s' MATCH (:Function {repo: '%[1]s', name: 'New'}) "+
			"RETURN count(*)", repo, commit)
		if rows, _, err := n.cypher(text, nil); err != nil || !slices.Equal(rows, []string{want}) {
			t.Errorf("%s: %q, %v", text, rows, err)
		}
	}
	_, _, err := n.cypher("AS OF '"+repo+"@cccc3333' RETURN 1", nil)
	if graph.ReasonOf(err) != graph.ReasonNotIngested ||
		!strings.Contains(fmt.Sprint(err), repo+"@bbbb2222") {
		t.Errorf("AS OF a commit that was never ingested: %v", err)
	}
	if _, _, err := n.cypher("AS OF 'bbbb2222' CREATE (:A)", nil); !graph.IsKind(err,
		graph.KindInvalid) {
		t.Errorf("a write into the past: %v", err)
	}
}

func testAsOfTimestamp(t *testing.T, nodes []*testNode) {
	made := nodes[0].mustMutate(newTxn(0, createVertex("A", 1), createVertex("A", 1)))
	a, b := made.GetResults()[0].GetKey(), made.GetResults()[1].GetKey()
	next := nodes[0].mustMutate(newTxn(0, setBalance(a, 2), setBalance(b, 2))).GetToken()
	for i, n := range nodes {
		for _, key := range []string{a, b} {
			for at, want := range map[uint64]int64{made.GetToken(): 1, next - 2: 1, next: 2} {
				got, trailer, err := n.read(key, &queryv1.ReadOptions{AsOf: at})
				if err != nil || got != want || trailer.GetTimestamp() != at {
					t.Errorf("as of %d through %d: %d, not %d: %v", at, i, got, want, err)
				}
			}
			if _, _, err := n.read(key, &queryv1.ReadOptions{AsOf: made.GetToken() - 2}); !graph.IsKind(
				err, graph.KindNotFound) {
				t.Errorf("before it was there: %v", err)
			}
		}
		future := uint64(graph.TimestampAt(time.Now().Add(time.Hour).UnixMilli()))
		if _, _, err := n.read(a, &queryv1.ReadOptions{AsOf: future}); !graph.IsKind(err,
			graph.KindInvalid) {
			t.Errorf("as of the future: %v", err)
		}
	}
}

// TestAsOfCollected: what is collected is refused with the nearest timestamp that is not.
func TestAsOfCollected(t *testing.T) {
	t.Parallel()
	n := single(t, short)
	made := n.mustMutate(newTxn(0, createVertex("A", 1)))
	key := made.GetResults()[0].GetKey()
	eventually.Nil(t, "the retention passes", func() error {
		_, _, err := n.read(key, &queryv1.ReadOptions{AsOf: made.GetToken()})
		if graph.ReasonOf(err) != graph.ReasonTooOld || !graph.IsKind(err, graph.KindNotFound) ||
			!strings.Contains(err.Error(), "nearest") {
			return fmt.Errorf("read: %v", err)
		}
		return nil
	})
	_, _, err := n.cypher(fmt.Sprintf("AS OF %d RETURN 1", made.GetToken()), nil)
	if graph.ReasonOf(err) != graph.ReasonTooOld {
		t.Errorf("AS OF what is collected: %v", err)
	}
	safepoint, _ := n.meta.state.Snapshot().Retained()
	if got, _, err := n.read(key, &queryv1.ReadOptions{AsOf: uint64(safepoint) + 1<<26}); err != nil ||
		got != 1 {
		t.Errorf("above the safepoint: %d, %v", got, err)
	}
}
