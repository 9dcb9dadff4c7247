//go:build inputs

package node

import (
	"syscall"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/query"
)

// TestScanRate is a benchmark, which needs the harness of tests: a filter over all functions of a
// node, from its rows and from its topology. Run it with -v -tags inputs.
func TestScanRate(t *testing.T) {
	const files = 400
	const text = "MATCH (f:Function) WHERE f.line > 1 AND f.name < 'F2' RETURN count(*)"
	n := single(t, func(o *Options) { o.CacheSize = 256 << 20 })
	topology := largeGraph(t, n, files)
	for name, env := range map[string]*query.Env{"rows": envOf(t, n, false), "topology": topology} {
		sortedRows(t, env, text)
		cpu := func() time.Duration {
			var usage syscall.Rusage
			_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it cannot fail for this process
			return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
		}
		r := testing.Benchmark(func(b *testing.B) {
			before := cpu()
			for b.Loop() {
				sortedRows(b, env, text)
			}
			b.ReportMetric(float64(cpu()-before), "cpu")
		})
		t.Logf("%s: %d ns a vertex, %.0f ns of CPU", name, r.NsPerOp()/(100*files),
			r.Extra["cpu"]/float64(r.N*100*files))
	}
}
