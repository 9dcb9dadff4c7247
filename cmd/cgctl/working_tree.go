package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/importer"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/internal/render"
)

// maxChangeBytes keeps a check within the server's limit on requests.
const maxChangeBytes = 15 << 20

// workingTreeChange describes how a working tree differs from its base.
func (a *app) workingTreeChange(ctx context.Context, c *codegraph.Client, job checkJob) (
	*queryv1.CheckChangeRequest, error) {
	project, err := ingest.Discover(ctx, job.root, ingest.DiscoverOptions{})
	if err != nil {
		return nil, err
	}
	defer func() { _ = project.Close() }()
	repo, err := importer.FindRepository(ctx, c, cmp.Or(job.repo, project.Name))
	if graph.IsKind(err, graph.KindNotFound) {
		err = graph.Errorf("", graph.KindNotFound, "there is no repository %q",
			cmp.Or(job.repo, project.Name)).WithRemedy("ingest the base revision, or name it with --repo")
	}
	if err != nil {
		return nil, err
	}
	base, err := a.findBase(ctx, c, project, repo, job.base)
	if err != nil {
		return nil, err
	}
	req := &queryv1.CheckChangeRequest{Repo: repo.GetName(), Options: a.read.options(),
		Base: fmt.Sprint(base.GetTimestamp())}
	if req.Files, err = a.changedFiles(ctx, c, project, repo, base); err != nil {
		return nil, err
	}
	if size := int64(proto.Size(req)); size > maxChangeBytes {
		return nil, graph.Errorf("", graph.KindLimit, "%d files differ from %s, which takes %s; the "+
			"limit is %s", len(req.GetFiles()), render.ShortRevision(base.GetRevision()), graph.Size(size),
			graph.Size(maxChangeBytes)).
			WithRemedy("choose a closer --base, or ingest the change and use `cgctl diff`")
	}
	return req, nil
}

// findBase returns the revision to compare with, and a readable timestamp that shows it.
func (a *app) findBase(ctx context.Context, c *codegraph.Client, project *ingest.Project,
	repo *adminv1.Repository, ref string) (*queryv1.RevisionRef, error) {
	options := a.read.options()
	if ref != "" {
		commit, ok := ingest.ResolveCommit(ctx, project.Root, ref)
		switch {
		case ok:
			if ref, ok = project.MergeBase(ctx, commit); !ok {
				return nil, invalid("HEAD and %s have no common commit", render.ShortRevision(commit)).
					WithRemedy("fetch the full history if this is a shallow clone")
			}
		case gitName(ref):
			return nil, graph.Errorf("", graph.KindNotFound, "git does not know the revision %q", ref).
				WithRemedy("fetch it, or name an ingested commit")
		}
		options.AsOf, options.AsOfRepo, options.AsOfCommit = 0, repo.GetName(), ref
	}
	root := graph.Symbol{Manager: graph.ManagerRepo, Package: fmt.Sprint(repo.GetId())}.
		Child(graph.NamespaceDesc, ".")
	resp, err := c.GetSymbol(ctx, &queryv1.GetSymbolRequest{Options: options,
		Ref: &queryv1.SymbolRef{Symbol: root.String()}})
	if err != nil {
		return nil, err
	}
	base := &queryv1.RevisionRef{Timestamp: resp.GetTrailer().GetTimestamp()}
	for _, r := range resp.GetTrailer().GetRevisions() {
		if r.GetRepo() == repo.GetName() {
			base.Revision = r.GetRevision()
		}
	}
	return base, nil
}

// changeSink collects the facts of changed files.
type changeSink struct {
	mu    sync.Mutex
	files []*queryv1.ChangedFile
}

func (s *changeSink) Put(ctx context.Context, f *graph.OwnerFacts) error {
	return s.PutSource(ctx, f, nil)
}

func (s *changeSink) PutSource(_ context.Context, f *graph.OwnerFacts, text []byte) error {
	file := codegraph.NewChangedFile(f, text)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.files = append(s.files, file)
	return nil
}

// changedFiles reads the definitions of the whole tree, and resolves only the files that differ.
func (a *app) changedFiles(ctx context.Context, c *codegraph.Client, project *ingest.Project,
	repo *adminv1.Repository, base *queryv1.RevisionRef) ([]*queryv1.ChangedFile, error) {
	id := graph.RepoID(repo.GetId())
	hashes, err := c.ContentHashes(ctx, id, graph.Timestamp(base.GetTimestamp()))
	if err != nil {
		return nil, err
	}
	// The hash of a file that ingest does not read covers only its size.
	edited := map[string]bool{}
	for _, path := range project.ChangedSince(ctx, base.GetRevision()) {
		edited[path] = true
	}
	bySize := map[string]bool{}
	for i := range project.Files {
		f := &project.Files[i]
		bySize[f.Path] = f.HashedBySize(hashes[f.Path])
	}
	state := a.importer(c).OpenState(statePath(a.env), project.Root)
	defer func() { _ = state.Close() }()
	sink := &changeSink{}
	_, err = ingest.Run(ctx, project, ingest.Options{Repo: id, Trees: state.Trees(),
		Foreign: func(manager, name string) bool {
			return slices.ContainsFunc(repo.GetForeign(), func(p *adminv1.ForeignPackage) bool {
				return p.GetPackage() == manager+" "+name
			})
		},
		Only: func(path string, contents [16]byte) bool {
			stored, known := hashes[path]
			return !known || stored != contents && !bySize[path] || edited[path]
		}}, sink)
	for _, f := range project.Files {
		delete(hashes, f.Path)
	}
	for path := range hashes {
		sink.files = append(sink.files, &queryv1.ChangedFile{Path: path})
	}
	slices.SortFunc(sink.files, func(a, b *queryv1.ChangedFile) int {
		return strings.Compare(a.GetPath(), b.GetPath())
	})
	return sink.files, err
}
