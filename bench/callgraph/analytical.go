package callgraph

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"time"

	codegraph "github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/bench/drive"
)

// onlyAnalytical is the value of Bench.Only that selects the analytical queries.
const onlyAnalytical = "analytical"

const (
	queryLimit  = 30 * time.Second // the most that a node allows
	warmUpRuns  = 20               // fewer if they take longer than Bench.Seconds
	leastRounds = 3                // for a query that is too slow for all rounds
)

// timing is the measurement of one query on one system.
type timing struct {
	System   string   `json:"system"`
	Median   *float64 `json:"median_ms"` // nil after an error
	Runs     int      `json:"runs"`
	Error    string   `json:"error,omitempty"`
	TimedOut bool     `json:"timed_out,omitempty"`

	samples []float64
}

// comparison is the measurement of one query on all systems.
type comparison struct {
	Query   string   `json:"query"`
	Rows    *int     `json:"rows"` // nil if no system answered
	Timings []timing `json:"timings"`

	statement statement
	want      [][]string // the first answer
	wantFrom  string
}

// analytical compares the analytical queries and the full scan with Neo4j and Kuzu.
func (b *Bench) analytical(ctx context.Context) (report *analyticalReport, err error) {
	dir, err := os.MkdirTemp("", "codegraph-bench-*")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	c, err := dial(ctx, b.Addresses)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	size, err := exportTables(ctx, c, dir)
	if err != nil {
		return nil, err
	}
	debug.FreeOSMemory()
	systems := []system{ownSystem(ctx, c)}
	for _, name := range []string{neo4j, kuzu} {
		if b.Alone {
			break
		}
		d, err := b.startPeer(ctx, name, dir)
		if err != nil {
			return nil, err
		}
		defer func() { _ = d.stop() }() // a driver that died shows in its timings
		systems = append(systems, system{name, d.execute})
	}
	if err := b.awaitTopology(ctx, c); err != nil {
		return nil, err
	}
	all, err := b.compareAll(ctx, append(slices.Clone(analyticalQueries), fullScan), systems)
	if err != nil {
		return nil, err
	}
	report = summarize(size, all[:len(all)-1], all[len(all)-1])
	if !b.Alone && !b.apart() {
		report.judge()
	}
	return report, nil
}

// awaitTopology waits until every node follows edges in memory, without reading a shard.
func (b *Bench) awaitTopology(ctx context.Context, c *codegraph.Client) error {
	if b.apart() {
		return nil
	}
	keys, err := queryRows(ctx, c, "MATCH ()-[:CALLS]->(f:Callable) RETURN f.key LIMIT 1", nil)
	if err != nil {
		return err
	}
	if len(keys) == 0 {
		return errors.New("the graph has no calls")
	}
	a := &asker{in: &drive.Inputs{Starts: []drive.Vertex{{Key: keys[0][0]}}}}
	for _, addr := range b.Addresses {
		if a.client, err = dial(ctx, []string{addr}); err != nil {
			return err
		}
		if err := errors.Join(b.awaitNode(ctx, a, addr), a.client.Close()); err != nil {
			return err
		}
	}
	return nil
}

// compareAll warms up every query on every system, then measures them in alternating rounds. It
// fails if any two answers to a query differ.
func (b *Bench) compareAll(ctx context.Context, statements []statement, systems []system) (
	[]*comparison, error) {
	var all []*comparison
	for _, s := range statements {
		c := &comparison{Query: s.name, statement: s, Timings: make([]timing, len(systems))}
		all = append(all, c)
		for i, sys := range systems {
			t := &c.Timings[i]
			t.System = sys.name
			for run := 0; run <= warmUpRuns && t.Error == "" && t.seconds() < b.Seconds; run++ {
				if err := errors.Join(c.run(sys, t), ctx.Err()); err != nil {
					return nil, err
				}
				if run == 0 { // planning must not use up the time meant for the JIT compiler
					t.samples = nil
				}
			}
			_, _ = fmt.Fprintf(b.Log, "bench: %s, %s: %d warm-up runs in %.1f s %s\n", s.name, sys.name,
				len(t.samples), t.seconds(), t.Error)
			t.samples = nil
		}
	}
	for round := range rounds {
		for _, c := range all {
			for i, sys := range systems {
				t := &c.Timings[i]
				if t.Error != "" || round >= leastRounds && t.seconds() > b.Seconds {
					continue
				}
				if err := errors.Join(c.run(sys, t), ctx.Err()); err != nil {
					return nil, err
				}
			}
		}
	}
	for _, c := range all {
		for i := range c.Timings {
			c.Timings[i].finish()
		}
	}
	return all, nil
}

// run executes the query once and records its time or its error in t.
func (c *comparison) run(sys system, t *timing) error {
	out := sys.execute(c.statement.text(sys.name), queryLimit)
	if out.Error != "" {
		t.Error, t.TimedOut = out.Error, out.Millis >= millis(queryLimit)
		return nil
	}
	t.samples = append(t.samples, out.Millis)
	if c.Rows == nil {
		c.Rows, c.want, c.wantFrom = new(len(out.Rows)), out.Rows, sys.name
	}
	for i := range min(len(c.want), len(out.Rows)) {
		if !slices.Equal(c.want[i], out.Rows[i]) {
			return fmt.Errorf("%s, row %d: %s returns %q, %s returns %q", c.Query, i+1, c.wantFrom,
				c.want[i], sys.name, out.Rows[i])
		}
	}
	if len(c.want) != len(out.Rows) {
		return fmt.Errorf("%s: %s returns %d rows, %s returns %d", c.Query, c.wantFrom, len(c.want),
			sys.name, len(out.Rows))
	}
	return nil
}

// seconds is the sum of the samples.
func (t *timing) seconds() (sum float64) {
	for _, ms := range t.samples {
		sum += ms / 1e3
	}
	return sum
}

func (t *timing) finish() {
	if t.Runs = len(t.samples); t.Error == "" {
		slices.Sort(t.samples)
		t.Median = new((t.samples[(t.Runs-1)/2] + t.samples[t.Runs/2]) / 2)
	}
}
