package graph

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph/camel"
)

// OwnerFacts is everything that one owner (a file as one source sees it) says.
type OwnerFacts struct {
	Repo        RepoID
	Path        string // relative to the repository's root; with Source it makes the owner
	Source      Source
	Home        Slot // slot of the file's package or module: where its F rows live
	ContentHash [16]byte
	Status      FileStatus
	Lines       uint32
	Unresolved  uint32 // calls whose target is not known
	Vertices    []Vertex
	Edges       []Edge // from vertices to anything; several of one (src, type, dst) are merged
}

// Owner returns the owner id.
func (f *OwnerFacts) Owner() OwnerID { return OwnerOf(f.Repo, f.Source, f.Path) }

// OwnerRef names an owner and says where its F rows are.
type OwnerRef struct {
	Owner OwnerID
	Home  Slot
	Path  string
}

// Rows returns all rows of the owner, F rows last, each group sorted by key. Equal facts give equal
// rows (G5).
func (f *OwnerFacts) Rows() []Row { return f.rows(func(*Vertex) bool { return true }) }

// rows is Rows with the X rows of only some fragments. The others come in order and need no sort.
func (f *OwnerFacts) rows(indexed func(*Vertex) bool) []Row {
	owner, vs := f.Owner(), f.fragments()
	fragments := make([]Row, len(vs))
	var docs []Row
	index := []Row{repoRow(f.Repo, f.Home, owner)}
	for i, v := range vs {
		fragments[i] = Row{vertexRowKey(RowVertex, v.ID, owner), EncodeFragment(v)}
		if v.Doc != "" {
			docs = append(docs, Row{vertexRowKey(RowDoc, v.ID, owner), EncodeDoc(clip(v.Doc))})
		}
		if indexed(v) {
			index = indexRows(owner, v, index)
		}
	}
	SortRows(index)
	index = slices.CompactFunc(index, func(a, b Row) bool { return bytes.Equal(a.Key, b.Key) })
	out, in := f.edgeRows(owner)
	return slices.Concat(docs, in, fragments, out, index,
		f.manifestRows(owner, vs, [...][]Row{fragments, docs, out, in}))
}

// SortRows sorts rows by key.
func SortRows(rows []Row) {
	slices.SortFunc(rows, func(a, b Row) int { return bytes.Compare(a.Key, b.Key) })
}

// repoRow lists an owner under its repository.
func repoRow(repo RepoID, at Slot, owner OwnerID) Row {
	var home VertexID
	home[0], home[1] = byte(at>>8), byte(at)
	return Row{indexRowKey(IndexRepo, RepoIndexValue(repo), home, owner), present}
}

// present is the value of an index row.
var present = []byte{1}

// fragments returns the vertices sorted by id. One owner gives one fragment of each: the first in
// the file.
func (f *OwnerFacts) fragments() []*Vertex {
	vs := make([]*Vertex, len(f.Vertices))
	for i := range f.Vertices {
		vs[i] = &f.Vertices[i]
	}
	slices.SortStableFunc(vs, func(a, b *Vertex) int {
		return cmp.Or(compareIDs(&a.ID, &b.ID), cmp.Compare(a.Span.Line, b.Span.Line))
	})
	return slices.CompactFunc(vs, func(a, b *Vertex) bool { return a.ID == b.ID })
}

func clip(doc string) string {
	if len(doc) > MaxDoc {
		doc = strings.ToValidUTF8(doc[:MaxDoc], "")
	}
	return doc
}

func indexRows(owner OwnerID, v *Vertex, rows []Row) []Row {
	for ix := IndexKind; ix < indexes; ix++ {
		for _, value := range IndexValues(ix, v) {
			rows = append(rows, Row{indexRowKey(ix, value, v.ID, owner), present})
		}
	}
	return rows
}

// IndexValues returns the values under which an index holds a fragment, sorted, each once. The
// index of repositories holds owners, not vertices, and gives none.
func IndexValues(ix Index, v *Vertex) []string {
	switch ix {
	case IndexKind:
		var out []string
		for _, k := range v.KindSet().List() {
			out = append(out, KindIndexValue(k))
		}
		return out
	case IndexName, IndexNameLower:
		switch { // nobody looks for what has no name by its name
		case v.Name == "":
			return nil
		case ix == IndexName:
			return []string{v.Name}
		}
		return []string{strings.ToLower(v.Name)}
	case IndexCamel:
		lower := strings.ToLower(v.Name)
		return slices.DeleteFunc(camel.Parts(v.Name), func(p string) bool { return p == lower })
	case IndexPath:
		if v.Kind == File {
			return []string{path.Base(v.Path)}
		}
	case IndexLabel:
		return v.Labels
	}
	return nil
}

func (f *OwnerFacts) edgeRows(owner OwnerID) (out, in []Row) {
	edges := pointers(MergeEdges(f.Edges))
	for i := 0; i < len(edges); {
		n := i
		for n < len(edges) && edges[n].Src == edges[i].Src {
			n++
		}
		for part, value := range encodeOut(edges[i:n]) {
			out = append(out, Row{edgeRowKey(RowOut, edges[i].Src, owner, part), value})
		}
		i = n
	}
	slices.SortFunc(edges, func(a, b *Edge) int {
		if c := compareIDs(&a.Dst, &b.Dst); c != 0 {
			return c
		}
		return cmp.Or(cmp.Compare(a.Type, b.Type), compareIDs(&a.Src, &b.Src))
	})
	for i := 0; i < len(edges); {
		n := i
		for n < len(edges) && edges[n].Dst == edges[i].Dst {
			n++
		}
		for part, value := range encodeIn(edges[i:n]) {
			in = append(in, Row{edgeRowKey(RowIn, edges[i].Dst, owner, part), value})
		}
		i = n
	}
	return out, in
}

// pointers are what is sorted instead of edges, which are large.
func pointers(edges []Edge) []*Edge {
	out := make([]*Edge, len(edges))
	for i := range edges {
		out[i] = &edges[i]
	}
	return out
}

// MergeEdges sorts by source, type and target and merges edges that occur several times: the
// better evidence wins, counts add up, sites are sorted and bounded: whatever the order of equal
// ones. No count counts as 1.
func MergeEdges(in []Edge) []Edge {
	sorted := pointers(in)
	slices.SortFunc(sorted, compareEdge)
	out := make([]Edge, 0, len(in))
	for _, x := range sorted {
		e := *x
		if e.Count == 0 {
			e.Count = 1
		}
		if n := len(out); n > 0 && compareEdge(&out[n-1], &e) == 0 {
			p := &out[n-1]
			if (evidence{e.Resolution, e.Provenance, e.Confidence}).better(
				evidence{p.Resolution, p.Provenance, p.Confidence}) {
				p.Resolution, p.Provenance, p.Confidence = e.Resolution, e.Provenance, e.Confidence
			}
			p.Count += e.Count
			p.Sites = append(slices.Clip(p.Sites), e.Sites...)
			continue
		}
		out = append(out, e)
	}
	for i := range out {
		s := out[i].Sites
		if !slices.IsSortedFunc(s, compareSites) {
			s = slices.SortedFunc(slices.Values(s), compareSites)
		}
		out[i].Sites = s[:min(len(s), MaxSites)]
	}
	return out
}

func compareEdge(a, b *Edge) int {
	if c := compareIDs(&a.Src, &b.Src); c != 0 {
		return c
	}
	if a.Type != b.Type {
		return cmp.Compare(a.Type, b.Type)
	}
	return compareIDs(&a.Dst, &b.Dst)
}

// compareIDs is bytes.Compare without a call: sorts of edges do little else.
func compareIDs(a, b *VertexID) int {
	x, y := binary.BigEndian.Uint64(a[:]), binary.BigEndian.Uint64(b[:])
	if x == y {
		x, y = binary.BigEndian.Uint64(a[8:]), binary.BigEndian.Uint64(b[8:])
	}
	return cmp.Compare(x, y)
}
