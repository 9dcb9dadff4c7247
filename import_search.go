package codegraph

import (
	"context"
	"slices"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
)

// SearchIndexing says what Import.PutSource stores for search.
type SearchIndexing uint8

// The kinds of indexing. A repository remembers whether it stores source.
const (
	IndexNothing       SearchIndexing = iota // searches report the repository as not indexed
	IndexDefault                             // as the repository did before; at first with source
	IndexWithSource                          // source text, and vectors of whole definitions
	IndexWithoutSource                       // only names, signatures and documentation
)

// indexing is how an import writes search documents.
type indexing struct {
	coverage *ingestv1.SearchCoverage // to commit; nil if some files may lack documents
	noSource bool
	rewrite  bool // the stored documents of unchanged files are out of date
}

// Indexed reports whether the import writes search documents. It is false for IndexNothing, and on
// a cluster whose version is too low.
func (im *Import) Indexed() bool {
	return im.opts.Index != IndexNothing && im.resp.GetSearch() != nil
}

// planIndexing compares the stored documents with those that are wanted now.
func (im *Import) planIndexing() error {
	if !im.Indexed() {
		return nil
	}
	settings, x := im.resp.GetSearch(), &im.indexing
	stored := settings.GetStored()
	x.noSource = im.opts.Index == IndexWithoutSource ||
		im.opts.Index == IndexDefault && settings.GetNoSource()
	reusable := stored != nil && stored.GetNoSource() == x.noSource
	x.rewrite = !reusable || len(im.storedModels()) < len(settings.GetModels())
	switch someFiles := im.opts.Edit || im.opts.Partial; {
	case !x.rewrite || !someFiles || im.BaseTimestamp() == 0:
		x.coverage = &ingestv1.SearchCoverage{ModelIds: im.wantedModels(), NoSource: x.noSource}
	case im.opts.Expect != nil:
		return graph.Errorf("Open", graph.KindConflict,
			"the search index of repository %q has to be rebuilt", im.opts.Repo).
			WithReason(graph.ReasonChanged).WithRemedy("import all of its files")
	case reusable:
		x.coverage = &ingestv1.SearchCoverage{ModelIds: im.storedModels(), NoSource: x.noSource}
	}
	return nil
}

func (im *Import) wantedModels() (ids []string) {
	for _, m := range im.resp.GetSearch().GetModels() {
		ids = append(ids, m.GetId())
	}
	return ids
}

// storedModels returns the wanted models that every stored document already has.
func (im *Import) storedModels() []string {
	return slices.DeleteFunc(im.wantedModels(), func(id string) bool {
		return !slices.Contains(im.resp.GetSearch().GetStored().GetModelIds(), id)
	})
}

// PutSource is Put for a file that search should cover: it also stores the file's symbols, text
// and vectors, as OpenOptions.Index says. Changed text needs a changed facts.ContentHash.
// Files share requests to an embedding model, so a later call or Seal may return its failure.
func (im *Import) PutSource(ctx context.Context, facts *graph.OwnerFacts, text []byte) error {
	rows, err := im.diff(facts)
	if err != nil {
		return err
	}
	if im.Indexed() && (len(rows) > 0 || im.indexing.rewrite) {
		if im.indexing.noSource {
			text = nil
		}
		ref := document.Ref{Slot: facts.Home, Owner: facts.Owner()}
		return im.putFile(ctx, pendingFile{ref, document.New(facts, text), rows})
	}
	return im.write(ctx, rows)
}
