package node

import (
	"context"
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/node/shape"
	"github.com/codegraphdb/codegraph/query"
)

// annotationScans counts the scans that read every annotation of every shard.
type annotationScans struct {
	shape.Rows
	count int
}

func (s *annotationScans) Scan(ctx context.Context, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	if spec.Index == graph.IndexUser {
		s.count++
	}
	return s.Rows.Scan(ctx, spec, yield)
}

// A query for a user label does not read the annotations of ingested vertices, and still finds the
// external vertices that have the label.
func TestLabelQuerySkipsAnnotations(t *testing.T) {
	t.Parallel()
	n := single(t)
	mixedGraph(n)
	largeGraph(t, n, 10)
	n.mustCypher("MATCH (f:Function {repo: 'large'}) SET f.owner = 'payments'")
	const text = "MATCH (t:Team) RETURN t.name"
	want := []string{"[Plain]", "[Sprintf]"}
	latest := envOf(t, n, false)
	if got := sortedRows(t, latest, text); !slices.Equal(got, want) {
		t.Errorf("from the rows: %v, want %v", got, want)
	}
	awaitTopology(t, n, func(env *query.Env) bool {
		view, err := n.viewFor(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		source := n.reads.Open(view, reads.Options{})
		defer source.Close()
		scans := &annotationScans{Rows: source}
		env.Source = n.shape.Over(scans, view)
		if got := sortedRows(t, env, text); view.At >= latest.Snapshot.Timestamp &&
			!slices.Equal(got, want) {
			t.Fatalf("from the topology: %v, want %v", got, want)
		}
		return view.At >= latest.Snapshot.Timestamp && scans.count == 0
	})
}
