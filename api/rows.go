package api

import (
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// Rows returns the values of a batch row by row; nil if it has none. Columns of different lengths
// are an error of kind corrupt.
func Rows(batch *queryv1.Rows) ([][]*queryv1.Value, error) {
	columns, n := batch.GetColumns(), 0
	for j, c := range columns {
		has := len(c.GetStrings()) + len(c.GetInts()) + len(c.GetValues())
		if j > 0 && has != n {
			return nil, graph.Errorf("api.Rows", graph.KindCorrupt,
				"column %d of an answer has %d values, those before it have %d", j+1, has, n)
		}
		n = has
	}
	if n == 0 {
		return nil, nil
	}
	width := len(columns)
	rows, cells := make([][]*queryv1.Value, n), make([]*queryv1.Value, n*width)
	for i := range rows {
		rows[i], cells = cells[:width:width], cells[width:]
	}
	for j, c := range columns {
		spread(c, rows, j)
	}
	return rows, nil
}

// cell is a value and its kind in one piece, so that those of a column are allocated at once.
type cell[K any] struct {
	value queryv1.Value
	kind  K
}

// spread puts a column at place j of the rows.
func spread(c *queryv1.Column, rows [][]*queryv1.Value, j int) {
	texts := make([]cell[queryv1.Value_StringValue], len(c.GetStrings()))
	for i, s := range c.GetStrings() {
		x := &texts[i]
		x.kind.StringValue, x.value.Kind, rows[i][j] = s, &x.kind, &x.value
	}
	rows = rows[len(texts):]
	ints := make([]cell[queryv1.Value_IntValue], len(c.GetInts()))
	for i, n := range c.GetInts() {
		x := &ints[i]
		x.kind.IntValue, x.value.Kind, rows[i][j] = n, &x.kind, &x.value
	}
	for i, v := range c.GetValues() {
		rows[len(ints)+i][j] = v
	}
}
