package document

import (
	"encoding/binary"
	"slices"
	"unsafe"

	"github.com/minio/minlz"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/wire"
)

const (
	format   = 1
	partSize = 60 << 10
	// MaxSection is the largest section, in bytes.
	MaxSection = 256 << 20

	minSymbolSize = 16 + 8 // id, and a byte for each other field
)

// Sections lists the row kinds of a document.
func Sections() []byte { return []byte{graph.RowSymbols, graph.RowSource, graph.RowVectors} }

// IsRow reports whether a row kind belongs to documents.
func IsRow(kind byte) bool {
	return kind == graph.RowSymbols || kind == graph.RowSource || kind == graph.RowVectors
}

// Ref locates a document.
type Ref struct {
	Slot  graph.Slot
	Owner graph.OwnerID
}

// RefOf returns the document that a well-formed Y, S, V or F row key belongs to.
func RefOf(key []byte) Ref {
	return Ref{graph.Slot(binary.BigEndian.Uint16(key[1:])),
		graph.OwnerID(binary.BigEndian.Uint64(key[3:]))}
}

// Prefix returns the key prefix of a section's rows.
func (r Ref) Prefix(section byte) []byte {
	key := binary.BigEndian.AppendUint16([]byte{section}, uint16(r.Slot))
	return binary.BigEndian.AppendUint64(key, uint64(r.Owner))
}

// Key returns the key of one part of a section.
func (r Ref) Key(section byte, part int) []byte {
	return binary.BigEndian.AppendUint16(r.Prefix(section), uint16(part))
}

// Rows encodes the document.
func (d *Document) Rows(ref Ref) ([]graph.Row, error) {
	var source []byte
	if d.Source != "" {
		var err error
		source, err = minlz.AppendEncoded([]byte{format}, []byte(d.Source), minlz.LevelBalanced)
		if err != nil {
			return nil, graph.Errorf("", graph.KindLimit, "%s: compressing the source: %w", d.Path, err)
		}
	}
	var rows []graph.Row
	for i, data := range [][]byte{d.encodeSymbols(), source, d.encodeVectors()} {
		if len(data) > MaxSection {
			return nil, graph.Errorf("", graph.KindLimit, "%s: the search data of %d symbols exceeds %s",
				d.Path, len(d.Symbols), graph.Size(MaxSection)).
				WithRemedy("list the file in .codegraphignore")
		}
		first := len(rows)
		for part := range slices.Chunk(data, partSize) {
			rows = append(rows, graph.Row{Key: ref.Key(Sections()[i], len(rows)-first), Value: part})
		}
	}
	return rows, nil
}

func (d *Document) encodeSymbols() []byte {
	e := wire.Encoder{B: []byte{format}}
	e.Uint(uint64(len(d.Symbols)))
	e.Uint(uint64(d.Repo))
	e.String(d.Path)
	e.String(d.Lang)
	for i := range d.Symbols {
		s := &d.Symbols[i]
		e.Raw(s.ID[:])
		e.Byte(byte(s.Kind))
		e.Uint(uint64(s.Flags))
		e.Uint(uint64(s.Line))
		e.Uint(uint64(s.EndLine))
		for _, text := range [...]string{s.Name, s.Container, s.Signature, s.Doc} {
			e.String(text)
		}
	}
	return e.B
}

func (d *Document) encodeVectors() []byte {
	if len(d.Vectors) == 0 {
		return nil
	}
	e := wire.Encoder{B: []byte{format}}
	for _, v := range d.Vectors {
		e.String(v.Model)
		e.Uint(uint64(v.Dim))
		e.Bytes(ConvertCodes[byte](v.Codes))
	}
	return e.B
}

// ConvertCodes copies vector codes between their signed form and bytes.
func ConvertCodes[To, From int8 | byte](codes []From) []To {
	out := make([]To, len(codes))
	for i, c := range codes {
		out[i] = To(c)
	}
	return out
}

// SymbolCount returns the number of symbols that a document's first Y row announces.
func SymbolCount(value []byte) int {
	in := wire.Decoder{B: value}
	in.Byte()
	return int(min(in.Uint(), MaxSection/minSymbolSize))
}

// RepoOf returns the repository that a document's first Y row names; zero if it is malformed.
func RepoOf(value []byte) graph.RepoID {
	in := wire.Decoder{B: value}
	in.Byte()
	in.Uint()
	return graph.RepoID(in.Uint())
}

// Decode fills in one section from the concatenated values of its rows. Empty data is an absent
// section. The document keeps no reference to data.
func (d *Document) Decode(section byte, data []byte) error {
	const op = "document.Decode"
	if len(data) == 0 {
		return nil
	}
	if data[0] != format {
		return graph.Errorf(op, graph.KindUnsupported,
			"section %c has format %d, this program reads %d", section, data[0], format)
	}
	in := wire.Decoder{B: data[1:]}
	switch section {
	case graph.RowSymbols:
		d.decodeSymbols(&in)
	case graph.RowSource:
		d.decodeSource(&in)
	case graph.RowVectors:
		for len(in.B) > 0 {
			d.Vectors = append(d.Vectors, Vectors{in.String(), int(in.Uint32()),
				ConvertCodes[int8](in.Bytes())})
		}
	}
	if in.Bad || len(in.B) > 0 {
		return graph.Errorf(op, graph.KindCorrupt, "section %c of a search document is malformed",
			section)
	}
	return nil
}

func (d *Document) decodeSymbols(in *wire.Decoder) {
	d.Symbols = make([]Symbol, in.Count(minSymbolSize))
	d.Repo, d.Path, d.Lang = graph.RepoID(in.Uint()), in.String(), in.String()
	for i := range d.Symbols {
		s := &d.Symbols[i]
		copy(s.ID[:], in.Take(uint64(len(s.ID))))
		s.Kind, s.Flags = graph.VertexKind(in.Byte()), graph.Flags(in.Uint())
		s.Line, s.EndLine = in.Uint32(), in.Uint32()
		s.Name, s.Container, s.Signature, s.Doc = in.String(), in.String(), in.String(), in.String()
		if !s.Kind.Valid() {
			in.Fail()
		}
	}
}

func (d *Document) decodeSource(in *wire.Decoder) {
	packed := in.Take(uint64(len(in.B)))
	size, err := minlz.DecodedLen(packed)
	if err != nil || size > MaxSource {
		in.Fail()
		return
	}
	text, err := minlz.Decode(make([]byte, size), packed)
	if err != nil {
		in.Fail()
		return
	}
	d.Source, d.lines = unsafe.String(unsafe.SliceData(text), len(text)), nil // ours alone
}
