package shardsearch

import (
	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/graph/wire"
)

const format = 1

// Encode returns the request's wire form.
func (r *Request) Encode() []byte {
	e := &wire.Encoder{B: []byte{format, byte(r.Op), byte(r.Accuracy), r.Section}}
	e.String(r.Model.ID)
	putUints(e, uint64(r.Model.Dim), uint64(r.K), uint64(r.Part), uint64(r.Filter.Repo),
		uint64(r.Filter.Kinds))
	putRef(e, r.Document)
	putStats(e, r.Stats)
	e.Bytes(document.ConvertCodes[byte](r.Vector))
	for _, list := range [][]string{r.Terms, r.Filter.Languages, r.Filter.Paths} {
		e.Uint(uint64(len(list)))
		for _, s := range list {
			e.String(s)
		}
	}
	e.Uint(uint64(len(r.Filter.IDs)))
	for id := range r.Filter.IDs {
		e.Raw(id[:])
	}
	return e.B
}

// DecodeRequest reverses Request.Encode.
func DecodeRequest(data []byte) (*Request, error) {
	d := &wire.Decoder{B: data}
	version := d.Byte()
	r := &Request{Op: Op(d.Byte()), Accuracy: Accuracy(d.Byte()), Section: d.Byte(),
		Model: Model{d.String(), int(d.Uint32())}, K: int(d.Uint32()), Part: int(d.Uint32()),
		Filter:   Filter{Repo: graph.RepoID(d.Uint()), Kinds: graph.KindSet(d.Uint())},
		Document: takeRef(d), Stats: takeStats(d), Vector: document.ConvertCodes[int8](d.Bytes())}
	for _, list := range []*[]string{&r.Terms, &r.Filter.Languages, &r.Filter.Paths} {
		for range d.Count(1) {
			*list = append(*list, d.String())
		}
	}
	r.Filter.IDs = map[graph.VertexID]bool{}
	for range d.Count(len(graph.VertexID{})) {
		r.Filter.IDs[takeID(d)] = true
	}
	return r, finish(d, version)
}

// Encode returns the response's wire form.
func (r *Response) Encode() []byte {
	e := &wire.Encoder{B: []byte{format}}
	e.Bool(r.Loading)
	e.Bool(r.Found)
	putUints(e, uint64(r.Damaged), uint64(r.Slot), uint64(r.NextPart))
	e.Bytes(r.Data)
	putStats(e, r.Stats)
	e.Uint(uint64(len(r.Candidates)))
	for _, c := range r.Candidates {
		e.Raw(c.ID[:])
		putUints(e, uint64(c.Kind), uint64(c.Flags), uint64(c.Line), uint64(c.EndLine))
		e.String(c.Name)
		e.String(c.Container)
		putRef(e, c.File.Ref)
		e.Uint(uint64(c.File.Repo))
		e.String(c.File.Path)
		putUints(e, c.Key, uint64(uint32(c.Text)), uint64(uint32(c.Vector)))
		e.Bool(c.HasVector)
	}
	return e.B
}

// DecodeResponse reverses Response.Encode.
func DecodeResponse(data []byte) (*Response, error) {
	d := &wire.Decoder{B: data}
	version := d.Byte()
	r := &Response{Loading: d.Bool(), Found: d.Bool(), Damaged: int(d.Uint32()),
		Slot: graph.Slot(d.Uint()), NextPart: int(d.Uint32()), Data: d.Bytes(), Stats: takeStats(d)}
	for range d.Count(len(graph.VertexID{})) {
		s := &Symbol{ID: takeID(d), Kind: graph.VertexKind(d.Uint()), Flags: graph.Flags(d.Uint()),
			Line: d.Uint32(), EndLine: d.Uint32(), Name: d.String(), Container: d.String(),
			File: &File{takeRef(d), graph.RepoID(d.Uint()), d.String()}}
		r.Candidates = append(r.Candidates,
			Candidate{s, d.Uint(), int32(d.Uint32()), int32(d.Uint32()), d.Bool()})
	}
	return r, finish(d, version)
}

func finish(d *wire.Decoder, version byte) error {
	const op = "shardsearch.Decode"
	switch {
	case version != format:
		return graph.Errorf(op, graph.KindUnsupported, "search message has format %d, not %d", version,
			format)
	case d.Bad || len(d.B) > 0:
		return graph.Errorf(op, graph.KindInvalid, "search message is malformed")
	}
	return nil
}

func putUints(e *wire.Encoder, values ...uint64) {
	for _, v := range values {
		e.Uint(v)
	}
}

func putRef(e *wire.Encoder, r document.Ref) { putUints(e, uint64(r.Slot), uint64(r.Owner)) }

func takeRef(d *wire.Decoder) document.Ref {
	return document.Ref{Slot: graph.Slot(d.Uint()), Owner: graph.OwnerID(d.Uint())}
}

func takeID(d *wire.Decoder) (id graph.VertexID) {
	copy(id[:], d.Take(uint64(len(id))))
	return id
}

func putStats(e *wire.Encoder, s fulltext.Stats) {
	putUints(e, uint64(s.Docs), uint64(s.Length), uint64(len(s.Freq)))
	for _, n := range s.Freq {
		e.Uint(uint64(n))
	}
}

func takeStats(d *wire.Decoder) fulltext.Stats {
	s := fulltext.Stats{Docs: int64(d.Uint()), Length: int64(d.Uint())}
	for range d.Count(1) {
		s.Freq = append(s.Freq, int64(d.Uint()))
	}
	return s
}
