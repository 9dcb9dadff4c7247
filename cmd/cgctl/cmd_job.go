package main

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"cloud.google.com/go/longrunning/autogen/longrunningpb"
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/internal/render"
)

const (
	followEvery   = 500 * time.Millisecond
	jobEndsWithin = 15 * time.Second // after it was cancelled: a lease and a little more
	allOperations = "operations/"
)

func (a *app) jobCommand() *cobra.Command {
	return noun("job", "Manage ingest jobs and replica changes",
		a.jobListCommand(), a.jobShowCommand(), a.jobCancelCommand(), a.jobWorkCommand())
}

func (a *app) jobListCommand() *cobra.Command {
	var repo string
	cmd := &cobra.Command{Use: "list", Short: "List jobs, oldest first", Args: cobra.NoArgs,
		Example: "  cgctl job list --repo shop",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				filter := ""
				if repo != "" {
					filter = "metadata.source.repo = " + strconv.Quote(repo)
				}
				list, err := c.Operations(ctx, filter)
				if err != nil {
					return err
				}
				return a.printOperations(list)
			})
		}}
	cmd.Flags().StringVar(&repo, "repo", "", "only list jobs of this repository")
	return cmd
}

func (a *app) printOperations(list []*longrunningpb.Operation) error {
	return a.print(&longrunningpb.ListOperationsResponse{Operations: list}, func() *table {
		return operationTable(list...)
	})
}

func operationTable(list ...*longrunningpb.Operation) *table {
	about := make([]proto.Message, len(list))
	for i, op := range list {
		about[i], _ = op.GetMetadata().UnmarshalNew() // of a newer node: its row is empty
	}
	return jobTable(about...)
}

// jobTable shows jobs and operators.
func jobTable(list ...proto.Message) *table {
	t := newTable("JOB", "ABOUT", "STATE", "PROGRESS", "SINCE", "NOTE")
	for _, m := range list {
		switch m := m.(type) {
		case *adminv1.Job:
			t.add(shortJob(m.GetOperation()), m.GetSource().GetRepo(), render.JobState(m.GetState()),
				progressBar(m), timeText(jobChanged(m)), m.GetNote())
		case *adminv1.Operator:
			state, note := operatorState(m)
			t.add(shortJob(m.GetOperation()), changeName(m), state, m.GetStep(),
				timeText(m.GetChangedMillis()), note)
		}
	}
	return t
}

// shortJob is how an operation is called here; the number alone names a job, too.
func shortJob(operation string) string { return strings.TrimPrefix(operation, allOperations) }

func jobChanged(j *adminv1.Job) int64 {
	return max(j.GetQueuedMillis(), j.GetStartedMillis(), j.GetEndedMillis())
}

func timeText(millis int64) string {
	if millis == 0 {
		return ""
	}
	return time.UnixMilli(millis).UTC().Format(time.RFC3339)
}

// progressBar shows how far a job is, as far as its worker knows.
func progressBar(j *adminv1.Job) string {
	const width = 20
	p := j.GetProgress()
	if j.GetState() != adminv1.JobState_JOB_STATE_RUNNING || p == nil {
		return ""
	}
	text := p.GetPhase()
	if p.GetSteps() > 1 {
		text += fmt.Sprintf(", revision %d of %d", p.GetStep(), p.GetSteps())
	}
	if p.GetTotal() == 0 {
		return text
	}
	part := min(1, float64(p.GetDone())/float64(p.GetTotal()))
	full := int(part * width)
	return fmt.Sprintf("[%s%s] %3.0f%% %s", strings.Repeat("#", full), strings.Repeat(".", width-full),
		100*part, text)
}

func (a *app) jobShowCommand() *cobra.Command {
	var wait bool
	cmd := &cobra.Command{Use: "show JOB", Short: "Show one job", Args: cobra.ExactArgs(1),
		Example: "  cgctl job show 12 --wait",
		RunE: func(cmd *cobra.Command, args []string) error {
			name := operationName(args[0])
			if wait {
				return a.follow(cmd.Context(), name)
			}
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				op, err := c.Operation(ctx, name)
				if err != nil {
					return err
				}
				return a.print(op, func() *table { return jobDetails(op) })
			})
		}}
	cmd.Flags().BoolVar(&wait, "wait", false, "show progress and wait for the job to finish")
	return cmd
}

// operationName returns the name of an operation that somebody has written.
func operationName(text string) string {
	if _, err := strconv.ParseUint(text, 10, 64); err == nil {
		text = "job-" + text
	}
	return allOperations + shortJob(text)
}

func jobDetails(op *longrunningpb.Operation) *table {
	j := &adminv1.Job{}
	if op.GetMetadata().UnmarshalTo(j) != nil {
		return operationTable(op)
	}
	s := j.GetSource()
	t := newTable("FIELD", "VALUE")
	t.add("job", j.GetId())
	t.add("repository", s.GetRepo())
	t.add("from", s.GetUrl())
	if s.GetHost() != "" {
		t.add("on host", s.GetHost())
	}
	t.add("revision", cmp.Or(j.GetRevision(), s.GetRef(), "HEAD"))
	if j.GetHistory() > 0 {
		t.add("history", j.GetHistory())
	}
	t.add("state", render.JobState(j.GetState()))
	t.add("progress", progressBar(j))
	t.add("note", j.GetNote())
	t.add("worker", j.GetWorker())
	t.add("attempt", j.GetAttempt())
	t.add("queued", timeText(j.GetQueuedMillis()))
	t.add("started", timeText(j.GetStartedMillis()))
	t.add("ended", timeText(j.GetEndedMillis()))
	return t
}

func (a *app) jobCancelCommand() *cobra.Command {
	return &cobra.Command{Use: "cancel JOB", Args: cobra.ExactArgs(1), Short: "Cancel a job",
		Example: "  cgctl job cancel 12",
		Long: "Cancel a job. An ingest job keeps the revisions it has committed. A replica change is " +
			"rolled back; it cannot be cancelled once removal of the old replica has begun.",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				name := operationName(args[0])
				if err := c.CancelOperation(ctx, name); err != nil {
					return err
				}
				op, err := c.Operation(ctx, name)
				if err != nil {
					return err
				}
				return a.print(op, func() *table { return operationTable(op) })
			})
		}}
}

// follow shows an operation until it has ended; how it ended is how the command ends.
func (a *app) follow(ctx context.Context, name string) error {
	if a.flags.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, a.flags.timeout)
		defer cancel()
	}
	return a.connect(ctx, func(ctx context.Context, c *codegraph.Client) error {
		p := newProgress(a.err)
		op, err := c.WaitOperation(ctx, name, func(op *longrunningpb.Operation) {
			row := operationTable(op).rows[0]
			p.line("# " + strings.TrimSpace(strings.Join(row[:4], " ")) + " " + row[5])
		})
		p.end()
		if err != nil {
			return err
		}
		return a.print(op, func() *table { return operationTable(op) })
	})
}
