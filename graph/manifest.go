package graph

import (
	"bytes"
	"maps"
	"path"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// manifest is what F rows say of an owner.
type manifest struct {
	owner    OwnerID
	contents [16]byte
	hashes   map[string]uint64    // of its rows, by key, but for the X rows of fragments
	indexed  map[VertexID]indexed // what these follow from
}

// indexed is what the X rows of a fragment follow from.
type indexed struct {
	kind       VertexKind
	name, base string // a file has a base
}

func indexedOf(v *Vertex) indexed {
	if v.Kind == File {
		return indexed{v.Kind, v.Name, path.Base(v.Path)}
	}
	return indexed{kind: v.Kind, name: v.Name}
}

// manifestFormat is also raised when IndexValues gives others for the same vertex: X rows are not
// listed, they follow from kind and name.
const manifestFormat = 2

// listed are the kinds of rows that a manifest has hashes of, in their order there.
var listed = [...]byte{RowVertex, RowDoc, RowOut, RowIn}

// manifestRows returns the F rows: part 0 has the header, every part has groups of rows, one for
// each vertex that the owner has rows of.
//
//	+-----+-------------------------------------------------------------+--------+
//	| fmt | repo path hash16 status lines unresolved (part 0 only)      | group* |
//	+-----+-------------------------------------------------------------+--------+
//	group | id16 | number of N, D, O, I rows | of an N row: kind name, of a file base | hash8* |
func (f *OwnerFacts) manifestRows(owner OwnerID, vs []*Vertex, rest [len(listed)][]Row) []Row {
	var parts []Row
	e := into([]byte{manifestFormat})
	e.Uint(uint64(f.Repo))
	e.String(f.Path)
	e.Raw(f.ContentHash[:])
	e.Byte(byte(f.Status))
	e.Uint(uint64(f.Lines))
	e.Uint(uint64(f.Unresolved))
	for id := leastVertex(&rest); id != nil; id = leastVertex(&rest) {
		var group [len(listed)][]Row
		e.Raw(id)
		for i, of := range rest {
			n := 0
			for n < len(of) && bytes.Equal(vertexOf(of[n]), id) {
				n++
			}
			group[i], rest[i] = of[:n], of[n:]
			e.Uint(uint64(n))
		}
		if len(group[0]) > 0 {
			indexedOf(vs[0]).encode(&e)
			vs = vs[1:]
		}
		for _, of := range group {
			for _, r := range of {
				e.U64(xxhash.Sum64(r.Value))
			}
		}
		if len(e.B) >= maxPart {
			parts = append(parts, Row{ownerRowKey(f.Home, owner, len(parts)), e.B})
			e.B = []byte{manifestFormat}
		}
	}
	if len(e.B) > 1 || len(parts) == 0 {
		parts = append(parts, Row{ownerRowKey(f.Home, owner, len(parts)), e.B})
	}
	return parts
}

func vertexOf(r Row) []byte { return r.Key[1 : 1+idLen] }

// leastVertex returns the smallest vertex that any of the lists begins with, nil if all are empty.
func leastVertex(lists *[len(listed)][]Row) (least []byte) {
	for _, of := range lists {
		if len(of) > 0 && (least == nil || bytes.Compare(vertexOf(of[0]), least) < 0) {
			least = vertexOf(of[0])
		}
	}
	return least
}

func (x indexed) encode(e *encoder) {
	e.Byte(byte(x.kind))
	e.String(x.name)
	if x.kind == File {
		e.String(x.base)
	}
}

func decodeIndexed(d *decoder) indexed {
	x := indexed{kind: VertexKind(d.Byte()), name: d.String()}
	if x.kind == File {
		x.base = d.String()
	}
	if !x.kind.Valid() {
		d.Fail()
	}
	return x
}

// decodeManifest decodes the F rows of one owner, given in the order of their parts.
func decodeManifest(rows []Row) (m manifest, err error) {
	const op, what = "graph.Manifest", "owner row"
	m.hashes, m.indexed = map[string]uint64{}, map[VertexID]indexed{}
	m.add(rows...)
	for i, r := range rows {
		info, err := ParseRow(r.Key)
		if err != nil {
			return m, err
		}
		if info.Kind != RowOwner || int(info.Part) != i || i > 0 && info.Owner != m.owner {
			return m, Errorf(op, KindCorrupt, "owner %x: part %d is not where it belongs",
				uint64(info.Owner), info.Part)
		}
		d := from(r.Value)
		if err := d.checkVersion(op, what, manifestFormat); err != nil {
			return m, err
		}
		if i == 0 {
			m.head(&d, info)
		}
		for len(d.B) > 0 {
			m.group(&d)
		}
		if err := d.done(op, what); err != nil {
			return m, err
		}
	}
	return m, nil
}

func (m *manifest) head(d *decoder, info RowInfo) {
	m.owner = info.Owner
	m.add(repoRow(RepoID(d.Uint()), info.Slot, m.owner))
	d.Bytes() // path
	copy(m.contents[:], d.Take(uint64(len(m.contents))))
	_, _, _ = d.Byte(), d.Uint32(), d.Uint32() // status, lines, unresolved
}

func (m *manifest) add(rows ...Row) {
	for _, r := range rows {
		m.hashes[string(r.Key)] = xxhash.Sum64(r.Value)
	}
}

// group reads the rows of one vertex.
func (m *manifest) group(d *decoder) {
	const hashLen = 8
	id := d.id()
	var counts [len(listed)]int
	for i := range counts {
		counts[i] = d.Count(hashLen)
	}
	if counts[0] > 0 {
		m.indexed[id] = decodeIndexed(d)
	}
	for i, n := range counts {
		for part := 0; part < n && !d.Bad; part++ {
			key := edgeRowKey(listed[i], id, m.owner, part)
			if listed[i] == RowVertex || listed[i] == RowDoc {
				key = key[:len(key)-partLen]
			}
			m.hashes[string(key)] = d.U64()
		}
	}
}

// ContentsOf returns the hash of the contents that the first F row of an owner names.
func ContentsOf(first Row) ([16]byte, error) {
	m, err := decodeManifest([]Row{first})
	return m.contents, err
}

// Diff returns the rows that turn what an owner wrote, of which base has the F rows in order, into
// what it says now: changed and new ones in the order of Rows, then gone ones as tombstones. Nil
// facts delete the owner. X rows, which are most, are made only of fragments that were renamed.
func Diff(base []Row, now *OwnerFacts) (out []Row, err error) {
	m, err := decodeManifest(base)
	if err != nil {
		return nil, err
	}
	if now != nil {
		out = now.rows(func(v *Vertex) bool {
			same := m.indexed[v.ID] == indexedOf(v)
			if same {
				delete(m.indexed, v.ID)
			}
			return !same
		})
	}
	for id, x := range m.indexed {
		m.add(indexRows(m.owner, &Vertex{ID: id, Kind: x.kind, Name: x.name, Path: x.base}, nil)...)
	}
	out = slices.DeleteFunc(out, func(r Row) bool {
		hash, had := m.hashes[string(r.Key)]
		delete(m.hashes, string(r.Key))
		return had && hash == xxhash.Sum64(r.Value)
	})
	for _, key := range slices.Sorted(maps.Keys(m.hashes)) {
		out = append(out, Row{Key: []byte(key)})
	}
	return out, nil
}
