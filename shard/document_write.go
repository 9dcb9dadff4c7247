package shard

import (
	"bytes"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/planted"
)

// HasDocuments reports whether a batch has rows of search documents, which need
// EncodeDocumentWrite.
func HasDocuments(b *graph.Batch) bool {
	return slices.ContainsFunc(b.Rows, func(r graph.Row) bool { return document.IsRow(r.Key[0]) })
}

// EncodeDocumentWrite is EncodeWrite for a batch that may have search documents. It needs cluster
// version 2: an older replica stops at this command, where it would reject the batch and diverge.
func EncodeDocumentWrite(term, epoch uint64, batch []byte) []byte {
	return append(commandBytes(cmdDocumentWrite, term, epoch, len(batch)), batch...)
}

// supersedeDocuments deletes the older document of every owner whose manifest or document the
// batch writes. Clients that know nothing of documents thus leave no stale ones. It runs before
// the batch's rows are written, and does nothing in a shard without documents.
func (a *applier) supersedeDocuments(b *graph.Batch) error {
	if a.st.kinds[graph.RowSymbols] == 0 || planted.On(planted.StaleDocuments) {
		return nil
	}
	owners, incoming := map[document.Ref]bool{}, map[string]bool{}
	var refs []document.Ref
	for _, row := range b.Rows {
		kind := row.Key[0]
		if document.IsRow(kind) {
			incoming[string(row.Key)] = true
		}
		if kind != graph.RowOwner && kind != graph.RowSymbols {
			continue
		}
		if ref := document.RefOf(row.Key); !owners[ref] {
			owners[ref], refs = true, append(refs, ref)
		}
	}
	for _, section := range document.Sections() {
		for _, ref := range refs {
			if err := a.supersedeSection(ref.Prefix(section), b.Import, incoming); err != nil {
				return err
			}
		}
	}
	return nil
}

// supersedeSection writes a tombstone over each row with a prefix, except rows that the import has
// written (its batches arrive in any order) or that are already deleted.
func (a *applier) supersedeSection(prefix []byte, id graph.Timestamp,
	incoming map[string]bool) error {
	it, err := a.store.recent.All()
	if err != nil {
		return err
	}
	for ok := it.SeekGE(prefix); ok && bytes.HasPrefix(it.Key(), prefix); {
		key, version := splitVersion(it.Key())
		if version > id {
			ok = it.Next()
			continue
		}
		row := graph.Row{Key: bytes.Clone(key)}
		value := it.LazyValue()
		committed, _ := a.committedAt(version)
		deleted := value.Len() == 0 && committed != 0
		if version != id && !deleted && !incoming[string(key)] {
			if err := a.put(id, 0, &row, false); err != nil {
				return err
			}
		}
		ok = it.SeekGE(append(row.Key, 0xff))
	}
	return it.Error()
}
