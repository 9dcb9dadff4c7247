package callgraph

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
)

// Targets of the analytical queries.
const (
	leastSpeedupNeo4j = 2.0
	leastSpeedupKuzu  = 0.5
	mostScanMicros    = 0.56 // per vertex
)

// speedup is the geometric mean, over all analytical queries, of a peer's time divided by ours.
type speedup struct {
	Peer string `json:"peer"`
	// Ratio is nil if a query failed on either side, unless it only timed out in the peer.
	Ratio *float64 `json:"ratio"`
	// AtLeast is set if the time limit stands in for a query that timed out in the peer.
	AtLeast bool `json:"at_least,omitempty"`
}

// analyticalReport is the result of Bench.analytical. Our timing is the first of each comparison.
type analyticalReport struct {
	Vertices   int           `json:"vertices"`
	Calls      int           `json:"calls"`
	Queries    []*comparison `json:"queries"`
	Speedups   []speedup     `json:"speedups"`
	Scan       *comparison   `json:"scan"`
	ScanMicros *float64      `json:"scan_us_per_vertex"` // nil if our scan failed

	missed []string
}

func summarize(size extent, queries []*comparison, scan *comparison) *analyticalReport {
	r := &analyticalReport{Vertices: size.vertices, Calls: size.calls, Queries: queries, Scan: scan,
		missed: []string{}}
	if ms := scan.Timings[0].Median; ms != nil {
		r.ScanMicros = new(*ms * 1e3 / float64(size.vertices))
	}
	for peer := 1; peer < len(scan.Timings); peer++ {
		r.Speedups = append(r.Speedups, speedupOver(peer, queries))
	}
	return r
}

func speedupOver(peer int, queries []*comparison) speedup {
	s, logs := speedup{Peer: queries[0].Timings[peer].System}, 0.0
	for _, c := range queries {
		own, theirs := c.Timings[0].Median, c.Timings[peer].Median
		if c.Timings[peer].TimedOut {
			theirs, s.AtLeast = new(millis(queryLimit)), true
		}
		if own == nil || theirs == nil {
			return speedup{Peer: s.Peer}
		}
		logs += math.Log(*theirs / *own)
	}
	s.Ratio = new(math.Exp(logs / float64(len(queries))))
	return s
}

func (s speedup) String() string {
	text := "speedup over " + s.Peer + ", geometric mean: "
	switch {
	case s.Ratio == nil:
		return text + "unknown, because a query failed"
	case s.AtLeast:
		text += "at least "
	}
	return text + fmt.Sprintf("%.2fx", *s.Ratio)
}

func (r *analyticalReport) scanRate() string {
	if r.ScanMicros == nil {
		return "full scan: failed"
	}
	return fmt.Sprintf("full scan: %.2f µs per vertex", *r.ScanMicros)
}

// judge records the missed targets. A target that cannot be computed is missed.
func (r *analyticalReport) judge() {
	targets := map[string]float64{neo4j: leastSpeedupNeo4j, kuzu: leastSpeedupKuzu}
	for _, s := range r.Speedups {
		if s.Ratio == nil || *s.Ratio < targets[s.Peer] {
			r.missed = append(r.missed, fmt.Sprintf("%s, target %gx", s, targets[s.Peer]))
		}
	}
	if r.ScanMicros == nil || *r.ScanMicros > mostScanMicros {
		r.missed = append(r.missed, fmt.Sprintf("%s, target %g", r.scanRate(), mostScanMicros))
	}
}

// table returns the medians, the errors, the speedups and the scan rate.
func (r *analyticalReport) table() string {
	var lines, failures []string
	header := fmt.Sprintf("%-19s %7s", "query, median ms", "rows")
	for _, t := range r.Scan.Timings {
		header += fmt.Sprintf(" %10s", t.System)
	}
	lines = append(lines, fmt.Sprintf("%d vertices, %d calls", r.Vertices, r.Calls), header)
	for _, c := range slices.Concat(r.Queries, []*comparison{r.Scan}) {
		rows := "unknown"
		if c.Rows != nil {
			rows = fmt.Sprint(*c.Rows)
		}
		line := fmt.Sprintf("%-19s %7s", c.Query, rows)
		for _, t := range c.Timings {
			if t.Median != nil {
				line += fmt.Sprintf(" %10.1f", *t.Median)
				continue
			}
			status := "failed"
			if t.TimedOut {
				status = "timed out"
			}
			line += fmt.Sprintf(" %10s", status)
			failures = append(failures, fmt.Sprintf("%s, %s: %s", c.Query, t.System, t.Error))
		}
		lines = append(lines, line)
	}
	lines = append(lines, failures...)
	for _, s := range r.Speedups {
		lines = append(lines, s.String())
	}
	return strings.Join(append(lines, r.scanRate()), "\n") + "\n"
}

// print writes the output of a run that measured nothing else, and returns how many targets it
// missed.
func (r *analyticalReport) print(out io.Writer, nodes int) (int, error) {
	line, err := json.Marshal(map[string]any{"nodes": nodes, "analytical": r, "missed": r.missed})
	if err != nil {
		return 0, err
	}
	_, err = fmt.Fprintf(out, "%s%s\n", r.table(), line)
	return len(r.missed), err
}
