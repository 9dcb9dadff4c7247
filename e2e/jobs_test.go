package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// jobWithin bounds a job that is taken over twice.
const jobWithin = 5 * time.Minute

// commit makes a git repository of a tree, with a commit for each revision, and returns them.
func (tr *tree) commit(t *testing.T, revisions int) []string {
	t.Helper()
	var out []string
	git := func(args ...string) string {
		cmd := exec.Command("git", args...)
		cmd.Dir = filepath.Join(tr.dir, tr.repo)
		cmd.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL=/dev/null", "GIT_AUTHOR_NAME=t",
			"GIT_AUTHOR_EMAIL=t", "GIT_COMMITTER_NAME=t", "GIT_COMMITTER_EMAIL=t")
		text, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("git %q: %v: %s", args, err, text)
		}
		return strings.TrimSpace(string(text))
	}
	for rev := range revisions {
		if err := tr.write(rev); err != nil {
			t.Fatal(err)
		}
		if rev == 0 {
			git("init", "-q", "-b", "main")
		}
		git("add", "-A")
		git("commit", "-q", "-m", strconv.Itoa(rev))
		out = append(out, git("rev-parse", "HEAD"))
	}
	return out
}

// addRepo queues a job with cgctl and returns its number.
func (r *rig) addRepo(tr *tree, args ...string) uint64 {
	r.t.Helper()
	p := r.cgctl(r.t.Context(), append([]string{"repo", "add", filepath.Join(tr.dir, tr.repo),
		"--name", tr.repo, "-o", "json"}, args...)...)
	var job struct {
		ID uint64 `json:"id,string"`
	}
	if p.wait() != 0 || json.Unmarshal(p.out.Bytes(), &job) != nil {
		r.t.Fatal(p)
	}
	return job.ID
}

// job returns a job as the cluster has it now; a node that is gone is asked for by the client.
func (r *rig) job(c *codegraph.Client, id uint64) *adminv1.Job {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), readWithin)
	defer cancel()
	op, err := c.Operation(ctx, fmt.Sprintf("operations/job-%d", id))
	job := &adminv1.Job{}
	if err != nil || op.GetMetadata().UnmarshalTo(job) != nil {
		r.t.Fatal(op, err)
	}
	return job
}

// revisions returns how many revisions a repository has had.
func (r *rig) revisions(c *codegraph.Client, repo string) int {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), readWithin)
	defer cancel()
	resp, err := c.Repositories(ctx, "")
	if err != nil {
		r.t.Fatal(err)
	}
	for _, found := range resp.GetRepositories() {
		if found.GetName() == repo {
			return int(found.GetRevisions())
		}
	}
	return 0
}

// workerPID returns the process that has a job.
func (r *rig) workerPID(job *adminv1.Job) int {
	r.t.Helper()
	fields := strings.Fields(job.GetWorker()) // "host pid 123 abc"
	if len(fields) == 4 {
		if pid, err := strconv.Atoi(fields[2]); err == nil && pid > 1 {
			return pid
		}
	}
	r.t.Fatalf("job %d is with %q", job.GetId(), job.GetWorker())
	return 0
}

// nodeOf returns the node that started a worker.
func (r *rig) nodeOf(worker int) int {
	r.t.Helper()
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", worker))
	if err != nil {
		r.t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(stat), ") ") // state, parent
	for i := range r.Size() {
		if strings.Fields(rest)[1] == strconv.Itoa(r.PID(i)) {
			return i
		}
	}
	r.t.Fatalf("process %d is no node's worker", worker)
	return 0
}

// TestJobs: two repositories are taken in side by side; the job of one is taken over from a worker
// that is killed and from a node that is, and each of its revisions is in once, in order.
func TestJobs(t *testing.T) {
	t.Parallel()
	// what is read at the end is there because of its pins
	r := newRig(t, 3, "CODEGRAPH_RETENTION=1s")
	c := r.client()
	running := adminv1.JobState_JOB_STATE_RUNNING
	const revisions = 24
	long := &tree{dir: t.TempDir(), repo: "job-long", base: 4, bulk: 3}
	short := &tree{dir: t.TempDir(), repo: "job-short", base: 4, bulk: 3}
	commits := long.commit(t, revisions)
	unpinned := short.commit(t, 3)

	// While somebody else has the lock of the one, its worker waits, and another does the other.
	lock, err := c.OpenImport(t.Context(), codegraph.OpenOptions{Repo: long.repo, Revision: "lock"})
	if err != nil {
		t.Fatal(err)
	}
	first := r.addRepo(long, "--history", strconv.Itoa(revisions))
	wait(t, jobWithin, "a job that waits for a lock", func() bool {
		return strings.HasPrefix(r.job(c, first).GetProgress().GetPhase(), "wait")
	})
	second := r.addRepo(short, "--ref", "main~2")
	wait(t, jobWithin, "the end of the other job", func() bool {
		return r.job(c, second).GetEndedMillis() != 0
	})
	if a, b := r.job(c, first), r.job(c, second); a.GetState() != running ||
		b.GetState() != adminv1.JobState_JOB_STATE_DONE || r.revisions(c, short.repo) != 1 {
		t.Fatalf("side by side: %v and %v", a, b)
	}
	lock.Abort("not needed")

	// A worker dies in the middle, and so does the node of the next one.
	wait(t, jobWithin, "some revisions", func() bool { return r.revisions(c, long.repo) >= 3 })
	worker := r.workerPID(r.job(c, first))
	if err := syscall.Kill(worker, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	had := r.revisions(c, long.repo)
	wait(t, jobWithin, "more revisions by another worker", func() bool {
		return r.revisions(c, long.repo) >= had+3
	})
	job := r.job(c, first)
	if job.GetState() != running || job.GetAttempt() != 2 {
		t.Fatalf("taken over once: %v", job)
	}
	worker = r.workerPID(job)
	r.kill(r.nodeOf(worker))
	wait(t, jobWithin, "the end of a worker without a node", func() bool {
		return errors.Is(syscall.Kill(worker, 0), syscall.ESRCH)
	})
	wait(t, jobWithin, "the end of the job", func() bool {
		return r.job(c, first).GetEndedMillis() != 0
	})
	job = r.job(c, first)
	if job.GetState() != adminv1.JobState_JOB_STATE_DONE || job.GetAttempt() != 3 {
		t.Errorf("taken over twice: %v", job)
	}
	if n := r.revisions(c, long.repo); n != revisions {
		t.Errorf("%d revisions were taken in, want %d, each once", n, revisions)
	}
	for _, ref := range []string{"main~1", "main"} {
		if p := r.cgctl(t.Context(), "repo", "sync", short.repo, ref, "--wait"); p.wait() != 0 {
			t.Error(p)
		}
	}
	wait(t, jobWithin, "the end of a revision without a pin", func() bool {
		_, err := c.SearchSymbols(t.Context(), &queryv1.SearchSymbolsRequest{Text: markPrefix,
			Repo: short.repo, Options: asOf(short, unpinned[1])})
		return graph.ReasonOf(err) == graph.ReasonTooOld
	})
	r.checkHistory(c, long, commits)
	r.checkHistory(c, short, unpinned[:1]) // the pins of the other repository keep it
}

func asOf(tr *tree, commit string) *queryv1.ReadOptions {
	o := readOptions(false)
	o.AsOfRepo, o.AsOfCommit = tr.repo, commit
	return o
}

// checkHistory reads the marks of each commit: they say which revision it is, and all of it.
func (r *rig) checkHistory(c *codegraph.Client, tr *tree, commits []string) {
	r.t.Helper()
	for rev, commit := range commits {
		names, _, err := search(r.t.Context(), c, tr.repo, markPrefix, asOf(tr, commit))
		if err != nil || len(names) != tr.packages(rev) {
			r.t.Errorf("as of revision %d: %d marks, want %d: %v", rev, len(names),
				tr.packages(rev), err)
		}
		for _, name := range names {
			if got, _, ok := parseMark(name); !ok || got != rev {
				r.t.Errorf("as of revision %d there is %s", rev, name)
			}
		}
	}
}

// TestJobCancelled: a job that is cancelled commits nothing more, and its worker goes on. What
// comes after it finds the repository as it is.
func TestJobCancelled(t *testing.T) {
	t.Parallel()
	r := newRig(t, 1)
	c := r.client()
	tr := &tree{dir: t.TempDir(), repo: "job-cancelled", base: 2, bulk: 1}
	commits := tr.commit(t, 2)
	lock, err := c.OpenImport(t.Context(), codegraph.OpenOptions{Repo: tr.repo, Revision: "lock"})
	if err != nil {
		t.Fatal(err)
	}
	first := r.addRepo(tr)
	wait(t, jobWithin, "a job that waits for a lock", func() bool {
		return strings.HasPrefix(r.job(c, first).GetProgress().GetPhase(), "wait")
	})
	// A worker that is told to stop gives its job back.
	if err := syscall.Kill(r.workerPID(r.job(c, first)), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	wait(t, jobWithin, "the job with another worker", func() bool {
		j := r.job(c, first)
		return j.GetAttempt() == 2 && strings.HasPrefix(j.GetProgress().GetPhase(), "wait")
	})
	if log, err := os.ReadFile(r.LogFile(0)); err != nil ||
		!strings.Contains(string(log), tr.repo+": queued") {
		t.Errorf("the worker's log does not say so: %v", err)
	}
	if p := r.cgctl(t.Context(), "job", "cancel", fmt.Sprint(first)); p.wait() != 0 {
		t.Fatal(p)
	}
	if p := r.cgctl(t.Context(), "job", "show", fmt.Sprint(first), "--wait"); p.wait() != 130 {
		t.Errorf("a cancelled job: %v", p)
	}
	second := r.addRepo(tr, "--ref", "main") // one node, one worker: it comes after the first
	wait(t, jobWithin, "the next job with the worker", func() bool {
		return strings.HasPrefix(r.job(c, second).GetProgress().GetPhase(), "wait")
	})
	lock.Abort("not needed")
	if p := r.cgctl(t.Context(), "job", "show", fmt.Sprint(second), "--wait"); p.wait() != 0 {
		t.Fatal(p)
	}
	if a, b := r.job(c, first), r.job(c, second); a.GetWorker() != b.GetWorker() ||
		r.revisions(c, tr.repo) != 1 {
		t.Errorf("%d revisions of %v and %v", r.revisions(c, tr.repo), a, b)
	}
	// Back is refused, unless somebody wants it; where the cluster is already, nothing happens.
	for _, step := range []struct {
		args      []string
		code      int
		revisions int
	}{
		{[]string{commits[0]}, 7, 1},
		{[]string{commits[0], "--rewind"}, 0, 2},
		{[]string{"main"}, 0, 3},
		{[]string{"main"}, 0, 3},
		{[]string{"nothing"}, 4, 3},
	} {
		args := append([]string{"repo", "sync", tr.repo, "--wait"}, step.args...)
		if p := r.cgctl(t.Context(), args...); p.wait() != step.code {
			t.Errorf("want exit code %d: %v", step.code, p)
		}
		if n := r.revisions(c, tr.repo); n != step.revisions {
			t.Errorf("%d revisions after %q, want %d", n, args, step.revisions)
		}
	}
	// What a worker has taken in is what `cgctl ingest` would.
	p := r.cgctl(t.Context(), "ingest", filepath.Join(tr.dir, tr.repo), "--name", tr.repo,
		"-o", "json")
	if p.wait() != 0 || !strings.Contains(p.out.String(), `"rows_written": 0,`) {
		t.Errorf("the same commit again: %v", p)
	}
	if p := r.cgctl(t.Context(), "repo", "delete", tr.repo); p.wait() != 0 {
		t.Error(p)
	}
	if p := r.cgctl(t.Context(), "repo", "sync", tr.repo); p.wait() != 4 {
		t.Errorf("a repository that was deleted: %v", p)
	}
}
