package query

import (
	"fmt"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/moment"
	"github.com/codegraphdb/codegraph/query/plan"
)

// PastError says that a query begins with AS OF and names another moment than the Env shows: one
// with Past set, whose source shows that moment, runs it.
type PastError struct{ Moment moment.Moment }

// Error names the moment.
func (e *PastError) Error() string {
	if e.Moment.At != 0 {
		return fmt.Sprintf("the query reads as of %d", uint64(e.Moment.At))
	}
	return fmt.Sprintf("the query reads as of %s@%s", e.Moment.Repo, e.Moment.Commit)
}

// past tells which moment a query wants to be shown, if that is not what e shows.
func (e *Env) past(q *plan.Query, params map[string]Value) error {
	if q.AsOf == nil || e.Past {
		return nil
	}
	named := any(nil)
	switch x := q.AsOf.(type) {
	case *plan.Const:
		named = x.Value
	case *plan.Param:
		named = params[x.Name]
	}
	switch v := named.(type) {
	case string:
		if m := moment.Parse(v); m != (moment.Moment{}) {
			return &PastError{m}
		}
	case int64:
		if v > 0 {
			return &PastError{moment.Moment{At: graph.Timestamp(v)}}
		}
	}
	return graph.Errorf(opExecute, graph.KindInvalid, "invalid AS OF target %s", plan.Text(q.AsOf)).
		WithRemedy("use a commit ('repo@commit' or 'commit'), a date or time " +
			"('2026-01-02T15:04:05Z'), or a result's timestamp")
}
