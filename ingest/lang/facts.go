package lang

import (
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Symbol is the identity of something that can be pointed at.
type Symbol struct {
	Key     string
	ID      graph.VertexID
	Foreign bool // this repository does not define it
}

// NewSymbol returns the symbol of a key.
func NewSymbol(key string) *Symbol { return &Symbol{Key: key, ID: graph.IDOf(key)} }

// Facts collects what one file says.
type Facts struct {
	Owner *graph.OwnerFacts
	file  *File
	tree  *Tree
	Self  *Symbol            // the file's own vertex
	other map[string]*Symbol // Foreign symbols by key
	loose map[string]*Symbol // those of unresolved references by name
	edges map[edgeKey]int    // place in Owner.Edges

	// Before is an earlier text of the file whose facts are at hand. A resolver may then look at the
	// function alone in which the text differs (Tree.Edited), if it sets Part.
	Before []byte
	Part   bool

	// Trace, if not nil, gets everything that is said of a place, with its offset.
	Trace *Trace
	Notes Notes
}

type edgeKey struct {
	src, dst graph.VertexID
	typ      graph.EdgeType
}

// SetTree tells which tree the places given to the other methods are in.
func (f *Facts) SetTree(t *Tree) {
	f.tree = t
	t.meter = newMeter(len(t.n)) // this pass has steps of its own
}

// Tree returns what SetTree was given, nil before that. It lives until its parser parses again.
func (f *Facts) Tree() *Tree { return f.tree }

// NewFacts returns a collector that fills in owner.
func NewFacts(owner *graph.OwnerFacts, f *File) *Facts {
	return &Facts{Owner: owner, file: f, other: map[string]*Symbol{}, edges: map[edgeKey]int{},
		loose: map[string]*Symbol{},
		Self:  NewSymbol(FileKey(owner.Repo, f.Path))}
}

// RepositoryKey returns the key of a repository's vertex.
func RepositoryKey(repo graph.RepoID) string {
	return graph.PathKey(repo, []string{"."})
}

// FileKey returns the key of a file's or directory's vertex.
func FileKey(repo graph.RepoID, p string) string {
	if p == "" {
		return RepositoryKey(repo)
	}
	return graph.PathKey(repo, strings.Split(p, "/"))
}

// Scope is a Definition whose body is being looked at: what edges start from.
type Scope struct {
	Sym  *Symbol
	Line uint32 // first line of the Definition
}

// FileScope is where top-level code belongs.
func (f *Facts) FileScope() Scope { return Scope{f.Self, 1} }

// Foreign returns the symbol of a key that this repository does not define.
func (f *Facts) Foreign(key string) *Symbol {
	s := f.other[key]
	if s == nil {
		s = NewSymbol(key)
		s.Foreign = true
		f.other[key] = s
	}
	return s
}

// Evidence is how an edge was concluded.
type Evidence struct {
	Resolution graph.Resolution
	Provenance graph.Provenance
	Confidence uint8
}

// The evidence that extractors have.
var (
	BySyntax  = Evidence{graph.Exact, graph.FromSyntax, 100}
	ByImport  = Evidence{graph.Exact, graph.FromImport, 100}
	ByType    = Evidence{graph.Exact, graph.FromType, 100}
	ByDynamic = Evidence{graph.Dynamic, graph.FromType, 50}
	ByGuess   = Evidence{graph.Heuristic, graph.FromType, 70}
	// ByAlternative is one of several targets, of which the value decides.
	ByAlternative = Evidence{graph.OverloadSet, graph.FromType, 50}
	NoEvidence    = Evidence{graph.ResolutionNone, graph.FromSyntax, 0}
	ByIndex       = Evidence{graph.Exact, graph.FromSCIP, 100}
)

// Edge adds an edge; at is the place in the tree where it occurs, 0 for none. The site is that of
// the name that stands there, not of what qualifies it.
func (f *Facts) Edge(from Scope, t graph.EdgeType, to *Symbol, ev Evidence, at int) {
	var site graph.Site
	if at != 0 {
		at = f.tree.NameOf(at)
		site.Line, site.Column = f.tree.Position(f.tree.n[at].start)
	}
	if f.Trace != nil && at != 0 && to != nil && from.Sym != nil {
		f.Trace.edge(f.tree, at, Mention{Edge: t, Key: to.Key, Foreign: to.Foreign,
			Resolution: ev.Resolution})
	}
	f.EdgeAt(from, t, to, ev, site)
}

// EdgeAt adds an edge that occurs at a place of the file, the zero place for none.
func (f *Facts) EdgeAt(from Scope, t graph.EdgeType, to *Symbol, ev Evidence, at graph.Site) {
	if to == nil || from.Sym == nil {
		return
	}
	k := edgeKey{from.Sym.ID, to.ID, t}
	i, ok := f.edges[k]
	if !ok {
		i = len(f.Owner.Edges)
		f.edges[k] = i
		f.Owner.Edges = append(f.Owner.Edges, graph.Edge{Src: from.Sym.ID, Type: t, Dst: to.ID,
			DstKey: to.Key, DstForeign: to.Foreign, Resolution: ev.Resolution,
			Provenance: ev.Provenance, Confidence: ev.Confidence})
	}
	e := &f.Owner.Edges[i]
	if ev.Resolution < e.Resolution {
		e.Resolution, e.Provenance, e.Confidence = ev.Resolution, ev.Provenance, ev.Confidence
	}
	e.Count++
	if at.Line == 0 || len(e.Sites) >= graph.MaxSites {
		return
	}
	e.Sites = append(e.Sites, graph.Site{Line: at.Line - min(from.Line, at.Line), Column: at.Column})
}

// Unresolved adds a call whose target is not known.
func (f *Facts) Unresolved(from Scope, name string, ev Evidence, at int) {
	const most = 200
	if name == "" || len(name) > most {
		name = "?"
	}
	f.Owner.Unresolved++
	s := f.loose[name]
	if s == nil {
		s = f.Foreign(graph.UnresolvedKey(name))
		f.loose[name] = s
	}
	f.Edge(from, graph.UnresolvedCall, s, ev, at)
}

// Definition is what a language says of a vertex; vertex fills in the rest.
type Definition struct {
	Sym       *Symbol
	Kind      graph.VertexKind
	Name      string
	Node      int    // its span
	At        uint32 // where its name begins, if the tree does not tell
	Signature string
	Doc       string
	Flags     graph.Flags
	Body      int // of a callable, 0 if it has none
	graph.Measures
}

// Vertex adds a vertex and returns the scope of its body.
func (f *Facts) Vertex(d Definition) Scope {
	v := graph.Vertex{ID: d.Sym.ID, Kind: d.Kind, Key: d.Sym.Key, Name: d.Name, Repo: f.Owner.Repo,
		Path: f.file.Path, Lang: f.file.Language, Signature: d.Signature, Doc: d.Doc, Flags: d.Flags,
		Measures: d.Measures, Source: graph.SourceTreeSitter}
	if f.file.Generated {
		v.Flags |= graph.FlagGenerated
	}
	if d.Body != 0 {
		v.BodyHash = f.tree.BodyHash(d.Body)
	}
	if d.Kind.Callable() && d.Node != 0 && d.Measures == (graph.Measures{}) {
		head := d.Node
		if d.Body != 0 {
			head = f.tree.holder(d.Node, d.Body)
		}
		v.Measures = f.tree.Measure(head, d.Body)
	}
	if d.Node != 0 {
		n := f.tree.n[d.Node]
		v.Span.Line, v.Span.Column = f.tree.Position(n.start)
		v.Span.EndLine, v.Span.EndColumn = f.tree.Position(n.end)
		if v.Span.EndColumn == 1 && v.Span.EndLine > v.Span.Line { // it ends with a line's end
			v.Span.EndLine--
		}
	}
	f.Owner.Vertices = append(f.Owner.Vertices, v)
	if f.Trace != nil && d.Node != 0 {
		at := d.At
		if at == 0 {
			at = f.tree.Start(f.tree.naming(d.Node, d.Name))
		}
		f.Trace.Definitions = append(f.Trace.Definitions, Mention{Key: v.Key, Kind: v.Kind, At: at})
	}
	return Scope{d.Sym, max(v.Span.Line, 1)}
}

// Contains adds CONTAINS edges from the given symbols.
func (f *Facts) Contains(child *Symbol, parents ...*Symbol) {
	for _, p := range parents {
		f.Edge(Scope{p, 1}, graph.Contains, child, BySyntax, 0)
	}
}

// MaxSignature is the number of bytes of a signature that are kept.
const MaxSignature = 400

// Child returns the symbol of something declared below another one.
func Child(parent *Symbol, kind graph.DescriptorKind, name string) *Symbol {
	if name == "" { // what does not parse may lack it, a key may not
		name = "?"
	}
	return parent.Below(graph.Descriptor{Kind: kind, Name: name})
}

// Below returns the symbol whose key goes on with a descriptor.
func (parent *Symbol) Below(last graph.Descriptor) *Symbol {
	s := NewSymbol(parent.Key + last.String())
	s.Foreign = parent.Foreign
	return s
}
