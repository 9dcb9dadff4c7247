package ingest

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/scip"
)

// indexes are the SCIP indexes of a tree.
type indexes struct {
	open      []*scip.Index
	documents map[int][]scip.Document // by place in Project.Files
	left      []LeftOut
}

// LeftOut is a document of an index that is not taken in.
type LeftOut struct {
	Path   string // as the index has it
	Reason string
}

func (x *indexes) close() {
	for _, ix := range x.open {
		ix.Close()
	}
}

// AddIndex lays a SCIP index over the tree: runs from now on take in what it says. An index of
// which no document has a file here was made for another tree and is refused.
func (p *Project) AddIndex(name string) error {
	ix, err := scip.Open(name)
	if err != nil {
		return err
	}
	if err := p.lay(ix, name); err != nil {
		ix.Close()
		return err
	}
	return nil
}

// lay finds the files of an index's documents.
func (p *Project) lay(ix *scip.Index, name string) error {
	at := p.locate(ix.Root)
	var left []LeftOut
	found := map[int][]scip.Document{}
	for _, d := range ix.Documents {
		i, ok := slices.BinarySearchFunc(p.Files, at(d.Path), func(f File, path string) int {
			return cmp.Compare(f.Path, path)
		})
		if ok {
			found[i] = append(found[i], d)
			continue
		}
		left = append(left, LeftOut{d.Path, scip.ErrMissing.Error()})
	}
	if len(found) == 0 {
		return graph.Errorf("ingest.AddIndex", graph.KindInvalid,
			"%s was built for another tree: none of its %d documents matches a file under %s", name,
			len(ix.Documents), p.Root).
			WithRemedy("run the indexer in the directory that is ingested, or ingest the one it ran in")
	}
	if p.indexes.documents == nil {
		p.indexes.documents = map[int][]scip.Document{}
	}
	for i, docs := range found {
		p.indexes.documents[i] = append(p.indexes.documents[i], docs...)
	}
	p.indexes.open = append(p.indexes.open, ix)
	p.indexes.left = append(p.indexes.left, left...)
	return nil
}

// locate returns what turns the paths of an index made in root into paths of the tree. A root on
// another machine is taken for the tree's.
func (p *Project) locate(root string) func(string) string {
	if real, err := filepath.EvalSymlinks(root); err == nil && root != "" {
		root = real
	}
	if below, ok := strings.CutPrefix(root, p.Root+string(filepath.Separator)); ok {
		below = strings.Trim(filepath.ToSlash(below), "/") + "/"
		return func(path string) string { return below + path }
	}
	root = strings.TrimRight(root, string(filepath.Separator))
	if above, ok := strings.CutPrefix(p.Root, root+string(filepath.Separator)); ok && root != "" {
		above = filepath.ToSlash(above) + "/"
		return func(path string) string {
			rest, ok := strings.CutPrefix(path, above)
			if !ok {
				return ""
			}
			return rest
		}
	}
	return func(path string) string { return path }
}

// keepForIndex reads a file that no language of ours reads, if an index does.
func (r *runner) keepForIndex(i int) error {
	f, s := &r.project.Files[i], &r.states[i]
	if len(r.project.indexes.documents[i]) == 0 || s.skip != "" && s.skip != SkipLanguage {
		return nil
	}
	data, skip := r.project.read(f.Path)
	if skip != "" {
		s.skip = skip
		return nil
	}
	s.kept, s.lines = true, countLines(data)
	return r.contents.put(i, data)
}

// learn pairs what the indexes define in a file with what our own parse does.
func (r *runner) learn(ctx context.Context, p *lang.Parser, i int) error {
	docs, s := r.project.indexes.documents[i], &r.states[i]
	defer r.ledger.step(s.lines)
	if len(docs) == 0 || !s.kept {
		return nil
	}
	data, err := r.contents.peek(i)
	if err != nil {
		return err
	}
	facts, tree, err := r.parse(ctx, p, i, data)
	if err != nil {
		return err
	}
	_, _ = r.guarded(func() (lang.Result, error) { // overlay meets the same and records it
		r.names.Learn(r.indexed(i, data, facts, tree), docs)
		return lang.Result{}, nil
	})
	return nil
}

func (r *runner) indexed(i int, data []byte, own *graph.OwnerFacts, tree *lang.Tree) *scip.File {
	f := &r.project.Files[i]
	return &scip.File{Path: f.Path, Lang: f.Language, Src: data, Own: own, Tree: tree}
}

// overlay lays what the indexes say over the facts of our own parse, which may change, and returns
// it; nil if they say nothing.
func (r *runner) overlay(i int, f *scip.File) (*graph.OwnerFacts, error) {
	docs, s := r.project.indexes.documents[i], &r.states[i]
	if len(docs) == 0 {
		return nil, nil
	}
	if !s.kept {
		for _, d := range docs {
			r.ledger.leftOut(LeftOut{d.Path, "its file is skipped: " + s.skip})
		}
		return nil, nil
	}
	var layer *scip.Layer
	if _, err := r.guarded(func() (lang.Result, error) {
		layer = r.names.Overlay(f, docs)
		return lang.Result{}, nil
	}); err != nil {
		r.ledger.leftOut(LeftOut{f.Path, r.reason(i, err)})
		return nil, err
	}
	for n, err := range layer.Left {
		if err != nil {
			r.ledger.leftOut(LeftOut{docs[n].Path, err.Error()})
		}
	}
	if layer.Facts == nil {
		return nil, nil
	}
	if v := &f.Own.Vertices[0]; s.skip == SkipLanguage || s.skip == "" && v.Lang == "" {
		v.Status, v.Reason, v.Lang = graph.StatusOK, "", layer.Language
		f.Own.Status = v.Status
	}
	r.ledger.indexed(layer)
	return layer.Facts, nil
}
