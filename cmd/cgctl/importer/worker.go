package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/ingest/checkout"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/internal/render"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

// Worker does jobs, one at a time. That a revision gets in once, whoever else has had the job, is
// due to three things: before each revision it looks where the repository is, the import is opened
// on condition that it is still there, and it is committed only while the job is its own.
type Worker struct {
	Importer
	Jobs         JobClient
	Repositories RepositoryClient
	Cache        *checkout.Cache
	ID           string
	Host         string

	listed time.Time // when removeOrphans last asked for the sources
}

const lookAgain = time.Second // while something is in the way

// Run does jobs until ctx ends, or there was none for so long; zero waits for ever.
func (w *Worker) Run(ctx context.Context, idle time.Duration) error {
	for since := time.Now(); ctx.Err() == nil && (idle == 0 || time.Since(since) < idle); {
		resp, err := w.Jobs.LeaseJob(ctx, &adminv1.LeaseJobRequest{Worker: w.ID, Host: w.Host})
		switch {
		case ctx.Err() != nil:
		case err != nil:
			if !graph.IsKind(err, graph.KindUnavailable) {
				return err
			}
			_ = pace.Sleep(ctx, lookAgain)
		case resp.GetJob() != nil:
			w.do(ctx, resp.GetJob())
			since = time.Now()
			fallthrough
		default:
			w.removeOrphans(ctx)
		}
	}
	return nil
}

// do does a job and says what came of it.
func (w *Worker) do(ctx context.Context, job *adminv1.Job) {
	w.log(job, "attempt %d, from %s", job.GetAttempt(),
		safetext.RedactURL(job.GetSource().GetUrl()))
	h := hold(ctx, w.Jobs, job)
	note, err := w.takeIn(h)
	lost := context.Cause(h.ctx)
	h.release()
	end := &adminv1.EndJobRequest{Id: job.GetId(), Attempt: job.GetAttempt(),
		State: adminv1.JobState_JOB_STATE_DONE, Note: plainText(note)}
	switch {
	case ctx.Err() != nil: // this worker is to stop
		end.State, end.Note = adminv1.JobState_JOB_STATE_QUEUED, ""
	case lost != nil:
		w.log(job, "abandoned: %v", lost)
		return
	case err != nil:
		end.State, end.Note = adminv1.JobState_JOB_STATE_FAILED, plainText(err.Error())
		end.ErrorKind = graph.KindOf(err).String()
	}
	w.log(job, "%s: %s", render.JobState(end.GetState()), end.GetNote())
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), renewWithin)
	defer cancel()
	if err := w.Jobs.EndJob(ctx, end); err != nil { // its lease ends; who gets it finds it done
		w.log(job, "cannot report the result to the cluster: %v", err)
	}
}

func (w *Worker) log(job *adminv1.Job, format string, args ...any) {
	w.Logf("job %d, %s: %s", job.GetId(), job.GetSource().GetRepo(),
		fmt.Sprintf(format, args...))
}

// plainText makes one line of bounded length of what git or a server has said.
func plainText(s string) string {
	const most = 1000
	s = strings.ToValidUTF8(strings.Join(strings.FieldsFunc(s, func(r rune) bool {
		return r < ' ' || r == 0x7f
	}), " "), "?")
	if len(s) > most {
		s = strings.ToValidUTF8(s[:most], "") + "…"
	}
	return s
}

// takeIn brings the revisions of a job in and returns what there is to say.
func (w *Worker) takeIn(h *held) (string, error) {
	src := h.job.GetSource()
	clone, err := w.Cache.Clone(src.GetRepo(), checkout.Source{URL: src.GetUrl(),
		Credentials: src.GetCredentialsFile()})
	if err != nil {
		return "", err
	}
	name := cmp.Or(h.job.GetRevision(), src.GetRef())
	h.show("fetch", 0, 0)
	if err := clone.Fetch(h.ctx, name, func(done, total uint64) {
		h.show("fetch", done, total)
	}); err != nil {
		return "", err
	}
	target, err := clone.Resolve(h.ctx, name)
	if err != nil {
		return "", err
	}
	line, err := clone.Line(h.ctx, target, int(max(1, h.job.GetHistory())))
	if err != nil {
		return "", err
	}
	return w.follow(h, clone, line)
}

// follow brings in what of a line of commits is not in yet.
func (w *Worker) follow(h *held, clone *checkout.Clone, line []string) (string, error) {
	for done, failed := 0, 0; ; {
		left, err := w.next(h, clone, line)
		switch {
		case err == nil && left == 0:
			if done > 0 {
				w.audit(h, clone)
			}
			return summary(h.job, done, line[len(line)-1]), nil
		case err == nil:
			done, failed = done+1, 0
			continue
		case graph.ReasonOf(err) == graph.ReasonChanged: // somebody was faster
			continue
		case graph.ReasonOf(err) == graph.ReasonLocked: // perhaps by a worker that died
			h.show("wait for another import", 0, 0)
		case failed == mostFailures || !passes(err):
			return "", err
		default:
			failed++
		}
		_ = pace.Sleep(h.ctx, lookAgain)
	}
}

// mostFailures is how often the cluster may fail to take one revision in before the job does.
const mostFailures = 5

// passes tells whether the cluster may take the same revision in later, or has even done so.
func passes(err error) bool {
	passing := []graph.ErrorKind{graph.KindUnavailable, graph.KindNotLeader, graph.KindStaleEpoch,
		graph.KindDeadline, graph.KindUnknown}
	return slices.Contains(passing, graph.KindOf(err)) || graph.ReasonOf(err) == graph.ReasonEnded
}

// next brings in the first commit of the line that is still missing, and returns how many were.
func (w *Worker) next(h *held, clone *checkout.Clone, line []string) (int, error) {
	stored, err := w.stored(h.ctx, h.job.GetSource().GetRepo())
	if err != nil {
		return 0, err
	}
	if err := h.begin(stored.GetTimestamp()); err != nil {
		return 0, err
	}
	left, err := remaining(stored, h.job, line, func(commit, from string) (bool, error) {
		return clone.Descends(h.ctx, commit, from)
	})
	if graph.IsKind(err, graph.KindConflict) && clone.Shallow() {
		return 0, graph.Errorf("", graph.KindConflict, "the source is shallow, and its history does "+
			"not reach %s, the current revision", render.ShortRevision(stored.GetRevision())).
			WithRemedy("fetch more of its history, or use `cgctl repo add --replace`")
	}
	if err != nil || len(left) == 0 {
		return 0, err
	}
	h.step(left[0], len(line)-len(left)+1, len(line))
	return len(left), w.one(h, clone, left[0], stored)
}

func summary(job *adminv1.Job, done int, target string) string {
	switch {
	case done == 1:
		return "at " + render.ShortRevision(target)
	case done > 1:
		return fmt.Sprintf("%d revisions, at %s", done, render.ShortRevision(target))
	case job.GetHistory() > 1 && !job.GetRewind():
		return render.ShortRevision(target) +
			" is current already; use --rewind to ingest earlier commits"
	}
	return render.ShortRevision(target) + " is current already"
}

// stored returns the repository as the cluster has it, an empty one if it has none.
func (w *Worker) stored(ctx context.Context, name string) (*adminv1.Repository, error) {
	r, err := FindRepository(ctx, w.Repositories, name)
	if graph.IsKind(err, graph.KindNotFound) {
		return &adminv1.Repository{}, nil
	}
	return r, err
}

// remaining returns those of a line of commits, oldest first, that a job has still to bring in.
func remaining(stored *adminv1.Repository, job *adminv1.Job, line []string,
	descends func(commit, from string) (bool, error)) ([]string, error) {
	current, changed, _ := strings.Cut(stored.GetRevision(), "-")
	if current == "" || strings.HasPrefix(current, "tree.") { // nothing, or no commit
		return line, nil
	}
	at := slices.Index(line, current)
	began := job.BeganAt != nil && job.GetBeganAt() == stored.GetTimestamp() // nothing done yet
	switch {
	case began && (job.GetRewind() && len(line) > 1 ||
		at < 0 && (job.GetRewind() || job.GetReplace())):
		return line, nil
	case at >= 0 && changed != "": // a work tree with changes: back to the commit
		return line[at:], nil
	case at == len(line)-1 && began && stored.GetNeedsIngest():
		return line[at:], nil
	case at >= 0:
		return line[at+1:], nil
	}
	for i, commit := range line {
		if ok, err := descends(commit, current); ok || err != nil {
			return line[i:], err
		}
	}
	return nil, graph.Errorf("", graph.KindConflict, "%s does not descend from %s, the current "+
		"revision of repository %s", render.ShortRevision(line[len(line)-1]),
		render.ShortRevision(current), stored.GetName()).
		WithRemedy("use `cgctl repo sync %s --rewind` to ingest it anyway", stored.GetName())
}

// one brings one commit in, if the repository is still as it was found.
func (w *Worker) one(h *held, clone *checkout.Clone, commit string,
	stored *adminv1.Repository) error {
	h.show("check out", 0, 0)
	if err := clone.CheckOut(h.ctx, commit); err != nil {
		return err
	}
	project, err := ingest.Discover(h.ctx, clone.Dir(), ingest.DiscoverOptions{GitEnv: clone.Env()})
	if err != nil {
		return err
	}
	defer project.Close()
	state := w.OpenState(clone.StateDir(), project.Root)
	defer state.Close()
	expect := graph.Timestamp(stored.GetTimestamp())
	began := time.Now()
	done, err := w.Ingest(h.ctx, project, Request{
		Open: codegraph.OpenOptions{Repo: h.job.GetSource().GetRepo(), Revision: commit,
			Replace: h.job.GetReplace(), MakeCurrent: true, // remaining has seen to the order
			Expect: &expect, PinLast: h.job.GetHistory(), Index: codegraph.IndexDefault,
			Holder: fmt.Sprintf("job %d on %s", h.job.GetId(), w.ID)},
		State:    state,
		Progress: func(p ingest.Progress) { h.show(p.Phase, uint64(p.Files), uint64(p.Total)) },
		ready: func(context.Context) error {
			h.show("commit", 0, 0)
			return h.renew()
		}})
	if err != nil {
		return err
	}
	w.log(h.job, "%s: %d files, %d lines in %.1f s", render.ShortRevision(commit),
		done.Stats.GetFiles(), done.Stats.GetLines(), time.Since(began).Seconds())
	return nil
}

// audit compares random files of the revision that was just taken in with the graph. What it finds
// is a metric and a line of the log; the revision is in whatever it finds.
func (w *Worker) audit(h *held, clone *checkout.Clone) {
	h.show("audit", 0, 0)
	found, err := w.audited(h, clone)
	switch {
	case err != nil:
		w.log(h.job, "not audited: %v", err)
	case len(found.Drifted) > 0:
		w.log(h.job, "the graph has drifted from %d of %d files, %s among them", len(found.Drifted),
			found.Files, found.Drifted[0].Path)
	default:
		w.log(h.job, "%d files audited", found.Files)
	}
}

func (w *Worker) audited(h *held, clone *checkout.Clone) (*AuditResult, error) {
	project, err := ingest.Discover(h.ctx, clone.Dir(), ingest.DiscoverOptions{GitEnv: clone.Env()})
	if err != nil {
		return nil, err
	}
	defer project.Close()
	state := w.OpenState(clone.StateDir(), project.Root)
	defer state.Close()
	return Audit(h.ctx, w.Repositories, project, AuditRequest{Repo: h.job.GetSource().GetRepo(),
		Files: AuditFiles, Seed: h.job.GetId(), state: state})
}
