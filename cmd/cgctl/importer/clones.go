package importer

import (
	"context"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

// freshHeader is the response header with which node/jobs marks a list of sources as up to date.
const freshHeader = "codegraph-fresh"

// removeOrphansEvery is the shortest time between two listings of the sources by one worker.
const removeOrphansEvery = 30 * time.Second

// removeOrphans removes the clones of repositories that were deleted. A list that is not marked as
// fresh may lack live sources, so it removes nothing.
func (w *Worker) removeOrphans(ctx context.Context) {
	if time.Since(w.listed) < removeOrphansEvery || w.Cache.Empty() {
		return
	}
	w.listed = time.Now()
	var header metadata.MD
	resp, err := w.Jobs.Sources(context.WithValue(ctx, headerKey{}, &header), "")
	if err != nil || !slices.Contains(header.Get(freshHeader), "true") {
		return // a later round tries again
	}
	var urls []string
	for _, source := range resp.GetSources() {
		urls = append(urls, source.GetUrl())
	}
	if err := w.Cache.Retain(urls); err != nil {
		w.Logf("cannot remove the clone of a deleted repository: %v", err)
	}
}

// headerKey is the context key of a *metadata.MD that receives the response header of a call.
type headerKey struct{}

// CaptureHeader returns the interceptor through which a Worker reads response headers.
func CaptureHeader() grpc.UnaryClientInterceptor {
	return func(ctx context.Context, method string, req, reply any, conn *grpc.ClientConn,
		invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
		if header, ok := ctx.Value(headerKey{}).(*metadata.MD); ok {
			*header = nil // an earlier attempt may have reached another node
			opts = append(slices.Clip(opts), grpc.Header(header))
		}
		return invoke(ctx, method, req, reply, conn, opts...)
	}
}
