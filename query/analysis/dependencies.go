package analysis

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// Level is the granularity of dependencies. Values are those of the API.
type Level uint8

// The levels. A package is a directory.
const (
	LevelPackage Level = iota + 1
	LevelFile
	LevelFunction
)

// Dependency sums up the references from one package, file or function to another.
type Dependency struct {
	From, To   string
	References int
	Site       graph.Place
	Evidence   string
}

// arc is an edge of a condensed graph.
type arc struct {
	from, to int
	weight   int
	example  edgeRef
}

// condensed is the graph of packages, files or functions. Units are numbered in order of location.
type condensed struct {
	g     *Graph
	names []string
	unit  []int // by node; -1 if it is left out
	arcs  []arc
	out   [][]int // positions in arcs
}

func pathParts(p string) []string { return strings.Split(p, "/") }

// condense merges the selected vertices into units. A depth above zero cuts directory names.
func (g *Graph) condense(level Level, depth int, selected func(*graph.Vertex) bool) *condensed {
	c := &condensed{g: g, unit: slices.Repeat([]int{-1}, len(g.vertex))}
	numbers := map[string]int{}
	for _, n := range g.order {
		v := g.vertex[n]
		f := g.files[v.Path]
		// The path of a package is that of any of its files, which may be a test.
		if f == nil || f.lang == "" || v.Kind == graph.Package || !selected(v) ||
			level == LevelFunction && !v.Kind.Callable() ||
			g.vertex[f.node].Status == graph.StatusSkipped {
			continue
		}
		key, name := f.dir, f.dir
		switch {
		case level == LevelFunction:
			key, name = v.Key, ""
		case level == LevelFile:
			key, name = f.path, f.path
		case depth > 0:
			parts := pathParts(f.dir)
			key = strings.Join(parts[:min(depth, len(parts))], "/")
			name = key
		}
		if _, ok := numbers[key]; !ok {
			numbers[key], c.names = len(c.names), append(c.names, cmp.Or(name, v.Key))
		}
		c.unit[n] = numbers[key]
		if level == LevelPackage && f.pkg != none && rulesOf(f.lang).importsPackages {
			c.unit[f.pkg] = c.unit[n]
		}
	}
	c.addArcs(level)
	return c
}

func (c *condensed) addArcs(level Level) {
	g := c.g
	byEnds := map[[2]int]arc{}
	for _, n := range g.order {
		for i, e := range g.out[n] {
			ends := [2]int{c.unit[n], c.unit[e.to]}
			if ends[0] < 0 || ends[1] < 0 || ends[0] == ends[1] ||
				level == LevelFunction && e.typ != graph.Calls ||
				e.typ != graph.Imports && (!uses(g.vertex[n], e.typ) || e.typ == graph.Overrides) {
				continue
			}
			a, ok := byEnds[ends]
			if l := (edgeRef{n, int32(i)}); !ok || g.betterExample(l, a.example) {
				a.from, a.to, a.example = ends[0], ends[1], l
			}
			if e.typ != graph.Imports {
				a.weight += int(max(e.count, 1))
			}
			byEnds[ends] = a
		}
	}
	c.arcs = coldsort.SortedFunc(maps.Values(byEnds), func(a, b arc) int {
		return cmp.Or(a.from-b.from, a.to-b.to)
	})
	c.out = make([][]int, len(c.names))
	for i := range c.arcs {
		a := &c.arcs[i]
		a.weight, c.out[a.from] = max(a.weight, 1), append(c.out[a.from], i)
	}
}

// betterExample prefers an edge with a site, and then the earliest.
func (g *Graph) betterExample(l, than edgeRef) bool {
	a, b := g.edge(l), g.edge(than)
	return len(a.sites) > 0 && (len(b.sites) == 0 ||
		l.from == than.from && byPlace(g.place(l), g.place(than)) < 0)
}

// name returns the name of a unit for people.
func (c *condensed) name(unit int) string {
	if s, err := graph.ParseSymbol(c.names[unit]); err == nil &&
		strings.HasSuffix(c.names[unit], ".") {
		return s.QualifiedName()
	}
	return c.names[unit]
}

func (c *condensed) dependency(a arc) Dependency {
	g, e := c.g, c.g.edge(a.example)
	return Dependency{c.name(a.from), c.name(a.to), a.weight, g.place(a.example),
		g.shortName(a.example.from) + " " + verb(e.typ) + " " + g.shortName(e.to)}
}
