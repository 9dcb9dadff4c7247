package backups

import (
	"context"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// submit proposes a client's command and returns the task of a request, if there is one.
func (s *Service) submit(ctx context.Context, c cluster.Command, request string) (
	*adminv1.BackupTask, error) {
	err := s.Sync(ctx)
	if err == nil {
		err = s.state().Require(cluster.VersionBackup, "backup and restore")
	}
	if err == nil {
		err = s.propose(ctx, c)
	}
	return taskMessage(s.state().Backups().Task(request)), err
}

// CreateBackup implements BackupService.
func (s *Service) CreateBackup(ctx context.Context, req *adminv1.CreateBackupRequest) (
	*adminv1.CreateBackupResponse, error) {
	_, location, err := s.open(req.GetLocation())
	if err != nil {
		return nil, err
	}
	task, err := s.submit(ctx, &cluster.StartBackup{BackupRequest: cluster.BackupRequest{
		Request: req.GetRequestId(), Location: location, Backup: backup.NewID(time.Now()),
		Full: req.GetFull(), Rate: req.GetBytesPerSecond()}}, req.GetRequestId())
	return &adminv1.CreateBackupResponse{Task: task}, err
}

// RestoreBackup implements BackupService.
func (s *Service) RestoreBackup(ctx context.Context, req *adminv1.RestoreBackupRequest) (
	*adminv1.RestoreBackupResponse, error) {
	archive, location, err := s.open(req.GetLocation())
	if err != nil {
		return nil, err
	}
	m, err := archive.Choose(ctx, req.GetBackupId(), graph.Timestamp(req.GetAsOf()))
	if err != nil {
		return nil, err
	}
	task, err := s.submit(ctx, &cluster.StartBackup{BackupRequest: cluster.BackupRequest{
		Request: req.GetRequestId(), Location: location, Backup: m.ID, Restore: m.Digest}},
		req.GetRequestId())
	return &adminv1.RestoreBackupResponse{Task: task}, err
}

// CancelBackup implements BackupService.
func (s *Service) CancelBackup(ctx context.Context, req *adminv1.CancelBackupRequest) (
	*adminv1.CancelBackupResponse, error) {
	if err := s.Sync(ctx); err != nil {
		return nil, err
	}
	t := s.state().Backups().Task(req.GetRequestId())
	if t == nil {
		return nil, graph.Errorf("", graph.KindNotFound, "there is no task %.80q", req.GetRequestId())
	}
	c := &cluster.UpdateBackup{Request: t.Request, BackupProgress: t.BackupProgress}
	c.State = cluster.TaskCanceled
	task, err := s.submit(ctx, c, t.Request)
	return &adminv1.CancelBackupResponse{Task: task}, err
}

// ScheduleBackups implements BackupService.
func (s *Service) ScheduleBackups(ctx context.Context, req *adminv1.ScheduleBackupsRequest) (
	*adminv1.ScheduleBackupsResponse, error) {
	c := &cluster.ScheduleBackups{}
	if in := req.GetSchedule(); in != nil {
		_, location, err := s.open(in.GetLocation())
		if err != nil {
			return nil, err
		}
		c.BackupSchedule = cluster.BackupSchedule{Location: location, Keep: in.GetKeep(),
			Every: time.Duration(in.GetEverySeconds()) * time.Second, Rate: in.GetBytesPerSecond()}
	}
	_, err := s.submit(ctx, c, "")
	return &adminv1.ScheduleBackupsResponse{}, err
}

// GetBackupStatus implements BackupService.
func (s *Service) GetBackupStatus(ctx context.Context, _ *adminv1.GetBackupStatusRequest) (
	*adminv1.GetBackupStatusResponse, error) {
	if err := s.Sync(ctx); err != nil {
		return nil, err
	}
	b, out := s.state().Backups(), &adminv1.GetBackupStatusResponse{}
	for i := range b.Tasks {
		out.Tasks = append(out.Tasks, taskMessage(&b.Tasks[i]))
	}
	if in := b.Schedule; in.Every > 0 {
		out.Schedule = &adminv1.BackupSchedule{Location: in.Location, Keep: in.Keep,
			EverySeconds: uint32(in.Every / time.Second), BytesPerSecond: in.Rate}
	}
	return out, nil
}

func taskMessage(t *cluster.BackupTask) *adminv1.BackupTask {
	if t == nil {
		return nil
	}
	kind := "backup"
	if t.Restore != "" {
		kind = "restore"
	}
	return &adminv1.BackupTask{RequestId: t.Request, Kind: kind, BackupId: t.Backup,
		Location: t.Location, State: string(t.State), Phase: t.Phase, Parts: t.Parts,
		TotalParts: t.TotalParts, Bytes: t.Bytes, Error: t.Error, StartedMillis: t.StartedMillis,
		EndedMillis: t.EndedMillis}
}

// Problems reports an incomplete restore, or a failure of the last backup that ended.
func (s *Service) Problems() []*adminv1.Problem {
	state := s.state()
	if err := state.Restoring(); err != nil {
		return []*adminv1.Problem{{Text: "nothing is served until the restore is complete",
			Remedy: "see `cgctl backup status`; repeat `cgctl restore` if it has stopped"}}
	}
	for _, t := range state.Backups().Tasks {
		if t.State == cluster.TaskDone && t.Error != "" {
			return []*adminv1.Problem{{Text: t.Error,
				Remedy: "`cgctl backup list` names damaged backups; the next scheduled backup tries again"}}
		}
		if t.Restore != "" || t.State == cluster.TaskDone {
			break
		}
		if t.State == cluster.TaskFailed {
			return []*adminv1.Problem{{Text: "the last backup failed: " + t.Error,
				Remedy: "fix the cause, then run `cgctl backup create`"}}
		}
	}
	return nil
}
