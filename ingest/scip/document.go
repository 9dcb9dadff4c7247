package scip

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/scip-code/scip/bindings/go/scip"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph/graph"
)

// The reasons for which a document is left out.
var (
	ErrMissing   = errors.New("its file is not in the tree")
	ErrChanged   = errors.New("its file is not the one that was indexed")
	ErrMalformed = errors.New("it cannot be decoded")
	ErrTooLarge  = errors.New("it is too large")
)

// content is what a document says, with its places as offsets.
type content struct {
	language    string
	occurrences []occurrence // by place
	symbols     map[string]*about
	locals      map[string]*scope // what our parse defines and the index calls local
	odd         int               // occurrences and symbols that make no sense
}

// occurrence is a place where a symbol is defined or referred to.
type occurrence struct {
	symbol     string
	definition bool
	imported   bool // by this place, as far as the indexer says so
	start, end uint32
	from, to   uint32 // the whole definition; the same place if that is not said
}

// about is what a document says of a symbol that it defines.
type about struct {
	kind           scip.SymbolInformation_Kind
	name           string
	signature, doc string
	implements     []string
}

// read decodes the document and lays it over the text of its file.
func (d *Document) read(t *text) (*content, error) {
	if d.size > maxDocument {
		return nil, ErrTooLarge
	}
	data := make([]byte, d.size)
	if _, err := d.index.data.ReadAt(data, d.at); err != nil {
		return nil, ErrMalformed
	}
	var c *content
	var err error
	for _, enc := range encodingsOf(d.index.Tool) {
		if c, err = decode(data, t, enc); !errors.Is(err, ErrChanged) {
			break
		}
	}
	return c, err
}

// decode reads a document. Columns count in the fallback encoding unless it names one.
func decode(data []byte, t *text, fallback scip.PositionEncoding) (*content, error) {
	c := &content{symbols: map[string]*about{}, locals: map[string]*scope{}}
	enc, err := c.head(data, t)
	if err != nil {
		return nil, err
	}
	if enc == scip.PositionEncoding_UnspecifiedPositionEncoding {
		enc = fallback
	}
	if err := c.body(data, t, enc); err != nil {
		return nil, err
	}
	slices.SortStableFunc(c.occurrences, func(a, b occurrence) int {
		return cmp.Compare(a.start, b.start)
	})
	if c.misspelled(t) {
		return nil, ErrChanged
	}
	return c, nil
}

// eachField passes the fields of a message to visit: v is what is in a message or text, n a number.
func eachField(b []byte, visit func(f protowire.Number, v []byte, n uint64) error) error {
	for len(b) > 0 {
		f, typ, size := protowire.ConsumeTag(b)
		if size < 0 {
			return ErrMalformed
		}
		b = b[size:]
		var v []byte
		var n uint64
		switch typ {
		case protowire.BytesType:
			v, size = protowire.ConsumeBytes(b)
		case protowire.VarintType:
			n, size = protowire.ConsumeVarint(b)
		default:
			size = protowire.ConsumeFieldValue(f, typ, b)
		}
		if size < 0 {
			return ErrMalformed
		}
		b = b[size:]
		if err := visit(f, v, n); err != nil {
			return err
		}
	}
	return nil
}

// head reads what holds for all places: it may come after them.
func (c *content) head(data []byte, t *text) (enc scip.PositionEncoding, err error) {
	err = eachField(data, func(f protowire.Number, v []byte, n uint64) error {
		switch f {
		case fieldLanguage:
			c.language = strings.ToLower(strings.ToValidUTF8(string(v[:min(len(v), maxLanguage)]), ""))
		case fieldEncoding:
			enc = scip.PositionEncoding(n)
		case fieldText:
			if len(v) > 0 && string(v) != string(t.src) {
				return ErrChanged
			}
		}
		return nil
	})
	return enc, err
}

const maxLanguage = 40 // bytes of a language's name

func (c *content) body(data []byte, t *text, enc scip.PositionEncoding) error {
	names := map[string]string{} // a symbol occurs often: its text is kept once
	return eachField(data, func(f protowire.Number, v []byte, _ uint64) error {
		if f != fieldOccurrences && f != fieldSymbols {
			return nil
		}
		if len(v) > maxMessage {
			c.odd++
			return nil
		}
		if f == fieldSymbols {
			return c.symbol(v)
		}
		var occ scip.Occurrence
		if err := proto.Unmarshal(v, &occ); err != nil {
			return ErrMalformed
		}
		o, err := place(&occ, t, enc)
		if err != nil {
			return err
		}
		if o.symbol == "" || len(o.symbol) > graph.MaxKeyBytes {
			c.odd++
			return nil
		}
		if name, ok := names[o.symbol]; ok {
			o.symbol = name
		} else {
			names[o.symbol] = o.symbol
		}
		c.occurrences = append(c.occurrences, o)
		return nil
	})
}

// place returns an occurrence with its offsets; one without a place has no symbol. A place that the
// file does not have, or in the middle of a word, says that another file was indexed.
func place(occ *scip.Occurrence, t *text, enc scip.PositionEncoding) (o occurrence, err error) {
	span, ok := occ.SourceRange()
	if !ok {
		return o, nil
	}
	o.start, o.end, ok = t.span(span, enc)
	if !ok || o.start < o.end && (t.cut(o.start) || t.cut(o.end)) {
		return o, ErrChanged
	}
	o.symbol = occ.GetSymbol()
	o.definition = occ.GetSymbolRoles()&int32(scip.SymbolRole_Definition) != 0
	o.imported = occ.GetSymbolRoles()&int32(scip.SymbolRole_Import) != 0
	o.from, o.to = o.start, o.end
	if span, ok = occ.EnclosingSourceRange(); ok {
		if o.from, o.to, ok = t.span(span, enc); !ok {
			return o, ErrChanged
		}
	}
	return o, nil
}

// span returns the offsets of a range; false if the file has no such place.
func (t *text) span(r scip.Range, enc scip.PositionEncoding) (from, to uint32, ok bool) {
	from, ok1 := t.offset(r.Start, enc)
	to, ok2 := t.offset(r.End, enc)
	return from, to, ok1 && ok2 && from <= to
}

func (c *content) symbol(data []byte) error {
	var s scip.SymbolInformation
	if err := proto.Unmarshal(data, &s); err != nil {
		return ErrMalformed
	}
	a := &about{kind: s.GetKind(), name: s.GetDisplayName()}
	a.signature = oneLine(s.GetSignatureDocumentation().GetText())
	if docs := strings.Join(s.GetDocumentation(), "\n\n"); docs != "" {
		a.doc = strings.ToValidUTF8(docs[:min(len(docs), graph.MaxDoc)], "")
	}
	for _, r := range s.GetRelationships() {
		if r.GetIsImplementation() && len(r.GetSymbol()) <= graph.MaxKeyBytes {
			a.implements = append(a.implements, r.GetSymbol())
		}
	}
	c.symbols[s.GetSymbol()] = a
	return nil
}

// misspelled tells whether most definitions do not stand where their names do.
func (c *content) misspelled(t *text) bool {
	right, wrong := 0, 0
	for i := range c.occurrences {
		o := &c.occurrences[i]
		if !o.definition || isLocal(o.symbol) {
			continue
		}
		s := parse(o.symbol)
		word := t.word(o.start, o.end)
		if s == nil || word == "" || len(s.Descriptors) == 0 {
			continue
		}
		a := c.symbols[o.symbol]
		switch last := s.Descriptors[len(s.Descriptors)-1]; {
		case last.Suffix == scip.Descriptor_Namespace || strings.ContainsFunc(last.Name, notWord):
		case last.Name == word || a != nil && a.name == word:
			right++
		default:
			wrong++
		}
	}
	return wrong > right
}
