package main

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/bench/drive"
	"github.com/codegraphdb/codegraph/internal/localcluster"
)

//go:embed testdata/agent-questions.list
var agentQuestions string

// httpTarget is the highest ratio of HTTP's p95 to gRPC's.
const httpTarget = 2

var gatewayQueries = [][2]string{
	{"one row", "MATCH (f:Function {name: 'make_password'}) RETURN f.path, f.line"},
	{"callers", "MATCH (a)-[:CALLS]->(:Function {name: 'operate'}) RETURN a.name, a.path"},
	{"aggregate", "MATCH (c:Class) RETURN c.repo, count(*)"},
}

type gatewayBench struct {
	cluster *cluster
	peers   string
	window  time.Duration

	Ours, Peer toolScore
	Questions  int
	Latencies  []gatewayLatency
	Missed     []string
}

// toolScore counts the first results that show the right declaration, and the bytes of all.
type toolScore struct{ Found, Bytes int }

// gatewayLatency has p95 in milliseconds. Streams is the Go client, which reuses gRPC streams.
type gatewayLatency struct {
	Query               string
	HTTP, GRPC, Streams float64
}

func gatewayCommand(ctx context.Context, args []string) (missed int, err error) {
	var b gatewayBench
	flags := flag.NewFlagSet("gateway", flag.ExitOnError)
	bin := flags.String("bin", "bin", "directory of codegraphd and cgctl")
	inputs := flags.String("inputs", ".inputs", "directory of scripts/inputs.sh and scripts/peers.sh")
	raft := flags.String("raft", "", "directory of hashicorp/raft")
	flags.DurationVar(&b.window, "window", 3*time.Second, "duration of each measurement")
	_ = flags.Parse(args) // ExitOnError
	b.peers = filepath.Join(*inputs, "peers")
	b.cluster, err = startCluster(ctx, *bin,
		localcluster.Options{Nodes: 1, Name: "bench", Insecure: true, HTTP: true})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, b.cluster.stop()) }()
	for _, repo := range [][2]string{{"raft", *raft}, {"django", filepath.Join(*inputs, "django")},
		{"rxjs", filepath.Join(*inputs, "rxjs")}} {
		if err := b.compareTools(ctx, repo[0], repo[1]); err != nil {
			return 0, err
		}
	}
	fmt.Printf("of %d questions: ours %+v, peer %+v\n", b.Questions, b.Ours, b.Peer)
	if b.Ours.Found <= b.Peer.Found || b.Ours.Bytes > b.Peer.Bytes {
		b.Missed = append(b.Missed, "explore")
	}
	for _, q := range gatewayQueries {
		if err := b.compareLatency(ctx, q[0], q[1]); err != nil {
			return 0, err
		}
	}
	return len(b.Missed), json.NewEncoder(os.Stdout).Encode(&b)
}

// compareTools indexes a copy of a repository with both programs, and asks both its questions.
func (b *gatewayBench) compareTools(ctx context.Context, repo, source string) (err error) {
	dir, err := os.MkdirTemp("", "codegraph-bench-*")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	tree := filepath.Join(dir, repo)
	peer := func(args ...string) (string, error) {
		cmd, err := peerCommand(ctx, b.peers, tree, args...)
		if err != nil {
			return "", err
		}
		out, err := cmd.Output()
		return string(out), err
	}
	if err := copyTree(source, tree); err != nil {
		return err
	}
	if err := b.cluster.ask(ctx, &ingested{}, "ingest", tree, "--name", repo); err != nil {
		return err
	}
	if _, err := peer("init", "--yes"); err != nil {
		return err
	}
	for line := range strings.Lines(agentQuestions) {
		f := strings.Split(strings.TrimSpace(line), "|")
		if f[0] != repo {
			continue
		}
		question, path, declaration := f[1], f[2], f[3]
		file, err := os.ReadFile(filepath.Join(tree, path))
		if err != nil || !bytes.Contains(file, []byte(declaration)) {
			return errors.Join(fmt.Errorf("%s lacks %q", path, declaration), err)
		}
		ours, ourErr := b.explore(ctx, repo, question)
		theirs, err := peer("explore", question)
		if err := errors.Join(ourErr, err); err != nil {
			return err
		}
		b.Questions++
		fmt.Printf("ours %-5v peer %-5v %s\n", b.Ours.add(ours, path, declaration),
			b.Peer.add(theirs, path, declaration), question)
	}
	return nil
}

func (s *toolScore) add(result, path, declaration string) (found bool) {
	s.Bytes += len(result)
	if found = strings.Contains(result, path) && strings.Contains(result, declaration); found {
		s.Found++
	}
	return found
}

func (b *gatewayBench) explore(ctx context.Context, repo, question string) (string, error) {
	var resp struct {
		Result struct {
			Content []struct{ Text string }
			IsError bool
		}
	}
	body, err := b.post(ctx, "/mcp", fmt.Sprintf(`{"jsonrpc": "2.0", "id": 1, "method": "tools/call",
		"params": {"name": "explore", "arguments": {"repo": %q, "query": %q}}}`, repo, question))
	if err != nil || json.Unmarshal(body, &resp) != nil || resp.Result.IsError ||
		len(resp.Result.Content) != 1 {
		return "", errors.Join(fmt.Errorf("explore returned %s", body), err)
	}
	return resp.Result.Content[0].Text, nil
}

func (b *gatewayBench) post(ctx context.Context, path, body string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost,
		"http://"+b.cluster.local.HTTPAddress(0)+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Accept", "application/json, text/event-stream")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	out, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", resp.Status, out)
	}
	return out, errors.Join(err, resp.Body.Close())
}

func (b *gatewayBench) compareLatency(ctx context.Context, name, query string) error {
	var errs []error
	p95 := func(request func(int) error) float64 {
		ms, failed := timeRequests(ctx, 1, b.window, os.Stderr, request)
		if failed > 0 || len(ms) == 0 {
			errs = append(errs, fmt.Errorf("%s: %d of %d requests failed", name, failed, len(ms)))
		}
		return drive.Quantile(ms, 0.95)
	}
	overGRPC := func(plain bool) float64 {
		c, err := codegraph.Dial(ctx, codegraph.Options{Addresses: b.cluster.local.Addresses(),
			NoConversations: plain})
		if errs = append(errs, err); err != nil {
			return 0
		}
		defer func() { errs = append(errs, c.Close()) }()
		return p95(func(int) error {
			_, err := c.QueryAll(ctx, &queryv1.ExecuteRequest{Query: query})
			return err
		})
	}
	body := fmt.Sprintf(`{"query": %q}`, query)
	l := gatewayLatency{Query: name, GRPC: overGRPC(true), Streams: overGRPC(false),
		HTTP: p95(func(int) error {
			_, err := b.post(ctx, "/api/v1/graph/query", body)
			return err
		})}
	fmt.Printf("%-10s p95: HTTP %.3f ms, gRPC %.3f ms (%.2fx), reused streams %.3f ms (%.2fx)\n", name,
		l.HTTP, l.GRPC, l.HTTP/l.GRPC, l.Streams, l.HTTP/l.Streams)
	if b.Latencies = append(b.Latencies, l); l.HTTP > httpTarget*l.GRPC {
		b.Missed = append(b.Missed, name)
	}
	return errors.Join(errs...)
}
