package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/codegraphdb/codegraph/bench/resolve"
)

const usage = `usage: bench ingest [flags] [DIR...]
       bench compare [flags] DIR
       bench extract [flags] DIR
       bench idle [flags]
       bench raftlog [flags]
       bench etcd [flags]
       bench resolve [flags] LANGUAGE=DIR...
       bench watch [flags] [DIR]
       bench drift [flags] [MANAGER:MODULE...]
       bench backup [flags] [DIR]
       bench rebalance [flags] [DIR]
       bench split [flags]
       bench writes [flags]
       bench budget [flags] [DIR]
       bench search [flags] [DIR]
       bench gateway [flags]
       bench query [flags] DIR...

ingest takes each directory into fresh nodes, once in clear text and once with TLS; without DIR the
inputs of scripts/inputs.sh. compare takes one directory into three nodes and into one, and lets
another code graph index it. extract turns a directory into facts that nobody stores. idle measures
nodes that nobody asks anything, with 16 and with 64 shards. raftlog compares the stores that Raft
logs can be kept in. etcd compares nodes with those of etcd. resolve compares what ingest says of
DIR/src with DIR/oracle.jsonl, what a compiler says. watch saves files of a tree that is watched,
and waits until a strong read sees them. drift walks through published versions and commits, and
compares incremental runs with clean ones. budget asks for more memory than a query may have, and
measures what others notice. query asks nodes and other databases about the call graph of
directories. search measures ranked search. gateway compares HTTP with gRPC, and the main MCP tool
with that of another code graph. writes times each kind of write at n and 10n rows. All print
figures; the last line is JSON.
`

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var missed int
	var err error
	command, args := "", []string(nil)
	if len(os.Args) > 1 {
		command, args = os.Args[1], os.Args[2:]
	}
	switch command {
	case "ingest":
		missed, err = ingestCommand(ctx, args)
	case "compare":
		missed, err = compareCommand(ctx, args)
	case "extract":
		err = extractCommand(ctx, args)
	case "idle":
		missed, err = idleCommand(ctx, args)
	case "raftlog":
		missed, err = raftlogCommand(ctx, args)
	case "etcd":
		missed, err = etcdCommand(ctx, args)
	case "resolve":
		missed, err = resolveCommand(ctx, args)
	case "watch":
		missed, err = watchCommand(ctx, args)
	case "drift":
		missed, err = driftCommand(ctx, args)
	case "backup":
		missed, err = backupCommand(ctx, args)
	case "rebalance":
		missed, err = rebalanceCommand(ctx, args)
	case "split":
		missed, err = splitCommand(ctx, args)
	case "writes":
		missed, err = writesCommand(ctx, args)
	case "budget":
		missed, err = budgetCommand(ctx, args)
	case "search":
		missed, err = searchCommand(ctx, args)
	case "gateway":
		missed, err = gatewayCommand(ctx, args)
	case "query":
		missed, err = queryCommand(ctx, args)
	case "drive": // for query: a process of its own
		err = driveCommand(ctx, args)
	case "load": // for etcd: a process of its own
		err = loadCommand(ctx, args)
	default:
		fmt.Fprint(os.Stderr, usage)
		os.Exit(2)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
	}
	if err != nil || missed > 0 {
		os.Exit(1)
	}
}

func ingestCommand(ctx context.Context, args []string) (int, error) {
	b := ingestBench{out: os.Stdout, log: os.Stderr}
	flags := flag.NewFlagSet("ingest", flag.ExitOnError)
	flags.StringVar(&b.bin, "bin", "bin", "directory of codegraphd and cgctl")
	flags.StringVar(&b.inputs, "inputs", ".inputs", "directory of scripts/inputs.sh")
	flags.IntVar(&b.nodes, "nodes", 3, "processes")
	flags.StringVar(&b.mode, "mode", "both", "insecure, tls or both")
	flags.Float64Var(&b.bars.linesPerSecond, "bar-lines", 20000, "least lines per second")
	flags.Float64Var(&b.bars.memoryMB, "bar-memory-mb", 4096, "most memory of all processes, MB")
	_ = flags.Parse(args) // ExitOnError
	return b.run(ctx, flags.Args())
}

func resolveCommand(ctx context.Context, args []string) (int, error) {
	opts := resolve.Options{Out: os.Stdout, Log: os.Stderr}
	flags := flag.NewFlagSet("resolve", flag.ExitOnError)
	flags.StringVar(&opts.Show, "show", "",
		"print mismatches: definitions,keys,calls,external,references,implements,imports")
	flags.IntVar(&opts.Each, "each", 10, "mismatches printed per cause; 0: all")
	flags.StringVar(&opts.Cause, "cause", "", "only causes that contain this")
	flags.BoolVar(&opts.DropReceivers, "drop-receivers", false,
		"plant a mistake: resolvers forget the types of receivers")
	_ = flags.Parse(args) // ExitOnError
	return resolve.Run(ctx, opts, flags.Args())
}

func idleCommand(ctx context.Context, args []string) (int, error) {
	b := idleBench{out: os.Stdout, log: os.Stderr, bars: map[int]float64{16: 6, 64: 20}}
	only := 0
	flags := flag.NewFlagSet("idle", flag.ExitOnError)
	flags.StringVar(&b.bin, "bin", "bin", "directory of codegraphd and cgctl")
	flags.IntVar(&b.nodes, "nodes", 3, "processes")
	flags.IntVar(&only, "shards", 0, "measure this number of shards only; 0: 16 and 64")
	flags.DurationVar(&b.settle, "settle", 20*time.Second, "from ready to the first look")
	flags.DurationVar(&b.window, "window", time.Minute, "between the two looks")
	_ = flags.Parse(args) // ExitOnError
	if b.shards = []int{16, 64}; only > 0 {
		b.shards = []int{only}
	}
	return b.run(ctx)
}
