package codegraph

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	gatherLeast = 2 * time.Millisecond   // that a call may keep the next one waiting; else 4 times
	gatherLong  = 250 * time.Millisecond // what a call takes, at most this
	gatherLook  = 50 * time.Microsecond  // between looks for who has just got an answer
	gatherCrowd = 16                     // fewer are not waited for: they may ask other nodes next
	gatherMost  = 256                    // requests of one call
	gatherBytes = 1 << 20                // of one call, or one request
	gatherDead  = 10 * time.Second       // of one call
)

// gatherer asks one node for what many goroutines want of it, with few calls: what comes while
// calls are under way leaves together. Each request is answered for itself.
type gatherer[Q proto.Message, A any] struct {
	// call asks for all and passes what becomes of each.
	call func(ctx context.Context, all []Q, answer func(i uint32, a A, err error)) error

	mu      sync.Mutex
	waiting []*gathered[Q, A]
	calling bool          // a call is under way that the next one waits for
	crowd   int           // how many asked when that left
	usual   time.Duration // what a call takes
}

type gathered[Q proto.Message, A any] struct {
	req  Q
	size int
	done chan struct{}

	mu     sync.Mutex
	ended  bool
	answer A
	err    error
}

// end says what became of a request; the first word counts.
func (g *gathered[Q, A]) end(a A, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.ended {
		g.ended, g.answer, g.err = true, a, err
		close(g.done)
	}
}

// ask sends a request with the next call and waits for what becomes of it.
func (g *gatherer[Q, A]) ask(ctx context.Context, req Q) (A, error) {
	w := &gathered[Q, A]{req: req, size: sizeOf(req), done: make(chan struct{})}
	g.mu.Lock()
	g.waiting = append(g.waiting, w)
	start := !g.calling
	g.calling = true
	g.mu.Unlock()
	if start {
		go g.start()
	}
	select {
	case <-w.done:
		return w.answer, w.err
	case <-ctx.Done():
		var none A
		return none, ctx.Err()
	}
}

func sizeOf(m proto.Message) int {
	if s, ok := m.(interface{ SizeVT() int }); ok {
		return s.SizeVT()
	}
	return proto.Size(m)
}

// again sends what waits when a call is answered. Of many that have just got an answer most are
// about to ask again: they come along, so that they do not part into groups with calls of their
// own.
func (g *gatherer[Q, A]) again() {
	g.mu.Lock()
	crowd, most := g.crowd, g.usual/2
	g.mu.Unlock()
	for began := time.Now(); crowd >= gatherCrowd && time.Since(began) < most; {
		time.Sleep(gatherLook)
		g.mu.Lock()
		here := len(g.waiting) >= crowd
		g.mu.Unlock()
		if here {
			break
		}
	}
	g.start()
}

// start sends what waits, if there is anything.
func (g *gatherer[Q, A]) start() {
	g.mu.Lock()
	n, size := 0, 0
	for n < len(g.waiting) && n < gatherMost && (n == 0 || size+g.waiting[n].size <= gatherBytes) {
		size += g.waiting[n].size
		n++
	}
	if n == 0 {
		g.calling, g.waiting = false, nil
		g.mu.Unlock()
		return
	}
	g.crowd = len(g.waiting)
	batch := g.waiting[:n:n]
	g.waiting = g.waiting[n:]
	patience := min(max(4*g.usual, gatherLeast), gatherLong)
	g.mu.Unlock()
	g.send(batch, patience)
}

// send makes a call. The next one follows when it is answered, or after a while: a call in which
// somebody waits for a lock keeps nobody else.
func (g *gatherer[Q, A]) send(batch []*gathered[Q, A], patience time.Duration) {
	began := time.Now()
	next := sync.OnceFunc(func() {
		g.mu.Lock()
		g.usual += (min(time.Since(began), gatherLong) - g.usual) / 8
		g.mu.Unlock()
		go g.again()
	})
	late := time.AfterFunc(patience, next)
	defer next()
	defer late.Stop()
	ctx, cancel := context.WithTimeout(context.Background(), gatherDead)
	defer cancel()
	all := make([]Q, len(batch))
	for i, w := range batch {
		all[i] = w.req
	}
	err := g.call(ctx, all, func(i uint32, a A, err error) {
		if int(i) < len(batch) {
			batch[i].end(a, err)
		}
	})
	if err == nil || errors.Is(err, io.EOF) {
		err = graph.Errorf("gather", graph.KindUnavailable, "the node did not report the outcome")
	}
	var none A
	for _, w := range batch {
		w.end(none, err)
	}
}

// statusError returns the error of a google.rpc.Status; nil if there is none.
func statusError(b []byte) error {
	if len(b) == 0 {
		return nil
	}
	s := status.New(codes.Unknown, "").Proto()
	if err := proto.Unmarshal(b, s); err != nil {
		return status.Error(codes.Internal, "malformed response: "+err.Error())
	}
	return status.FromProto(s).Err()
}
