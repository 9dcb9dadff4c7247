package main

import (
	"context"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// freshHeader is the response header with which node/jobs marks a list of sources as up to date.
const freshHeader = "codegraph-fresh"

// removeOrphansEvery is the shortest time between two listings of the sources by one worker.
const removeOrphansEvery = 30 * time.Second

// removeOrphans removes the clones of repositories that were deleted. A list that is not marked as
// fresh may lack live sources, so it removes nothing.
func (w *worker) removeOrphans(ctx context.Context) {
	if time.Since(w.listed) < removeOrphansEvery || w.cache.Empty() {
		return
	}
	w.listed = time.Now()
	var header metadata.MD
	resp, err := w.client.Sources(context.WithValue(ctx, headerKey{}, &header), "")
	if err != nil || !slices.Contains(header.Get(freshHeader), "true") {
		return // a later round tries again
	}
	if err := w.cache.Retain(texts(resp.GetSources(), (*adminv1.Source).GetUrl)); err != nil {
		w.app.note("cannot remove the clone of a deleted repository: %v", err)
	}
}

// headerKey is the context key of a *metadata.MD that receives the response header of a call.
type headerKey struct{}

// captureHeader returns the interceptor that serves headerKey.
func captureHeader() grpc.UnaryClientInterceptor {
	return func(ctx context.Context, method string, req, reply any, conn *grpc.ClientConn,
		invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
		if header, ok := ctx.Value(headerKey{}).(*metadata.MD); ok {
			*header = nil // an earlier attempt may have reached another node
			opts = append(slices.Clip(opts), grpc.Header(header))
		}
		return invoke(ctx, method, req, reply, conn, opts...)
	}
}
