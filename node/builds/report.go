package builds

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/graph"
)

const (
	stuckAfter   = 15 * time.Second // without progress
	keepRejected = time.Hour
)

// List returns this node's jobs.
func (m *Manager) List() *peerv1.ListBuildsResponse {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forgetRejectedLocked()
	out := &peerv1.ListBuildsResponse{Rejected: slices.Sorted(maps.Keys(m.rejected))}
	for _, j := range m.jobs {
		b := j.message()
		if b.IdleMillis = time.Since(j.progressed).Milliseconds(); j.failure != nil {
			b.Error = j.failure.Error()
		}
		out.Running = append(out.Running, b)
	}
	return out
}

func (m *Manager) forgetRejectedLocked() {
	maps.DeleteFunc(m.rejected, func(_ string, at time.Time) bool {
		return time.Since(at) > keepRejected
	})
}

func (j *job) message() *peerv1.IndexBuild { return message(&j.index) }

func message(d *graph.IndexDef) *peerv1.IndexBuild {
	return &peerv1.IndexBuild{Name: d.Name, Creator: d.Creator[:], Constraint: d.Unique,
		Drop: keyOf(d).drop}
}

func describe(b *peerv1.IndexBuild) string {
	action, noun := "build", "index"
	if b.GetDrop() {
		action = "drop"
	}
	if b.GetConstraint() {
		noun = "constraint"
	}
	return fmt.Sprintf("the %s of %s %s", action, noun, b.GetName())
}

// Diagnose reports the cluster's stuck and abandoned jobs as problems, and the constraints that
// were rejected without a client as warnings.
func (m *Manager) Diagnose(ctx context.Context) (problems []*adminv1.Problem, warnings []string) {
	catalog, err := m.catalog(ctx, false)
	nodes := m.cluster.ListBuilds(ctx)
	missing := abandoned(catalog, nodes)
	if len(missing) > 0 { // they may have finished since the snapshot
		var now graph.Catalog
		if now, err = m.catalog(ctx, true); err == nil {
			missing = slices.DeleteFunc(missing, func(d graph.IndexDef) bool {
				return !slices.ContainsFunc(now, func(o graph.IndexDef) bool {
					return o.State == d.State && keyOf(&o) == keyOf(&d)
				})
			})
		}
	}
	if err != nil {
		warnings = append(warnings, "cannot check for unfinished index builds: "+err.Error())
	}
	for i := range missing {
		problems = append(problems, &adminv1.Problem{
			Text: describe(message(&missing[i])) + " is stuck: no node reports running it",
			Remedy: "the meta leader resumes it within seconds if all shards are available; " +
				"during an upgrade, run the statement again"})
	}
	for _, node := range slices.Sorted(maps.Keys(nodes)) {
		problems = append(problems, stuck(node, nodes[node].GetRunning())...)
		for _, name := range nodes[node].GetRejected() {
			recreated := func(d graph.IndexDef) bool { return d.Name == name && !keyOf(&d).drop }
			if !slices.ContainsFunc(catalog, recreated) {
				warnings = append(warnings, fmt.Sprintf("constraint %s was not created, because the "+
					"graph has duplicates; the log of node %s names one", name, node))
			}
		}
	}
	return problems, warnings
}

func stuck(node string, jobs []*peerv1.IndexBuild) (out []*adminv1.Problem) {
	for _, b := range jobs {
		why := b.GetError()
		if idle := time.Duration(b.GetIdleMillis()) * time.Millisecond; why == "" && idle > stuckAfter {
			why = fmt.Sprint("no progress for ", idle.Round(time.Second))
		}
		if why != "" {
			out = append(out, &adminv1.Problem{
				Text:   fmt.Sprintf("%s is stuck on node %s: %s", describe(b), node, why),
				Remedy: "it continues once the cause is fixed; DROP INDEX or DROP CONSTRAINT cancels a build"})
		}
	}
	return out
}
