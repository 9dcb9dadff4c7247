package main

import (
	"fmt"
	"strings"
	"time"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
)

// readOptions returns the options of a read. Under a table, the trailer names only the repositories
// involved; other formats keep the full list.
func (a *app) readOptions() *queryv1.ReadOptions {
	o := a.read.options()
	o.InvolvedRevisionsOnly = a.flags.output == formatTable
	return o
}

// trailer says on stderr how complete an answer is, and fails with errPartial if it is cut
// otherwise than by --limit.
func (a *app) trailer(count int, noun string, t *queryv1.Trailer) error {
	return a.filteredTrailer(count, count, noun, t)
}

// filteredTrailer is trailer for an answer of which only count of the received rows are shown.
func (a *app) filteredTrailer(count, received int, noun string, t *queryv1.Trailer) error {
	if t == nil {
		return nil
	}
	if count != 1 {
		noun += "s"
	}
	whole := "complete"
	if !t.GetComplete() {
		whole = "incomplete"
	}
	parts := []string{fmt.Sprintf("%d %s", count, noun), whole}
	if t.GetTimestamp() != 0 { // else nothing of the graph was read
		parts = append(parts, "at "+instant(t.GetTimestamp()))
	}
	parts = append(parts, revisions(t.GetRevisions())...)
	parts = append(parts, elapsed(t.GetCost().GetElapsedMicros()))
	a.note("%s", strings.Join(parts, ", "))
	if c := changesText(t.GetChanges()); c != "" {
		a.note("%s", c)
	}
	if steps := t.GetProfile(); len(steps) > 0 && a.flags.output == formatTable {
		for line := range strings.Lines(profileText(steps)) {
			a.note("%s", strings.TrimSuffix(line, "\n"))
		}
	}
	var err error
	for _, g := range t.GetGaps() {
		a.note("gap: %s", render.Gap(g))
		if g.GetPartial() && !a.asked(g, received) {
			err = errPartial
		}
	}
	for _, w := range t.GetWarnings() {
		text := fmt.Sprintf("line %d, column %d: %s", w.GetLine(), w.GetColumn(), w.GetMessage())
		if w.GetHint() != "" {
			text += "; " + w.GetHint()
		}
		a.note("warning: %s", text)
	}
	for _, l := range t.GetLate() {
		a.note("late: shard %d has reported no progress for %s: %s",
			l.GetShardId(), elapsed(1000*l.GetAgeMillis()), l.GetCause())
	}
	return err
}

// changesText says what a query has changed; "" for one that only reads.
func changesText(c *queryv1.Changes) string {
	if c == nil {
		return ""
	}
	var parts []string
	for _, part := range []struct {
		n    int64
		what string
	}{{c.GetVerticesCreated(), "vertices created"}, {c.GetVerticesDeleted(), "vertices deleted"},
		{c.GetEdgesCreated(), "edges created"}, {c.GetEdgesDeleted(), "edges deleted"},
		{c.GetPropertiesSet(), "properties set"}, {c.GetLabelsAdded(), "labels added"},
		{c.GetLabelsRemoved(), "labels removed"}} {
		if part.n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", part.n, part.what))
		}
	}
	if len(parts) == 0 {
		return "nothing changed"
	}
	return strings.Join(parts, ", ")
}

// asked tells whether a gap is only that there are more rows than --limit asked for.
func (a *app) asked(g *queryv1.Gap, count int) bool {
	return g.GetCause() == queryv1.GapCause_GAP_CAUSE_LIMIT && a.read.limit > 0 &&
		count >= int(a.read.limit)
}

// instant renders a timestamp for people.
func instant(ts uint64) string {
	if ts == 0 {
		return "the beginning"
	}
	ms := graph.Timestamp(ts).UnixMilli()
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}

const shownRevisions = 3

func revisions(refs []*queryv1.RevisionRef) []string {
	var out []string
	for i, r := range refs {
		if i == shownRevisions {
			return append(out, fmt.Sprintf("%d more repositories", len(refs)-i))
		}
		out = append(out, r.GetRepo()+"@"+render.ShortRevision(r.GetRevision()))
	}
	return out
}

func elapsed(micros uint64) string {
	if micros < 1000 {
		return fmt.Sprintf("%d µs", micros)
	}
	if micros < 10_000_000 {
		return fmt.Sprintf("%d ms", micros/1000)
	}
	return fmt.Sprintf("%.1f s", float64(micros)/1e6)
}
