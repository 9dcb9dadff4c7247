package backups

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	poll         = 250 * time.Millisecond
	reportEvery  = time.Second
	stepTimeout  = 30 * time.Second // for one Raft command or wait, elections included
	taskAttempts = 5
	maxErrorText = 900
)

// Run coordinates tasks and starts scheduled ones whenever this node leads the meta group.
func (s *Service) Run(ctx context.Context) {
	for pace.Sleep(ctx, poll) == nil {
		term, state := s.Term(), s.state()
		switch b := state.Backups(); {
		case term == 0:
		case b.Running() != nil:
			s.coordinate(ctx, term, *b.Running())
		case b.Schedule.Every > 0 && time.Now().UnixMilli() >= b.NextMillis && state.Restoring() == nil:
			id := backup.NewID(time.Now())
			err := s.propose(ctx, &cluster.StartBackup{BackupRequest: cluster.BackupRequest{Request: id,
				Backup: id, Location: b.Schedule.Location, Rate: b.Schedule.Rate, Keep: b.Schedule.Keep}})
			if err != nil {
				s.Logger.Warn("cannot start the scheduled backup", "err", err)
			}
		}
	}
}

// task is a backup or restore as its coordinator runs it.
type task struct {
	*Service
	cluster.BackupRequest
	archive *backup.Archive

	mu       sync.Mutex
	progress cluster.BackupProgress
}

// coordinate runs a task until it ends, is canceled, or this node stops leading.
func (s *Service) coordinate(ctx context.Context, term uint64, stored cluster.BackupTask) {
	t := &task{Service: s, BackupRequest: stored.BackupRequest}
	running, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel()
	watcher.Go(func() {
		defer cancel()
		for pace.Sleep(running, reportEvery) == nil {
			now := s.state().Backups().Running()
			if s.Term() != term || now == nil || now.Request != t.Request {
				return
			}
			if c := t.update(cluster.TaskRunning); c.BackupProgress != now.BackupProgress {
				_ = s.propose(running, c) // the next report replaces it
			}
		}
	})
	err := t.run(running)
	if running.Err() != nil || s.Term() != term {
		return
	}
	state := cluster.TaskDone
	if err != nil {
		state = cluster.TaskFailed
	}
	err = errors.Join(err, s.propose(ctx, t.update(state)))
	s.Logger.Info("backup task ended", "backup", t.Backup, "restore", t.Restore != "", "err", err)
}

func (t *task) run(ctx context.Context) error {
	for attempt := 1; ; attempt++ {
		err := t.attempt(ctx)
		if err != nil {
			t.setError(err.Error())
		}
		if !transient(err) || attempt == taskAttempts ||
			pace.Sleep(ctx, time.Duration(attempt)*time.Second) != nil {
			return err
		}
	}
}

func (t *task) attempt(ctx context.Context) (err error) {
	if t.archive, _, err = t.open(t.Location); err != nil {
		return err
	}
	if t.Restore != "" {
		return t.restore(ctx)
	}
	return t.backUp(ctx)
}

func transient(err error) bool {
	switch graph.KindOf(err) {
	case graph.KindUnavailable, graph.KindDeadline, graph.KindCanceled, graph.KindNotLeader,
		graph.KindStaleEpoch, graph.KindUnknown:
		return true
	}
	return errors.Is(err, context.DeadlineExceeded)
}

func (t *task) beginPhase(phase string, parts int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.progress = cluster.BackupProgress{Phase: phase, TotalParts: uint32(parts)}
}

func (t *task) advance(parts uint32, bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.progress.Parts += parts
	t.progress.Bytes += uint64(bytes)
}

// setError records text in the form that the meta state accepts.
func (t *task) setError(text string) {
	text = strings.Join(strings.FieldsFunc(text, unicode.IsControl), " ")
	t.mu.Lock()
	defer t.mu.Unlock()
	t.progress.Error = strings.ToValidUTF8(text[:min(len(text), maxErrorText)], "")
}

func (t *task) update(state cluster.TaskState) *cluster.UpdateBackup {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := &cluster.UpdateBackup{Request: t.Request, BackupProgress: t.progress}
	c.State = state
	return c
}
