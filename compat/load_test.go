//go:build compat && e2e

package compat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/api"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

const (
	readQuery = "MATCH (f:Function {name: 'Disk'})<-[:CALLS]-(g) RETURN g.name"
	goReads   = "Go client, reads"
	goWrites  = "Go client, writes"
	plainGRPC = "plain gRPC, reads"
	// oldPolicy has the previous release's service config, which does not watch the nodes' health.
	oldPolicy = "old gRPC policy"
)

// load sends requests at fixed rates, whether or not earlier ones have returned.
type load struct {
	*cluster
	client  *codegraph.Client
	stop    func()
	written atomic.Int64

	mu      sync.Mutex
	phase   string
	phases  []string
	results map[[2]string]*results // by phase and kind of request
}

type results struct {
	latencies []time.Duration
	errors    []error
}

func (c *cluster) dialPlain(serviceConfig string) *grpc.ClientConn {
	var state resolver.State
	for _, address := range c.Addresses() {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: address})
	}
	nodes := manual.NewBuilderWithScheme("nodes")
	nodes.InitialState(state)
	conn, err := grpc.NewClient("nodes:///", grpc.WithResolvers(nodes),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(serviceConfig))
	c.must(err)
	c.t.Cleanup(func() { c.must(conn.Close()) })
	return conn
}

func (c *cluster) startLoad() *load {
	client, err := codegraph.Dial(c.ctx, codegraph.Options{Addresses: c.Addresses()})
	c.must(err)
	c.t.Cleanup(func() { c.must(client.Close()) })
	released, err := os.ReadFile(previous.path("api", "service_config.json"))
	c.must(err)
	conn, oldConn := c.dialPlain(api.ServiceConfig), c.dialPlain(string(released))

	l := &load{cluster: c, client: client, results: map[[2]string]*results{}}
	l.begin("before")
	ctx, cancel := context.WithCancel(c.ctx)
	var all sync.WaitGroup
	l.stop = func() { cancel(); all.Wait() }
	c.t.Cleanup(l.stop)
	all.Go(func() { l.send(ctx, goReads, 20, l.read) })
	all.Go(func() { l.send(ctx, goWrites, 10, l.write) })
	all.Go(func() {
		l.send(ctx, plainGRPC, 100, func(ctx context.Context) error { return plainRead(ctx, conn) })
	})
	all.Go(func() {
		l.send(ctx, oldPolicy, 50, func(ctx context.Context) error { return plainRead(ctx, oldConn) })
	})
	return l
}

func (l *load) begin(phase string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.phase, l.phases = phase, append(l.phases, phase)
}

func (l *load) send(ctx context.Context, kind string, perSecond time.Duration,
	request func(context.Context) error) {
	var all sync.WaitGroup
	defer all.Wait()
	for due := time.Now(); ctx.Err() == nil; due = due.Add(time.Second / perSecond) {
		time.Sleep(time.Until(due))
		all.Go(func() {
			ctx, cancel := context.WithTimeout(l.ctx, 30*time.Second)
			defer cancel()
			err := request(ctx)
			l.record(kind, time.Since(due), err)
		})
	}
}

func (l *load) record(kind string, latency time.Duration, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := [2]string{l.phase, kind}
	if l.results[key] == nil {
		l.results[key] = &results{}
	}
	r := l.results[key]
	r.latencies = append(r.latencies, latency)
	if err != nil {
		r.errors = append(r.errors, err)
	}
}

func (l *load) query(ctx context.Context, text string, mode queryv1.ReadMode) (n int, err error) {
	rows, err := l.client.Query(ctx, &queryv1.ExecuteRequest{Query: text,
		Options: &queryv1.ReadOptions{Mode: mode}})
	if err != nil {
		return 0, err
	}
	for _, err := range rows.All() {
		if err != nil {
			return 0, err
		}
		n++
	}
	return n, nil
}

func (l *load) read(ctx context.Context) error {
	n, err := l.query(ctx, readQuery, queryv1.ReadMode_READ_MODE_STRONG)
	if err == nil && n == 0 {
		return errors.New("no rows")
	}
	return err
}

func (l *load) write(ctx context.Context) error {
	_, err := l.query(ctx, fmt.Sprintf("CREATE (:Load {n: %d})", l.written.Add(1)), 0)
	return err
}

func plainRead(ctx context.Context, conn *grpc.ClientConn) error {
	stream, err := queryv1.NewQueryServiceClient(conn).Execute(ctx,
		&queryv1.ExecuteRequest{Query: readQuery})
	for err == nil {
		_, err = stream.Recv()
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// sent returns the number of finished requests of a kind, and their errors.
func (l *load) sent(kind string) (n int, errs []error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for key, r := range l.results {
		if key[1] == kind {
			n, errs = n+len(r.latencies), append(errs, r.errors...)
		}
	}
	return n, errs
}

// verify stops the load and checks its failures, its latency and that each write is stored once.
func (l *load) verify() {
	for n, _ := l.sent(plainGRPC); n < 10_000 && l.ctx.Err() == nil; n, _ = l.sent(plainGRPC) {
		time.Sleep(time.Second)
	}
	l.stop()
	for _, kind := range []string{goReads, goWrites, plainGRPC, oldPolicy} {
		for _, phase := range l.phases {
			r := l.results[[2]string{phase, kind}]
			if r == nil {
				continue
			}
			slices.Sort(r.latencies)
			n := len(r.latencies)
			p95 := r.latencies[n*95/100]
			l.t.Logf("%-18s %-10s %6d requests, %d failed, p95 %v, maximum %v", kind, phase, n,
				len(r.errors), p95.Round(time.Millisecond), r.latencies[n-1].Round(time.Millisecond))
			if p95 >= 2*time.Second {
				l.t.Errorf("%s, %s: p95 is %v", kind, phase, p95)
			}
		}
		n, errs := l.sent(kind)
		if kind == oldPolicy {
			// Nodes of the previous release refuse such a client before they send GOAWAY, which only
			// the client can make up for. The rollback is the phase that stops this tree's nodes.
			errs = l.results[[2]string{"rollback", kind}].errors
		}
		if allowed := map[string]int{plainGRPC: n / 10_000}[kind]; len(errs) > allowed {
			l.t.Errorf("%s: %d of %d failed: %v", kind, len(errs), n, errs[:min(5, len(errs))])
		}
	}
	for _, distinct := range []string{"", "DISTINCT "} {
		n, err := l.query(l.ctx, "MATCH (l:Load) RETURN "+distinct+"l.n",
			queryv1.ReadMode_READ_MODE_STRONG)
		if err != nil || int64(n) != l.written.Load() {
			l.t.Errorf("%d %svertices after %d writes: %v", n, distinct, l.written.Load(), err)
		}
	}
}
