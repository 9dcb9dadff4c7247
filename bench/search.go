package main

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	codegraph "github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/bench/drive"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

//go:embed testdata/search-queries.list
var searchQueries string

// The target: the 95th percentile of hybrid search with this many clients, in milliseconds.
const (
	searchClients   = 8
	searchTargetP95 = 20
)

// searchBench measures ranked search over one repository.
type searchBench struct {
	window  time.Duration
	cluster *cluster
	queries []string
	clients []*codegraph.Client // one per node
	report  searchReport
}

type searchReport struct {
	Input         string          `json:"input"`
	Nodes         int             `json:"nodes"`
	IngestSeconds float64         `json:"ingest_seconds"`
	DiskMB        float64         `json:"disk_per_node_mb"`
	FirstSeconds  float64         `json:"first_search_seconds"` // on the slowest node
	IndexBytes    int64           `json:"index_bytes"`          // on the largest node
	Evictions     int64           `json:"evictions"`            // on all nodes
	Latencies     []searchLatency `json:"latencies"`
	Missed        []string        `json:"missed"`
}

type searchLatency struct {
	Mode    string  `json:"mode"`
	Clients int     `json:"clients"`
	Ops     int     `json:"ops"`
	Failed  int     `json:"failed"`
	P50     float64 `json:"p50_ms"`
	P95     float64 `json:"p95_ms"`
	P99     float64 `json:"p99_ms"`
}

func searchCommand(ctx context.Context, args []string) (missed int, err error) {
	b := searchBench{queries: strings.Split(strings.TrimSpace(searchQueries), "\n")}
	flags := flag.NewFlagSet("search", flag.ExitOnError)
	bin := flags.String("bin", "bin", "directory of codegraphd and cgctl")
	inputs := flags.String("inputs", ".inputs", "directory of scripts/inputs.sh")
	flags.IntVar(&b.report.Nodes, "nodes", 3, "processes")
	flags.DurationVar(&b.window, "window", 5*time.Second, "duration of each measurement")
	_ = flags.Parse(args) // ExitOnError
	in, err := openInput(cmp.Or(flags.Arg(0), filepath.Join(*inputs, "kubernetes")))
	if err != nil {
		return 0, err
	}
	b.cluster, err = startCluster(ctx, *bin,
		localcluster.Options{Nodes: b.report.Nodes, Name: "bench", Insecure: true})
	if err != nil {
		return 0, err
	}
	defer func() {
		for _, client := range b.clients {
			err = errors.Join(err, client.Close())
		}
		err = errors.Join(err, b.cluster.stop())
	}()
	if err := b.run(ctx, in); err != nil {
		return 0, err
	}
	return len(b.report.Missed), b.report.print(os.Stdout)
}

func (b *searchBench) run(ctx context.Context, in input) error {
	began := time.Now()
	if err := b.cluster.ask(ctx, &ingested{}, "ingest", in.dir, "--name", in.name); err != nil {
		return err
	}
	b.report.Input, b.report.IngestSeconds = in.name, time.Since(began).Seconds()
	if err := b.firstSearches(ctx); err != nil {
		return err
	}
	b.report.Missed = []string{}
	for _, mode := range []queryv1.Ranking{queryv1.Ranking_RANKING_TEXT,
		queryv1.Ranking_RANKING_SEMANTIC, queryv1.Ranking_RANKING_HYBRID} {
		b.measure(ctx, mode, 1)
		b.measure(ctx, mode, searchClients)
	}
	return b.readUsage(ctx)
}

// firstSearches connects to each node and makes it build its index.
func (b *searchBench) firstSearches(ctx context.Context) error {
	for _, address := range b.cluster.local.Addresses() {
		client, err := codegraph.Dial(ctx, codegraph.Options{Addresses: []string{address}, Gateway: true})
		if err != nil {
			return err
		}
		b.clients = append(b.clients, client)
		began := time.Now()
		if err := searchOnce(ctx, client, b.queries[0], queryv1.Ranking_RANKING_HYBRID); err != nil {
			return err
		}
		b.report.FirstSeconds = max(b.report.FirstSeconds, time.Since(began).Seconds())
	}
	return nil
}

// searchOnce uses the defaults of cgctl search: ten results with three lines of source each.
func searchOnce(ctx context.Context, c *codegraph.Client, text string, mode queryv1.Ranking) error {
	resp, err := c.Search(ctx, &queryv1.SearchRequest{Text: text, Mode: mode, SnippetLines: 3})
	if err == nil && len(resp.GetSymbols()) == 0 && mode != queryv1.Ranking_RANKING_TEXT {
		return fmt.Errorf("no results for %q", text)
	}
	return err
}

func (b *searchBench) measure(ctx context.Context, mode queryv1.Ranking, clients int) {
	ms, failed := timeRequests(ctx, clients, b.window, os.Stderr, func(i int) error {
		return searchOnce(ctx, b.clients[i%len(b.clients)], b.queries[i%len(b.queries)], mode)
	})
	l := searchLatency{Mode: strings.ToLower(strings.TrimPrefix(mode.String(), "RANKING_")),
		Clients: clients, Ops: len(ms), Failed: failed, P50: drive.Quantile(ms, 0.5),
		P95: drive.Quantile(ms, 0.95), P99: drive.Quantile(ms, 0.99)}
	r := &b.report
	r.Latencies = append(r.Latencies, l)
	if failed > 0 || l.Ops == 0 {
		r.Missed = append(r.Missed, fmt.Sprintf("%s_%d_failed", l.Mode, clients))
	}
	if mode == queryv1.Ranking_RANKING_HYBRID && clients == searchClients && l.P95 > searchTargetP95 {
		r.Missed = append(r.Missed, "hybrid_p95")
	}
}

// readUsage reads the disk usage and the index metrics of every node.
func (b *searchBench) readUsage(ctx context.Context) error {
	local, r := b.cluster.local, &b.report
	for i := range local.Size() {
		disk, diskErr := diskUsage(local.DataDir(i))
		metrics, err := scrape(ctx, local.OpsAddress(i))
		if err := errors.Join(diskErr, err); err != nil {
			return err
		}
		find := func(name string) int {
			return slices.IndexFunc(metrics, func(m reading) bool { return m.name == name })
		}
		size := find("codegraph_search_index_bytes")
		evictions := find("codegraph_search_index_evictions_total")
		if size < 0 || evictions < 0 {
			return fmt.Errorf("%s has no search index metrics", local.OpsAddress(i))
		}
		r.DiskMB += megabytes(disk) / float64(local.Size())
		r.IndexBytes = max(r.IndexBytes, int64(metrics[size].value))
		r.Evictions += int64(metrics[evictions].value)
	}
	return nil
}

func (r *searchReport) print(out io.Writer) error {
	text := fmt.Appendf(nil, "%s on %d nodes: ingest %.1f s, disk %.0f MB per node\n"+
		"first search %.2f s, index %.1f MB per node, %d evictions\n", r.Input, r.Nodes,
		r.IngestSeconds, r.DiskMB, r.FirstSeconds, megabytes(r.IndexBytes), r.Evictions)
	text = fmt.Appendf(text, "%-9s %7s %7s %7s %8s %8s %8s\n", "MODE", "CLIENTS", "OPS", "FAILED",
		"P50 MS", "P95 MS", "P99 MS")
	for _, l := range r.Latencies {
		text = fmt.Appendf(text, "%-9s %7d %7d %7d %8.2f %8.2f %8.2f\n", l.Mode, l.Clients, l.Ops,
			l.Failed, l.P50, l.P95, l.P99)
	}
	text = fmt.Appendf(text, "target: hybrid p95 at most %d ms with %d clients\n", searchTargetP95,
		searchClients)
	_, err := out.Write(text)
	return errors.Join(err, json.NewEncoder(out).Encode(r))
}
