package main

import (
	"math"

	"golang.org/x/sys/unix"
)

func threadSeconds() float64 { return readClock(unix.CLOCK_THREAD_CPUTIME_ID) }

func processSeconds() float64 { return readClock(unix.CLOCK_PROCESS_CPUTIME_ID) }

func readClock(id int32) float64 {
	var now unix.Timespec
	if err := unix.ClockGettime(id, &now); err != nil {
		return math.NaN()
	}
	return float64(now.Nano()) / 1e9
}

// fastest returns the CPU seconds of one call of f, as the best of several rounds of calls.
func fastest(calls int, f func()) float64 {
	best := math.Inf(1)
	for range 7 {
		start := threadSeconds()
		for range calls {
			f()
		}
		best = min(best, threadSeconds()-start)
	}
	return best / float64(calls)
}
