package jobs

import (
	"slices"
	"time"

	"github.com/codegraphdb/codegraph/cluster/jobs"
)

// takenWithin is how long an idle worker, or one that a node must start first, needs to take a job.
const takenWithin = 5 * time.Second

// waitingReason says why a job is still queued; empty if it is not, or only briefly.
func waitingReason(t *jobs.Table, j *jobs.Job, now time.Time) string {
	if j.State != jobs.Queued || now.Sub(time.UnixMilli(j.RenewedMillis)) < takenWithin {
		return ""
	}
	if slices.ContainsFunc(t.Open, func(other *jobs.Job) bool {
		return other.State == jobs.Running && (j.Source.Host == "" && !other.Source.Local() ||
			j.Source.Host == other.Worker.Host || j.Source.Repo == other.Source.Repo)
	}) {
		return "waiting for other jobs"
	}
	if j.Source.Host != "" {
		return "no worker on host " + j.Source.Host + " has taken it; run `cgctl job work` there"
	}
	return "no worker has taken it; start one with `cgctl job work`"
}
