package reads

import (
	"context"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
)

const (
	// ScanPage is how many vertices one page of a scan has at most.
	ScanPage = 1024
	// OwnersPage is how many owners one page has at most.
	OwnersPage = 256

	readChunk = 1024    // ids that one Lookup or Expand of a request answers at most
	readBytes = 4 << 20 // size from which an answer is cut; the caller asks for the rest
	op        = "node.Read"
)

// Answer answers one request. Fast shows what r does, from memory where it can, but has no pages.
func Answer(ctx context.Context, r Reader, fast query.Source, req *peerv1.ReadRequest) (
	*peerv1.ReadResponse, error) {
	switch w := req.GetWhat().(type) {
	case *peerv1.ReadRequest_Lookup:
		return answerLookup(ctx, fast, w.Lookup)
	case *peerv1.ReadRequest_Expand:
		return answerExpand(ctx, fast, w.Expand)
	case *peerv1.ReadRequest_Scan:
		return answerScan(ctx, r, fast, w.Scan)
	case *peerv1.ReadRequest_Count:
		spec, err := graph.DecodeScanSpec(w.Count)
		if err != nil {
			return nil, err
		}
		count, err := r.Count(ctx, spec)
		return &peerv1.ReadResponse{Count: uint64(count)}, err
	case *peerv1.ReadRequest_Owners:
		if w.Owners.GetRepoId() == 0 { // no repository: the question is who answers
			return &peerv1.ReadResponse{}, nil
		}
		if w.Owners.GetIdsOnly() {
			return answerOwnerIDs(ctx, r, w.Owners.GetRepoId())
		}
		limit := int(w.Owners.GetLimit())
		if limit <= 0 || limit > OwnersPage {
			limit = OwnersPage
		}
		return fitPage(limit, func(limit int) (*peerv1.ReadResponse, error) {
			rows, next, err := r.Owners(ctx, graph.RepoID(w.Owners.GetRepoId()),
				w.Owners.GetCursor(), limit)
			return &peerv1.ReadResponse{Data: encodeRows(rows), Cursor: next}, err
		})
	}
	return nil, graph.Errorf(op, graph.KindUnsupported, "unknown kind of read")
}

func answerLookup(ctx context.Context, r query.Source, req *peerv1.Lookup) (
	*peerv1.ReadResponse, error) {
	ids, err := graph.DecodeIDs(req.GetIds())
	if err != nil {
		return nil, err
	}
	ids = ids[:min(len(ids), readChunk)]
	vs, err := r.Lookup(ctx, ids, req.GetDoc())
	if err != nil {
		return nil, err
	}
	resp := &peerv1.ReadResponse{}
	for i := range vs {
		if len(resp.Data) > readBytes {
			break
		}
		resp.Data = graph.AppendVertex(resp.Data, &vs[i])
		resp.Count++
	}
	return resp, nil
}

func answerExpand(ctx context.Context, r query.Source, req *peerv1.Expand) (
	*peerv1.ReadResponse, error) {
	ids, err := graph.DecodeIDs(req.GetIds())
	if err != nil {
		return nil, err
	}
	spec, err := graph.DecodeExpandSpec(req.GetSpec())
	if err != nil {
		return nil, err
	}
	resp := &peerv1.ReadResponse{}
	const step = 32
	for len(ids) > 0 && resp.Count < readChunk && len(resp.Data) < readBytes {
		n := min(len(ids), step)
		adj, err := r.Expand(ctx, ids[:n], spec)
		if err != nil {
			return nil, err
		}
		for i := range adj {
			resp.Data = graph.AppendAdjacency(resp.Data, &adj[i])
		}
		edges := edgesOf(adj)
		resp.Count += uint64(n)
		resp.EdgesVisited += uint64(edges)
		if spec.MaxEdges > 0 { // the bound holds for the whole request
			spec.MaxEdges = max(spec.MaxEdges-edges, 1)
		}
		ids = ids[n:]
	}
	return resp, nil
}

func answerScan(ctx context.Context, r Reader, fast query.Source, data []byte) (
	*peerv1.ReadResponse, error) {
	spec, err := graph.DecodeScanSpec(data)
	if err != nil {
		return nil, err
	}
	if spec.Limit <= 0 || spec.Limit > ScanPage {
		spec.Limit = ScanPage
	}
	return fitPage(spec.Limit, func(limit int) (*peerv1.ReadResponse, error) {
		spec.Limit = limit
		vs, next, err := scanPage(ctx, r, fast, spec)
		resp := &peerv1.ReadResponse{Cursor: next}
		for i := range vs {
			resp.Data = graph.AppendVertex(resp.Data, &vs[i])
		}
		return resp, err
	})
}

// fitPage reads a page again with a lower limit until it is small enough to send.
func fitPage(limit int, read func(limit int) (*peerv1.ReadResponse, error)) (
	*peerv1.ReadResponse, error) {
	for {
		resp, err := read(limit)
		if err != nil {
			return nil, err
		}
		if len(resp.Data) <= 2*readBytes || limit == 1 {
			return resp, nil
		}
		limit = max(limit*readBytes/len(resp.Data), 1)
	}
}

// scanPage asks fast for names, which mostly fit one page.
func scanPage(ctx context.Context, r Reader, fast query.Source, spec *graph.ScanSpec) (
	vs []graph.Vertex, next []byte, err error) {
	names := spec.Index == graph.IndexName || spec.Index == graph.IndexNameLower
	if len(spec.Cursor) == 0 && names {
		spec.Cursor = nil
		err = fast.Scan(ctx, spec, func(found []graph.Vertex) error {
			vs = append(vs, found...)
			return nil
		})
		if err != nil || len(vs) < spec.Limit {
			return vs, nil, err
		}
	}
	return r.Scan(ctx, spec)
}

// ViewFromPeer returns the view of a request.
func ViewFromPeer(v *peerv1.View) graph.View {
	out := graph.View{At: graph.Timestamp(v.GetAt()), Scope: scopeFromPeer(v.GetScope())}
	pairs := v.GetOutcomes()
	for i := 0; i+1 < len(pairs); i += 2 {
		out.Outcomes = append(out.Outcomes, graph.Outcome{Import: graph.Timestamp(pairs[i]),
			Commit: graph.Timestamp(pairs[i+1])})
	}
	return out
}

// ViewToPeer makes the view of a request.
func ViewToPeer(v graph.View, minApplied uint64) *peerv1.View {
	out := &peerv1.View{At: uint64(v.At), MinApplied: minApplied, Scope: scopeToPeer(v.Scope)}
	for _, o := range v.Outcomes {
		out.Outcomes = append(out.Outcomes, uint64(o.Import), uint64(o.Commit))
	}
	return out
}
