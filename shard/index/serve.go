package index

import (
	"context"
	"errors"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/vector"
)

// pageBytes is the size at which a response to OpRead is cut.
const pageBytes = 1 << 20

// Serve runs one request on a replica.
func (c *Cache) Serve(ctx context.Context, r Replica, req *shardsearch.Request) (
	resp *shardsearch.Response, err error) {
	if r.View == nil {
		if r.View, err = r.State.View(r.At); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, r.View.Close()) }()
	}
	ranked := req.Op == shardsearch.OpStats || req.Op == shardsearch.OpRank
	switch {
	case req.Op == shardsearch.OpLocate, req.Op == shardsearch.OpRead && document.IsRow(req.Section):
		return read(r.View, req)
	case !ranked, req.K < 1, req.K > shardsearch.MaxK, req.Model.Dim < 1,
		req.Model.Dim > vector.MaxDim, len(req.Vector) != 0 && len(req.Vector) != req.Model.Dim:
		return nil, graph.Errorf("search", graph.KindInvalid, "malformed request to shard %d", r.ID)
	}
	if r.At.Scope != nil { // the index is shared, so it is built from every document
		scoped := *req
		scoped.Filter.Scope, r.At.Scope, req = r.At.Scope, nil, &scoped
	}
	key := snapshotKey{shard: r.ID, model: req.Model,
		graphs: req.Accuracy == shardsearch.AccuracyFast}
	if key.state, err = r.View.ImportState(); err != nil {
		return nil, err
	}
	snap, err := c.snapshot(ctx, key, r)
	switch {
	case err != nil:
		return nil, err
	case snap == nil:
		return &shardsearch.Response{Loading: true}, nil
	case req.Op == shardsearch.OpStats:
		return snap.stats(req.Terms, req.Filter.Scope), nil
	}
	return snap.rank(req)
}

// read serves the operations that need no index.
func read(view *shard.View, req *shardsearch.Request) (*shardsearch.Response, error) {
	d, found, err := view.FindDocument(req.Document, req.Op == shardsearch.OpLocate)
	resp := &shardsearch.Response{Found: found, Slot: d.Slot}
	if found && req.Op == shardsearch.OpRead {
		resp.Data, resp.NextPart, err = view.ReadSection(d, req.Section, req.Part, pageBytes)
	}
	return resp, err
}
