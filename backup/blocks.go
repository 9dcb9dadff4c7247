package backup

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/rowblock"
)

// Sizes of blocks before compression.
const (
	meanBlock = 4 << 20
	fullBlock = 8 << 20
)

// PutBlock stores content unless an intact copy is there already.
func (a *Archive) PutBlock(ctx context.Context, content []byte) (b Block, uploaded bool, _ error) {
	digest := a.Key.digest(content)
	b.Digest = hex.EncodeToString(digest)
	object, err := a.Store.Get(ctx, b.name(), maxObject)
	if err != nil && !graph.IsKind(err, graph.KindNotFound) {
		return b, false, err
	}
	if _, stored, _ := a.Key.open(b.name(), object); stored == b.Digest {
		b.Size = int64(len(object))
		return b, false, nil
	}
	if object, err = a.Key.seal(content, digest); err != nil {
		return b, false, err
	}
	b.Size = int64(len(object))
	return b, true, a.Store.Put(ctx, b.name(), object)
}

// GetBlock returns the verified content of a block.
func (a *Archive) GetBlock(ctx context.Context, b Block) ([]byte, error) {
	object, err := a.Store.Get(ctx, b.name(), maxObject)
	if err != nil {
		return nil, err
	}
	content, digest, err := a.Key.open(b.name(), object)
	if err == nil && digest != b.Digest {
		return nil, damaged(b.name())
	}
	return content, err
}

// PutCatalog stores an encoded catalog of any size.
func (a *Archive) PutCatalog(ctx context.Context, catalog []byte) (blocks []Block, _ error) {
	for piece := range slices.Chunk(catalog, fullBlock) {
		b, _, err := a.PutBlock(ctx, piece)
		if err != nil {
			return nil, err
		}
		blocks = append(blocks, b)
	}
	return blocks, nil
}

// GetCatalog returns the verified catalog of a backup.
func (a *Archive) GetCatalog(ctx context.Context, m *Manifest) (catalog []byte, _ error) {
	for _, b := range m.Catalog {
		piece, err := a.GetBlock(ctx, b)
		if err != nil {
			return nil, err
		}
		catalog = append(catalog, piece...)
	}
	return catalog, nil
}

// PartWriter stores sorted rows as blocks. The keys decide where a block ends, so a repeated upload
// finds the unchanged blocks in the store even if rows were added before them.
type PartWriter struct {
	Archive *Archive
	Stored  func(b Block, uploaded bool) error // called for each block

	block rowblock.Builder
	rows  int64
}

// Add appends a row.
func (w *PartWriter) Add(ctx context.Context, key, value []byte) error {
	w.block.Add(key, value)
	w.rows++
	if xxhash.Sum64(key)%meanBlock < uint64(len(key)+len(value)) || len(w.block.Bytes()) >= fullBlock {
		return w.Flush(ctx)
	}
	return nil
}

// Flush stores the rows that were added since the last block.
func (w *PartWriter) Flush(ctx context.Context) error {
	if w.rows == 0 {
		return nil
	}
	b, uploaded, err := w.Archive.PutBlock(ctx, w.block.Bytes())
	if err != nil {
		return err
	}
	b.Rows, w.rows = w.rows, 0
	w.block.Reset()
	return w.Stored(b, uploaded)
}

// ErrBadRow can be returned to ReadPart, which then names the object that has the row.
var ErrBadRow = rowblock.ErrMalformed

// ReadPart calls yield for each row of a part, and checks their order and number.
func (a *Archive) ReadPart(ctx context.Context, p Part, yield func(key, value []byte) error) error {
	var last []byte
	for _, b := range p.Blocks {
		content, err := a.GetBlock(ctx, b)
		if err != nil {
			return err
		}
		var rows int64
		err = rowblock.Each(content, func(key, value []byte) error {
			if rows++; rows == 1 && bytes.Compare(key, last) <= 0 {
				return ErrBadRow
			}
			last = append(last[:0], key...)
			return yield(key, value)
		})
		if errors.Is(err, ErrBadRow) || err == nil && rows != b.Rows {
			return graph.Errorf("", graph.KindCorrupt, "object %s has invalid rows", b.name())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Verify downloads and checks every object of a backup.
func (a *Archive) Verify(ctx context.Context, m *Manifest) error {
	for _, l := range m.Layers {
		for _, p := range l.Parts {
			if err := a.ReadPart(ctx, p, func(_, _ []byte) error { return nil }); err != nil {
				return err
			}
		}
	}
	_, err := a.GetCatalog(ctx, m)
	return err
}
