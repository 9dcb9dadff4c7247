package importer

import (
	"context"
	"sync"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/graph"
)

// pendingImport opens an import while files are being resolved. Writes wait until it is open.
type pendingImport struct {
	client ImportClient
	opts   codegraph.OpenOptions
	done   sync.WaitGroup
	im     *codegraph.Import // after done
	err    error
}

// Edit implements ingest.Editor.
func (o *pendingImport) Edit(ctx context.Context, owners []graph.OwnerRef) error {
	o.done.Go(func() {
		if o.im, o.err = o.client.OpenImport(ctx, o.opts); o.err == nil {
			o.err = o.im.Edit(ctx, owners)
		}
	})
	return nil
}

// Put implements ingest.Editor.
func (o *pendingImport) Put(ctx context.Context, facts *graph.OwnerFacts) error {
	if o.done.Wait(); o.err != nil {
		return o.err
	}
	return o.im.Put(ctx, facts)
}

// PutSource implements ingest.SourceSink.
func (o *pendingImport) PutSource(ctx context.Context, facts *graph.OwnerFacts, text []byte) error {
	if o.done.Wait(); o.err != nil {
		return o.err
	}
	return o.im.PutSource(ctx, facts, text)
}

// Drop implements ingest.Editor.
func (o *pendingImport) Drop(ctx context.Context, owner graph.OwnerRef) error {
	if o.done.Wait(); o.err != nil {
		return o.err
	}
	return o.im.Drop(ctx, owner)
}

// abort aborts the import, if it was opened.
func (o *pendingImport) abort() {
	if o.done.Wait(); o.im != nil {
		o.im.Abort("not committed")
	}
}
