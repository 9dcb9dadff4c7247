package written

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

const (
	// manyRows in a batch make the spans of an owner worth keeping.
	manyRows = 4096
	// mostSpans bounds what is kept of one owner, and so the comparisons for a batch.
	mostSpans = 256
)

// Rows is what one import has written. Nil, as after a start, stands for anything.
type Rows map[graph.OwnerID][]span

// span holds the keys of one kind from lo to hi.
type span struct{ lo, hi []byte }

// anything are the spans of an owner of which no more is known than that it has written.
var anything = []span{{nil, []byte{0xff}}}

// part is what one owner has in a batch.
type part struct {
	rows  int
	spans []span
}

// Add takes note of a batch of well-formed rows. It returns the owners that may have written some
// of them before.
func (w Rows) Add(rows []graph.Row) (again map[graph.OwnerID]bool) {
	again = map[graph.OwnerID]bool{}
	for owner, p := range partsOf(rows) {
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
				had = append(slices.Clip(had), span{bytes.Clone(s.lo), bytes.Clone(s.hi)})
			}
			w[owner] = had
		}
	}
	return again
}

func partsOf(rows []graph.Row) map[graph.OwnerID]*part {
	parts := map[graph.OwnerID]*part{}
	for i := range rows {
		owner := Owner(rows[i].Key)
		p := parts[owner]
		if p == nil {
			p = &part{}
			parts[owner] = p
		}
		p.add(rows[i].Key)
	}
	return parts
}

func (p *part) add(key []byte) {
	p.rows++
	at := slices.IndexFunc(p.spans, func(s span) bool { return s.lo[0] == key[0] })
	switch {
	case at < 0:
		p.spans = append(p.spans, span{key, key})
	case bytes.Compare(key, p.spans[at].hi) > 0:
		p.spans[at].hi = key
	case bytes.Compare(key, p.spans[at].lo) < 0:
		p.spans[at].lo = key
	}
}

func (p *part) meets(other span) bool {
	return slices.ContainsFunc(p.spans, func(s span) bool {
		return bytes.Compare(s.lo, other.hi) <= 0 && bytes.Compare(other.lo, s.hi) <= 0
	})
}

// Owner returns the owner in a well-formed row key of the kinds that imports write.
func Owner(key []byte) graph.OwnerID {
	const ownerLen, partLen = 8, 2
	if kind := key[0]; kind == graph.RowOut || kind == graph.RowIn || kind == graph.RowOwner {
		key = key[:len(key)-partLen]
	}
	return graph.OwnerID(binary.BigEndian.Uint64(key[len(key)-ownerLen:]))
}
