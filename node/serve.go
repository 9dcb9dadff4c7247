package node

import (
	"context"
	"fmt"
	"net/http"
	"runtime/debug"
	"time"

	"cloud.google.com/go/longrunning/autogen/longrunningpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/status"

	"github.com/codegraphdb/codegraph/api"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/host"
	"github.com/codegraphdb/codegraph/node/queries"
	"github.com/codegraphdb/codegraph/node/transport"
	"github.com/codegraphdb/codegraph/node/txns"
)

// serve starts the three servers on the listeners.
func (n *Node) serve() {
	common := []grpc.ServerOption{api.ServerCodec(),
		grpc.MaxRecvMsgSize(maxMessage), grpc.MaxSendMsgSize(maxMessage),
		grpc.MaxConcurrentStreams(1024), grpc.ConnectionTimeout(10 * time.Second),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second,
			PermitWithoutStream: true}),
	}
	common = append(common, n.tracer.ServerOptions()...)
	client := append([]grpc.ServerOption{grpc.StaticStreamWindowSize(transport.StreamWindow),
		grpc.StaticConnWindowSize(transport.ConnWindow)}, common...)
	if n.opts.Secure() {
		client = append(client, grpc.Creds(n.clientCredentials()))
	}
	n.servers.client = n.opts.Host.Server(host.Interceptors{Unary: n.unary, Stream: n.stream},
		client...)
	queryv1.RegisterQueryServiceServer(n.servers.client, n.queries)
	queryv1.RegisterVertexServiceServer(n.servers.client, &vertexServer{node: n})
	queryv1.RegisterConversationServiceServer(n.servers.client, &queries.Conversations{
		Queries: n.queries, Vertices: &vertexServer{node: n}, Around: n.around,
		Closing: n.closing.Load})
	ingestv1.RegisterIngestServiceServer(n.servers.client, newIngestServer(n))
	ingestv1.RegisterEmbeddingServiceServer(n.servers.client, &embeddingServer{node: n})
	queryv1.RegisterSearchServiceServer(n.servers.client,
		&queries.SearchServer{Queries: n.queries})
	queryv1.RegisterAnalysisServiceServer(n.servers.client,
		&queries.AnalysisServer{Queries: n.queries})
	adminv1.RegisterAdminServiceServer(n.servers.client, &adminServer{node: n})
	adminv1.RegisterUpgradeServiceServer(n.servers.client, &upgradeServer{node: n})
	adminv1.RegisterPlacementServiceServer(n.servers.client, &placementServer{node: n})
	adminv1.RegisterBackupServiceServer(n.servers.client, n.backups)
	adminv1.RegisterBackupPinServiceServer(n.servers.client, n.backups)
	adminv1.RegisterAuthServiceServer(n.servers.client,
		&auth.Server{Logger: n.logger,
			Guard: n.security.guard, Propose: n.proposeMeta, Require: n.require})
	adminv1.RegisterJobServiceServer(n.servers.client, n.jobs())
	longrunningpb.RegisterOperationsServer(n.servers.client, n.operations())
	writev1.RegisterWriteServiceServer(n.servers.client, txns.NewServer(n.txns))
	n.servers.health = health.NewServer()
	n.servers.health.SetServingStatus("", healthv1.HealthCheckResponse_NOT_SERVING)
	healthv1.RegisterHealthServer(n.servers.client, n.servers.health)
	reflection.Register(n.servers.client)

	peer := append(common, transport.ServerOptions()...)
	if n.opts.Secure() {
		peer = append(peer, grpc.Creds(n.peerCredentials()))
	}
	n.servers.peer = n.opts.Host.Server(
		host.Interceptors{Unary: n.fencedUnary, Stream: n.fencedStream}, peer...)
	peerv1.RegisterPeerServiceServer(n.servers.peer, &peerServer{node: n})
	peerv1.RegisterReplicaServiceServer(n.servers.peer, &replicaServer{node: n})
	peerv1.RegisterQueriesServiceServer(n.servers.peer, &queries.Peer{Server: n.queries})
	peerv1.RegisterModelServiceServer(n.servers.peer, &embeddingServer{node: n})
	peerv1.RegisterDiagnosticsServiceServer(n.servers.peer, &diagnosticsServer{node: n})
	peerv1.RegisterUploadServiceServer(n.servers.peer, n.backups)
	n.serveIntegrity()
	n.trans.Register(n.servers.peer)

	n.servers.ops = &http.Server{Handler: n.opsHandler(n.metrics.registry),
		ReadHeaderTimeout: 5 * time.Second}
	n.tasks.Go(func() { _ = n.servers.peer.Serve(n.servers.peerL) })
	n.tasks.Go(func() { _ = n.servers.client.Serve(n.servers.clientL) })
	n.tasks.Go(func() { _ = n.servers.ops.Serve(n.servers.opsL) })
}

// refuse says why no request is taken now.
func (n *Node) refuse(method string) error {
	if !n.meta.running() && method != adminv1.AdminService_Status_FullMethodName {
		return graph.Errorf(method, graph.KindUnavailable, "this node is not part of a cluster: %s",
			n.founding.waitsFor())
	}
	if !n.current.Load() && method != adminv1.AdminService_Status_FullMethodName {
		return graph.Errorf(method, graph.KindUnavailable, "this node is starting: it %s", notCurrent).
			WithRemedy("retry, or use another node")
	}
	if err := n.meta.state.Snapshot().Restoring(); err != nil && usesData(method) {
		return err
	}
	return nil
}

func isHealth(method string) bool {
	return method == healthv1.Health_Check_FullMethodName ||
		method == healthv1.Health_Watch_FullMethodName
}

// unary wraps every unary call of the client port: admission, deadline, errors, metrics.
func (n *Node) unary(ctx context.Context, req any, info *grpc.UnaryServerInfo,
	handler grpc.UnaryHandler) (resp any, err error) {
	ctx, cancel := queries.WithDeadline(ctx)
	defer cancel()
	err = n.around(ctx, info.FullMethod, req, func(ctx context.Context) (err error) {
		if resp, err = handler(ctx, req); err != nil {
			return err
		}
		return auth.Filter(ctx, resp)
	})
	return resp, err
}

// stream wraps every streaming call of the client port; a conversation does so with each request.
func (n *Node) stream(srv any, ss grpc.ServerStream, info *grpc.StreamServerInfo,
	handler grpc.StreamHandler) error {
	if info.FullMethod == queryv1.ConversationService_Converse_FullMethodName {
		return handler(srv, ss)
	}
	return n.around(ss.Context(), info.FullMethod, nil, func(ctx context.Context) error {
		return handler(srv, &guardedStream{ss, ctx})
	})
}

// around serves a request unless it is refused, and counts it.
func (n *Node) around(ctx context.Context, method string, req any,
	serve func(context.Context) error) (err error) {
	began := time.Now()
	defer func() { err = n.finish(method, began, recover(), err) }()
	if err := n.refuse(method); err != nil && !isHealth(method) {
		return err
	}
	err = n.security.guard.Serve(ctx, method, req, serve)
	if graph.IsKind(err, graph.KindUnauthorized) && !n.current.Load() { // its tokens are not loaded
		return graph.Errorf(method, graph.KindUnavailable, "this node is starting: it %s", notCurrent)
	}
	return err
}

// finish turns what a call ended with into a status and counts it. A panic of one request is a
// bug, and ends that request only: nothing is applied on this path.
func (n *Node) finish(method string, began time.Time, panicked any, err error) error {
	if panicked != nil {
		n.logger.Error("panic in a request", "method", method, "panic", fmt.Sprint(panicked),
			"stack", string(debug.Stack()))
		err = graph.Errorf(method, graph.KindInternal, "internal error").
			WithRemedy("the node's log has the details")
	}
	n.metrics.observeRequest(method, time.Since(began), err)
	return api.Status(err)
}

func peerUnary(ctx context.Context, req any, _ *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (
	any, error) {
	ctx, cancel := queries.WithDeadline(ctx)
	defer cancel()
	resp, err := handler(ctx, req)
	return resp, api.Status(err)
}

// errorKind names the kind of an error for metrics.
func errorKind(err error) string {
	if st, ok := status.FromError(err); ok && graph.KindOf(err) == graph.KindOther {
		return st.Code().String()
	}
	return graph.KindOf(err).String()
}
