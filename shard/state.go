package shard

import (
	"bytes"
	"encoding/binary"
	"iter"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard/disk"
	"github.com/codegraphdb/codegraph/shard/mvcc"
)

// storeFormat is the version of everything in a store; a newer one is refused.
const storeFormat = 4

// position is a place in the log.
type position struct {
	index, term uint64
}

// slotState counts the physical rows of a slot and sums their hashes.
type slotState struct {
	rows   int64
	digest Digest
}

// state is the shard's own rows, held in memory. Only Apply and Open change it.
type state struct {
	applied     position
	base        uint64
	incarnation uint64
	desc        Descriptor
	derived     uint64 // index at which a split or merge made the shard; zero: it was founded
	frozen      uint64 // index of the freeze; zero: it takes writes
	gc          mvcc.State
	imports     map[graph.Timestamp]*importState
	slots       map[graph.Slot]*slotState
	rows        int64 // the sum over slots
	kinds       map[byte]int64
	pending     map[graph.TxnID]*graph.TxnRecord // staged here, not resolved
	marks       []Totals                         // not stored: see Marked
	catalog     *graph.Catalog                   // cached; nil: not read yet
}

func newState() *state {
	return &state{imports: map[graph.Timestamp]*importState{},
		slots: map[graph.Slot]*slotState{}, kinds: map[byte]int64{},
		pending: map[graph.TxnID]*graph.TxnRecord{}}
}

// slot returns the state of a slot, a new one if it has no rows.
func (st *state) slot(s graph.Slot) *slotState {
	ss := st.slots[s]
	if ss == nil {
		ss = &slotState{}
		st.slots[s] = ss
	}
	return ss
}

// bare tells that nothing is stored of a slot, no row and no record: nobody need look.
func (st *state) bare(s graph.Slot) bool {
	ss := st.slots[s]
	return ss == nil || ss.rows == 0
}

// sortedImports lists the import ids in ascending order.
func (st *state) sortedImports() []graph.Timestamp {
	return slices.Sorted(maps.Keys(st.imports))
}

// total returns the rows and the digest of all slots. Sums do not depend on the order.
func (st *state) total() (rows int64, d Digest) {
	for _, s := range st.slots {
		rows += s.rows
		d = d.Add(s.digest)
	}
	return rows, d
}

// loadState reads the shard's own rows; a store without format is new and gives nil.
func loadState(db pebble.Reader) (*state, error) { return readState(db, true) }

// loadSummary is loadState without the counters of the slots, of which there may be 65,536.
func loadSummary(db pebble.Reader) (*state, error) { return readState(db, false) }

func readState(db pebble.Reader, withSlots bool) (*state, error) {
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: []byte{graph.RowMeta},
		UpperBound: []byte{graph.RowMeta + 1}})
	if err != nil {
		return nil, errorf("Open", graph.KindOther, "read the state: %w", err)
	}
	st, fresh := newState(), true
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		skip := !withSlots && bytes.HasPrefix(it.Key(), prefixSlot)
		if skip && !it.SeekGE(disk.Successor(prefixSlot)) {
			break
		}
		var v []byte
		if v, err = it.ValueAndErr(); err != nil {
			break
		}
		fresh = false
		err = st.load(it.Key(), v)
	}
	if cerr := it.Close(); err == nil && cerr != nil {
		err = errorf("Open", graph.KindOther, "read the state: %w", cerr)
	}
	if err != nil || fresh {
		return nil, err
	}
	st.rows, _ = st.total()
	return st, nil
}

// valueLengths has the lengths of the shard's own rows, where they are fixed.
var valueLengths = [256]int{'a': 16, 'b': 8, 'f': 1, 'n': 8, 'o': 8, 's': 24, 'z': 8}

// load takes in one row.
func (st *state) load(key, v []byte) error {
	bad := func() error {
		return errorf("Open", graph.KindCorrupt, "row %q of the shard's state is malformed", key)
	}
	if len(key) < 2 {
		return bad()
	}
	if want := valueLengths[key[1]]; want != 0 && len(v) != want {
		return bad()
	}
	var err error
	switch key[1] {
	case 'a':
		st.applied = position{binary.BigEndian.Uint64(v), binary.BigEndian.Uint64(v[8:])}
	case 'b':
		st.base = binary.BigEndian.Uint64(v)
	case 'd':
		st.desc, err = decodeDescriptor(v)
	case 'f':
		if v[0] != storeFormat {
			err = unsupported("Open", "shard store", v[0], storeFormat)
		}
	case 'g':
		if len(v) > 0 && v[0] != mvcc.Format {
			return unsupported("Open", "GC row", v[0], mvcc.Format)
		}
		var ok bool
		if st.gc, ok = mvcc.Decode(v); !ok {
			return bad()
		}
	case 'i':
		if len(key) != 10 {
			return bad()
		}
		id := graph.Timestamp(binary.BigEndian.Uint64(key[2:]))
		st.imports[id], err = decodeImport(v)
	case 'k':
		if len(v)%9 != 0 {
			return bad()
		}
		st.kinds = decodeKinds(v)
	case 'n':
		st.incarnation = binary.BigEndian.Uint64(v)
	case 'o':
		st.derived = binary.BigEndian.Uint64(v)
	case 'z':
		st.frozen = binary.BigEndian.Uint64(v)
	case 's':
		if len(key) != 4 {
			return bad()
		}
		st.slots[graph.Slot(binary.BigEndian.Uint16(key[2:]))] = decodeSlot(v)
	case 't':
		if len(key) != 2+txnLen {
			return bad()
		}
		st.pending[graph.TxnID(key[2:])], err = graph.DecodeTxnRecord(v)
	default:
		return bad()
	}
	return err
}

func decodeKinds(v []byte) map[byte]int64 { return maps.Collect(kindCounts(v)) }

// kindCounts yields the number of rows of each kind from the value of keyKinds.
func kindCounts(value []byte) iter.Seq2[byte, int64] {
	return func(yield func(byte, int64) bool) {
		for v := value; len(v) >= 9 && yield(v[0], int64(binary.BigEndian.Uint64(v[1:]))); {
			v = v[9:]
		}
	}
}

func (p position) encode() []byte {
	return binary.BigEndian.AppendUint64(encodeU64(p.index), p.term)
}

func encodeU64(v uint64) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, 0, 16), v)
}

func (s *slotState) encode() []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, 24), uint64(s.rows))
	b = binary.BigEndian.AppendUint64(b, s.digest.Hi)
	return binary.BigEndian.AppendUint64(b, s.digest.Lo)
}

func decodeSlot(v []byte) *slotState {
	return &slotState{int64(binary.BigEndian.Uint64(v)),
		Digest{Hi: binary.BigEndian.Uint64(v[8:]), Lo: binary.BigEndian.Uint64(v[16:])}}
}

func (st *state) encodeKinds() []byte {
	var b []byte
	for _, k := range slices.Sorted(maps.Keys(st.kinds)) {
		b = binary.BigEndian.AppendUint64(append(b, k), uint64(st.kinds[k]))
	}
	return b
}
