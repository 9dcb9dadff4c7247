package cluster

import (
	"slices"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	keptBackupTasks = 16
	// MinBackupInterval is the shortest interval of a schedule.
	MinBackupInterval = time.Second
)

// TaskState is the state of a backup or restore. Values are stored.
type TaskState string

// The states of a task.
const (
	TaskRunning  TaskState = "running"
	TaskDone     TaskState = "done"
	TaskFailed   TaskState = "failed"
	TaskCanceled TaskState = "canceled"
)

// BackupRequest describes a backup or a restore. It holds no secret.
type BackupRequest struct {
	Request  string `json:"request"` // makes starting idempotent
	Location string `json:"location"`
	Backup   string `json:"backup"`            // the id to write or to restore
	Restore  string `json:"restore,omitempty"` // for a restore, the digest of the manifest
	Full     bool   `json:"full,omitempty"`
	Rate     uint64 `json:"rate,omitempty"` // bytes per second and node; zero: no limit
	Keep     uint32 `json:"keep,omitempty"` // set by the schedule
}

// BackupProgress is what the coordinator reports.
type BackupProgress struct {
	State      TaskState `json:"state"`
	Phase      string    `json:"phase,omitempty"`
	Parts      uint32    `json:"parts,omitempty"`
	TotalParts uint32    `json:"total_parts,omitempty"`
	Bytes      uint64    `json:"bytes,omitempty"`
	Error      string    `json:"error,omitempty"`
}

// BackupTask is a backup or restore that the meta leader runs or ran.
type BackupTask struct {
	BackupRequest
	BackupProgress
	StartedMillis int64 `json:"started"`
	EndedMillis   int64 `json:"ended,omitempty"`
}

// BackupSchedule starts backups at an interval. The zero value starts none.
type BackupSchedule struct {
	Location string        `json:"location,omitempty"`
	Every    time.Duration `json:"every,omitempty"`
	Keep     uint32        `json:"keep,omitempty"`
	Rate     uint64        `json:"rate,omitempty"`
}

// Backups is the stored state of backups and restores. It needs VersionBackup.
type Backups struct {
	Tasks          []BackupTask   `json:"tasks,omitempty"` // newest first; only that one can run
	Schedule       BackupSchedule `json:"schedule,omitzero"`
	NextMillis     int64          `json:"next,omitempty"`      // when the schedule is due
	LastGoodMillis int64          `json:"last_good,omitempty"` // start of the last complete backup
	// Loading is the restore whose rows the shards may hold in part. Nothing is served meanwhile.
	Loading BackupRequest `json:"loading,omitzero"`
	Staged  []byte        `json:"staged,omitempty"` // its catalog so far
	// RestoredFrom has the clusters that this one descends from, with the time of each restore.
	// It needs VersionLineage.
	RestoredFrom map[string]graph.Timestamp `json:"restored_from,omitempty"`
}

// Running returns the running task, or nil.
func (b *Backups) Running() *BackupTask {
	if len(b.Tasks) == 0 || b.Tasks[0].State != TaskRunning {
		return nil
	}
	return &b.Tasks[0]
}

// Task returns the task that a request started, or nil.
func (b *Backups) Task(request string) *BackupTask {
	i := slices.IndexFunc(b.Tasks, func(t BackupTask) bool { return t.Request == request })
	if i < 0 {
		return nil
	}
	return &b.Tasks[i]
}

// Backups returns the state of backups and restores.
func (s *Snapshot) Backups() *Backups { return &s.d.backups }

// Readable reports whether the versions that a read at a timestamp needs are retained.
func (s *Snapshot) Readable(at graph.Timestamp) bool {
	return at >= s.d.time.Safepoint || s.d.pins.has(at)
}

// StartBackup starts a backup or a restore. The safepoint stands still until it ends.
type StartBackup struct {
	BackupRequest
	NowMillis int64 `json:"now"`
}

// Kind implements Command.
func (*StartBackup) Kind() string { return "start-backup" }

func (c *StartBackup) stamp(s Stamp) error { c.NowMillis = s.NowMillis; return nil }

func (c *StartBackup) validate() error {
	return firstError(checkName("request id", c.Request, maxName),
		checkName("location", c.Location, maxText), checkName("backup id", c.Backup, maxName))
}

func (c *StartBackup) apply(d *data) (any, error) {
	b := &d.backups
	if err := d.mustBeFounded(); err != nil || b.Task(c.Request) != nil {
		return NoResult{}, err
	}
	if t := b.Running(); t != nil {
		return nil, conflict("backup %s is being written or restored", t.Backup).
			WithRemedy("wait for it, or run `cgctl backup cancel`")
	}
	if b.Loading.Restore != "" && b.Loading.Restore != c.Restore {
		return nil, d.restoring(graph.KindConflict)
	}
	if err := d.mustBeEmpty(); err != nil && c.Restore != "" {
		return nil, err
	}
	if c.Keep > 0 {
		b.NextMillis = c.NowMillis + b.Schedule.Every.Milliseconds()
	}
	task := BackupTask{c.BackupRequest, BackupProgress{State: TaskRunning}, c.NowMillis, 0}
	b.Tasks = append([]BackupTask{task}, b.Tasks[:min(len(b.Tasks), keptBackupTasks-1)]...)
	return NoResult{}, nil
}

// UpdateBackup records the progress or the end of a task. It does nothing if the task has ended.
type UpdateBackup struct {
	Request string `json:"request"`
	BackupProgress
	NowMillis int64 `json:"now"`
}

// Kind implements Command.
func (*UpdateBackup) Kind() string { return "update-backup" }

func (c *UpdateBackup) stamp(s Stamp) error { c.NowMillis = s.NowMillis; return nil }

func (c *UpdateBackup) validate() error { return checkText("error", c.Error, maxText) }

func (c *UpdateBackup) apply(d *data) (any, error) {
	b := &d.backups
	b.Tasks = slices.Clone(b.Tasks)
	t := b.Running()
	if t == nil || t.Request != c.Request {
		return NoResult{}, nil
	}
	if t.BackupProgress = c.BackupProgress; t.State != TaskRunning {
		t.EndedMillis = c.NowMillis
	}
	if t.State == TaskDone && t.Restore == "" {
		b.LastGoodMillis = t.StartedMillis
	}
	return NoResult{}, nil
}

// ScheduleBackups replaces the schedule. A changed schedule is due at once.
type ScheduleBackups struct{ BackupSchedule }

// Kind implements Command.
func (*ScheduleBackups) Kind() string { return "schedule-backups" }

func (*ScheduleBackups) stamp(Stamp) error { return nil }

func (c *ScheduleBackups) validate() error {
	if c.BackupSchedule == (BackupSchedule{}) {
		return nil
	}
	if c.Every < MinBackupInterval || c.Keep == 0 {
		return invalid("a schedule needs an interval of at least %v and must keep at least one backup",
			MinBackupInterval)
	}
	return checkName("location", c.Location, maxText)
}

func (c *ScheduleBackups) apply(d *data) (any, error) {
	if d.backups.Schedule != c.BackupSchedule {
		d.backups.Schedule, d.backups.NextMillis = c.BackupSchedule, 0
	}
	return NoResult{}, d.mustBeFounded()
}
