package backup

import (
	"context"
	"strings"

	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/graph"
)

// Collected counts the objects that no backup needs.
type Collected struct {
	Objects int   `json:"objects"`
	Bytes   int64 `json:"bytes"`
}

// Collect deletes the blocks that no backup needs; with dryRun it only counts them. It deletes
// nothing while a backup is being written or a manifest cannot be read.
func (a *Archive) Collect(ctx context.Context, dryRun bool) (c Collected, err error) {
	err = a.hold(ctx, collectorLock, func(ctx context.Context, own string) error {
		if writer, err := a.liveLock(ctx, own, writerLock); err != nil {
			return err
		} else if writer != "" {
			return graph.Errorf("", graph.KindConflict, "a backup is being written (lock %q)", writer).
				WithRemedy("retry when it has ended; the lock of a killed node expires in %v", lockStale)
		}
		needed := map[string]bool{}
		err := a.each(ctx, func(m *Manifest) error {
			for _, b := range m.Blocks() {
				needed[b.Digest] = true
			}
			return nil
		})
		if err == nil {
			c, err = a.sweep(ctx, needed, dryRun)
		}
		return err
	})
	return c, err
}

func (a *Archive) sweep(ctx context.Context, needed map[string]bool, dryRun bool) (
	c Collected, err error) {
	objects, err := a.Store.List(ctx, blockDir)
	if err != nil {
		return c, err
	}
	for _, o := range objects {
		ours := digestPattern.MatchString(o.Name) || strings.HasPrefix(o.Name, store.TempPrefix)
		if !ours || needed[o.Name] {
			continue
		}
		if !dryRun {
			if err := a.Store.Delete(ctx, blockDir+"/"+o.Name); err != nil {
				return c, err
			}
		}
		c.Objects, c.Bytes = c.Objects+1, c.Bytes+o.Size
	}
	return c, nil
}

// Expire deletes all but the newest keep scheduled backups of a cluster, and collects their blocks.
func (a *Archive) Expire(ctx context.Context, clusterID string, keep int) error {
	err := a.each(ctx, func(m *Manifest) error {
		if !m.Scheduled || m.ClusterID != clusterID {
			return nil
		}
		if keep--; keep >= 0 {
			return nil
		}
		return a.Store.Delete(ctx, manifestDir+"/"+m.ID)
	})
	if err == nil {
		_, err = a.Collect(ctx, false)
	}
	return err
}

// each visits the backups, newest first.
func (a *Archive) each(ctx context.Context, visit func(*Manifest) error) error {
	ids, err := a.IDs(ctx)
	for i := 0; i < len(ids) && err == nil; i++ {
		var m *Manifest
		if m, err = a.Manifest(ctx, ids[i]); err == nil {
			err = visit(m)
		}
	}
	return err
}
