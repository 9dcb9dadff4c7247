package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/cmd/cgctl/importer"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/checkout"
)

// workFlags are the flags of a worker.
type workFlags struct {
	cache    string
	idle     time.Duration
	memory   int64 // MiB
	maxSize  int64 // MiB
	untilEOF bool
	roots    []string
}

func (a *app) jobWorkCommand() *cobra.Command {
	var w workFlags
	cmd := &cobra.Command{Use: "work", Short: "Run an ingest worker",
		Example: "  cgctl job work --memory-mib 4Gi --idle 10m",
		Long: "Run queued ingest jobs one at a time: clone or fetch the repository, then ingest it. " +
			"Nodes start their own workers (codegraphd --workers); additional workers can run on any " +
			"machine.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.work(cmd.Context(), w) }}
	f := cmd.Flags()
	f.StringVar(&w.cache, "cache", "",
		"directory for this worker's clones (default: in the user cache directory)")
	f.Var((*durationFlag)(&w.idle), "idle",
		"exit after this long without a job (default: never)")
	f.Var((*mibFlag)(&w.memory), "memory-mib",
		"soft memory limit, in MiB or with a unit; on Linux, the worker "+
			"exits at about twice this value (default: no limit)")
	f.Var((*mibFlag)(&w.maxSize), "max-size-mib",
		"maximum repository size, in MiB or with a unit (default: 16GiB)")
	f.StringSliceVar(&w.roots, "source-roots", nil,
		"read local repositories and credentials only under these directories (default: anywhere)")
	f.BoolVar(&w.untilEOF, "until-eof", false, "exit when standard input is closed")
	return cmd
}

func (a *app) work(ctx context.Context, f workFlags) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if f.untilEOF {
		go func() {
			_, _ = io.Copy(io.Discard, a.in)
			stop()
		}()
	}
	if err := limitMemory(f.memory << 20); err != nil {
		return err
	}
	if f.cache == "" {
		dir, err := os.UserCacheDir()
		if err != nil {
			return invalid("no cache directory for clones: %w", err).WithRemedy("set --cache")
		}
		f.cache = filepath.Join(dir, "codegraph", "worker")
	}
	for _, root := range f.roots {
		if !filepath.IsAbs(root) {
			return invalid("--source-roots: %q is not an absolute path", root)
		}
	}
	cache, err := checkout.Open(f.cache, checkout.Options{MaxBytes: f.maxSize << 20, Roots: f.roots})
	if err != nil {
		return err
	}
	defer cache.Close()
	host, err := os.Hostname()
	if err != nil {
		return err
	}
	id := fmt.Sprintf("%s pid %d %s", host, os.Getpid(), uuid.NewString()[:8])
	return a.connect(ctx, func(ctx context.Context, c *codegraph.Client) error {
		w := &importer.Worker{Importer: a.importer(c), Jobs: c, Repositories: c, Cache: cache,
			ID: id, Host: host}
		return w.Run(ctx, f.idle)
	})
}

// besideHeap is what the process needs beside what it works on, most of it never touched: stacks of
// threads, what Go and C set aside.
const besideHeap = 512 << 20

// limitMemory makes Go keep to a limit, and the process end at twice as much: the parsers' C code
// knows no limit, and a node may live beside it.
func limitMemory(limit int64) error {
	if limit <= 0 {
		return nil
	}
	debug.SetMemoryLimit(limit)
	most := hardMemoryLimit(runtime.GOOS, limit)
	if most == 0 {
		return nil
	}
	err := syscall.Setrlimit(syscall.RLIMIT_DATA, &syscall.Rlimit{Cur: most, Max: most})
	if err != nil {
		return graph.Errorf("", graph.KindInvalid, "cannot set the memory limit: %w", err)
	}
	return nil
}

// hardMemoryLimit returns zero on systems other than Linux: macOS rejects RLIMIT_DATA.
func hardMemoryLimit(system string, soft int64) uint64 {
	if system != "linux" {
		return 0
	}
	return uint64(2*soft + besideHeap)
}
