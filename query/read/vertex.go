package read

import (
	"fmt"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/value"
)

// Vertex is a vertex as a running query holds it: one per id, so that pointers are compared. Rows
// hold the value in it. Props is nil until it was fetched, and may be dropped to save memory.
type Vertex struct {
	value.Vertex
	Props *graph.Vertex
	doc   bool   // Props has the documentation
	asked bool   // for, by the Fetch under way
	paged bool   // it goes with its page
	hash  uint32 // of its id
	r     *Reader
}

// VertexOf returns the vertex that a row holds; ok is false for other values.
func VertexOf(v any) (*Vertex, bool) {
	if u, ok := v.(*value.Vertex); ok {
		h, ok := u.Content.(*Vertex)
		return h, ok
	}
	return nil, false
}

// Read returns the properties of a vertex. They were fetched with the batch; that they were
// dropped since is rare.
func (v *Vertex) Read(doc bool) (*graph.Vertex, error) {
	if v.Props == nil || doc && !v.doc {
		if err := v.r.Fetch(v.r.ctx, []*Vertex{v}, doc); err != nil {
			return nil, err
		}
	}
	return v.Props, nil
}

// LoadLabels implements value.Content: the kind comes first, then what Cypher gave.
func (v *Vertex) LoadLabels() ([]string, error) {
	p, err := v.Read(false)
	switch {
	case err != nil:
		return nil, err
	case graph.IsMade(p.Key) || p.Kind == graph.KindNone:
		return p.Labels, nil
	}
	return append([]string{p.Kind.String()}, p.Labels...), nil
}

// LoadProperty implements value.Content.
func (v *Vertex) LoadProperty(key string) (any, error) {
	p, err := v.Read(key == "doc")
	if err != nil {
		return nil, err
	}
	return v.r.env.Load(vertexProperty(p, key, v.r.snap)), nil
}

// LoadProperties implements value.Content.
func (v *Vertex) LoadProperties() (map[string]any, error) {
	p, err := v.Read(true)
	if err != nil {
		return nil, err
	}
	out := v.r.loaded(p.Properties)
	for _, info := range graph.VertexProperties {
		if x := vertexProperty(p, info.Name, v.r.snap); x != nil {
			out[info.Name] = x
		}
	}
	return out, nil
}

// Properties returns one property of each vertex.
func (r *Reader) Properties(of []*graph.Vertex, key string) []any {
	out := make([]any, len(of))
	for i, v := range of {
		out[i] = r.env.Load(vertexProperty(v, key, r.snap))
	}
	return out
}

// loaded returns stored properties as Cypher computes with them.
func (r *Reader) loaded(props graph.Properties) map[string]any {
	out := make(map[string]any, len(props))
	for name, v := range props {
		out[name] = r.env.Load(v)
	}
	return out
}

// vertexProperty returns a property of a vertex: what Cypher gave it, else, for what ingest gave,
// the one of the schema; nil for what the vertex does not have.
func vertexProperty(v *graph.Vertex, name string, snap *Snapshot) any {
	if len(v.Properties) > 0 {
		if x, ok := v.Properties[name]; ok {
			return x
		}
	}
	if v.Kind == graph.KindNone || v.Repo == 0 && graph.IsMade(v.Key) { // the key is a cache miss
		return nil
	}
	switch name {
	case "name":
		return text(v.Name)
	case "qualified_name":
		return text(QualifiedName(v))
	case "key":
		return text(v.Key)
	case "kind":
		return v.Kind.String()
	case "repo":
		return text(snap.RepoName(v.Repo))
	case "path":
		return text(v.Path)
	case "language":
		return text(v.Lang)
	case "signature":
		return text(v.Signature)
	case "doc":
		return text(v.Doc)
	case "status":
		return text(v.Status.String())
	case "reason":
		return text(v.Reason)
	case "body_hash":
		if v.BodyHash == 0 {
			return nil
		}
		return fmt.Sprintf("%016x", v.BodyHash)
	case "method", "route":
		return endpointProperty(v, name)
	}
	if flag, ok := flagNames[name]; ok {
		if pointedKinds.Has(v.Kind) {
			return nil
		}
		return v.Has(flag)
	}
	return numberProperty(v, name)
}

// endpointProperty returns a part of an endpoint's name, which is its method and its path.
func endpointProperty(v *graph.Vertex, name string) any {
	if v.Kind != graph.Endpoint {
		return nil
	}
	method, route, _ := strings.Cut(v.Name, " ")
	if name == "method" {
		return method
	}
	return route
}

// pointedKinds are the kinds of vertices that nobody describes.
var pointedKinds = graph.NewKindSet(graph.ExternalSymbol, graph.UnresolvedRef)

// flagNames are the properties that are either there or not.
var flagNames = map[string]graph.Flags{
	"exported": graph.FlagExported, "test": graph.FlagTest, "generated": graph.FlagGenerated,
	"abstract": graph.FlagAbstract, "static": graph.FlagStatic, "async": graph.FlagAsync,
	"final": graph.FlagFinal,
}

func numberProperty(v *graph.Vertex, name string) any {
	switch name {
	case "line":
		return number(v.Span.Line)
	case "end_line":
		return number(v.Span.EndLine)
	case "column":
		return number(v.Span.Column)
	case "complexity":
		return number(v.Complexity)
	case "cognitive":
		return fromOne(v.Cognitive)
	case "arity":
		return fromOne(v.Arity)
	case "loc":
		if v.Span.Line == 0 || v.Span.EndLine < v.Span.Line {
			return nil
		}
		return int64(v.Span.EndLine-v.Span.Line) + 1
	case "size":
		if v.Kind != graph.File {
			return nil
		}
		return int64(v.Size)
	}
	return nil
}

func text(s string) any {
	if s == "" {
		return nil
	}
	return s
}

// fromOne returns a figure that counts from 1 because zero is unknown.
func fromOne(n uint32) any {
	if n == 0 {
		return nil
	}
	return int64(n) - 1
}

func number(n uint32) any {
	if n == 0 {
		return nil
	}
	return int64(n)
}
