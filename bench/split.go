package main

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

type splitReport struct {
	ShardMB    float64   `json:"shard_mb"`
	RestWrite  float64   `json:"rest_longest_write_ms"`
	SplitWrite []float64 `json:"split_longest_write_ms"` // of the shard, then of each half
}

// splitCommand fills one shard on three nodes, and measures how long writes wait while it splits.
func splitCommand(ctx context.Context, args []string) (missed int, err error) {
	flags := flag.NewFlagSet("split", flag.ExitOnError)
	bin := flags.String("bin", "bin", "directory of codegraphd and cgctl")
	size := flags.Float64("mb", 1000, "size of the shard on disk, in MB")
	_ = flags.Parse(args) // ExitOnError
	var b rebalanceBench
	b.cluster, err = startCluster(ctx, *bin,
		localcluster.Options{Nodes: 3, Name: "bench", Insecure: true, Args: []string{"--shards=1"}})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, b.cluster.stop()) }()
	b.db, err = codegraph.Dial(ctx, codegraph.Options{Addresses: b.cluster.local.Addresses()})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, b.db.Close()) }()
	if err := b.cluster.command(ctx, "rebalance", "pause", "--wait").Run(); err != nil {
		return 0, err
	}
	var report splitReport
	if report.ShardMB, err = fillShard(ctx, b.db, *size); err != nil {
		return 0, err
	}
	for _, args := range [][]string{nil, {"shard", "split", "1"}, {"shard", "split", "2"},
		{"shard", "split", "3"}} {
		latencies, err := b.during(ctx, rebalanceWrite, args...)
		if err != nil {
			return 0, fmt.Errorf("%v: %w", args, err)
		}
		if args == nil {
			report.RestWrite = slices.Max(latencies)
		} else {
			report.SplitWrite = append(report.SplitWrite, slices.Max(latencies))
		}
	}
	fmt.Printf("longest write  %.0f ms at rest, %.0f ms splitting %.0f MB, %.0f ms for its halves\n",
		report.RestWrite, report.SplitWrite[0], report.ShardMB, report.SplitWrite[1:])
	if report.SplitWrite[0] >= 1000 {
		missed++
	}
	return missed, json.NewEncoder(os.Stdout).Encode(report)
}

// fillShard writes vertices with 4 KiB of random text until a node's shards have so many MB.
func fillShard(ctx context.Context, db *codegraph.Client, mb float64) (float64, error) {
	noise, raw := rand.NewChaCha8([32]byte{1}), make([]byte, 3<<10)
	for written := 0.0; ; written += 2 {
		if written >= mb { // compression makes it a quarter less
			resp, err := db.Shards(ctx, false)
			if err != nil {
				return 0, err
			}
			if have := float64(resp.GetShards()[0].GetReplicas()[0].GetDiskBytes()) / 1e6; have >= mb {
				return have, nil
			}
		}
		texts := &queryv1.ListValue{}
		for range 500 {
			_, _ = noise.Read(raw) // never fails
			text := &queryv1.Value_StringValue{StringValue: base64.StdEncoding.EncodeToString(raw)}
			texts.Values = append(texts.Values, &queryv1.Value{Kind: text})
		}
		list := &queryv1.Value{Kind: &queryv1.Value_ListValue{ListValue: texts}}
		_, err := db.QueryAll(ctx, &queryv1.ExecuteRequest{
			Query:      "UNWIND $texts AS text CREATE (:Filler {text: text})",
			Parameters: map[string]*queryv1.Value{"texts": list}})
		if err != nil {
			return 0, err
		}
	}
}
