package changeset

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
)

// Facts are the vertices of one file and the edges that it contributes.
type Facts struct {
	Vertices []graph.Vertex
	Edges    []graph.Adjacency // outgoing
	// Foreign has the keys of the edges' targets outside the repository.
	Foreign map[graph.VertexID]string
}

// Each record begins with one of these bytes.
const (
	vertexRecord  = 'v'
	foreignRecord = 'f'
	edgesRecord   = 'e'
)

// Encode returns the wire form of a file's facts, without documentation comments.
func Encode(f *graph.OwnerFacts) (b []byte) {
	for _, v := range f.Vertices {
		v.Doc = ""
		b = graph.AppendVertex(append(b, vertexRecord), &v)
	}
	named := map[graph.VertexID]bool{}
	for edges := graph.MergeEdges(f.Edges); len(edges) > 0; {
		// Checks do not follow re-exports.
		if key := edges[0].DstKey; graph.IsExportKey(key) && !usage.IsKey(key) {
			edges = edges[1:]
			continue
		}
		list := graph.Adjacency{Vertex: edges[0].Src}
		for ; len(edges) > 0 && edges[0].Src == list.Vertex; edges = edges[1:] {
			e := &edges[0]
			list.Edges = append(list.Edges, graph.HalfEdge{Type: e.Type, Out: true, Other: e.Dst,
				Resolution: e.Resolution, Provenance: e.Provenance, Confidence: e.Confidence,
				Count: e.Count, Sites: e.Sites})
			if e.DstForeign && !named[e.Dst] {
				named[e.Dst] = true
				b = graph.AppendVertex(append(b, foreignRecord),
					&graph.Vertex{ID: e.Dst, Kind: graph.ExternalSymbol, Key: e.DstKey})
			}
		}
		b = graph.AppendAdjacency(append(b, edgesRecord), &list)
	}
	return b
}

// Decode reverses Encode.
func Decode(b []byte) (*Facts, error) {
	f := &Facts{Foreign: map[graph.VertexID]string{}}
	for len(b) > 0 {
		var v *graph.Vertex
		var list *graph.Adjacency
		var err error
		record := b[0]
		if record == edgesRecord {
			list, b, err = graph.TakeAdjacency(b[1:])
		} else {
			v, b, err = graph.TakeVertex(b[1:])
		}
		switch {
		case err == nil && record == edgesRecord:
			f.Edges = append(f.Edges, *list)
		case err == nil && record == vertexRecord && v.Kind.Valid():
			f.Vertices = append(f.Vertices, *v)
		case err == nil && record == foreignRecord:
			f.Foreign[v.ID] = v.Key
		default:
			return nil, graph.Errorf("changeset.Decode", graph.KindInvalid, "the facts are malformed").
				WithRemedy("use a client of the cluster's version")
		}
	}
	return f, nil
}
