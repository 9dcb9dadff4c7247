package auth

import (
	"slices"
	"strings"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/cluster/jobs"
	"github.com/codegraphdb/codegraph/graph"
)

// workerMethods lists all that a worker token may call. A function further restricts the request,
// in addition to the method's own policy.
var workerMethods = map[string]func(c *Call, req any) error{
	adminAPI + "AuthService/WhoAmI":            nil,
	adminAPI + "JobService/ListSources":        nil,
	adminAPI + "JobService/LeaseJob":           checkWorkerLease,
	adminAPI + "JobService/RenewJob":           checkWorkerJob,
	adminAPI + "JobService/EndJob":             checkWorkerJob,
	adminAPI + "AdminService/ListRepositories": checkWorkerRepository,
	ingestAPI + "IngestService/Map":            nil,
	ingestAPI + "IngestService/Open":           checkWorkerOpen,
	ingestAPI + "IngestService/Base":           checkWorkerRepository,
	ingestAPI + "IngestService/Write":          checkWorkerImport,
	ingestAPI + "IngestService/Renew":          checkWorkerImport,
	ingestAPI + "IngestService/Commit":         checkWorkerImport,
	ingestAPI + "IngestService/Abort":          checkWorkerImport,
	ingestAPI + "IngestService/Audited":        checkWorkerRepository,
	ingestAPI + "EmbeddingService/Embed":       checkWorkerEmbed,
	queryAPI + "QueryService/Await":            nil,
}

// SetWorkerTokens replaces the tokens of external workers by the lines of a file.
func (g *Guard) SetWorkerTokens(file []byte) error {
	digests, err := parseTokens(file)
	if err == nil {
		g.externalWorkers.Store(&digests)
	}
	return err
}

func (g *Guard) isWorkerToken(sum digest) bool {
	digests := g.externalWorkers.Load()
	return digests != nil && slices.Contains(*digests, sum)
}

// becomeWorker grants what the handlers require of an ingest. workerMethods narrows it.
func (p *Principal) becomeWorker() {
	p.Name, p.Method = "system:"+byWorker, byWorker
	p.Grants = []access.Grant{{User: p.Name, Role: access.Writer, Repos: "*"}}
}

func (c *Call) admitWorker() error {
	if _, ok := workerMethods[c.method]; !ok {
		return forbidWorker("only run ingest jobs")
	}
	return nil
}

// check applies the restrictions that depend on the request.
func (c *Call) check(req any) error {
	if c.caller.Method == byWorker && c.caller.Enforced {
		if restrict := workerMethods[c.method]; restrict != nil {
			if err := restrict(c, req); err != nil {
				return err
			}
		}
	}
	if c.policy.check == nil {
		return nil
	}
	return c.policy.check(c, req)
}

func forbidWorker(allowed string) error {
	return graph.Errorf(op, graph.KindForbidden, "a worker token may %s", allowed).
		WithRemedy("use an API token; see `cgctl auth token create`")
}

// isUpgradeHost reports whether a host name is one under which `cgctl upgrade` keeps its lock.
func isUpgradeHost(host string) bool { return strings.HasPrefix(host, "(") }

func checkWorkerLease(_ *Call, req any) error {
	if isUpgradeHost(req.(*adminv1.LeaseJobRequest).GetHost()) {
		return forbidWorker("not take the upgrade lock")
	}
	return nil
}

func checkWorkerJob(c *Call, req any) error {
	id := req.(interface{ GetId() uint64 }).GetId()
	if c.guard.State.Snapshot().Jobs().Job(id) == nil {
		if err := c.guard.CatchUp(c.ctx); err != nil {
			return graph.Errorf(op, graph.KindUnavailable, "this node does not know job %d yet", id)
		}
	}
	if j := c.guard.State.Snapshot().Jobs().Job(id); j != nil && isUpgradeHost(j.Source.Host) {
		return forbidWorker("not change the upgrade lock")
	}
	return nil
}

// requireRunningJob fails unless a running ingest job matches.
func (c *Call) requireRunningJob(matches func(*jobs.Job) bool) error {
	found := func() bool {
		return slices.ContainsFunc(c.guard.State.Snapshot().Jobs().Open, func(j *jobs.Job) bool {
			return j.State == jobs.Running && !isUpgradeHost(j.Source.Host) && matches(j)
		})
	}
	switch {
	case found():
		return nil
	case c.guard.CatchUp(c.ctx) != nil:
		return graph.Errorf(op, graph.KindUnavailable, "this node may not know of the job yet")
	case found():
		return nil
	}
	return forbidWorker("only do what a running job asks for")
}

func checkWorkerEmbed(c *Call, _ any) error {
	return c.requireRunningJob(func(*jobs.Job) bool { return true })
}

func checkWorkerOpen(c *Call, req any) error {
	r := req.(*ingestv1.OpenRequest)
	if r.GetDelete() || len(r.GetInputs()) > 0 {
		return forbidWorker("neither delete a repository nor read others")
	}
	return c.requireRunningJob(func(j *jobs.Job) bool {
		return j.Source.Repo == r.GetRepo() && (j.Replace || !r.GetReplace())
	})
}

// checkWorkerRepository confines a request to the repository of a running job.
func checkWorkerRepository(c *Call, req any) error {
	return c.requireRunningJob(func(j *jobs.Job) bool {
		switch r := req.(type) {
		case *adminv1.ListRepositoriesRequest:
			return j.Source.Repo == r.GetName()
		case *ingestv1.AuditedRequest:
			return j.Source.Repo == r.GetRepo()
		case *ingestv1.BaseRequest:
			return c.isJobOf(j, graph.RepoID(r.GetRepoId()))
		}
		return false
	})
}

func (c *Call) isJobOf(j *jobs.Job, id graph.RepoID) bool {
	r, ok := c.guard.State.Snapshot().RepositoryByID(id)
	return ok && r.Name == j.Source.Repo
}

// checkWorkerImport confines a request to the import of a running job. The import of a job that
// was canceled or requeued can still be aborted, which frees the repository's lock.
func checkWorkerImport(c *Call, req any) error {
	var id graph.Timestamp
	switch r := req.(type) {
	case *ingestv1.WriteRequest:
		batch, err := graph.DecodeBatch(r.GetBatch())
		if err != nil {
			return graph.Errorf(op, graph.KindInvalid, "%w", err)
		}
		id = batch.Import
	case interface{ GetImportId() uint64 }:
		id = graph.Timestamp(r.GetImportId())
	}
	repo, err := c.writableImport(id)
	if err != nil {
		return err
	}
	matches := func(j *jobs.Job) bool { return c.isJobOf(j, repo) }
	if _, abort := req.(*ingestv1.AbortRequest); abort {
		table := c.guard.State.Snapshot().Jobs()
		if slices.ContainsFunc(table.Open, matches) || slices.ContainsFunc(table.Ended, matches) {
			return nil
		}
	}
	return c.requireRunningJob(matches)
}
