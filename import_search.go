package codegraph

import (
	"context"
	"slices"
	"strings"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/embed"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/vectorize"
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

// embedBatch is how many texts are embedded at a time.
const embedBatch = 32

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
		more, err := im.documentRows(ctx, ref, document.New(facts, text))
		if err != nil {
			im.fail(err) // the file must not be committed without its rows
			return err
		}
		rows = append(rows, more...)
	}
	return im.write(ctx, rows)
}

// documentRows encodes a document with the vectors of exactly the wanted models.
func (im *Import) documentRows(ctx context.Context, ref document.Ref, d *document.Document) (
	[]graph.Row, error) {
	var all []document.Vectors
	for _, m := range im.resp.GetSearch().GetModels() {
		codes, ok := d.Codes(m.GetId(), int(m.GetDimensions()))
		if !ok {
			var err error
			if codes, err = im.client.embedDocument(ctx, m, d); err != nil {
				return nil, graph.Errorf("", graph.KindOf(err), "embedding %s: %w", d.Path, err)
			}
		}
		all = append(all, document.Vectors{Model: m.GetId(), Dim: int(m.GetDimensions()), Codes: codes})
	}
	d.Vectors = all
	return d.Rows(ref)
}

func (c *Client) embedDocument(ctx context.Context, m *ingestv1.Model, d *document.Document) (
	[]int8, error) {
	out := make([]int8, 0, len(d.Symbols)*int(m.GetDimensions()))
	for batch := range slices.Chunk(d.Symbols, embedBatch) {
		texts := make([]string, len(batch))
		for i := range batch {
			s := &batch[i]
			texts[i] = strings.ToValidUTF8(embed.Symbol{Name: s.Name, Container: s.Container,
				Path: d.Path, Signature: s.Signature, Doc: s.Doc, Body: d.Body(s)}.Text(), " ")
		}
		codes, err := c.embed(ctx, m.GetId(), texts)
		if err != nil {
			return nil, err
		}
		out = append(out, codes...)
	}
	return out, nil
}

// embed runs the built-in model in this process, and any other on a node.
func (c *Client) embed(ctx context.Context, model string, texts []string) ([]int8, error) {
	if model == embed.BuiltinID {
		return vectorize.Texts(ctx, embed.Builtin(), texts)
	}
	resp, err := ask(ctx, c, ingestv1.NewEmbeddingServiceClient, ingestv1.EmbeddingServiceClient.Embed,
		&ingestv1.EmbedRequest{ModelId: model, Texts: texts})
	return document.ConvertCodes[int8](resp.GetCodes()), err
}
