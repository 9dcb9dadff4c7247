package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/codegraphdb/codegraph/ingest/checkout"
	"github.com/codegraphdb/codegraph/node/settings"
)

const cleanClonesEvery = 2 * time.Second

// cleanClones removes the clones of deleted repositories while their worker is not running. A
// running worker holds the lock of its cache, and removes them itself.
func cleanClones(ctx context.Context, opts *settings.Options, sources func() ([]string, bool)) {
	tick := time.NewTicker(cleanClonesEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		root := filepath.Join(opts.DataDir, "workers")
		caches, _ := os.ReadDir(root) // missing until the first job
		if len(caches) == 0 {
			continue
		}
		urls, known := sources()
		if !known {
			continue
		}
		for _, entry := range caches {
			dir := filepath.Join(root, entry.Name())
			if filepath.Ext(dir) != "" || len(checkout.Orphans(dir, urls)) == 0 {
				continue
			}
			if cache, err := checkout.Open(dir, checkout.Options{}); err == nil {
				if err := errors.Join(cache.Retain(urls), cache.Close()); err != nil {
					opts.Logger.Warn("removing the clones of deleted repositories", "err", err)
				}
			}
		}
	}
}
