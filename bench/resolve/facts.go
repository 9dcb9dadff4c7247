package resolve

import (
	"context"
	"fmt"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/query"
)

// facts is what ingest says of a tree, by place.
type facts struct {
	mu     sync.Mutex // guards what follows while ingest runs
	defs   map[place][]lang.Mention
	edges  map[place][]lang.Mention
	homes  map[string][]place        // key -> where it is defined
	files  map[string][]string       // key of a file, package or module -> files that give it
	keys   map[graph.VertexID]string // of all vertices
	owners []*graph.OwnerFacts

	revision query.Revision
}

// ingestTree runs ingest on a directory.
func ingestTree(ctx context.Context, dir string, dropReceivers bool) (*facts, error) {
	p, err := ingest.Discover(ctx, dir, ingest.DiscoverOptions{})
	if err != nil {
		return nil, err
	}
	f := &facts{defs: map[place][]lang.Mention{}, edges: map[place][]lang.Mention{},
		homes: map[string][]place{}, files: map[string][]string{}, keys: map[graph.VertexID]string{}}
	report, err := ingest.Run(ctx, p, ingest.Options{Repo: 1, Trace: f.trace,
		DropReceivers: dropReceivers}, f)
	if err != nil {
		return nil, err
	}
	if len(f.defs) == 0 {
		return nil, fmt.Errorf("%s: ingest found no definition", dir)
	}
	f.revision = query.Revision{Repo: 1, Name: p.Name, Skipped: uint64(report.SkippedCode),
		Partial: uint64(report.PartialAll), GapFamilies: report.GapFamilies,
		TemplateFamilies: report.GapFamilies &^ report.Unrecorded}
	return f, nil
}

// trace takes what was said of the places of a file.
func (f *facts) trace(path string, t *lang.Trace) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, m := range t.Definitions {
		at := place{path, m.At}
		f.defs[at] = append(f.defs[at], m)
		f.homes[m.Key] = append(f.homes[m.Key], at)
	}
	for _, m := range t.Edges {
		at := place{path, m.At}
		f.edges[at] = append(f.edges[at], m)
	}
}

// Put implements ingest.Sink.
func (f *facts) Put(_ context.Context, o *graph.OwnerFacts) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range o.Vertices {
		v := &o.Vertices[i]
		f.keys[v.ID] = v.Key
		switch v.Kind {
		case graph.File, graph.Package, graph.Module:
			f.files[v.Key] = append(f.files[v.Key], o.Path)
		}
	}
	f.owners = append(f.owners, o)
	return nil
}

// inside tells whether an edge points at something that the tree defines.
func (f *facts) inside(m lang.Mention) bool { return len(f.homes[m.Key]) > 0 }

// pointsAt tells whether a key is defined at a place.
func (f *facts) pointsAt(key string, at place) bool {
	for _, home := range f.homes[key] {
		if home == at {
			return true
		}
	}
	return false
}
