package rollout

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/google/uuid"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// The job table is the only part of the meta state that every release lets a client write (RO3).
// The lock is the lease of a job, and the record is the ref of a source. Both name a host that does
// not exist, so no worker takes their jobs.
const (
	lockName   = "(upgrade)"
	recordName = "(upgrade record)"

	maxText    = 1024 // of a text in the job table
	renewEvery = 2 * time.Second
	lockWait   = 15 * time.Second // longer than the lease of a killed process
)

// JobStore is a Store in a cluster's job table.
type JobStore struct{ Client *codegraph.Client }

// Load implements Store.
func (s JobStore) Load(ctx context.Context) (*Record, error) {
	resp, err := call(ctx, func(ctx context.Context) (*adminv1.ListSourcesResponse, error) {
		return s.Client.Sources(ctx, recordName)
	})
	if err != nil || len(resp.GetSources()) == 0 {
		return nil, err
	}
	var r Record
	if err := json.Unmarshal([]byte(resp.GetSources()[0].GetRef()), &r); err != nil {
		return nil, graph.Errorf("", graph.KindCorrupt, "the upgrade record is unreadable: %w", err).
			WithRemedy("delete it with `cgctl repo delete '%s'`", recordName)
	}
	status, err := call(ctx, s.Client.Status)
	if err != nil || status.GetClusterId() != r.ClusterID {
		return nil, err
	}
	return &r, nil
}

// Save implements Store.
func (s JobStore) Save(ctx context.Context, r *Record) error {
	text, err := encode(*r)
	if err != nil {
		return err
	}
	job, err := s.add(ctx, recordName, text)
	if err != nil {
		return err
	}
	// The source is stored. If this fails, the job expires by itself.
	_ = try(ctx, func(ctx context.Context) error {
		return s.Client.CancelOperation(ctx, job.GetOperation())
	})
	return nil
}

// encode shortens the reason until the record fits.
func encode(r Record) (string, error) {
	for r.Reason = printable(r.Reason); ; r.Reason = clip(r.Reason, len(r.Reason)*3/4) {
		text, err := json.Marshal(r)
		if err != nil || len(text) <= maxText {
			return string(text), err
		}
		if r.Reason == "" {
			return "", graph.Errorf("", graph.KindInvalid, "the names of the releases are too long")
		}
	}
}

func printable(text string) string {
	return clip(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text), maxText)
}

func clip(text string, size int) string {
	return strings.ToValidUTF8(text[:min(size, len(text))], "")
}

// Clear deletes the record, which ends the possibility of a rollback.
func (s JobStore) Clear(ctx context.Context) error {
	for _, name := range []string{recordName, lockName} {
		err := try(ctx, func(ctx context.Context) error { return s.Client.ForgetSource(ctx, name) })
		if err != nil && !graph.IsKind(err, graph.KindNotFound) {
			return err
		}
	}
	return nil
}

func (s JobStore) add(ctx context.Context, name, ref string) (*adminv1.Job, error) {
	req := &adminv1.AddJobRequest{Repo: name, Replace: true,
		Source: &adminv1.Source{Url: "/", Host: name, Ref: ref}}
	resp, err := call(ctx, func(ctx context.Context) (*adminv1.AddJobResponse, error) {
		return s.Client.AddJob(ctx, req)
	})
	return resp.GetJob(), err
}

// Holder returns the job of the process that holds the lock, or nil.
func (s JobStore) Holder(ctx context.Context) (*adminv1.Job, error) {
	var holder *adminv1.Job
	err := try(ctx, func(ctx context.Context) error {
		list, err := s.Client.Operations(ctx, "metadata.source.repo = "+strconv.Quote(lockName))
		for _, op := range list {
			job := &adminv1.Job{}
			if op.GetMetadata().UnmarshalTo(job) == nil &&
				job.GetState() == adminv1.JobState_JOB_STATE_RUNNING {
				holder = job
			}
		}
		return err
	})
	return holder, err
}

// Lock implements Store. It waits for the lease of a killed process to expire.
func (s JobStore) Lock(ctx context.Context) (context.Context, Lock, error) {
	host, err := os.Hostname()
	if err != nil {
		return nil, nil, err
	}
	l := &lease{client: s.Client, done: make(chan struct{}),
		worker: fmt.Sprintf("%s pid %d %s", host, os.Getpid(), uuid.NewString()[:8])}
	for deadline := time.Now().Add(lockWait); l.job == nil; {
		holder, err := s.Holder(ctx)
		switch {
		case err != nil:
		case holder == nil:
			if _, err = s.add(ctx, lockName, ""); err == nil {
				l.job, err = l.take(ctx)
			}
		case time.Now().After(deadline):
			err = graph.Errorf("", graph.KindConflict, "a rollout is running on %s", holder.GetWorker()).
				WithRemedy("stop it with `cgctl upgrade pause`")
		default:
			err = pace.Sleep(ctx, pollEvery)
		}
		if err != nil {
			return nil, nil, err
		}
	}
	l.Report("starting")
	ctx, l.cancel = context.WithCancelCause(ctx)
	go l.keep(ctx)
	return ctx, l, nil
}

// lease is the Lock of a JobStore.
type lease struct {
	client *codegraph.Client
	worker string
	job    *adminv1.Job
	step   atomic.Pointer[string]
	cancel context.CancelCauseFunc
	done   chan struct{}
}

func (l *lease) take(ctx context.Context) (*adminv1.Job, error) {
	resp, err := call(ctx, func(ctx context.Context) (*adminv1.LeaseJobResponse, error) {
		return l.client.LeaseJob(ctx, &adminv1.LeaseJobRequest{Worker: l.worker, Host: lockName})
	})
	return resp.GetJob(), err
}

// keep renews the lease. After an expiry it continues only if nobody else has held the lock since.
func (l *lease) keep(ctx context.Context) {
	defer close(l.done)
	for pace.Sleep(ctx, renewEvery) == nil {
		soon, cancel := context.WithTimeout(ctx, renewEvery)
		_, err := l.client.RenewJob(soon, &adminv1.RenewJobRequest{Id: l.job.GetId(),
			Attempt: l.job.GetAttempt(), Progress: &adminv1.JobProgress{Phase: *l.step.Load()}})
		cancel()
		if !graph.IsKind(err, graph.KindConflict) && !graph.IsKind(err, graph.KindNotFound) {
			continue
		}
		next, _ := l.take(ctx)
		if next.GetId() != l.job.GetId() || next.GetAttempt() != l.job.GetAttempt()+1 {
			l.cancel(graph.Errorf("", graph.KindConflict, "lost the upgrade lock: %w", err).
				WithRemedy(resumeRemedy))
			return
		}
		l.job = next
	}
}

// Report implements Lock.
func (l *lease) Report(step string) {
	step = printable(step)
	l.step.Store(&step)
}

// Release implements Lock.
func (l *lease) Release(result error) {
	l.cancel(nil)
	<-l.done
	end := &adminv1.EndJobRequest{Id: l.job.GetId(), Attempt: l.job.GetAttempt(),
		State: adminv1.JobState_JOB_STATE_DONE, Note: *l.step.Load()}
	if result != nil {
		end.State, end.Note = adminv1.JobState_JOB_STATE_FAILED, printable(result.Error())
		end.ErrorKind = graph.KindOf(result).String()
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	_ = l.client.EndJob(ctx, end) // otherwise the lease expires
}
