package importer

import (
	"context"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	renewJobEvery = 2 * time.Second // progress travels with it
	renewWithin   = 8 * time.Second // a lease is 10 s
)

// held is a job that a worker has. It is renewed until release.
type held struct {
	client JobClient
	job    *adminv1.Job
	ctx    context.Context // ends when the job is somebody else's, or nobody's
	cancel context.CancelCauseFunc
	beat   sync.WaitGroup

	mu  sync.Mutex
	req *adminv1.RenewJobRequest
}

func hold(ctx context.Context, c JobClient, job *adminv1.Job) *held {
	h := &held{client: c, job: job, req: &adminv1.RenewJobRequest{Id: job.GetId(),
		Attempt: job.GetAttempt(), Progress: &adminv1.JobProgress{}}}
	h.ctx, h.cancel = context.WithCancelCause(ctx)
	h.beat.Go(func() {
		for pace.Sleep(h.ctx, renewJobEvery) == nil {
			_ = h.renew() // what matters ends ctx; the rest may pass
		}
	})
	return h
}

// renew keeps the job and tells how far it is. When it is not the worker's any more, ctx ends.
func (h *held) renew() error {
	h.mu.Lock()
	req := proto.Clone(h.req).(*adminv1.RenewJobRequest)
	h.mu.Unlock()
	ctx, cancel := context.WithTimeout(h.ctx, renewWithin)
	defer cancel()
	_, err := h.client.RenewJob(ctx, req)
	if graph.IsKind(err, graph.KindConflict) || graph.IsKind(err, graph.KindNotFound) {
		h.cancel(err)
	}
	return err
}

// begin records where the repository was before the job changed it, once, whoever has had the job.
func (h *held) begin(at uint64) error {
	if h.job.BeganAt != nil {
		return nil
	}
	h.mu.Lock()
	h.req.BeganAt = &at
	h.mu.Unlock()
	err := h.renew()
	if err == nil {
		h.job.BeganAt = &at
	}
	return err
}

func (h *held) show(phase string, done, total uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.req.GetProgress()
	p.Phase, p.Done, p.Total = phase, done, total
}

func (h *held) step(revision string, step, steps int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	p := h.req.GetProgress()
	p.Revision, p.Step, p.Steps = revision, uint32(step), uint32(steps)
}

func (h *held) release() {
	h.cancel(nil)
	h.beat.Wait()
}
