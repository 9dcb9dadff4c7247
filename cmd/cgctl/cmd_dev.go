package main

import (
	"context"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// devFlags are the flags of `cgctl dev`.
type devFlags struct {
	dir      string
	nodes    int
	basePort int
	purge    bool
}

const (
	devDir      = ".codegraph-dev"
	devContext  = "dev"
	devBasePort = 7600
	devNodes    = 3
	readyWithin = 60 * time.Second
)

// context is the name under which the configuration file knows the cluster.
func (d *devFlags) context() string {
	if d.dir == devDir {
		return devContext
	}
	return devContext + "-" + filepath.Base(filepath.Clean(d.dir))
}

func (a *app) devCommand() *cobra.Command {
	var d devFlags
	up := &cobra.Command{Use: "up [-- CODEGRAPHD-FLAG...]", Short: "Start a cluster on this machine",
		Example: "  cgctl dev up\n" +
			"  cgctl dev up --nodes 1 -- --retention 7d",
		Long: "Start a local cluster of codegraphd processes with generated TLS certificates, and " +
			"make it the current context. Arguments after -- are passed to every node. --insecure " +
			"disables TLS.",
		RunE: func(cmd *cobra.Command, args []string) error { return a.devUp(cmd, &d, args) }}
	up.Flags().IntVar(&d.nodes, "nodes", devNodes, "number of nodes")
	up.Flags().IntVar(&d.basePort, "base-port", devBasePort,
		"first port; node k uses five ports starting at base + 10(k-1)")
	down := &cobra.Command{Use: "down", Short: "Stop the local cluster and keep its data",
		Example: "  cgctl dev down --purge",
		Args:    cobra.NoArgs,
		RunE:    func(*cobra.Command, []string) error { return a.devDown(&d) }}
	down.Flags().BoolVar(&d.purge, "purge", false, "also delete the data")
	status := &cobra.Command{Use: "status", Short: "List the local cluster's processes",
		Example: "  cgctl dev status",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return a.devStatus(cmd.Context(), &d) }}
	cmd := noun("dev", "Run a local development cluster (Linux only)", up, down, status)
	cmd.PersistentFlags().StringVar(&d.dir, "dir", devDir, "cluster directory")
	return cmd
}

func (a *app) devUp(cmd *cobra.Command, d *devFlags, args []string) error {
	if runtime.GOOS != "linux" { // node processes are tracked through /proc
		return invalid("`cgctl dev` requires Linux").WithRemedy("run one node with `codegraphd dev`")
	}
	began := time.Now()
	fresh := !localcluster.Exists(d.dir)
	c, err := a.devCluster(cmd, d, args)
	if err != nil {
		return err
	}
	running := 0
	for i := range c.Size() {
		if c.PID(i) != 0 {
			running++
		}
	}
	if err := c.Start(); err != nil {
		return err
	}
	timeout := a.flags.timeout
	if timeout == 0 {
		timeout = readyWithin
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
	defer cancel()
	if err := c.WaitReady(ctx); err != nil {
		return err
	}
	if running == c.Size() {
		a.note("the cluster in %s is already running", c.Dir())
	} else {
		a.note("%d nodes are ready after %.1f s; data directory: %s", c.Size(),
			time.Since(began).Seconds(), c.Dir())
	}
	if fresh {
		a.config.forgetToken(d.context())
	}
	err = a.config.use(d.context(), clusterContext{Addresses: c.Addresses(), TLSCA: c.CA()})
	if err != nil {
		a.note("cannot save the context (%v): use --address and --tls-ca", err)
	} else {
		a.note("switched to context %q in %s", d.context(), a.config.path)
	}
	if err := a.printDev(c.Status(ctx)); err != nil {
		return err
	}
	if address := c.HTTPAddress(0); address != "" {
		a.note("console: http://%s/ui/", address)
	}
	flag := ""
	if d.dir != devDir {
		flag = " --dir " + d.dir
	}
	a.note("next: `cgctl ingest PATH`; stop the cluster with `cgctl dev down%s`", flag)
	return nil
}

// devCluster opens the cluster of the directory or makes one.
func (a *app) devCluster(cmd *cobra.Command, d *devFlags, args []string) (*localcluster.Cluster,
	error) {
	if !localcluster.Exists(d.dir) {
		return localcluster.New(d.dir, localcluster.Options{Nodes: d.nodes, BasePort: d.basePort,
			TLS: !a.flags.insecure, Insecure: a.flags.insecure, HTTP: true, Args: args})
	}
	c, err := localcluster.Open(d.dir)
	if err != nil {
		return nil, err
	}
	if cmd.Flags().Changed("nodes") && c.Size() != d.nodes {
		return nil, graph.Errorf("", graph.KindConflict, "the cluster in %s has %d nodes, not %d",
			c.Dir(), c.Size(), d.nodes).
			WithRemedy("delete it with `cgctl dev down --purge`, or choose another --dir")
	}
	if len(args) > 0 {
		a.note("node flags ignored: the cluster in %s keeps those it was created with",
			c.Dir())
	}
	return c, nil
}

func (a *app) devDown(d *devFlags) error {
	c, err := localcluster.Open(d.dir)
	if err != nil {
		return err
	}
	killed, err := c.Stop()
	if err != nil {
		return err
	}
	for _, k := range killed {
		fmt.Fprintf(a.err, "# node %d did not stop within 10 s and was killed\n", k)
	}
	a.note("stopped the cluster in %s", c.Dir())
	if !d.purge && d.dir == devDir {
		fmt.Fprintln(a.err, "# data kept: `cgctl dev up` reuses it, --purge deletes it")
	}
	if d.purge {
		if err := c.Purge(); err != nil {
			return err
		}
		a.note("deleted %s", c.Dir())
	}
	return a.config.drop(d.context(), devContext)
}

// devReport is what `cgctl dev status -o json` prints.
type devReport struct {
	Nodes []localcluster.NodeStatus `json:"nodes"`
}

func (a *app) printDev(nodes []localcluster.NodeStatus) error {
	if a.flags.output != formatTable {
		return a.printValue(devReport{nodes})
	}
	t := newTable("NODE", "CLIENT", "OPS", "PID", "STATE", "LOG").numbers(0, 3)
	for _, n := range nodes {
		state := "ready"
		if !n.Ready {
			state = strings.Join(n.Problems, "; ")
		}
		t.add(n.Node, n.Client, n.Ops, n.PID, state, n.Log)
	}
	return a.printTable(t)
}

func (a *app) devStatus(ctx context.Context, d *devFlags) error {
	c, err := localcluster.Open(d.dir)
	if err != nil {
		return err
	}
	nodes := c.Status(ctx)
	if err := a.printDev(nodes); err != nil {
		return err
	}
	var problems []string
	for _, n := range nodes {
		if !n.Ready {
			problems = append(problems, fmt.Sprintf("node %d: %s", n.Node,
				strings.Join(n.Problems, "; ")))
		}
	}
	return notReady(problems)
}

// notReady is the error of a cluster with problems; nil without any.
func notReady(problems []string) error {
	if len(problems) == 0 {
		return nil
	}
	return graph.Errorf("", graph.KindUnavailable, "not ready: %s", strings.Join(problems, "; "))
}
