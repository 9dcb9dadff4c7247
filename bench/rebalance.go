package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/bench/drive"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

const (
	rebalanceRead  = "MATCH (f:Function {name: 'New'})<-[:CALLS]-(g) RETURN count(g)"
	rebalanceWrite = "UNWIND range(1, 64) AS n CREATE (:Probe {n: n})" // reaches nearly every shard
	rebalanceRest  = 10 * time.Second
)

type rebalanceReport struct {
	RestP99     float64  `json:"rest_p99_ms"`
	MovingP99   float64  `json:"moving_p99_ms"`
	SettlingP99 float64  `json:"settling_p99_ms"` // in the 10 s after the moves
	MoveSeconds float64  `json:"move_seconds"`
	Imbalance   float64  `json:"imbalance_percent"` // of the node farthest from the mean
	LaterMoves  int      `json:"later_moves"`
	ShardMB     float64  `json:"shard_mb"` // the largest, which is split
	RestWrite   float64  `json:"rest_longest_write_ms"`
	SplitWrite  float64  `json:"split_longest_write_ms"`
	MergeWrite  float64  `json:"merge_longest_write_ms"`
	Missed      []string `json:"missed"`
}

// rebalanceBench grows a cluster from three nodes to five, then splits and merges a shard.
type rebalanceBench struct {
	cluster *cluster
	db      *codegraph.Client
	report  rebalanceReport
}

func rebalanceCommand(ctx context.Context, args []string) (missed int, err error) {
	flags := flag.NewFlagSet("rebalance", flag.ExitOnError)
	bin := flags.String("bin", "bin", "directory of codegraphd and cgctl")
	inputs := flags.String("inputs", ".inputs", "directory of scripts/inputs.sh")
	_ = flags.Parse(args) // ExitOnError
	var b rebalanceBench
	b.cluster, err = startCluster(ctx, *bin,
		localcluster.Options{Nodes: 5, Name: "bench", Insecure: true})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, b.cluster.stop()) }()
	b.db, err = codegraph.Dial(ctx, codegraph.Options{Addresses: b.cluster.local.Addresses()})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, b.db.Close()) }()
	if err := b.grow(ctx, cmp.Or(flags.Arg(0), filepath.Join(*inputs, "kubernetes"))); err != nil {
		return 0, err
	}
	if err := b.reshard(ctx); err != nil {
		return 0, err
	}
	return b.report.print()
}

// during repeats a statement while cgctl runs, or for a fixed time without arguments. It returns
// the sorted latencies in milliseconds.
func (b *rebalanceBench) during(ctx context.Context, query string, args ...string) (
	latencies []float64, err error) {
	done := make(chan error, 1)
	go func() {
		if len(args) == 0 {
			time.Sleep(rebalanceRest)
			done <- nil
			return
		}
		done <- b.cluster.command(ctx, append(args, "--wait")...).Run()
	}()
	for len(done) == 0 && err == nil {
		began := time.Now()
		_, err = b.db.QueryAll(ctx, &queryv1.ExecuteRequest{Query: query})
		latencies = append(latencies, time.Since(began).Seconds()*1000)
		time.Sleep(2 * time.Millisecond)
	}
	slices.Sort(latencies)
	return latencies, errors.Join(err, <-done)
}

func (b *rebalanceBench) grow(ctx context.Context, source string) error {
	p, err := b.db.Placement(ctx)
	if err != nil {
		return err
	}
	spare := []string{p.GetNodes()[3].GetId(), p.GetNodes()[4].GetId()}
	err = b.cluster.command(ctx, append([]string{"node", "decommission", "--wait"}, spare...)...).Run()
	if err == nil {
		err = b.cluster.ask(ctx, &ingested{}, "ingest", source)
	}
	if err == nil {
		_, err = b.during(ctx, rebalanceRead) // warms the caches
	}
	if err != nil {
		return err
	}
	before, err := b.during(ctx, rebalanceRead)
	if err != nil {
		return err
	}
	began := time.Now()
	moving, err := b.during(ctx, rebalanceRead, append([]string{"node", "undrain"}, spare...)...)
	if err != nil {
		return err
	}
	b.report.MoveSeconds = time.Since(began).Seconds()
	ended, err := b.db.Placement(ctx)
	if err != nil {
		return err
	}
	// Nodes rebuild their caches after the moves, which must not raise the baseline.
	settling, err := b.during(ctx, rebalanceRead)
	if err != nil {
		return err
	}
	b.report.SettlingP99 = drive.Quantile(settling, 0.99)
	after, err := b.during(ctx, rebalanceRead)
	if err != nil {
		return err
	}
	// Five nodes read across the network where three do not, so the slower layout is the baseline.
	b.report.RestP99 = max(drive.Quantile(before, 0.99), drive.Quantile(after, 0.99))
	b.report.MovingP99 = drive.Quantile(moving, 0.99)
	p, err = b.db.Placement(ctx)
	b.report.balance(ended, p)
	return err
}

// balance compares the placement when the plan was done with one a while later.
func (r *rebalanceReport) balance(ended, later *adminv1.Placement) {
	var mean float64
	for _, n := range later.GetNodes() {
		mean += float64(n.GetBytes()) / float64(len(later.GetNodes()))
	}
	r.LaterMoves = len(later.GetSteps())
	for i, n := range later.GetNodes() {
		r.Imbalance = max(r.Imbalance, 100*math.Abs(float64(n.GetBytes())-mean)/mean)
		r.LaterMoves += max(int(n.GetReplicas())-int(ended.GetNodes()[i].GetReplicas()), 0)
	}
}

func (b *rebalanceBench) reshard(ctx context.Context) error {
	if err := b.cluster.command(ctx, "rebalance", "pause", "--wait").Run(); err != nil {
		return err
	}
	resp, err := b.db.Shards(ctx, false)
	if err != nil {
		return err
	}
	size := func(s *adminv1.ShardInfo) uint64 { return s.GetReplicas()[0].GetDiskBytes() }
	largest := slices.MaxFunc(resp.GetShards(), func(a, b *adminv1.ShardInfo) int {
		return cmp.Compare(size(a), size(b))
	})
	b.report.ShardMB = float64(size(largest)) / 1e6
	lowerHalf := len(resp.GetShards()) + 1
	for _, step := range []struct {
		longest *float64
		args    []string
	}{{&b.report.RestWrite, nil},
		{&b.report.SplitWrite, []string{"shard", "split", fmt.Sprint(largest.GetId())}},
		{&b.report.MergeWrite, []string{"shard", "merge", fmt.Sprint(lowerHalf)}}} {
		latencies, err := b.during(ctx, rebalanceWrite, step.args...)
		if err != nil {
			return fmt.Errorf("%v: %w", step.args, err)
		}
		*step.longest = slices.Max(latencies)
	}
	return nil
}

func (r *rebalanceReport) print() (missed int, err error) {
	r.Missed = []string{}
	for _, row := range []struct {
		name, text string
		met        bool
	}{
		{"read p99", fmt.Sprintf("%.1f ms at rest, %.1f ms during %.0f s of moves, %.1f ms just after",
			r.RestP99, r.MovingP99, r.MoveSeconds, r.SettlingP99), r.MovingP99 <= 2*r.RestP99},
		{"balance", fmt.Sprintf("within %.0f %% of the mean, %d later moves", r.Imbalance, r.LaterMoves),
			r.Imbalance <= 15 && r.LaterMoves == 0},
		{"longest write", fmt.Sprintf("%.0f ms at rest, %.0f ms splitting %.0f MB, %.0f ms merging",
			r.RestWrite, r.SplitWrite, r.ShardMB, r.MergeWrite), r.SplitWrite < 1000},
	} {
		fmt.Printf("%-14s %s\n", row.name, row.text)
		if !row.met {
			r.Missed = append(r.Missed, row.name)
		}
	}
	return len(r.Missed), json.NewEncoder(os.Stdout).Encode(r)
}
