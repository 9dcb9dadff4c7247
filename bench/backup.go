package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// backupStep is one timed cgctl command. Bytes is what it uploaded or downloaded.
type backupStep struct {
	Seconds float64 `json:"seconds"`
	Bytes   int64   `json:"bytes,string,omitempty"`
}

func (s *backupStep) run(ctx context.Context, c *cluster, args ...string) error {
	began := time.Now()
	err := c.ask(ctx, s, args...)
	s.Seconds = time.Since(began).Seconds()
	return err
}

type backupReport struct {
	IngestSeconds float64    `json:"ingest_seconds"`
	Full          backupStep `json:"full"`
	Incremental   backupStep `json:"incremental"`
	Restore       backupStep `json:"restore"`
	Missed        []string   `json:"missed"`
}

func backupCommand(ctx context.Context, args []string) (int, error) {
	flags := flag.NewFlagSet("backup", flag.ExitOnError)
	bin := flags.String("bin", "bin", "directory of codegraphd and cgctl")
	inputs := flags.String("inputs", ".inputs", "directory of scripts/inputs.sh")
	nodes := flags.Int("nodes", 3, "processes")
	to := flags.String("to", "s3://backups/bench?endpoint="+
		cmp.Or(os.Getenv("CODEGRAPH_TEST_S3"), "unset"), "backup location")
	_ = flags.Parse(args) // ExitOnError
	onNewCluster := func(do func(*cluster) error) error {
		c, err := startCluster(ctx, *bin,
			localcluster.Options{Nodes: *nodes, Name: "bench", Insecure: true})
		if err != nil {
			return err
		}
		return errors.Join(do(c), c.stop())
	}
	r := backupReport{Missed: []string{}}
	err := onNewCluster(func(c *cluster) error {
		return r.backUp(ctx, c, cmp.Or(flags.Arg(0), filepath.Join(*inputs, "kubernetes")), *to)
	})
	if err == nil {
		err = onNewCluster(func(c *cluster) error {
			return r.Restore.run(ctx, c, "restore", "--from", *to, "--wait")
		})
	}
	if err != nil {
		return 0, err
	}
	return r.print()
}

// backUp ingests a copy of a Go tree, and backs up before and after a change to one file.
func (r *backupReport) backUp(ctx context.Context, c *cluster, source, to string) error {
	tree := filepath.Join(c.dir, "tree")
	if err := os.CopyFS(tree, os.DirFS(source)); err != nil {
		return err
	}
	began := time.Now()
	if err := c.ask(ctx, &ingested{}, "ingest", tree); err != nil {
		return err
	}
	r.IngestSeconds = time.Since(began).Seconds()
	if err := r.Full.run(ctx, c, "backup", "create", "--to", to, "--wait"); err != nil {
		return err
	}
	if err := shiftLines(tree); err != nil {
		return err
	}
	if err := c.ask(ctx, &ingested{}, "ingest", tree); err != nil {
		return err
	}
	return r.Incremental.run(ctx, c, "backup", "create", "--to", to, "--wait")
}

// shiftLines moves every symbol of one Go file down by a line.
func shiftLines(tree string) error {
	list, err := functions(tree)
	if err != nil || len(list) == 0 {
		return cmp.Or(err, errors.New("the input has no Go functions"))
	}
	file := filepath.Join(tree, list[len(list)/2].path)
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return os.WriteFile(file, append([]byte("\n"), text...), 0o600)
}

func (r *backupReport) print() (missed int, err error) {
	fmt.Printf("%-12s %6.1f s\n", "ingest", r.IngestSeconds)
	for _, row := range []struct {
		name string
		backupStep
		met bool
	}{{"full", r.Full, r.Full.Seconds < r.IngestSeconds},
		{"incremental", r.Incremental, 50*r.Incremental.Bytes < r.Full.Bytes},
		{"restore", r.Restore, r.Restore.Seconds < r.IngestSeconds}} {
		fmt.Printf("%-12s %6.1f s %10.3f MB\n", row.name, row.Seconds, float64(row.Bytes)/1e6)
		if !row.met {
			r.Missed = append(r.Missed, row.name)
		}
	}
	return len(r.Missed), json.NewEncoder(os.Stdout).Encode(r)
}
