package graph

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"unicode/utf8"
)

// Most transactions make vertices and do nothing else. Their command has the vertices as they will
// be stored, so that a replica copies them and need not take them apart.
//
//	+-----+-------+----------+--------+---------+--------------------------+
//	| fmt | txn16 | primary2 | start8 | commit8 | n (size4, value of C row)* |
//	+-----+-------+----------+--------+---------+--------------------------+

// Creation is such a transaction, within one shard, as Apply reads it.
type Creation struct {
	OnePhase // without its part
	Slots    SlotRange
	Vertices []Created // in the order of their ids, each once
}

// Created is a vertex that is to be made.
type Created struct {
	ID    VertexID
	Value []byte // of its C row; a part of the command
	// Index are its X rows: what lies between the bucket and the id in their keys. Vertices that are
	// indexed alike share them.
	Index []Row
}

// IndexKey appends the key of an X row of the vertex.
func (v *Created) IndexKey(key []byte, row int) []byte {
	key = append(append(append(key, RowIndex, v.ID[0]), v.Index[row].Key...), v.ID[:]...)
	return binary.BigEndian.AppendUint64(key, 0)
}

// creates tells whether the part only makes vertices.
func (p *TxnPart) creates() bool {
	for i := range p.Mutations {
		m := &p.Mutations[i]
		if m.Kind != MutateCreate || m.On.IsEdge() || !m.On.Vertex.Made() || m.Replace || m.Detach ||
			len(m.DropLabels)+len(m.Remove) > 0 {
			return false
		}
	}
	return len(p.Mutations) > 0 && len(p.Checks)+len(p.Reads)+len(p.Locks) == 0 && p.Index.Empty()
}

// creations writes the vertices of a part that only makes some.
func (e *encoder) creations(p *TxnPart) {
	e.Uint(uint64(len(p.Mutations)))
	for i := range p.Mutations {
		m := &p.Mutations[i]
		at := len(e.B)
		e.B = append(e.B, 0, 0, 0, 0)
		e.made(m.On.Vertex.Key, mergeLabels(nil, m.Labels, nil), m.Set)
		binary.BigEndian.PutUint32(e.B[at:], uint32(len(e.B)-at-4))
	}
}

// values passes the values that creations wrote.
func (d *decoder) values(yield func([]byte)) {
	for range d.Count(4) {
		if size := d.Take(4); size != nil {
			yield(d.Take(uint64(binary.BigEndian.Uint32(size))))
		}
	}
}

// creations reads what the encoder wrote as the mutations that it was made of.
func (d *decoder) creations(op string) (*TxnPart, error) {
	p := &TxnPart{}
	var bad error
	d.values(func(value []byte) {
		v, err := DecodeMade(VertexID{}, value)
		if err != nil {
			bad = err
			return
		}
		p.Mutations = append(p.Mutations, Mutation{Kind: MutateCreate,
			On: Element{Vertex: RefOf(v.Key)}, Labels: v.Labels, Set: v.Properties})
	})
	if err := d.done(op, "transaction"); err != nil || bad != nil {
		return nil, Errorf(op, KindCorrupt, "transaction is malformed")
	}
	return p, p.Validate()
}

// CreationReader reads the commands of transactions that only make vertices. These are mostly
// alike: it remembers what follows from the labels, the name and the slot of the last one. The zero
// value is ready for use.
type CreationReader struct {
	part   string // the slot of keys that begin with it is known
	slot   Slot
	labels []byte // encoded
	named  bool
	index  []Row // of a vertex with these labels and no name
}

// Read reads a command. It returns nil for one that does something else, and for one with something
// out of the ordinary: DecodeOnePhase tells what.
func (r *CreationReader) Read(b []byte) *Creation {
	if len(b) == 0 || b[0] != creationFormat || len(b) > MaxTxnBytes {
		return nil
	}
	d := from(b[1:])
	c := &Creation{OnePhase: OnePhase{Txn: d.txn(), Primary: Slot(d.U16()), Start: Timestamp(d.U64()),
		Commit: Timestamp(d.U64())}, Slots: SlotRange{Lo: Slots - 1}}
	fine := true
	d.values(func(value []byte) {
		v, ok := r.read(value)
		fine = fine && ok
		c.Vertices = append(c.Vertices, v)
		c.Slots = c.Slots.with(v.ID.Slot())
	})
	if d.Bad || len(d.B) > 0 || !fine || len(c.Vertices) == 0 {
		return nil
	}
	byID := func(a, b Created) int { return bytes.Compare(a.ID[:], b.ID[:]) }
	slices.SortFunc(c.Vertices, byID)
	for i := 1; i < len(c.Vertices); i++ {
		if c.Vertices[i].ID == c.Vertices[i-1].ID {
			return nil
		}
	}
	return c
}

// read checks a value as strictly as DecodeMade and Mutation.Validate do; false: it has a fault.
func (r *CreationReader) read(value []byte) (v Created, ok bool) {
	d := from(value)
	if len(value) > MaxElementBytes || d.Byte() != madeFormat {
		return v, false
	}
	ref := Ref{Key: d.String()}
	if checkKey(ref) != nil || !ref.Made() {
		return v, false
	}
	v = Created{ID: r.idOf(ref.Key), Value: value}
	at := d.B
	if !d.skipLabels() {
		return v, false
	}
	labels := at[:len(at)-len(d.B)]
	name, named := d.skipProperties()
	if d.Bad || len(d.B) > 0 {
		return v, false
	}
	if r.index == nil || r.named || named || !bytes.Equal(r.labels, labels) {
		r.describe(labels, name, named)
	}
	v.Index = r.index
	return v, true
}

// describe works out the X rows of a vertex.
func (r *CreationReader) describe(labels []byte, name string, named bool) {
	r.labels, r.named = bytes.Clone(labels), named
	d := from(r.labels)
	v := Vertex{Labels: d.strings()}
	if named {
		v.Properties = Properties{"name": name}
	}
	v.describe()
	r.index = MadeIndexRows(&v)
	for i := range r.index {
		key := r.index[i].Key
		r.index[i].Key = key[2 : len(key)-idLen-ownerLen]
	}
}

// idOf is IDOf.
func (r *CreationReader) idOf(key string) VertexID {
	part, yes := lieTogether(key)
	if yes && part == r.part {
		return idIn(r.slot, sha256.Sum256([]byte(key)))
	}
	id := IDOf(key)
	if yes {
		r.part, r.slot = part, id.Slot()
	}
	return id
}

// skipLabels passes over the labels of a vertex: names that ascend.
func (d *decoder) skipLabels() bool {
	n := d.Count(1)
	var last []byte
	for range n {
		l := d.Bytes()
		if !isName(l) || bytes.Compare(l, last) <= 0 {
			return false
		}
		last = l
	}
	return !d.Bad && n <= MaxLabels
}

// skipProperties passes over properties, checks them, and returns the name, if it is a text.
func (d *decoder) skipProperties() (name string, named bool) {
	var last []byte
	for range d.Count(2) {
		p := d.Bytes()
		if !isName(p) || bytes.Compare(p, last) <= 0 {
			d.Fail()
			return "", false
		}
		if last = p; string(p) == "name" && len(d.B) > 0 && d.B[0] == tagString {
			name, named = d.value(false).(string)
			continue
		}
		d.skipValue(true)
	}
	return name, named
}

// skipValue passes over a value.
func (d *decoder) skipValue(lists bool) {
	if len(d.B) == 0 {
		d.Fail()
		return
	}
	switch d.B[0] {
	case tagString:
		d.Byte()
		if !utf8.Valid(d.Bytes()) {
			d.Fail()
		}
	case tagList:
		if d.Byte(); !lists {
			d.Fail()
		}
		for range d.Count(1) {
			d.skipValue(false)
		}
	default:
		d.value(false)
	}
}

// isName is checkName.
func isName(b []byte) bool {
	return len(b) > 0 && len(b) <= MaxNameBytes && utf8.Valid(b) && bytes.IndexByte(b, 0) < 0
}
