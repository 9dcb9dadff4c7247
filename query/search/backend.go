package search

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
)

// Backend gives a query the search indexes of all shards at its snapshot.
type Backend interface {
	// Enabled returns an error with graph.ReasonNotEnabled if the cluster version is too low.
	Enabled(ctx context.Context) error
	// Model returns the embedding model that serves the snapshot.
	Model() shardsearch.Model
	// Embed returns that model's quantized vector of a text.
	Embed(ctx context.Context, text string) ([]int8, error)
	// Broadcast sends a request to every shard. A shard that a partial read leaves out gives an
	// empty response.
	Broadcast(ctx context.Context, req *shardsearch.Request) ([]*shardsearch.Response, error)
	// Send sends a request to the shard of req.Document.
	Send(ctx context.Context, req *shardsearch.Request) (*shardsearch.Response, error)
}

// ReadSection passes the pages of a document's section to yield. It returns false if there is no
// such document.
func ReadSection(ctx context.Context, b Backend, ref document.Ref, section byte,
	yield func([]byte) error) (bool, error) {
	for part := 0; ; {
		resp, err := b.Send(ctx, &shardsearch.Request{Op: shardsearch.OpRead, Document: ref,
			Section: section, Part: part})
		if err != nil || !resp.Found {
			return false, err
		}
		if err := yield(resp.Data); err != nil || resp.NextPart == 0 {
			return true, err
		}
		part = resp.NextPart
	}
}

// Documents reads stored documents on behalf of a query.
type Documents struct {
	Backend Backend
	// Charge counts bytes against the query's memory limit; negative bytes release them.
	Charge func(bytes int64) error
}

// Read returns some sections of a document; nil if there is no such document.
func (r Documents) Read(ctx context.Context, ref document.Ref, sections ...byte) (
	*document.Document, error) {
	d, held := &document.Document{}, 0
	defer func() { _ = r.Charge(-int64(held)) }()
	for _, section := range sections {
		var data []byte
		found, err := ReadSection(ctx, r.Backend, ref, section, func(page []byte) error {
			data, held = append(data, page...), held+len(page)
			return r.Charge(int64(len(page)))
		})
		if err != nil || !found {
			return nil, err
		}
		if err := d.Decode(section, data); err != nil {
			return nil, err
		}
	}
	return d, nil
}

// Of returns some sections of the document of the file that defines v; nil if there is none.
func (r Documents) Of(ctx context.Context, v *graph.Vertex, sections ...byte) (
	*document.Document, error) {
	for _, source := range []graph.Source{graph.SourceTreeSitter, graph.SourceSCIP} {
		// Most symbols share the slot of their file's document.
		ref := document.Ref{Slot: v.ID.Slot(), Owner: graph.OwnerOf(v.Repo, source, v.Path)}
		if d, err := r.Read(ctx, ref, sections...); d != nil || err != nil {
			return d, err
		}
		all, err := r.Backend.Broadcast(ctx,
			&shardsearch.Request{Op: shardsearch.OpLocate, Document: ref})
		if err != nil {
			return nil, err
		}
		for _, resp := range all {
			if resp.Found {
				ref.Slot = resp.Slot
				return r.Read(ctx, ref, sections...)
			}
		}
	}
	return nil, nil
}
