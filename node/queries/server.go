package queries

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/statistics"
	"github.com/codegraphdb/codegraph/node/admission"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/txns"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/query/search"
)

// Cluster is what answering takes from the node.
type Cluster interface {
	// Open makes the view that a read asks for, and binds a source to it.
	Open(ctx context.Context, o *queryv1.ReadOptions) (*Reading, error)
	// Await returns when snapshot reads through every node show what a token names, with those
	// that do not in time.
	Await(ctx context.Context, token uint64) (behind []string)
	// Statistics say what the graph is like; nil: nothing is known of it.
	Statistics() *statistics.Graph
	// RequireIndexes fails unless the cluster version has declared indexes.
	RequireIndexes(ctx context.Context) error
	// Others lists the other nodes.
	Others() []string
	// Peer connects to one of them.
	Peer(node string) (peerv1.QueriesServiceClient, error)
}

// Reading is a view with what reads it.
type Reading struct {
	Source   query.Source
	Snapshot *query.Snapshot
	Index    search.Backend
	// Fork opens Source once more, for another goroutine.
	Fork func() (src query.Source, close func())
	// Indexes is set if the cluster version has declared indexes.
	Indexes bool
	// Cost returns how many shards were read, and how many of them on other nodes.
	Cost func() (shards, remote uint32)
	// Late lists the shards that the view did not wait for.
	Late  func() []*queryv1.LateShard
	Close func()
}

// Options are what a server is made of.
type Options struct {
	Cluster Cluster
	Txns    *txns.Local // commits queries that write
	Node    string      // id of this one
	Logger  *slog.Logger
	Bounds  admission.Bounds
	Memory  int64         // that all queries may hold together
	Slow    time.Duration // a query that takes longer is logged; 0 logs none

	// AwaitBuild starts or joins the job that finishes an index, and waits for it.
	AwaitBuild func(context.Context, *graph.IndexDef) error
}

// Server answers questions.
type Server struct {
	queryv1.UnimplementedQueryServiceServer
	Options
	gate     *admission.Gate
	pool     *admission.Pool
	running  *running
	plans    *query.Plans
	counters counters
}

// NewServer makes a server.
func NewServer(o Options) *Server {
	return &Server{Options: o, gate: admission.NewGate(o.Bounds), pool: admission.NewPool(o.Memory),
		running: newRunning(o.Node), plans: query.NewPlans(),
		counters: counters{gaps: map[string]uint64{}}}
}

// DefaultDeadline bounds a request that brings no deadline of its own.
const DefaultDeadline = 30 * time.Second

// sayWithin is how long before a caller's deadline a request is ended, so that its error arrives.
const sayWithin = 100 * time.Millisecond

// WithDeadline gives a request the default deadline if it has none, else one a little before its
// own.
func WithDeadline(ctx context.Context) (context.Context, context.CancelFunc) {
	if dl, ok := ctx.Deadline(); ok { // leave time to say why it was not kept
		return context.WithDeadline(ctx, dl.Add(-min(time.Until(dl)/10, sayWithin)))
	}
	return context.WithTimeout(ctx, DefaultDeadline)
}

// request is a message that asks something.
type request interface {
	proto.Message
	GetOptions() *queryv1.ReadOptions
}

// question is one request under way.
type question struct {
	*asked
	server  *Server
	env     *query.Env
	reading *Reading
}

// ask opens a question; the caller must close it, and read under the context that comes with it.
// Options are those of the request, or what a token makes of them.
func (s *Server) ask(ctx context.Context, req request, o *queryv1.ReadOptions) (
	*question, context.Context, error) {
	who, priority := auth.Who(ctx), admission.Priority(o.GetPriority())
	if err := s.gate.Enter(ctx, who, priority); err != nil {
		return nil, nil, pushBack(ctx, err)
	}
	ctx, end := context.WithCancelCause(ctx)
	q := &question{server: s, asked: &asked{who: who, req: req, began: time.Now(), end: end,
		loan: s.pool.Open(priority, end)}}
	s.running.add(q.asked)
	if err := q.open(ctx, o); err != nil {
		q.close()
		return nil, nil, err
	}
	return q, ctx, nil
}

// open makes the view of a question.
func (q *question) open(ctx context.Context, o *queryv1.ReadOptions) (err error) {
	if q.reading, err = q.server.Cluster.Open(ctx, o); err != nil {
		return err
	}
	limits := query.Limits{MaxRows: int(o.GetMaxRows()), MaxEdges: int64(o.GetMaxEdges()),
		MaxMemory: int64(o.GetMaxMemory()), AllowPartial: o.GetAllowPartial(), Lender: q.loan}
	if dl, ok := ctx.Deadline(); ok && limits.AllowPartial { // leave time to send what there is
		left := time.Until(dl)
		limits.Deadline = min(left-min(left/10, sayWithin), DefaultDeadline)
	}
	q.env = &query.Env{Source: q.reading.Source, Snapshot: q.reading.Snapshot, Limits: limits,
		Procedures: q.procedure, Plans: q.server.plans, Index: q.reading.Index, Fork: q.reading.Fork,
		Statistics: q.server.statistics(ctx), InvolvedOnly: o.GetInvolvedRevisionsOnly(),
		Indexes: q.reading.Indexes, Restricted: !auth.From(ctx).ReadsAll()}
	return nil
}

// statistics cover all repositories, so the plans of a restricted reader are made without them.
func (s *Server) statistics(ctx context.Context) *statistics.Graph {
	if !auth.From(ctx).ReadsAll() {
		return nil
	}
	return s.Cluster.Statistics()
}

// close ends a question and gives back what it held.
func (q *question) close() {
	s := q.server
	q.end(nil)
	if q.reading != nil {
		q.reading.Close()
	}
	s.logSlow(q)
	q.loan.Close()
	s.running.remove(q.asked)
	s.gate.Leave(q.who)
}

// trailer finishes a question's trailer with what only the node knows.
func (q *question) trailer(t *query.Trailer) *queryv1.Trailer {
	q.server.counters.answered(t)
	out := wire.Trailer(t)
	out.Cost.ElapsedMicros = uint64(time.Since(q.began).Microseconds())
	out.Cost.Shards, out.Cost.RemoteCalls = q.reading.Cost()
	out.Late = q.reading.Late()
	return out
}

// failed returns the error of a question: why it was ended from outside, if it was, else what the
// caller is told of err.
func failed(ctx context.Context, err error) error {
	var ended *graph.Error
	if errors.As(context.Cause(ctx), &ended) {
		return ended
	}
	return wire.Describe(err)
}

// Await implements QueryService.
func (s *Server) Await(ctx context.Context, req *queryv1.AwaitRequest) (
	*queryv1.AwaitResponse, error) {
	return &queryv1.AwaitResponse{Behind: s.Cluster.Await(ctx, req.GetToken())}, nil
}

// counters are what a server counts.
type counters struct {
	mu      sync.Mutex
	gaps    map[string]uint64
	visited int64
	slow    uint64
}

// Counts are the figures of a server.
type Counts struct {
	Gaps    map[string]uint64 // answers that name a gap, by cause
	Visited int64             // edges
	Slow    uint64            // queries that were logged
	Running int
	Waiting int
	Refused uint64
	Memory  int64 // lent to queries
	// Plans that were found, and that had to be made.
	PlansFound, PlansMade uint64
}

// Counts returns the figures.
func (s *Server) Counts() Counts {
	var c Counts
	c.Running, c.Waiting, c.Refused = s.gate.Load()
	c.Memory, _ = s.pool.Load()
	c.PlansFound, c.PlansMade = s.plans.Counts()
	s.counters.mu.Lock()
	defer s.counters.mu.Unlock()
	c.Gaps, c.Visited, c.Slow = maps.Clone(s.counters.gaps), s.counters.visited, s.counters.slow
	return c
}

// answered counts what a trailer says.
func (c *counters) answered(t *query.Trailer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range t.Gaps {
		c.gaps[t.Gaps[i].Cause.String()]++
	}
	c.visited += t.Cost.EdgesVisited
}
