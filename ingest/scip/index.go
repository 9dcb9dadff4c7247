package scip

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"

	"github.com/scip-code/scip/bindings/go/scip"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph/graph"
)

// Index is an open index.
type Index struct {
	Tool      string     // the program that wrote it, with its version
	Root      string     // the directory that it was made for, "" if it does not say
	Documents []Document // in the order of the file
	data      io.ReaderAt
}

// Document is the place of a document in an index.
type Document struct {
	Path     string // relative to the index's root; "" if it has none that can be read
	index    *Index
	at, size int64
}

// Limits of what is taken from an index (P7).
const (
	maxDocuments = 1 << 21  // of an index
	maxDocument  = 64 << 20 // bytes
	maxMessage   = 1 << 20  // bytes of an occurrence, a symbol, or the metadata
	maxPath      = 4 << 10
)

// Numbers of the fields of scip.Index and scip.Document.
const (
	fieldMetadata = 1
	fieldDocument = 2

	fieldPath        = 1
	fieldOccurrences = 2
	fieldSymbols     = 3
	fieldLanguage    = 4
	fieldText        = 5
	fieldEncoding    = 6
)

// Open reads where the documents of an index lie. Close the index after use.
func Open(name string) (*Index, error) {
	const op = "scip.Open"
	f, err := os.Open(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil, graph.Errorf(op, graph.KindNotFound, "index %s does not exist", name)
	}
	if err != nil {
		return nil, graph.Errorf(op, graph.KindForbidden, "index %s cannot be read: %w", name, err)
	}
	var ix *Index
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = errors.New("it is not a regular file")
	}
	if err == nil {
		ix, err = Read(f, info.Size())
	}
	if err != nil {
		f.Close()
		return nil, graph.Errorf(op, graph.KindInvalid, "%s is not a valid SCIP index: %w", name, err).
			WithRemedy("regenerate it with the language's indexer")
	}
	return ix, nil
}

// Read reads where the documents of an index lie in size bytes of data.
func Read(data io.ReaderAt, size int64) (*Index, error) {
	ix := &Index{data: data}
	return ix, ix.scan(size)
}

// Close closes the file of the index; its documents cannot be read any more.
func (ix *Index) Close() error {
	if c, ok := ix.data.(io.Closer); ok {
		return c.Close()
	}
	return nil
}

func (ix *Index) scan(size int64) error {
	r := &frames{r: bufio.NewReaderSize(io.NewSectionReader(ix.data, 0, size), 1<<16)}
	described := false
	for r.at < size {
		f, err := r.next(size)
		if err != nil {
			return err
		}
		switch {
		case f.number == fieldMetadata && f.message:
			if err := ix.metadata(r, f); err != nil {
				return err
			}
			described = true
		case f.number == fieldDocument && f.message:
			if err := ix.document(r, f); err != nil {
				return err
			}
		}
		if err := r.leave(f); err != nil {
			return err
		}
	}
	if !described {
		return errors.New("it has no tool metadata")
	}
	return nil
}

func (ix *Index) metadata(r *frames, f frame) error {
	data, err := r.take(f, maxMessage)
	if err != nil {
		return err
	}
	var m scip.Metadata
	if err := proto.Unmarshal(data, &m); err != nil {
		return fmt.Errorf("metadata: %w", err)
	}
	ix.Tool = m.GetToolInfo().GetName()
	if v := m.GetToolInfo().GetVersion(); v != "" {
		ix.Tool += " " + v
	}
	if u, err := url.Parse(m.GetProjectRoot()); err == nil {
		ix.Root = u.Path
	}
	return nil
}

// document notes a document. What cannot be made sense of in it is the document's own matter.
func (ix *Index) document(r *frames, f frame) error {
	if len(ix.Documents) == maxDocuments {
		return fmt.Errorf("it has more than %d documents", maxDocuments)
	}
	d := Document{index: ix, at: f.at, size: f.size}
	for r.at < f.at+f.size {
		x, err := r.next(f.at + f.size)
		if err != nil {
			break
		}
		if x.number == fieldPath && x.message {
			if p, err := r.take(x, maxPath); err == nil {
				d.Path = string(p)
			}
			break
		}
		if err := r.leave(x); err != nil {
			return err
		}
	}
	ix.Documents = append(ix.Documents, d)
	return nil
}

// frames reads the fields of a message from a file without holding what is in them.
type frames struct {
	r       *bufio.Reader
	at, end int64 // nothing is read from end on
}

// frame is one field: its contents begin at a place of the file.
type frame struct {
	number   protowire.Number
	message  bool // or text, or bytes
	at, size int64
}

var errCut = errors.New("it ends in the middle of a field")

// ReadByte is there for binary.ReadUvarint.
func (r *frames) ReadByte() (byte, error) {
	if r.at >= r.end {
		return 0, errCut
	}
	b, err := r.r.ReadByte()
	if err == nil {
		r.at++
	}
	return b, err
}

// next reads up to the contents of the next field, which must end where its parent does.
func (r *frames) next(end int64) (frame, error) {
	r.end = end
	tag, err := binary.ReadUvarint(r)
	if err != nil {
		return frame{}, err
	}
	number, typ := protowire.DecodeTag(tag)
	f := frame{number: number, message: typ == protowire.BytesType}
	switch typ {
	case protowire.VarintType:
		_, err = binary.ReadUvarint(r)
	case protowire.Fixed32Type:
		f.size = 4
	case protowire.Fixed64Type:
		f.size = 8
	case protowire.BytesType:
		var n uint64
		if n, err = binary.ReadUvarint(r); err == nil && n > uint64(end-r.at) {
			err = errCut
		}
		f.size = int64(n)
	default:
		err = fmt.Errorf("invalid field at byte %d", r.at)
	}
	if err == nil && (number < 1 || f.size > end-r.at) {
		err = errCut
	}
	f.at = r.at
	return f, err
}

// take returns the contents of a field that has just begun.
func (r *frames) take(f frame, most int64) ([]byte, error) {
	if f.size > most {
		return nil, fmt.Errorf("a field of %d bytes is too large", f.size)
	}
	b := make([]byte, f.size)
	n, err := io.ReadFull(r.r, b)
	r.at += int64(n)
	return b, err
}

// leave goes to the end of a field, wherever in it the reader is.
func (r *frames) leave(f frame) error {
	n, err := r.r.Discard(int(f.at + f.size - r.at))
	r.at += int64(n)
	return err
}
