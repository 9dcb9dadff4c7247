package codegraph

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
)

const (
	reembedWorkers = 4
	reembedFiles   = 32 // share requests to the model
	// reembedRound is how often progress is committed, and so the most work that a kill loses.
	reembedRound = 2 * time.Minute
)

// reembedding adds one model's vectors to the stored documents of a repository.
type reembedding struct {
	client   *Client
	repo     string
	model    *ingestv1.Model
	progress func(ModelProgress)

	mu      sync.Mutex
	checked int       // files of this round that have the vectors
	began   time.Time // when this round wrote its first document
}

// run embeds a repository in rounds, and waits while others import it.
func (r *reembedding) run(ctx context.Context) error {
	for {
		done, err := r.round(ctx)
		if graph.ReasonOf(err) != graph.ReasonLocked {
			if done || err != nil {
				return err
			}
			continue
		}
		r.progress(ModelProgress{Repo: r.repo, Waiting: true})
		select {
		case <-ctx.Done():
			return err
		case <-time.After(time.Second):
		}
	}
}

// round is one import. It also commits what it has done if the provider fails.
func (r *reembedding) round(ctx context.Context) (done bool, err error) {
	im, err := r.client.OpenImport(ctx, OpenOptions{Repo: r.repo, Partial: true, Index: IndexDefault,
		reindex: true})
	if graph.IsKind(err, graph.KindNotFound) { // deleted meanwhile
		return true, nil
	}
	if err != nil {
		return false, err
	}
	defer im.Abort("re-embedding ended")
	switch {
	case !slices.Contains(im.wantedModels(), r.model.GetId()):
		return false, graph.Errorf("SetModel", graph.KindConflict,
			"another client has chosen a different model")
	case im.indexing.coverage == nil, !im.indexing.rewrite: // an ingest got there first
		return true, nil
	}
	done, failure := r.files(ctx, im)
	if ctx.Err() != nil || !done && r.began.IsZero() {
		return false, cmp.Or(failure, ctx.Err())
	}
	if c := im.indexing.coverage; done && !slices.Contains(c.GetModelIds(), r.model.GetId()) {
		c.ModelIds = append(c.ModelIds, r.model.GetId())
	}
	if err = im.Seal(ctx); err == nil {
		_, err = im.Commit(ctx, nil)
	}
	return done, cmp.Or(failure, err)
}

// files embeds files until all are done, one fails or the round's time is up.
func (r *reembedding) files(ctx context.Context, im *Import) (done bool, err error) {
	owners := im.base.rest()
	r.checked, r.began = 0, time.Time{}
	g, failed := errgroup.WithContext(ctx) // files in progress finish after a failure
	g.SetLimit(reembedWorkers)
	for group := range slices.Chunk(owners, reembedFiles) {
		if failed.Err() != nil || r.timeUp() {
			break
		}
		g.Go(func() error {
			missing, err := r.withoutVectors(ctx, im, group)
			if err != nil {
				return err
			}
			written, err := im.writeFiles(ctx, missing)
			r.mu.Lock()
			defer r.mu.Unlock()
			if r.checked += len(group) - len(missing) + written; written > 0 && r.began.IsZero() {
				r.began = time.Now()
			}
			r.progress(ModelProgress{Repo: r.repo, Done: r.checked, Total: len(owners)})
			return err
		})
	}
	err = g.Wait()
	return r.checked == len(owners), err
}

func (r *reembedding) timeUp() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.began.IsZero() && time.Since(r.began) > reembedRound
}

// withoutVectors reads the documents of owners, and returns those that lack the model's vectors.
func (r *reembedding) withoutVectors(ctx context.Context, im *Import, owners []graph.OwnerID) (
	missing []pendingFile, err error) {
	for _, owner := range owners {
		ref := document.RefOf(im.base.owners[owner][0].Key)
		sections, err := r.client.readDocument(ctx, ref, im.BaseTimestamp())
		if err != nil {
			return nil, err
		}
		d, damaged := &document.Document{}, false // searches report damage; it must not block the change
		for section, data := range sections {
			damaged = damaged || d.Decode(section, data) != nil
		}
		_, has := d.Codes(r.model.GetId(), int(r.model.GetDimensions()))
		if !damaged && !has && len(d.Symbols) > 0 {
			missing = append(missing, pendingFile{ref: ref, doc: d})
		}
	}
	return missing, nil
}

// readDocument returns the encoded sections of a stored document; none if there is no document.
func (c *Client) readDocument(ctx context.Context, ref document.Ref, at graph.Timestamp) (
	sections map[byte][]byte, err error) {
	req := &ingestv1.ReadDocumentRequest{Timestamp: uint64(at),
		Owner: &ingestv1.Owner{Id: uint64(ref.Owner), Slot: uint32(ref.Slot)}}
	err = c.do(ctx, c.reading("ReadDocument"),
		func(ctx context.Context, conn grpc.ClientConnInterface) error {
			sections = map[byte][]byte{}
			stream, err := ingestv1.NewEmbeddingServiceClient(conn).ReadDocument(ctx, req)
			for err == nil {
				var m *ingestv1.ReadDocumentResponse
				if m, err = stream.Recv(); err == nil {
					section := byte(m.GetSection())
					sections[section] = append(sections[section], m.GetData()...)
				}
			}
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		})
	return sections, err
}
