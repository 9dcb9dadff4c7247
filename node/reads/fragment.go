package reads

import (
	"cmp"
	"context"
	"errors"
	"io"
	"sync"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// RunFragment has the node run a fragment of a query, and passes on its replies.
func (r *Remote) RunFragment(ctx context.Context, fragment []byte, priority queryv1.Priority,
	reply func([]byte) error) error {
	call, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(r.patience(), cancel)
	defer silence.Stop()
	stream, err := r.Client.RunFragment(call,
		&peerv1.RunFragmentRequest{Read: r.request(), Fragment: fragment, Priority: int32(priority)})
	for err == nil {
		var m *peerv1.RunFragmentResponse
		if m, err = stream.Recv(); err != nil {
			break
		}
		r.answered.Store(true)
		silence.Stop() // who takes the reply may take long
		if len(m.GetReply()) > 0 {
			if err := reply(m.GetReply()); err != nil {
				return err
			}
		}
		silence.Reset(answerWithin)
	}
	switch {
	case errors.Is(err, io.EOF):
		return nil
	case call.Err() != nil && ctx.Err() == nil:
		return r.silent()
	}
	return r.Wrap(err)
}

// AnswerFragment sends the replies of run, and empty ones while it works (B3).
func AnswerFragment(stream peerv1.PeerService_RunFragmentServer,
	run func(ctx context.Context, reply func([]byte) error) error) error {
	var mu sync.Mutex
	reply := func(b []byte) error {
		mu.Lock()
		defer mu.Unlock()
		return stream.Send(&peerv1.RunFragmentResponse{Reply: b})
	}
	var beating sync.WaitGroup
	defer beating.Wait()
	ctx, cancel := context.WithCancel(stream.Context())
	defer cancel()
	beating.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(firstWithin / 4):
				_ = reply(nil) // a stream that fails ends ctx
			}
		}
	})
	return run(ctx, reply)
}

// Replies are those of a fragment that runs beside who takes them.
type Replies struct {
	replies chan []byte
	err     error // when replies is closed
	cancel  context.CancelFunc
}

// Start calls run in a goroutine, which waits until its replies are taken.
func Start(ctx context.Context,
	run func(ctx context.Context, reply func([]byte) error) error) *Replies {
	ctx, cancel := context.WithCancel(ctx)
	r := &Replies{replies: make(chan []byte), cancel: cancel}
	go func() {
		defer close(r.replies)
		r.err = run(ctx, func(b []byte) error {
			r.replies <- b
			return ctx.Err()
		})
	}()
	return r
}

// Next implements query.Replies.
func (r *Replies) Next() ([]byte, error) {
	if b, ok := <-r.replies; ok {
		return b, nil
	}
	return nil, cmp.Or(r.err, io.EOF)
}

// Close implements query.Replies. It returns when run has.
func (r *Replies) Close() {
	r.cancel()
	for range r.replies {
	}
}
