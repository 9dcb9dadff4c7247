package node

import (
	"errors"
	"io"
	"testing"

	"github.com/codegraphdb/codegraph/api"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/eventually"
)

// A count that the shards do is the number of rows that they give.
func TestCountIsNumberOfRows(t *testing.T) {
	t.Parallel()
	n := single(t)
	im := begin(n, "r", "1")
	im.put(withRepo(im, file("p", nil, "A", "B", "C")), withRepo(im, file("q", nil, "D")))
	if _, err := im.via.Commit(call(t), im.sealed()); err != nil {
		t.Fatal(err)
	}
	for _, pattern := range []string{"MATCH (n)", "MATCH (n:Function)", "MATCH (n:Symbol)"} {
		rows := execute(t, n, pattern+" RETURN n")
		counted := execute(t, n, pattern+" RETURN count(n)")
		if len(rows) < 4 || len(counted) != 1 ||
			counted[0][0].GetIntValue() != int64(len(rows)) {
			t.Errorf("%s: %d rows, counted %v", pattern, len(rows), counted)
		}
	}
	// Until the topology cache has caught up with the import, a scan reads its vertices twice.
	eventually.True(t, "a scan reads each vertex once", func() bool {
		_, trailer, err := n.cypher("PROFILE MATCH (n:Function) RETURN n", nil)
		return err == nil && rowsRead(trailer.GetProfile()[0].GetShards()) == 4
	})
	checkProfiles(t, n)
}

func rowsRead(shards []*queryv1.ShardRead) (n uint64) {
	for _, r := range shards {
		n += r.GetRows()
	}
	return n
}

// checkProfiles asks for profiles of a query that reads and of one that writes.
func checkProfiles(t *testing.T, n *testNode) {
	t.Helper()
	for _, text := range []string{"PROFILE MATCH (n:Function) RETURN n",
		"PROFILE MATCH (n:Function) CREATE (:Seen)"} {
		_, trailer, err := n.cypher(text, nil)
		steps := trailer.GetProfile()
		if err != nil || len(steps) < 2 || steps[0].GetStep() != "scan (n:Function)" ||
			steps[0].GetRows() != 4 {
			t.Errorf("%s: %v, %v", text, steps, err)
			continue
		}
		read := rowsRead(steps[0].GetShards())
		if read != 4 || steps[0].GetElapsedNanos() == 0 || steps[0].GetMemory() == 0 {
			t.Errorf("%s: its scan took %v", text, steps[0])
		}
	}
}

// execute returns the rows of a query.
func execute(t *testing.T, n *testNode, text string) (rows [][]*queryv1.Value) {
	t.Helper()
	stream, err := n.query().Execute(call(t), &queryv1.ExecuteRequest{Query: text})
	for err == nil {
		var resp *queryv1.ExecuteResponse
		if resp, err = stream.Recv(); err == nil {
			var batch [][]*queryv1.Value
			batch, err = api.Rows(resp.GetRows())
			rows = append(rows, batch...)
		}
	}
	if !errors.Is(err, io.EOF) {
		t.Fatalf("%s: %v", text, err)
	}
	return rows
}
