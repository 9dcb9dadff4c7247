package reads

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/wire"
)

// encodeRows returns rows as they travel between nodes: (key value)*, each with its length.
func encodeRows(rows []graph.Row) []byte {
	var e wire.Encoder
	for _, r := range rows {
		e.Bytes(r.Key)
		e.Bytes(r.Value)
	}
	return e.B
}

func decodeRows(b []byte) ([]graph.Row, error) {
	d := wire.Decoder{B: b}
	var rows []graph.Row
	for len(d.B) > 0 && !d.Bad {
		rows = append(rows, graph.Row{Key: d.Bytes(), Value: d.Bytes()})
	}
	if d.Bad {
		return nil, graph.Errorf(op, graph.KindCorrupt, "list of rows is malformed")
	}
	return rows, nil
}
