package query

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/query/exec"
	"github.com/codegraphdb/codegraph/query/link"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/search"
	"github.com/codegraphdb/codegraph/query/uses"
	"github.com/codegraphdb/codegraph/query/value"
)

// What a caller needs of query/exec, under the name of this package.
type (
	// Source is what a query reads from.
	Source = read.Source
	// Walker is what a Source may be, too.
	Walker = read.Walker
	// Sharer is what a Source may be, too.
	Sharer = read.Sharer
	// NameSharer is an optional interface of a Source.
	NameSharer = read.NameSharer
	// Sharded is what a Source may be, too.
	Sharded = read.Sharded
	// Shard is one shard of a source.
	Shard = read.Shard
	// Replies are what a shard says to a fragment.
	Replies = read.Replies
	// Snapshot says what a Source shows.
	Snapshot = read.Snapshot
	// Revision is the ingested state of one repository.
	Revision = read.Revision
	// Limits bound what one question may cost.
	Limits = read.Limits
	// Cost is what an answer took.
	Cost = read.Cost
	// Symbol is a vertex in an answer.
	Symbol = read.Symbol
	// Edge is an edge in an answer.
	Edge = read.Edge
	// Path is a path in an answer.
	Path = read.Path
	// Place is one place in the source.
	Place = read.Place
	// ShardRead is what was asked of one shard.
	ShardRead = read.ShardRead
	// Watched is what a Source may be, too.
	Watched = read.Watched
	// Value is nil, bool, int64, float64, string, []Value, map[string]Value, *Symbol, *Edge, *Path, or
	// a date, time or duration of query/temporal.
	Value = read.Value
	// Batch is some rows of an answer, column by column.
	Batch = read.Batch
	// Procedure is what CALL can run.
	Procedure = exec.Procedure
	// ProcedureCall is one call of a procedure.
	ProcedureCall = exec.ProcedureCall
)

// Env is where questions are asked: a source, what it shows, and bounds. Each call has the bounds
// for itself.
type Env struct {
	Source   Source
	Snapshot *Snapshot
	Limits   Limits
	// Fork opens the graph of Source once more, for another goroutine, until close is called. Nil if
	// it cannot: then a query uses one core.
	Fork func() (src Source, close func())
	// Index serves ranked search and source text; nil if there is none.
	Index search.Backend
	// Procedures finds further procedures by name, before those that there are always; nil for none.
	Procedures func(name string) *Procedure
	// Functions is what functions ask of the outside; nil stands for the machine's clock and chance.
	Functions *value.Env
	// Clock tells PROFILE how late it is, from any moment on; nil stands for the machine's.
	Clock func() time.Duration
	// Past is set where Source shows what the query names with AS OF.
	Past bool
	// Statistics say what the graph is like, for the plans of queries that only read; nil: nothing is
	// known of it.
	Statistics *statistics.Graph
	// Plans keeps plans; nil: each query is planned anew.
	Plans *Plans
	// InvolvedOnly limits the revisions of a trailer to the repositories involved in its answer.
	InvolvedOnly bool
	// Indexes is set if Source has declared indexes and validates key sets.
	Indexes bool
	// Restricted is set if Source shows only some repositories.
	Restricted bool
	// Authorize, if set, checks the changes of a query before they are checked against constraints.
	Authorize func(context.Context, *graph.TxnPart) error
	// Plain plans without what makes queries fast, for tests that compare the rows.
	Plain bool
}

// GapCause is why an answer may not be the whole truth.
type GapCause uint8

// The causes of gaps. Values are those of the wire.
const (
	GapLimit GapCause = iota + 1
	GapDeadline
	GapUnresolved
	GapSkippedFiles
	GapShardUnavailable
	GapNotIndexed
)

// String returns the cause in words.
func (c GapCause) String() string {
	names := [...]string{"none", "limit", "deadline", "unresolved", "skipped files",
		"shard unavailable", "not indexed"}
	if int(c) < len(names) {
		return names[c]
	}
	return fmt.Sprintf("cause %d", uint8(c))
}

// Gap is one reason why an answer may not be the whole truth.
type Gap struct {
	Cause   GapCause
	Count   uint64 // how many, where it can be counted
	Detail  string // names the bound, the shards, the repository
	Partial bool   // rows that were asked for are missing
}

// Trailer ends every answer.
type Trailer struct {
	Timestamp graph.Timestamp
	Token     graph.Timestamp
	Revisions []Revision
	Complete  bool // there are no gaps
	Gaps      []Gap
	Warnings  []Warning // names in the query that the graph does not have
	Cost      Cost
	Profile   []ProfiledStep // of a query that begins with PROFILE
}

// Warning says what is probably a mistake in a query that runs.
type Warning struct {
	Line, Column int // from 1; columns count characters
	Msg          string
	Hint         string // "" or what may have been meant
}

// call is one running question.
type call struct {
	env    *Env
	r      *read.Reader
	gaps   []Gap
	cancel context.CancelFunc // ends the deadline and closes the reader
	links  *link.Linker       // see linker
	uses   *uses.Finder       // see finder
	// readUses is set if the answer has the gaps of the record of uses.
	readUses bool
	// registered has the callers that callerGaps found in that record.
	registered []Relation
	// constant is set if the answer does not depend on the graph.
	constant bool
	// about is the symbol whose relations are asked for, if any.
	about *graph.Vertex
}

// begin starts a question: it gets a reader of its own and the deadline.
func (e *Env) begin(ctx context.Context) (*call, context.Context) {
	return e.beginWith(ctx, read.NewReader(e.Source, e.Snapshot, e.Limits))
}

func (e *Env) beginWith(ctx context.Context, r *read.Reader) (*call, context.Context) {
	if e.InvolvedOnly {
		r.Shown = map[string]bool{}
	}
	if ends, ok := ctx.Deadline(); ok && time.Until(ends) <= r.Limits().Deadline {
		return &call{env: e, r: r, cancel: r.Close}, ctx
	}
	ctx, cancel := context.WithTimeout(ctx, r.Limits().Deadline)
	end := func() { cancel(); r.Close() }
	return &call{env: e, r: r, cancel: end}, ctx
}

// gap adds a gap, unless it would say that nothing is missing.
func (c *call) gap(cause GapCause, count uint64, partial bool, format string, args ...any) {
	if count == 0 && !partial {
		return
	}
	c.gaps = append(c.gaps, Gap{Cause: cause, Count: count, Partial: partial,
		Detail: fmt.Sprintf(format, args...)})
}

// cut turns the error of a bound into a gap where a partial answer is allowed: any bound with
// AllowPartial, and a number of rows that the caller chose. Any other error is returned as it is.
func (c *call) cut(ctx context.Context, err error) error {
	chosen := c.env.Limits.MaxRows > 0 && errors.Is(err, read.ErrRows)
	if err == nil || !c.env.Limits.AllowPartial && !chosen {
		return err
	}
	cause := GapLimit
	switch graph.KindOf(err) {
	case graph.KindLimit:
	case graph.KindDeadline:
		cause = GapDeadline
	default:
		return err
	}
	if !slices.ContainsFunc(c.gaps, func(g Gap) bool { return g.Cause == cause && g.Partial }) {
		// Rows beyond a number that the caller chose were not asked for.
		c.gaps = append(c.gaps, Gap{Cause: cause, Detail: boundText(err), Partial: !chosen})
	}
	c.r.Drain(ctx)
	return nil
}

// boundText is the message of a bound without operation and remedy.
func boundText(err error) string {
	e, ok := err.(*graph.Error)
	switch {
	case !ok:
		return err.Error()
	case e.Msg == "" && e.Err != nil:
		return e.Err.Error()
	}
	return e.Msg
}

// end closes the question and returns its trailer. Gaps of skipped files are those of one
// repository, or, if it is empty, of all.
func (c *call) end(repo string) *Trailer {
	c.cancel()
	snap := c.env.Snapshot
	t := &Trailer{Timestamp: snap.Timestamp, Token: snap.Token, Revisions: c.involved(repo),
		Cost: c.r.Cost()}
	for i := range snap.Revisions {
		rev := &snap.Revisions[i]
		if (repo == "" || rev.Name == repo) && c.affectedBy(rev) {
			c.gap(GapSkippedFiles, rev.Skipped+rev.Partial, false,
				"%s: %d files skipped, %d partially parsed", rev.Name, rev.Skipped, rev.Partial)
		}
	}
	if snap.Unavailable != nil {
		if shards := snap.Unavailable(); len(shards) > 0 {
			c.gap(GapShardUnavailable, uint64(len(shards)), true, "%s", strings.Join(shards, ", "))
		}
	}
	t.Gaps = append(c.linkGaps(), c.gaps...)
	t.Complete = len(t.Gaps) == 0
	return t
}

// repoFilter returns the id of a repository; the empty name stands for any.
func (e *Env) repoFilter(op, name string) (graph.RepoID, error) {
	if name == "" {
		return 0, nil
	}
	if id, ok := e.Snapshot.RepoID(name); ok {
		return id, nil
	}
	names := make([]string, 0, len(e.Snapshot.Revisions))
	for i := range e.Snapshot.Revisions {
		names = append(names, e.Snapshot.Revisions[i].Name)
	}
	err := graph.Errorf(op, graph.KindNotFound, "there is no repository %q", name)
	if len(names) == 0 {
		return 0, err.WithRemedy("nothing is ingested yet")
	}
	const most = 10
	if len(names) > most {
		names = append(names[:most:most], "...")
	}
	return 0, err.WithRemedy("there are: %s", strings.Join(names, ", "))
}
