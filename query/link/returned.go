package link

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// Ingest reads one repository at a time, so in lib.New().Pay() it leaves Pay unresolved. A query
// links such a call to K.Pay if its caller also uses something of the library that returns a K.
// Nothing is stored, so no dependant is out of date when the library changes.

// Limits of that search. The calls stay in the gap for unresolved calls, linked or not.
const (
	maxFlowCallers = 1024 // examined for one method
	maxFlowUses    = 2048 // of one type
	maxFlowEdges   = 1 << 16
	maxFlowChain   = 4 // calls and fields between the library's function and the method
)

var (
	valueKinds = graph.NewKindSet(graph.Field, graph.Variable, graph.Constant)
	useEdges   = graph.NewEdgeSet(graph.Calls, graph.CallReference, graph.References,
		graph.Instantiates, graph.UsesType, graph.UnresolvedCall)
)

// flows caches, for one request, what callers use and where values of a type come from.
type flows struct {
	*Linker
	uses    map[*read.Vertex]map[graph.VertexID]bool
	sources map[*read.Vertex][]*graph.Vertex
	edges   int // read so far
}

// callsOnReturned returns the unresolved calls in other repositories that are probably calls of the
// methods among defs.
func (l *Linker) callsOnReturned(ctx context.Context, defs []*graph.Vertex) ([]Link, error) {
	if !l.severalRepositories() {
		return nil, nil
	}
	if l.flows == nil {
		l.flows = &flows{Linker: l, uses: map[*read.Vertex]map[graph.VertexID]bool{},
			sources: map[*read.Vertex][]*graph.Vertex{}}
	}
	var methods []*graph.Vertex
	var names []*read.Vertex
	for _, p := range defs {
		if p.Kind == graph.Method && p.Path != "" {
			methods = append(methods, p)
			names = append(names, l.r.Vertex(graph.IDOf(graph.UnresolvedKey(p.Name))))
		}
	}
	if err := l.r.Fetch(ctx, names, false); err != nil {
		return nil, err
	}
	var out []Link
	for i, m := range methods {
		if l.flows.edges > maxFlowEdges {
			break
		}
		if p := names[i].Props; p != nil && p.Kind != graph.UnresolvedRef {
			continue
		}
		links, err := l.flows.callers(ctx, m, names[i])
		if err != nil {
			return out, err
		}
		out = append(out, links...)
	}
	return out, nil
}

// callers returns the calls of an unresolved name that are made on the type of method m.
func (f *flows) callers(ctx context.Context, m *graph.Vertex, name *read.Vertex) ([]Link, error) {
	links, err := f.incoming(ctx, name, graph.NewEdgeSet(graph.UnresolvedCall), maxFlowCallers)
	if err != nil {
		return nil, err
	}
	links = slices.DeleteFunc(links, func(in Link) bool {
		return in.Stored.Src.Props.Repo == m.Repo || !MayCall(in.Stored.Src.Props, m)
	})
	if len(links) == 0 {
		return nil, nil
	}
	if err := f.readUses(ctx, sourceVertices(links)); err != nil {
		return nil, err
	}
	var out []Link
	for _, in := range links {
		ok, err := f.reaches(ctx, in.Stored.Src, m, maxFlowChain, map[graph.VertexID]bool{})
		if err != nil {
			return nil, err
		}
		if ok {
			in.Target, in.Edge.Type, in.Edge.Resolution = f.r.Vertex(m.ID), graph.Calls, graph.Heuristic
			out = append(out, in)
		}
	}
	return out, nil
}

// incoming returns the first edges into v, with their sources fetched.
func (f *flows) incoming(ctx context.Context, v *read.Vertex, types graph.EdgeSet, limit int) (
	[]Link, error) {
	var links []Link
	spec := graph.ExpandSpec{In: true, Types: types}
	err := f.r.Expand(ctx, []*read.Vertex{v}, spec, func(_ int, edges []graph.HalfEdge) error {
		f.edges += len(edges)
		for _, e := range edges[:min(len(edges), limit)] {
			links = append(links, Link{Target: v, Edge: e,
				Stored: read.EdgeID{Src: f.r.Vertex(e.Other), Type: e.Type, Dst: v}})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return links, f.r.Fetch(ctx, sourceVertices(links), false)
}

// readUses records what callers use: directly, and through the variables and fields they read.
func (f *flows) readUses(ctx context.Context, callers []*read.Vertex) error {
	callers = slices.DeleteFunc(callers, func(v *read.Vertex) bool { return f.uses[v] != nil })
	for _, v := range callers {
		f.uses[v] = map[graph.VertexID]bool{}
	}
	var values, readers []*read.Vertex
	spec := graph.ExpandSpec{Out: true, Types: useEdges}
	err := f.r.Expand(ctx, callers, spec, func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			if f.uses[callers[i]][e.Other] = true; e.Type == graph.References {
				values, readers = append(values, f.r.Vertex(e.Other)), append(readers, callers[i])
			}
		}
		f.edges += len(edges)
		return nil
	})
	if err != nil {
		return err
	}
	return f.r.Expand(ctx, values, spec, func(i int, edges []graph.HalfEdge) error {
		for _, e := range edges {
			f.uses[readers[i]][e.Other] = true
		}
		f.edges += len(edges)
		return nil
	})
}

// reaches reports whether a caller can get a value of the type that member belongs to.
func (f *flows) reaches(ctx context.Context, caller *read.Vertex, member *graph.Vertex, chain int,
	seen map[graph.VertexID]bool) (bool, error) {
	sources, err := f.sourcesOf(ctx, f.r.Vertex(member.ID))
	if err != nil {
		return false, err
	}
	uses := f.uses[caller]
	for _, s := range sources {
		if uses[s.ID] || slices.ContainsFunc(f.candidateIDs(s.ID), func(id graph.VertexID) bool {
			return uses[id]
		}) {
			return true, nil
		}
	}
	for _, s := range sources {
		called := s.Kind == graph.Method && uses[graph.IDOf(graph.UnresolvedKey(s.Name))]
		if chain > 1 && !seen[s.ID] && (called || s.Kind == graph.Field) {
			seen[s.ID] = true
			if ok, err := f.reaches(ctx, caller, s, chain-1, seen); ok || err != nil {
				return ok, err
			}
		}
	}
	return false, nil
}

// sourcesOf returns the type of a member, its direct subtypes, and the definitions that yield a
// value of one of these.
func (f *flows) sourcesOf(ctx context.Context, member *read.Vertex) ([]*graph.Vertex, error) {
	out, known := f.sources[member]
	if known {
		return out, nil
	}
	types, err := f.incoming(ctx, member, graph.NewEdgeSet(graph.Contains), maxFlowUses)
	if err != nil {
		return nil, err
	}
	mentions := graph.NewEdgeSet(graph.UsesType, graph.Instantiates, graph.References, graph.Calls,
		graph.Extends, graph.Embeds)
	for i, owners := 0, len(types); i < len(types) && f.edges <= maxFlowEdges; i++ {
		t := types[i].Stored.Src.Props
		if t == nil || !graph.TypeKinds.Has(t.Kind) {
			continue
		}
		out = append(out, t)
		users, err := f.incoming(ctx, types[i].Stored.Src, mentions, maxFlowUses)
		if err != nil {
			return nil, err
		}
		for _, in := range users {
			if e := in.Edge.Type; e == graph.Extends || e == graph.Embeds {
				if i < owners {
					types = append(types, in)
				}
			} else if yields(in.Stored.Src.Props, t.Name, e) {
				out = append(out, in.Stored.Src.Props)
			}
		}
	}
	f.sources[member] = out
	return out, f.findNames(ctx, out)
}

// yields reports whether v, which has an edge to a type, gives its users a value of that type.
func yields(v *graph.Vertex, typeName string, edge graph.EdgeType) bool {
	if v.Kind != graph.Function && v.Kind != graph.Method {
		return valueKinds.Has(v.Kind)
	}
	words := strings.FieldsFunc(resultOf(v), func(r rune) bool {
		return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
	if len(words) == 0 && v.Lang != "go" && v.Lang != "rust" { // it may be undeclared
		return edge == graph.Instantiates || edge == graph.Calls
	}
	return slices.Contains(words, typeName) || slices.Contains(words, "Self")
}

// resultOf returns the part of a callable's signature that declares its result.
func resultOf(v *graph.Vertex) string {
	signature := v.Signature
	if v.Lang == "go" && v.Kind == graph.Method { // skip the receiver
		_, signature, _ = strings.Cut(signature, ")")
	}
	open := strings.Index(signature, v.Name+"(")
	if open < 0 {
		open = strings.IndexByte(signature, '(')
	}
	if open < 0 {
		return ""
	}
	if v.Lang == "java" || v.Lang == "csharp" || v.Lang == "cpp" {
		return signature[:open]
	}
	depth := 0
	for i := open; i < len(signature); i++ {
		switch signature[i] {
		case '(':
			depth++
		case ')':
			if depth--; depth == 0 {
				return signature[i+1:]
			}
		}
	}
	return ""
}

func sourceVertices(links []Link) []*read.Vertex {
	out := make([]*read.Vertex, len(links))
	for i := range links {
		out[i] = links[i].Stored.Src
	}
	return out
}
