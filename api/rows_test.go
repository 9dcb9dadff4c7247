package api

import (
	"testing"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func TestRows(t *testing.T) {
	yes := &queryv1.Value{Kind: &queryv1.Value_BoolValue{BoolValue: true}}
	batch := &queryv1.Rows{Columns: []*queryv1.Column{{Strings: []string{"a", "b"}},
		{Ints: []int64{1, -2}}, {Values: []*queryv1.Value{{}, yes}}}}
	rows, err := Rows(batch)
	if err != nil || len(rows) != 2 || rows[0][0].GetStringValue() != "a" ||
		rows[1][0].GetStringValue() != "b" || rows[1][1].GetIntValue() != -2 || rows[1][2] != yes {
		t.Errorf("%v, %v", rows, err)
	}
	if _, err := CountRows(&queryv1.Rows{}, 1); !graph.IsKind(err, graph.KindCorrupt) {
		t.Errorf("a batch of another version, which has no columns: %v", err)
	}
	batch.Columns[1].Ints = []int64{1, 2, 3}
	if _, err := Rows(batch); !graph.IsKind(err, graph.KindCorrupt) {
		t.Errorf("a column that is too long: %v", err)
	}
}
