package auth

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/codegraphdb/codegraph/api"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/graph"
)

const (
	recheckEvery  = time.Second
	catchUpWithin = time.Second
)

// Options configure a Guard.
type Options struct {
	State *cluster.State
	// CatchUp waits until State has everything that was acknowledged before the call.
	CatchUp func(context.Context) error
	// Stale returns an error while State may lack revocations.
	Stale       func() error
	Now         func() time.Time
	Audit       *Audit
	OIDC        *OIDC    // nil accepts no JWTs
	RateLimit   float64  // requests per second and principal; zero is no limit
	SourceRoots []string // see checkSourcePaths

	Certificates bool // clients can authenticate with certificates
}

// Guard admits the requests of the client port.
type Guard struct {
	Options
	workerToken  string
	workerDigest digest
	bootstrap    atomic.Pointer[[]digest]
	indexed      atomic.Pointer[index]
	limits       limits

	externalWorkers atomic.Pointer[[]digest]

	catching sync.Mutex
	caughtUp atomic.Uint64 // catch-ups begun

	// Anonymous counts requests without valid credentials; Denied those that were refused.
	Anonymous, Denied atomic.Uint64
}

// NewGuard returns a guard.
func NewGuard(o Options) *Guard {
	g := &Guard{Options: o}
	_, g.workerToken = newToken()
	g.workerDigest = digestOf(g.workerToken)
	return g
}

// catchUp lets this node see a token, grant or import that another node has just acknowledged.
// Concurrent callers share one request to the meta leader.
func (g *Guard) catchUp(ctx context.Context) {
	seen := g.caughtUp.Load()
	g.catching.Lock()
	defer g.catching.Unlock()
	if g.caughtUp.CompareAndSwap(seen, seen+1) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), catchUpWithin)
		defer cancel()
		_ = g.CatchUp(ctx) // without a leader, the local state decides
	}
}

// Call is one request.
type Call struct {
	guard   *Guard
	method  string
	policy  policy
	ctx     context.Context
	caller  *Principal
	request any
	audited bool
	cancel  context.CancelCauseFunc

	mu    sync.Mutex
	timer *time.Timer // nil once the call has ended
}

// Serve runs handler if the caller may use a method. The handler's context carries the caller, and
// ends when the caller loses a right. req is nil for a stream, whose handler must pass each message
// that it receives to Check.
func (g *Guard) Serve(ctx context.Context, method string, req any,
	handler func(context.Context) error) error {
	c := &Call{guard: g, method: method, policy: policyOf(method), ctx: ctx, request: req}
	if c.policy.level == public {
		return handler(ctx)
	}
	err := c.admit()
	if denied(err) && c.caller.Enforced {
		g.catchUp(ctx)
		err = c.admit()
	}
	if !c.caller.Identified() {
		g.Anonymous.Add(1)
	}
	if !c.caller.Enforced {
		err = nil // invalid credentials must not stop a client before authentication is on
	}
	if err == nil {
		err = c.run(handler)
	}
	c.record(err)
	return err
}

func denied(err error) bool {
	return graph.IsKind(err, graph.KindUnauthorized) || graph.IsKind(err, graph.KindForbidden)
}

// admit identifies the caller and checks its role.
func (c *Call) admit() (err error) {
	if c.caller, err = c.guard.identify(c.ctx); err != nil || !c.caller.Enforced {
		return err
	}
	if c.caller.Method == byWorker {
		return cmp.Or(c.checkFresh(), c.admitWorker())
	}
	return cmp.Or(c.checkFresh(), c.policy.level.admit(c.caller))
}

func (c *Call) checkFresh() error {
	if m := c.caller.Method; c.policy.diagnostic || m == byBootstrap || m == byNode {
		return nil
	}
	return c.guard.Stale()
}

func (c *Call) run(handler func(context.Context) error) error {
	c.ctx = context.WithValue(c.ctx, callKey{}, c)
	if !c.policy.unmetered && c.caller.Method != byNode {
		if err := c.guard.limits.take(c.ctx, c.guard.RateLimit, c.guard.Now); err != nil {
			return err
		}
	}
	if c.request != nil {
		if err := Check(c.ctx, c.request); err != nil {
			return err
		}
	}
	if !c.caller.Enforced {
		return handler(c.ctx)
	}
	c.ctx, c.cancel = context.WithCancelCause(c.ctx)
	c.mu.Lock()
	c.timer = time.AfterFunc(recheckEvery, c.recheck)
	c.mu.Unlock()
	defer c.end()
	err := handler(c.ctx)
	if err != nil {
		return cmp.Or(Revoked(c.ctx), err)
	}
	return nil
}

func (c *Call) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.timer.Stop()
	c.timer = nil
	c.cancel(nil)
}

// lostRights is why recheck ended a call.
type lostRights struct{ error }

// Revoked returns an error if the call has been ended because its caller lost a right.
func Revoked(ctx context.Context) error {
	var lost lostRights
	if ctx.Err() != nil && errors.As(context.Cause(ctx), &lost) {
		return lost.error
	}
	return nil
}

// recheck ends the call if its credentials or one of its grants are gone (A2).
func (c *Call) recheck() {
	now, err := c.guard.identify(c.ctx)
	gone := func(g access.Grant) bool { return !slices.Contains(now.Grants, g) }
	if err == nil && slices.ContainsFunc(c.caller.Grants, gone) {
		err = graph.Errorf(op, graph.KindForbidden, "a grant of user %q was revoked", now.Name)
	}
	if err = cmp.Or(err, c.checkFresh()); err != nil && now.Enforced {
		c.cancel(lostRights{err})
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timer != nil {
		c.timer.Reset(recheckEvery)
	}
}

// Check applies the part of a call's policy that depends on the request.
func Check(ctx context.Context, req any) error {
	c := callOf(ctx)
	if c == nil {
		return nil
	}
	c.request = req
	err := c.check(req)
	if !denied(err) {
		return err
	}
	c.guard.catchUp(ctx)
	if c.cancel == nil { // not running yet, so it can still pick up a new grant
		if err := c.admit(); err != nil && c.caller.Enforced {
			return err
		}
	}
	return c.check(req)
}

// Filter removes from the response of a unary call what the caller may not see.
func Filter(ctx context.Context, resp any) error {
	if c := callOf(ctx); c != nil && c.policy.filter != nil {
		return c.policy.filter(c, resp)
	}
	return nil
}

// Who names the caller of a request: its user, or its address if it is anonymous.
func Who(ctx context.Context) string {
	if p := From(ctx); p.Identified() {
		return p.Name
	}
	return address(ctx)
}

func address(ctx context.Context) string {
	p, ok := peer.FromContext(ctx)
	if !ok || p.Addr == nil {
		return "somebody"
	}
	if a, ok := p.Addr.(*net.TCPAddr); ok {
		return a.IP.String()
	}
	if p.Addr.Network() == "bufconn" { // the node's own gateway names callers beyond loopback
		return append(metadata.ValueFromIncomingContext(ctx, api.ClientAddressHeader), "127.0.0.1")[0]
	}
	return p.Addr.String()
}
