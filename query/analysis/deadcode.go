package analysis

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	record "github.com/codegraphdb/codegraph/query/uses"
)

// DeadCodeRequest asks for unreachable definitions.
type DeadCodeRequest struct {
	Scope
	CertainOnly     bool
	IncludeExported bool // exported API is no root
	EntryPoints     []string
}

// DeadSymbol is an unreachable definition.
type DeadSymbol struct {
	Symbol   *Symbol
	Certain  bool
	Evidence string
}

// deadCode marks twice: along the graph's edges, which leaves the candidates, and then from every
// candidate that there is a doubt about, also along names in the source. The rest is certain.
type deadCode struct {
	*marker
	doubt map[node]string
}

// DeadCode lists unreachable definitions, certain ones first.
func (s *Session) DeadCode(ctx context.Context, req DeadCodeRequest) ([]DeadSymbol, error) {
	g, err := s.loadScope(ctx, req.Scope, false)
	if err != nil {
		return nil, err
	}
	d := &deadCode{marker: newMarker(g), doubt: map[node]string{}}
	api := g.api()
	if err := d.markRoots(ctx, req, api); err != nil {
		return nil, err
	}
	selected := g.selection(req.Scope)
	var candidates, reported []node
	for _, n := range g.order {
		v := g.vertex[n]
		if d.level[n] == live || !symbolKinds.Has(v.Kind) {
			continue
		}
		candidates = append(candidates, n)
		switch {
		case v.Kind == graph.Field || v.Kind == graph.EnumMember:
		case !selected(v) || v.Has(graph.FlagGenerated): // it stays, and so must what it uses
			d.suspect(n, "not reported")
		case api[n] && v.Has(graph.FlagExported):
			d.suspect(n, "exported, but no readable repository uses it")
			fallthrough
		default:
			reported = append(reported, n)
			d.suspect(n, d.structuralDoubt(n))
		}
	}
	if err := d.readSources(ctx, candidates); err != nil {
		return nil, err
	}
	if err := d.readRecord(ctx, candidates); err != nil {
		return nil, err
	}
	d.spread(possiblyLive)
	var certain, possible []DeadSymbol
	for _, n := range reported {
		if d.level[n] == dead {
			certain = append(certain, DeadSymbol{g.symbol(n), true, d.evidence(n)})
		} else if !req.CertainOnly {
			possible = append(possible, DeadSymbol{g.symbol(n), false, d.evidence(n)})
		}
	}
	return append(certain, possible...), s.charge(len(reported) * vertexBytes)
}

func (d *deadCode) suspect(n node, why string) {
	if why != "" && d.level[n] == dead {
		d.doubt[n] = why
		d.mark(n, possiblyLive, none)
	}
}

func (d *deadCode) markRoots(ctx context.Context, req DeadCodeRequest, api []bool) error {
	for _, n := range d.order {
		v := d.vertex[n]
		switch {
		case !symbolKinds.Has(v.Kind), api[n] && !req.IncludeExported, isTest(v),
			v.Kind.Callable() && (v.Name == "main" || v.Name == "Main"), rulesOf(v.Lang).reach.isRoot(v),
			d.hasEdge(n, graph.NewEdgeSet(graph.Handles)), fixture(v.Path):
			d.mark(n, live, none)
		case d.initializes(n):
			for _, e := range d.out[n] {
				if useEdges.Has(e.typ) {
					d.mark(e.to, live, n)
				}
			}
		}
	}
	for _, name := range req.EntryPoints {
		found := false
		for _, n := range d.order {
			if v := d.vertex[n]; strings.HasSuffix(name, v.Name) && namedBy(title(v), name) {
				d.mark(n, live, none)
				found = true
			}
		}
		if err := d.session.live(ctx); err != nil || !found {
			return cmp.Or[error](err, graph.Errorf(op, graph.KindNotFound,
				"entry point %.200q is not in %s", name, d.rev.Name))
		}
	}
	d.spread(live)
	return d.markForeignUsed(ctx)
}

// fixture reports whether a file is input for tests, which may read it as text.
func fixture(path string) bool {
	return strings.Contains("/"+path, "/testdata/") || strings.Contains("/"+path, "/__fixtures__/")
}

// markForeignUsed marks the remaining exported symbols that another repository uses.
func (d *deadCode) markForeignUsed(ctx context.Context) error {
	var open []node
	for _, n := range d.order {
		if d.level[n] == dead && d.vertex[n].Has(graph.FlagExported) {
			open = append(open, n)
		}
	}
	used, err := d.foreignLinks(ctx, open)
	for _, u := range used {
		d.mark(u.target, live, none)
	}
	d.spread(live)
	return err
}

// namedBy reports whether name is a qualified name, or a suffix of it after a dot or slash.
func namedBy(qualified, name string) bool {
	rest, ok := strings.CutSuffix(qualified, name)
	return ok && (rest == "" || strings.HasSuffix(rest, ".") || strings.HasSuffix(rest, "/"))
}

// initializes reports whether a variable's initializer runs code when its file is loaded.
func (g *Graph) initializes(n node) bool {
	return rulesOf(g.vertex[n].Lang).loading.hasInitializer(g, n)
}

func (d *deadCode) structuralDoubt(n node) string {
	v := d.vertex[n]
	rules := rulesOf(v.Lang)
	switch {
	case d.parent[n] != none && d.level[d.parent[n]] == live && d.memberDoubt(n) != "":
		return d.memberDoubt(n)
	case d.initializes(n):
		return "unused, but its initializer may have side effects"
	}
	if why := rules.reach.removalDoubt(d.Graph, n); why != "" || rules.resolved {
		return why
	}
	return "no known use, but references in " + v.Lang + " are not resolved completely"
}

// readSources looks for the names of candidates in the source (AN3).
func (d *deadCode) readSources(ctx context.Context, candidates []node) error {
	byName, dirs := map[string][]node{}, map[string][]node{}
	var wide graph.LanguageSet // families with a candidate that other directories can see
	for _, n := range candidates {
		v := d.vertex[n]
		if d.level[n] != dead || v.Kind == graph.Field || v.Kind == graph.EnumMember {
			continue
		}
		dir := d.fileOf(v).dir
		byName[v.Name], dirs[dir] = append(byName[v.Name], n), append(dirs[dir], n)
		if !rulesOf(v.Lang).importsPackages || v.Has(graph.FlagExported) {
			wide |= graph.FamilyOf(v.Lang)
		}
	}
	d.mentions, d.named = map[node][]node{}, map[node]bool{}
	for _, f := range d.fileList {
		language, hides := d.hidesCode(f)
		if language == "" || wide&graph.FamilyOf(language) == 0 && dirs[f.dir] == nil {
			continue
		}
		text, ok, err := d.source(ctx, f)
		switch {
		case err != nil:
			return err
		case ok && !hides:
			if err := d.session.charge(16 * d.scan(f, text, byName)); err != nil {
				return err
			}
		case hides || d.vertex[f.node].Status != graph.StatusSkipped:
			if !hides {
				d.session.unindexed("%s: source is not stored, so less dead code is certain", d.rev.Name)
			}
			for _, n := range candidates {
				if d.level[n] == dead && sameFamily(d.vertex[n].Lang, language) && d.visible(n, f, hides) {
					d.suspect(n, "no known use, but "+f.path+" could not be searched")
				}
			}
		}
	}
	return nil
}

// readRecord doubts the candidates that a recorded place may reach, unless that place is dead too.
func (d *deadCode) readRecord(ctx context.Context, candidates []node) error {
	open := slices.DeleteFunc(slices.Clone(candidates), func(n node) bool {
		return d.level[n] != dead || d.vertex[n].Kind == graph.Field
	})
	found, err := d.placesOf(ctx, d.definitions(open), record.KeepAll)
	for i, places := range found {
		n := open[i]
		if d.rev.LacksUses {
			d.suspect(n, "no known use, but this revision has no record of uses other than calls")
		}
		for _, p := range places {
			switch holder := d.holderOfPlace(p); {
			case holder == none || holder == n && (p.ByName() || p.Way == usage.Hook):
			case holder != n && d.level[holder] != live:
				d.mentions[holder] = append(d.mentions[holder], n)
			case p.ByName() && d.postpone(n), p.Weak && d.postpone(n):
			default:
				d.suspect(n, fmt.Sprintf("no known use, but see %s:%d: %s", p.Path, p.Line, p.Why()))
			}
		}
	}
	return err
}

func (g *Graph) visible(n node, f *file, unread bool) bool {
	return rulesOf(g.vertex[n].Lang).reach.visible(g, n, f, unread)
}

func (g *Graph) imports(f *file, pkg node) bool {
	return slices.ContainsFunc(g.out[f.node], func(e edge) bool {
		return e.typ == graph.Imports && e.to == pkg
	})
}

// scan records which definitions of a file mention a candidate, and returns how many it recorded.
func (d *deadCode) scan(f *file, text string, byName map[string][]node) (recorded int) {
	type mention struct {
		holder node
		name   string
	}
	seen := map[mention]int{}
	visit := func(t token) {
		named := byName[t.text]
		if named == nil {
			return
		}
		m := mention{d.holder(f, t.line, t.column), t.text}
		if seen[m]++; seen[m] != d.explained(m.holder, m.name)+1 {
			return
		}
		for _, n := range named {
			switch {
			case d.level[n] != dead || n == m.holder || !d.visible(n, f, false):
			case d.level[m.holder] == live && d.postpone(n):
			case d.level[m.holder] == live:
				d.suspect(n, fmt.Sprintf("no known use, but its name occurs at %s:%d", f.path, t.line))
			default:
				d.mentions[m.holder] = append(d.mentions[m.holder], n)
				recorded++
			}
		}
	}
	l, staticNames := newLexer(text, f.lang), rulesOf(f.lang).staticNames
	for t := l.next(); t.kind != 0; t = l.next() {
		switch {
		case t.kind == tokenWord:
			visit(t)
		case t.kind == tokenString && !staticNames, t.kind == tokenComment && isDirective(t.text):
			t.words(visit)
		case t.text == "@":
			d.suspectDecorated(f, t)
		}
	}
	return recorded
}

// explained counts the occurrences of a name in a definition that the graph accounts for: its own
// name, and calls of concrete callables.
func (d *deadCode) explained(holder node, name string) (count int) {
	concrete := func(v *graph.Vertex) bool {
		return v != nil && v.Name == name && symbolKinds.Has(v.Kind) && !v.Has(graph.FlagAbstract)
	}
	v := d.vertex[holder]
	static := rulesOf(v.Lang).staticNames
	if concrete(v) && (static || d.parent[holder] == none) {
		count++
	}
	for _, e := range d.out[holder] {
		if static && e.typ == graph.Calls && e.resolution == graph.Exact && concrete(d.vertex[e.to]) {
			count += int(e.count)
		}
	}
	return count
}

// suspectDecorated doubts the definition that a decorator or annotation belongs to.
func (d *deadCode) suspectDecorated(f *file, at token) {
	const why = "no known use, but a decorator or annotation may register it"
	i, _ := slices.BinarySearchFunc(f.symbols, at.line, func(n node, line uint32) int {
		return cmp.Compare(d.vertex[n].Span.Line, line)
	})
	if d.suspect(d.holder(f, at.line, at.column), why); i < len(f.symbols) {
		d.suspect(f.symbols[i], why)
	}
}

func (d *deadCode) evidence(n node) string {
	if d.level[n] == possiblyLive {
		cause := d.cause[n]
		switch {
		case cause == none:
			return d.doubt[n]
		case cause == d.parent[n] && d.memberDoubt(n) != "":
			return d.memberDoubt(n)
		}
		v := d.vertex[cause]
		return fmt.Sprintf("unreachable, but %s (%s:%d) may need it", d.shortName(cause), v.Path,
			v.Span.Line)
	}
	for _, l := range d.in[n] {
		if v := d.vertex[l.from]; l.from != n && uses(v, d.edge(l).typ) {
			return fmt.Sprintf("used only by dead code, such as %s (%s:%d)", d.shortName(l.from), v.Path,
				v.Span.Line)
		}
	}
	return "no references"
}
