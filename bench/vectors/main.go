// Command vectors compares package vector with hnswlib and Faiss at equal recall. It prints tables,
// writes a plot per data set, ends with a line of JSON and fails if a target is missed.
// Run it with `make bench-vector`; docs/design/vector-index.md describes the method.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"

	"github.com/codegraphdb/codegraph/vector"
)

type config struct {
	sets, python, out    string
	rows, efConstruction int
	prepare              bool
}

func main() {
	var c config
	flag.StringVar(&c.sets, "sets", "code", "data sets, separated by commas: code, million")
	flag.StringVar(&c.python, "python", "python3", "interpreter that has hnswlib and Faiss")
	flag.StringVar(&c.out, "out", ".", "directory for the plots and cached indexes")
	flag.IntVar(&c.rows, "rows", 0, "reduce every set to this many rows, for a trial run")
	flag.IntVar(&c.efConstruction, "efc", 100, "ef_construction of hnswlib")
	flag.BoolVar(&c.prepare, "prepare", false, "only build and cache the hnswlib indexes")
	flag.Parse()
	log.SetFlags(log.Ltime)
	if err := run(c); err != nil {
		log.Fatal(err)
	}
}

func run(c config) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	runtime.LockOSThread() // searches are timed by the CPU time of this thread
	if err := vector.CheckTier(); err != nil {
		return err
	}
	selected, err := selectSuites(c)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(c.out, 0o755); err != nil {
		return err
	}
	code, err := embedGoRoot(ctx)
	if err != nil {
		return err
	}
	r := report{Tier: vector.Tier(), Missed: []string{}}
	for _, s := range selected {
		if err := s.run(ctx, c, code.resized(s.rows)); err != nil {
			return fmt.Errorf("set %s: %w", s.Name, err)
		}
		if !c.prepare {
			r.addSuite(s)
		}
	}
	if c.prepare {
		return nil
	}
	if err := r.measureKernels(); err != nil {
		return err
	}
	r.printTargets()
	if err := json.NewEncoder(os.Stdout).Encode(r); err != nil {
		return err
	}
	if len(r.Missed) > 0 {
		return fmt.Errorf("missed: %s", strings.Join(r.Missed, "; "))
	}
	return nil
}
