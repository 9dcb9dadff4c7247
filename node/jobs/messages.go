package jobs

import (
	"strconv"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster/jobs"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

var states = map[jobs.State]adminv1.JobState{
	jobs.Queued:    adminv1.JobState_JOB_STATE_QUEUED,
	jobs.Running:   adminv1.JobState_JOB_STATE_RUNNING,
	jobs.Done:      adminv1.JobState_JOB_STATE_DONE,
	jobs.Failed:    adminv1.JobState_JOB_STATE_FAILED,
	jobs.Cancelled: adminv1.JobState_JOB_STATE_CANCELLED,
}

// SourceOf returns where a repository comes from, nil if nobody said.
func SourceOf(t *jobs.Table, repo string) *adminv1.Source {
	s, ok := t.Source(repo)
	if !ok {
		return nil
	}
	return sourceOut(&s)
}

func sourceOut(s *jobs.Source) *adminv1.Source {
	return &adminv1.Source{Repo: s.Repo, Url: safetext.RedactURL(s.URL), Ref: s.Ref,
		CredentialsFile: s.Credentials, Host: s.Host}
}

// Prefix begins the names of jobs among google.longrunning.Operations.
const Prefix = "operations/job-"

// Name returns a job's name among google.longrunning.Operations.
func Name(id uint64) string { return Prefix + strconv.FormatUint(id, 10) }

// Out returns the API's message of a job; nil for none.
func Out(j *jobs.Job) *adminv1.Job {
	if j == nil {
		return nil
	}
	out := &adminv1.Job{Id: j.ID, Source: sourceOut(&j.Source), Revision: j.Revision,
		History: j.History, Rewind: j.Rewind, Replace: j.Replace, State: states[j.State],
		Attempt: j.Attempt, Worker: j.Worker.ID, QueuedMillis: j.QueuedMillis,
		StartedMillis: j.StartedMillis, EndedMillis: j.EndedMillis,
		Operation: Name(j.ID), Note: safetext.RedactURLs(j.Note)}
	if j.Kind != 0 {
		out.ErrorKind = j.Kind.String()
	}
	if p := j.Progress; p.Phase != "" {
		out.Progress = &adminv1.JobProgress{Phase: p.Phase, Done: p.Done, Total: p.Total,
			Revision: p.Revision, Step: p.Step, Steps: p.Steps}
	}
	if j.BeganAt != nil {
		at := uint64(*j.BeganAt)
		out.BeganAt = &at
	}
	return out
}
