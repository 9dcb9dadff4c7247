package backup

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/graph"
)

// Writers and collectors exclude each other: each stores a lock and then lists the locks, so of two
// that overlap at least one sees the other. A collector then gives up, and a writer waits.
const (
	writerLock    = "write-"
	collectorLock = "gc-"

	lockRefresh = 20 * time.Second
	lockLost    = 90 * time.Second // without a refresh, the holder stops
	lockStale   = 5 * time.Minute  // and others ignore the lock
	lockPoll    = time.Second
)

// Write runs do while no blocks can be collected.
func (a *Archive) Write(ctx context.Context, id string, do func(context.Context) error) error {
	return a.hold(ctx, writerLock+id+"-", func(ctx context.Context, own string) error {
		for {
			other, err := a.liveLock(ctx, own, collectorLock)
			if err != nil {
				return err
			}
			if other == "" {
				return do(ctx)
			}
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(lockPoll):
			}
		}
	})
}

// hold keeps a lock fresh while do runs, and cancels do if it cannot.
func (a *Archive) hold(ctx context.Context, prefix string,
	do func(ctx context.Context, own string) error) error {
	own := prefix + rand.Text()
	ctx, cancel := context.WithCancelCause(ctx)
	lost := time.AfterFunc(lockLost, func() {
		cancel(graph.Errorf("", graph.KindUnavailable, "cannot write a lock at the backup location"))
	})
	var refreshing sync.WaitGroup
	defer func() {
		lost.Stop()
		cancel(nil)
		refreshing.Wait()
		soon, stop := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Second)
		defer stop()
		_ = a.Store.Delete(soon, lockDir+"/"+own) // otherwise it goes stale
	}()
	put := func() error { return a.Store.Put(ctx, lockDir+"/"+own, []byte(own)) }
	if err := put(); err != nil {
		return err
	}
	refreshing.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(lockRefresh):
			}
			if put() == nil {
				lost.Reset(lockLost)
			}
		}
	})
	err := do(ctx, own)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// liveLock returns a lock with a prefix, if there is one. Age is measured against the caller's own
// lock, so only the store's clock counts.
func (a *Archive) liveLock(ctx context.Context, own, prefix string) (string, error) {
	locks, err := a.Store.List(ctx, lockDir)
	if err != nil {
		return "", err
	}
	i := slices.IndexFunc(locks, func(o store.Object) bool { return o.Name == own })
	if i < 0 {
		return "", graph.Errorf("", graph.KindUnsupported, "the store does not list a new object").
			WithRemedy("use a store with read-after-write consistency")
	}
	for _, o := range locks {
		if !strings.HasPrefix(o.Name, prefix) {
			continue
		}
		if locks[i].Modified.Sub(o.Modified) < lockStale {
			return o.Name, nil
		}
		_ = a.Store.Delete(ctx, lockDir+"/"+o.Name) // ignored either way
	}
	return "", nil
}
