package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"
)

// timeRequests has each client send numbered requests, one after the other, for a period. It
// returns the sorted latencies in milliseconds, including those of failed requests, which it logs.
func timeRequests(ctx context.Context, clients int, period time.Duration, log io.Writer,
	request func(i int) error) (latencies []float64, failed int) {
	var mu sync.Mutex
	var group sync.WaitGroup
	end := time.Now().Add(period)
	for client := range clients {
		group.Go(func() {
			for i := client; time.Now().Before(end) && ctx.Err() == nil; i += clients {
				began := time.Now()
				err := request(i)
				ms := time.Since(began).Seconds() * 1e3
				mu.Lock()
				if latencies = append(latencies, ms); err != nil {
					failed++
					_, _ = fmt.Fprintln(log, "bench:", err)
				}
				mu.Unlock()
			}
		})
	}
	group.Wait()
	slices.Sort(latencies)
	return latencies, failed
}
