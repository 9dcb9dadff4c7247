package shard

import (
	"bytes"
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/shard/disk"
)

// DocumentVersion names the document that one import wrote for an owner. Its content never changes
// once the import has committed.
type DocumentVersion struct {
	document.Ref
	Import graph.Timestamp
}

// StoredDocument is a document version whose import a view sees.
type StoredDocument struct {
	DocumentVersion
	Symbols int
	Visible bool // false if a later import replaced or deleted it
}

// ImportState identifies what imports show in a view: two views of a shard with equal states see
// the same imported rows.
type ImportState struct {
	Watermark  graph.Timestamp
	LastCommit graph.Timestamp // of the imports above the watermark that wrote to this shard
}

// ImportState returns the view's import state. The replica must have applied the index that the
// view requires.
func (v *View) ImportState() (ImportState, error) {
	state := ImportState{v.Known.Watermark, v.Known.LastCommit(v.At, v.Applied())}
	for id, commit := range v.Extra {
		if commit <= state.LastCommit || commit > v.At {
			continue
		}
		if v.rows.it.SeekPrefixGE(importKey(id)) {
			state.LastCommit = commit
		} else if err := v.rows.err(); err != nil {
			return state, err
		}
	}
	return state, nil
}

// Documents lists the stored documents in key order.
func (v *View) Documents(ctx context.Context) ([]StoredDocument, error) {
	r, err := v.indexRows()
	if err != nil {
		return nil, err
	}
	r.it.SetBounds([]byte{graph.RowSymbols}, []byte{graph.RowSymbols + 1})
	var out []StoredDocument
	var previous []byte
	for ok := r.it.First(); ok; ok = r.it.Next() {
		if err := canceled(ctx); err != nil {
			return nil, err
		}
		key, id := splitVersion(r.it.Key())
		if firstPart := bytes.HasSuffix(key, []byte{0, 0}); !firstPart || !v.visible(id) {
			continue
		}
		value, err := r.value()
		if err != nil {
			return nil, err
		}
		if len(value) > 0 {
			out = append(out, StoredDocument{DocumentVersion{document.RefOf(key), id},
				document.SymbolCount(value), !bytes.Equal(key, previous)})
		}
		previous = append(previous[:0], key...)
	}
	return out, r.err()
}

// FindDocument returns the visible document of an owner. With anySlot it searches every slot of
// the shard, else only that of ref.
func (v *View) FindDocument(ref document.Ref, anySlot bool) (DocumentVersion, bool, error) {
	r, err := v.indexRows()
	if err != nil {
		return DocumentVersion{}, false, err
	}
	if anySlot {
		ref.Slot = 0
	}
	for {
		key := ref.Key(graph.RowSymbols, 0)
		if r.within(key, key) {
			_, id := splitVersion(r.it.Key())
			return DocumentVersion{ref, id}, true, nil
		}
		if err := r.err(); err != nil || !anySlot {
			return DocumentVersion{}, false, err
		}
		r.it.SetBounds([]byte{graph.RowSymbols}, []byte{graph.RowSymbols + 1})
		if !r.it.SeekGE(disk.Successor(key[:1+2])) { // the next slot that has documents
			return DocumentVersion{}, false, r.err()
		}
		ref.Slot = document.RefOf(r.it.Key()).Slot
	}
}

// ReadSection returns the bytes of a document's section from a part on, until they exceed limit.
// It also returns the part to continue with, or zero at the end.
func (v *View) ReadSection(d DocumentVersion, section byte, part, limit int) (
	data []byte, next int, err error) {
	const parts = 1 << (8 * partLen)
	for ; part < parts; part++ {
		if !v.rows.it.SeekPrefixGE(appendVersion(d.Key(section, part), d.Import)) {
			break
		}
		value, err := v.rows.value()
		if err != nil || len(value) == 0 {
			return data, 0, err
		}
		if len(data) > limit {
			return data, part, nil
		}
		data = append(data, value...)
	}
	return data, 0, v.rows.err()
}
