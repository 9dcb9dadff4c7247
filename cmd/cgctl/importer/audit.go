package importer

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
)

// AuditFiles is how many files an audit derives again if nobody says how many.
const AuditFiles = 50

// AuditRequest says what to audit.
type AuditRequest struct {
	Repo  string
	Files int // zero for all
	Seed  uint64
	state *ingest.State // has what files parse to; nil: they are parsed
}

// AuditResult is what an audit has found.
type AuditResult struct {
	Repo     string        `json:"repo"`
	Revision string        `json:"revision"`
	Seed     uint64        `json:"seed"`
	Files    int           `json:"files"`
	Drifted  []DriftedFile `json:"drifted"`
}

// DriftedFile is a file of which the graph says something else.
type DriftedFile struct {
	Path string `json:"path"`
	Rows int    `json:"rows"`
}

// Audit derives random files again and compares them with the graph.
func Audit(ctx context.Context, c RepositoryClient, project *ingest.Project, w AuditRequest) (
	*AuditResult, error) {
	repo, err := FindRepository(ctx, c, w.Repo)
	if err != nil {
		return nil, err
	}
	record, err := c.Record(ctx, graph.RepoID(repo.GetId()), graph.Timestamp(repo.GetTimestamp()))
	if err != nil {
		return nil, err
	}
	x := &auditor{record: record, repo: graph.RepoID(repo.GetId()), chosen: w.choose(project),
		found: &AuditResult{Repo: w.Repo, Revision: repo.GetRevision(), Seed: w.Seed,
			Drifted: []DriftedFile{}}}
	if _, err := ingest.Run(ctx, project, ingest.Options{Repo: x.repo, Only: x.only,
		Foreign: foreignTo(repo), Trees: w.state.Trees()}, x); err != nil {
		return nil, err
	}
	if len(x.other) > 0 {
		slices.Sort(x.other)
		return nil, graph.Errorf("", graph.KindConflict,
			"%d files changed since the last ingest, including %s; other files may depend on them",
			len(x.other), x.other[0]).
			WithRemedy("run `cgctl ingest` first")
	}
	if len(x.found.Drifted) > 0 && repo.GetLacksUses() {
		return nil, graph.Errorf("", graph.KindConflict, "%d of %d files differ, but an earlier release "+
			"may have ingested them, and releases store different facts", len(x.found.Drifted),
			x.found.Files).WithRemedy("run `cgctl ingest` or `cgctl repo sync` first")
	}
	slices.SortFunc(x.found.Drifted, func(a, b DriftedFile) int {
		return strings.Compare(a.Path, b.Path)
	})
	return x.found, c.Audited(ctx, w.Repo, x.found.Files, len(x.found.Drifted))
}

// choose returns the paths of random files; nil for all.
func (w AuditRequest) choose(p *ingest.Project) map[string]bool {
	if w.Files <= 0 || w.Files >= len(p.Files) {
		return nil
	}
	out := map[string]bool{}
	for _, i := range rand.New(rand.NewPCG(w.Seed, 0)).Perm(len(p.Files))[:w.Files] {
		out[p.Files[i].Path] = true
	}
	return out
}

// foreignTo tells which packages were another repository's when the last revision was ingested.
func foreignTo(repo *adminv1.Repository) func(manager, name string) bool {
	foreign := map[string]bool{}
	for _, f := range repo.GetForeign() {
		foreign[f.GetPackage()] = true
	}
	return func(manager, name string) bool { return foreign[manager+" "+name] }
}

// auditor is a sink that compares.
type auditor struct {
	record *codegraph.Record
	repo   graph.RepoID
	chosen map[string]bool

	mu    sync.Mutex // guards what follows
	found *AuditResult
	other []string // files with other contents
}

// only chooses files, and looks whether all are what they were.
func (x *auditor) only(path string, contents [16]byte) bool {
	hash, ok, err := x.record.Contents(graph.OwnerOf(x.repo, graph.SourceTreeSitter, path))
	if err != nil || !ok || hash != contents {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.other = append(x.other, path)
	}
	_, indexed, _ := x.record.Contents(graph.OwnerOf(x.repo, graph.SourceSCIP, path))
	return !indexed && (x.chosen == nil || x.chosen[path]) // an index may know better than we do
}

// Put implements ingest.Sink.
func (x *auditor) Put(_ context.Context, f *graph.OwnerFacts) error {
	rows, err := x.record.Differences(f)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.found.Files++
	if rows > 0 {
		x.found.Drifted = append(x.found.Drifted, DriftedFile{f.Path, rows})
	}
	return err
}
