package node

import (
	"context"
	"slices"

	"golang.org/x/sync/errgroup"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/node/embedding"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/query/search"
)

// Limits of one Embed request.
const (
	maxEmbedTexts = 256
	maxEmbedBytes = 64 << 10 // per text
)

// embeddingServer manages the embedding model and computes vectors for imports.
type embeddingServer struct {
	ingestv1.UnimplementedEmbeddingServiceServer
	peerv1.UnimplementedModelServiceServer
	node *Node
}

func modelMessage(m cluster.EmbeddingModel) *ingestv1.Model {
	return &ingestv1.Model{Id: m.ID, Spec: m.Spec, Dimensions: uint32(m.Dim)}
}

func modelStatus(snap *cluster.Snapshot) *ingestv1.ModelStatus {
	active := embedding.Active(snap.Embedding())
	out := &ingestv1.ModelStatus{Serving: modelMessage(active[0])}
	if len(active) > 1 {
		out.Next, out.Pending = modelMessage(active[1]), snap.AwaitingModel(active[1].ID)
	}
	for _, r := range snap.Repositories() {
		if r.Count > 0 && r.Current().Search == nil {
			out.NotIndexed = append(out.NotIndexed, r.Name)
		}
	}
	return out
}

// searchSettings tells an import which documents to write; nil if the cluster stores none.
func searchSettings(snap *cluster.Snapshot, repo graph.RepoID) *ingestv1.SearchSettings {
	r, ok := snap.RepositoryByID(repo)
	if !ok || snap.Version() < cluster.VersionSearch {
		return nil
	}
	out := &ingestv1.SearchSettings{NoSource: r.NoSource}
	for _, m := range embedding.Active(snap.Embedding()) {
		out.Models = append(out.Models, modelMessage(m))
	}
	if c := r.Current().Search; c != nil {
		out.Stored = &ingestv1.SearchCoverage{ModelIds: c.Models, NoSource: c.NoSource}
	}
	return out
}

// GetModel implements EmbeddingService.
func (s *embeddingServer) GetModel(ctx context.Context, _ *ingestv1.GetModelRequest) (
	*ingestv1.GetModelResponse, error) {
	if err := s.node.waitReadIndex(ctx); err != nil {
		return nil, err
	}
	if err := s.node.requireSearch(ctx); err != nil {
		return nil, err
	}
	return &ingestv1.GetModelResponse{Status: modelStatus(s.node.meta.state.Snapshot())}, nil
}

// SetModel implements EmbeddingService.
func (s *embeddingServer) SetModel(ctx context.Context, req *ingestv1.SetModelRequest) (
	*ingestv1.SetModelResponse, error) {
	if err := s.node.requireSearch(ctx); err != nil {
		return nil, err
	}
	m, err := s.node.models.Describe(ctx, req.GetSpec())
	if err != nil {
		return nil, err
	}
	if err := s.loadOnPeers(ctx, m); err != nil {
		return nil, err
	}
	_, err = s.node.proposeMeta(ctx, &cluster.SetModel{Model: m, Default: embedding.Builtin()})
	if err != nil {
		return nil, err
	}
	return &ingestv1.SetModelResponse{Status: modelStatus(s.node.meta.state.Snapshot())}, nil
}

// loadOnPeers checks that every live node can load the same model: each embeds its own queries.
func (s *embeddingServer) loadOnPeers(ctx context.Context, m cluster.EmbeddingModel) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, node := range s.node.meta.state.Snapshot().Nodes() {
		if node.ID == s.node.id() || !s.node.alive(node.ID) {
			continue
		}
		g.Go(func() error {
			conn, err := s.node.peers.conn(node.ID)
			if err != nil {
				return err
			}
			resp, err := peerv1.NewModelServiceClient(conn).LoadModel(ctx,
				&peerv1.LoadModelRequest{Spec: m.Spec})
			if err = fromPeer(err); err != nil {
				return graph.Errorf("", graph.KindOf(err), "node %s: %w", node.ID, err)
			}
			if resp.GetId() != m.ID {
				return graph.Errorf("", graph.KindConflict, "%s is model %q on node %s, but %q on node %s",
					m.Spec, resp.GetId(), node.ID, m.ID, s.node.id())
			}
			return nil
		})
	}
	return g.Wait()
}

// LoadModel implements ModelService.
func (s *embeddingServer) LoadModel(ctx context.Context, req *peerv1.LoadModelRequest) (
	*peerv1.LoadModelResponse, error) {
	m, err := s.node.models.Describe(ctx, req.GetSpec())
	return &peerv1.LoadModelResponse{Id: m.ID}, err
}

// Embed implements EmbeddingService.
func (s *embeddingServer) Embed(ctx context.Context, req *ingestv1.EmbedRequest) (
	*ingestv1.EmbedResponse, error) {
	tooLong := func(text string) bool { return len(text) > maxEmbedBytes }
	if len(req.GetTexts()) > maxEmbedTexts || slices.ContainsFunc(req.GetTexts(), tooLong) {
		return nil, graph.Errorf("ingest.Embed", graph.KindLimit,
			"a request has at most %d texts of %s each", maxEmbedTexts, graph.Size(maxEmbedBytes))
	}
	m, err := s.findModel(ctx, req.GetModelId())
	if err != nil {
		return nil, err
	}
	codes, err := s.node.models.Embed(ctx, m, req.GetTexts())
	return &ingestv1.EmbedResponse{Codes: document.ConvertCodes[byte](codes)}, err
}

// findModel catches up with the meta group before it calls a model unknown.
func (s *embeddingServer) findModel(ctx context.Context, id string) (cluster.EmbeddingModel,
	error) {
	for caughtUp := false; ; caughtUp = true {
		for _, m := range embedding.Known(s.node.meta.state.Snapshot().Embedding()) {
			if m.ID == id {
				return m, nil
			}
		}
		if caughtUp {
			return cluster.EmbeddingModel{}, graph.Errorf("ingest.Embed", graph.KindNotFound,
				"unknown model %.200q", id).WithRemedy("`cgctl model show` lists the cluster's models")
		}
		if err := s.node.waitReadIndex(ctx); err != nil {
			return cluster.EmbeddingModel{}, err
		}
	}
}

// ReadDocument implements EmbeddingService.
func (s *embeddingServer) ReadDocument(req *ingestv1.ReadDocumentRequest,
	stream ingestv1.EmbeddingService_ReadDocumentServer) error {
	ctx := stream.Context()
	if err := s.node.requireSearch(ctx); err != nil {
		return err
	}
	view, err := s.node.views.At(ctx, graph.Timestamp(req.GetTimestamp()))
	if err != nil {
		return err
	}
	read, err := s.node.restrict(ctx, &views.Read{ViewInfo: view})
	if err != nil {
		return err
	}
	src := s.node.reads.Open(read, reads.Options{})
	defer src.Close()
	backend := s.node.search.Backend(src)
	ref := document.Ref{Slot: graph.Slot(req.GetOwner().GetSlot()),
		Owner: graph.OwnerID(req.GetOwner().GetId())}
	for _, section := range document.Sections() {
		found, err := search.ReadSection(ctx, backend, ref, section, func(data []byte) error {
			return stream.Send(&ingestv1.ReadDocumentResponse{Section: uint32(section), Data: data})
		})
		if err != nil || !found {
			return err
		}
	}
	return nil
}
