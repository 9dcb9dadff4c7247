package shard

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
)

const (
	// manyRows in a batch make the spans of an owner worth keeping.
	manyRows = 4096
	// mostSpans bounds what is kept of one owner, and so the comparisons for a batch.
	mostSpans = 256
)

// writtenRows remembers roughly which rows an import has written into a shard, so that Apply
// looks up only those that it may write a second time.
//
// Nearly all owners bring their rows in one batch, and it is enough to know that they have been
// there. One with more rows than a batch holds sends them in order; of such an owner the first and
// the last key of each kind of rows in each batch are kept.
//
// Invariants:
//
//	WR1  An owner that Add does not name has no row in the batch that was added before.
//	WR2  Nothing is stored, and what Apply writes does not depend on it: only how long it takes.
//
// Nil, as after a start, stands for anything.
type writtenRows map[graph.OwnerID][]keySpan

// keySpan holds the keys of one kind from lo to hi.
type keySpan struct{ lo, hi []byte }

// anything are the spans of an owner of which no more is known than that it has written.
var anything = []keySpan{{nil, []byte{0xff}}}

// ownerPart is what one owner has in a batch.
type ownerPart struct {
	rows  int
	spans []keySpan
}

// Add takes note of a batch of well-formed rows. It returns the owners that may have written some
// of them before.
func (w writtenRows) Add(rows []graph.Row) (again map[graph.OwnerID]bool) {
	again = map[graph.OwnerID]bool{}
	for owner, p := range ownerParts(rows) {
		had := w[owner]
		if w == nil || slices.ContainsFunc(had, p.meets) {
			again[owner] = true
		}
		switch {
		case w == nil:
		case had == nil && p.rows < manyRows, len(had) >= mostSpans:
			w[owner] = anything
		default:
			for _, s := range p.spans { // keys are parts of the batch, which must not stay
				had = append(slices.Clip(had), keySpan{bytes.Clone(s.lo), bytes.Clone(s.hi)})
			}
			w[owner] = had
		}
	}
	return again
}

func ownerParts(rows []graph.Row) map[graph.OwnerID]*ownerPart {
	parts := map[graph.OwnerID]*ownerPart{}
	for i := range rows {
		owner := keyOwner(rows[i].Key)
		p := parts[owner]
		if p == nil {
			p = &ownerPart{}
			parts[owner] = p
		}
		p.add(rows[i].Key)
	}
	return parts
}

func (p *ownerPart) add(key []byte) {
	p.rows++
	at := slices.IndexFunc(p.spans, func(s keySpan) bool { return s.lo[0] == key[0] })
	switch {
	case at < 0:
		p.spans = append(p.spans, keySpan{key, key})
	case bytes.Compare(key, p.spans[at].hi) > 0:
		p.spans[at].hi = key
	case bytes.Compare(key, p.spans[at].lo) < 0:
		p.spans[at].lo = key
	}
}

func (p *ownerPart) meets(other keySpan) bool {
	return slices.ContainsFunc(p.spans, func(s keySpan) bool {
		return bytes.Compare(s.lo, other.hi) <= 0 && bytes.Compare(other.lo, s.hi) <= 0
	})
}

// keyOwner returns the owner in a well-formed row key of the kinds that imports write.
func keyOwner(key []byte) graph.OwnerID {
	const ownerLen, partLen = 8, 2
	if kind := key[0]; kind == graph.RowOut || kind == graph.RowIn || kind == graph.RowOwner ||
		document.IsRow(kind) {
		key = key[:len(key)-partLen]
	}
	return graph.OwnerID(binary.BigEndian.Uint64(key[len(key)-ownerLen:]))
}
