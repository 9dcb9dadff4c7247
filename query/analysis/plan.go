package analysis

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
	"github.com/codegraphdb/codegraph/query/link"
	"github.com/codegraphdb/codegraph/query/read"
)

// Refactoring is a kind of plan. Values are those of the API.
type Refactoring uint8

// The refactorings.
const (
	Rename Refactoring = iota + 1
	Delete
	Move
	ChangeSignature
)

// Step is one step of a plan.
type Step struct {
	Repo, Action string
	Sites        []Site
}

// Plan describes a refactoring.
type Plan struct {
	Symbol    *Symbol
	Steps     []Step
	Uncertain []Site
	Blockers  []string
	Risk      string
	Reasons   []string
	Tests     []Affected
	Rollback  []string
	Files     []FileDigest

	risk       int
	unverified bool // some source is not stored
}

// The levels of risk.
const (
	lowRisk = iota
	mediumRisk
	highRisk
)

func (p *Plan) block(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(p.Blockers, text) {
		p.Blockers = append(p.Blockers, text)
	}
}

func (p *Plan) raise(risk int, format string, args ...any) {
	p.risk, p.Reasons = max(p.risk, risk), append(p.Reasons, fmt.Sprintf(format, args...))
}

// planner makes one plan.
type planner struct {
	*Graph
	*Plan
	kind    Refactoring
	to      string
	node    node
	subject *subject
	home    []Site   // in the defining repository
	abroad  [][]Site // by repository, dependencies first
	// thirdParty is set if the symbol's file imports a Go module other than its own.
	thirdParty bool
	// structural pairs the members that may have to match because one's type fits the other's.
	structural map[node][]node
}

// Plan plans a refactoring of a symbol. To is the new name, place or signature.
func (s *Session) Plan(ctx context.Context, symbol *Symbol, kind Refactoring, to string) (
	*Plan, error) {
	if err := validatePlan(symbol, kind, to); err != nil {
		return nil, err
	}
	g, err := s.load(ctx, s.State, symbol.RepoName, loading{sites: true})
	if err != nil {
		return nil, err
	}
	p := &planner{Graph: g, Plan: &Plan{Symbol: symbol}, kind: kind, to: to, node: g.find(symbol.ID)}
	if p.node == none || g.vertex[p.node] == nil {
		return nil, graph.Errorf(op, graph.KindNotFound, "%s is not defined in %s", symbol.Name,
			g.rev.Name)
	}
	if err := p.findSubject(ctx); err != nil {
		return nil, err
	}
	m := newImpact(g)
	for _, n := range p.subject.nodes {
		m.seed(n, wayAffected)
	}
	if _, p.Tests, err = m.results(ctx, g); err != nil {
		return nil, err
	}
	if err := p.findSites(ctx); err != nil {
		return nil, err
	}
	if err := p.readRecord(ctx); err != nil {
		return nil, err
	}
	switch kind {
	case Rename:
		p.planRename()
	case Delete:
		p.planDelete()
	case Move:
		p.planMove()
	case ChangeSignature:
		p.planSignature()
	}
	p.assess()
	return p.Plan, nil
}

func validatePlan(s *Symbol, kind Refactoring, to string) error {
	switch {
	case kind < Rename || kind > ChangeSignature:
		return invalid("unknown refactoring %d", kind)
	case !symbolKinds.Has(s.Kind) || s.RepoName == "":
		return invalid("%s is a %s; plans need a definition in an ingested repository",
			s.QualifiedName(), s.Kind)
	case len(to) > 4096 || to == "" && (kind == Rename || kind == Move):
		return invalid("the new name or place is empty or too long")
	case kind == Rename && to == s.Name:
		return invalid("%s already has this name", s.Name)
	case kind == Rename && !rulesOf(s.Lang).renames.validName(to, s):
		return invalid("%.100q is not a valid name in %s", to, s.Lang)
	case kind == ChangeSignature && !s.Kind.Callable():
		return invalid("%s is a %s and has no parameters", s.Name, s.Kind)
	case kind == Move && (path.IsAbs(to) || strings.HasPrefix(path.Clean(to), "..")):
		return invalid("the destination must be relative to the repository's root")
	}
	return nil
}

// findSubject collects the overrides, implementations and embedded fields that share the name.
func (p *planner) findSubject(ctx context.Context) error {
	v := p.vertex[p.node]
	s := &subject{Vertex: v, graph: p.Graph, nodes: []node{p.node}, member: p.parent[p.node] != none}
	if p.subject = s; p.kind == Rename {
		s.newName = p.to
	}
	var external []node
	add := func(n node) {
		if p.vertex[n] == nil {
			external = append(external, n)
		} else if !slices.Contains(s.nodes, n) {
			s.nodes = append(s.nodes, n)
		}
	}
	inherited, err := p.inheritedTies(ctx)
	if err != nil {
		return err
	}
	for i := 0; i < len(s.nodes) && p.kind != Move; i++ {
		for _, n := range append(p.sharingName(s.nodes[i]), inherited[s.nodes[i]]...) {
			if p.kind != Delete || v.Has(graph.FlagAbstract) || p.vertex[n] == nil {
				add(n)
			}
		}
	}
	if err := p.findAliases(ctx); err != nil {
		return err
	}
	for _, n := range s.nodes {
		s.embedded = s.embedded || typeKinds.Has(v.Kind) && p.vertex[n].Kind == graph.Field
	}
	if s.member && rulesOf(v.Lang).structuralTypes {
		err := p.eachOutside(ctx, func(o *graph.Vertex) {
			s.external = s.external || o.Name == v.Name && o.Kind != graph.UnresolvedRef
		})
		if err != nil {
			return err
		}
	}
	imports, err := p.targets(ctx, p.files[v.Path])
	if err != nil {
		return err
	}
	p.thirdParty = slices.ContainsFunc(imports, isThirdPartyModule)
	names, err := p.titles(ctx, external)
	for _, name := range slices.Sorted(maps.Values(names)) {
		p.block("it implements %s, which is defined outside %s", name, p.rev.Name)
	}
	return err
}

// findAliases collects the ids under which any repository knows the subject.
func (p *planner) findAliases(ctx context.Context) error {
	s := p.subject
	aliases, err := p.session.Linker.Aliases(ctx, p.definitions(s.nodes), link.Uncertain)
	s.ids = map[graph.VertexID]link.Grade{}
	for _, a := range aliases {
		switch grade, seen := s.ids[a.ID]; {
		case !p.defines(a.ID):
			if !seen || a.Grade < grade {
				s.ids[a.ID] = a.Grade
			}
		case slices.Contains(p.sharingName(p.node), p.find(a.ID)): // such as a type and its value
			s.ids[a.ID] = link.Likely
		}
	}
	for _, n := range s.nodes {
		s.ids[p.ids[n]] = link.Likely
	}
	return err
}

// sharingName returns the symbols whose name is tied to that of n.
func (p *planner) sharingName(n node) (out []node) {
	v := p.vertex[n]
	for _, e := range p.out[n] {
		if e.typ == graph.Overrides {
			out = append(out, e.to)
		}
	}
	for _, l := range p.in[n] {
		switch p.edge(l).typ {
		case graph.Overrides:
			out = append(out, l.from)
		case graph.Embeds:
			out = append(out, p.membersNamed(l.from, v.Name)...)
		}
	}
	rules := rulesOf(v.Lang)
	if v.Kind == graph.Class && !rules.fixedConstructor {
		out = append(out, p.membersNamed(n, v.Name)...)
	}
	return append(out, rules.renames.tiedNames(p, n)...)
}

// subtypes returns a type and all that inherit from it.
func (g *Graph) subtypes(n node) []node {
	inherits := graph.NewEdgeSet(graph.Extends, graph.Implements, graph.Embeds)
	types := []node{n}
	for i := 0; i < len(types); i++ {
		for _, l := range g.in[types[i]] {
			if inherits.Has(g.edge(l).typ) && !slices.Contains(types, l.from) {
				types = append(types, l.from)
			}
		}
	}
	return types
}

func (g *Graph) membersNamed(n node, name string) []node {
	return slices.DeleteFunc(g.members(n), func(m node) bool { return g.vertex[m].Name != name })
}

// findSites searches the defining repository, then each that uses the symbol or its package.
func (p *planner) findSites(ctx context.Context) error {
	home := &finder{Graph: p.Graph, subject: p.subject, plan: p.Plan}
	if err := home.find(ctx); err != nil {
		return err
	}
	p.home = home.sites
	p.doubtNamesakes(home)
	if !p.subject.Has(graph.FlagExported) {
		return nil
	}
	around := slices.DeleteFunc(append([]node{p.parent[p.node], p.fileOf(p.subject.Vertex).pkg},
		p.subject.nodes...), func(n node) bool { return n == none })
	links, err := p.foreignLinks(ctx, around)
	if err != nil {
		return err
	}
	sites, imports := map[string][]Site{}, map[string][]string{}
	for _, l := range links {
		sites[l.from.RepoName] = nil
	}
	repos := slices.Sorted(maps.Keys(sites))
	for _, repo := range repos {
		held := p.session.held
		g, err := p.session.load(ctx, p.session.State, repo, loading{sites: true})
		if err != nil {
			return err
		}
		graphBytes := p.session.held - held
		f := &finder{Graph: g, subject: p.subject, plan: p.Plan}
		if err := f.find(ctx); err != nil {
			return err
		}
		used := map[string]bool{}
		err = g.eachOutside(ctx, func(v *graph.Vertex) { used[g.state.Snapshot.RepoName(v.Repo)] = true })
		if imports[repo] = slices.Sorted(maps.Keys(used)); err != nil {
			return err
		}
		sites[repo] = f.sites
		p.session.releaseTo(p.session.held - graphBytes)
	}
	var visit func(repo string)
	visit = func(repo string) {
		list, ok := sites[repo]
		delete(sites, repo)
		for i := 0; ok && i < len(imports[repo]); i++ {
			visit(imports[repo][i])
		}
		if len(list) > 0 {
			p.abroad = append(p.abroad, list)
		}
	}
	for _, repo := range repos {
		visit(repo)
	}
	return nil
}

// eachOutside visits what the repository refers to but does not define.
func (g *Graph) eachOutside(ctx context.Context, visit func(*graph.Vertex)) error {
	var ids []graph.VertexID
	for n, v := range g.vertex {
		if v == nil {
			ids = append(ids, g.ids[n])
		}
	}
	for part := range slices.Chunk(ids, read.BatchRows) {
		found, err := g.state.Source.Lookup(ctx, part, false)
		if err != nil {
			return read.SourceError(ctx, err)
		}
		for i := range found {
			visit(&found[i])
		}
	}
	return nil
}

// doubtNamesakes lists members that may have to match although no edge says so.
func (p *planner) doubtNamesakes(f *finder) {
	s := p.subject
	if !s.member || strings.Contains(s.Signature, "private ") || strings.HasPrefix(s.Name, "#") {
		return
	}
	for _, n := range f.namesakes() {
		v := p.vertex[n]
		if p.parent[n] == none || !sameFamily(v.Lang, s.Lang) {
			continue
		}
		if why := rulesOf(s.Lang).renames.namesakeDoubt(p, n); why != "" {
			f.doubt(placeOf(v), why)
		}
	}
}

func (p *planner) step(repo string, sites []Site, format string, args ...any) {
	coldsort.SortStableFunc(sites, func(a, b Site) int { return byPlace(a.Place, b.Place) })
	p.Steps = append(p.Steps, Step{repo, fmt.Sprintf(format, args...), sites})
}

// split separates the definitions in the home repository from the uses.
func (p *planner) split() (definitions, uses []Site) {
	for _, s := range p.home {
		if s.role == roleDefinition || s.role == roleComment {
			definitions = append(definitions, s)
		} else {
			uses = append(uses, s)
		}
	}
	return definitions, uses
}

// stepsByPackage adds a step for each package with sites: dependencies first, or dependents first.
func (p *planner) stepsByPackage(sites []Site, dependentsFirst bool, action string) {
	c := p.condense(LevelPackage, 0, p.selection(Scope{}))
	component, _ := c.components()
	byDir := map[string][]Site{}
	for _, s := range sites {
		byDir[path.Dir(s.Path)] = append(byDir[path.Dir(s.Path)], s)
	}
	rank := map[string]int{}
	for u, name := range c.names {
		rank[name] = component[u] - len(c.names) // directories with only tests come last
	}
	dirs := slices.SortedFunc(maps.Keys(byDir), func(a, b string) int {
		return cmp.Or(rank[a]-rank[b], strings.Compare(a, b))
	})
	if dependentsFirst {
		slices.Reverse(dirs)
	}
	for _, dir := range dirs {
		p.step(p.rev.Name, byDir[dir], "%s in %s/", action, dir)
	}
}

// migrate adds the steps of a change that other repositories follow: the old form stays until they
// have.
func (p *planner) migrate(action, shim string) {
	if len(p.abroad) == 0 {
		return
	}
	p.step(p.rev.Name, nil, "Keep a deprecated %s, and release %s", shim, p.rev.Name)
	for _, sites := range p.abroad {
		p.step(sites[0].Repo, sites, "Upgrade %s and %s", p.rev.Name, action)
	}
	p.step(p.rev.Name, nil, "Remove the %s once the other repositories have released", shim)
}

func (p *planner) assess() {
	s, sites, generated := p.subject, len(p.home), 0
	for _, list := range p.abroad {
		sites += len(list)
	}
	for _, site := range p.home {
		if f := p.files[site.Path]; p.vertex[f.node].Has(graph.FlagGenerated) {
			generated++
		}
	}
	if p.unverified && p.kind == Rename {
		p.block("source is not stored, so the sites cannot be verified")
	}
	for _, r := range []struct {
		applies bool
		risk    int
		reason  string
	}{
		{len(p.Blockers) > 0, highRisk, "it cannot be carried out as asked"},
		{len(p.abroad) > 0, highRisk, "other repositories use it: " + fmt.Sprint(len(p.abroad))},
		{len(p.Uncertain) > 0, highRisk, "uncertain sites to review: " + fmt.Sprint(len(p.Uncertain))},
		{p.api()[p.node], mediumRisk, "it is exported API, which may have users that are not ingested"},
		{len(s.nodes) > 1, mediumRisk, "related definitions to change: " + fmt.Sprint(len(s.nodes)-1)},
		{s.Kind == graph.Field && s.Has(graph.FlagExported), mediumRisk,
			"serialized data and templates may depend on the field's name"},
		{generated > 0, mediumRisk, "generated code is affected; change its generator too"},
		{sites > 50, mediumRisk, fmt.Sprint(sites) + " sites change"},
		{len(p.Tests) == 0, mediumRisk, "no test reaches it"},
	} {
		if r.applies {
			p.raise(r.risk, "%s", r.reason)
		}
	}
	if len(p.Reasons) == 0 {
		p.raise(lowRisk, "every site is known, is in one repository, and tests reach the symbol")
	}
	p.Risk = [...]string{"low", "medium", "high"}[p.risk]
	p.planRollback()
}

// planRollback undoes the steps in reverse, one run of steps in the same repository at a time.
func (p *planner) planRollback() {
	for last := len(p.Steps); last > 0; {
		first, repo := last, p.Steps[last-1].Repo
		for first > 1 && p.Steps[first-2].Repo == repo {
			first--
		}
		text := fmt.Sprintf("Revert steps %d to %d in %s", first, last, repo)
		if first == last {
			text = fmt.Sprintf("Revert step %d in %s", last, repo)
		}
		if rev, err := p.session.Revision(repo); err == nil &&
			slices.IndexFunc(p.Steps, func(s Step) bool { return s.Repo == repo }) == first-1 {
			text += ", which restores " + rev.Revision
		}
		p.Rollback, last = append(p.Rollback, text), first-1
	}
}
