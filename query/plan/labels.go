package plan

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
	"github.com/codegraphdb/codegraph/query/value"
)

// Labels is a condition on the labels of a vertex, or on the type of an edge. Nil stands for none.
//
// A vertex that ingest gave has its kind as a label, and with it Callable, Symbol and Type; Cypher
// can give any vertex more. A vertex that Cypher made is also found by the kinds that its labels
// name.
type Labels struct {
	// Kinds are the kinds of the vertices that meet the condition if they have no label by Cypher.
	Kinds graph.KindSet
	// Find is where indexes have all vertices that meet the condition.
	Find Find

	conds []*ast.Labels // all of them hold
	text  string
	known map[string]graph.KindSet
}

// Find names the places of an index whose union has all vertices that are looked for.
type Find struct {
	All   bool          // anywhere
	Kinds graph.KindSet // zero stands for none
	Names []string      // labels that Cypher gave
	cost  int
}

// newLabels puts conditions together that all have to hold; text is that of the last.
func newLabels(before *Labels, l *ast.Labels, text string) *Labels {
	out := &Labels{conds: []*ast.Labels{l}, text: ":" + strings.TrimPrefix(text, ":"),
		known: map[string]graph.KindSet{}}
	if before != nil {
		out.conds = append(slices.Clone(before.conds), l)
		out.text = before.text + out.text
	}
	out.Find = Find{All: true, cost: costAll}
	for _, c := range out.conds {
		eachName(c, func(n ast.Name) {
			if kinds, ok := graph.ParseLabel(n.Text); ok {
				out.known[n.Text] = kinds
			}
		})
		if f := findOf(c); f.cost < out.Find.cost {
			out.Find = f
		}
	}
	for _, k := range graph.Kinds {
		has := func(name string) bool { return out.known[name].Has(k.Kind) }
		if out.meets(has, k.Kind != graph.Custom) {
			out.Kinds |= graph.NewKindSet(k.Kind)
		}
	}
	return out
}

func eachName(l *ast.Labels, visit func(ast.Name)) {
	if l.Op == ast.LabelIs {
		visit(l.Name)
	}
	for i := range l.Of {
		eachName(&l.Of[i], visit)
	}
}

func (l *Labels) meets(has func(string) bool, some bool) bool {
	for _, c := range l.conds {
		if !value.MeetsLabels(c, has, some) {
			return false
		}
	}
	return true
}

// Meets tells whether a vertex meets the condition.
func (l *Labels) Meets(v *graph.Vertex) bool {
	if l == nil {
		return true
	}
	if len(v.Labels) == 0 {
		return l.Kinds.Has(v.Kind)
	}
	kinds := v.KindSet()
	return l.meets(func(name string) bool {
		return l.known[name]&kinds != 0 || slices.Contains(v.Labels, name)
	}, true)
}

// MeetsType tells whether the type of an edge meets the condition.
func (l *Labels) MeetsType(name string) bool {
	return l.meets(func(label string) bool { return label == name }, true)
}

// String is the condition as it is written.
func (l *Labels) String() string {
	if l == nil {
		return ""
	}
	return l.text
}

// External reports whether external vertices may meet the condition without a label by Cypher.
func (l *Labels) External() bool { return l == nil || l.Kinds&pointedKinds != 0 }

// Annotated reports whether a label by Cypher may make an external vertex meet the condition.
func (l *Labels) Annotated() (found bool) {
	for i := 0; l != nil && i < len(l.conds); i++ {
		eachName(l.conds[i], func(n ast.Name) { found = found || l.known[n.Text] == 0 })
	}
	return found
}

// free tells whether only vertices with a label by Cypher meet the condition.
func (l *Labels) free() bool { return l != nil && !l.Find.All && l.Find.Kinds == 0 }

// counted tells whether the index can count what meets the condition: that of kinds can, as long as
// no other one has more of it.
func (l *Labels) counted() bool {
	return len(l.conds) == 1 && l.conds[0].Op == ast.LabelIs && l.Find.Kinds&pointedKinds == 0
}

// findOf returns the cheapest places that have all vertices with the labels.
func findOf(l *ast.Labels) Find {
	switch l.Op {
	case ast.LabelIs:
		return findLabel(l.Name.Text)
	case ast.LabelAnd:
		best := findOf(&l.Of[0])
		for i := range l.Of[1:] {
			if f := findOf(&l.Of[i+1]); f.cost < best.cost {
				best = f
			}
		}
		return best
	case ast.LabelOr:
		var all Find
		for i := range l.Of {
			f := findOf(&l.Of[i])
			all.All = all.All || f.All
			all.Kinds |= f.Kinds
			all.Names = append(all.Names, f.Names...)
			all.cost += f.cost
		}
		slices.Sort(all.Names)
		all.Names = slices.Compact(all.Names)
		return all
	}
	return Find{All: true, cost: costAll}
}

func findLabel(name string) Find {
	kinds, known := graph.ParseLabel(name)
	if !known {
		return Find{Names: []string{name}, cost: costLabel}
	}
	f := Find{Kinds: kinds}
	for _, k := range kinds.List() {
		f.cost += kindCost(k)
	}
	if slices.Contains(graph.LabelGroupNames(), name) || kinds&pointedKinds != 0 {
		f.Names = []string{name} // what Cypher made with this very label has no such kind
	}
	return f
}

// Types is a condition on the type of an edge. The zero value holds for every edge.
type Types struct {
	Set   graph.EdgeSet // types of the schema
	Named []string      // and types that Cypher made up
	Cond  *Labels       // if not nil, it has to be judged for every edge
}

// typesOf returns the condition that l stands for.
func typesOf(l *ast.Labels, text string) Types {
	if l.Op == ast.NoLabels {
		return Types{}
	}
	names, ok := l.Names(ast.LabelOr)
	if !ok {
		return Types{Cond: newLabels(nil, l, text)}
	}
	var t Types
	for _, n := range names {
		if known, ok := graph.ParseEdgeType(n.Text); ok {
			t.Set |= graph.NewEdgeSet(known)
		} else if !slices.Contains(t.Named, n.Text) {
			t.Named = append(t.Named, n.Text)
		}
	}
	return t
}

// any tells whether the types say nothing that a source can use.
func (t *Types) any() bool { return t.Set == 0 && len(t.Named) == 0 }

// overlaps tells whether an edge may meet both conditions.
func (t *Types) overlaps(u *Types) bool {
	return t.any() || u.any() || t.Set&u.Set != 0 ||
		slices.ContainsFunc(t.Named, func(n string) bool { return slices.Contains(u.Named, n) })
}

// String is the condition as it is written in a pattern.
func (t *Types) String() string {
	var names []string
	for _, known := range graph.EdgeTypes {
		if t.Set.Has(known.Type) {
			names = append(names, known.Name)
		}
	}
	if names = append(names, t.Named...); len(names) > 0 {
		return ":" + strings.Join(names, "|")
	}
	return t.Cond.String()
}

// DoubtKind is what a name in doubt stands for.
type DoubtKind uint8

// The kinds of names.
const (
	DoubtLabel DoubtKind = iota
	DoubtType
	DoubtProperty
	DoubtUsage // no name, but a use of the language that is always warned of
)

// Doubt is a name that the schema does not have. Cypher may have made it up; if the graph does not
// have it either, it is probably a mistake.
type Doubt struct {
	Kind  DoubtKind
	Name  string
	Error *parse.Error // what to say then
}

// doubt notes a name. Each is noted at its first place.
func (b *binder) doubt(kind DoubtKind, n ast.Name, what string, known []string) {
	same := func(d Doubt) bool { return d.Kind == kind && d.Name == n.Text }
	if slices.ContainsFunc(b.shared.doubts, same) {
		return
	}
	hint := ""
	if near := parse.Nearest(n.Text, known); near != "" {
		hint = "did you mean " + near + "?"
	}
	const code parse.Code = "UnknownName"
	b.shared.doubts = append(b.shared.doubts, Doubt{kind, n.Text,
		parse.ErrorAt(b.shared.text, n.Span, code, what+" "+n.Text, hint)})
}

// warn notes a use of the language that differs from what other databases do, once.
func (b *binder) warn(n ast.Name, message, hint string) {
	if !slices.ContainsFunc(b.doubts, func(d Doubt) bool { return d.Error.Message == message }) {
		b.doubts = append(b.doubts, Doubt{DoubtUsage, n.Text,
			parse.ErrorAt(b.text, n.Span, parse.CodeUnsupported, message, hint)})
	}
}

// labels returns the condition on the labels of a vertex, together with one from before.
func (b *binder) labels(before *Labels, l *ast.Labels) *Labels {
	if l.Op == ast.NoLabels {
		return before
	}
	eachName(l, func(n ast.Name) {
		if _, ok := graph.ParseLabel(n.Text); !ok {
			names := graph.LabelGroupNames()
			for _, k := range graph.Kinds {
				names = append(names, k.Label)
			}
			b.doubt(DoubtLabel, n, "no vertex has the label", names)
		}
	})
	return newLabels(before, l, b.shared.text[l.Start:l.End])
}

// types returns the condition on the type of an edge that is followed.
func (b *binder) types(l *ast.Labels) Types {
	eachName(l, func(n ast.Name) {
		if _, ok := graph.ParseEdgeType(n.Text); !ok {
			var names []string
			for _, e := range graph.EdgeTypes {
				names = append(names, e.Name)
			}
			b.doubt(DoubtType, n, "the query found no edge of type", names)
		}
	})
	t := typesOf(l, b.shared.text[l.Start:l.End])
	b.shared.calls = b.shared.calls || t.any() || t.Set.Has(graph.Calls)
	return t
}

// checkProperty notes properties that the schema does not have.
func (b *binder) checkProperty(kind VarKind, key ast.Name) (doubts bool) {
	var known []graph.PropertyInfo
	switch kind {
	case VertexVar:
		known = graph.VertexProperties
	case EdgeVar:
		known = graph.EdgeProperties
	default:
		return false
	}
	var names []string
	for _, p := range known {
		if p.Name == key.Text {
			return false
		}
		names = append(names, p.Name)
	}
	b.doubt(DoubtProperty, key, "no element read by the query has the property", names)
	return true
}
