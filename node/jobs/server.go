package jobs

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/cluster/jobs"
	"github.com/codegraphdb/codegraph/graph"
)

// leaseWait is how long a worker's request waits for a job. It is short, so that a node that stops
// is not held up by workers that have nothing to do.
const leaseWait = 2 * time.Second

// freshHeader is the response header that marks a list of sources as up to date. Workers of cgctl
// remove clones only on the basis of such a list.
const freshHeader = "codegraph-fresh"

// Server implements JobService.
type Server struct {
	adminv1.UnimplementedJobServiceServer
	// State is that of the meta group.
	State *cluster.State
	// Propose applies a command of the meta group and returns once State has it.
	Propose func(context.Context, cluster.Command) ([]byte, error)
	// Fresh waits until State has everything acknowledged before the call.
	Fresh func(context.Context) error
}

// change applies a change and returns the job that it is about.
func (s *Server) change(ctx context.Context, c jobs.Change) (*jobs.Job, error) {
	data, err := s.Propose(ctx, &cluster.ChangeJobs{Change: c, NowMillis: time.Now().UnixMilli()})
	if err != nil {
		return nil, err
	}
	res, err := cluster.DecodeResult[cluster.JobResult](data)
	return res.Job, err
}

// AddJob implements JobService.
func (s *Server) AddJob(ctx context.Context, req *adminv1.AddJobRequest) (
	*adminv1.AddJobResponse, error) {
	add := &jobs.Add{Request: req.GetRequestId(), Repo: req.GetRepo(), Order: jobs.Order{
		Revision: req.GetRevision(), History: req.GetHistory(), Rewind: req.GetRewind(),
		Replace: req.GetReplace()}}
	if src := req.GetSource(); src != nil {
		add.Source = &jobs.Source{Repo: req.GetRepo(), URL: src.GetUrl(), Ref: src.GetRef(),
			Credentials: src.GetCredentialsFile(), Host: src.GetHost()}
	}
	j, err := s.change(ctx, jobs.Change{Add: add})
	return &adminv1.AddJobResponse{Job: Out(j)}, err
}

// ListSources implements JobService. It tells what was acknowledged before the call; while the meta
// group has no leader, what this node knows. Only the former has freshHeader.
func (s *Server) ListSources(ctx context.Context, req *adminv1.ListSourcesRequest) (
	*adminv1.ListSourcesResponse, error) {
	fresh, cancel := context.WithTimeout(ctx, time.Second)
	if s.Fresh(fresh) == nil {
		_ = grpc.SetHeader(ctx, metadata.Pairs(freshHeader, "true")) // without it, clones are kept
	}
	cancel()
	resp := &adminv1.ListSourcesResponse{}
	for _, src := range s.State.Snapshot().Jobs().Sources {
		if req.GetRepo() == "" || req.GetRepo() == src.Repo {
			resp.Sources = append(resp.Sources, sourceOut(&src))
		}
	}
	return resp, nil
}

// ForgetSource implements JobService.
func (s *Server) ForgetSource(ctx context.Context, req *adminv1.ForgetSourceRequest) (
	*adminv1.ForgetSourceResponse, error) {
	_, err := s.change(ctx, jobs.Change{Forget: req.GetRepo()})
	return &adminv1.ForgetSourceResponse{}, err
}

// LeaseJob implements JobService. Nothing is written while there is no job.
func (s *Server) LeaseJob(ctx context.Context, req *adminv1.LeaseJobRequest) (
	*adminv1.LeaseJobResponse, error) {
	worker := jobs.Worker{ID: req.GetWorker(), Host: req.GetHost()}
	if s.Await(ctx, worker, leaseWait) != nil {
		return &adminv1.LeaseJobResponse{}, nil
	}
	j, err := s.change(ctx, jobs.Change{Lease: &worker}) // none if another worker was faster
	resp := &adminv1.LeaseJobResponse{Job: Out(j)}
	if j != nil {
		resp.Job.Source.Url = j.Source.URL // only the worker gets the query string
	}
	return resp, err
}

// Await waits until there is a job for a worker; an error if there is none so soon.
func (s *Server) Await(ctx context.Context, w jobs.Worker, most time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	_, err := s.State.Wait(ctx, func(snap *cluster.Snapshot) bool { return snap.Jobs().Has(w) })
	return err
}

// RenewJob implements JobService.
func (s *Server) RenewJob(ctx context.Context, req *adminv1.RenewJobRequest) (
	*adminv1.RenewJobResponse, error) {
	p := req.GetProgress()
	renew := &jobs.Renew{ID: req.GetId(), Attempt: req.GetAttempt(), Progress: jobs.Progress{
		Phase: p.GetPhase(), Done: p.GetDone(), Total: p.GetTotal(), Revision: p.GetRevision(),
		Step: p.GetStep(), Steps: p.GetSteps()}}
	if req.BeganAt != nil {
		at := graph.Timestamp(req.GetBeganAt())
		renew.BeganAt = &at
	}
	j, err := s.change(ctx, jobs.Change{Renew: renew})
	return &adminv1.RenewJobResponse{Job: Out(j)}, err
}

// EndJob implements JobService.
func (s *Server) EndJob(ctx context.Context, req *adminv1.EndJobRequest) (
	*adminv1.EndJobResponse, error) {
	end := &jobs.End{ID: req.GetId(), Attempt: req.GetAttempt(), Outcome: jobs.Outcome{
		Note: req.GetNote(), Kind: graph.ParseErrorKind(req.GetErrorKind())}}
	for state, out := range states {
		if out == req.GetState() {
			end.State = state
		}
	}
	_, err := s.change(ctx, jobs.Change{End: end})
	return &adminv1.EndJobResponse{}, err
}
