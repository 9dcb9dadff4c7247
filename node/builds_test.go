package node

import (
	"context"
	"fmt"
	"math"
	"strings"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/query"
)

// doctor returns the problems and warnings as text.
func (n *testNode) doctor() string {
	n.t.Helper()
	resp, err := adminv1.NewPlacementServiceClient(n.conn).GetPlacement(call(n.t),
		&adminv1.GetPlacementRequest{})
	succeed(n.t, err)
	return fmt.Sprint(resp.GetPlacement().GetProblems(), resp.GetPlacement().GetWarnings())
}

// abandon leaves the catalog as statements do whose node dies after their first step.
func (n *testNode) abandon(catalog graph.Catalog) {
	n.t.Helper()
	succeed(n.t, n.queries.RunJob(call(n.t), func(ctx context.Context, to query.Committer) error {
		return to.Commit(ctx, graph.TxnID{}, func(*query.Env, graph.TxnID) (*graph.TxnPart, error) {
			return &graph.TxnPart{Index: graph.IndexPart{Catalog: catalog.Encode()}}, nil
		})
	}))
}

func TestAbandonedBuildsFinish(t *testing.T) {
	t.Parallel()
	nodes := three(t, twoShards)
	first := metaLeader(t, nodes...)
	first.mustCypher("UNWIND range(1, 50) AS i CREATE (:Item {a: i, b: i, same: 'secret', old: i})")
	on := func(property string, unique bool, state graph.IndexState) graph.IndexDef {
		return graph.IndexDef{Name: property, Unique: unique, State: state, Order: []string{property},
			Keyed: graph.Keyed{Label: "Item", Properties: []string{property}}, Creator: graph.TxnID{1}}
	}
	first.abandon(graph.Catalog{on("a", false, graph.IndexPopulating),
		on("b", true, graph.IndexPopulating), on("old", false, graph.IndexRetiring),
		on("same", true, graph.IndexPopulating)})
	first.crash()
	n := others(nodes, first)[0]
	eventually.Nil(t, "the jobs end", func() error {
		rows, _, err := n.cypher("SHOW INDEXES YIELD name, state", nil)
		if got := strings.Join(rows, "; "); got != "a ONLINE; b ONLINE" {
			return fmt.Errorf("%s, %w", got, err)
		}
		return nil
	})
	const find = "MATCH (n:Item {a: 7}) RETURN n.b"
	if read := n.wantRows(find, "7").GetCost().GetVerticesRead(); read != 1 {
		t.Errorf("a lookup read %d vertices", read)
	}
	n.wantDuplicate("CREATE (:Item {b: 7})")
	eventually.True(t, "doctor warns", func() bool {
		return strings.Contains(n.doctor(), "constraint same was not created")
	})
	if text := n.doctor(); strings.Contains(text, "secret") {
		t.Errorf("doctor shows data: %s", text)
	}
}

func TestDoctorReportsModels(t *testing.T) {
	t.Parallel()
	n, p := single(t, twoShards), newProvider(t)
	s := newSearcher(t, n)
	_, err := s.SetModel(call(t), p.spec, nil)
	succeed(t, err)
	p.quota.Store(0)
	want := "node " + n.id() + " cannot load embedding model " + p.spec
	eventually.True(t, "doctor reports it", func() bool { return strings.Contains(n.doctor(), want) })
	p.quota.Store(math.MaxInt32)
	eventually.True(t, "that ends", func() bool { return !strings.Contains(n.doctor(), "model") })
}
