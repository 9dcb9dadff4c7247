package reference

import (
	"errors"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/query/check"
	"github.com/codegraphdb/codegraph/query/parse"
	"github.com/codegraphdb/codegraph/query/querytest/tck"
	"github.com/codegraphdb/codegraph/query/value"
)

// Graded is a Graph that querytest/tck can grade.
type Graded struct {
	graph Graph
	in    Input
}

// Reset empties the graph and replaces the procedures.
func (g *Graded) Reset(procedures []tck.Procedure) error {
	random := rand.New(rand.NewPCG(1, 2)) // the same numbers in every run
	g.graph = Graph{}
	g.in = Input{Procedures: map[string]*Procedure{}, Env: &value.Env{
		Random: random.Float64, Now: func() int64 { return 1_700_000_000_000 }, Zones: time.LoadLocation,
	}}
	for i := range procedures {
		p := &procedures[i]
		signature := check.Procedure{Name: p.Name, In: fields(p.In), Out: fields(p.Out), Least: len(p.In)}
		g.in.Procedures[p.Name] = &Procedure{Procedure: signature,
			Run: func(args []any) ([][]any, error) { return p.Call(args), nil }}
	}
	return nil
}

func fields(list []tck.Field) []check.Field {
	kinds := map[string]check.Kinds{"BOOLEAN": check.Boolean, "INTEGER": check.Integer,
		"FLOAT": check.Float, "NUMBER": check.Number, "STRING": check.String, "MAP": check.Map,
		"NODE": check.Vertex, "RELATIONSHIP": check.Edge, "PATH": check.Path}
	var out []check.Field
	for _, f := range list {
		kind, ok := kinds[strings.TrimSuffix(f.Type, "?")]
		if !ok {
			kind = check.Any
		}
		out = append(out, check.Field{Name: f.Name, Type: check.Type{Is: kind, Of: check.Any}})
	}
	return out
}

// Run parses, checks and runs a query.
func (g *Graded) Run(query string, params map[string]any) (*tck.Result, error) {
	g.in.Params = params
	result, err := g.graph.Query(query, g.in)
	if err != nil {
		return nil, Failure(err)
	}
	return &tck.Result{Columns: result.Columns, Rows: result.Rows}, nil
}

// Elements returns the vertices and the edges of the graph. They must not be changed.
func (g *Graded) Elements() ([]*value.Vertex, []*value.Edge) { return g.graph.Elements() }

// Functions returns what functions ask of the outside.
func (g *Graded) Functions() *value.Env { return g.in.Env }

// Procedure finds a procedure of the scenario, nil if there is none.
func (g *Graded) Procedure(name string) *Procedure { return g.in.Procedures[name] }

// Failure puts an error into openCypher's words.
func Failure(err error) error {
	var text *parse.Error
	if errors.As(err, &text) {
		return &tck.Failure{Type: string(text.Class), Phase: tck.CompileTime, Detail: string(text.Code),
			Refused: text.Code == parse.CodeUnsupported, Err: err}
	}
	var e *value.Error
	if !errors.As(err, &e) {
		return err
	}
	return &tck.Failure{Type: string(e.Type), Phase: tck.Runtime, Detail: string(e.Detail),
		Refused: e.Type == value.Unsupported, Err: err}
}
