package sim

import (
	"context"
	"io"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// call is one call between two machines, as each end sees it.
type call struct {
	way
	net             *network
	request, answer *pipe
	cancel          context.CancelFunc // of the handler
}

// way is from where to where a call goes.
type way struct {
	from   string // machine
	addr   string
	method string
}

func (w *way) to() string { return hostOf(w.addr) }

// looseStreams are the streams whose messages are calls of their own: one of them may be doubled
// and overtaken. It may be lost, too, where its deadline is short: that of entries is 10 s, since
// the lane that carries them relies on its connection.
var looseStreams = map[string]bool{peerv1.RaftService_Lane_FullMethodName: true}

// repeatable are the calls that may reach a node more than once, and late: who makes them does so
// again when no answer comes.
var repeatable = map[string]bool{
	ingestv1.IngestService_Write_FullMethodName:      true,
	writev1.WriteService_Mutate_FullMethodName:       true,
	writev1.WriteService_MutateMany_FullMethodName:   true,
	queryv1.VertexService_GetVertices_FullMethodName: true,
	peerv1.PeerService_Read_FullMethodName:           true,
	peerv1.PeerService_ReadIndex_FullMethodName:      true,
	peerv1.PeerService_Grant_FullMethodName:          true,
	peerv1.PeerService_Publish_FullMethodName:        true,
	peerv1.PeerService_Transact_FullMethodName:       true,
}

// calls returns the options by which gRPC calls leave a machine for an address over the network;
// nil means the address that the connection was made for.
func (n *network) calls(from string, address func() (string, error)) []grpc.DialOption {
	find := func(cc *grpc.ClientConn) (string, error) {
		if address == nil {
			return strings.TrimPrefix(cc.Target(), "passthrough:///"), nil
		}
		addr, err := address()
		if err != nil {
			err = status.Error(codes.Unavailable, err.Error())
		}
		return addr, err
	}
	return []grpc.DialOption{
		grpc.WithUnaryInterceptor(func(ctx context.Context, method string, req, reply any,
			cc *grpc.ClientConn, _ grpc.UnaryInvoker, _ ...grpc.CallOption) error {
			addr, err := find(cc)
			if err != nil {
				return err
			}
			return n.ask(ctx, way{from, addr, method}, req, reply)
		}),
		grpc.WithStreamInterceptor(func(ctx context.Context, d *grpc.StreamDesc, cc *grpc.ClientConn,
			method string, _ grpc.Streamer, _ ...grpc.CallOption) (grpc.ClientStream, error) {
			addr, err := find(cc)
			if err != nil {
				return nil, err
			}
			return n.stream(ctx, way{from, addr, method}, !d.ServerStreams)
		}),
	}
}

// stream opens a call of many messages; one: with one answer.
func (n *network) stream(ctx context.Context, w way, one bool) (grpc.ClientStream, error) {
	c, err := n.begin(ctx, w)
	if err != nil {
		return nil, err
	}
	s := &clientStream{call: c, ctx: ctx, one: one}
	s.done = context.AfterFunc(ctx, func() { c.abandon(); n.forget(c) })
	return s, nil
}

// ask makes a call with one request and one answer.
func (n *network) ask(ctx context.Context, w way, req, reply any) error {
	c, err := n.begin(ctx, w)
	if err != nil {
		return err
	}
	defer n.forget(c)
	if err = c.send(req, io.EOF); err == nil {
		err = c.answer.receive(ctx, reply)
	}
	if ctx.Err() != nil {
		c.abandon()
	}
	return err
}

// send sends a request. One that may reach a node more than once does so now and then, or its
// connection breaks: before it arrives or before the answer does.
func (c *call) send(req any, end error) error {
	data, err := proto.Marshal(req.(proto.Message))
	if err != nil {
		return status.Error(codes.Internal, err.Error())
	}
	fate := none
	if repeatable[c.method] {
		fate = c.request.link.fate()
	}
	if fate != lost {
		c.request.push(data, end)
	}
	switch fate {
	case none:
	case doubled:
		go c.repeat(data)
	case lost, overtaken: // calls have no order: it is the answer that is lost
		time.AfterFunc(c.request.link.delay()+c.answer.link.delay(), func() {
			c.answer.fail(errReset)
			c.cancel()
		})
	}
	return nil
}

// repeatWithin is how late a request may arrive for the second time.
const repeatWithin = time.Second

// repeat lets a request arrive once more, some time later; nobody waits for its answer.
func (c *call) repeat(data []byte) {
	time.Sleep(c.request.link.draw(repeatWithin))
	ctx := context.Background()
	again, err := c.net.begin(ctx, c.way)
	if err != nil {
		return
	}
	again.request.push(data, io.EOF)
	for err == nil {
		_, err = again.answer.next(ctx)
	}
	c.net.forget(again)
}

// begin opens a call and has its handler wait for the request.
func (n *network) begin(ctx context.Context, w way) (*call, error) {
	from, to := w.from, w.to()
	n.mu.Lock()
	src, dst := n.hostLocked(from), n.hostLocked(to)
	there, back := n.linkLocked(from, to), n.linkLocked(to, from)
	var srv *server
	if l := dst.listeners[w.addr]; l != nil {
		srv = l.server
	}
	if !src.up || srv == nil && !(!dst.up && dst.silent) {
		n.mu.Unlock()
		if pace.Sleep(ctx, there.delay()+back.delay()) != nil {
			return nil, status.FromContextError(ctx.Err()).Err()
		}
		return nil, status.Error(codes.Unavailable, "sim: connection refused")
	}
	defer n.mu.Unlock()
	c := &call{way: w, net: n, request: newPipe(there), answer: newPipe(back), cancel: func() {}}
	src.calls[c], dst.calls[c] = true, true
	if srv == nil { // until the machine is up again, nothing is heard of it
		c.request.muted, c.answer.muted = true, true
		return c, nil
	}
	c.request.loose, c.answer.loose = looseStreams[w.method], looseStreams[w.method]
	srv.take(ctx, c, w.method)
	return c, nil
}

func (n *network) forget(c *call) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, name := range []string{c.from, c.to()} {
		delete(n.hosts[name].calls, c)
	}
}

// abandon lets the handler learn that nobody waits for it any more.
func (c *call) abandon() {
	go func() {
		for healed := c.request.link.whole(); healed != nil; healed = c.request.link.whole() {
			<-healed
		}
		time.Sleep(c.request.link.delay())
		c.cancel()
	}()
}

const control = peerv1.RaftLane_RAFT_LANE_CONTROL

// clientStream is the calling end of a call.
type clientStream struct {
	*call
	ctx  context.Context
	one  bool // there is one answer
	done func() bool
}

var _ grpc.ClientStream = (*clientStream)(nil)

// SendMsg implements grpc.ClientStream.
func (s *clientStream) SendMsg(m any) error {
	if s.ctx.Err() != nil || s.answer.ended() {
		return io.EOF // RecvMsg knows why
	}
	if r, ok := m.(*peerv1.LaneRequest); ok && r.GetHello().GetLane() == control {
		s.request.lossy, s.answer.lossy = true, true
	}
	return s.call.send(m, nil)
}

// CloseSend implements grpc.ClientStream.
func (s *clientStream) CloseSend() error {
	s.request.push(nil, io.EOF)
	return nil
}

// RecvMsg implements grpc.ClientStream.
func (s *clientStream) RecvMsg(m any) error {
	err := s.answer.receive(s.ctx, m)
	if err != nil || s.one {
		s.done()
		s.net.forget(s.call)
	}
	return err
}

// Context implements grpc.ClientStream.
func (s *clientStream) Context() context.Context { return s.ctx }

// Header implements grpc.ClientStream; nobody sends any.
func (s *clientStream) Header() (metadata.MD, error) { return nil, nil }

// Trailer implements grpc.ClientStream; nobody sends any.
func (s *clientStream) Trailer() metadata.MD { return nil }
