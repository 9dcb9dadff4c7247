package callgraph

import (
	"fmt"

	"github.com/codegraphdb/codegraph/bench/drive"
)

// judge names the bars that are missed.
func judge(cells []cell) []string {
	at := map[string]map[int]map[string]drive.Figures{}
	for _, c := range cells {
		if at[c.Question] == nil {
			at[c.Question] = map[int]map[string]drive.Figures{}
		}
		if at[c.Question][c.Clients] == nil {
			at[c.Question][c.Clients] = map[string]drive.Figures{}
		}
		at[c.Question][c.Clients][c.System] = c.Figures
	}
	missed := []string{}
	bar := func(ok bool, format string, args ...any) {
		if !ok {
			missed = append(missed, fmt.Sprintf(format, args...))
		}
	}
	floor := at[drive.Empty][1][ours].P50
	key := at[drive.ByKey][1][ours].P50
	bar(key <= floor+0.3, "%s: p50 %.2f ms, bar %.2f", drive.ByKey, key, floor+0.3)
	strong := at[drive.Strong][1][ours].P50
	bar(strong <= key+5*floor, "%s: p50 %.2f ms, bar %.2f", drive.Strong, strong, key+5*floor)
	for _, most := range []struct {
		question string
		p95      float64
		race     bool // ahead of the peers
	}{{drive.Callers, 1.5, true}, {drive.Depth3, 2, true}, {drive.AnyDepth, 3, true},
		{drive.Path, 3, true}, {drive.Prefix, 5, false}, {drive.Substring, 5, false}} {
		alone := at[most.question][1]
		p95 := alone[ours].P95
		bar(p95 <= most.p95, "%s: p95 %.2f ms, bar %.2f", most.question, p95, most.p95)
		for _, peer := range []string{postgres, kuzu} {
			bar(!most.race || p95 < alone[peer].P95, "%s: p95 %.2f ms, %s has %.2f", most.question,
				p95, peer, alone[peer].P95)
		}
	}
	for _, clients := range crowds[1:] {
		half := at[drive.Empty][clients][ours].Rate / 2
		for _, q := range []string{drive.ByKey, drive.Callers} {
			rate := at[q][clients][ours].Rate
			bar(rate >= half, "%s, %d clients: %.0f/s, bar %.0f", q, clients, rate, half)
		}
		for _, q := range []string{drive.Depth3, drive.AnyDepth, drive.Path} {
			for _, peer := range []string{postgres, kuzu} {
				rate, theirs := at[q][clients][ours].Rate, at[q][clients][peer].Rate
				bar(rate > theirs, "%s, %d clients: %.0f/s, %s has %.0f", q, clients, rate, peer, theirs)
			}
		}
	}
	return missed
}

// judgeLarge is judge for ten million edges and more: ahead of both peers up to depth 3.
func judgeLarge(cells []cell) []string {
	missed := []string{}
	var own float64 // ours comes before the peers'
	for _, c := range cells {
		switch {
		case c.Clients != 1 || c.Question != drive.Callers && c.Question != drive.Depth3:
		case c.System == ours:
			own = c.P95
		case own >= c.P95:
			missed = append(missed, fmt.Sprintf("%s: p95 %.2f ms, %s has %.2f", c.Question, own,
				c.System, c.P95))
		}
	}
	return missed
}
