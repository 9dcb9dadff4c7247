package tck

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Outcome is how a scenario ended.
type Outcome uint8

// The outcomes.
const (
	Passed  Outcome = iota
	Failed          // an error where there should be none, none where there should be one, or another
	Refused         // the database said that it does not offer this
	Wrong           // an answer, or side effects, other than expected
	outcomes
)

var outcomeNames = [outcomes]string{"passed", "failed", "refused", "wrong rows"}

// String is the outcome in words.
func (o Outcome) String() string { return outcomeNames[o] }

// Grade is an outcome with its reason.
type Grade struct {
	Outcome Outcome
	Why     string
}

// wrong is the error for an answer that differs.
type wrong string

func (w wrong) Error() string { return string(w) }

// grader takes one scenario through its steps.
type grader struct {
	db     Database
	graphs string // the directory of the named graphs
	params map[string]any

	result  *Result // of the last query
	err     error
	seen    bool // a step has judged result and err
	changed map[string]int
}

// Grade runs a scenario on a database. Graphs is the directory of the named graphs.
func (s *Scenario) Grade(db Database, graphs string) Grade {
	err := s.run(&grader{db: db, graphs: graphs, params: map[string]any{}, seen: true})
	var w wrong
	var f *Failure
	switch {
	case err == nil:
		return Grade{Outcome: Passed}
	case errors.As(err, &w):
		return Grade{Wrong, err.Error()}
	case errors.As(err, &f) && f.Refused:
		return Grade{Refused, err.Error()}
	}
	return Grade{Failed, err.Error()}
}

func (s *Scenario) run(g *grader) error {
	procedures, err := s.procedures()
	if err != nil {
		return err
	}
	if err := g.db.Reset(procedures); err != nil {
		return err
	}
	for _, st := range s.steps {
		if err := g.step(st); err != nil {
			return fmt.Errorf("%s: %w", st.text, err)
		}
	}
	return g.judged()
}

// judged makes sure that a step has looked at what the last query gave.
func (g *grader) judged() error {
	switch {
	case g.seen:
		return nil
	case g.err != nil:
		return g.err
	}
	return errors.New("no step says what the query gives")
}

// executing introduces the query under test.
const executing = "executing query:"

var (
	graphStep = regexp.MustCompile(`^the (\S+) graph$`)
	errorStep = regexp.MustCompile(
		`^an? (\w+) should be raised at (compile time|runtime|any time): (\S+)$`)
)

func (g *grader) step(st step) error {
	switch st.text {
	case "any graph", "an empty graph":
		return nil // every scenario begins with one
	case "parameters are:":
		return g.parameters(st.table)
	case "having executed:":
		_, err := g.db.Run(st.doc, g.params)
		return err
	case executing, "executing control query:":
		return g.query(st.doc)
	case "no side effects":
		return g.effects(nil)
	case "the side effects should be:":
		return g.effects(st.table)
	}
	if m := graphStep.FindStringSubmatch(st.text); m != nil {
		return g.load(m[1])
	}
	if m := errorStep.FindStringSubmatch(st.text); m != nil {
		return g.failure(m[1], m[2], m[3])
	}
	if strings.HasPrefix(st.text, "the result should be") {
		return g.rows(st)
	}
	if procedureStep.MatchString(st.text) {
		return nil // read before the first step
	}
	return errors.New("this step is not known")
}

func (g *grader) parameters(table [][]string) error {
	for _, r := range table {
		v, err := parseCell(r[1])
		if err != nil {
			return err
		}
		g.params[r[0]] = v
	}
	return nil
}

// load runs the scripts of a named graph, whose queries end in semicolons.
func (g *grader) load(name string) error {
	script, err := os.ReadFile(filepath.Join(g.graphs, name, name+".cypher"))
	if err != nil {
		return err
	}
	for _, query := range strings.Split(string(script), ";") {
		if strings.TrimSpace(query) == "" {
			continue
		}
		if _, err := g.db.Run(query, nil); err != nil {
			return err
		}
	}
	return nil
}

// query runs the query under test and remembers what it gave and did.
func (g *grader) query(text string) error {
	if err := g.judged(); err != nil {
		return err
	}
	before, err := read(g.db)
	if err != nil {
		return err
	}
	g.result, g.err = g.db.Run(text, g.params)
	g.seen = false
	after, err := read(g.db)
	g.changed = effects(before, after)
	return err
}

// failure checks the error of the query.
func (g *grader) failure(kind, phase, detail string) error {
	g.seen = true
	if g.err == nil {
		return errors.New("the query gave no error")
	}
	var f *Failure
	if !errors.As(g.err, &f) {
		return g.err
	}
	if f.Type != kind || (detail != "*" && f.Detail != detail) ||
		(phase != "any time" && f.Phase != phase) {
		return fmt.Errorf("the error is another one: %w", f)
	}
	return g.effects(nil)
}

func (g *grader) effects(table [][]string) error {
	want, err := expectedEffects(table)
	if err != nil {
		return err
	}
	if !maps.Equal(want, g.changed) {
		return wrong(fmt.Sprintf("the side effects are %v, not %v", g.changed, want))
	}
	return nil
}

// rows compares the answer with a table.
func (g *grader) rows(st step) error {
	g.seen = true
	if g.err != nil {
		return g.err
	}
	if st.text == "the result should be empty" {
		if len(g.result.Rows) > 0 {
			return wrong(fmt.Sprintf("%d rows instead of none", len(g.result.Rows)))
		}
		return nil
	}
	if !slices.Equal(g.result.Columns, st.table[0]) {
		return wrong(fmt.Sprintf("the columns are %q, not %q", g.result.Columns, st.table[0]))
	}
	anyListOrder := strings.Contains(st.text, "ignoring element order for lists")
	var got, want []string
	for _, r := range g.result.Rows {
		got = append(got, rowText(r, anyListOrder))
	}
	for _, r := range st.table[1:] {
		values := make([]any, len(r))
		for i, text := range r {
			v, err := parseCell(text)
			if err != nil {
				return err
			}
			values[i] = v
		}
		want = append(want, rowText(values, anyListOrder))
	}
	if !strings.Contains(st.text, "in order") {
		slices.Sort(got)
		slices.Sort(want)
	}
	if !slices.Equal(got, want) {
		return wrong(fmt.Sprintf("the rows are\n\t%s\nnot\n\t%s", strings.Join(got, "\n\t"),
			strings.Join(want, "\n\t")))
	}
	return nil
}

func rowText(values []any, anyListOrder bool) string {
	var texts []string
	for _, v := range values {
		texts = append(texts, textOf(v, anyListOrder))
	}
	return strings.Join(texts, " | ")
}
