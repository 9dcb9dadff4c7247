package tck

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/value"
)

// script answers the queries of testdata/good from a table. A test plants a bug by changing it.
type script struct {
	answers    map[string]*Result
	errors     map[string]error
	vertices   []any // what MATCH (n) finds
	after      []any // the same after the query "effects" or, if brokenError is set, "error"
	brokenFail bool
	procedures []Procedure
}

func (s *script) Reset(procedures []Procedure) error {
	s.procedures = procedures
	s.vertices = []any{&value.Vertex{ID: graph.VertexID{1}, Properties: map[string]any{"x": int64(1)}}}
	return nil
}

func (s *script) Run(query string, params map[string]any) (*Result, error) {
	switch {
	case strings.HasPrefix(query, "MATCH (n)"):
		return column("x", s.vertices...), nil
	case strings.HasPrefix(query, "MATCH ()"):
		return column("x"), nil
	case query == "effects" || (query == "error" && s.brokenFail):
		s.vertices = s.after
	case query == "rows" && value.Text(params["p"]) != "[1, 'a']":
		return nil, errors.New("the parameter did not arrive")
	case query == "procedure":
		r := &Result{Columns: []string{"out"}, Rows: s.procedures[0].Call([]any{int64(2)})}
		return r, s.errors[query]
	}
	if r := s.answers[query]; r != nil || s.errors[query] != nil {
		return r, s.errors[query]
	}
	return nil, errors.New("no answer for " + query)
}

func column(name string, values ...any) *Result {
	r := &Result{Columns: []string{name}}
	for _, v := range values {
		r.Rows = append(r.Rows, []any{v})
	}
	return r
}

// right answers everything as the features expect.
func right() *script {
	a := &value.Vertex{ID: graph.VertexID{1}, Labels: []string{"A"}}
	b := &value.Vertex{ID: graph.VertexID{2}}
	ab := &value.Vertex{Labels: []string{"A", "B"}, Properties: map[string]any{"x": "it's"}}
	back := &value.Edge{Type: "T", From: b, To: a}
	return &script{
		answers: map[string]*Result{
			"CREATE":  {},
			"effects": {},
			"order":   column("a", []any{int64(2), int64(1)}, []any{int64(3)}),
			"1":       column("a", int64(1)),
			"2":       column("a", int64(2)),
			"rows": {Columns: []string{"a", "b"}, Rows: [][]any{
				{[]any{int64(1), math.NaN()},
					&value.Path{Vertices: []*value.Vertex{a, b}, Edges: []*value.Edge{back}}},
				{int64(1), ab},
				{1.0, &value.Edge{Type: "T", Properties: map[string]any{"x": nil}}},
			}},
		},
		errors: map[string]error{"error": &Failure{Type: "TypeError", Phase: Runtime,
			Detail: "InvalidArgumentType"}},
		after: []any{
			&value.Vertex{ID: graph.VertexID{1}, Properties: map[string]any{"x": int64(2)}},
			&value.Vertex{ID: graph.VertexID{2}, Labels: []string{"L"},
				Properties: map[string]any{"y": true}},
		},
	}
}

func load(t *testing.T, dir string) []Scenario {
	t.Helper()
	all, err := Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestRightAnswersPass(t *testing.T) {
	all := load(t, "testdata/good")
	if len(all) != 8 {
		t.Errorf("%d scenarios instead of 8", len(all))
	}
	for _, p := range GradeAll(right(), all, "").Problems {
		t.Errorf("%s: %s: %s", p.Scenario, p.Grade.Outcome, p.Grade.Why)
	}
}

// Each planted bug turns exactly the scenario that covers it, in the way that is written beside it.
func TestPlanted(t *testing.T) {
	fail := func(kind, phase, detail string) func(*script) {
		return func(s *script) {
			s.errors["error"] = &Failure{Type: kind, Phase: phase, Detail: detail}
		}
	}
	rows := func(change func(*Result)) func(*script) {
		return func(s *script) { change(s.answers["rows"]) }
	}
	for name, c := range map[string]struct {
		scenario string
		outcome  Outcome
		plant    func(*script)
	}{
		"a float for an integer": {"rows", Wrong, rows(func(r *Result) { r.Rows[1][0] = 1.0 })},
		"a label is missing": {"rows", Wrong, rows(func(r *Result) {
			r.Rows[1][1] = &value.Vertex{}
		})},
		"a path the other way": {"rows", Wrong, rows(func(r *Result) {
			turn(r.Rows[0][1].(*value.Path))
		})},
		"a row is missing": {"rows", Wrong, rows(func(r *Result) { r.Rows = r.Rows[1:] })},
		"a row comes twice": {"rows", Wrong, rows(func(r *Result) {
			r.Rows = append(r.Rows, r.Rows[0])
		})},
		"another column": {"rows", Wrong, rows(func(r *Result) { r.Columns[1] = "c" })},
		"an error instead of rows": {"rows", Failed, func(s *script) {
			s.errors["rows"] = errors.New("bug")
		}},
		"another number": {"outline (2)", Wrong, func(s *script) {
			s.answers["2"] = column("a", int64(1))
		}},
		"a refusal": {"outline (2)", Refused, func(s *script) {
			s.errors["2"] = &Failure{Refused: true}
		}},
		"no error": {"error", Failed, func(s *script) {
			s.errors["error"], s.answers["error"] = nil, column("a")
		}},
		"another type":   {"error", Failed, fail("SyntaxError", Runtime, "InvalidArgumentType")},
		"another phase":  {"error", Failed, fail("TypeError", CompileTime, "InvalidArgumentType")},
		"another detail": {"error", Failed, fail("TypeError", Runtime, "Other")},
		"a plain error": {"error", Failed, func(s *script) {
			s.errors["error"] = errors.New("crash")
		}},
		"a failed change": {"error", Wrong, func(s *script) { s.brokenFail = true }},
		"no side effects": {"effects", Wrong, func(s *script) { s.after = s.after[:0] }},
		"rows for a write": {"effects", Wrong, func(s *script) {
			s.answers["effects"] = column("a", int64(1))
		}},
	} {
		s := right()
		c.plant(s)
		problems := GradeAll(s, load(t, "testdata/good"), "").Problems
		if len(problems) != 1 || problems[0].Scenario.Name != c.scenario ||
			problems[0].Grade.Outcome != c.outcome {
			t.Errorf("%s: want only %s as %s, have %+v", name, c.scenario, c.outcome, problems)
		}
	}
}

func turn(p *value.Path) {
	e := *p.Edges[0]
	e.From, e.To = e.To, e.From
	p.Edges = []*value.Edge{&e}
}

// The order of rows, and of lists, counts where the step says so.
func TestOrder(t *testing.T) {
	s := right()
	s.answers["order"] = column("a", []any{int64(3)}, []any{int64(2), int64(1)})
	if n := len(GradeAll(s, load(t, "testdata/good"), "").Problems); n != 2 {
		t.Errorf("%d scenarios see that the rows are in another order, not 2", n)
	}
	s.answers["order"] = column("a", []any{int64(1), int64(2)}, []any{int64(3)})
	if n := len(GradeAll(s, load(t, "testdata/good"), "").Problems); n != 1 {
		t.Errorf("%d scenarios see that a list is in another order, not 1", n)
	}
}

// What the suite says must be understood, or the scenario does not pass.
func TestBadFeatures(t *testing.T) {
	for name, steps := range map[string]string{
		"an unknown step":     "Given a full moon",
		"no word on the rows": "When executing query:\n\"\"\"\n1\n\"\"\"",
		"a cell that is no value": "When executing query:\n\"\"\"\n1\n\"\"\"\n" +
			"Then the result should be, in any order:\n| a |\n| [1 |",
		"an unknown graph": "Given the missing graph",
	} {
		dir := t.TempDir()
		text := "Feature: F\nScenario: S\n" + steps + "\n"
		if err := os.WriteFile(filepath.Join(dir, "f.feature"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		r := GradeAll(right(), load(t, dir), dir)
		if len(r.Problems) != 1 || r.Problems[0].Grade.Outcome != Failed {
			t.Errorf("%s: %+v", name, r.Problems)
		}
	}
	if _, err := Load(t.TempDir()); err == nil {
		t.Error("a directory without features is no error")
	}
	if _, err := Load(filepath.Join(t.TempDir(), "missing")); err == nil {
		t.Error("a missing directory is no error")
	}
}

func TestMissed(t *testing.T) {
	s := right()
	all := load(t, "testdata/good")
	bars := Bars{Read: 100, Procedures: 100}
	if missed := GradeAll(s, all, "").Missed(bars); len(missed) != 0 {
		t.Errorf("all passed, and missed is %q", missed)
	}
	s.answers["1"] = column("a", int64(7))
	if missed := GradeAll(s, all, "").Missed(bars); len(missed) != 2 {
		t.Errorf("want the share and the wrong rows of one tier: %q", missed)
	}
	if missed := GradeAll(right(), all[:1], "").Missed(bars); len(missed) != 1 {
		t.Errorf("a tier without scenarios has not been reached: %q", missed)
	}
}

func TestTier(t *testing.T) {
	for query, want := range map[string]Tier{
		"MATCH (n) RETURN n.created": Read, "RETURN 'DELETE'": Read, "MATCH (n) DELETE n": Write,
		"RETURN date('2020-01-01')": Temporal, "RETURN duration.between(a, b)": Temporal,
		"RETURN n.date": Read,
	} {
		s := Scenario{steps: []step{{text: executing, doc: query}}}
		if got := s.tier(); got != want {
			t.Errorf("%s: %s, not %s", query, got, want)
		}
	}
}

// The kit writes * for any detail of an error, and may put a space before the colon of a procedure.
func TestKitSpellings(t *testing.T) {
	if !procedureStep.MatchString("there exists a procedure test.p() :: (n :: INTEGER?) :") {
		t.Error("a space before the last colon is not accepted")
	}
	for detail, passes := range map[string]bool{"*": true, "Other": false} {
		g := &grader{err: &Failure{Type: "TypeError", Phase: Runtime, Detail: "Some"}}
		if err := g.failure("TypeError", Runtime, detail); (err == nil) != passes {
			t.Errorf("detail %s: %v", detail, err)
		}
	}
}
