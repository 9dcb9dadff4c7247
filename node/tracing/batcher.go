package tracing

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

type batchConfig struct {
	queueSize int           // spans that may wait; more are dropped
	batchSize int           // spans per export
	delay     time.Duration // between exports of partial batches
	timeout   time.Duration // of an export, retries included; zero is none
}

// batcher queues ended spans and exports them from one goroutine.
type batcher struct {
	config batchConfig
	export func(context.Context, []*span) error
	logger *slog.Logger

	queue   chan *span
	closing chan struct{}
	once    sync.Once
	abort   context.CancelFunc
	running sync.WaitGroup
	failing bool // the last export failed
}

func startBatcher(c batchConfig, export func(context.Context, []*span) error,
	logger *slog.Logger) *batcher {
	ctx, abort := context.WithCancel(context.Background())
	b := &batcher{config: c, export: export, logger: logger, abort: abort,
		queue: make(chan *span, c.queueSize), closing: make(chan struct{})}
	b.running.Go(func() { b.run(ctx) })
	return b
}

// add drops the span if the queue is full (TR3).
func (b *batcher) add(s *span) {
	select {
	case b.queue <- s:
	default:
	}
}

// close exports the queued spans, and gives up after timeout.
func (b *batcher) close(timeout time.Duration) {
	b.once.Do(func() { close(b.closing) })
	timer := time.AfterFunc(timeout, b.abort)
	b.running.Wait()
	timer.Stop()
	b.abort()
}

func (b *batcher) run(ctx context.Context) {
	ticker := time.NewTicker(b.config.delay)
	defer ticker.Stop()
	var batch []*span
	add := func(s *span) {
		if batch = append(batch, s); len(batch) == b.config.batchSize {
			b.send(ctx, batch)
			batch = nil
		}
	}
	for {
		select {
		case s := <-b.queue:
			add(s)
		case <-ticker.C:
			b.send(ctx, batch)
			batch = nil
		case <-b.closing:
			for range len(b.queue) {
				add(<-b.queue)
			}
			b.send(ctx, batch)
			return
		}
	}
}

// send exports a batch, and logs the first of a series of failures.
func (b *batcher) send(ctx context.Context, batch []*span) {
	if len(batch) == 0 || ctx.Err() != nil {
		return
	}
	if b.config.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, b.config.timeout)
		defer cancel()
	}
	err := b.export(ctx, batch)
	if err != nil && !b.failing {
		b.logger.Warn("cannot export traces; spans are dropped", "err", err)
	}
	b.failing = err != nil
}
