package node

import (
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

// cgctl check reads a repository's files at the timestamp of a query, which after any transaction
// is later than the last import.
func TestBaseAtAReadTimestamp(t *testing.T) {
	t.Parallel()
	n := single(t)
	im := begin(n, "r", "1")
	im.put(withRepo(im, file("p", nil, "A")))
	repo, commit := im.open.GetRepoId(), im.commit().GetTimestamp()
	want, err := baseRows(n, repo, commit)
	if err != nil || want == 0 {
		t.Fatalf("at the commit: %d rows, %v", want, err)
	}
	n.mustCypher("CREATE (:Note)")
	view, err := n.viewFor(call(t), strong())
	if err != nil || view.At <= graph.Timestamp(commit) {
		t.Fatalf("a read after the write: %v, %v", view, err)
	}
	for _, when := range []string{"before", "after"} {
		if got, err := baseRows(n, repo, uint64(view.At)); err != nil || got != want {
			t.Errorf("%s the next import: %d rows, %v; want %d", when, got, err, want)
		}
		ingestFile(n, "r", when, file("q"+when, nil, "B"))
	}
}
