package codegraph

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

const (
	idleFor  = 500 * time.Millisecond // until conversations are ended: at most twice this
	mostIdle = 128                    // conversations with one node
)

// conversations are streams to one node that take one question after the other (C10).
type conversations struct {
	conn   grpc.ClientConnInterface
	bearer *bearer

	mu     sync.Mutex
	idle   []*conversation // the one that was used last comes last
	unused int             // so many of the first were not used since the last sweep
	sweep  *time.Timer     // runs while some are idle
	asked  time.Time       // last
	absent bool            // the node, or what stands before it, has no such service
}

// conversation is one stream.
type conversation struct {
	stream queryv1.ConversationService_ConverseClient
	end    context.CancelFunc
	token  string // with which it was opened
}

// answer is what a node says to one request, in a conversation or in a call of its own.
type answer[M any] struct {
	receive func() (*M, error)
	// close ends it, once; whole says that its last message was received.
	close func(whole bool)
}

// question is a request in both forms.
type question[M any] struct {
	request *queryv1.ConverseRequest
	unwrap  func(*queryv1.ConverseResponse) *M
	call    func(context.Context) (grpc.ServerStreamingClient[M], error)
}

// ask sends the request and waits for the first message of its answer.
func (q question[M]) ask(ctx context.Context, all *conversations) (answer[M], *M, error) {
	if c, ok := all.take(ctx); ok {
		a, m, err := first(q.converse(ctx, all, c))
		if err == nil || !all.failed(err) {
			return a, m, err
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	stream, err := q.call(ctx)
	return first(answer[M]{func() (*M, error) { return stream.Recv() }, func(bool) { cancel() }}, err)
}

// first receives the first message of an answer, or closes it.
func first[M any](a answer[M], err error) (answer[M], *M, error) {
	var m *M
	if err == nil {
		m, err = a.receive()
	}
	if err != nil {
		a.close(false)
	}
	return a, m, err
}

// converse sends the request in a conversation, a new one if c is nil.
func (q question[M]) converse(ctx context.Context, all *conversations, c *conversation) (
	a answer[M], err error) {
	var own context.Context // it outlives the request
	if c == nil {
		c = &conversation{token: all.bearer.current()}
		own, c.end = context.WithCancel(context.Background())
	}
	stop := context.AfterFunc(ctx, c.end)
	a.close = func(whole bool) {
		if !stop() || !whole || !all.keep(c) {
			c.end()
		}
	}
	a.receive = func() (*M, error) {
		m, err := c.stream.Recv()
		if status.Code(err) == codes.Canceled && ctx.Err() != nil {
			err = status.FromContextError(ctx.Err()).Err()
		}
		return q.unwrap(m), err
	}
	if own != nil {
		if c.stream, err = queryv1.NewConversationServiceClient(all.conn).Converse(own); err != nil {
			return a, err
		}
	}
	if deadline, ok := ctx.Deadline(); ok {
		q.request.TimeoutMicros = uint64(max(time.Until(deadline).Microseconds(), 1))
	}
	if err = c.stream.Send(q.request); errors.Is(err, io.EOF) { // Recv says why
		err = nil
	}
	return a, err
}

// take returns an idle conversation, or nil if one is to be begun. False: the request is to be a
// call of its own, because it comes alone, or has metadata that others must not get.
func (all *conversations) take(ctx context.Context) (c *conversation, ok bool) {
	if _, has := metadata.FromOutgoingContext(ctx); has || all.conn == nil || ctx.Err() != nil {
		return nil, false
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	last := all.asked
	all.asked = time.Now()
	n := len(all.idle) - 1
	if n >= 0 && all.idle[n].token != all.bearer.current() {
		all.endLocked(n + 1)
		n = -1
	}
	if n < 0 {
		return nil, !all.absent && all.asked.Sub(last) < idleFor
	}
	c, all.idle, all.unused = all.idle[n], all.idle[:n], min(all.unused, n)
	return c, true
}

// keep takes a conversation back; false if there are enough.
func (all *conversations) keep(c *conversation) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	if len(all.idle) >= mostIdle {
		return false
	}
	if all.idle = append(all.idle, c); all.sweep == nil {
		all.sweep = time.AfterFunc(idleFor, all.endUnused)
	}
	return true
}

func (all *conversations) endUnused() {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.endLocked(all.unused); len(all.idle) == 0 {
		all.sweep = nil
		return
	}
	all.sweep.Reset(idleFor)
}

// endLocked ends the n conversations that have been idle longest. REQUIRES: all.mu.
func (all *conversations) endLocked(n int) {
	for _, c := range all.idle[:n] {
		c.end()
	}
	all.idle = slices.Delete(all.idle, 0, n)
	all.unused = len(all.idle)
}

// failed learns from the error of a conversation. It tells whether a call of its own may succeed.
func (all *conversations) failed(err error) bool {
	s := status.Convert(err)
	all.mu.Lock()
	defer all.mu.Unlock()
	if s.Code() == codes.Unavailable { // the others are on the same connection
		all.endLocked(len(all.idle))
	}
	absent := s.Code() == codes.Unimplemented && len(s.Details()) == 0 // a node's errors have details
	all.absent = all.absent || absent
	return absent
}

// end ends the idle conversations.
func (all *conversations) end() {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.endLocked(len(all.idle))
}
