package backups

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// baseLifetime is how long a backup's timestamp stays pinned, so that the next backup can find
// every deletion since. It covers a weekly schedule.
const baseLifetime = 8 * 24 * time.Hour

const (
	basePin  = "backup-"
	maxBases = 4 // locations with a pin; each delays garbage collection
)

func pinName(location string) string {
	return fmt.Sprintf("%s%.8x", basePin, sha256.Sum256([]byte(location)))
}

// pinBase moves the location's pin. Without the pin, the next backup may have to be a full one.
func (t *task) pinBase(ctx context.Context, at graph.Timestamp) {
	t.pinning.Lock()
	defer t.pinning.Unlock()
	now := time.Now()
	add := &cluster.AddPin{Name: pinName(t.Location), At: at, NowMillis: now.UnixMilli(),
		ExpiresMillis: now.Add(baseLifetime).UnixMilli()}
	if t.state().Version() >= cluster.VersionPinOrigin {
		add.Origin = cluster.PinOrigin{Backup: t.Backup, Location: t.Location}
	}
	err := t.propose(ctx, &cluster.RemovePin{Name: add.Name})
	if others := t.pins(); err == nil && len(others) >= maxBases {
		oldest := slices.MinFunc(others, func(a, b cluster.Pin) int { return cmp.Compare(a.At, b.At) })
		err = t.propose(ctx, &cluster.RemovePin{Name: oldest.Name})
	}
	if err == nil {
		err = t.propose(ctx, add)
	}
	if err != nil {
		t.Logger.Warn("cannot pin the backup's timestamp", "backup", t.Backup, "err", err)
	}
}

// pins returns the pins of backups, with their origins as far as those are known.
func (s *Service) pins() (out []cluster.Pin) {
	state := s.state()
	for _, p := range state.Pins() {
		if strings.HasPrefix(p.Name, basePin) {
			p.Origin = cmp.Or(p.Origin, inferOrigin(p, state.Backups()))
			out = append(out, p)
		}
	}
	return out
}

// inferOrigin finds the backup of a pin that was made before VersionPinOrigin: the task at its
// location that was running when it was added. Without that task, only the schedule can name the
// location.
func inferOrigin(p cluster.Pin, b *cluster.Backups) (origin cluster.PinOrigin) {
	if pinName(b.Schedule.Location) == p.Name {
		origin.Location = b.Schedule.Location
	}
	for _, t := range b.Tasks {
		if pinName(t.Location) != p.Name {
			continue
		}
		origin.Location = t.Location
		if t.Restore == "" && t.StartedMillis <= p.AddedMillis {
			origin.Backup = t.Backup
			break
		}
	}
	return origin
}

func pinMessage(p cluster.Pin) *adminv1.BackupPin {
	return &adminv1.BackupPin{Name: p.Name, BackupId: p.Origin.Backup, Location: p.Origin.Location,
		Timestamp: uint64(p.At), ExpiresMillis: p.ExpiresMillis}
}

// ListBackupPins implements BackupPinService.
func (s *Service) ListBackupPins(ctx context.Context, _ *adminv1.ListBackupPinsRequest) (
	*adminv1.ListBackupPinsResponse, error) {
	if err := s.Sync(ctx); err != nil {
		return nil, err
	}
	out := &adminv1.ListBackupPinsResponse{}
	for _, p := range s.pins() {
		out.Pins = append(out.Pins, pinMessage(p))
	}
	return out, nil
}

// ReleaseBackupPin implements BackupPinService.
func (s *Service) ReleaseBackupPin(ctx context.Context, req *adminv1.ReleaseBackupPinRequest) (
	*adminv1.ReleaseBackupPinResponse, error) {
	if err := s.Sync(ctx); err != nil {
		return nil, err
	}
	name := req.GetName()
	for _, p := range s.pins() {
		if name != "" && (name == p.Name || name == p.Origin.Backup) {
			return &adminv1.ReleaseBackupPinResponse{Pin: pinMessage(p)},
				s.propose(ctx, &cluster.RemovePin{Name: p.Name})
		}
	}
	return nil, graph.Errorf("", graph.KindNotFound, "there is no backup pin %.80q", name).
		WithRemedy("`cgctl backup pin list` shows the pins")
}
