package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func runCypher(ctx context.Context, c *codegraph.Client, query string) error {
	_, err := c.QueryAll(ctx, &queryv1.ExecuteRequest{Query: query})
	return err
}

func TestSecurityRotation(t *testing.T) {
	t.Parallel()
	s := newSecured(t, filepath.Join(programs, "codegraphd"), 3, 3)
	oldToken := s.addUser("app", "writer", "*")
	s.tool("certs", "client", "app", "--dir", s.dir)
	byToken := codegraph.Options{AuthTokenFile: s.path("app.token")}
	byCertificate := codegraph.Options{TLSCert: s.path("client.crt"), TLSKey: s.path("client.key")}

	var load sync.WaitGroup
	var requests atomic.Int64
	var files sync.RWMutex // a client cannot start between the writes of its key and certificate
	running, stop := context.WithCancel(t.Context())
	defer func() { stop(); load.Wait() }()
	repeat := func(request func() error) {
		load.Go(func() {
			for ; running.Err() == nil; time.Sleep(20 * time.Millisecond) {
				if err := request(); err != nil {
					t.Errorf("request %d: %v", requests.Load(), err)
					return
				}
				requests.Add(1)
			}
		})
	}
	for _, o := range []codegraph.Options{byToken, byCertificate} {
		c := s.dial(o)
		repeat(func() error { return runCypher(t.Context(), c, "CREATE (:Load)") })
		repeat(func() error { return runCypher(t.Context(), c, "MATCH (n:Load) RETURN count(n)") })
		repeat(func() error { // a new handshake each time
			files.RLock()
			defer files.RUnlock()
			fresh, err := codegraph.Dial(t.Context(), s.options(o))
			if err != nil {
				return err
			}
			defer func() { _ = fresh.Close() }()
			return runCypher(t.Context(), fresh, "RETURN 1")
		})
	}
	step := func(setting string, change func()) {
		t.Helper()
		reloads := func() int {
			return strings.Count(strings.ReplaceAll(s.logs(), " ", ""), `"setting":"`+setting+`"}`)
		}
		before := reloads()
		change()
		wait(t, readyWithin, "a reload of "+setting, func() bool { return reloads() >= before+s.Size() })
		served := requests.Load()
		wait(t, readyWithin, "more requests",
			func() bool { return t.Failed() || requests.Load() > served+20 })
	}

	s.tool("certs", "ca", "--dir", s.path("new"))
	step("certificates", func() { s.write("bundle.crt", s.read("ca.crt")+s.read("new/ca.crt")) })
	step("certificates", func() {
		files.Lock()
		defer files.Unlock()
		signer := []string{"--dir", s.dir, "--force", "--lifetime", "30d",
			"--ca-cert", s.path("new/ca.crt"), "--ca-key", s.path("new/ca.key")}
		s.tool(append([]string{"certs", "node", "127.0.0.1", "--cluster-name", "secured"}, signer...)...)
		s.tool(append([]string{"certs", "client", "app"}, signer...)...)
	})
	step("certificates", func() { s.write("bundle.crt", s.read("new/ca.crt")) })
	oldKey, newKey := s.read("gossip.keys"), s.tool("certs", "gossip-key")
	for _, keys := range []string{oldKey + newKey, newKey + oldKey, newKey} {
		step("gossip-key-file", func() {
			s.write("gossip.keys", keys)
			must(t, s.Signal(0, syscall.SIGHUP))
		})
		if keys == oldKey+newKey { // the other steps give the clients time to reread it
			s.addUser("app", "writer", "*")
		}
	}
	time.Sleep(time.Second) // the interval at which clients reread their token
	must(t, s.admin.RevokeToken(t.Context(), oldToken))

	// A restarted node has only the new CA and key, so it rejoins only if the others use them.
	checked(s.StopNode(2))(t)
	s.startNode(2)
	wait(t, readyWithin, "gossip under the new key", func() bool {
		return s.samples(2, "codegraph_cluster_nodes")[`{alive="true"}`] == 3
	})
	expiry := s.samples(0, "codegraph_certificate_expiry_timestamp_seconds")[`{certificate="node"}`]
	if left := time.Until(time.Unix(int64(expiry), 0)); left.Round(24*time.Hour) != 30*24*time.Hour {
		t.Errorf("the metric gives the new certificate %v", left)
	}
	t.Logf("%d requests during the rotation", requests.Load())
}

func TestSecurityRevocation(t *testing.T) {
	t.Parallel()
	s := newSecured(t, filepath.Join(programs, "codegraphd"), 1, 2)
	token := s.addUser("app", "reader", "*")
	c := s.dial(codegraph.Options{AuthToken: token, Addresses: s.Addresses()[1:], Gateway: true})
	for range 3 { // opens a conversation
		must(t, runCypher(t.Context(), c, "RETURN 1"))
	}
	rows := checked(c.Query(t.Context(), &queryv1.ExecuteRequest{Query: "UNWIND range(1, 3000) AS i " +
		"UNWIND range(1, 3000) AS j RETURN i, j",
		Options: &queryv1.ReadOptions{MaxRows: 10_000_000}}))(t)
	defer rows.Close()

	began := time.Now()
	must(t, s.admin.RevokeToken(t.Context(), token))
	wait(t, readyWithin, "a refusal", func() bool {
		return graph.IsKind(runCypher(t.Context(), c, "RETURN 1"), graph.KindUnauthorized)
	})
	t.Logf("new requests were refused after %v", time.Since(began))
	wait(t, readWithin, "the end of the stream",
		func() bool { return len(checked(s.admin.ListQueries(t.Context()))(t).GetQueries()) == 0 })
	t.Logf("the open stream ended after %v", time.Since(began))
	var last error
	for _, last = range rows.All() {
	}
	if !graph.IsKind(last, graph.KindUnauthorized) {
		t.Errorf("the open stream ended with %v", last)
	}
	if logs := s.logs(); strings.Contains(logs, token) || !strings.Contains(logs, "RevokeToken") {
		t.Error("the logs have the token, or lack its revocation")
	}

	// A node without a meta leader would miss the next revocation.
	cutOff := s.dial(codegraph.Options{AuthToken: s.addUser("app", "reader", "*"),
		Addresses: s.Addresses()[1:], Gateway: true, RetryFor: time.Millisecond})
	checked(cutOff.WhoAmI(t.Context()))(t)
	s.kill(0)
	began = time.Now()
	wait(t, readyWithin, "a refusal by the node that is cut off", func() bool {
		_, err := cutOff.Explain(t.Context(), "RETURN 1")
		return strings.Contains(fmt.Sprint(err), "cannot check credentials")
	})
	t.Logf("a node without a meta leader refused after %v", time.Since(began))
}
