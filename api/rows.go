package api

import (
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// CountRows returns how many rows a batch has. Unless it has width columns of one length, that is
// an error of kind corrupt.
func CountRows(batch *queryv1.Rows, width int) (n int, err error) {
	fits := len(batch.GetColumns()) == width
	for j, c := range batch.GetColumns() {
		has := len(c.GetStrings()) + len(c.GetInts()) + len(c.GetValues())
		fits, n = fits && (j == 0 || has == n), has
	}
	if !fits {
		return 0, graph.Errorf("api.Rows", graph.KindCorrupt,
			"malformed result batch: expected %d columns of equal length", width).
			WithRemedy("use a client that matches the server version")
	}
	return n, nil
}

// Rows returns the values of a batch row by row; nil if it has none. It fails like CountRows.
func Rows(batch *queryv1.Rows) ([][]*queryv1.Value, error) {
	columns := batch.GetColumns()
	n, err := CountRows(batch, len(columns))
	if n == 0 {
		return nil, err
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
