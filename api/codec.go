package api

import (
	"slices"
	"unicode/utf8"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
)

// generated is what messages have whose code was generated without reflection (buf.gen.vt.yaml).
type generated interface {
	SizeVT() int
	MarshalToSizedBufferVT(b []byte) (int, error)
	UnmarshalVTUnsafe(b []byte) error // texts and bytes are parts of b
}

// hot returns a message that the codec treats by its generated code: those of which every
// transaction needs some. It does not look whether texts are valid, which is for who takes them.
func hot(m any) generated {
	switch m := m.(type) {
	case *writev1.MutateManyRequest:
		return m
	case *writev1.MutateManyResponse:
		return m
	case *queryv1.ExecuteResponse:
		return m
	case *queryv1.ExportResponse:
		return m
	case *queryv1.ConverseResponse:
		return m
	case *queryv1.SearchSymbolsResponse:
		return m
	case *peerv1.LaneRequest:
		return m
	case *peerv1.LaneResponse:
		return m
	}
	return nil
}

// codec is gRPC's own, but faster for hot messages. The bytes are the same.
type codec struct {
	encoding.CodecV2
	pool *buffers
}

// Marshal implements encoding.CodecV2.
func (c codec) Marshal(v any) (mem.BufferSlice, error) {
	m := hot(v)
	if r, ok := v.(*queryv1.ConverseRequest); ok { // not hot: see readShort
		m = r
	}
	if m == nil {
		return c.CodecV2.Marshal(v)
	}
	b := c.pool.Get(m.SizeVT())
	if _, err := m.MarshalToSizedBufferVT(*b); err != nil {
		c.pool.Put(b)
		return nil, err
	}
	return mem.BufferSlice{mem.NewBuffer(b, c.pool)}, nil
}

// sharedAnswer is the size up to which the texts of an answer are parts of one piece of memory.
const sharedAnswer = 64 << 10

// Unmarshal implements encoding.CodecV2.
func (c codec) Unmarshal(data mem.BufferSlice, v any) error {
	switch v := v.(type) {
	case *queryv1.ConverseRequest:
		if readShort(data, v) {
			return nil
		}
	case *writev1.MutateManyRequest:
		if data.Len() > maxUncheckedBytes {
			return c.CodecV2.Unmarshal(data, v)
		}
	case *writev1.MutateManyResponse: // who keeps a key would keep it all
		return c.CodecV2.Unmarshal(data, v)
	case *queryv1.ExecuteResponse, *queryv1.ConverseResponse, *queryv1.SearchSymbolsResponse:
		if data.Len() > sharedAnswer {
			return c.CodecV2.Unmarshal(data, v)
		}
	}
	if m := hot(v); m != nil {
		return m.UnmarshalVTUnsafe(data.Materialize())
	}
	return c.CodecV2.Unmarshal(data, v)
}

// readShort reads the usual query without reflection. False: only that can tell whether the request
// is nested too deeply or has a text that is not UTF-8.
func readShort(data mem.BufferSlice, r *queryv1.ConverseRequest) bool {
	const short, executeTag = 2 << 10, 1<<3 | 2
	if data.Len() == 0 || data.Len() > short {
		return false
	}
	b := data.Materialize()
	if b[0] != executeTag || r.UnmarshalVTUnsafe(b) != nil || r.GetExecute() == nil {
		return false
	}
	e, o := r.GetExecute(), r.GetExecute().GetOptions()
	for name, v := range e.GetParameters() {
		switch v.GetKind().(type) {
		case *queryv1.Value_StringValue, *queryv1.Value_IntValue:
			if validTexts(name, v.GetStringValue()) {
				continue
			}
		}
		return false
	}
	return validTexts(e.GetQuery(), o.GetTag(), o.GetAsOfCommit(), o.GetAsOfRepo(), o.GetPageToken())
}

func validTexts(list ...string) bool {
	return !slices.ContainsFunc(list, func(s string) bool { return !utf8.ValidString(s) })
}

func newCodec() encoding.CodecV2 { return codec{encoding.GetCodecV2(proto.Name), &buffers{}} }

// ServerCodec makes a server marshal hot messages fast.
func ServerCodec() grpc.ServerOption { return grpc.ForceServerCodecV2(newCodec()) }

// ClientCodec makes the calls of a connection marshal hot messages fast.
func ClientCodec() grpc.DialOption {
	return grpc.WithDefaultCallOptions(grpc.ForceCodecV2(newCodec()))
}
