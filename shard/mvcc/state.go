package mvcc

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Format is the first byte of an encoded state.
const Format = 3

// State is how far garbage collection has come.
type State struct {
	Safepoint graph.Timestamp   // reads below it are refused
	Watermark graph.Timestamp   // imports below it need no look-up (S8 of package shard)
	Pins      []graph.Timestamp // below the safepoint, still readable; sorted
	// Changed is the first and the last commit of a transaction whose leavings no pass has seen to
	// the end; zero: there are none.
	Changed [2]graph.Timestamp
	Pass    uint64 // log index at which the pass under way began; zero: none
	Cursor  []byte // where its next command must begin
	Done    Done
}

// Done is the last complete pass: where it began and its safepoint. What was decided before it, at
// or below that, waits for the pins, not for another pass.
type Done struct {
	Index     uint64
	Safepoint graph.Timestamp
}

// Honoured returns the pins below a safepoint whose versions are all still there.
func (s *State) Honoured(pins []graph.Timestamp, safepoint graph.Timestamp) []graph.Timestamp {
	var out []graph.Timestamp
	for _, p := range pins {
		_, had := slices.BinarySearch(s.Pins, p)
		if p < safepoint && (p >= s.Safepoint || had) {
			out = append(out, p)
		}
	}
	return out
}

// Begin starts a pass with an entry of the log. It tells whether reads are allowed elsewhere now.
func (s *State) Begin(index uint64, safepoint graph.Timestamp, pins []graph.Timestamp) bool {
	s.Pass = index
	if safepoint <= s.Safepoint && slices.Equal(pins, s.Pins) {
		return false
	}
	s.Safepoint, s.Pins = safepoint, pins
	return true
}

// Continues tells whether a command goes on where the pass under way stopped.
func (s *State) Continues(cursor []byte, safepoint graph.Timestamp, pins []graph.Timestamp) bool {
	return safepoint == s.Safepoint && s.Pass != 0 && bytes.Equal(cursor, s.Cursor) &&
		slices.Equal(pins, s.Pins)
}

// SettledAt is the timestamp up to which every read that is allowed sees all commits.
func (s *State) SettledAt() graph.Timestamp {
	if len(s.Pins) > 0 {
		return min(s.Safepoint, s.Pins[0])
	}
	return s.Safepoint
}

// Finish ends the pass under way; the watermark rises to mark.
func (s *State) Finish(mark graph.Timestamp) {
	s.Watermark = max(s.Watermark, mark)
	s.Done = Done{s.Pass, s.Safepoint}
	s.Pass, s.Cursor = 0, nil
	if s.Changed[1] <= s.Safepoint {
		s.Changed = [2]graph.Timestamp{}
	} else if s.Changed[0] <= s.Safepoint {
		s.Changed[0] = s.Safepoint + 2
	}
}

// Swept tells whether a complete pass has seen all that an import left: one that was decided by an
// entry of the log, with a commit timestamp, or zero if it was aborted.
func (s *State) Swept(decided uint64, commit graph.Timestamp) bool {
	return decided < s.Done.Index && commit <= s.Done.Safepoint
}

// Touch notes that there will be something to collect after a timestamp.
func (s *State) Touch(ts graph.Timestamp) {
	if s.Changed[0] == 0 || ts < s.Changed[0] {
		s.Changed[0] = ts
	}
	s.Changed[1] = max(s.Changed[1], ts)
}

// Encode returns the row of the state.
func (s *State) Encode() []byte {
	b := []byte{Format}
	for _, n := range []uint64{uint64(s.Safepoint), uint64(s.Watermark), s.Pass,
		uint64(s.Changed[0]), uint64(s.Changed[1]), s.Done.Index, uint64(s.Done.Safepoint),
		uint64(len(s.Pins))} {
		b = binary.AppendUvarint(b, n)
	}
	for _, p := range s.Pins {
		b = binary.AppendUvarint(b, uint64(p))
	}
	return append(b, s.Cursor...)
}

// Decode reads a row of this format; false: it is malformed.
func Decode(b []byte) (State, bool) {
	if len(b) == 0 || b[0] != Format {
		return State{}, false
	}
	r := Numbers{Rest: b[1:]}
	ts := func() graph.Timestamp { return graph.Timestamp(r.Next()) }
	s := State{Safepoint: ts(), Watermark: ts(), Pass: r.Next(),
		Changed: [2]graph.Timestamp{ts(), ts()}, Done: Done{r.Next(), ts()}}
	for n := r.Next(); n > 0 && !r.Bad; n-- {
		s.Pins = append(s.Pins, ts())
	}
	s.Cursor = bytes.Clone(r.Rest)
	return s, !r.Bad
}

// Numbers reads varints; after the first fault it gives zeros.
type Numbers struct {
	Rest []byte
	Bad  bool
}

// Next returns the next number.
func (r *Numbers) Next() uint64 {
	v, n := binary.Uvarint(r.Rest)
	if r.Bad = r.Bad || n <= 0; r.Bad {
		return 0
	}
	r.Rest = r.Rest[n:]
	return v
}
