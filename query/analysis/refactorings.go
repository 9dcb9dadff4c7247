package analysis

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/codegraphdb/codegraph/graph"
)

// isIdentifier reports whether a name has only letters, digits, _ and the extra characters.
func isIdentifier(name, extra string) bool {
	for i, r := range name {
		if !unicode.IsLetter(r) && r != '_' && (i == 0 || !unicode.IsDigit(r)) &&
			!strings.ContainsRune(extra, r) {
			return false
		}
	}
	return name != ""
}

func isListed(word, list string) bool { return slices.Contains(strings.Fields(list), word) }

func isMemberKind(k graph.VertexKind) bool { return k == graph.Method || k == graph.Field }

func (p *planner) planRename() {
	s := p.subject
	for _, n := range s.nodes {
		p.findClashes(n, p.fileOf(p.vertex[n]), p.to)
		p.checkRenamable(n)
	}
	rulesOf(s.Lang).renames.checkRename(p)
	definitions, uses := p.split()
	if len(definitions) == 0 && len(p.Blockers) == 0 {
		p.block("the name of the definition was not found at %s:%d", s.Path, s.Span.Line)
	}
	p.step(p.rev.Name, definitions, "Rename %s to %s", p.shortName(p.node), p.to)
	p.stepsByPackage(uses, false, "Update the uses")
	p.migrate("update the uses", "alias named "+s.Name)
}

func (p *planner) doubt(why string) {
	p.Uncertain = append(p.Uncertain, Site{Repo: p.rev.Name, Place: placeOf(p.subject.Vertex),
		Evidence: why})
}

// checkRenamable finds names that something other than a reference depends on.
func (p *planner) checkRenamable(n node) {
	switch v := p.vertex[n]; {
	case v.Kind == graph.Constructor && !typeKinds.Has(p.subject.Kind), v.Name == "default",
		v.Kind == graph.Function && v.Name == "main", v.Kind == graph.Method && protocolMethod(v):
		p.blockFixedName(v)
	default:
		rulesOf(v.Lang).renames.checkDefinition(p, n)
	}
}

func (p *planner) blockFixedName(v *graph.Vertex) {
	p.block("the language or its library depends on the name %s", v.Name)
}

// findClashes blocks the plan if the scope of n, or that of a file, already has a name.
func (p *planner) findClashes(n node, f *file, name string) {
	clash := func(m node) {
		v := p.vertex[m]
		p.block("%s already exists at %s:%d", p.shortName(m), v.Path, v.Span.Line)
	}
	if parent := p.parent[n]; parent != none {
		for _, t := range p.subtypes(parent) {
			members, _ := p.memberSet(t)
			if m, ok := members[name]; ok {
				clash(m)
			}
		}
		return
	}
	for _, other := range p.fileList {
		if other != f && (!rulesOf(f.lang).directoryScope || other.dir != f.dir) {
			continue
		}
		for _, m := range other.symbols {
			if p.vertex[m].Name == name && p.parent[m] == none && m != n {
				clash(m)
			}
		}
	}
}

func (p *planner) planDelete() {
	s := p.subject
	gone := map[node]bool{}
	for _, n := range s.nodes {
		gone[n] = true
		for _, m := range p.members(n) {
			gone[m] = true
		}
	}
	definitions, uses := p.split()
	uses = slices.DeleteFunc(uses, func(site Site) bool { return gone[site.holder] })
	for _, m := range p.members(p.node) {
		if v := p.vertex[m]; v.Path != s.Path || v.Span.Line > s.Span.EndLine ||
			v.Span.Line < s.Span.Line {
			definitions = append(definitions, Site{Repo: p.rev.Name, Place: placeOf(v),
				Evidence: "its member " + v.Name})
		}
	}
	for _, e := range p.out[p.node] {
		if base := p.vertex[e.to]; e.typ == graph.Overrides && base != nil && !gone[e.to] &&
			base.Has(graph.FlagAbstract) {
			p.block("it implements %s (%s:%d)", p.shortName(e.to), base.Path, base.Span.Line)
		}
	}
	if len(p.abroad) > 0 {
		p.step(p.rev.Name, nil, "Mark %s as deprecated, and release %s", s.Name, p.rev.Name)
	}
	for _, sites := range slices.Backward(p.abroad) {
		p.step(sites[0].Repo, sites, "Remove or replace the uses")
	}
	p.stepsByPackage(uses, true, "Remove or replace the uses")
	p.step(p.rev.Name, definitions, "Delete %s", p.shortName(p.node))
	if orphans := p.orphans(gone); len(orphans) > 0 {
		p.step(p.rev.Name, orphans, "Consider deleting what only %s used", s.Name)
	}
	if len(uses) > 0 {
		p.raise(mediumRisk, "it is still used, and each use needs a replacement")
	}
}

// orphans returns the internal symbols that only the given ones use.
func (p *planner) orphans(gone map[node]bool) (out []Site) {
	api := p.api()
	for _, n := range p.order {
		v, used := p.vertex[n], false
		kept := gone[n] || api[n] || !symbolKinds.Has(v.Kind) || v.Kind == graph.Field ||
			p.hasEdge(n, graph.NewEdgeSet(graph.Overrides, graph.Handles))
		for _, l := range p.in[n] {
			if useEdges.Has(p.edge(l).typ) && l.from != n && p.parent[l.from] != n {
				used, kept = true, kept || !gone[l.from]
			}
		}
		if used && !kept {
			out = append(out, Site{Repo: p.rev.Name, Place: placeOf(v), Evidence: p.shortName(n)})
		}
	}
	return out
}

func (p *planner) planMove() {
	s, to := p.subject, path.Clean(p.to)
	from := p.fileOf(s.Vertex)
	target := p.files[to]
	if target == nil {
		target = &file{path: to, dir: to, lang: s.Lang, node: none, pkg: none}
		if path.Ext(to) == path.Ext(s.Path) {
			target.dir = path.Dir(to)
		}
	}
	switch {
	case s.member:
		p.block("%s is a member; move its type %s", s.Name, p.vertex[p.parent[p.node]].Name)
	case target == from || target.path == from.dir:
		p.block("%s is already in %s", s.Name, to)
	case !canMove(s.Lang, target.lang):
		p.block("%s is not written in %s", to, s.Lang)
	default:
		p.findClashes(p.node, target, s.Name)
	}
	moved := append(p.members(p.node), p.node)
	definitions, uses := p.split()
	uses = slices.DeleteFunc(uses, func(site Site) bool { return slices.Contains(moved, site.holder) })
	if rulesOf(s.Lang).directoryScope && target.dir == from.dir {
		p.abroad, p.Uncertain = nil, nil
		p.step(p.rev.Name, definitions, "Move %s to %s; its users are not affected", s.Name, to)
		return
	}
	var hidden []Site
	needs := map[string]bool{}
	for _, n := range moved {
		for _, e := range p.out[n] {
			v := p.vertex[e.to]
			if v == nil || !useEdges.Has(e.typ) || slices.Contains(moved, e.to) {
				continue
			}
			site := Site{Repo: p.rev.Name, Place: placeOf(v), Evidence: p.shortName(e.to)}
			if needs[path.Dir(v.Path)] = true; !v.Has(graph.FlagExported) && !slices.Contains(hidden, site) {
				hidden = append(hidden, site)
			}
		}
	}
	p.checkMoveCycle(target.dir, needs, uses)
	if len(hidden) > 0 {
		p.step(p.rev.Name, hidden, "Export what %s uses, or move it along", s.Name)
	}
	if !s.Has(graph.FlagExported) && len(uses) > 0 {
		p.step(p.rev.Name, nil, "Export %s", s.Name)
	}
	p.step(p.rev.Name, definitions, "Move %s to %s", s.Name, to)
	p.stepsByPackage(uses, false, "Update the imports and uses")
	p.migrate("update the imports and uses", "alias in "+s.Path)
}

// checkMoveCycle looks for a cycle through the destination, given the packages that the moved code
// needs and the sites that use it.
func (p *planner) checkMoveCycle(to string, needs map[string]bool, uses []Site) {
	moved := append(p.members(p.node), p.node)
	c := p.condense(LevelPackage, 0, func(v *graph.Vertex) bool {
		return !p.fileOf(v).test && !slices.Contains(moved, p.find(v.ID))
	})
	destination := slices.Index(c.names, to)
	if destination < 0 {
		destination, c.names, c.out = len(c.names), append(c.names, to), append(c.out, nil)
	}
	before, _ := c.components()
	add := func(from, to int) {
		if from >= 0 && to >= 0 && from != to {
			c.out[from], c.arcs = append(c.out[from], len(c.arcs)), append(c.arcs, arc{from: from, to: to})
		}
	}
	first := len(c.arcs)
	for u, name := range c.names {
		if needs[name] {
			add(destination, u)
		}
		if slices.ContainsFunc(uses, func(s Site) bool {
			return path.Dir(s.Path) == name && !p.files[s.Path].test
		}) {
			add(u, destination)
		}
	}
	after, _ := c.components()
	for _, a := range c.arcs[first:] {
		if after[a.from] != after[a.to] || before[a.from] == before[a.to] {
			continue
		}
		cycle := c.names[a.from] + " -> " + strings.Join(c.route(a.to, a.from), " -> ")
		if rulesOf(p.subject.Lang).importsPackages {
			p.block("the move creates the import cycle %s", cycle)
		} else {
			p.raise(highRisk, "the move creates the cycle %s", cycle)
		}
		return
	}
}

func (p *planner) planSignature() {
	s := p.subject
	definitions, uses := p.split()
	action := "Change the signature of " + p.shortName(p.node)
	if p.to != "" {
		action += " to " + p.to
		before, after := declaration(spelling(s.Signature, s.Lang)), declaration(spelling(p.to, s.Lang))
		if after.at(0) == "(" { // only parameters and results
			after = slices.Concat(before[:len(before)-len(before.after(s.Name))], after)
		}
		if !slices.Contains(after, s.Name) {
			p.block("the new signature must begin with ( or contain the name %s", s.Name)
		} else if compareDeclarations(s.Vertex, before, after).reason == "" && !clipped(s.Vertex) {
			p.abroad, p.Uncertain = nil, nil
			p.step(p.rev.Name, definitions, "%s; its callers are not affected", action)
			return
		}
	}
	p.step(p.rev.Name, definitions, "%s", action)
	if slices.ContainsFunc(uses, func(site Site) bool { return site.role == roleValue }) {
		p.raise(mediumRisk, "it is used as a value, so function types and their callers change too")
	}
	p.stepsByPackage(uses, false, "Update the calls")
	p.migrate("update the calls", "wrapper with the old signature")
}
