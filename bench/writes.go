package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// maxWriteGrowth is how many times longer ten times the rows may take.
const maxWriteGrowth = 12

// writeTiming is the median time of one kind of write at both sizes.
type writeTiming struct {
	Kind    string  `json:"kind"`
	SmallMS float64 `json:"small_ms"`
	LargeMS float64 `json:"large_ms"`
	Ratio   float64 `json:"ratio"`
	Error   string  `json:"error,omitempty"`
}

// writeTarget is a node with rows ingested functions.
type writeTarget struct {
	cluster *cluster
	db      *codegraph.Client
	rows    int
	labels  int
}

func writesCommand(ctx context.Context, args []string) (missed int, err error) {
	flags := flag.NewFlagSet("writes", flag.ExitOnError)
	bin := flags.String("bin", "bin", "directory of codegraphd and cgctl")
	rows := flags.Int("rows", 1000, "the smaller number of rows")
	rounds := flags.Int("rounds", 3, "runs of each write, of which the median counts")
	only := flags.String("only", "", "regular expression for the kinds to run")
	_ = flags.Parse(args) // ExitOnError
	wanted, err := regexp.Compile(*only)
	if err != nil {
		return 0, err
	}
	small, large := &writeTarget{rows: *rows}, &writeTarget{rows: 10 * *rows}
	defer func() { err = errors.Join(err, small.stop(), large.stop()) }()
	if err := errors.Join(small.start(ctx, *bin), large.start(ctx, *bin)); err != nil {
		return 0, err
	}
	var timings []writeTiming
	for _, kind := range writeKinds {
		if !wanted.MatchString(kind.name) {
			continue
		}
		t := compareSizes(ctx, kind, small, large, max(*rounds, 1))
		if t.Error != "" || t.Ratio > maxWriteGrowth {
			missed++
		}
		fmt.Printf("%-24s %6.0f ms %6.0f ms %5.1fx %s\n", t.Kind, t.SmallMS, t.LargeMS, t.Ratio, t.Error)
		timings = append(timings, t)
	}
	return missed, json.NewEncoder(os.Stdout).Encode(timings)
}

func compareSizes(ctx context.Context, kind writeKind, small, large *writeTarget,
	rounds int) writeTiming {
	var times [2][]float64
	for range rounds {
		for i, target := range []*writeTarget{small, large} {
			took, err := target.measure(ctx, kind)
			if err != nil {
				return writeTiming{Kind: kind.name, Error: fmt.Sprintf("%d rows: %v", target.rows, err)}
			}
			times[i] = append(times[i], took.Seconds()*1000)
		}
	}
	slices.Sort(times[0])
	slices.Sort(times[1])
	a, b := times[0][rounds/2], times[1][rounds/2]
	return writeTiming{Kind: kind.name, SmallMS: a, LargeMS: b, Ratio: b / a}
}

func (w *writeTarget) start(ctx context.Context, bin string) (err error) {
	w.cluster, err = startCluster(ctx, bin,
		localcluster.Options{Nodes: 1, Name: "bench", Insecure: true})
	if err != nil {
		return err
	}
	w.db, err = codegraph.Dial(ctx, codegraph.Options{Addresses: w.cluster.local.Addresses()})
	if err != nil {
		return err
	}
	var source strings.Builder
	for i := 1; i <= w.rows; i++ {
		fmt.Fprintf(&source, "def f%d():\n    return f%d()\n", i, max(i-1, 1))
	}
	dir := filepath.Join(w.cluster.dir, "chain")
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	err = os.WriteFile(filepath.Join(dir, "chain.py"), []byte(source.String()), 0o600)
	if err != nil {
		return err
	}
	return w.cluster.ask(ctx, &ingested{}, "ingest", dir)
}

func (w *writeTarget) stop() (err error) {
	if w.db != nil {
		err = w.db.Close()
	}
	if w.cluster != nil {
		err = errors.Join(err, w.cluster.stop())
	}
	return err
}

// measure times a write until all its shards have applied it, which a strong read waits for.
func (w *writeTarget) measure(ctx context.Context, kind writeKind) (time.Duration, error) {
	w.labels++
	fill := strings.NewReplacer("@", "L"+strconv.Itoa(w.labels), "$n", strconv.Itoa(w.rows))
	run := func(statements ...string) error {
		for _, text := range slices.Concat(statements, []string{"MATCH (v:@Unused) RETURN count(v)"}) {
			_, err := w.db.QueryAll(ctx, &queryv1.ExecuteRequest{Query: fill.Replace(text),
				Options: &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_STRONG}})
			if err != nil {
				return err
			}
		}
		return nil
	}
	if err := run(kind.setup...); err != nil {
		return 0, err
	}
	began := time.Now()
	err := run(kind.statement)
	took := time.Since(began)
	// The number of indexes is limited.
	if slices.Contains(kind.setup, makeUnique) || kind.statement == makeUnique {
		return took, errors.Join(err, run("DROP CONSTRAINT @ IF EXISTS"))
	}
	return took, errors.Join(err, run("DROP INDEX @ IF EXISTS"))
}
