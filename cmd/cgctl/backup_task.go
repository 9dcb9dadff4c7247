package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	taskRunning = "running"
	taskPoll    = 200 * time.Millisecond
)

// reportTask prints a backup or restore, with wait once it is done.
func (a *app) reportTask(ctx context.Context, c *codegraph.Client, task *adminv1.BackupTask,
	wait bool) (err error) {
	if wait {
		if task, err = a.awaitTask(ctx, c, task); err != nil {
			return err
		}
	}
	if task.GetState() == taskRunning {
		defer a.note("`cgctl backup status` shows the progress")
	}
	return a.print(task, func() *table { return taskTable(task) })
}

// awaitTask fails unless the task completes.
func (a *app) awaitTask(ctx context.Context, c *codegraph.Client, task *adminv1.BackupTask) (
	*adminv1.BackupTask, error) {
	bar := newProgress(a.err)
	defer bar.end()
	same := func(t *adminv1.BackupTask) bool { return t.GetRequestId() == task.GetRequestId() }
	for task.GetState() == taskRunning {
		bar.line(fmt.Sprintf("# %s: %s %s", task.GetKind(), taskProgress(task), task.GetError()))
		_ = pace.Sleep(ctx, taskPoll)
		status, err := c.BackupStatus(ctx)
		if err != nil {
			return nil, graph.Errorf("", graph.KindOf(err), "stopped waiting: %w", err).
				WithRemedy("the %s continues; see `cgctl backup status`", task.GetKind())
		}
		i := slices.IndexFunc(status.GetTasks(), same)
		if i < 0 {
			return nil, graph.Errorf("", graph.KindNotFound, "the cluster no longer lists the task")
		}
		task = status.GetTasks()[i]
	}
	switch task.GetState() {
	case "done":
		return task, nil
	case "canceled":
		return nil, graph.Errorf("", graph.KindOther, "the %s was canceled", task.GetKind())
	}
	return nil, graph.Errorf("", graph.KindOther, "the %s failed: %s", task.GetKind(), task.GetError())
}

func taskProgress(t *adminv1.BackupTask) string {
	if t.GetPhase() == "" {
		return "not started"
	}
	return fmt.Sprintf("%s, %d of %d parts, %s", t.GetPhase(), t.GetParts(), t.GetTotalParts(),
		bytesText(t.GetBytes()))
}

func taskTable(tasks ...*adminv1.BackupTask) *table {
	out := newTable("BACKUP", "TASK", "STATE", "PROGRESS", "LOCATION")
	for _, t := range tasks {
		out.add(t.GetBackupId(), t.GetKind(), t.GetState(), taskProgress(t), t.GetLocation())
		if t.GetError() != "" {
			out.addBelow("  " + oneLine(t.GetError()) + "\n")
		}
	}
	return out
}
