package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/codegraphdb/codegraph/bench/resolve"
)

// cost is what it took to bring one tree to one place: a column of the table.
type cost struct {
	Name     string  `json:"name"`
	Lines    int64   `json:"lines,omitempty"`
	WallS    float64 `json:"wall_s"`
	CPUS     float64 `json:"cpu_s"` // user and system, of all processes
	PeakMB   float64 `json:"peak_mb"`
	DiskMB   float64 `json:"disk_mb,omitempty"` // of one copy
	Vertices int64   `json:"vertices,omitempty"`
	Edges    int64   `json:"edges,omitempty"`
	Calls    int64   `json:"call_pairs,omitempty"` // distinct, both ends callable and in the tree
	OthersS  float64 `json:"cpu_others_s"`         // of the machine, while it ran: not ours
	// Of the vertices and pairs of calls, those that the compiler confirms; 0: it was not asked.
	TrueVertices int64 `json:"vertices_confirmed,omitempty"`
	TrueCalls    int64 `json:"call_pairs_confirmed,omitempty"`

	claims *resolve.Claims
}

func (c *cost) linesPerS() float64 { return float64(c.Lines) / c.WallS }

// comparison is a tree taken into nodes, into a node, and by another code graph, in one run; and
// what extraction costs alone, beside bare parsing.
type comparison struct {
	Input   string `json:"input"`
	Peer    cost   `json:"peer"`
	Nodes   cost   `json:"nodes"`
	Single  cost   `json:"single"`
	Extract cost   `json:"extract"`
	Bare    cost   `json:"bare"`
	// Confirmed tells whether a compiler was asked; if not, the confirmed counts are not measured.
	Confirmed bool `json:"confirmed"`
}

// missed names the bars that a comparison does not reach (B2). Rates count for inputs of barLines
// lines and more.
func (c *comparison) missed() []string {
	large := c.Nodes.Lines >= barLines
	out := []string{}
	for _, bar := range []struct {
		name string
		ok   bool
	}{
		{"nodes_lines_per_s", !large || c.Nodes.linesPerS() >= 40_000},
		{"nodes_speed", c.Nodes.WallS*3 <= c.Peer.WallS},
		{"nodes_cpu", c.Nodes.CPUS <= 0.6*c.Peer.CPUS},
		{"nodes_memory", c.Nodes.PeakMB <= 4096},
		{"nodes_disk", c.Nodes.DiskMB <= 0.5*c.Peer.DiskMB},
		{"vertices_confirmed", !c.Confirmed || c.Nodes.TrueVertices >= c.Peer.TrueVertices},
		{"call_pairs_confirmed", !c.Confirmed || c.Nodes.TrueCalls >= c.Peer.TrueCalls},
		{"single_lines_per_s", !large || c.Single.linesPerS() >= 70_000},
		{"single_cpu", c.Single.CPUS <= 0.3*c.Peer.CPUS},
		{"extract_cpu", 0.6*c.Extract.CPUS <= c.Bare.CPUS},
	} {
		if !bar.ok {
			out = append(out, bar.name)
		}
	}
	return out
}

// notMeasured names the targets that this run can neither meet nor miss.
func (c *comparison) notMeasured() []string {
	if c.Confirmed {
		return []string{}
	}
	return []string{"vertices_confirmed", "call_pairs_confirmed"}
}

func compareCommand(ctx context.Context, args []string) (int, error) {
	b := ingestBench{out: os.Stdout, log: os.Stderr}
	flags := flag.NewFlagSet("compare", flag.ExitOnError)
	flags.StringVar(&b.bin, "bin", "bin", "directory of codegraphd and cgctl")
	flags.IntVar(&b.nodes, "nodes", 3, "processes")
	peers := flags.String("peers", ".inputs/peers", "directory of scripts/peers.sh")
	oracle := flags.String("oracle", "", "directory with the tree as src, and oracle.jsonl")
	_ = flags.Parse(args) // ExitOnError
	dir := flags.Arg(0)
	if *oracle != "" && dir == "" {
		dir = filepath.Join(*oracle, "src")
	}
	if dir == "" || flags.NArg() > 1 {
		return 0, errors.New("bench compare takes one directory")
	}
	in, err := openInput(dir)
	if err != nil {
		return 0, err
	}
	c := comparison{Input: in.name}
	if err := b.compare(ctx, in, *peers, &c); err != nil {
		return 0, err
	}
	if *oracle != "" {
		if err := c.confirm(ctx, in, *oracle); err != nil {
			return 0, err
		}
	}
	printCosts(b.out, c.Peer, c.Nodes, c.Single, c.Extract, c.Bare)
	missed, notMeasured := c.missed(), c.notMeasured()
	for _, name := range notMeasured {
		fmt.Fprintf(b.out, "%s: not measured (needs ORACLE=dir)\n", name)
	}
	last, err := json.Marshal(struct {
		comparison
		NotMeasured []string `json:"not_measured"`
		Missed      []string `json:"missed"`
	}{c, notMeasured, missed})
	if err != nil {
		return 0, err
	}
	_, err = fmt.Fprintf(b.out, "%s\n", last)
	return len(missed), err
}

func (b *ingestBench) compare(ctx context.Context, in input, peers string, c *comparison) (
	err error) {
	say := func(what string) { fmt.Fprintf(b.log, "bench: %s: %s\n", in.name, what) }
	say("bare parsing, then extraction")
	if c.Bare, err = extractAlone(ctx, in, "-bare"); err != nil {
		return err
	}
	if c.Extract, err = extractAlone(ctx, in); err != nil {
		return err
	}
	say(fmt.Sprintf("%d nodes", b.nodes))
	if c.Nodes, err = b.into(ctx, in); err != nil {
		return err
	}
	say("one node")
	single := *b
	single.nodes = 1
	if c.Single, err = single.into(ctx, in); err != nil {
		return err
	}
	printCosts(b.log, c.Nodes, c.Single, c.Extract, c.Bare) // the peer takes minutes, and may fail
	say("its peer")
	c.Peer, err = runPeer(ctx, in, peers)
	return err
}

// confirm asks what a compiler has said of the tree how much of both graphs is true.
func (c *comparison) confirm(ctx context.Context, in input, oracle string) error {
	o, err := resolve.OpenOracle(oracle)
	if err != nil {
		return err
	}
	if c.Nodes.claims, err = resolve.ClaimsOf(ctx, in.dir); err != nil {
		return err
	}
	for _, of := range []*cost{&c.Nodes, &c.Peer} {
		got := o.Confirm(of.claims)
		of.TrueVertices, of.TrueCalls = int64(got.Definitions), int64(got.Calls)
	}
	c.Confirmed = true
	return nil
}

// into takes an input into fresh nodes.
func (b *ingestBench) into(ctx context.Context, in input) (cost, error) {
	var calls int64
	b.after = func(ctx context.Context, c *cluster) (err error) {
		calls, err = countCalls(ctx, c)
		return err
	}
	f, err := b.measure(ctx, in, false)
	name := fmt.Sprintf("%d nodes", b.nodes)
	if b.nodes == 1 {
		name = "1 node"
	}
	return cost{Name: name, Lines: f.Lines, WallS: f.WallS, CPUS: f.CPUNodesS + f.CPUClientS,
		PeakMB: f.PeakAllMB, DiskMB: f.DiskMB, Vertices: f.Vertices, Edges: f.Edges, Calls: calls,
		OthersS: f.CPUOthersS}, err
}

func countCalls(ctx context.Context, c *cluster) (int64, error) {
	var a answer
	err := c.ask(ctx, &a, "query", "MATCH (:Callable)-[r:CALLS]->(:Callable) RETURN count(r)")
	if err != nil || len(a.Rows) != 1 || len(a.Rows[0]) != 1 {
		return 0, fmt.Errorf("the number of calls: %d rows, %w", len(a.Rows), err)
	}
	return strconv.ParseInt(string(a.Rows[0][0]), 10, 64)
}

// extractAlone runs `bench extract` in a process of its own.
func extractAlone(ctx context.Context, in input, flags ...string) (cost, error) {
	self, err := os.Executable()
	if err != nil {
		return cost{}, err
	}
	before, err := machineSeconds()
	if err != nil {
		return cost{}, err
	}
	cmd := exec.CommandContext(ctx, self, append(append([]string{"extract"}, flags...), in.dir)...)
	cmd.Stderr, cmd.WaitDelay = os.Stderr, 10*time.Second
	out, err := cmd.Output()
	if err != nil {
		return cost{}, fmt.Errorf("bench extract: %w", err)
	}
	var x extracted
	if err := json.Unmarshal(out, &x); err != nil {
		return cost{}, fmt.Errorf("bench extract said %q: %w", out, err)
	}
	after, err := machineSeconds()
	whole, _ := clientUsage(cmd)
	name := "extract"
	if len(flags) > 0 {
		name = "parse"
	}
	return cost{Name: name, Lines: x.Lines, WallS: x.WallS, CPUS: x.CPUS, PeakMB: x.PeakMB,
		Vertices: x.Vertices, Edges: x.Edges, OthersS: max(0, after-before-whole)}, err
}

// printCosts prints a row per figure and a column per cost.
func printCosts(w io.Writer, costs ...cost) {
	one := func(x float64) string {
		if x == 0 {
			return "-"
		}
		return strconv.FormatFloat(x, 'f', 1, 64)
	}
	count := func(n int64) string {
		if n == 0 {
			return "-"
		}
		return strconv.FormatInt(n, 10)
	}
	for _, row := range []struct {
		name  string
		value func(c *cost) string
	}{
		{"", func(c *cost) string { return c.Name }},
		{"lines", func(c *cost) string { return count(c.Lines) }},
		{"wall s", func(c *cost) string { return one(c.WallS) }},
		{"lines/s", func(c *cost) string { return count(int64(c.linesPerS())) }},
		{"CPU s", func(c *cost) string { return one(c.CPUS) }},
		{"CPU s, others", func(c *cost) string { return one(c.OthersS) }},
		{"peak MB, all together", func(c *cost) string { return one(c.PeakMB) }},
		{"disk MB per replica", func(c *cost) string { return one(c.DiskMB) }},
		{"vertices", func(c *cost) string { return count(c.Vertices) }},
		{"edges", func(c *cost) string { return count(c.Edges) }},
		{"distinct CALLS pairs", func(c *cost) string { return count(c.Calls) }},
		{"vertices, confirmed", func(c *cost) string { return count(c.TrueVertices) }},
		{"CALLS, confirmed", func(c *cost) string { return count(c.TrueCalls) }},
	} {
		fmt.Fprintf(w, "%-22s", row.name)
		for i := range costs {
			fmt.Fprintf(w, " %12s", row.value(&costs[i]))
		}
		fmt.Fprintln(w)
	}
}
