package main

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node"
	"github.com/codegraphdb/codegraph/node/settings"
)

func (c *command) gatewayCommand() *cobra.Command {
	var addresses []string
	cmd := &cobra.Command{Use: "gateway", Short: "Serve HTTP for a cluster without storing data",
		Example: "  codegraphd gateway --address node1:7600,node2:7600 --tls-ca ca.pem \\\n" +
			"    --listen-http :7604 --http-tls off --http-hosts codegraph.example.com",
		Long: "Serve the HTTP API, MCP and the console until SIGTERM or SIGINT. The gateway passes\n" +
			"each caller's token on to the nodes and keeps no state, so any number can run.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return c.gateway(addresses, given(cmd)) }}
	cmd.Flags().StringSliceVar(&addresses, "address", []string{codegraph.DefaultAddress},
		"client ports of the nodes")
	cmd.Flags().Bool("insecure", false, "connect to remote nodes, and serve, without TLS")
	for _, s := range settings.All {
		if slices.Contains([]string{"tls-ca", "listen-ops", "log-level", "oidc-issuer"}, s.Key) ||
			slices.ContainsFunc(settings.HTTPSettings, func(h settings.Setting) bool {
				return h.Key == s.Key
			}) {
			cmd.Flags().String(s.Key, s.Default, s.Doc)
		}
	}
	return cmd
}

func (c *command) gateway(addresses []string, flags map[string]string) error {
	opts, err := c.load(flags)
	if err != nil {
		return err
	}
	if opts.ListenHTTP == "" {
		return graph.Errorf("codegraphd.gateway", graph.KindInvalid, "listen-http is not set")
	}
	if err := opts.ValidateHTTP(); err != nil {
		return err
	}
	dial := codegraph.Options{Addresses: addresses, TLSCA: opts.TLSCA,
		AllowCleartextToken: opts.Insecure}
	remote := slices.ContainsFunc(addresses, func(a string) bool { return !settings.Loopback(a) })
	if remote && opts.TLSCA == "" && !opts.Insecure {
		dial.TLS = &tls.Config{MinVersion: tls.VersionTLS13}
	}
	ops, err := net.Listen("tcp", opts.ListenOps)
	if err != nil {
		return graph.Errorf("codegraphd.gateway", graph.KindConflict, "listen-ops: %w", err)
	}
	defer func() { _ = ops.Close() }()
	client, err := dialGateway(dial)
	if err != nil {
		return err
	}
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer cancel()
	metrics, handler := node.GatewayOps(func() []string { return gatewayProblems(ctx, client) })
	stop, err := serveHTTP(client, &opts, metrics, 20*time.Second)
	if err != nil {
		return err
	}
	defer stop()
	go func() { _ = (&http.Server{Handler: handler, ReadHeaderTimeout: 5 * time.Second}).Serve(ops) }()
	<-ctx.Done()
	return nil
}

// gatewayProblems is empty if a node responds, even by asking for credentials.
func gatewayProblems(ctx context.Context, client *codegraph.Client) []string {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	_, err := client.Status(ctx)
	if e, ok := errors.AsType[*codegraph.Error](err); err == nil || ok && e.Detail != nil {
		return nil
	}
	return strings.Split(err.Error(), "\n")
}
