package backups

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// Together these stay under the minute within which a deleted backup's pin is released.
const (
	sweepEvery   = 10 * time.Second
	sweepTimeout = 30 * time.Second
)

// SweepPins releases the pins of deleted backups whenever this node leads the meta group. Backups
// are deleted without the cluster, so it has to poll their locations.
func (s *Service) SweepPins(ctx context.Context) {
	var archives map[string]*backup.Archive
	for pace.Sleep(ctx, sweepEvery) == nil {
		if s.Term() != 0 {
			archives = s.sweep(ctx, archives)
		}
	}
}

// sweep checks every pin once. It returns the archives that it used, by location, so that the next
// sweep can reuse their connections and credentials.
func (s *Service) sweep(ctx context.Context,
	open map[string]*backup.Archive) map[string]*backup.Archive {
	ctx, cancel := context.WithTimeout(ctx, sweepTimeout)
	defer cancel()
	var mu sync.Mutex
	var checks sync.WaitGroup
	working := map[string]*backup.Archive{}
	for _, p := range s.pins() {
		if p.Origin.Location == "" {
			continue
		}
		checks.Go(func() {
			archive, err := open[p.Origin.Location], error(nil)
			if archive == nil {
				archive, _, err = s.open(p.Origin.Location)
			}
			if err == nil {
				err = s.releaseIfDeleted(ctx, archive, p)
			}
			if err != nil {
				s.Logger.Debug("cannot check a backup's pin; keeping it", "pin", p.Name, "err", err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			working[p.Origin.Location] = archive
		})
	}
	checks.Wait()
	return working
}

func (s *Service) releaseIfDeleted(ctx context.Context, a *backup.Archive, p cluster.Pin) error {
	if deleted, err := a.Deleted(ctx, p.Origin.Backup, p.At); err != nil || !deleted {
		return err
	}
	s.pinning.Lock()
	defer s.pinning.Unlock()
	if !slices.Contains(s.pins(), p) { // a newer backup has moved it
		return nil
	}
	if err := s.propose(ctx, &cluster.RemovePin{Name: p.Name}); err != nil {
		return err
	}
	s.Logger.Info("released the pin of a deleted backup", "pin", p.Name, "backup", p.Origin.Backup)
	return nil
}
