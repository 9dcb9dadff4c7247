package auth

import (
	"context"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/codegraphdb/codegraph/graph"
)

// ownerLoads is how many repositories one request lists at a time.
const ownerLoads = 4

// Revision identifies one committed state of a repository.
type Revision struct {
	Repo   graph.RepoID
	Commit graph.Timestamp
}

// Owners maps owners to their repositories, which row keys do not reveal. An owner never changes
// its repository, so entries stay valid. The zero value is ready to use.
type Owners struct {
	repoOf sync.Map // graph.OwnerID -> graph.RepoID
	repos  sync.Map // graph.RepoID -> *loadedRevisions
}

// keptRevisions is how many revisions of a repository are remembered as loaded.
const keptRevisions = 64

type loadedRevisions struct {
	loading chan struct{} // a lock that a canceled request can stop waiting for
	commits sync.Map      // graph.Timestamp -> nil
	count   int           // guarded by loading
}

// RepoOf returns the repository of an owner of a loaded revision, else zero.
func (o *Owners) RepoOf(owner graph.OwnerID) graph.RepoID {
	v, _ := o.repoOf.Load(owner)
	repo, _ := v.(graph.RepoID)
	return repo
}

// Load makes RepoOf know the owners of some revisions. It calls list for those that are new to it.
func (o *Owners) Load(ctx context.Context, revisions []Revision,
	list func(context.Context, graph.RepoID) ([]graph.OwnerID, error)) error {
	var g errgroup.Group
	g.SetLimit(ownerLoads)
	for _, rev := range revisions {
		v, ok := o.repos.Load(rev.Repo)
		if !ok {
			v, _ = o.repos.LoadOrStore(rev.Repo, &loadedRevisions{loading: make(chan struct{}, 1)})
		}
		if l := v.(*loadedRevisions); !l.has(rev.Commit) {
			g.Go(func() error { return o.load(ctx, l, rev, list) })
		}
	}
	return g.Wait()
}

func (l *loadedRevisions) has(commit graph.Timestamp) bool {
	_, ok := l.commits.Load(commit)
	return ok
}

func (o *Owners) load(ctx context.Context, l *loadedRevisions, rev Revision,
	list func(context.Context, graph.RepoID) ([]graph.OwnerID, error)) error {
	select {
	case l.loading <- struct{}{}:
		defer func() { <-l.loading }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if l.has(rev.Commit) {
		return nil
	}
	owners, err := list(ctx, rev.Repo)
	if err != nil {
		return err
	}
	for _, owner := range owners {
		o.repoOf.LoadOrStore(owner, rev.Repo)
	}
	if l.count++; l.count%keptRevisions == 0 {
		l.commits.Clear()
	}
	l.commits.Store(rev.Commit, nil)
	return nil
}
