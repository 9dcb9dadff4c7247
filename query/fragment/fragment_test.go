package fragment

import (
	"reflect"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
	"github.com/codegraphdb/codegraph/query/temporal"
	"github.com/codegraphdb/codegraph/query/value"
)

var env = &value.Env{Zones: time.LoadLocation}

func reader() *read.Reader { return read.NewReader(nil, &read.Snapshot{}, read.Limits{}) }

func request() *Request {
	return &Request{Text: "q", Statistics: []byte{1}, Plan: "p", Part: 2, Now: -5,
		Limits:    read.Limits{MaxEdges: 7, MaxMemory: 8},
		Revisions: []read.Revision{{Repo: 3, Name: "r"}},
		Params: map[string]any{"l": []any{nil, true, int64(-1), 0.5, "s", []any{}},
			"t": temporal.Instant{Kind: temporal.Date, Day: -9}, "d": temporal.Duration{Days: -1}}}
}

func TestRequest(t *testing.T) {
	want := request()
	b, _ := want.Encode()
	if got, err := DecodeRequest(b, env); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
	for n := 1; n < len(b); n++ {
		if _, err := DecodeRequest(b[:n], env); !graph.IsKind(err, graph.KindCorrupt) {
			t.Errorf("%d of %d bytes: %v", n, len(b), err)
		}
	}
	b[0]++
	if _, err := DecodeRequest(b, env); !graph.IsKind(err, graph.KindUnsupported) {
		t.Errorf("another version: %v", err)
	}
	for range deepest {
		want.Params["l"] = []any{want.Params["l"]}
	}
	if _, err := want.Encode(); !graph.IsKind(err, graph.KindUnsupported) {
		t.Errorf("what no node would read: %v", err)
	}
}

// Any bytes give an error, or values that can be computed with (F3).
func FuzzDecode(f *testing.F) {
	r := reader()
	key := graph.MadeKey(graph.TxnID{1}, 0)
	a, b := r.Vertex(graph.IDOf(key)), r.Vertex(graph.VertexID{2})
	r.SetProps(a, &graph.Vertex{ID: a.ID, Key: key, Kind: graph.Custom}, false)
	edge := read.HoldEdge(a, b, new(graph.MadeHalf("T", graph.EdgeID{3}, nil)))
	reply := &Reply{Rows: 4, Met: []bool{true}, Steps: []Step{{Rows: 1}},
		Columns: [][]any{nil, {&a.Vertex, &b.Vertex, &edge.Edge, request().Params}}}
	for _, encode := range []func() ([]byte, error){reply.Encode, request().Encode} {
		data, err := encode()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if q, err := DecodeRequest(data, env); err == nil {
			value.Key(q.Params)
		}
		p, err := DecodeReply(data, reader(), env)
		for i := 0; err == nil && i < len(p.Columns); i++ {
			if c := p.Columns[i]; c != nil && int64(len(c)) != p.Rows {
				t.Errorf("%d rows have the column %q", p.Rows, value.Key(c...))
			}
		}
	})
}
