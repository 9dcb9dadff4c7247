package main

import "testing"

// macOS answers EINVAL to any such limit, which would stop the worker.
func TestHardMemoryLimitOnlyOnLinux(t *testing.T) {
	for system, want := range map[string]uint64{"linux": 2<<30 + besideHeap, "darwin": 0} {
		if got := hardMemoryLimit(system, 1<<30); got != want {
			t.Errorf("%s: %d, want %d", system, got, want)
		}
	}
}
