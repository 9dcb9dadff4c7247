package node

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/auth"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/node/views"
)

// viewForCaller makes the view that a read asks for, limited to what the caller may read.
func (n *Node) viewForCaller(ctx context.Context, o *queryv1.ReadOptions) (*views.Read, error) {
	choose := n.views.For
	if o.GetAsOfCommit() != "" && !auth.From(ctx).ReadsAll() {
		choose = n.readableCommit
	}
	view, err := choose(ctx, o)
	if err != nil {
		return nil, err
	}
	return n.restrict(ctx, view)
}

// readableCommit looks a commit up in one readable repository at a time, so that neither the result
// nor an error depends on the others.
func (n *Node) readableCommit(ctx context.Context, o *queryv1.ReadOptions) (*views.Read, error) {
	if err := n.waitReadIndex(ctx); err != nil {
		n.logger.Debug("looking up a commit among the repositories known here", "err", err)
	}
	var found *views.Read
	var names []string
	var failure error
	for _, r := range n.meta.state.Snapshot().Repositories() {
		if !auth.From(ctx).CanRead(r.Name) || cmp.Or(o.GetAsOfRepo(), r.Name) != r.Name {
			continue
		}
		one := proto.CloneOf(o)
		one.AsOfRepo = r.Name
		view, err := n.views.For(ctx, one)
		if err == nil {
			found, names = view, append(names, r.Name)
		} else if failure == nil || graph.ReasonOf(err) != graph.ReasonNotIngested {
			failure = err
		}
	}
	switch {
	case len(names) > 1:
		return nil, graph.Errorf("node.view", graph.KindInvalid, "%q is ambiguous: it is a commit of %s",
			o.GetAsOfCommit(), strings.Join(names, ", ")).WithRemedy("use REPO@COMMIT")
	case found != nil:
		return found, nil
	case failure != nil:
		return nil, failure
	case o.GetAsOfRepo() != "":
		return nil, graph.Errorf("node.view", graph.KindNotFound, "there is no repository %q",
			o.GetAsOfRepo()).WithRemedy("`cgctl repo list` shows them")
	}
	return nil, graph.Errorf("node.view", graph.KindNotFound,
		"commit %q was never ingested; no revisions are stored", o.GetAsOfCommit()).
		WithReason(graph.ReasonNotIngested)
}

// restrict returns a view of only the repositories that the caller may read.
func (n *Node) restrict(ctx context.Context, view *views.Read) (*views.Read, error) {
	caller := auth.From(ctx)
	if caller.ReadsAll() {
		return view, nil
	}
	out := *view
	out.ViewInfo, out.Scope = view.Only(caller.CanRead), &graph.Scope{}
	for _, r := range out.Revisions() {
		out.Scope.Repos = append(out.Scope.Repos, r.Repo)
	}
	slices.Sort(out.Scope.Repos)
	return &out, n.bindScope(ctx, out.Scope, out.ViewInfo)
}

// viewFromPeer returns the view of another node's request, ready for a shard.
func (n *Node) viewFromPeer(ctx context.Context, v *peerv1.View) (graph.View, error) {
	view := reads.ViewFromPeer(v)
	if view.Scope == nil {
		return view, nil
	}
	read, err := n.views.For(ctx, &queryv1.ReadOptions{AsOf: v.GetAt()})
	if err != nil {
		return view, err
	}
	return view, n.bindScope(ctx, view.Scope, read.ViewInfo)
}

// bindScope loads the owners that the scope's repositories have in a view.
func (n *Node) bindScope(ctx context.Context, scope *graph.Scope, view *cluster.ViewInfo) error {
	var revisions []auth.Revision
	for _, r := range view.Revisions() {
		if scope.Has(r.Repo) {
			revisions = append(revisions, auth.Revision{Repo: r.Repo, Commit: r.Commit})
		}
	}
	scope.RepoOf = n.security.owners.RepoOf
	return n.security.owners.Load(ctx, revisions,
		func(ctx context.Context, repo graph.RepoID) ([]graph.OwnerID, error) {
			src := n.reads.Open(&views.Read{ViewInfo: view}, reads.Options{})
			defer src.Close()
			return src.OwnerIDs(ctx, repo)
		})
}
