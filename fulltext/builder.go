package fulltext

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/fulltext/token"
)

// maxFieldBytes is how much of one field is indexed.
const maxFieldBytes = 256 << 10

// Document is the searchable text of one symbol. Any field may be empty.
type Document struct{ Name, Container, Path, Signature, Doc, Body string }

// Params are the ranking parameters. Only segments with equal parameters have comparable scores.
type Params struct {
	Name, Container, Path, Signature, Doc, Body uint8 // how often a word in that field counts

	K1 uint8 // the count at which a term earns half its weight, in a document of average length
	B  uint8 // length normalization in percent
}

// DefaultParams returns the parameters found by make eval-search TUNE=1.
func DefaultParams() Params {
	return Params{Name: 8, Container: 2, Path: 1, Signature: 2, Doc: 2, Body: 1, K1: 3, B: 90}
}

// Builder collects documents for a Segment. The zero value is ready to use. It retains none of the
// strings it is given and is not safe for concurrent use.
type Builder struct {
	// Params replaces DefaultParams if it is set before the first Add.
	Params Params

	index   map[uint64]uint32 // hash of a term -> position in lists
	lists   []postingList
	touched []uint32 // lists of the current document
	lengths []uint32
	scanner token.Scanner
	cache   *token.Cache
	terms   []uint32 // of the current field
}

type postingList struct {
	data    []byte
	lastRow uint32
	count   uint32 // in the current document
}

// Add appends a document. Rows are numbered from zero in the order of the calls.
func (b *Builder) Add(d Document) {
	if b.index == nil {
		b.index, b.cache = map[uint64]uint32{}, new(token.Cache)
	}
	if b.Params == (Params{}) {
		b.Params = DefaultParams()
	}
	p := b.Params
	length := b.addField(d.Name, p.Name) + b.addField(d.Container, p.Container) +
		b.addField(d.Path, p.Path) + b.addField(d.Signature, p.Signature) +
		b.addField(d.Doc, p.Doc) + b.addField(d.Body, p.Body)
	if _, name := cutLast(d.Name); name != "" {
		var buf [maxExactBytes]byte
		b.count(b.listOf(appendExact(buf[:0], "", name)), 1)
		if _, container := cutLast(d.Container); container != "" {
			b.count(b.listOf(appendExact(buf[:0], container, name)), 1)
		}
	}
	row := uint32(len(b.lengths))
	b.lengths = append(b.lengths, length)
	for _, i := range b.touched {
		l := &b.lists[i]
		l.data = binary.AppendUvarint(l.data, uint64(row-l.lastRow))
		l.data = append(l.data, byte(min(l.count, math.MaxUint8)))
		l.lastRow, l.count = row, 0
	}
	b.touched = b.touched[:0]
}

func (b *Builder) addField(text string, weight uint8) (length uint32) {
	if weight == 0 {
		return 0
	}
	b.terms = b.cache.Append(b.terms[:0], text[:min(len(text), maxFieldBytes)], b.appendTerms)
	for _, term := range b.terms {
		b.count(term>>1, weight)
		length += term & 1
	}
	return length * uint32(weight)
}

// appendTerms appends each term's list number, followed by a bit that is set for a word. Compound
// identifiers do not add to a document's length.
func (b *Builder) appendTerms(terms []uint32, text string) []uint32 {
	s := &b.scanner
	for s.Reset(text); s.Next(); {
		for i := range s.Words() {
			terms = append(terms, b.listOf(s.Stem(i))<<1|1)
		}
		if s.Words() > 1 {
			terms = append(terms, b.listOf(token.Stem(s.Identifier()))<<1)
		}
	}
	return terms
}

func (b *Builder) listOf(term []byte) uint32 {
	hash := xxhash.Sum64(term)
	i, ok := b.index[hash]
	if !ok {
		i = uint32(len(b.lists))
		b.index[hash] = i
		b.lists = append(b.lists, postingList{})
	}
	return i
}

func (b *Builder) count(i uint32, weight uint8) {
	if b.lists[i].count == 0 {
		b.touched = append(b.touched, i)
	}
	b.lists[i].count += uint32(weight)
}

// Build returns the segment of the documents added so far and empties the builder.
func (b *Builder) Build() *Segment {
	size := 0
	for i := range b.lists {
		size += len(b.lists[i].data)
	}
	s := &Segment{
		params:   b.Params,
		hashes:   slices.AppendSeq(make([]uint64, 0, len(b.lists)), maps.Keys(b.index)),
		offsets:  make([]int, 1, len(b.lists)+1),
		postings: make([]byte, 0, size),
		lengths:  slices.Clone(b.lengths),
	}
	slices.Sort(s.hashes)
	for _, hash := range s.hashes {
		s.postings = append(s.postings, b.lists[b.index[hash]].data...)
		s.offsets = append(s.offsets, len(s.postings))
	}
	s.blockLengths = make([]int64, (len(s.lengths)+63)/64)
	for row, n := range s.lengths {
		s.blockLengths[row/64] += int64(n)
	}
	*b = Builder{Params: b.Params}
	return s
}
