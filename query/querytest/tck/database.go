package tck

import (
	"fmt"

	"github.com/codegraphdb/codegraph/query/value"
)

// Database is what is graded.
type Database interface {
	// Reset empties the graph and replaces the procedures.
	Reset(procedures []Procedure) error
	// Run runs a query. Its error is a *Failure, or one that no scenario expects.
	Run(query string, params map[string]any) (*Result, error)
}

// Result is what a query returned. Vertices and edges carry their labels and properties.
type Result struct {
	Columns []string
	Rows    [][]any
}

// Failure is an error in openCypher's words.
type Failure struct {
	Type    string // "SyntaxError"
	Phase   string // CompileTime or Runtime
	Detail  string // "UndefinedVariable"
	Refused bool   // the query is right, but the database does not offer what it asks for
	Err     error
}

// The phases.
const (
	CompileTime = "compile time"
	Runtime     = "runtime"
)

// Error names the class before the message.
func (f *Failure) Error() string {
	return fmt.Sprintf("%s at %s: %s (%v)", f.Type, f.Phase, f.Detail, f.Err)
}

// Unwrap returns the database's own error.
func (f *Failure) Unwrap() error { return f.Err }

// Procedure is a procedure that a scenario defines by a table.
type Procedure struct {
	Name    string
	In, Out []Field
	Rows    [][]any // values of In, then of Out
}

// Field is an argument or a column of a procedure.
type Field struct {
	Name string
	Type string // INTEGER, FLOAT, NUMBER, STRING, BOOLEAN ..., with a question mark if it may be null
}

// Call returns the columns of the rows whose arguments are these.
func (p *Procedure) Call(args []any) [][]any {
	var out [][]any
	for _, r := range p.Rows {
		if value.Key(r[:len(p.In)]...) == value.Key(args...) {
			out = append(out, r[len(p.In):])
		}
	}
	return out
}
