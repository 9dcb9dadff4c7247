package auth

import (
	"slices"
	"strconv"
	"strings"

	"cloud.google.com/go/longrunning/autogen/longrunningpb"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/jobs"
)

func (c *Call) hidden(repo string) bool { return !c.caller.monitors() && !c.caller.CanRead(repo) }

func filterStatus(c *Call, resp any) error {
	status := resp.(*adminv1.StatusResponse)
	if c.caller.monitors() {
		return nil
	}
	status.Repositories, status.Warnings = 0, nil
	for _, r := range c.guard.State.Snapshot().Repositories() {
		if !c.hidden(r.Name) {
			status.Repositories++
		}
	}
	return nil
}

func filterModel(c *Call, resp any) error {
	status := resp.(*ingestv1.GetModelResponse).GetStatus()
	status.Pending = slices.DeleteFunc(status.Pending, c.hidden)
	status.NotIndexed = slices.DeleteFunc(status.NotIndexed, c.hidden)
	return nil
}

func checkListed(c *Call, req any) error {
	if name := req.(*adminv1.ListRepositoriesRequest).GetName(); name != "" && c.hidden(name) {
		return graph.Errorf("admin.ListRepositories", graph.KindNotFound,
			"there is no repository %q", name).WithRemedy("`cgctl repo list` shows all")
	}
	return nil
}

func filterRepositories(c *Call, resp any) error {
	list := resp.(*adminv1.ListRepositoriesResponse)
	list.Repositories = slices.DeleteFunc(list.Repositories,
		func(r *adminv1.Repository) bool { return c.hidden(r.GetName()) })
	for _, r := range list.GetRepositories() {
		c.filterSource(r.GetSource())
		r.Inputs = slices.DeleteFunc(r.Inputs,
			func(in *adminv1.RevisionInput) bool { return c.hidden(in.GetRepo()) })
		for _, f := range r.GetForeign() {
			if c.hidden(f.GetRepo()) {
				f.Repo = ""
			}
		}
	}
	return nil
}

func (c *Call) filterSource(s *adminv1.Source) {
	if s != nil && !c.caller.IsAdmin() {
		s.CredentialsFile = ""
	}
}

// checkListSources refuses the record of a rollout, whose absence would mean that there is none.
func checkListSources(c *Call, req any) error {
	if name := req.(*adminv1.ListSourcesRequest).GetRepo(); strings.HasPrefix(name, "(upgrade") &&
		c.hidden(name) {
		return monitor.admit(c.caller)
	}
	return nil
}

func filterSources(c *Call, resp any) error {
	list := resp.(*adminv1.ListSourcesResponse)
	list.Sources = slices.DeleteFunc(list.Sources, func(s *adminv1.Source) bool {
		c.filterSource(s)
		return c.hidden(s.GetRepo())
	})
	return nil
}

func filterJob(c *Call, resp any) error {
	source := resp.(*adminv1.AddJobResponse).GetJob().GetSource()
	if c.hidden(source.GetRepo()) { // a repeated request id returns the earlier job
		return c.caller.forbid("the reader role on the repository that this request id was used for")
	}
	c.filterSource(source)
	return nil
}

// checkOperation lets a caller who is no admin or monitor follow only its repositories' jobs.
func checkOperation(c *Call, req any) error {
	if c.caller.monitors() {
		return nil
	}
	c.guard.catchUp(c.ctx)
	name := req.(interface{ GetName() string }).GetName()
	if text, ok := strings.CutPrefix(name, jobs.Prefix); ok {
		id, _ := strconv.ParseUint(text, 10, 64) // no job has id zero
		if j := c.guard.State.Snapshot().Jobs().Job(id); j != nil && !c.hidden(j.Source.Repo) {
			return nil
		}
	}
	return noOperation(name)
}

func noOperation(name string) error {
	return graph.Errorf(op, graph.KindNotFound, "there is no operation %.200q", name).
		WithRemedy("`cgctl job list` shows recent jobs")
}

func filterOperation(c *Call, resp any) error {
	if c.caller.IsAdmin() {
		return nil
	}
	o, job := resp.(*longrunningpb.Operation), &adminv1.Job{}
	if c.caller.monitors() && !o.GetMetadata().MessageIs(job) {
		return nil
	}
	if o.GetMetadata().UnmarshalTo(job) != nil || c.hidden(job.GetSource().GetRepo()) {
		return noOperation(o.GetName())
	}
	c.filterSource(job.GetSource())
	if result := o.GetResponse(); result.MessageIs(job) {
		if err := result.MarshalFrom(job); err != nil {
			return err
		}
	}
	return o.GetMetadata().MarshalFrom(job)
}

func filterOperations(c *Call, resp any) error {
	list := resp.(*longrunningpb.ListOperationsResponse)
	list.Operations = slices.DeleteFunc(list.Operations,
		func(o *longrunningpb.Operation) bool { return filterOperation(c, o) != nil })
	return nil
}
