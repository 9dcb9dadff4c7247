package query

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/analysis"
	"github.com/codegraphdb/codegraph/query/read"
)

// State returns what the environment reads, for analyses that compare it with another.
func (e *Env) State(ctx context.Context) analysis.State {
	st := analysis.State{Source: e.Source, Snapshot: e.Snapshot}
	if e.Index != nil && e.Index.Enabled(ctx) == nil {
		st.Index = e.Index
	}
	return st
}

// Analyze runs an analysis under the environment's limits. The trailer has the gaps of one
// repository, or of all if repo is empty.
func (e *Env) Analyze(ctx context.Context, repo string,
	run func(context.Context, *analysis.Session) error) (*Trailer, error) {
	c, ctx := e.begin(ctx)
	defer c.cancel()
	if err := c.analyze(ctx, repo, run); err != nil {
		return nil, err
	}
	return c.end(repo), nil
}

func (c *call) analyze(ctx context.Context, repo string,
	run func(context.Context, *analysis.Session) error) error {
	s := &analysis.Session{State: c.env.State(ctx), Reader: c.r, Linker: c.linker()}
	defer s.Close()
	if err := run(ctx, s); err != nil {
		return withAnalysisRemedy(err)
	}
	var gaps []Gap
	for _, detail := range s.Unindexed {
		gaps = append(gaps, Gap{Cause: GapNotIndexed, Detail: detail})
	}
	if rev, err := s.Revision(repo); err == nil && rev.Unresolved > 0 {
		gaps = append(gaps, Gap{Cause: GapUnresolved, Count: rev.Unresolved,
			Detail: fmt.Sprintf("%s: %d calls are not resolved", rev.Name, rev.Unresolved)})
	}
	for _, gap := range gaps {
		if !slices.Contains(c.gaps, gap) {
			c.gaps = append(c.gaps, gap)
		}
	}
	return nil
}

// analysisRemedies replace those of queries: an analysis has no pattern and no partial result.
var analysisRemedies = map[graph.Reason]string{
	graph.ReasonEdges:   "raise --max-edges (API: max_edges)",
	graph.ReasonMemory:  "raise --max-memory (API: max_memory)",
	graph.ReasonTimeout: "raise --timeout (at most 30s)",
}

func withAnalysisRemedy(err error) error {
	var limit *graph.Error
	if errors.As(err, &limit) && strings.Contains(limit.Remedy, "--allow-partial") {
		limit.Remedy = analysisRemedies[limit.Reason]
	}
	return err
}

// PlanRefactoring plans a refactoring of the symbol that ref names.
func (e *Env) PlanRefactoring(ctx context.Context, ref Ref, kind analysis.Refactoring, to string) (
	plan *analysis.Plan, t *Trailer, err error) {
	c, ctx := e.begin(ctx)
	defer c.cancel()
	v, err := c.resolve(ctx, ref)
	if err != nil {
		return nil, nil, err
	}
	symbol := c.r.Symbol(v)
	err = c.analyze(ctx, symbol.RepoName, func(ctx context.Context, s *analysis.Session) error {
		plan, err = s.Plan(ctx, symbol, kind, to)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	return plan, c.end(symbol.RepoName), nil
}

// CheckChange evaluates a change. Cypher rules run on the changed graph, and can only read.
func (e *Env) CheckChange(ctx context.Context, req analysis.CheckRequest) (
	result *analysis.Check, t *Trailer, err error) {
	req.Query = e.queryRule
	t, err = e.Analyze(ctx, req.Repo, func(ctx context.Context, s *analysis.Session) error {
		result, err = s.Check(ctx, &req)
		return err
	})
	return result, t, err
}

// ruleRows collects the result of a Cypher rule.
type ruleRows struct {
	columns []string
	rows    [][]any
	bytes   int // as text
}

func (r *ruleRows) Header(columns []string) error {
	r.columns = columns
	return nil
}

func (r *ruleRows) Rows(b Batch) error {
	const maxBytes = 16 << 20
	for _, row := range b.Rows() {
		if r.bytes += len(fmt.Sprint(row...)); r.bytes > maxBytes {
			return fmt.Errorf("the result is larger than %d MiB", maxBytes>>20)
		}
		r.rows = append(r.rows, row)
	}
	return nil
}

// queryRule fails unless it has every row, and on a warning: a misspelled label matches nothing,
// and would let the rule pass.
func (e *Env) queryRule(ctx context.Context, st analysis.State, text string,
	params map[string]any) ([]string, [][]any, error) {
	const maxViolations = 10_000
	env := &Env{Source: st.Source, Snapshot: st.Snapshot, Limits: e.Limits, Functions: e.Functions,
		Restricted: e.Restricted}
	env.Limits.MaxRows, env.Limits.AllowPartial = maxViolations, false
	var result ruleRows
	t, err := env.Execute(ctx, text, params, &result)
	if err != nil {
		return nil, nil, errors.New(boundText(err))
	}
	if len(t.Warnings) > 0 {
		w := t.Warnings[0]
		return nil, nil, fmt.Errorf("line %d of the query: %s", w.Line,
			strings.TrimSuffix(w.Msg+"; "+w.Hint, "; "))
	}
	for _, g := range t.Gaps {
		switch {
		case g.Cause == GapNotIndexed:
			err = errors.New("a rule cannot use stored source or vectors")
		case g.Partial || g.Cause == GapLimit:
			err = errors.New(boundText(read.RowLimit(maxViolations)))
		}
	}
	return result.columns, result.rows, err
}
