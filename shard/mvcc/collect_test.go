package mvcc

import (
	"reflect"
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func TestDead(t *testing.T) {
	at := func(id, at graph.Timestamp) Version { return Version{ID: id, At: at, Ended: true} }
	gone := func(id, at graph.Timestamp) Version {
		return Version{ID: id, At: at, Ended: true, Tombstone: true}
	}
	open := Version{ID: 31}
	for _, c := range []struct {
		name string
		pins []graph.Timestamp
		row  []Version
		want []graph.Timestamp
	}{
		{"the only version", nil, []Version{at(5, 6)}, nil},
		{"replaced at the safepoint", nil, []Version{at(19, 20), at(5, 6)}, []graph.Timestamp{5}},
		{"replaced above it", nil, []Version{at(21, 22), at(5, 6)}, nil},
		{"replaced by nobody knows when", nil, []Version{open, at(5, 6)}, nil},
		{"aborted", nil, []Version{at(7, 0), at(5, 6)}, []graph.Timestamp{7}},
		{"replaced by an aborted one", nil, []Version{at(19, 0), at(5, 6)}, []graph.Timestamp{19}},
		{"a pin in its life", []graph.Timestamp{10}, []Version{at(19, 20), at(5, 6)}, nil},
		{"a pin at its commit", []graph.Timestamp{6}, []Version{at(19, 20), at(5, 6)}, nil},
		{"a pin at its end", []graph.Timestamp{20}, []Version{at(19, 20), at(5, 6)},
			[]graph.Timestamp{5}},
		{"a tombstone over nothing", nil, []Version{gone(5, 6)}, []graph.Timestamp{5}},
		{"a tombstone over a dead version", nil, []Version{gone(7, 8), at(5, 6)},
			[]graph.Timestamp{5, 7}},
		{"a tombstone over a pinned version", []graph.Timestamp{7}, []Version{gone(7, 8), at(5, 6)},
			nil},
		{"a tombstone above the safepoint", nil, []Version{gone(21, 22)}, nil},
		{"a tombstone over an open version", nil, []Version{gone(33, 20), open}, nil},
	} {
		s := State{Safepoint: 20, Pins: c.pins}
		if got := s.Dead(c.row, nil); !slices.Equal(got, c.want) {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
}

func TestOver(t *testing.T) {
	done := graph.TxnRecord{Status: graph.TxnCommitted, Resolved: true, Start: 10, Prepare: 12,
		Commit: 20, Participants: make([]graph.SlotRange, 2), Final: true}
	for _, c := range []struct {
		name   string
		change func(*graph.TxnRecord)
		want   bool
	}{
		{"ended at the safepoint", func(*graph.TxnRecord) {}, true},
		{"not resolved here", func(r *graph.TxnRecord) { r.Resolved = false }, false},
		{"not resolved elsewhere", func(r *graph.TxnRecord) { r.Final = false }, false},
		{"nowhere else", func(r *graph.TxnRecord) { r.Final, r.Participants = false, nil }, true},
		{"aborted", func(r *graph.TxnRecord) { r.Final, r.Status = false, graph.TxnAborted }, true},
		{"committed above it", func(r *graph.TxnRecord) { r.Commit = 21 }, false},
		{"prepared above it", func(r *graph.TxnRecord) { r.Prepare = 21 }, false},
		{"begun at it", func(r *graph.TxnRecord) { r.Start = 20 }, false},
	} {
		s, r := State{Safepoint: 20}, done
		c.change(&r)
		if got := s.Over(&r); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestPass(t *testing.T) {
	s := State{}
	s.Touch(30)
	s.Touch(10)
	if !s.Begin(7, 20, []graph.Timestamp{5}) || s.Begin(8, 20, []graph.Timestamp{5}) {
		t.Error("reads move with the safepoint and the pins, and only then")
	}
	s.Cursor = []byte("c")
	if !s.Continues([]byte("c"), 20, []graph.Timestamp{5}) ||
		s.Continues([]byte("d"), 20, []graph.Timestamp{5}) ||
		s.Continues([]byte("c"), 21, []graph.Timestamp{5}) || s.Continues([]byte("c"), 20, nil) {
		t.Error("a command goes on at the cursor of its own pass only")
	}
	if got := s.Honoured([]graph.Timestamp{4, 5, 20, 25, 30}, 30); !slices.Equal(got,
		[]graph.Timestamp{5, 20, 25}) {
		t.Errorf("honoured are %d", got)
	}
	if got := s.SettledAt(); got != 5 {
		t.Errorf("settled at %d, want the first pin", got)
	}
	s.Finish(9)
	s.Finish(3)
	if s.Watermark != 9 || s.Changed != [2]graph.Timestamp{22, 30} || s.Cursor != nil {
		t.Errorf("after a pass: %+v", s)
	}
	s.Begin(9, 40, nil)
	s.Finish(9)
	if s.Changed[0] != 0 || !s.Swept(8, 40) || s.Swept(9, 40) || s.Swept(8, 41) {
		t.Errorf("after the next one: %+v", s)
	}
}

func TestEncode(t *testing.T) {
	want := State{Safepoint: 1 << 60, Watermark: 2, Pins: []graph.Timestamp{3, 4},
		Changed: [2]graph.Timestamp{5, 6}, Pass: 7, Cursor: []byte("N\x00"), Done: Done{8, 9}}
	b := want.Encode()
	if got, ok := Decode(b); !ok || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v, want %+v", got, ok, want)
	}
	whole := len(b) - len(want.Cursor) // a shorter cursor is a cursor
	for n := range whole {
		if _, ok := Decode(b[:n]); ok {
			t.Errorf("%d bytes of %d are taken for a state", n, whole)
		}
	}
}
