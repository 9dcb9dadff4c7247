package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	codegraph "github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/bench/drive"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// budgetBench asks for more memory than a query may have, again and again, and measures what others
// notice of it.
type budgetBench struct {
	out, log io.Writer
	bin      string
	inputs   string
	nodes    int
	clients  int
	window   time.Duration
	limit    int64 // of a node's memory, MiB

	client *codegraph.Client
	starts []string
}

func budgetCommand(ctx context.Context, args []string) (int, error) {
	b := budgetBench{out: os.Stdout, log: os.Stderr}
	flags := flag.NewFlagSet("budget", flag.ExitOnError)
	flags.StringVar(&b.bin, "bin", "bin", "directory of codegraphd and cgctl")
	flags.StringVar(&b.inputs, "inputs", ".inputs", "directory of scripts/inputs.sh")
	flags.IntVar(&b.nodes, "nodes", 3, "processes")
	flags.IntVar(&b.clients, "clients", 8, "clients that ask for callers")
	flags.DurationVar(&b.window, "window", 20*time.Second, "of each measurement")
	flags.Int64Var(&b.limit, "memory", 2048, "memory limit of a node, MiB")
	_ = flags.Parse(args) // ExitOnError
	dir := flags.Arg(0)
	if dir == "" {
		dir = filepath.Join(b.inputs, "kubernetes")
	}
	return b.run(ctx, dir)
}

// greedy collects every edge of the graph with both its ends.
const greedy = "MATCH (a)-[r]->(b) WITH collect([a,r,b]) AS x RETURN size(x)"

// neighbours is what the other clients see, in milliseconds.
type neighbours struct {
	Ops    int     `json:"ops"`
	Failed int     `json:"failed"`
	P50    float64 `json:"p50_ms"`
	P99    float64 `json:"p99_ms"`
}

func (b *budgetBench) run(ctx context.Context, dir string) (missed int, err error) {
	in, err := openInput(dir)
	if err != nil {
		return 0, err
	}
	c, err := startCluster(ctx, b.bin, localcluster.Options{Nodes: b.nodes, Name: "bench",
		Insecure: true, Args: []string{fmt.Sprintf("--memory-limit=%dMiB", b.limit)}})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, c.stop()) }()
	edges := int64(0)
	for _, name := range []string{in.name, in.name + "-again"} { // once, kubernetes just fits
		var took ingested
		if err := c.ask(ctx, &took, "ingest", in.dir, "--name", name); err != nil {
			return 0, err
		}
		edges += took.Edges
	}
	b.client, err = codegraph.Dial(ctx, codegraph.Options{Addresses: c.local.Addresses()})
	if err != nil {
		return 0, err
	}
	defer b.client.Close()
	if err := b.findStarts(ctx); err != nil {
		return 0, err
	}
	if _, err := b.measure(ctx); err != nil { // warm
		return 0, err
	}
	alone, err := b.measure(ctx)
	if err != nil {
		return 0, err
	}
	refused, beside, err := b.besideGreedy(ctx)
	if err != nil {
		return 0, err
	}
	peak, over := overLimit(b.limit<<20, c.pids()...)
	return b.print(budgetFigures{Input: in.name, Edges: edges, Alone: alone, Beside: beside,
		Refused: refused, PeakMB: float64(peak) / 1e6}, over)
}

// findStarts takes symbols that somebody calls.
func (b *budgetBench) findStarts(ctx context.Context) error {
	res, err := b.client.QueryAll(ctx, &queryv1.ExecuteRequest{
		Query: "MATCH (a:Function)<-[:CALLS]-(b:Function) RETURN DISTINCT a.key LIMIT 300"})
	if err != nil {
		return err
	}
	for _, row := range res.Rows {
		b.starts = append(b.starts, row[0].GetStringValue())
	}
	if len(b.starts) == 0 {
		return errors.New("no function of the input calls another one")
	}
	return nil
}

// measure lets all clients ask for callers.
func (b *budgetBench) measure(ctx context.Context) (n neighbours, err error) {
	var all []float64
	all, n.Failed = timeRequests(ctx, b.clients, b.window, b.log, func(i int) error {
		_, err := b.client.Callers(ctx, &queryv1.CallersRequest{
			Ref: codegraph.Ref(b.starts[i%len(b.starts)])})
		return err
	})
	n.Ops, n.P50, n.P99 = len(all), drive.Quantile(all, 0.5), drive.Quantile(all, 0.99)
	return n, ctx.Err()
}

// besideGreedy measures while one client asks for too much all the time; refused counts how often.
func (b *budgetBench) besideGreedy(ctx context.Context) (refused int, n neighbours, err error) {
	over, stop := context.WithCancel(ctx)
	var group sync.WaitGroup
	var failed error
	group.Go(func() {
		for over.Err() == nil && failed == nil {
			_, err := b.client.QueryAll(over, &queryv1.ExecuteRequest{Query: greedy,
				Options: &queryv1.ReadOptions{MaxEdges: 1 << 40}})
			named := graph.ReasonOf(err) == graph.ReasonMemory && strings.Contains(err.Error(), "256 MiB")
			switch {
			case named:
				refused++
			case over.Err() == nil:
				failed = fmt.Errorf("the greedy query ended with %v, not at its budget", err)
			}
		}
	})
	n, err = b.measure(ctx)
	stop()
	group.Wait()
	return refused, n, errors.Join(err, failed)
}

// budgetFigures are a run.
type budgetFigures struct {
	Input   string     `json:"input"`
	Edges   int64      `json:"edges"`
	Alone   neighbours `json:"alone"`
	Beside  neighbours `json:"beside"`
	Refused int        `json:"refused"`
	PeakMB  float64    `json:"peak_node_mb"`
	Missed  []string   `json:"missed"`
}

// latest is the bar for the 99th percentile of the others, in milliseconds.
const latest = 25

func (b *budgetBench) print(f budgetFigures, over error) (int, error) {
	f.Missed = []string{}
	for what, broken := range map[string]bool{
		"greedy_refused": f.Refused == 0, "others_failed": f.Alone.Failed+f.Beside.Failed > 0,
		"p50_doubled": f.Beside.P50 > 2*f.Alone.P50, "p99_over_25_ms": f.Beside.P99 > latest,
		"memory_limit": over != nil} {
		if broken {
			f.Missed = append(f.Missed, what)
		}
	}
	slices.Sort(f.Missed)
	fmt.Fprintf(b.out, "%-14s %8s %8s %8s %8s\n", "OTHER CLIENTS", "OPS", "FAILED", "P50 MS", "P99 MS")
	for _, row := range []struct {
		name string
		n    neighbours
	}{{"alone", f.Alone}, {"beside", f.Beside}} {
		fmt.Fprintf(b.out, "%-14s %8d %8d %8.2f %8.2f\n", row.name, row.n.Ops, row.n.Failed, row.n.P50,
			row.n.P99)
	}
	fmt.Fprintf(b.out, "%d greedy queries ended at 256 MiB; the largest node had %.0f MB\n", f.Refused,
		f.PeakMB)
	return len(f.Missed), json.NewEncoder(b.out).Encode(f)
}
