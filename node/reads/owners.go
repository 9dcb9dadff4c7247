package reads

import (
	"context"
	"encoding/binary"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
)

const ownerBytes = 8

// OwnerIDs lists the owners of a repository in one shard. Strong readers do not support it.
func OwnerIDs(ctx context.Context, r Reader, repo graph.RepoID) ([]graph.OwnerID, error) {
	lister, ok := r.(interface {
		OwnerIDs(context.Context, graph.RepoID) ([]graph.OwnerID, error)
	})
	if !ok {
		return nil, graph.Errorf(op, graph.KindUnsupported, "this reader cannot list owners")
	}
	return lister.OwnerIDs(ctx, repo)
}

// OwnerIDs lists the owners of a repository that have their home in the shard.
func (r *Remote) OwnerIDs(ctx context.Context, repo graph.RepoID) ([]graph.OwnerID, error) {
	req := r.request()
	req.What = &peerv1.ReadRequest_Owners{Owners: &peerv1.Owners{RepoId: uint64(repo), IdsOnly: true}}
	resp, err := r.read(ctx, req)
	var out []graph.OwnerID
	for b := resp.GetData(); len(b) >= ownerBytes; b = b[ownerBytes:] {
		out = append(out, graph.OwnerID(binary.BigEndian.Uint64(b)))
	}
	return out, err
}

func answerOwnerIDs(ctx context.Context, r Reader, repo uint64) (*peerv1.ReadResponse, error) {
	owners, err := OwnerIDs(ctx, r, graph.RepoID(repo))
	resp := &peerv1.ReadResponse{}
	for _, o := range owners {
		resp.Data = binary.BigEndian.AppendUint64(resp.Data, uint64(o))
	}
	return resp, err
}

func scopeToPeer(s *graph.Scope) *peerv1.Scope {
	if s == nil {
		return nil
	}
	out := &peerv1.Scope{}
	for _, repo := range s.Repos {
		out.RepoIds = append(out.RepoIds, uint64(repo))
	}
	return out
}

// scopeFromPeer returns a scope that shows no row until the caller sets its RepoOf.
func scopeFromPeer(s *peerv1.Scope) *graph.Scope {
	if s == nil {
		return nil
	}
	out := &graph.Scope{}
	for _, repo := range s.GetRepoIds() {
		out.Repos = append(out.Repos, graph.RepoID(repo))
	}
	return out
}
