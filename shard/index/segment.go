package index

import (
	"context"
	"encoding/binary"
	"unsafe"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/vector"
)

// segment indexes some documents. It has one row per symbol and is immutable.
type segment struct {
	files   []*file
	symbols []shardsearch.Symbol
	keys    []uint64 // break ties
	text    *fulltext.Segment
	vectors *vector.Segment // rows without a vector are zero
	bytes   int64
	large   graph.Timestamp // the import whose documents these are (IX3); zero for a mixed segment
}

// file is one document of a segment.
type file struct {
	shardsearch.File
	version    shard.DocumentVersion
	lang       string
	from, to   int // rows
	hasVectors bool
	damaged    bool
}

// buildSegment reads documents and indexes them. It gives up when they exceed the budget.
func (l *loader) buildSegment(ctx context.Context, docs []shard.StoredDocument) (*segment, error) {
	s := &segment{}
	var text fulltext.Builder
	var codes []int8
	for _, stored := range docs {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		d, ok, err := readDocument(l.view, stored.DocumentVersion)
		if err != nil {
			return nil, err
		}
		f := s.addFile(stored.DocumentVersion, d, &text)
		f.damaged = !ok
		if l.used+s.bytes+int64(f.to*l.model.Dim) > l.budget {
			return nil, l.overBudget()
		}
		var own []int8
		if own, f.hasVectors = d.Codes(l.model.ID, l.model.Dim); !f.hasVectors {
			own = make([]int8, len(d.Symbols)*l.model.Dim)
		}
		codes = append(codes, own...)
	}
	var err error
	if s.vectors, err = vector.NewSegment(l.model.Dim, s.keys, codes); err != nil {
		return nil, err
	}
	s.text = text.Build()
	s.bytes += s.text.Bytes() + s.vectors.Bytes()
	return s, nil
}

func (s *segment) addFile(v shard.DocumentVersion, d *document.Document,
	text *fulltext.Builder) *file {
	f := &file{File: shardsearch.File{Ref: v.Ref, Repo: d.Repo, Path: d.Path}, version: v,
		lang: d.Lang, from: len(s.symbols), to: len(s.symbols) + len(d.Symbols)}
	s.files = append(s.files, f)
	s.bytes += int64(unsafe.Sizeof(*f)) + int64(len(d.Path))
	for i := range d.Symbols {
		sym := &d.Symbols[i]
		s.symbols = append(s.symbols, shardsearch.Symbol{ID: sym.ID, Kind: sym.Kind, Flags: sym.Flags,
			Line: sym.Line, EndLine: sym.EndLine, Name: sym.Name, Container: sym.Container,
			File: &f.File})
		s.keys = append(s.keys, binary.BigEndian.Uint64(sym.ID[8:])^uint64(v.Owner))
		s.bytes += int64(unsafe.Sizeof(s.symbols[0])) + 8 + int64(len(sym.Name)+len(sym.Container))
		text.Add(fulltext.Document{Name: sym.Name, Container: sym.Container, Path: d.Path,
			Signature: sym.Signature, Doc: sym.Doc, Body: d.Body(sym)})
	}
	return f
}

// readDocument returns an empty document and false for one that cannot be decoded: clients write
// these rows, and one bad client must not break every search.
func readDocument(view *shard.View, v shard.DocumentVersion) (*document.Document, bool, error) {
	d := &document.Document{}
	for _, section := range document.Sections() {
		data, next, err := view.ReadSection(v, section, 0, document.MaxSection)
		if err != nil {
			return nil, false, err
		}
		if next != 0 || d.Decode(section, data) != nil {
			return &document.Document{}, false, nil
		}
	}
	for _, v := range d.Vectors {
		if _, ok := d.Codes(v.Model, v.Dim); !ok {
			return &document.Document{}, false, nil
		}
	}
	return d, true, nil
}
