package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/importer"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/moment"
	"github.com/codegraphdb/codegraph/ingest"
)

// app is one run of the program.
type app struct {
	in     io.Reader
	out    io.Writer
	err    io.Writer
	env    func(string) string
	flags  globalFlags
	read   readFlags
	config *config
	ran    bool // the arguments were right
}

// globalFlags are the flags of every command.
type globalFlags struct {
	addresses []string
	tlsCA     string
	login     login
	context   string
	insecure  bool
	gateway   bool
	output    string
	noHeaders bool
	timeout   time.Duration
}

// readFlags are the flags of commands that read.
type readFlags struct {
	limit   uint32
	strong  bool
	partial bool
	repo    string
	asOf    string
	edges   uint64
	memory  sizeFlag
}

// Main runs cgctl and returns its exit code.
func Main(args []string, in io.Reader, out, errOut io.Writer, env func(string) string) int {
	a := &app{in: in, out: out, err: errOut, env: env}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	defer context.AfterFunc(ctx, stop)() // a second Ctrl-C ends the program at once
	return a.run(ctx, args)
}

func (a *app) run(ctx context.Context, args []string) int {
	root := a.command()
	root.SetArgs(args)
	root.SetIn(a.in)
	root.SetOut(a.out)
	root.SetErr(a.err)
	err := root.ExecuteContext(ctx)
	if err != nil && !a.ran {
		err = usageError{err}
	}
	return a.finish(ctx, err)
}

func (a *app) command() *cobra.Command {
	root := &cobra.Command{
		Use:           "cgctl",
		Short:         "Query, load and manage a codegraph cluster",
		SilenceErrors: true, SilenceUsage: true,
		Version: version,
		Example: "  cgctl dev up\n  cgctl ingest .\n  cgctl callers Store.Put",
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) (err error) {
			a.ran = true
			if err := a.checkFormat(cmd); err != nil {
				return err
			}
			a.config, err = loadConfig(configPath(a.env))
			return err
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	f := root.PersistentFlags()
	f.StringSliceVar(&a.flags.addresses, "address", nil,
		"node addresses, host:port (default: from the context, else 127.0.0.1:7600)")
	f.StringVar(&a.flags.tlsCA, "tls-ca", "", "CA certificate of the cluster (PEM file)")
	a.flags.login.register(root)
	f.StringVar(&a.flags.context, "context", "", "context to use from the configuration file")
	f.BoolVar(&a.flags.insecure, "insecure", false, "connect to remote hosts without TLS")
	f.BoolVar(&a.flags.gateway, "gateway", false,
		"connect only to the given addresses, for use behind a load balancer")
	f.StringVarP(&a.flags.output, "output", "o", "table", "output format: table, json or yaml")
	f.BoolVar(&a.flags.noHeaders, "no-headers", false, "omit table headers")
	f.Var((*durationFlag)(&a.flags.timeout), "timeout",
		"time limit, such as 30s or 5m (default: the server's limit)")
	root.AddGroup(&cobra.Group{ID: "ask", Title: "Query:"},
		&cobra.Group{ID: "analyze", Title: "Analyze:"},
		&cobra.Group{ID: "fill", Title: "Load:"},
		&cobra.Group{ID: "cluster", Title: "Manage the cluster:"})
	a.addGroup(root, "ask", a.queryCommand(), a.shellCommand(), a.explainCommand(),
		a.symbolCommand(), a.searchCommand(), a.similarCommand(), a.callersCommand(),
		a.calleesCommand(), a.neighborsCommand(), a.impactCommand(), a.pathCommand(), a.mcpCommand())
	a.addGroup(root, "analyze", a.analyzeCommand(), a.diffCommand(), a.checkCommand(),
		a.planCommand())
	a.addGroup(root, "fill", a.ingestCommand(), a.watchCommand(), a.repoCommand(), a.modelCommand())
	a.addGroup(root, "cluster", a.statusCommand(), a.nodeCommand(), a.shardCommand(),
		a.rebalanceCommand(), a.doctorCommand(), a.backupCommand(), a.restoreCommand(),
		a.offlineCommand(), a.jobCommand(), a.upgradeCommand(), a.authCommand(), a.certsCommand(),
		a.devCommand())
	root.AddCommand(a.versionCommand())
	return root
}

func (a *app) addGroup(root *cobra.Command, group string, commands ...*cobra.Command) {
	for _, c := range commands {
		c.GroupID = group
		root.AddCommand(c)
	}
}

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{Use: "version", Args: cobra.NoArgs,
		Example: "  cgctl version",
		Short:   "Print the version and the supported languages",
		RunE: func(*cobra.Command, []string) error {
			var read []string
			for _, l := range ingest.Languages() {
				read = append(read, l.Name)
			}
			_, err := fmt.Fprintf(a.out, "cgctl %s\nlanguages: %s\n", version, strings.Join(read, " "))
			return err
		}}
}

// noun is a command that only holds others.
func noun(use, short string, verbs ...*cobra.Command) *cobra.Command {
	c := &cobra.Command{Use: use, Short: short, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cmd.SetOut(cmd.ErrOrStderr())
			_ = cmd.Help()
			return usageError{fmt.Errorf("%s needs one of the commands above", cmd.CommandPath())}
		}}
	c.AddCommand(verbs...)
	c.Example = verbs[0].Example
	return c
}

func (r *readFlags) register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.Uint32Var(&r.limit, "limit", 0, "maximum number of rows; truncation is reported")
	f.Uint64Var(&r.edges, "max-edges", 0, "maximum number of edges to visit (default 10000000)")
	f.Var(&r.memory, "max-memory", "memory budget of the query (default 256MiB)")
	f.BoolVar(&r.strong, "strong", false, "linearizable read: see every acknowledged write")
	f.StringVar(&r.asOf, "as-of", "", "read a past state: an ingested [REPO@]COMMIT, a result's "+
		"timestamp, a date (2026-01-02 is midnight UTC) or a time (2026-01-02T15:04:05Z)")
	f.BoolVar(&r.partial, "allow-partial", false,
		"return a partial result when a limit is reached (exit code 6)")
}

func (r *readFlags) registerRepo(cmd *cobra.Command) {
	r.register(cmd)
	cmd.Flags().StringVar(&r.repo, "repo", "", "only match symbols in this repository")
}

func (r *readFlags) options() *queryv1.ReadOptions {
	o := &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_SNAPSHOT, MaxRows: r.limit,
		MaxEdges: r.edges, MaxMemory: uint64(r.memory),
		AllowPartial: r.partial || r.limit > 0} // who names a limit wants what is within it
	if r.strong {
		o.Mode = queryv1.ReadMode_READ_MODE_STRONG
	}
	then := moment.Parse(r.asOf)
	o.AsOf, o.AsOfRepo, o.AsOfCommit = uint64(then.At), then.Repo, then.Commit
	return o
}

func (r *readFlags) ref(symbol string) *queryv1.SymbolRef {
	return &queryv1.SymbolRef{Symbol: strings.TrimPrefix(symbol, "./"), Repo: r.repo}
}

// longest is how long a command waits that was not told: longer than the servers' own bound, whose
// message says more.
const longest = 45 * time.Second

// ask calls f with a client; it ends after the timeout and remembers the session's token.
func (a *app) ask(cmd *cobra.Command, f func(context.Context, *codegraph.Client) error) error {
	timeout := a.flags.timeout
	if timeout == 0 {
		timeout = longest
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
	defer cancel()
	return a.connect(ctx, f)
}

// askLong is ask for commands that have no time limit unless --timeout sets one.
func (a *app) askLong(cmd *cobra.Command, f func(context.Context, *codegraph.Client) error) error {
	if a.flags.timeout > 0 {
		return a.ask(cmd, f)
	}
	return a.connect(cmd.Context(), f)
}

// connect calls f with a client and remembers the session's token.
func (a *app) connect(ctx context.Context,
	f func(context.Context, *codegraph.Client) error) error {
	c, closed, err := a.dial(ctx)
	if err != nil {
		return err
	}
	defer closed()
	return f(ctx, c)
}

// dial makes a client; closed ends it and remembers the session's token.
func (a *app) dial(ctx context.Context) (c *codegraph.Client, closed func(), err error) {
	target, err := a.target()
	if err != nil {
		return nil, nil, err
	}
	opts := a.clientOptions(target)
	if c, err = codegraph.Dial(ctx, opts); err != nil {
		return nil, nil, err
	}
	return c, func() {
		if token := c.Token(); token > opts.Token {
			a.config.keepToken(target.name, token)
		}
		_ = c.Close()
	}, nil
}

func (a *app) clientOptions(target namedContext) codegraph.Options {
	opts := codegraph.Options{Addresses: target.Addresses, TLSCA: target.TLSCA,
		Gateway: a.flags.gateway, UserAgent: "cgctl/" + version, Token: a.config.token(target.name),
		DialOptions: []grpc.DialOption{grpc.WithChainUnaryInterceptor(importer.CaptureHeader())}}
	a.addCredentials(&opts, target.login)
	if opts.TLSCA == "" && opts.TLSCert == "" && !a.flags.insecure && !allLoopback(opts.Addresses) {
		opts.TLS = &tls.Config{MinVersion: tls.VersionTLS13}
	}
	return opts
}

// target says which cluster to talk to: flags win over the environment, that over the context.
func (a *app) target() (namedContext, error) {
	addresses := a.flags.addresses
	if len(addresses) == 0 && a.env("CGCTL_ADDRESS") != "" {
		addresses = strings.Split(a.env("CGCTL_ADDRESS"), ",")
	}
	ca := a.flags.tlsCA
	if ca == "" {
		ca = a.env("CGCTL_TLS_CA")
	}
	name := a.flags.context
	if name == "" {
		name = a.env("CGCTL_CONTEXT")
	}
	if len(addresses) > 0 {
		t := namedContext{clusterContext: clusterContext{Addresses: addresses, TLSCA: ca}}
		if ca == "" {
			t.TLSCA = a.config.authorityOf(name, addresses)
		}
		t.login = a.config.loginFor(name, addresses)
		return t, nil
	}
	t, err := a.config.named(name)
	if err == nil && ca != "" {
		t.TLSCA = ca
	}
	return t, err
}

func allLoopback(addresses []string) bool {
	for _, addr := range addresses {
		host, _, err := net.SplitHostPort(addr)
		ip := net.ParseIP(host)
		if err == nil && host != "localhost" && (ip == nil || !ip.IsLoopback()) {
			return false
		}
	}
	return true
}

func invalid(format string, args ...any) *graph.Error {
	return graph.Errorf("", graph.KindInvalid, format, args...)
}
