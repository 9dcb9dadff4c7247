package api

import (
	"testing"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// Every text of a short query is checked, also those of fields that are added later.
func TestShortRequest(t *testing.T) {
	for text, valid := range map[string]bool{"ä": true, "\xff": false} {
		v := &queryv1.Value{Kind: &queryv1.Value_StringValue{StringValue: text}}
		list := &queryv1.Value{Kind: &queryv1.Value_ListValue{
			ListValue: &queryv1.ListValue{Values: []*queryv1.Value{v}}}}
		all := withText(&queryv1.ExecuteRequest{}, text)
		for _, o := range withText(&queryv1.ReadOptions{}, text) {
			all = append(all, &queryv1.ExecuteRequest{Options: o})
		}
		for _, p := range []map[string]*queryv1.Value{{"p": v}, {"p": list},
			{text: {Kind: &queryv1.Value_IntValue{}}}} {
			all = append(all, &queryv1.ExecuteRequest{Parameters: p})
		}
		for _, e := range all {
			sent := &queryv1.ConverseRequest{Request: &queryv1.ConverseRequest_Execute{Execute: e}}
			b, _ := sent.MarshalVT()
			got := &queryv1.ConverseRequest{}
			err := newCodec().Unmarshal(mem.BufferSlice{mem.SliceBuffer(b)}, got)
			if (err == nil) != valid || valid && !proto.Equal(got, sent) {
				t.Errorf("%q is read as %v, %v", b, got, err)
			}
		}
	}
}

// withText returns a copy of m for each of its fields that takes a text.
func withText[M proto.Message](m M, text string) (out []M) {
	fields := m.ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		if f := fields.Get(i); f.Kind() == protoreflect.StringKind {
			c := proto.CloneOf(m)
			c.ProtoReflect().Set(f, protoreflect.ValueOfString(text))
			out = append(out, c)
		}
	}
	return out
}
