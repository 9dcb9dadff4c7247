package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/planted"
	"github.com/codegraphdb/codegraph/node"
	"github.com/codegraphdb/codegraph/node/settings"
)

// Exit codes of codegraphd.
const (
	exitOK    = 0
	exitError = 1
	exitUsage = 2
)

// run executes the command line and returns the exit code.
func run(args []string, getenv func(string) string, stderr io.Writer) int {
	c := &command{getenv: getenv, stderr: stderr}
	root := c.root()
	root.SetArgs(args)
	root.SetErr(stderr)
	if err := root.Execute(); err != nil {
		fmt.Fprintf(stderr, "codegraphd: %v\n", err)
		if graph.IsKind(err, graph.KindInvalid) || strings.HasPrefix(err.Error(), "unknown ") {
			return exitUsage
		}
		return exitError
	}
	return exitOK
}

// command is what the subcommands share.
type command struct {
	getenv func(string) string
	stderr io.Writer
}

func (c *command) root() *cobra.Command {
	root := &cobra.Command{Use: "codegraphd", Short: "Run a node of a codegraph cluster",
		Example:      "  codegraphd dev",
		SilenceUsage: true, SilenceErrors: true, Version: version}
	root.AddCommand(c.startCommand(), c.devCommand(), c.gatewayCommand(), salvageCommand(),
		versionCommand())
	return root
}

func versionCommand() *cobra.Command {
	return &cobra.Command{Use: "version", Short: "Print the version", Args: cobra.NoArgs,
		Example: "  codegraphd version",
		Run:     func(cmd *cobra.Command, _ []string) { fmt.Fprintln(cmd.OutOrStdout(), version) }}
}

func (c *command) startCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "start", Short: "Run a node", Args: cobra.NoArgs,
		Example: "  codegraphd start --config /etc/codegraph.yaml\n" +
			"  codegraphd start --data-dir data --bootstrap-expect 1 --memory-limit 4Gi",
		Long: "Run a node until SIGTERM or SIGINT. Every flag is also a key in the YAML file\ngiven " +
			"by --config and an environment variable (CODEGRAPH_DATA_DIR for --data-dir).\nFlags " +
			"override the environment, which overrides the file."}
	addSettings(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return c.start(given(cmd)) }
	return cmd
}

func addSettings(cmd *cobra.Command) {
	for _, s := range settings.All {
		if s.Key == "insecure" {
			cmd.Flags().Bool(s.Key, false, s.Doc)
			continue
		}
		cmd.Flags().String(s.Key, s.Default, s.Doc)
	}
}

// given returns the flags that stand on the command line.
func given(cmd *cobra.Command) map[string]string {
	out := map[string]string{}
	for _, s := range settings.All {
		if f := cmd.Flags().Lookup(s.Key); f != nil && f.Changed {
			out[s.Key] = f.Value.String()
		}
	}
	return out
}

// devCommand runs a single node on loopback; its data stays in a directory of the user.
func (c *command) devCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "dev", Short: "Run a single-node cluster with default settings",
		Example: "  codegraphd dev --retention 7d",
		Args:    cobra.NoArgs}
	addSettings(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		flags := given(cmd)
		if flags["data-dir"] == "" {
			dir, err := os.UserCacheDir()
			if err != nil {
				return graph.Errorf("codegraphd.dev", graph.KindInvalid, "no data directory: %w", err).
					WithRemedy("set --data-dir")
			}
			flags["data-dir"] = filepath.Join(dir, "codegraph", "dev")
			fmt.Fprintf(c.stderr, "data directory: %s\n", flags["data-dir"])
		}
		if flags["bootstrap-expect"] == "" {
			flags["bootstrap-expect"] = "1"
		}
		if flags["cluster-name"] == "" {
			flags["cluster-name"] = "dev"
		}
		if o, err := settings.Load(flags, c.getenv); err == nil && !o.HTTPChosen {
			flags["listen-http"] = devHTTPAddress(&o)
		}
		return c.start(flags)
	}
	return cmd
}

// load reads the settings and creates the logger.
func (c *command) load(flags map[string]string) (settings.Options, error) {
	opts, err := settings.Load(flags, c.getenv)
	if err != nil {
		return opts, err
	}
	var level slog.Level
	if err := level.UnmarshalText([]byte(opts.LogLevel)); err != nil {
		return opts, graph.Errorf("codegraphd.start", graph.KindInvalid, "log-level: %w", err)
	}
	opts.Version = version
	opts.Logger = slog.New(slog.NewJSONHandler(c.stderr, &slog.HandlerOptions{Level: level}))
	return opts, nil
}

func (c *command) start(flags map[string]string) error {
	if planted.Built {
		fmt.Fprintln(c.stderr, "codegraphd: built with chaosbug: it makes mistakes if told to")
	}
	opts, err := c.load(flags)
	if err != nil {
		return err
	}
	running, end := context.WithCancel(context.Background())
	defer end()
	go limitMemory(running, opts.MemoryLimit)
	useProcs(c.getenv)

	signals := make(chan os.Signal, 2)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	defer signal.Stop(signals)
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)
	n, err := node.Start(opts)
	if err != nil {
		return err
	}
	go cleanClones(running, &opts, n.SourceURLs)
	opts.WorkerToken = n.WorkerToken()
	stopHTTP, err := serveNodeHTTP(n, &opts)
	if err != nil {
		return errors.Join(err, n.Stop())
	}
	w, err := startWorkers(besideThis("cgctl"), opts, n.AwaitJob)
	if err != nil {
		return errors.Join(err, n.Stop())
	}
	for {
		select {
		case err := <-n.Fatal():
			return fmt.Errorf("fatal: %w", err)
		case <-hangups:
			n.Reload()
		case <-signals:
			go stopHTTP() // it refuses connections at once, and ends before the client port does
			return stop(n, w, opts.Logger)
		}
	}
}

// stopWithin is the time after which a node that does not stop in order is left.
const stopWithin = 10*time.Second - 500*time.Millisecond

func stop(n *node.Node, w *workers, logger *slog.Logger) error {
	done := make(chan error, 1)
	go func() {
		w.end()
		done <- n.Stop()
	}()
	select {
	case err := <-done:
		return err
	case err := <-n.Fatal():
		return fmt.Errorf("fatal while stopping: %w", err)
	case <-time.After(stopWithin):
		logger.Error("not stopped in time; leaving: what was acknowledged is on disk")
		return graph.Errorf("codegraphd.stop", graph.KindDeadline, "not stopped within %v", stopWithin)
	}
}
