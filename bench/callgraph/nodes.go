package callgraph

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"

	codegraph "github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/bench/drive"
)

// queries are those that are asked in Cypher. A vertex that calls itself through others is not
// counted among its callers: not all databases would find it.
var queries = map[string]string{
	drive.Callers: "MATCH (:Callable {key: $key})<-[:CALLS]-(m) RETURN m.name",
	drive.Depth3: "MATCH (s:Callable {key: $key})<-[:CALLS*1..3]-(m) WHERE m <> s " +
		"RETURN count(DISTINCT m)",
	drive.AnyDepth: "MATCH (s:Callable {key: $key})<-[:CALLS*1..200]-(m) WHERE m <> s " +
		"RETURN count(DISTINCT m)",
	// Files and variables call too, so the ends have no label.
	drive.Path: fmt.Sprintf("MATCH p = shortestPath(({key: $key})-[:CALLS*1..%d]->({key: $to})) "+
		"RETURN length(p)", drive.Longest),
}

// asker puts questions to nodes, like any program that uses them.
type asker struct {
	client *codegraph.Client
	in     *drive.Inputs
	bare   []healthv1.HealthClient // for calls that do nothing
	turn   atomic.Uint32
}

// dial authenticates with the token in CGCTL_TOKEN, if there is one.
func dial(ctx context.Context, addresses []string) (*codegraph.Client, error) {
	return codegraph.Dial(ctx,
		codegraph.Options{Addresses: addresses, AuthToken: os.Getenv("CGCTL_TOKEN")})
}

// Drive is the driver of nodes: it carries out the tasks of its standard input about the graph in
// dir. The nodes speak clear text, like the databases beside them.
func Drive(ctx context.Context, addresses, dir string, tasks io.Reader, out io.Writer) (err error) {
	a := &asker{}
	if a.in, err = drive.ReadInputs(filepath.Join(dir, "inputs.json")); err != nil {
		return err
	}
	all := strings.Split(addresses, ",")
	if a.client, err = dial(ctx, all); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, a.client.Close()) }()
	for _, addr := range all {
		conn, err := grpc.NewClient("passthrough:///"+addr,
			grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			return err
		}
		defer conn.Close()
		a.bare = append(a.bare, healthv1.NewHealthClient(conn))
	}
	return drive.Serve(ctx, tasks, out, a.in, a.ask)
}

func (a *asker) ask(ctx context.Context, _ int, question string, i int) (drive.Answer, error) {
	switch question {
	case drive.Empty:
		_, err := a.bare[int(a.turn.Add(1))%len(a.bare)].Check(ctx, &healthv1.HealthCheckRequest{})
		return drive.Answer{Count: 1}, err
	case drive.ByKey, drive.Strong:
		o := &queryv1.ReadOptions{}
		if question == drive.Strong {
			o.Mode = queryv1.ReadMode_READ_MODE_STRONG
		}
		s, err := a.client.Vertex(ctx, a.in.Starts[i].Key, o)
		return drive.Answer{Names: []string{s.GetName()}}, err
	case drive.Prefix:
		return a.search(ctx, a.in.Prefixes[i], queryv1.SearchMode_SEARCH_MODE_PREFIX)
	case drive.Substring:
		return a.search(ctx, a.in.Substrings[i], queryv1.SearchMode_SEARCH_MODE_SUBSTRING)
	}
	return a.cypher(ctx, question, i)
}

func (a *asker) request(question string, i int) *queryv1.ExecuteRequest {
	text := func(s string) *queryv1.Value {
		return &queryv1.Value{Kind: &queryv1.Value_StringValue{StringValue: s}}
	}
	req := &queryv1.ExecuteRequest{Query: queries[question], Parameters: map[string]*queryv1.Value{}}
	if question == drive.Path {
		req.Parameters["key"] = text(a.in.Pairs[i][0].Key)
		req.Parameters["to"] = text(a.in.Pairs[i][1].Key)
	} else {
		req.Parameters["key"] = text(a.in.Starts[i].Key)
	}
	return req
}

func (a *asker) cypher(ctx context.Context, question string, i int) (drive.Answer, error) {
	rows, err := a.client.Query(ctx, a.request(question, i))
	if err != nil {
		return drive.Answer{}, err
	}
	names, numbers := []string{}, []int64(nil)
	for batch, err := range rows.Batches() {
		if err != nil {
			return drive.Answer{}, err
		}
		c := batch.GetColumns()[0]
		names, numbers = append(names, c.GetStrings()...), append(numbers, c.GetInts()...)
		for _, v := range c.GetValues() { // one of them has no name
			names = append(names, v.GetStringValue())
		}
	}
	switch {
	case question == drive.Callers:
		return drive.Answer{Names: names}, nil
	case question == drive.Path && len(numbers) == 0:
		return drive.Answer{Count: -1}, nil
	case len(numbers) != 1:
		return drive.Answer{}, fmt.Errorf("%d rows instead of one", len(numbers))
	}
	return drive.Answer{Count: numbers[0]}, nil
}

// search returns how many names are found. That they match is judged here: each database ranks them
// in its own way.
func (a *asker) search(ctx context.Context, text string, mode queryv1.SearchMode) (
	drive.Answer, error) {
	resp, err := a.client.SearchSymbols(ctx, &queryv1.SearchSymbolsRequest{Text: text, Mode: mode,
		Options: &queryv1.ReadOptions{MaxRows: drive.Found}})
	for _, s := range resp.GetSymbols() {
		if !strings.Contains(strings.ToLower(s.GetName()), text) {
			return drive.Answer{}, fmt.Errorf("%q is found by %q", s.GetName(), text)
		}
	}
	return drive.Answer{Count: int64(len(resp.GetSymbols()))}, err
}

// own starts the driver of nodes as a process of its own.
func (b *Bench) own(ctx context.Context, dir string) (*database, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return start(ctx, ours, b.Log, self, "drive", "-addresses", strings.Join(b.Addresses, ","),
		"-dir", dir)
}
