package codegraph

import (
	"context"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
)

// Model returns the embedding model that serves searches, and the state of a change of model.
func (c *Client) Model(ctx context.Context) (*ingestv1.ModelStatus, error) {
	resp, err := ask(ctx, c, ingestv1.NewEmbeddingServiceClient,
		ingestv1.EmbeddingServiceClient.GetModel, &ingestv1.GetModelRequest{})
	return resp.GetStatus(), err
}

// ModelProgress reports on one repository during SetModel.
type ModelProgress struct {
	Repo        string
	Done, Total int  // files and directories
	Waiting     bool // another import holds the repository's lock
}

// SetModel changes the embedding model: builtin, model2vec:DIR, model2vec:ORG/NAME or
// openai:MODEL@URL. It computes new vectors from the stored documents while the old model keeps
// serving, then switches. After an error, call it again to resume. Progress may be nil.
func (c *Client) SetModel(ctx context.Context, spec string, progress func(ModelProgress)) (
	*ingestv1.ModelStatus, error) {
	if progress == nil {
		progress = func(ModelProgress) {}
	}
	for {
		resp, err := ask(ctx, c, ingestv1.NewEmbeddingServiceClient,
			ingestv1.EmbeddingServiceClient.SetModel, &ingestv1.SetModelRequest{Spec: spec})
		status := resp.GetStatus()
		if err != nil || status.GetNext() == nil {
			return status, err
		}
		for _, repo := range status.GetPending() {
			job := &reembedding{client: c, repo: repo, model: status.GetNext(), progress: progress}
			if err := job.run(ctx); err != nil {
				return nil, err
			}
		}
	}
}
