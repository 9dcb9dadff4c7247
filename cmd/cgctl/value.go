package main

import (
	"bytes"
	"encoding/json"
	"os"

	"golang.org/x/sys/unix"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/render"
)

func texts[T any](in []T, f func(T) string) []string {
	out := make([]string, len(in))
	for i, v := range in {
		out[i] = f(v)
	}
	return out
}

func isNumber(v *queryv1.Value) bool {
	switch v.GetKind().(type) {
	case *queryv1.Value_IntValue, *queryv1.Value_FloatValue:
		return true
	}
	return false
}

// queryResult is the JSON form of the answer to a query.
type queryResult struct {
	Columns []string       `json:"columns"`
	Rows    [][]any        `json:"rows"`
	Trailer render.Message `json:"trailer"`
}

func resultJSON(res *codegraph.Result) queryResult {
	out := queryResult{Columns: res.Columns, Rows: make([][]any, len(res.Rows)),
		Trailer: render.Message{Proto: res.Trailer}}
	for i, row := range res.Rows {
		out.Rows[i] = render.ListJSON(row)
	}
	return out
}

// parseValue reads a parameter: JSON, or the text as it is.
func parseValue(text string) *queryv1.Value {
	d := json.NewDecoder(bytes.NewReader([]byte(text)))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil || d.More() {
		return &queryv1.Value{Kind: &queryv1.Value_StringValue{StringValue: text}}
	}
	return render.FromJSON(v)
}

// isTerminal tells whether a file is a terminal.
func isTerminal(f *os.File) bool {
	_, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ)
	return err == nil
}
