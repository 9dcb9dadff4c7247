package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

// secured is a cluster that requires authentication. Its certificates and keys are files in dir.
type secured struct {
	*rig
	dir   string
	admin *codegraph.Client
}

// newSecured starts a cluster. Nodes beyond the founders hold no replicas and read remotely.
func newSecured(t *testing.T, binary string, founders, nodes int, args ...string) *secured {
	t.Helper()
	s := &secured{rig: &rig{t: t}, dir: t.TempDir()}
	s.tool("certs", "ca", "--dir", s.dir)
	s.tool("certs", "node", "127.0.0.1", "--dir", s.dir, "--cluster-name", "secured")
	s.write("bundle.crt", s.read("ca.crt"))
	s.write("gossip.keys", s.tool("certs", "gossip-key"))
	s.write("admin.token", rand.Text()+rand.Text()+"\n")
	var err error
	s.Cluster, err = localcluster.New(s.path("cluster"), localcluster.Options{
		Nodes: nodes, Name: "secured", Binary: binary, HTTP: true,
		Args: append([]string{"--cache-size=32MiB", "--rebalance-interval=0", "--shards=4",
			"--tls-ca=" + s.path("bundle.crt"), "--tls-cert=" + s.path("node.crt"),
			"--tls-key=" + s.path("node.key"), "--gossip-key-file=" + s.path("gossip.keys"),
			"--auth-bootstrap-token-file=" + s.path("admin.token")}, args...),
		Launch: func(node int, cmd *exec.Cmd) error {
			expect := founders
			if node >= founders {
				expect = 0
			}
			// The founders would wait for every address, and the other nodes start later.
			if at := slices.Index(cmd.Args, "--join"); at >= 0 { // a single node has none
				join := strings.Split(cmd.Args[at+1], ",")[:founders]
				cmd.Args = append(cmd.Args, fmt.Sprint("--bootstrap-expect=", expect),
					"--join="+strings.Join(join, ","))
			}
			return cmd.Start()
		}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.end)
	for i := range founders {
		must(t, s.StartNode(i))
	}
	must(t, s.WaitNodeReady(t.Context(), 0))
	s.start()
	s.admin = s.dial(codegraph.Options{AuthTokenFile: s.path("admin.token")})
	return s
}

func (s *secured) path(name string) string { return filepath.Join(s.dir, name) }

func (s *secured) read(name string) string {
	s.t.Helper()
	return string(checked(os.ReadFile(s.path(name)))(s.t))
}

// write replaces a file atomically.
func (s *secured) write(name, text string) {
	s.t.Helper()
	must(s.t, os.MkdirAll(filepath.Dir(s.path(name)), 0o700))
	must(s.t, os.WriteFile(s.path("next"), []byte(text), 0o600))
	must(s.t, os.Rename(s.path("next"), s.path(name)))
}

// checked returns a result's value to a test, which fails on its error.
func checked[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		must(t, err)
		return v
	}
}

// tool runs cgctl, which must succeed, and returns its output.
func (s *secured) tool(args ...string) string {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), readyWithin)
	defer cancel()
	p := run(ctx, "cgctl", args...)
	if p.wait() != 0 {
		s.t.Fatal(p)
	}
	return p.out.String()
}

// as returns cgctl's arguments for a user whose token is in dir.
func (s *secured) as(user string, args ...string) []string {
	return append([]string{"--address", strings.Join(s.Addresses(), ","), "--tls-ca",
		s.path("bundle.crt"), "--token-file", s.path(user + ".token")}, args...)
}

// addUser grants a role and writes the user's token file.
func (s *secured) addUser(user string, role ...string) (token string) {
	s.t.Helper()
	s.tool(s.as("admin", append([]string{"auth", "grant", user}, role...)...)...)
	token = strings.TrimSpace(s.tool(s.as("admin", "auth", "token", "create", user)...))
	s.write(user+".token", token)
	return token
}

func (s *secured) options(o codegraph.Options) codegraph.Options {
	if o.TLSCA = s.path("bundle.crt"); o.Addresses == nil {
		o.Addresses = s.Addresses()
	}
	return o
}

func (s *secured) dial(o codegraph.Options) *codegraph.Client {
	s.t.Helper()
	c := checked(codegraph.Dial(s.t.Context(), s.options(o)))(s.t)
	s.t.Cleanup(func() { _ = c.Close() })
	return c
}

// logs returns the logs of all nodes.
func (s *secured) logs() (all string) {
	for i := range s.Size() {
		all += string(checked(os.ReadFile(s.LogFile(i)))(s.t))
	}
	return all
}
