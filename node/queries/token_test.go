package queries

import (
	"slices"
	"testing"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/wire"
	"github.com/codegraphdb/codegraph/query"
)

// pageRequest asks for callers in pages of three.
func pageRequest(symbol, token string) *queryv1.CallersRequest {
	return &queryv1.CallersRequest{Ref: &queryv1.SymbolRef{Symbol: symbol},
		Options: &queryv1.ReadOptions{PageSize: 3, PageToken: token, Token: 99, Tag: token}}
}

// Pages make up the whole answer, all of one snapshot (QS3).
func TestPages(t *testing.T) {
	whole := []int{0, 1, 2, 3, 4, 5, 6}
	var got []int
	token := ""
	for n := 1; ; n++ {
		p, o, err := pageOf(pageRequest("a", token))
		if err != nil {
			t.Fatal(err)
		}
		if n > 1 && (o.GetAsOf() != 42 || o.GetToken() != 0) {
			t.Errorf("page %d is read with %v", n, o)
		}
		trailer := &queryv1.Trailer{Timestamp: 42}
		got = append(got, cut(p, whole, trailer)...)
		if token = trailer.GetNextPageToken(); token == "" {
			if n != 3 {
				t.Errorf("%d pages", n)
			}
			break
		}
	}
	if !slices.Equal(got, whole) {
		t.Errorf("pages have %v", got)
	}
}

// A token is of one request (QS4).
func TestPageTokenRefused(t *testing.T) {
	p, _, err := pageOf(pageRequest("a", ""))
	if err != nil {
		t.Fatal(err)
	}
	trailer := &queryv1.Trailer{Timestamp: 42}
	cut(p, make([]int, 9), trailer)
	for what, req := range map[string]request{
		"another symbol": pageRequest("b", trailer.GetNextPageToken()),
		"no token":       pageRequest("a", "nonsense"),
		"no base64":      pageRequest("a", "§"),
		"another call": &queryv1.CalleesRequest{Ref: &queryv1.SymbolRef{Symbol: "a"},
			Options: &queryv1.ReadOptions{PageToken: trailer.GetNextPageToken(), MaxRows: 7}},
	} {
		if _, _, err := pageOf(req); graph.ReasonOf(err) != graph.ReasonToken {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func row(values ...*queryv1.Value) *queryv1.Rows {
	out := &queryv1.Rows{}
	for i := range values {
		out.Columns = append(out.Columns, &queryv1.Column{Values: values[i : i+1]})
	}
	return out
}

func word(s string) *queryv1.Value {
	return &queryv1.Value{Kind: &queryv1.Value_StringValue{StringValue: s}}
}

func list(vs ...*queryv1.Value) *queryv1.Value {
	return &queryv1.Value{Kind: &queryv1.Value_ListValue{ListValue: &queryv1.ListValue{Values: vs}}}
}

// Different rows have different checksums, whatever stands beside whatever (QS2).
func TestRowSum(t *testing.T) {
	number := &queryv1.Value{Kind: &queryv1.Value_IntValue{IntValue: 1}}
	float := &queryv1.Value{Kind: &queryv1.Value_FloatValue{FloatValue: 1}}
	edge := func(from, to string) *queryv1.Value {
		return &queryv1.Value{Kind: &queryv1.Value_EdgeValue{EdgeValue: &queryv1.Edge{Type: "CALLS",
			SourceId: from, TargetId: to}}}
	}
	mapped := func(names ...string) *queryv1.Value {
		m := &queryv1.MapValue{Entries: map[string]*queryv1.Value{}}
		for _, n := range names {
			m.Entries[n] = number
		}
		return &queryv1.Value{Kind: &queryv1.Value_MapValue{MapValue: m}}
	}
	seen := map[uint64]int{}
	for i, rows := range [][]*queryv1.Rows{
		{}, {row(word("a"))}, {row(word("a"), word("b"))},
		{row(word("ab"))}, {row(word("a")), row(word("b"))}, {row(word("b")), row(word("a"))},
		{row(list(word("a")), word("b"))}, {row(list(word("a"), word("b")))}, {row(number)},
		{row(float)}, {row(word("1"))}, {row(&queryv1.Value{})}, {row(edge("a", "b"))},
		{row(edge("b", "a"))}, {row(mapped("a", "b", "c"))}, {row(mapped("a", "b"))},
	} {
		s := &rowSum{}
		for _, r := range rows {
			s.add(r)
		}
		if before, dup := seen[s.sum()]; dup {
			t.Errorf("rows %d and %d have one checksum", before, i)
		}
		seen[s.sum()] = i
	}
	one, two := &rowSum{}, &rowSum{}
	for range 20 { // a map has no order
		one.add(row(mapped("a", "b", "c", "d", "e")))
		two.add(row(mapped("e", "d", "c", "b", "a")))
	}
	if one.sum() != two.sum() {
		t.Error("equal maps have different checksums")
	}
	one.add(wire.Rows(query.Batch{{"a", int64(1), nil}}))
	for _, v := range []query.Value{"a", int64(1), nil} {
		two.add(wire.Rows(query.Batch{{v}}))
	}
	if one.sum() != two.sum() {
		t.Error("it matters where batches end")
	}
}
