package views

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// asOf makes the view at a timestamp or a revision that is asked for.
func (c *Chooser) asOf(ctx context.Context, s *cluster.Snapshot, o *queryv1.ReadOptions) (
	*Read, error) {
	at := graph.Timestamp(o.GetAsOf())
	if commit := o.GetAsOfCommit(); commit != "" {
		if at != 0 {
			return nil, graph.Errorf(op, graph.KindInvalid, "as_of and as_of_commit are mutually exclusive")
		}
		var err error
		if at, err = revisionAt(s, o.GetAsOfRepo(), commit); err != nil {
			return nil, err
		}
	}
	if at.IsImport() {
		return nil, graph.Errorf(op, graph.KindInvalid, "%d is an import id, not a timestamp",
			uint64(at))
	}
	view, err := c.decided(s, at)
	if graph.IsKind(err, graph.KindUnavailable) {
		s, view, err = c.past(ctx, at)
	}
	if err != nil {
		return nil, tooOld(s, at, err)
	}
	by := Any
	if s.Transactions() {
		by = Closed
	}
	return &Read{ViewInfo: view, By: by}, nil
}

// past makes the view at a timestamp that nobody need have been granted: it only has to be past.
func (c *Chooser) past(ctx context.Context, at graph.Timestamp) (
	*cluster.Snapshot, *cluster.ViewInfo, error) {
	s := c.State.Snapshot()
	g, err := c.Grants.Draw(ctx)
	if err != nil {
		return s, nil, err
	}
	if at > g.At {
		return s, nil, graph.Errorf(op, graph.KindInvalid, "timestamp %d (%s) is in the future",
			uint64(at), instant(at)).WithRemedy("use an earlier time, or omit it to read the current state")
	}
	if s, err = c.applied(ctx, g.Index); err != nil {
		return c.State.Snapshot(), nil, err
	}
	view, err := s.ViewDecided(at, g.Index)
	return s, view, err
}

// tooOld says which timestamp can be read instead of one whose versions are collected.
func tooOld(s *cluster.Snapshot, at graph.Timestamp, err error) error {
	safepoint, pins := s.Retained()
	if !graph.IsKind(err, graph.KindNotFound) || at >= safepoint || slices.Contains(pins, at) {
		return err
	}
	nearest := safepoint
	for _, p := range pins {
		if gap(p, at) < gap(nearest, at) {
			nearest = p
		}
	}
	return graph.Errorf(op, graph.KindNotFound, "versions before %d (%s) were garbage collected, "+
		"and %d (%s) is not pinned; the nearest readable timestamp is %d (%s)", uint64(safepoint),
		instant(safepoint), uint64(at), instant(at), uint64(nearest), instant(nearest)).
		WithReason(graph.ReasonTooOld).WithRemedy("query as of that timestamp")
}

func gap(a, b graph.Timestamp) graph.Timestamp { return max(a, b) - min(a, b) }

func instant(at graph.Timestamp) string {
	return time.UnixMilli(at.UnixMilli()).UTC().Format(time.RFC3339)
}

const (
	shortest = 4        // how much of a commit must be named
	changed  = "-dirty" // follows the commit in the name of a revision with changes on top of it
)

// prefer returns those that are preferred, if there are any, else all.
func prefer(found []named, preferred func(named) bool) []named {
	if slices.ContainsFunc(found, preferred) {
		return slices.DeleteFunc(found, func(n named) bool { return !preferred(n) })
	}
	return found
}

// revisionAt returns a timestamp at which a revision is seen.
func revisionAt(s *cluster.Snapshot, repo, commit string) (graph.Timestamp, error) {
	repos := s.Repositories()
	if repo != "" {
		r, ok := s.Repository(repo)
		if !ok {
			return 0, graph.Errorf(op, graph.KindNotFound, "there is no repository %q", repo).
				WithRemedy("`cgctl repo list` shows them")
		}
		repos = []*cluster.Repository{r}
	}
	var found []named
	for _, r := range repos {
		found = append(found, revisionsOf(s, r, commit)...)
	}
	found = prefer(found, func(n named) bool { return n.rev.Revision == commit })
	found = prefer(found, func(n named) bool { return !strings.Contains(n.rev.Revision, changed) })
	switch {
	case len(found) == 0:
		return 0, notIngested(s, repos, commit)
	case len(found) > 1:
		var names []string
		for _, n := range found {
			names = append(names, n.repo.Name+"@"+n.rev.Revision)
		}
		return 0, graph.Errorf(op, graph.KindInvalid, "%q is ambiguous: %s", commit,
			strings.Join(names, ", ")).WithRemedy("use REPO@COMMIT or a longer commit prefix")
	}
	if at := seenAt(s, found[0]); at != 0 {
		return at, nil
	}
	return found[0].rev.Commit, nil // the view says what can be read instead
}

// named is a revision of a repository.
type named struct {
	repo *cluster.Repository
	rev  *cluster.Revision
}

// seenAt returns the first timestamp that can be read and sees a revision: that of its commit, or,
// once versions from then are collected, a later one before the next revision. Zero: there is none.
func seenAt(s *cluster.Snapshot, n named) graph.Timestamp {
	safepoint, pins := s.Retained()
	if n.rev.Commit >= safepoint {
		return n.rev.Commit
	}
	next := graph.MaxTimestamp
	for i := range n.repo.Revisions {
		if at := n.repo.Revisions[i].Commit; at > n.rev.Commit {
			next = min(next, at)
		}
	}
	for _, at := range append(slices.Clone(pins), safepoint) {
		if n.rev.Commit <= at && at < next {
			return at
		}
	}
	return 0
}

// revisionsOf returns the revisions that a name may mean; of one that was taken in twice, the last
// that can still be read.
func revisionsOf(s *cluster.Snapshot, r *cluster.Repository, commit string) []named {
	var out []named
	for i := len(r.Revisions) - 1; i >= 0; i-- {
		rev := &r.Revisions[i]
		same := func(n named) bool { return n.rev.Revision == rev.Revision }
		switch later := slices.IndexFunc(out, same); {
		case !means(commit, rev.Revision):
		case later < 0:
			out = append(out, named{r, rev})
		case seenAt(s, out[later]) == 0:
			out[later].rev = rev
		}
	}
	return out
}

func means(name, revision string) bool {
	return name == revision || len(name) >= shortest && strings.HasPrefix(revision, name)
}

// notIngested names the revision that is nearest to a commit among those that can be read: by the
// recent commits that the repository told with its last revision, else the last one.
func notIngested(s *cluster.Snapshot, repos []*cluster.Repository, commit string) error {
	best, distance := named{}, -1
	for _, r := range repos {
		left := *r
		left.Revisions = slices.DeleteFunc(slices.Clone(r.Revisions), func(rev cluster.Revision) bool {
			return seenAt(s, named{r, &rev}) == 0
		})
		r = &left
		n, d := nearest(r, commit)
		if n.rev == nil || distance >= 0 && (d < 0 || d >= distance) {
			continue
		}
		if d < 0 && best.rev != nil && n.rev.Commit <= best.rev.Commit {
			continue
		}
		best, distance = n, d
	}
	e := graph.Errorf(op, graph.KindNotFound, "commit %q was never ingested; no revisions are stored",
		commit)
	if best.rev != nil {
		whole, _ := s.Repository(best.repo.Name)
		at := seenAt(s, named{whole, best.rev})
		e = graph.Errorf(op, graph.KindNotFound,
			"commit %q was never ingested; the nearest ingested commit is %s@%s, at %d (%s)",
			commit, best.repo.Name, best.rev.Revision, uint64(at), instant(at)).
			WithRemedy("query as of that commit, or ingest this one")
	}
	return e.WithReason(graph.ReasonNotIngested)
}

// nearest returns a repository's revision that is nearest to a commit, and how many commits lie
// between them; -1 if that is not known.
func nearest(r *cluster.Repository, commit string) (named, int) {
	if len(r.Revisions) == 0 {
		return named{}, -1
	}
	at := slices.IndexFunc(r.Commits, func(c string) bool { return means(commit, c) })
	if at < 0 {
		return named{r, &r.Revisions[len(r.Revisions)-1]}, -1
	}
	var near []named
	where := map[*cluster.Revision]int{}
	for i := range r.Revisions {
		rev := &r.Revisions[i]
		is := func(c string) bool { return strings.HasPrefix(rev.Revision, c) } // or with changes
		if k := slices.IndexFunc(r.Commits, is); k >= 0 {
			where[rev] = max(k-at, at-k)
			near = append(near, named{r, rev})
		}
	}
	if len(near) == 0 {
		return named{r, &r.Revisions[len(r.Revisions)-1]}, -1
	}
	n := slices.MinFunc(near, func(a, b named) int { return cmp.Compare(where[a.rev], where[b.rev]) })
	return n, where[n.rev]
}
