package node

import (
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/transport"
)

// peers keeps one connection per other node for reads and proposals.
type peers struct {
	tls     credentials.TransportCredentials
	resolve func(node string) (string, error)
	calls   func(address func() (string, error)) []grpc.DialOption // nil: HTTP/2
	cluster clusterCredential
	extra   []grpc.DialOption

	mu    sync.Mutex
	conns map[string]*peerConn // by node id; nil once it is closed
}

type peerConn struct {
	addr string
	conn *grpc.ClientConn
}

const maxMessage = 16 << 20

func newPeers(t credentials.TransportCredentials, cluster clusterCredential,
	resolve func(string) (string, error),
	calls func(func() (string, error)) []grpc.DialOption) *peers {
	return &peers{tls: t, cluster: cluster, resolve: resolve, calls: calls,
		conns: map[string]*peerConn{}}
}

// client returns a client of a node, by its current address.
func (p *peers) client(node string) (peerv1.PeerServiceClient, error) {
	conn, err := p.conn(node)
	if err != nil {
		return nil, err
	}
	return peerv1.NewPeerServiceClient(conn), nil
}

// conn returns the connection to a node, by its current address.
func (p *peers) conn(node string) (*grpc.ClientConn, error) {
	addr, err := p.resolve(node)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.conns == nil { // a request outlives the node
		return nil, graph.Errorf("node.dialPeer", graph.KindUnavailable, "this node is closed")
	}
	c := p.conns[node]
	if c != nil && c.addr == addr {
		return c.conn, nil
	}
	conn, err := dialPeer(addr, p.tls, append(p.options(addr), p.extra...)...)
	if err != nil {
		return nil, err
	}
	if c != nil {
		c.conn.Close()
	}
	p.conns[node] = &peerConn{addr, conn}
	return conn, nil
}

// options are those of every connection.
func (p *peers) options(addr string) []grpc.DialOption {
	opts := []grpc.DialOption{grpc.WithPerRPCCredentials(p.cluster)}
	if p.calls == nil {
		return opts
	}
	return append(opts, p.calls(func() (string, error) { return addr, nil })...)
}

func dialPeer(addr string, t credentials.TransportCredentials, more ...grpc.DialOption) (
	*grpc.ClientConn, error) {
	creds := insecure.NewCredentials()
	if t != nil {
		creds = t
	}
	opts := append(more, grpc.WithTransportCredentials(creds),
		grpc.WithNoProxy(), // as the Raft transport
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second,
			Timeout: 10 * time.Second}),
		grpc.WithConnectParams(connectParams()),
		grpc.WithStaticStreamWindowSize(transport.StreamWindow),
		grpc.WithStaticConnWindowSize(transport.ConnWindow),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessage),
			grpc.MaxCallSendMsgSize(maxMessage)))
	conn, err := grpc.NewClient("passthrough:///"+addr, opts...)
	if err != nil {
		return nil, graph.Errorf("node.dialPeer", graph.KindUnavailable, "%s: %w", addr, err)
	}
	return conn, nil
}

func (p *peers) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.conns {
		c.conn.Close()
	}
	p.conns = nil
}
