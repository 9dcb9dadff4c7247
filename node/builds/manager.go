package builds

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/query"
)

const (
	adoptEvery  = 3 * time.Second
	readTimeout = 2 * time.Second // for the catalog
)

// Cluster is what a Manager uses of its node.
type Cluster interface {
	// Leads reports whether this node leads the meta group.
	Leads() bool
	// Catalog returns the declared indexes, from a strong read or a snapshot read.
	Catalog(ctx context.Context, strong bool) (graph.Catalog, error)
	// RunJob calls work with the means to read and commit.
	RunJob(ctx context.Context, work func(context.Context, query.Committer) error) error
	// ListBuilds returns the List of every live node, by id; nil for one that does not answer.
	ListBuilds(ctx context.Context) map[string]*peerv1.ListBuildsResponse
}

// Manager runs the jobs of one node.
type Manager struct {
	cluster Cluster
	logger  *slog.Logger
	ctx     context.Context // of all jobs
	stop    context.CancelFunc
	running sync.WaitGroup

	mu       sync.Mutex // also guards the jobs' fields
	jobs     map[jobKey]*job
	rejected map[string]time.Time // constraints that found duplicates with nobody waiting
}

// indexID distinguishes an index from earlier ones of the same name.
type indexID struct {
	name    string
	creator graph.TxnID
}

type jobKey struct {
	indexID
	drop bool
}

func keyOf(d *graph.IndexDef) jobKey {
	return jobKey{indexID{d.Name, d.Creator}, d.State != graph.IndexPopulating}
}

// New returns a manager. Its jobs end when Run does.
func New(c Cluster, logger *slog.Logger) *Manager {
	ctx, stop := context.WithCancel(context.Background())
	return &Manager{cluster: c, logger: logger, ctx: ctx, stop: stop, jobs: map[jobKey]*job{},
		rejected: map[string]time.Time{}}
}

// Run adopts abandoned builds while this node leads the meta group (B2). When ctx ends, it stops
// all jobs.
func (m *Manager) Run(ctx context.Context) {
	var seen map[jobKey]bool
	for pace.Sleep(ctx, adoptEvery) == nil {
		seen = m.adopt(ctx, seen)
	}
	m.mu.Lock()
	m.stop()
	m.mu.Unlock()
	m.running.Wait()
}

// adopt starts the jobs that were also missing in the previous round, and returns all that are
// missing. The delay lets a client resend its statement first, and so receive the outcome.
func (m *Manager) adopt(ctx context.Context, seen map[jobKey]bool) map[jobKey]bool {
	if !m.cluster.Leads() {
		return nil
	}
	catalog, err := m.catalog(ctx, false)
	if err != nil || len(abandoned(catalog, nil)) == 0 {
		return nil
	}
	missing := map[jobKey]bool{}
	for _, d := range abandoned(catalog, m.cluster.ListBuilds(ctx)) {
		if missing[keyOf(&d)] = true; seen[keyOf(&d)] {
			m.logger.Info("resuming an interrupted index job", "index", d.Name, "drop", keyOf(&d).drop)
			m.mu.Lock()
			m.startLocked(&d)
			m.mu.Unlock()
		}
	}
	return missing
}

func (m *Manager) catalog(ctx context.Context, strong bool) (graph.Catalog, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	return m.cluster.Catalog(ctx, strong)
}

// abandoned returns the unfinished indexes that none of the nodes works on.
func abandoned(c graph.Catalog, nodes map[string]*peerv1.ListBuildsResponse) (out graph.Catalog) {
	running := map[indexID]bool{}
	for _, node := range nodes {
		for _, b := range node.GetRunning() {
			id := indexID{name: b.GetName()}
			copy(id.creator[:], b.GetCreator())
			running[id] = true
		}
	}
	for i := range c {
		if c[i].State != graph.IndexOnline && !running[keyOf(&c[i]).indexID] {
			out = append(out, c[i])
		}
	}
	return out
}

// startLocked returns the job for an index, which it starts if needed; nil after Run has ended.
func (m *Manager) startLocked(d *graph.IndexDef) *job {
	key := keyOf(d)
	if m.ctx.Err() != nil {
		return nil
	}
	if m.jobs[key] == nil {
		j := &job{m: m, key: key, index: *d, progressed: time.Now(), outcome: newOutcome()}
		m.jobs[key] = j
		delete(m.rejected, d.Name)
		m.running.Go(func() { j.run(m.ctx) })
	}
	return m.jobs[key]
}

// Await starts or joins the job that finishes an index, and waits until it ends or meets a failure
// that needs an operator. The job does not depend on ctx (B1).
func (m *Manager) Await(ctx context.Context, d *graph.IndexDef) error {
	m.mu.Lock()
	j := m.startLocked(d)
	if j == nil {
		m.mu.Unlock()
		return errStopped()
	}
	j.waiters++
	outcome := j.outcome
	m.mu.Unlock()
	select {
	case <-outcome.ready:
	case <-ctx.Done():
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	j.waiters--
	select {
	case <-outcome.ready:
		return outcome.err
	default:
	}
	kind := graph.KindCanceled
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		kind = graph.KindDeadline
	}
	return graph.Errorf("", kind, "%s has not finished yet", describe(j.message())).
		WithRemedy(continues)
}

const continues = "it continues in the background; see SHOW INDEXES and `cgctl doctor`"

func errStopped() error {
	return graph.Errorf("", graph.KindUnavailable, "this node is shutting down").WithRemedy(continues)
}
