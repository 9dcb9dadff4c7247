package builds

import (
	"context"
	"errors"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/query"
)

const (
	firstPause = 100 * time.Millisecond // between attempts; it doubles
	maxPause   = 5 * time.Second
	// stallLimit is how long an attempt may go without progress before it starts over.
	stallLimit = 10 * time.Minute
	// looping is the number of failures at one point after which starting over is no progress.
	looping = 3
)

// job builds or drops one index.
type job struct {
	m     *Manager
	key   jobKey
	index graph.IndexDef

	// Only the job's goroutine uses these.
	duplicates error // why a constraint is being removed again
	furthest   int   // the most commits of any attempt
	failures   int   // since furthest last rose

	// Guarded by m.mu.
	progressed time.Time
	failure    error
	waiters    int
	outcome    *outcome
}

// outcome is what the statements that are waiting will return.
type outcome struct {
	ready chan struct{}
	err   error
}

func newOutcome() *outcome { return &outcome{ready: make(chan struct{})} }

func (j *job) announceLocked(err error) {
	j.outcome.err = err
	close(j.outcome.ready)
	j.outcome = newOutcome()
}

func (j *job) run(ctx context.Context) {
	for pause := firstPause; ; pause = min(2*pause, maxPause) {
		err := j.m.cluster.RunJob(ctx, j.attempt)
		if err == nil {
			j.finish(j.duplicates)
			return
		}
		if errors.Is(err, query.ErrIndexDropped) {
			j.finish(err)
			return
		}
		if ctx.Err() == nil {
			j.fail(err)
		}
		if pace.Sleep(ctx, pause) != nil {
			j.finish(errStopped())
			return
		}
	}
}

func (j *job) attempt(ctx context.Context, to query.Committer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	t := &tracker{Committer: to, job: j, stalled: time.AfterFunc(stallLimit, cancel)}
	defer t.stalled.Stop()
	if !j.key.drop && j.duplicates == nil {
		err := query.BuildIndex(ctx, &j.index, t)
		if graph.ReasonOf(err) != graph.ReasonConstraint {
			return err
		}
		j.duplicates = err
	}
	return query.RemoveIndex(ctx, &j.index, t)
}

// fail records a failed attempt. Statements keep waiting through an election or a restart, but not
// for a full disk, for example.
func (j *job) fail(err error) {
	if j.failures++; j.failures == looping {
		j.m.logger.Warn("an index job keeps failing", "index", j.index.Name, "err", err)
	}
	j.m.mu.Lock()
	defer j.m.mu.Unlock()
	j.failure = err
	switch graph.KindOf(err) {
	case graph.KindUnavailable, graph.KindDeadline, graph.KindCanceled, graph.KindNotLeader,
		graph.KindStaleEpoch, graph.KindUnknown, graph.KindConflict:
	default:
		j.announceLocked(graph.Errorf("", graph.KindOf(err), "%s is stuck: %w", describe(j.message()),
			err).WithReason(graph.ReasonOf(err)).WithRemedy(continues))
	}
}

func (j *job) finish(err error) {
	m := j.m
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.jobs, j.key)
	j.announceLocked(err)
	switch {
	case j.waiters > 0:
	case j.duplicates != nil:
		m.forgetRejectedLocked()
		m.rejected[j.index.Name] = time.Now()
		m.logger.Warn("a constraint was not created", "constraint", j.index.Name, "err", j.duplicates)
	default:
		m.logger.Info("index job ended", "index", j.index.Name, "drop", j.key.drop, "err", err)
	}
}

// tracker records the commits of one attempt as progress.
type tracker struct {
	query.Committer
	job     *job
	stalled *time.Timer
	commits int
}

// Commit implements query.Committer.
func (t *tracker) Commit(ctx context.Context, request graph.TxnID,
	run func(*query.Env, graph.TxnID) (*graph.TxnPart, error)) error {
	if err := t.Committer.Commit(ctx, request, run); err != nil {
		return err
	}
	t.stalled.Reset(stallLimit)
	j := t.job
	if t.commits++; t.commits > j.furthest {
		j.furthest, j.failures = t.commits, 0
	}
	j.m.mu.Lock()
	defer j.m.mu.Unlock()
	if j.progressed = time.Now(); j.failures < looping {
		j.failure = nil
	}
	return nil
}
