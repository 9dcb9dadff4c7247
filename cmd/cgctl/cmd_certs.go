package main

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/certs"
)

const year = 365 * 24 * time.Hour

// certFlags are the flags of a command that writes a certificate.
type certFlags struct {
	dir, name     string
	caCert, caKey string
	lifetime      durationFlag
	force         bool
}

func (a *app) certsCommand() *cobra.Command {
	var cluster string
	ca := a.certVerb(&cobra.Command{Use: "ca", Args: cobra.NoArgs,
		Short: "Create a certificate authority: ca.crt and ca.key", Example: "  cgctl certs ca"},
		10*year, func(f *certFlags, _ []string) (certs.Pair, error) {
			// A distinct name keeps old and new apart in a bundle.
			return certs.NewCA("codegraph CA "+rand.Text()[:8], time.Duration(f.lifetime))
		})
	node := a.certVerb(&cobra.Command{Use: "node HOST...", Args: cobra.MinimumNArgs(1),
		Short:   "Create a node's certificate for its host names and addresses: node.crt and node.key",
		Example: "  cgctl certs node db-0.example.com 10.0.0.5 --name db-0"},
		year, func(f *certFlags, hosts []string) (certs.Pair, error) {
			ca, err := f.loadCA()
			if err != nil {
				return ca, err
			}
			return ca.IssueNode(hosts[0], cluster, hosts, time.Duration(f.lifetime))
		})
	node.Flags().StringVar(&cluster, "cluster-name", "codegraph", "the nodes' cluster-name setting")
	client := a.certVerb(&cobra.Command{Use: "client USER", Args: cobra.ExactArgs(1),
		Short:   "Create a user's client certificate: client.crt and client.key",
		Example: "  cgctl certs client alice --name alice"},
		year, func(f *certFlags, args []string) (certs.Pair, error) {
			ca, err := f.loadCA()
			if err != nil {
				return ca, err
			}
			return ca.IssueClient(args[0], time.Duration(f.lifetime))
		})
	gossip := &cobra.Command{Use: "gossip-key", Args: cobra.NoArgs,
		Short: "Print a new key for gossip-key-file", Example: "  cgctl certs gossip-key",
		RunE: func(*cobra.Command, []string) error {
			key := make([]byte, 32)
			_, _ = rand.Read(key) // never fails
			_, err := fmt.Fprintln(a.out, base64.StdEncoding.EncodeToString(key))
			return err
		}}
	return noun("certs", "Create certificates and keys", ca, node, client, gossip)
}

func (a *app) certVerb(cmd *cobra.Command, lifetime time.Duration,
	create func(*certFlags, []string) (certs.Pair, error)) *cobra.Command {
	f := &certFlags{lifetime: durationFlag(lifetime)}
	cmd.Flags().StringVar(&f.dir, "dir", ".", "directory of the new files")
	if cmd.Name() != "ca" {
		cmd.Flags().StringVar(&f.caCert, "ca-cert", "", "CA certificate (default: ca.crt in --dir)")
		cmd.Flags().StringVar(&f.caKey, "ca-key", "", "CA private key (default: ca.key in --dir)")
	}
	cmd.Flags().StringVar(&f.name, "name", cmd.Name(), "base name of the new files")
	cmd.Flags().Var(&f.lifetime, "lifetime", "how long the certificate is valid")
	cmd.Flags().BoolVar(&f.force, "force", false, "replace existing files")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if f.lifetime <= 0 || f.name == "" || strings.Contains(f.name, "/") {
			return invalid("--lifetime must be positive, and --name a file name without a directory")
		}
		if f.name == "ca" && cmd.Name() != "ca" {
			return invalid("the name ca is reserved for the certificate authority")
		}
		pair, err := create(f, args)
		if err != nil {
			return err
		}
		base := filepath.Join(f.dir, f.name)
		return a.confirm(f.write(base, pair), "wrote "+base+".crt and "+base+".key")
	}
	return cmd
}

func (f *certFlags) loadCA() (certs.Pair, error) {
	cert, certErr := os.ReadFile(cmp.Or(f.caCert, filepath.Join(f.dir, "ca.crt")))
	key, keyErr := os.ReadFile(cmp.Or(f.caKey, filepath.Join(f.dir, "ca.key")))
	if err := cmp.Or(certErr, keyErr); err != nil {
		return certs.Pair{}, invalid("%w", err).
			WithRemedy("run `cgctl certs ca`, or set --ca-cert and --ca-key")
	}
	return certs.Pair{Cert: cert, Key: key}, nil
}

func (f *certFlags) write(base string, pair certs.Pair) error {
	for _, path := range []string{base + ".key", base + ".crt"} {
		if _, err := os.Lstat(path); err == nil && !f.force {
			return graph.Errorf("", graph.KindExists, "%s exists", path).
				WithRemedy("choose another --name or --dir, or use --force")
		}
	}
	if err := writeFile(base+".key", pair.Key); err != nil {
		return err
	}
	if err := writeFile(base+".crt", pair.Cert); err != nil {
		return err
	}
	return os.Chmod(base+".crt", 0o644)
}
