package node

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"

	"github.com/codegraphdb/codegraph/api"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// plain is a value as text.
func plain(v *queryv1.Value) string {
	switch k := v.GetKind().(type) {
	case *queryv1.Value_IntValue:
		return fmt.Sprint(k.IntValue)
	case *queryv1.Value_FloatValue:
		return fmt.Sprint(k.FloatValue)
	case *queryv1.Value_TemporalValue:
		return k.TemporalValue.GetDate()
	}
	return v.GetStringValue()
}

// cypher runs a query and returns its rows and its trailer.
func (n *testNode) cypher(text string, id []byte) (rows []string, t *queryv1.Trailer, err error) {
	stream, err := queryv1.NewQueryServiceClient(n.conn).Execute(call(n.t),
		&queryv1.ExecuteRequest{Query: text, RequestId: id, Options: strong()})
	for err == nil {
		var m *queryv1.ExecuteResponse
		if m, err = stream.Recv(); err == nil {
			var batch [][]*queryv1.Value
			batch, err = api.Rows(m.GetRows())
			for _, r := range batch {
				var text []string
				for _, v := range r {
					text = append(text, plain(v))
				}
				rows = append(rows, strings.Join(text, " "))
			}
			if m.GetTrailer() != nil {
				t = m.GetTrailer()
			}
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return rows, t, told(err)
}

func (n *testNode) mustCypher(text string) []string {
	n.t.Helper()
	rows, _, err := n.cypher(text, nil)
	if err != nil {
		n.t.Fatalf("%s: %v", text, err)
	}
	return rows
}

// testStatements: Cypher that writes, through all nodes at once.
func testStatements(t *testing.T, nodes []*testNode) {
	const times = 5
	var wg sync.WaitGroup
	for _, n := range nodes {
		wg.Go(func() {
			for range times {
				for _, text := range []string{"MERGE (c:Counter {k: 1}) ON CREATE SET c.n = 0",
					"MATCH (c:Counter {k: 1}) SET c.n = c.n + 1"} {
					if _, _, err := n.cypher(text, nil); err != nil && !graph.IsKind(err, graph.KindConflict) {
						n.t.Errorf("%s: %v", text, err)
					} else if err != nil {
						n.t.Logf("gave up: %v", err)
						n.mustCypher(text)
					}
				}
			}
		})
	}
	wg.Wait()
	rows := nodes[0].mustCypher("MATCH (c:Counter) RETURN c.n")
	if want := fmt.Sprint(times * len(nodes)); len(rows) != 1 || rows[0] != want {
		t.Errorf("%d statements left %q", times*len(nodes), rows)
	}

	id := newTxn(0).GetTransactionId()
	const text = "CREATE (a:Once)-[:T]->(:Once {at: date('2020-01-02')}) RETURN elementId(a), rand()"
	first, trailer, err := nodes[0].cypher(text, id)
	if err != nil {
		t.Fatal(err)
	}
	if c := trailer.GetChanges(); c.GetVerticesCreated() != 2 || c.GetEdgesCreated() != 1 ||
		c.GetPropertiesSet() != 1 || c.GetLabelsAdded() != 2 {
		t.Errorf("changes: %v", c)
	}
	again, _, err := nodes[1].cypher(text, id)
	if err != nil || fmt.Sprint(again) != fmt.Sprint(first) {
		t.Errorf("sent again: %q, %q, %v", first, again, err)
	}
	if rows := nodes[2].mustCypher("MATCH (o:Once) RETURN count(*), max(o.at)"); len(rows) != 1 ||
		rows[0] != "2 2020-01-02" {
		t.Errorf("one request, sent twice, made %q", rows)
	}

	if _, _, err := nodes[0].cypher("MATCH (o:Once) CREATE (:Half) DELETE o", nil); err == nil {
		t.Error("a vertex with edges was deleted")
	}
	if rows := nodes[0].mustCypher("MATCH (h:Half) RETURN h"); len(rows) > 0 {
		t.Errorf("a statement that failed left %q", rows)
	}
}
