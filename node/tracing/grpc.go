package tracing

import (
	"context"
	"errors"
	"io"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

const traceparent = "traceparent"

// ServerOptions trace the calls of the client port and of the peer port.
func (t *Tracer) ServerOptions() []grpc.ServerOption {
	if t == nil {
		return nil
	}
	return []grpc.ServerOption{grpc.ChainUnaryInterceptor(t.serveUnary),
		grpc.ChainStreamInterceptor(t.serveStream)}
}

// incoming adds the caller's trace context, and reports whether the call is traced (TR2).
func incoming(ctx context.Context, method string) (context.Context, bool) {
	if values := metadata.ValueFromIncomingContext(ctx, traceparent); len(values) > 0 {
		if parent, ok := parseTraceparent(values[0]); ok {
			ctx = withSpanContext(ctx, parent)
		}
	}
	if strings.HasPrefix(method, "/codegraph.peer.") {
		return ctx, spanContextFrom(ctx).sampled()
	}
	return ctx, !strings.HasPrefix(method, "/grpc.")
}

func (t *Tracer) serveUnary(ctx context.Context, req any, info *grpc.UnaryServerInfo,
	handler grpc.UnaryHandler) (resp any, err error) {
	ctx, traced := incoming(ctx, info.FullMethod)
	if traced {
		var span *span
		ctx, span = t.start(ctx, info.FullMethod, kindServer)
		defer func() { span.end(err) }()
	}
	return handler(ctx, req)
}

func (t *Tracer) serveStream(srv any, ss grpc.ServerStream, info *grpc.StreamServerInfo,
	handler grpc.StreamHandler) (err error) {
	s := &serverStream{ServerStream: ss, tracer: t, ctx: ss.Context()}
	if info.FullMethod != queryv1.ConversationService_Converse_FullMethodName {
		ctx, traced := incoming(ss.Context(), info.FullMethod)
		if !traced {
			return handler(srv, ss)
		}
		s.ctx, s.span = t.start(ctx, info.FullMethod, kindServer)
	}
	defer func() { s.end(err) }()
	return handler(srv, s)
}

// serverStream carries a span. On a Converse stream each request starts a trace of its own, which
// ends when the handler asks for the next request.
type serverStream struct {
	grpc.ServerStream
	tracer *Tracer
	ctx    context.Context
	span   *span
}

// Context implements grpc.ServerStream.
func (s *serverStream) Context() context.Context { return s.ctx }

// RecvMsg implements grpc.ServerStream.
func (s *serverStream) RecvMsg(m any) error {
	req, ok := m.(*queryv1.ConverseRequest)
	if !ok {
		return s.ServerStream.RecvMsg(m)
	}
	s.end(nil)
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	method := queryv1.QueryService_Execute_FullMethodName
	if req.GetGetVertices() != nil {
		method = queryv1.VertexService_GetVertices_FullMethodName
	}
	s.ctx, s.span = s.tracer.start(s.ServerStream.Context(), method, kindServer)
	return nil
}

func (s *serverStream) end(err error) {
	s.span.end(err)
	s.span = nil
}

// DialOptions trace the calls to other nodes that a sampled request makes.
func (t *Tracer) DialOptions() []grpc.DialOption {
	if t == nil {
		return nil
	}
	return []grpc.DialOption{grpc.WithChainUnaryInterceptor(t.callUnary()),
		grpc.WithChainStreamInterceptor(t.callStream())}
}

func (t *Tracer) outgoing(ctx context.Context, method string) (context.Context, *span) {
	ctx, span := t.start(ctx, method, kindClient)
	return metadata.AppendToOutgoingContext(ctx, traceparent, span.traceparent()), span
}

func (t *Tracer) callUnary() grpc.UnaryClientInterceptor {
	return func(ctx context.Context, method string, req, resp any, conn *grpc.ClientConn,
		invoke grpc.UnaryInvoker, opts ...grpc.CallOption) (err error) {
		if spanContextFrom(ctx).sampled() {
			var span *span
			ctx, span = t.outgoing(ctx, method)
			defer func() { span.end(err) }()
		}
		return invoke(ctx, method, req, resp, conn, opts...)
	}
}

func (t *Tracer) callStream() grpc.StreamClientInterceptor {
	return func(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string,
		open grpc.Streamer, opts ...grpc.CallOption) (grpc.ClientStream, error) {
		if !spanContextFrom(ctx).sampled() {
			return open(ctx, desc, conn, method, opts...)
		}
		ctx, span := t.outgoing(ctx, method)
		finish := grpc.OnFinish(func(err error) {
			if errors.Is(err, io.EOF) {
				err = nil
			}
			span.end(err)
		})
		return open(ctx, desc, conn, method, append(opts[:len(opts):len(opts)], finish)...)
	}
}
