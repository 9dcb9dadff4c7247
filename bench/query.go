package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/codegraphdb/codegraph/bench/callgraph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// queryCommand takes directories into fresh nodes and asks about their call graph, beside other
// databases.
func queryCommand(ctx context.Context, args []string) (missed int, err error) {
	b := callgraph.Bench{Out: os.Stdout, Log: os.Stderr}
	flags := flag.NewFlagSet("query", flag.ExitOnError)
	bin := flags.String("bin", "bin", "directory of codegraphd and cgctl")
	nodes := flags.Int("nodes", 3, "processes")
	shards := flags.Int("shards", 16, "shards")
	addresses := flags.String("addresses", "", "nodes that run already, in clear text")
	repos := flags.String("repos", "", "what the nodes of -addresses have")
	memory := flags.String("memory", "2GiB", "limit of each node")
	auth := flags.Bool("auth", false, "enable authentication, and query with an admin's API token")
	flags.Int64Var(&b.Edges, "edges", 0, "how many edges the nodes of -addresses have")
	flags.StringVar(&b.Dir, "dir", "", "directory that keeps the exported graph for further runs")
	flags.StringVar(&b.Peers, "peers", ".inputs/peers", "directory of scripts/peers.sh")
	flags.Float64Var(&b.Seconds, "seconds", 3, "of a measurement, at least")
	flags.StringVar(&b.Only, "only", "", "one question, without targets; or analytical")
	flags.BoolVar(&b.Alone, "alone", false, "without the other databases; no bar holds then")
	_ = flags.Parse(args) // ExitOnError
	if *addresses != "" {
		b.Addresses, b.Repos = strings.Split(*addresses, ","), strings.Split(*repos, ",")
		return b.Run(ctx)
	}
	if flags.NArg() == 0 {
		return 0, errors.New("bench query takes directories")
	}
	c, err := startCluster(ctx, *bin, localcluster.Options{Nodes: *nodes, Name: "bench",
		Insecure: true, Args: []string{"--shards", fmt.Sprint(*shards), "--memory-limit", *memory}})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, c.stop()) }()
	b.Addresses = c.local.Addresses()
	if *auth {
		var token struct{ Secret string }
		err := c.ask(ctx, &token, "auth", "enable")
		if err := errors.Join(err, os.Setenv("CGCTL_TOKEN", token.Secret)); err != nil {
			return 0, err
		}
	}
	for _, dir := range flags.Args() {
		in, err := openInput(dir)
		if err != nil {
			return 0, err
		}
		var got ingested
		if err := c.ask(ctx, &got, "ingest", in.dir, "--name", in.name); err != nil {
			return 0, err
		}
		fmt.Fprintf(b.Log, "bench: %s: %d vertices, %d edges\n", in.name, got.Vertices, got.Edges)
		b.Repos, b.Edges = append(b.Repos, in.name), b.Edges+got.Edges
	}
	return b.Run(ctx)
}

// driveCommand asks nodes for queryCommand, in a process of its own.
func driveCommand(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("drive", flag.ExitOnError)
	addresses := flags.String("addresses", "", "client ports")
	dir := flags.String("dir", "", "with the inputs")
	_ = flags.Parse(args) // ExitOnError
	return callgraph.Drive(ctx, *addresses, filepath.Clean(*dir), os.Stdin, os.Stdout)
}
