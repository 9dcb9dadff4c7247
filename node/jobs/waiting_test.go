package jobs

import (
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/cluster/jobs"
)

func TestWaitingReason(t *testing.T) {
	remote := jobs.Source{Repo: "a", URL: "https://example.test/a"}
	local := jobs.Source{Repo: "b", URL: "/b", Host: "h"}
	busy := &jobs.Job{State: jobs.Running, Worker: jobs.Worker{Host: "w"},
		Source: jobs.Source{Repo: "c", URL: "https://example.test/c"}}
	for _, c := range []struct {
		source jobs.Source
		open   []*jobs.Job
		waited time.Duration
		want   string
	}{
		{remote, nil, time.Second, ""},
		{remote, nil, time.Minute, "no worker has"},
		{remote, []*jobs.Job{busy}, time.Minute, "waiting for other jobs"},
		{local, []*jobs.Job{busy}, time.Minute, "no worker on host h"},
	} {
		j := &jobs.Job{State: jobs.Queued, Source: c.source}
		got := waitingReason(&jobs.Table{Open: append(c.open, j)}, j, time.UnixMilli(0).Add(c.waited))
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
