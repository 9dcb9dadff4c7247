package node

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/codegraphdb/codegraph/api"
	"github.com/codegraphdb/codegraph/graph"
)

// A recovered cluster has a new id, but may reuse the name, certificates and addresses of the one
// it replaces. So every call to a peer names the caller's cluster, as Raft streams do.
const clusterHeader = "codegraph-cluster"

// clusterCredential adds the cluster id to calls.
type clusterCredential func() string

// GetRequestMetadata implements credentials.PerRPCCredentials.
func (id clusterCredential) GetRequestMetadata(context.Context, ...string) (
	map[string]string, error) {
	return map[string]string{clusterHeader: id()}, nil
}

// RequireTransportSecurity implements credentials.PerRPCCredentials.
func (clusterCredential) RequireTransportSecurity() bool { return false }

// checkCluster refuses a call from a member of another cluster. Nodes of the first release, and
// nodes that have not joined yet, name none.
func (n *Node) checkCluster(ctx context.Context) error {
	ids := metadata.ValueFromIncomingContext(ctx, clusterHeader)
	if own := n.clusterID(); len(ids) > 0 && ids[0] != "" && own != "" && ids[0] != own {
		return api.Status(graph.Errorf("", graph.KindUnavailable,
			"this address belongs to cluster %s, the caller to cluster %.64q", own, ids[0]).
			WithRemedy("after a recovery, old members must rejoin with an empty data directory"))
	}
	return nil
}

func (n *Node) fencedUnary(ctx context.Context, req any, info *grpc.UnaryServerInfo,
	handler grpc.UnaryHandler) (any, error) {
	if err := n.checkCluster(ctx); err != nil {
		return nil, err
	}
	return peerUnary(ctx, req, info, handler)
}

func (n *Node) fencedStream(srv any, ss grpc.ServerStream, _ *grpc.StreamServerInfo,
	handler grpc.StreamHandler) error {
	if err := n.checkCluster(ss.Context()); err != nil {
		return err
	}
	return handler(srv, ss)
}
