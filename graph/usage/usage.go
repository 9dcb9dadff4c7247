package usage

import (
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Way is how a place may reach a symbol. Values are stored: append, never reorder.
type Way uint8

// The ways. The first group has a name as its subject, the second a symbol.
const (
	InString      Way = iota + 1 // a string or a Ruby symbol
	InPath                       // the end of a dotted path through modules, in a string
	InTemplate                   // an expression of a template
	InConfig                     // a value in a configuration file
	UnknownMember                // a member, not called, of a value of unknown type
	Parameter                    // a parameter of a test, which a fixture may fill
	Pattern                      // the start or end of a computed name; see Patterns

	Computed    // it is indexed by a computed name; of AnyOwner if its type is unknown
	Passed      // it is a class, object or module that is used as a value
	Instance    // an instance of it is given to code outside the repository
	Decorated   // a decorator or annotation may register it
	Fixture     // it is a test fixture
	Hook        // the language or a base outside the repository calls it
	ForeignBase // it has a base outside the repository
	Registry    // it registers its subclasses
	Value       // it is a callable that is used as a value

	// Declares is no place: the origin's path is the id of a structural interface with a member of
	// the name. See OfInterfaceMember.
	Declares

	// These are special cases of the ways above, about which more is known. See General.
	Routed     // a Value that is given straight to a router, or to a library that only calls it
	Entry      // Decorated, so that a framework calls it
	Managed    // Decorated, so that a framework constructs it
	Provided   // Passed to a framework that constructs it
	Lifecycle  // a Hook that a framework calls
	Tag        // Decorated, so that templates can use it as a tag or filter
	AsTag      // InTemplate, in the position of a tag or filter
	AsVariable // InTemplate, neither called nor selected from a value
	AsFunction // InTemplate, called but not selected from a value

	// These are no places: the origin's path is the id of a component class. See OfTemplate.
	Renders // the template's free names are members that the class itself declares
	Shares  // they may mean something else too
)

// General returns the way of which w is a special case, or else w.
func (w Way) General() Way {
	switch w {
	case Routed:
		return Value
	case Entry, Managed, Tag:
		return Decorated
	case Provided:
		return Passed
	case Lifecycle:
		return Hook
	case AsTag, AsVariable, AsFunction:
		return InTemplate
	}
	return w
}

// AnyOwner is the name that stands for every type.
const AnyOwner = "*"

// EdgeType is the type of the record's edges.
const EdgeType = graph.DependsOn

// MaxName is the length in bytes of the longest name that is recorded.
const MaxName = 200

const (
	packagePrefix = "use:"
	keyPrefix     = graph.ManagerExport + " " + packagePrefix
)

// IsKey reports whether a key belongs to the record.
func IsKey(key string) bool { return strings.HasPrefix(key, keyPrefix) }

// key starts with a namespace, which spreads the rows over the shards.
func key(repo graph.RepoID, name string, rest ...graph.Descriptor) string {
	return graph.Symbol{Manager: graph.ManagerExport,
		Package:     packagePrefix + strconv.FormatUint(uint64(repo), 10),
		Descriptors: append([]graph.Descriptor{{Kind: graph.NamespaceDesc, Name: name}}, rest...),
	}.String()
}

// OfName returns the subject for everything in a repository that has a name.
func OfName(repo graph.RepoID, name string) graph.VertexID { return graph.IDOf(key(repo, name)) }

// OfSymbol returns the subject for one symbol.
func OfSymbol(repo graph.RepoID, symbol graph.VertexID) graph.VertexID {
	return OfName(repo, "#"+symbol.String())
}

// OfInterfaceMember returns the subject for the structural interfaces with a member of a name.
func OfInterfaceMember(repo graph.RepoID, name string) graph.VertexID {
	return OfName(repo, "."+name)
}

// OfTemplate returns the subject for the components that have a file as their template.
func OfTemplate(repo graph.RepoID, path string) graph.VertexID { return OfName(repo, "/"+path) }

// Patterns returns the subjects of the computed names that can give a name: "on_*" and "*_click"
// for on_click, "on*" and "*Click" for onClick.
func Patterns(name string) (out []string) {
	for i := 1; i < len(name); i++ {
		switch previous, c := name[i-1], name[i]; {
		case previous == '_' && c != '_' && strings.Trim(name[:i], "_") != "":
			out = append(out, name[:i]+"*", "*"+name[i-1:])
		case 'a' <= previous && previous <= 'z' && 'A' <= c && c <= 'Z':
			out = append(out, name[:i]+"*", "*"+name[i:])
		}
	}
	return out
}

// Origin is a file and one way in which it reaches symbols.
type Origin struct {
	Path     string
	Way      Way
	Families graph.LanguageSet // of the symbols that it can reach
}

// Key returns the key of the origin's vertex.
func (o Origin) Key(repo graph.RepoID) string {
	return key(repo, o.Path, graph.Descriptor{Kind: graph.TermDesc, Name: strconv.Itoa(int(o.Way))},
		graph.Descriptor{Kind: graph.TermDesc, Name: strconv.FormatUint(uint64(o.Families), 16)})
}

// ParseOrigin reverses Origin.Key. It returns false for any other key.
func ParseOrigin(key string) (Origin, bool) {
	s, err := graph.ParseSymbol(key)
	if err != nil || !IsKey(key) || len(s.Descriptors) != 3 {
		return Origin{}, false
	}
	way, badWay := strconv.ParseUint(s.Descriptors[1].Name, 10, 8)
	families, badFamilies := strconv.ParseUint(s.Descriptors[2].Name, 16, 32)
	return Origin{s.Descriptors[0].Name, Way(way), graph.LanguageSet(families)},
		badWay == nil && badFamilies == nil
}
