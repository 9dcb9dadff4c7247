package jobs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Bounds. They are part of the state machine.
const (
	// LeaseMillis is how long a worker keeps a job without renewal.
	LeaseMillis = 10_000
	// HostMillis is how long a job with a path waits while no worker on its machine is heard of.
	HostMillis = 60_000
	// MaxLost is how often a job's lease may end: a repository that kills its workers is left alone.
	MaxLost = 3

	maxSources = 4096
	maxOpen    = 1024 // jobs that wait or run
	keptEnded  = 256
)

// Table is all that is known of jobs. A copy shares its lists with the original, and a change
// replaces them, so both stay as they are.
type Table struct {
	Last    uint64   `json:"last"`    // id that was given last
	Sources []Source `json:"sources"` // sorted by repository
	Open    []*Job   `json:"open"`    // queued or running, sorted by id
	Ended   []*Job   `json:"ended"`   // in the order in which they ended
	Heard   []Heard  `json:"heard"`   // machines with workers, the last one last
}

// Heard is when a worker on a machine last got or renewed a job.
type Heard struct {
	Host   string `json:"host"`
	Millis int64  `json:"at"`
}

func (t *Table) hear(host string, now int64) {
	old := func(h Heard) bool { return h.Host == host || h.Millis+HostMillis <= now }
	t.Heard = append(slices.DeleteFunc(slices.Clone(t.Heard), old), Heard{host, now})
}

// Job returns a job, nil if it is not known.
func (t *Table) Job(id uint64) *Job {
	for _, list := range [][]*Job{t.Open, t.Ended} {
		for _, j := range list {
			if j.ID == id {
				return j
			}
		}
	}
	return nil
}

// Source returns where a repository comes from.
func (t *Table) Source(repo string) (Source, bool) {
	i, ok := t.source(repo)
	if !ok {
		return Source{}, false
	}
	return t.Sources[i], true
}

func (t *Table) source(repo string) (int, bool) {
	return slices.BinarySearchFunc(t.Sources, repo, func(s Source, repo string) int {
		return cmp.Compare(s.Repo, repo)
	})
}

// Next returns the job that a worker on a machine gets next, nil if there is none (J2).
func (t *Table) Next(host string) *Job {
	busy := map[string]bool{}
	for _, j := range t.Open {
		busy[j.Source.Repo] = busy[j.Source.Repo] || j.State == Running
	}
	for _, j := range t.Open {
		if j.State == Queued && !busy[j.Source.Repo] && (j.Source.Host == "" || j.Source.Host == host) {
			return j
		}
		busy[j.Source.Repo] = true // those behind it wait
	}
	return nil
}

// Has tells whether a worker that asks would get a job.
func (t *Table) Has(w Worker) bool {
	return t.Next(w.Host) != nil || slices.ContainsFunc(t.Open, func(j *Job) bool {
		return j.State == Running && j.Worker == w
	})
}

// Apply changes the table and returns the job that the change is about, nil if there is none. On an
// error nothing has changed.
func (t *Table) Apply(c *Change, nowMillis int64) (*Job, error) {
	switch {
	case c.Add != nil:
		return t.add(c.Add, nowMillis)
	case c.Lease != nil:
		return t.lease(*c.Lease, nowMillis), nil
	case c.Renew != nil:
		return t.renew(c.Renew, nowMillis)
	case c.End != nil:
		return t.end(c.End, nowMillis)
	case c.Cancel != nil:
		return t.cancel(c.Cancel, nowMillis)
	}
	return nil, t.forget(c.Forget, nowMillis)
}

func (t *Table) add(a *Add, now int64) (*Job, error) {
	for _, j := range slices.Concat(t.Open, t.Ended) {
		if j.Request == a.Request {
			return j, nil
		}
	}
	next := *t
	if a.Source != nil {
		if err := next.setSource(*a.Source, a.Replace); err != nil {
			return nil, err
		}
	}
	source, ok := next.Source(a.Repo)
	if !ok {
		return nil, notFound("repository %q has no registered source", a.Repo).
			WithRemedy("register one with `cgctl repo add URL --name %s`", a.Repo)
	}
	for _, j := range t.Open {
		if j.State == Queued && j.Source == source && j.Order == a.Order {
			*t = next
			return j, nil
		}
	}
	if len(t.Open) >= maxOpen {
		return nil, graph.Errorf(op, graph.KindLimit, "%d jobs are queued or running (limit %d)",
			len(t.Open),
			maxOpen).WithRemedy("wait for jobs to finish, or cancel some")
	}
	next.Last++
	j := &Job{ID: next.Last, Request: a.Request, Source: source, Order: a.Order, State: Queued,
		QueuedMillis: now, RenewedMillis: now}
	next.Open = append(slices.Clone(t.Open), j)
	*t = next
	return j, nil
}

func (t *Table) setSource(s Source, replace bool) error {
	i, found := t.source(s.Repo)
	switch {
	case found && !replace && (t.Sources[i].URL != s.URL || t.Sources[i].Host != s.Host):
		return conflict("repository %q already has the source %s", s.Repo, t.Sources[i].where()).
			WithRemedy("choose another --name, or use --replace to change the source")
	case !found && len(t.Sources) >= maxSources:
		return graph.Errorf(op, graph.KindLimit, "%d sources are known (limit %d)", len(t.Sources),
			maxSources).WithRemedy("delete repositories that are not needed")
	}
	t.Sources = slices.Clone(t.Sources)
	if found {
		t.Sources[i] = s
		return nil
	}
	t.Sources = slices.Insert(t.Sources, i, s)
	return nil
}

func (s *Source) where() string {
	if s.Host != "" {
		return s.Host + ":" + s.URL
	}
	return s.URL
}

// lease gives a worker its next job; one that asks again has lost the answer and gets it again.
func (t *Table) lease(w Worker, now int64) *Job {
	for _, j := range t.Open {
		if j.State == Running && j.Worker == w {
			same := *j
			same.RenewedMillis = now
			return t.set(&same)
		}
	}
	next := t.Next(w.Host)
	if next == nil {
		return nil
	}
	t.hear(w.Host, now)
	j := *next
	j.State, j.Worker, j.RenewedMillis, j.Progress = Running, w, now, Progress{}
	j.Attempt++
	if j.StartedMillis == 0 {
		j.StartedMillis = now
	}
	return t.set(&j)
}

// held returns a job if the attempt is the one that runs (J3).
func (t *Table) held(id uint64, attempt uint32) (*Job, error) {
	j := t.Job(id)
	switch {
	case j == nil:
		return nil, notFound("there is no job %d", id)
	case j.State == Cancelled:
		return nil, conflict("job %d was cancelled: %s", id, j.Note)
	case j.State != Running || j.Attempt != attempt:
		return nil, conflict("job %d is %s at attempt %d; attempt %d does not have it", id, j.State,
			j.Attempt, attempt)
	}
	return j, nil
}

func (t *Table) renew(r *Renew, now int64) (*Job, error) {
	held, err := t.held(r.ID, r.Attempt)
	if err != nil {
		return nil, err
	}
	t.hear(held.Worker.Host, now)
	j := *held
	j.RenewedMillis, j.Progress = now, r.Progress
	if j.BeganAt == nil {
		j.BeganAt = r.BeganAt
	}
	return t.set(&j), nil
}

func (t *Table) end(e *End, now int64) (*Job, error) {
	if j := t.Job(e.ID); j != nil && j.Attempt == e.Attempt && j.State == e.State {
		return j, nil
	}
	held, err := t.held(e.ID, e.Attempt)
	if err != nil {
		return nil, err
	}
	if e.State == Queued {
		return t.again(held, now), nil
	}
	return t.finish(held, e.State, e.Outcome, now), nil
}

func (t *Table) cancel(c *Cancel, now int64) (*Job, error) {
	j := t.Job(c.ID)
	switch {
	case j == nil:
		return nil, notFound("there is no job %d", c.ID).WithRemedy("`cgctl job list` lists them")
	case j.State == Cancelled:
		return j, nil
	case j.State.Ended():
		return nil, conflict("job %d has already finished: it is %s", c.ID, j.State)
	}
	return t.finish(j, Cancelled, Outcome{c.Reason, graph.KindCanceled}, now), nil
}

func (t *Table) forget(repo string, now int64) error {
	i, found := t.source(repo)
	if !found {
		return notFound("repository %q has no registered source", repo)
	}
	t.Sources = slices.Delete(slices.Clone(t.Sources), i, i+1)
	for _, j := range t.Open {
		if j.Source.Repo == repo {
			t.finish(j, Cancelled, Outcome{"the repository was deleted", graph.KindCanceled}, now)
		}
	}
	return nil
}

// set replaces an open job by a changed copy.
func (t *Table) set(j *Job) *Job {
	t.Open = slices.Clone(t.Open)
	t.Open[t.open(j.ID)] = j
	return j
}

func (t *Table) open(id uint64) int {
	return slices.IndexFunc(t.Open, func(j *Job) bool { return j.ID == id })
}

// again queues a job that was leased; it keeps its place.
func (t *Table) again(held *Job, now int64) *Job {
	j := *held
	j.State, j.RenewedMillis, j.Progress = Queued, now, Progress{}
	return t.set(&j)
}

func (t *Table) finish(open *Job, as State, o Outcome, now int64) *Job {
	j := *open
	j.State, j.Outcome, j.EndedMillis = as, o, now
	i := t.open(j.ID)
	t.Open = slices.Delete(slices.Clone(t.Open), i, i+1)
	t.Ended = append(slices.Clone(t.Ended[max(0, len(t.Ended)+1-keptEnded):]), &j)
	return &j
}

// Check verifies what the rest of the package takes for granted.
func (t *Table) Check() error {
	if slices.Contains(t.Open, nil) || slices.Contains(t.Ended, nil) {
		return fmt.Errorf("a list of jobs has a hole")
	}
	sorted := slices.IsSortedFunc(t.Open, func(a, b *Job) int { return cmp.Compare(a.ID, b.ID) }) &&
		slices.IsSortedFunc(t.Sources, func(a, b Source) int { return strings.Compare(a.Repo, b.Repo) })
	for _, j := range slices.Concat(t.Open, t.Ended) {
		sorted = sorted && j.ID <= t.Last
	}
	if !sorted {
		return fmt.Errorf("jobs or their sources are out of order")
	}
	return nil
}
