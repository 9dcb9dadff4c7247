package render

import (
	"encoding/json"
	"fmt"
	"math"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// Message is a message that marshals under its protobuf names, unset fields included.
type Message struct{ Proto proto.Message }

// MarshalJSON returns the canonical JSON form.
func (m Message) MarshalJSON() ([]byte, error) {
	return protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true}.Marshal(m.Proto)
}

// JSON is a Cypher value as JSON: symbols, edges and paths under their protobuf names.
func JSON(v *queryv1.Value) any {
	switch k := v.GetKind().(type) {
	case *queryv1.Value_BoolValue:
		return k.BoolValue
	case *queryv1.Value_IntValue:
		return k.IntValue
	case *queryv1.Value_FloatValue:
		if math.IsInf(k.FloatValue, 0) || math.IsNaN(k.FloatValue) {
			return floatText(k.FloatValue)
		}
		return json.Number(floatText(k.FloatValue))
	case *queryv1.Value_StringValue:
		return k.StringValue
	case *queryv1.Value_ListValue:
		return ListJSON(k.ListValue.GetValues())
	case *queryv1.Value_MapValue:
		out := map[string]any{}
		for name, v := range k.MapValue.GetEntries() {
			out[name] = JSON(v)
		}
		return out
	case *queryv1.Value_SymbolValue:
		return Message{k.SymbolValue}
	case *queryv1.Value_EdgeValue:
		return Message{k.EdgeValue}
	case *queryv1.Value_PathValue:
		return Message{k.PathValue}
	case *queryv1.Value_TemporalValue:
		return temporalText(k.TemporalValue)
	}
	return nil
}

// ListJSON is JSON for each value.
func ListJSON(values []*queryv1.Value) []any {
	out := make([]any, len(values))
	for i, v := range values {
		out[i] = JSON(v)
	}
	return out
}

// FromJSON converts decoded JSON, with numbers as json.Number, to a Cypher value.
func FromJSON(v any) *queryv1.Value {
	switch v := v.(type) {
	case bool:
		return &queryv1.Value{Kind: &queryv1.Value_BoolValue{BoolValue: v}}
	case string:
		return &queryv1.Value{Kind: &queryv1.Value_StringValue{StringValue: v}}
	case json.Number:
		if i, err := v.Int64(); err == nil {
			return &queryv1.Value{Kind: &queryv1.Value_IntValue{IntValue: i}}
		}
		f, err := v.Float64()
		if err != nil {
			return &queryv1.Value{Kind: &queryv1.Value_StringValue{StringValue: v.String()}}
		}
		return &queryv1.Value{Kind: &queryv1.Value_FloatValue{FloatValue: f}}
	case []any:
		list := &queryv1.ListValue{Values: toValues(v)}
		return &queryv1.Value{Kind: &queryv1.Value_ListValue{ListValue: list}}
	case map[string]any:
		m := &queryv1.MapValue{Entries: map[string]*queryv1.Value{}}
		for name, e := range v {
			m.Entries[name] = FromJSON(e)
		}
		return &queryv1.Value{Kind: &queryv1.Value_MapValue{MapValue: m}}
	case nil:
		return &queryv1.Value{Kind: &queryv1.Value_NullValue{NullValue: true}}
	}
	return &queryv1.Value{Kind: &queryv1.Value_StringValue{StringValue: fmt.Sprint(v)}}
}

func toValues(in []any) []*queryv1.Value {
	out := make([]*queryv1.Value, len(in))
	for i, v := range in {
		out[i] = FromJSON(v)
	}
	return out
}
