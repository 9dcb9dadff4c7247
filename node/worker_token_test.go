package node

import (
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

const workerToken = "worker-0123456789abcdef0123456789abcdef"

func guardedWithWorkers(t *testing.T) guardedNode {
	return guarded(t, func(o *Options) { o.WorkerTokenFile = tempFile(t, []byte(workerToken+"\n")) })
}

func TestWorkerTokenIsRefusedEverywhereElse(t *testing.T) {
	t.Parallel()
	n := guardedWithWorkers(t)
	// The last four get as far as reporting that the import does not exist.
	allowed := strings.Fields(`WhoAmI ListSources LeaseJob RenewJob EndJob Map Await
		Write Renew Commit Abort`)
	for service, info := range n.servers.client.GetServiceInfo() {
		for _, m := range info.Methods {
			if strings.HasPrefix(service, "grpc.health.") || m.Name == "Converse" ||
				slices.Contains(allowed, m.Name) {
				continue
			}
			method := "/" + service + "/" + m.Name
			wantError(t, method, n.invoke(n.as(workerToken), method), graph.KindForbidden)
		}
	}
	_, err := n.db.QueryAll(n.as(workerToken), &queryv1.ExecuteRequest{Query: "MATCH (n) RETURN n"})
	wantError(t, "a query in a conversation", err, graph.KindForbidden, "worker token")
}

func TestWorkerTokenIsConfinedToRunningJobs(t *testing.T) {
	t.Parallel()
	n := guardedWithWorkers(t)
	admin, worker := n.as(bootstrapToken), n.as(workerToken)
	lease := func(repo, url, host string) *adminv1.Job {
		t.Helper()
		if _, err := n.db.AddJob(admin, &adminv1.AddJobRequest{Repo: repo,
			Source: &adminv1.Source{Url: url, Host: host}}); err != nil {
			t.Fatal(err)
		}
		req := &adminv1.LeaseJobRequest{Worker: repo, Host: host}
		resp, err := n.db.LeaseJob(worker, req)
		if host != "" {
			wantError(t, "taking the upgrade lock", err, graph.KindForbidden)
			resp, err = n.db.LeaseJob(admin, req)
		}
		if err != nil || resp.GetJob() == nil {
			t.Fatalf("no job: %v", err)
		}
		return resp.GetJob()
	}
	end := func(j *adminv1.Job) error {
		return n.db.EndJob(worker, &adminv1.EndJobRequest{Id: j.GetId(), Attempt: j.GetAttempt(),
			State: adminv1.JobState_JOB_STATE_DONE})
	}
	wantError(t, "ending the upgrade lock", end(lease("(upgrade)", "/", "(upgrade)")),
		graph.KindForbidden)
	theirs, err := n.ingest().Open(admin, openRequest("theirs", "r1", "theirs"))
	if err != nil {
		t.Fatal(err)
	}
	job := lease("mine", "https://git.example/mine", "")
	mine, err := n.ingest().Open(worker, openRequest("mine", "r1", "mine"))
	if err != nil {
		t.Fatal(err)
	}
	for what, opts := range map[string]codegraph.OpenOptions{"another repository": {Repo: "theirs"},
		"a deletion": {Repo: "mine", Delete: true}, "a replacement": {Repo: "mine", Replace: true},
		"an input": {Repo: "mine", Inputs: []codegraph.Input{{Repo: "theirs"}}}} {
		_, err := n.db.OpenImport(worker, opts)
		wantError(t, what, err, graph.KindForbidden)
	}
	_, err = n.db.Record(worker, graph.RepoID(theirs.GetRepoId()), 1)
	wantError(t, "reading another repository", err, graph.KindForbidden)
	write := func(im *ingestv1.OpenResponse) error {
		batch := graph.Batch{Import: graph.Timestamp(im.GetImportId()), Attempt: 1, Seq: 1,
			Repo: graph.RepoID(im.GetRepoId())}
		_, err := n.ingest().Write(worker, &ingestv1.WriteRequest{Batch: batch.Encode(),
			ShardId: im.GetShards()[0].GetId(), Epoch: 1})
		return told(err)
	}
	abort := func(im *ingestv1.OpenResponse) error {
		_, err := n.ingest().Abort(worker, &ingestv1.AbortRequest{ImportId: im.GetImportId(), Attempt: 1})
		return told(err)
	}
	wantError(t, "writing to another import", write(theirs), graph.KindForbidden)
	wantError(t, "aborting another import", abort(theirs), graph.KindForbidden)
	if err := write(mine); err != nil {
		t.Errorf("writing during the job: %v", err)
	}
	if err := end(job); err != nil {
		t.Fatal(err)
	}
	wantError(t, "writing after the job", write(mine), graph.KindForbidden)
	if err := abort(mine); err != nil {
		t.Errorf("aborting after the job: %v", err)
	}
}
