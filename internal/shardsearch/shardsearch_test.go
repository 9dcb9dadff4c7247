package shardsearch

import (
	"reflect"
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
)

func samples() (*Request, *Response) {
	stats := fulltext.Stats{Docs: 1, Length: 2, Freq: []int64{3}}
	ref := document.Ref{Slot: 4, Owner: 5}
	filter := Filter{6, 7, []string{"go"}, []string{"a", "b"}, nil,
		map[graph.VertexID]bool{{8}: true}}
	symbol := &Symbol{graph.VertexID{1}, graph.Method, 2, 3, 4, "n", "c", &File{ref, 6, "p"}}
	return &Request{OpRank, Model{"m", 2}, []string{"t"}, stats, []int8{-1, 1}, 9, AccuracyExact,
			filter, nil, ref, 'S', 10},
		&Response{true, stats, []Candidate{{symbol, 7, 8, -9, true}}, 10, true, 11, []byte{12}, 13}
}

func TestRoundTrip(t *testing.T) {
	req, resp := samples()
	if got, err := DecodeRequest(req.Encode()); err != nil || !reflect.DeepEqual(got, req) {
		t.Errorf("request: %+v, %v", got, err)
	}
	if got, err := DecodeResponse(resp.Encode()); err != nil || !reflect.DeepEqual(got, resp) {
		t.Errorf("response: %+v, %v", got, err)
	}
}

func FuzzDecode(f *testing.F) {
	req, resp := samples()
	f.Add(req.Encode())
	f.Add(resp.Encode())
	f.Fuzz(func(t *testing.T, data []byte) {
		if r, err := DecodeRequest(data); err == nil {
			if again, err := DecodeRequest(r.Encode()); err != nil || !reflect.DeepEqual(again, r) {
				t.Errorf("request %+v became %+v, %v", r, again, err)
			}
		}
		if r, err := DecodeResponse(data); err == nil {
			if again, err := DecodeResponse(r.Encode()); err != nil || !reflect.DeepEqual(again, r) {
				t.Errorf("response %+v became %+v, %v", r, again, err)
			}
		}
	})
}

func TestMatchPath(t *testing.T) {
	const file = "src/app/[id]/page_test.go"
	for pattern, want := range map[string]bool{
		"src": true, "src/": true, "./src/app": true, "/src": true, ".": true, file: true,
		"*.go": true, "*_test.go": true, "src/**/*.go": true, "**/app": true, "src/*": true,
		"src/**": true, "**/**/page*": true,
		"sr": false, "app": false, "src/*.go": false, "*.py": false, file + "/x": false,
		"**/app/*.go": false,
	} {
		if got := MatchPath(pattern, file); got != want {
			t.Errorf("MatchPath(%q) = %v", pattern, got)
		}
	}
}

func TestTopBreaksTiesByKey(t *testing.T) {
	top := NewTop[uint64](3)
	for _, key := range []uint64{7, 2, 9, 3, 4, 5} {
		top.Add(int32(key%2), key, key)
	}
	if got := top.AppendTo(nil); !slices.Equal(got, []uint64{3, 5, 7}) {
		t.Errorf("got %v", got)
	}
}
