package codegraph

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"

	"github.com/codegraphdb/codegraph/api"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// Client asks a cluster. It may be used by many goroutines.
//
// What concerns one shard, the batches of an import, a vertex by its key, and a transaction, that
// most likely does, it sends to the node that leads the shard. Everything else goes to any node of
// Options.Addresses, in turn: a read concerns many shards, and the node that takes it asks the
// others; with replicas of its own it seldom has to.
type Client struct {
	opts   Options
	creds  credentials.TransportCredentials
	bearer *bearer
	nodes  []*endpoint // of Options.Addresses: the gateways
	routes *router
	next   atomic.Uint32 // whose turn it is
	turned atomic.Int64  // when it began, like endpoint.shun
	token  atomic.Uint64
	hedges hedges
}

// endpoint is one node as the client sees it.
type endpoint struct {
	addr string
	conn *grpc.ClientConn
	shun atomic.Int64 // monotonic nanoseconds since start until which other nodes come first
	late atomic.Int32 // reads in a row that another node answered sooner
	away avoidance    // from being asked as a leader

	talks conversations
	busy  atomic.Int32 // requests under way

	mutations gatherer[*writev1.MutateRequest, *writev1.MutateOutcome]
	strong    gatherer[*queryv1.GetVerticesRequest, *queryv1.VertexAnswer]
	snapshot  gatherer[*queryv1.GetVerticesRequest, *queryv1.VertexAnswer]
}

const (
	maxMessage = 64 << 20
	// Fixed windows: to find them out gRPC would ping the node with every answer.
	streamWindow = 4 << 20
	connWindow   = 16 << 20
	shunFor      = 2 * time.Second
	firstPause   = 20 * time.Millisecond
	longPause    = 500 * time.Millisecond
)

// silence is how long a node may keep quiet before its connection is given up: one that hangs
// closes nothing.
var silence = keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}

// start is the zero of the client's clock.
var start = time.Now()

// Dial makes a client. It does not wait for a connection: a node that is down shows with the first
// request, and only if no other one answers.
func Dial(ctx context.Context, opts Options) (*Client, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	opts, err := opts.withDefaults()
	if err != nil {
		return nil, err
	}
	creds, err := opts.credentials()
	if err != nil {
		return nil, err
	}
	c := &Client{opts: opts, creds: creds}
	if c.bearer, err = newBearer(&opts); err != nil {
		return nil, err
	}
	c.routes = newRouter(c)
	c.token.Store(opts.Token)
	c.next.Store(rand.Uint32())
	for _, addr := range opts.Addresses {
		for _, more := range c.gatewaysOf(ctx, addr) {
			e, err := c.connect(addr, more...)
			if err != nil {
				_ = c.Close()
				return nil, graph.Errorf("Dial", graph.KindInvalid, "address %s: %w", addr, err)
			}
			c.nodes = append(c.nodes, e)
		}
	}
	return c, nil
}

// connect makes a connection; gRPC opens it with the first request.
func (c *Client) connect(addr string, more ...grpc.DialOption) (*endpoint, error) {
	params := grpc.ConnectParams{MinConnectTimeout: 2 * time.Second, Backoff: backoff.Config{
		BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second}}
	conn, err := grpc.NewClient("passthrough:///"+addr, append(slices.Concat(c.opts.DialOptions, more),
		grpc.WithPerRPCCredentials(c.bearer.to(addr)),
		grpc.WithTransportCredentials(c.creds), grpc.WithConnectParams(params),
		grpc.WithUserAgent(c.opts.UserAgent), grpc.WithDisableServiceConfig(),
		grpc.WithKeepaliveParams(silence),
		api.ClientCodec(), grpc.WithStaticStreamWindowSize(streamWindow),
		grpc.WithStaticConnWindowSize(connWindow),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessage)))...)
	e := &endpoint{addr: addr, conn: conn}
	if !c.opts.NoConversations {
		e.talks.conn, e.talks.bearer = conn, c.bearer
	}
	e.mutations.call, e.strong.call, e.snapshot.call = e.mutateMany, e.vertices, e.vertices
	return e, err
}

// Close ends all connections.
func (c *Client) Close() error {
	first := c.routes.close()
	for _, n := range c.nodes {
		n.talks.end()
		if err := n.conn.Close(); err != nil && first == nil {
			first = err
		}
	}
	return first
}

// Token returns the highest token seen: give it to another session so that it reads nothing older.
func (c *Client) Token() uint64 { return c.token.Load() }

// observe remembers a token (C2).
func (c *Client) observe(token uint64) {
	for {
		have := c.token.Load()
		if token <= have || c.token.CompareAndSwap(have, token) {
			return
		}
	}
}

// A node's turn lasts so long, or until it has so many requests. Short ones in a row thus find it
// awake and share packets, while long ones and crowds are spread.
const (
	turnFor   = 20 * time.Millisecond
	turnCrowd = 16
)

// turn returns which node is asked first.
func (c *Client) turn(now int64) int {
	n := uint32(len(c.nodes))
	at := c.next.Load() % n
	if time.Duration(now-c.turned.Load()).Abs() > turnFor || c.nodes[at].busy.Load() >= turnCrowd {
		c.turned.Store(now)
		at = c.next.Add(1) % n
	}
	return int(at)
}

// order returns the nodes in the order in which to try them: in turns, those that failed a moment
// ago last.
func (c *Client) order() []*endpoint {
	n, now := len(c.nodes), int64(time.Since(start))
	first := c.turn(now)
	good := make([]*endpoint, 0, n)
	var bad []*endpoint
	for i := range n {
		e := c.nodes[(first+i)%n]
		if e.shunned(now) {
			bad = append(bad, e)
		} else {
			good = append(good, e)
		}
	}
	return append(good, bad...)
}

// gateway returns the node that do has passed the connection of.
func (c *Client) gateway(conn grpc.ClientConnInterface) *endpoint {
	return c.nodes[slices.IndexFunc(c.nodes, func(e *endpoint) bool { return e.conn == conn })]
}

// shunned tells whether an endpoint failed a moment ago. Virtual time may begin before start.
func (e *endpoint) shunned(now int64) bool {
	until := e.shun.Load()
	return until != 0 && until > now
}

// policy says how long and after which errors a request is sent again.
type policy struct {
	op         string
	again      func(*Error) bool
	retryFor   time.Duration // while nodes answer
	connectFor time.Duration // while none does
	callFor    time.Duration // bound of one call; 0 means that of ctx
}

// reading is the policy of requests that change nothing.
func (c *Client) reading(op string) policy {
	return policy{op: op, again: passing, retryFor: c.opts.RetryFor, connectFor: c.opts.ConnectFor}
}

// forever is the longest time that a request is sent again; its context ends sooner.
const forever = 24 * time.Hour

// writing is the policy of requests that the cluster deduplicates: sent again until ctx ends.
func (c *Client) writing(op string) policy {
	return policy{op: op, again: passingWrite, retryFor: forever, connectFor: forever,
		callFor: 10 * time.Second}
}

// do sends a request to one node after the other until one serves it (C1).
func (c *Client) do(ctx context.Context, p policy,
	call func(context.Context, grpc.ClientConnInterface) error) error {
	began := time.Now()
	pause := firstPause
	var last *Error
	for {
		answered := false
		var tooOld *Error
		for _, n := range c.order() {
			err := n.call(ctx, p, call)
			if err == nil {
				n.shun.Store(0)
				return nil
			}
			if ctx.Err() != nil {
				return ended(ctx, p.op, err, last)
			}
			if err.Detail == nil && err.Reason == graph.ReasonNotEnabled {
				tooOld = err // during an upgrade, another node may have the method
				continue
			}
			if !p.again(err) {
				return err
			}
			n.shun.Store(int64(time.Since(start) + shunFor))
			if err.Detail != nil || !answered { // what a node says tells more than that one is gone
				last = err
			}
			answered = answered || err.Detail != nil || err.broken && c.opts.secure()
		}
		if tooOld != nil && !answered {
			return tooOld
		}
		patience := p.connectFor
		if answered {
			patience = p.retryFor
		}
		if time.Since(began)+pause > patience {
			return last
		}
		select {
		case <-ctx.Done():
			return ended(ctx, p.op, last, last)
		case <-time.After(pause/2 + rand.N(pause/2)):
		}
		pause = min(pause*2, longPause)
	}
}

func (e *endpoint) call(ctx context.Context, p policy,
	call func(context.Context, grpc.ClientConnInterface) error) *Error {
	if p.callFor > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, p.callFor)
		defer cancel()
	}
	e.busy.Add(1)
	defer e.busy.Add(-1)
	if err := call(ctx, e.conn); err != nil {
		return wrap(p.op, e.addr, err)
	}
	return nil
}

// ended is the error of a request whose context ended; last is why it was sent more than once.
func ended(ctx context.Context, op string, err, last *Error) error {
	if err.Detail != nil && err.Kind == graph.KindDeadline {
		return err // the server's own words
	}
	kind, what := graph.KindCanceled, "canceled"
	if ctx.Err() == context.DeadlineExceeded {
		kind, what = graph.KindDeadline, "the request timed out"
	}
	cause := context.Cause(ctx)
	if last != nil {
		cause = last
	}
	return &Error{Address: err.Address, Detail: err.Detail,
		failure: &graph.Error{Op: op, Kind: kind, Msg: what, Err: cause}}
}
