package query

import (
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func TestWritesThatChangeNothingAreAccepted(t *testing.T) {
	m := denseSource(t, 20)
	for change, refused := range map[string]bool{
		"SET f += {name: f.name, path: f.path, covered: 0.5}": false,
		"SET f.repo = f.repo, f.key = f.key":                  false,
		"REMOVE f.status, f.route":                            false,
		"SET f.status = null":                                 false,
		"SET f.status = 'old' REMOVE f.status":                false,
		"SET f.name = 'other'":                                true,
		"SET f += {path: 1}":                                  true,
		"REMOVE f.name":                                       true,
	} {
		env := &Env{Source: m, Snapshot: &m.snap}
		_, err := env.Write(t.Context(), graph.TxnID{1}, "MATCH (f:Function {name: 'f17'}) "+change, nil)
		if refused && graph.ReasonOf(err) != graph.ReasonOwnedByIngest || !refused && err != nil {
			t.Errorf("%s: %v", change, err)
		}
	}
}

func TestWritingSubqueryScansOnce(t *testing.T) {
	m := denseSource(t, 20)
	env := &Env{Source: m, Snapshot: &m.snap}
	_, err := env.Write(t.Context(), graph.TxnID{1}, "UNWIND range(1, 500) AS i "+
		"CALL (i) { MATCH (f:Function {line: i}) SET f.seen = true CREATE (:Note) }", nil)
	if scans := m.calls["Scan"]; err != nil || scans == 0 || scans > 50 {
		t.Errorf("%d scans for 500 rows, %v", scans, err)
	}
}
