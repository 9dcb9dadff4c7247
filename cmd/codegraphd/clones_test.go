package main

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/codegraphdb/codegraph/node/settings"
)

func TestCleanClonesListsOncePerRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opts := &settings.Options{DataDir: t.TempDir()}
		for _, worker := range []string{"0", "1", "2"} {
			clone := filepath.Join(opts.DataDir, "workers", worker, "0123456789abcdef")
			if err := os.MkdirAll(clone, 0o700); err != nil {
				t.Fatal(err)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), 2*cleanClonesEvery+time.Millisecond)
		defer cancel()
		calls := 0
		cleanClones(ctx, opts, func() ([]string, bool) {
			calls++
			return nil, calls > 1
		})
		left, _ := filepath.Glob(filepath.Join(opts.DataDir, "workers", "*", "0123456789abcdef"))
		if calls != 2 || len(left) != 0 {
			t.Errorf("%d listings in two rounds; clones left: %v", calls, left)
		}
	})
}
