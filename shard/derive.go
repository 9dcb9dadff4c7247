package shard

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
	"github.com/codegraphdb/codegraph/internal/planted"
	"github.com/codegraphdb/codegraph/shard/disk"
)

// DerivedTerm is the term of the log position at which a derived shard begins.
const DerivedTerm = 1

// Source is a replica that is frozen at an index of its log.
type Source struct {
	Shard *Shard
	Index uint64
}

// Derive creates in dir, which must hold no store, the replica that opts describe: a part of one
// source, or the union of two. Its log continues after the highest index of the sources, so the
// indexes in their import states remain valid. Every replica derives the same rows.
//
// The first source's files are linked, so a split takes the same time at any size. The second
// source of a merge is copied.
func Derive(ctx context.Context, dir string, opts Options, sources ...Source) error {
	opts, err := opts.withDefaults()
	if err != nil {
		return err
	}
	if err := disk.MakeDir(opts.FS, dir); err != nil {
		return errorf("Derive", graph.KindOther, "shard %d: %w", opts.ID, err)
	}
	d := &derivation{opts: &opts, sources: slices.Clone(sources)}
	for _, src := range sources {
		d.index = max(d.index, src.Index)
	}
	// Only the rows that are copied can be given the outcomes that a lower watermark needs.
	coldsort.SortStableFunc(d.sources, func(a, b Source) int {
		return cmp.Or(cmp.Compare(a.Shard.Stats().Watermark, b.Shard.Stats().Watermark),
			cmp.Compare(b.Shard.Totals().Rows, a.Shard.Totals().Rows))
	})
	name, target := disk.NextStore(""), &Shard{dir: dir, opts: opts}
	err = target.stage(name, func(tmp string) error {
		if _, err := d.sources[0].Shard.Checkpoint(tmp); err != nil {
			return err
		}
		return editStaged(tmp, &opts, loadSummary, func(db *pebble.DB, st *state) error {
			return d.rewrite(ctx, db, st)
		})
	})
	if err != nil {
		return err
	}
	return disk.SetCurrent(opts.FS, dir, name)
}

type derivation struct {
	opts    *Options
	sources []Source
	index   uint64
}

func (src Source) check(st *state) error {
	if st == nil || st.frozen != src.Index {
		return errorf("Derive", graph.KindConflict, "shard %d is not frozen at index %d",
			src.Shard.opts.ID, src.Index)
	}
	return nil
}

// rewrite turns a checkpoint of the first source into the new shard.
func (d *derivation) rewrite(ctx context.Context, db *pebble.DB, st *state) error {
	if err := d.sources[0].check(st); err != nil {
		return err
	}
	for _, src := range d.sources[1:] {
		if err := d.absorb(ctx, db, st, src); err != nil {
			return err
		}
	}
	st.gc.Pass, st.gc.Cursor = 0, nil
	desc := Descriptor{d.opts.ID, d.opts.Epoch, d.opts.Slots}
	b := db.NewBatch()
	errs := []error{b.Delete(keyFrozen, nil),
		b.Set(keyDerived, encodeU64(d.index), nil),
		b.Set(keyDescriptor, desc.encode(), nil),
		b.Set(keyApplied, position{d.index, DerivedTerm}.encode(), nil),
		b.Set(keyBase, encodeU64(d.index), nil),
		b.Set(keyIncarnation, encodeU64(d.opts.Incarnation), nil),
		b.Set(keyGC, st.gc.Encode(), nil),
		b.Set(keyKinds, st.encodeKinds(), nil)}
	if len(d.sources) > 1 {
		for id, s := range st.imports {
			errs = append(errs, b.Set(importKey(id), s.encode(), nil))
		}
	} else {
		for _, prefix := range append(st.rowPrefixes(), prefixSlot) {
			for _, span := range outside(prefix, desc.Slots) {
				errs = append(errs, b.DeleteRange(span.lo, span.hi, nil))
			}
		}
	}
	return errors.Join(append(errs, b.Commit(pebble.NoSync), b.Close())...)
}

// absorb copies a source into db and adds its state to st.
func (d *derivation) absorb(ctx context.Context, db *pebble.DB, st *state, src Source) (err error) {
	cur, err := src.Shard.current("Derive")
	if err != nil {
		return err
	}
	snap := cur.db.NewSnapshot()
	defer func() { err = errors.Join(err, snap.Close(), cur.release()) }()
	other, err := loadSummary(snap)
	if err = cmp.Or(err, src.check(other)); err != nil {
		return err
	}
	for id, s := range other.imports {
		if have := st.imports[id]; have == nil || have.decided == 0 {
			st.imports[id] = s
		}
	}
	err = copyRows(ctx, snap, db, func(id graph.Timestamp) {
		// Below its own watermark the source has only committed rows, and no outcomes for them.
		settled := id.IsImport() && id >= st.gc.Watermark && id < other.gc.Watermark
		if settled && st.imports[id] == nil && !planted.On(planted.MergeForgets) {
			st.imports[id] = &importState{next: 1, decided: d.index, commit: id + 1}
		}
	})
	for kind, rows := range other.kinds {
		st.kinds[kind] += rows
	}
	st.gc = st.gc.Merge(&other.gc)
	return err
}

// copyRows copies the rows and the slot counters, and passes the version of each row to seen.
func copyRows(ctx context.Context, from pebble.Reader, to *pebble.DB,
	seen func(version graph.Timestamp)) (err error) {
	it, err := from.NewIter(nil)
	if err != nil {
		return err
	}
	b := to.NewBatch()
	defer func() { err = errors.Join(err, it.Close(), b.Close()) }()
	for ok := it.First(); ok; ok = it.Next() {
		key := it.Key()
		if key[0] == graph.RowMeta && !bytes.HasPrefix(key, prefixSlot) {
			continue
		}
		if versioned(key[0]) {
			_, version := splitVersion(key)
			seen(version)
		}
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		if err := b.Set(key, value, nil); err != nil {
			return err
		}
		if b.Len() >= cutBytes {
			if err := cmp.Or(canceled(ctx), b.Commit(pebble.NoSync)); err != nil {
				return err
			}
			b.Reset()
		}
	}
	return b.Commit(pebble.NoSync)
}

// rowPrefixes returns the first byte of each kind of row in the store. A bucket follows it.
func (st *state) rowPrefixes() (prefixes [][]byte) {
	for _, kind := range slices.Sorted(maps.Keys(st.kinds)) {
		prefixes = append(prefixes, []byte{kind})
	}
	return prefixes
}

// inside returns the keys with a prefix whose bucket is in a range; hi is exclusive.
func inside(prefix []byte, slots SlotRange) keySpan {
	bucket := func(slot uint16) []byte { return append(slices.Clip(prefix), byte(slot>>8)) }
	return keySpan{bucket(slots.Lo), disk.Successor(bucket(slots.Hi))}
}

// outside returns the other keys with the prefix.
func outside(prefix []byte, slots SlotRange) (spans []keySpan) {
	own := inside(prefix, slots)
	if slots.Lo > 0 {
		spans = append(spans, keySpan{prefix, own.lo})
	}
	if slots.Hi < graph.Slots-1 {
		spans = append(spans, keySpan{own.hi, disk.Successor(prefix)})
	}
	return spans
}

// LiveBytes estimates the size of the shard's own rows in tables. Unlike Metrics.DiskBytes, it
// leaves out obsolete files and the rows that a split gave to the other half.
func (s *Shard) LiveBytes() (size uint64, err error) {
	cur, err := s.current("LiveBytes")
	if err != nil {
		return 0, err
	}
	stats := s.Stats()
	for kind := range stats.Rows {
		span := inside([]byte{kind}, stats.Descriptor.Slots)
		n, spanErr := cur.db.EstimateDiskUsage(span.lo, span.hi)
		size, err = size+n, errors.Join(err, spanErr)
	}
	return size, errors.Join(err, cur.release())
}

// trimFrom is how many bytes of foreign rows are worth a compaction.
const trimFrom = 256 << 10

// Trim compacts away the rows that a split gave to the other half. It may take long, and does
// nothing when it has been done.
func (s *Shard) Trim(ctx context.Context) (err error) {
	cur, err := s.current("Trim")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cur.release()) }()
	stats := s.Stats()
	for _, kind := range slices.Sorted(maps.Keys(stats.Rows)) {
		for _, span := range outside([]byte{kind}, stats.Descriptor.Slots) {
			size, err := cur.db.EstimateDiskUsage(span.lo, span.hi)
			if err == nil && size >= trimFrom {
				err = cur.db.Compact(ctx, span.lo, span.hi, false)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}
