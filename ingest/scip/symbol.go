package scip

import (
	"strconv"
	"strings"

	"github.com/scip-code/scip/bindings/go/scip"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// indexer is what is peculiar to a program that writes indexes, found by the scheme of its symbols.
type indexer struct {
	// shape turns a key into the form that our parse gives to such symbols; nil leaves it.
	shape func(*graph.Symbol)
	// encoding holds where a document does not say how it counts columns.
	encoding scip.PositionEncoding
}

const (
	inBytes = scip.PositionEncoding_UTF8CodeUnitOffsetFromLineStart
	inUTF16 = scip.PositionEncoding_UTF16CodeUnitOffsetFromLineStart
)

// indexers are the ones whose keys need a change. Symbols of others keep theirs.
var indexers = map[string]indexer{
	"scip-go":         {shapeGo, inBytes},
	"scip-typescript": {shapeNPM, inUTF16},
	"scip-python":     {shapePython, inUTF16},
	"semanticdb":      {shapeMaven, inUTF16},
	"scip-java":       {shapeMaven, inUTF16},
}

// encodingsOf returns the ways in which an indexer may count columns, in the order to try them.
func encodingsOf(tool string) []scip.PositionEncoding {
	name, _, _ := strings.Cut(tool, " ")
	if x, ok := indexers[name]; ok {
		return []scip.PositionEncoding{x.encoding}
	}
	return []scip.PositionEncoding{inBytes, inUTF16}
}

func isLocal(symbol string) bool { return strings.HasPrefix(symbol, "local ") }

// parse returns the parts of a global symbol, nil if it has none.
func parse(symbol string) *scip.Symbol {
	if isLocal(symbol) {
		return nil
	}
	const mostParts = 100 // names are looked up by their first parts, one after the other
	s, err := scip.ParseSymbol(symbol)
	if err != nil || s.Package == nil || len(s.Descriptors) == 0 || len(s.Descriptors) > mostParts {
		return nil
	}
	return s
}

// keyOf returns the key of a global symbol; false if the graph has no such things: parameters, type
// parameters, and what is inside of a function or of something that has no name.
func keyOf(repo graph.RepoID, symbol string) (graph.Symbol, bool) {
	s := parse(symbol)
	if s == nil {
		return graph.Symbol{}, false
	}
	key := graph.Symbol{Manager: s.Package.Manager, Package: s.Package.Name}
	for _, d := range s.Descriptors {
		kind, ok := descriptorKinds[d.Suffix]
		if !ok || d.Name == "" {
			return graph.Symbol{}, false
		}
		key.Descriptors = append(key.Descriptors, graph.Descriptor{Kind: kind, Name: d.Name,
			Disambiguator: d.Disambiguator})
	}
	if x := indexers[s.Scheme]; x.shape != nil {
		x.shape(&key)
	}
	if key.Package == "" { // without a name it is this repository's only
		key.Package = "repo:" + strconv.FormatUint(uint64(repo), 10)
	}
	for i, d := range key.Descriptors {
		if d.Kind == graph.MetaDesc || d.Kind == graph.MethodDesc && i < len(key.Descriptors)-1 {
			return graph.Symbol{}, false
		}
	}
	return key, len(key.Descriptors) > 0
}

var descriptorKinds = map[scip.Descriptor_Suffix]graph.DescriptorKind{
	scip.Descriptor_Namespace: graph.NamespaceDesc,
	scip.Descriptor_Type:      graph.TypeDesc,
	scip.Descriptor_Term:      graph.TermDesc,
	scip.Descriptor_Method:    graph.MethodDesc,
	scip.Descriptor_Macro:     graph.MethodDesc,
	scip.Descriptor_Meta:      graph.MetaDesc,
}

// shapeGo gives the standard library its module's name.
func shapeGo(s *graph.Symbol) {
	if s.Package == "github.com/golang/go/src" {
		s.Package = "std"
	}
}

// shapePython: a module is its namespace, not a symbol __init__ in it, and distributions are
// compared by their normal names.
func shapePython(s *graph.Symbol) {
	if s.Manager == "python" {
		s.Manager = graph.ManagerPython
	}
	s.Package = lang.DistributionName(s.Package)
	last := len(s.Descriptors) - 1
	if last > 0 && s.Descriptors[last] == (graph.Descriptor{Kind: graph.MetaDesc, Name: "__init__"}) {
		s.Descriptors = s.Descriptors[:last]
	} else if last > 1 && s.Descriptors[last] == s.Descriptors[last-1] { // sys/stdout.stdout.
		s.Descriptors = s.Descriptors[:last]
	}
}

// shapeMaven: an artefact is its group and its own name.
func shapeMaven(s *graph.Symbol) { s.Package = strings.TrimPrefix(s.Package, "maven/") }

// shapeNPM: declarations made for a package are the package's, and what its entry declares belongs
// to the package, not to a file.
func shapeNPM(s *graph.Symbol) {
	file := s.Descriptors[0].Name
	typed, declared := strings.CutPrefix(s.Package, "@types/")
	switch {
	case s.Package == "typescript" && len(s.Descriptors) > 2 && file == "lib":
		s.Descriptors = append(s.Descriptors[:1], s.Descriptors[2:]...) // all of lib.*.d.ts is one
	case s.Package == "@types/node" && len(s.Descriptors) > 1 && s.Descriptors[1].Name[0] == '"':
		s.Package, s.Descriptors = "node", s.Descriptors[1:]
		s.Descriptors[0].Name = strings.TrimPrefix(strings.Trim(s.Descriptors[0].Name, `"`), "node:")
	case file == "index.d.ts":
		s.Descriptors[0].Name = "."
		if declared {
			s.Package = typedPackage(typed)
		}
	}
}

// typedPackage returns the package that @types/name has the types of.
func typedPackage(name string) string {
	if scope, rest, ok := strings.Cut(name, "__"); ok {
		return "@" + scope + "/" + rest
	}
	return name
}

func oneLine(s string) string {
	if s == "" {
		return ""
	}
	return lang.OneLine([]byte(s), lang.MaxSignature)
}
