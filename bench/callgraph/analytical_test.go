package callgraph

import (
	"bytes"
	"io"
	"math"
	"strings"
	"testing"
	"time"
)

// fake returns a system that answers each query text with a fixed outcome.
func fake(name string, outcomes map[string]outcome) system {
	return system{name, func(query string, _ time.Duration) outcome { return outcomes[query] }}
}

func answered(ms float64, values ...string) (out outcome) {
	for _, v := range values {
		out.Rows = append(out.Rows, []string{v})
	}
	out.Millis = ms
	return out
}

func TestDifferentRowsFailTheBenchmark(t *testing.T) {
	for name, theirs := range map[string]outcome{
		"value":   answered(1, "x", "z"),
		"order":   answered(1, "y", "x"),
		"missing": answered(1, "x"),
		"extra":   answered(1, "x", "y", "z"),
	} {
		b := &Bench{Log: io.Discard, Seconds: 1}
		_, err := b.compareAll(t.Context(), []statement{{"a", "a"}}, []system{
			fake(ours, map[string]outcome{"a": answered(1, "x", "y")}),
			fake(kuzu, map[string]outcome{"a": theirs})})
		if err == nil || !strings.Contains(err.Error(), "Kuzu returns") {
			t.Errorf("%s: got error %v, want a difference", name, err)
		}
	}
}

func TestAnalyticalReport(t *testing.T) {
	failed := outcome{Millis: 1, Error: "out of memory"}
	timedOut := outcome{Millis: millis(queryLimit), Error: "interrupted"}
	for _, test := range []struct {
		name              string
		own, theirs, scan outcome // of query b; query a is 4x faster than in the peer
		ratio             float64 // 0: unknown
		missed            int
		printed           string
	}{
		{"met", answered(1), answered(16), answered(0.5), 8, 0, "0.50 µs per vertex"},
		{"slow", answered(16), answered(1), answered(0.6), 0.5, 2, "0.50x, target 2x"},
		{"we fail", failed, answered(1), answered(0.5), 0, 1, "b, codegraph: out of memory"},
		{"we time out", timedOut, answered(1), answered(0.5), 0, 1, `"median_ms":null`},
		{"peer fails", answered(1), failed, answered(0.5), 0, 1, `"ratio":null`},
		{"peer times out", answered(3), timedOut, answered(0.5), 200, 0, "at least 200.00x"},
		{"scan fails", answered(1), answered(4), failed, 4, 1, `"scan_us_per_vertex":null`},
	} {
		t.Run(test.name, func(t *testing.T) {
			b := &Bench{Log: io.Discard, Seconds: 1}
			all, err := b.compareAll(t.Context(), []statement{{"a", "a"}, {"b", "b"}, {"s", "s"}},
				[]system{
					fake(ours, map[string]outcome{"a": answered(1), "b": test.own, "s": test.scan}),
					fake(neo4j, map[string]outcome{"a": answered(4), "b": test.theirs, "s": answered(1)})})
			if err != nil {
				t.Fatal(err)
			}
			r := summarize(extent{vertices: 1000}, all[:2], all[2])
			r.judge()
			var out bytes.Buffer
			missed, err := r.print(&out, 3)
			if err != nil || missed != test.missed || !strings.Contains(out.String(), test.printed) {
				t.Errorf("got %d missed, error %v; want %d and %q in\n%s", missed, err, test.missed,
					test.printed, &out)
			}
			got := r.Speedups[0].Ratio
			if (got == nil) != (test.ratio == 0) || got != nil && math.Abs(*got-test.ratio) > 1e-9 {
				t.Errorf("got %v, want %g", r.Speedups[0], test.ratio)
			}
		})
	}
}
