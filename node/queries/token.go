package queries

import (
	"encoding/base64"
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"
	"google.golang.org/protobuf/proto"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// token is where an answer goes on: behind so many rows of what a request gives at a timestamp. It
// is a page token or a resume token; both are opaque to clients.
//
//	0        1         9        17         25          33
//	version  request   at       behind     sum
type token struct {
	request uint64 // checksum of the request that it was given for (QS4)
	at      graph.Timestamp
	behind  uint64 // rows
	sum     uint64 // of these rows; resume tokens only
}

const (
	tokenVersion = 2
	tokenBytes   = 33
)

func (t token) encode() []byte {
	b := append(make([]byte, 0, tokenBytes), tokenVersion)
	for _, n := range []uint64{t.request, uint64(t.at), t.behind, t.sum} {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	return b
}

// parseToken reads a token, and refuses one of another request.
func parseToken(op string, b []byte, request uint64) (token, error) {
	if len(b) != tokenBytes || b[0] != tokenVersion {
		return token{}, graph.Errorf(op, graph.KindInvalid,
			"malformed or unsupported continuation token").
			WithReason(graph.ReasonToken).WithRemedy("restart the query without the token")
	}
	n := func(i int) uint64 { return binary.LittleEndian.Uint64(b[1+8*i:]) }
	t := token{n(0), graph.Timestamp(n(1)), n(2), n(3)}
	if t.request != request {
		return token{}, graph.Errorf(op, graph.KindInvalid, "the token belongs to another request").
			WithReason(graph.ReasonToken).WithRemedy("send it with the original request")
	}
	return t, nil
}

// checksum tells requests apart by what they ask for: neither by tokens nor by how much of the
// answer is wanted at a time, nor by what only this run of them is called.
func checksum(req request) uint64 {
	bare := proto.Clone(req)
	if e, ok := bare.(*queryv1.ExecuteRequest); ok {
		e.ResumeToken, e.RequestId = nil, nil
	}
	if o := bare.(request).GetOptions(); o != nil {
		o.Mode, o.Token, o.MaxMemory, o.Tag, o.Priority = 0, 0, 0, "", 0
		o.PageSize, o.PageToken, o.InvolvedRevisionsOnly = 0, "", false
	}
	b, err := proto.MarshalOptions{Deterministic: true}.Marshal(bare)
	if err != nil { // then it came over no wire
		return 0
	}
	return xxhash.Sum64(b)
}

// at returns the options of a request that goes on in the snapshot of a token.
func (t token) options(o *queryv1.ReadOptions) *queryv1.ReadOptions {
	at, ok := proto.Clone(o).(*queryv1.ReadOptions)
	if !ok || o == nil {
		at = &queryv1.ReadOptions{}
	}
	at.Mode, at.Token, at.AsOfCommit, at.AsOfRepo = 0, 0, "", ""
	at.AsOf = uint64(t.at)
	return at
}

// page is the part of an answer that a request wants (QS3).
type page struct {
	token
	size int // 0: all
}

// pageOf reads what page is asked for, and the options to read it with.
func pageOf(req request) (page, *queryv1.ReadOptions, error) {
	o := req.GetOptions()
	if o.GetPageSize() == 0 && o.GetPageToken() == "" {
		return page{}, o, nil
	}
	p := page{token: token{request: checksum(req)}, size: int(o.GetPageSize())}
	if p.size == 0 {
		p.size = defaultPage
	}
	if o.GetPageToken() == "" {
		return p, o, nil
	}
	const op = "query.Page"
	b, err := base64.RawURLEncoding.DecodeString(o.GetPageToken())
	if err != nil {
		b = nil // no token either
	}
	if p.token, err = parseToken(op, b, p.request); err != nil {
		return p, nil, err
	}
	return p, p.options(o), nil
}

// defaultPage is the size of a page after the first if the request names none.
const defaultPage = 100

// cut returns the page of a whole answer, and says in the trailer where the next one begins.
func cut[T any](p page, all []T, t *queryv1.Trailer) []T {
	if p.size == 0 {
		return all
	}
	from := min(int(p.behind), len(all))
	to := min(from+p.size, len(all))
	if to < len(all) {
		next := token{request: p.request, at: graph.Timestamp(t.GetTimestamp()), behind: uint64(to)}
		t.NextPageToken = base64.RawURLEncoding.EncodeToString(next.encode())
	}
	return all[from:to]
}

// rowSum is a checksum of rows, one after the other.
type rowSum struct {
	columns []*xxhash.Digest
	buf     []byte
}

// add takes the rows of a batch in. Neither where batches end counts, nor in which of its lists
// a column has a value. Vertices and edges count by their ids: the snapshot says the rest.
func (s *rowSum) add(batch *queryv1.Rows) {
	for j, c := range batch.GetColumns() {
		if j == len(s.columns) {
			s.columns = append(s.columns, xxhash.New())
		}
		s.buf = s.buf[:0]
		for _, text := range c.GetStrings() {
			s.buf = appendText(append(s.buf, 's'), text)
		}
		for _, n := range c.GetInts() {
			s.buf = binary.AppendVarint(append(s.buf, 'i'), n)
		}
		for _, v := range c.GetValues() {
			s.buf = appendValue(s.buf, v)
		}
		_, _ = s.columns[j].Write(s.buf) // never fails
	}
}

func (s *rowSum) sum() uint64 {
	var all []byte
	for _, c := range s.columns {
		all = c.Sum(all)
	}
	return xxhash.Sum64(all)
}

func appendText(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func appendList(b []byte, vs []*queryv1.Value) []byte {
	b = binary.AppendUvarint(b, uint64(len(vs)))
	for _, v := range vs {
		b = appendValue(b, v)
	}
	return b
}

func appendValue(b []byte, v *queryv1.Value) []byte {
	switch k := v.GetKind().(type) {
	case *queryv1.Value_StringValue:
		return appendText(append(b, 's'), k.StringValue)
	case *queryv1.Value_IntValue:
		return binary.AppendVarint(append(b, 'i'), k.IntValue)
	case *queryv1.Value_SymbolValue:
		return appendText(append(b, 'v'), k.SymbolValue.GetId())
	case *queryv1.Value_EdgeValue:
		return appendEdge(append(b, 'e'), k.EdgeValue)
	case *queryv1.Value_ListValue:
		return appendList(append(b, 'l'), k.ListValue.GetValues())
	case *queryv1.Value_MapValue:
		names := make([]string, 0, len(k.MapValue.GetEntries()))
		for name := range k.MapValue.GetEntries() {
			names = append(names, name)
		}
		slices.Sort(names)
		b = binary.AppendUvarint(append(b, 'm'), uint64(len(names)))
		for _, name := range names {
			b = appendValue(appendText(b, name), k.MapValue.GetEntries()[name])
		}
		return b
	case *queryv1.Value_PathValue:
		b = append(b, 'p')
		for _, s := range k.PathValue.GetSymbols() {
			b = appendText(b, s.GetId())
		}
		for _, e := range k.PathValue.GetEdges() {
			b = appendEdge(b, e)
		}
		return b
	}
	out, err := proto.MarshalOptions{Deterministic: true}.MarshalAppend(append(b, 'o'), v)
	if err != nil { // a text that is none; it is not sent either
		return b
	}
	return out
}

func appendEdge(b []byte, e *queryv1.Edge) []byte {
	for _, s := range []string{e.GetType(), e.GetSourceId(), e.GetTargetId(), string(e.GetId())} {
		b = appendText(b, s)
	}
	return b
}
