package tracing

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestBatcherExportsBySizeTimeAndClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sizes := make(chan int, 10)
		b := startBatcher(batchConfig{queueSize: 10, batchSize: 3, delay: time.Second},
			func(_ context.Context, batch []*span) error {
				sizes <- len(batch)
				return nil
			}, nil)
		expect := func(spans int, then func(), want ...int) {
			t.Helper()
			for range spans {
				b.add(&span{})
			}
			then()
			var got []int
			for len(sizes) > 0 {
				got = append(got, <-sizes)
			}
			if !slices.Equal(got, want) {
				t.Errorf("batches of %v, want %v", got, want)
			}
		}
		expect(4, synctest.Wait, 3)
		expect(0, func() { time.Sleep(time.Minute) }, 1)
		expect(8, func() { b.close(time.Second) }, 3, 3, 2)
		expect(20, func() { b.close(time.Second) })
	})
}

func TestStalledCollector(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, log := testEnvironment(nil)
		exports := 0
		b := startBatcher(batchConfig{queueSize: 4, batchSize: 1, delay: time.Hour, timeout: time.Minute},
			func(ctx context.Context, _ []*span) error {
				exports++
				<-ctx.Done()
				return ctx.Err()
			}, e.logger)
		start := time.Now()
		for range 100 {
			b.add(&span{})
		}
		time.Sleep(2*time.Minute + time.Second)
		b.close(flushTimeout)
		if took := time.Since(start); took != 2*time.Minute+time.Second+flushTimeout || exports != 3 ||
			strings.Count(log.String(), "\n") != 1 {
			t.Errorf("%d exports in %v, log %q", exports, took, log)
		}
	})
}
