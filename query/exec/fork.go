package exec

import (
	"cmp"
	"context"
	"io"
	"runtime"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/fragment"
	"github.com/codegraphdb/codegraph/query/read"
)

// cores returns a place for each shard of this node that may run at a time; nil if the query runs
// them itself, one after the other. A profile needs that to tell whose time it is.
func (s *exchangeStep) cores(shards int) chan struct{} {
	n := min(runtime.GOMAXPROCS(0), shards)
	if !s.op.Parallel || s.x.opts.Fork == nil || s.x.profile != nil || n < 2 {
		return nil
	}
	return make(chan struct{}, n)
}

// forked are the replies of a shard of this node that runs on another goroutine, as a fragment does
// on another node.
type forked struct {
	replies chan []byte
	err     error // when replies is closed
	cancel  context.CancelFunc
}

// fork starts the Exchange of the part for one shard. It holds one of cores while it computes.
func (x *run) fork(shard uint64, cores chan struct{}) *forked {
	const waiting = 16 // replies that are not taken yet
	ctx, cancel := context.WithCancel(x.ctx)
	f := &forked{replies: make(chan []byte, waiting), cancel: cancel}
	opts, snap, limits := RunOptions{Params: x.opts.Params, Env: x.opts.Env}, x.r.Snapshot(),
		x.r.Limits()
	work := Fragment{Query: x.query, Part: slices.Index(x.query.Parts, x.part), shard: shard,
		Reply: func(b []byte) error {
			select {
			case f.replies <- b:
			default: // an earlier shard may be waiting for a core
				<-cores
				f.replies <- b
				cores <- struct{}{}
			}
			return ctx.Err()
		}}
	go func() {
		defer close(f.replies)
		cores <- struct{}{}
		defer func() {
			if <-cores; recover() != nil { // the query meets it too, where it is reported
				f.err = fragment.Refuse("shard %d failed", shard)
			}
		}()
		src, closeSource := x.opts.Fork()
		defer closeSource()
		r := read.NewReader(src, snap, limits)
		defer r.Close()
		if f.err = work.Run(ctx, r, opts); graph.IsKind(f.err, graph.KindUnavailable) {
			f.err = fragment.Refuse("%v", f.err) // the query's own source knows whether to go without
		}
	}()
	return f
}

// Next implements read.Replies.
func (f *forked) Next() ([]byte, error) {
	if b, ok := <-f.replies; ok {
		return b, nil
	}
	return nil, cmp.Or(f.err, io.EOF)
}

// Close implements read.Replies. It returns when the goroutine has ended.
func (f *forked) Close() {
	f.cancel()
	for range f.replies {
	}
}
