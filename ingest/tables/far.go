package tables

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/tables/packages"
)

// beyond returns what stands for a path that leads out of the tree. REQUIRES: Link has not ended.
func (a *analyzer) beyond(path []string, all bool) *entity {
	text := strings.Join(path, ".")
	e := a.entity(a.builtin, text, ofType)
	if e.far = text; e.rooms == 0 {
		e.rooms = len(path)
		if !all && (!a.rules.reexports || isConstant([]byte(path[len(path)-1]))) {
			e.rooms-- // it ends with a type, or another thing in a namespace
		}
	}
	return e
}

// farther returns what has a name in something outside of the tree; in nothing, it is a package.
func (w *walker) farther(e *entity, name []byte) *entity {
	text, rooms := string(name), 0
	if e != nil {
		text, rooms = e.far+"."+text, e.rooms
	}
	if x := w.names[place{w.builtin, text}].pick(aType); x != nil && x.far != "" {
		return x
	}
	x := w.fars[text]
	if x == nil {
		if rooms == strings.Count(text, ".") && !isConstant(name) {
			rooms++
		}
		x = &entity{name: string(name), space: ofType, outer: w.builtin, far: text, rooms: rooms}
		if w.fars == nil {
			w.fars = map[string]*entity{}
		}
		w.fars[text] = x
	}
	return x
}

// outside tells where something lies that is not of the tree, and how many parts of that are
// namespaces.
func (w *walker) outside(e *entity) (packages.Far, int) {
	path := strings.Split(e.far, ".")
	x := packages.Far{Path: path}
	if w.far != nil {
		x = w.far(path)
	}
	return x, max(e.rooms-(len(path)-len(x.Path)), 0)
}

// farSymbol returns the symbol of something outside of the tree.
func (w *walker) farSymbol(e *entity, kind graph.DescriptorKind) *lang.Symbol {
	x, rooms := w.outside(e)
	return w.out.Foreign(x.Key(w.manager, rooms, kind))
}

// callFar reports a call of something outside of the tree.
func (w *walker) callFar(v value) typ {
	if w.out == nil {
		return typ{}
	}
	if !w.external(v.ent) {
		w.out.Unresolved(w.from, v.ent.lastName(), lang.NoEvidence, v.at)
		return typ{}
	}
	ev := lang.ByImport
	if !v.named && v.on.ent != nil { // a method of a value may be inherited
		ev = lang.ByGuess
	}
	if isConstant([]byte(v.ent.lastName())) && w.rules.makes {
		w.edge(graph.Instantiates, w.farSymbol(v.ent, graph.TypeDesc), ev, v.at)
		return typ{ent: v.ent}
	}
	w.edge(graph.Calls, w.farSymbol(v.ent, graph.MethodDesc), ev, v.at)
	return typ{}
}

// useFar reports the types outside of the tree that are used. What else is there is not known.
func (w *walker) useFar(v value) {
	if !isConstant([]byte(v.ent.lastName())) {
		return
	}
	t := graph.References
	if w.header {
		t = graph.UsesType
	}
	w.edge(t, w.farSymbol(v.ent, graph.TypeDesc), w.farEvidence(v.ent), v.at)
}

func (e *entity) lastName() string { return e.far[strings.LastIndexByte(e.far, '.')+1:] }

// farRoom returns the symbol of the namespace outside of the tree that an import leads to.
func (w *walker) farRoom(u *use) *lang.Symbol {
	x, rooms := w.outside(u.to)
	x.Path = x.Path[:rooms]
	return w.out.Foreign(x.Key(w.manager, rooms, graph.NamespaceDesc))
}

// ManagerCargo is the package manager of Rust.
const ManagerCargo = "cargo"

// builtinCrates come with the compiler.
var builtinCrates = lang.WordSet(`std proc_macro test`)

// platformRoots are namespaces of a platform, to which projects add their own members.
var platformRoots = lang.WordSet(`System Microsoft java javax kotlin scala android androidx`)

// markOwn marks the namespaces of the project: those that a file declares, and those that hold
// several others. A top-level domain such as "com" is nobody's.
func (a *analyzer) markOwn() {
	children := map[*entity]int{}
	for p, s := range a.names {
		if e := s[ofRoom]; e != nil && e.outer == p.in {
			e.own = e.sym != nil
			children[p.in]++
		}
	}
	for e, n := range children {
		e.own = e.own || n > 1 && (e.outer != a.root || a.manager != graph.ManagerMaven)
	}
}

// missing reports whether an undefined qualified name belongs to one of the project's namespaces,
// for example because it is defined in ignored generated code.
func (a *analyzer) missing(far string) bool {
	e := a.root
	for part := range strings.SplitSeq(far, ".") {
		s := a.names[place{e, part}]
		if s == nil || s[ofRoom] == nil || e == a.root && platformRoots[part] {
			return false
		}
		if e = s[ofRoom]; e.own {
			return true
		}
	}
	return false
}

// external reports whether a path may be booked to a package outside the tree. Only in Rust do the
// manifests tell which names the dependencies provide.
func (w *walker) external(e *entity) bool {
	if w.manager != ManagerCargo {
		return !w.missing(e.far)
	}
	x, _ := w.outside(e)
	_, required := slices.BinarySearch(w.base.Dependencies[ManagerCargo], x.Package)
	return required || builtinCrates[x.Package]
}

// farEvidence is the evidence for an edge other than a call to something that the tree lacks.
func (w *walker) farEvidence(e *entity) lang.Evidence {
	if w.out != nil && !w.external(e) {
		return lang.ByGuess
	}
	return lang.ByImport
}
