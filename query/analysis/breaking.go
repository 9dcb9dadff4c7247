package analysis

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	record "github.com/codegraphdb/codegraph/query/uses"
)

// BreakingChange is a change that users of a symbol may not survive.
type BreakingChange struct {
	Symbol *Symbol
	Reason string
	Users  []Usage
}

// breaking lists the breaking changes of the API with their users in other repositories. With
// local, it adds users in the repository that the change left behind, also of other symbols.
func (c *comparison) breaking(ctx context.Context, local bool) (out []BreakingChange, err error) {
	api := c.base.api()
	for _, n := range c.base.order {
		v := c.base.vertex[n]
		public := api[n] && (v.Has(graph.FlagExported) || typeKinds.Has(v.Kind))
		if !symbolKinds.Has(v.Kind) || !public && !local {
			continue
		}
		why, err := c.judge(ctx, n)
		if err != nil {
			return nil, err
		}
		if why.reason == "" {
			continue
		}
		b, concerned := BreakingChange{Symbol: c.base.symbol(n), Reason: why.reason}, []node{n}
		if c.head.vertex[n] == nil {
			concerned = append(concerned, c.base.members(n)...)
		} else {
			b.Symbol = c.head.symbol(n)
		}
		if public {
			if b.Users, err = c.base.foreignUsers(ctx, concerned); err != nil {
				return nil, err
			}
		}
		if local {
			users, err := c.localUsers(ctx, concerned, why)
			if err != nil {
				return nil, err
			}
			named, err := c.stillNamed(ctx, concerned)
			if err != nil {
				return nil, err
			}
			b.Users = distinctUsages(slices.Concat(b.Users, users, named))
		}
		// An unexported type can be renamed, although its members are part of the API.
		if public && (v.Has(graph.FlagExported) || c.head.vertex[n] != nil) || len(b.Users) > 0 {
			out = append(out, b)
		}
	}
	return out, nil
}

const unexported = "it is no longer exported"

// judge compares a symbol of the base with the head.
func (c *comparison) judge(ctx context.Context, n node) (incompatibility, error) {
	a, b := c.base.vertex[n], c.head.vertex[n]
	switch {
	case b == nil:
		return c.judgeRemoved(n), nil
	case a.Has(graph.FlagExported) && !b.Has(graph.FlagExported):
		return incompatibility{unexported, true}, nil
	case typeKinds.Has(a.Kind) && c.head.isAlias(n) && !c.base.isAlias(n):
		return incompatibility{}, nil // moved, and its members are judged one by one
	case typeKinds.Has(a.Kind) && a.Kind != b.Kind && !c.base.isAlias(n):
		return incompatibility{reason: kindChanged(a, b)}, nil
	case a.Has(graph.FlagStatic) != b.Has(graph.FlagStatic) && c.base.parent[n] != none:
		return incompatibility{reason: "it changed between static and instance member"}, nil
	}
	if c.changed[n] {
		before, after, err := c.declarations(ctx, n)
		if why := compareDeclarations(b, before, after); err != nil || why.reason != "" {
			return why, err
		}
	}
	if why := rulesOf(a.Lang).declarations.lostCapability(c, n); why.reason != "" {
		return why, nil
	}
	if typeKinds.Has(a.Kind) {
		return c.judgeMembers(n), nil
	}
	return incompatibility{}, nil
}

func (g *Graph) isAlias(n node) bool {
	return rulesOf(g.vertex[n].Lang).declarations.isAlias(g.vertex[n])
}

// judgeRemoved allows for symbols that are now inherited or have another kind.
func (c *comparison) judgeRemoved(n node) incompatibility {
	v, p := c.base.vertex[n], c.base.parent[n]
	if p != none {
		if c.head.vertex[p] == nil {
			return incompatibility{} // reported with its type
		}
		members, open := c.head.memberSet(p)
		_, wasOpen := c.base.memberSet(p)
		if m, ok := members[v.Name]; ok && (c.base.vertex[m] == nil || c.head.parent[m] != p) {
			return c.judgeReplaced(v, c.head.vertex[m])
		} else if open && (!wasOpen || c.head.isAlias(p)) {
			return incompatibility{}
		}
		return incompatibility{reason: "it was removed"}
	}
	if key := v.Symbol(); len(key.Descriptors) > 0 {
		for _, kind := range []graph.DescriptorKind{graph.TermDesc, graph.MethodDesc, graph.TypeDesc} {
			key.Descriptors[len(key.Descriptors)-1].Kind = kind
			if m := c.head.find(graph.IDOf(key.String())); m != none && c.head.vertex[m] != nil &&
				c.base.vertex[m] == nil {
				return c.judgeReplaced(v, c.head.vertex[m])
			}
		}
	}
	return incompatibility{reason: "it was removed"}
}

func (c *comparison) judgeReplaced(a, b *graph.Vertex) incompatibility {
	switch {
	case a.Kind == b.Kind:
		return compareDeclarations(b, spelling(a.Signature, a.Lang), spelling(b.Signature, b.Lang))
	case a.Kind == graph.Function && b.Kind == graph.Variable:
		return incompatibility{}
	}
	return incompatibility{kindChanged(a, b), true}
}

func kindChanged(a, b *graph.Vertex) string {
	return "it changed from " + a.Kind.String() + " to " + b.Kind.String()
}

// memberSet returns the members of a type by name, with inherited ones. It is open if the type also
// inherits from outside the repository.
func (g *Graph) memberSet(n node) (members map[string]node, open bool) {
	members = map[string]node{}
	for queue, i := []node{n}, 0; i < len(queue); i++ {
		t := queue[i]
		for _, e := range g.out[t] {
			switch to := g.vertex[e.to]; {
			case e.typ == graph.Contains && to != nil:
				if _, hidden := members[to.Name]; !hidden {
					members[to.Name] = e.to
				}
			case e.typ != graph.Embeds && e.typ != graph.Extends &&
				(e.typ != graph.References || !g.isAlias(t)):
			case to == nil:
				open = true
			case !slices.Contains(queue, e.to):
				queue = append(queue, e.to)
			}
		}
	}
	return members, open
}

const requires = "implementations must now provide "

// judgeMembers finds members that implementations must add, and inherited ones that are lost.
func (c *comparison) judgeMembers(n node) incompatibility {
	before, wasOpen := c.base.memberSet(n)
	after, open := c.head.memberSet(n)
	var lost, required []string
	sealed := false
	for name, m := range before {
		v := c.base.vertex[m]
		sealed = sealed || rulesOf(v.Lang).implicitInterfaces && !v.Has(graph.FlagExported)
		if _, kept := after[name]; !kept && v.Has(graph.FlagExported) && c.base.parent[m] != n &&
			c.head.vertex[m] != nil && (wasOpen || !open) {
			lost = append(lost, name)
		}
	}
	isInterface := c.head.vertex[n].Kind == graph.Interface
	for _, name := range slices.Sorted(maps.Keys(after)) {
		v := c.head.vertex[after[name]]
		if _, had := before[name]; !had && !sealed && mustImplement(v, isInterface) {
			required = append(required, name)
		}
	}
	if isInterface && open && !wasOpen && !sealed {
		required = append(required, "an external interface")
	}
	slices.Sort(lost)
	switch {
	case len(required) > 0:
		return incompatibility{requires + strings.Join(required, ", "), true}
	case len(lost) > 0:
		return incompatibility{"it no longer inherits " + strings.Join(lost, ", "), true}
	case isInterface && wasOpen && !open && len(after) <= len(before):
		return incompatibility{"it no longer includes an external interface", true}
	}
	return incompatibility{}
}

// mustImplement reports whether the subtypes of an interface or a class have to provide a member.
func mustImplement(member *graph.Vertex, inInterface bool) bool {
	rules := rulesOf(member.Lang)
	switch {
	case strings.Contains(member.Signature, member.Name+"?"):
		return false
	case member.Has(graph.FlagAbstract):
		return inInterface || !rules.implicitInterfaces
	}
	return inInterface && member.Kind == graph.Field && rules.structuralTypes
}

// localUsers returns the users in the repository that the change did not adapt.
func (c *comparison) localUsers(ctx context.Context, nodes []node, why incompatibility) (
	out []Usage, err error) {
	for _, n := range nodes {
		for _, l := range c.base.in[n] {
			e, user := c.base.edge(l), c.head.vertex[l.from]
			if user == nil || l.from == n {
				continue
			}
			u := Usage{c.head.symbol(l.from), c.base.place(l), true,
				verb(e.typ) + " " + c.base.shortName(n)}
			u.Site.Line += user.Span.Line - c.base.vertex[l.from].Span.Line
			u.Site.Path = user.Path
			broken := uses(user, e.typ) && !why.mild
			switch {
			case strings.HasPrefix(why.reason, requires):
				broken = e.typ == graph.Implements && c.head.lacksMembers(l.from, n)
			case why.reason == unexported && rulesOf(user.Lang).fileModules:
				broken = uses(user, e.typ) && user.Path != c.base.vertex[n].Path && !c.fileEdited(user.Path)
			case !broken:
			case c.head.vertex[n] == nil && c.fileEdited(user.Path):
				if broken, err = c.head.stillMentions(ctx, l.from, c.base.vertex[n].Name, n); err != nil {
					return nil, err
				}
			case c.changed[l.from] || user.Kind == graph.File && c.fileEdited(user.Path):
				broken = false
			}
			if broken {
				out = append(out, u)
			}
		}
	}
	return out, nil
}

// stillNamed returns the strings, templates and configuration that name a removed symbol.
func (c *comparison) stillNamed(ctx context.Context, nodes []node) (out []Usage, err error) {
	removed := slices.DeleteFunc(slices.Clone(nodes), func(n node) bool {
		v := c.base.vertex[n] // a place may as well mean a namesake that stays
		return c.head.vertex[n] != nil || v.Kind == graph.Field || c.head.hasName(v.Name)
	})
	found, err := c.head.placesOf(ctx, c.base.definitions(removed), record.KeepNames)
	for i, places := range found {
		for _, p := range places {
			if holder := c.head.holderOfPlace(p); holder != none && p.ByName() {
				out = append(out, Usage{c.head.symbol(holder), p.Place, false,
					c.base.shortName(removed[i]) + ": " + p.Why()})
			}
		}
	}
	return out, err
}

func (g *Graph) lacksMembers(implementation, iface node) bool {
	have, open := g.memberSet(implementation)
	want, _ := g.memberSet(iface)
	for name, m := range want {
		if _, ok := have[name]; !ok && !open && !strings.Contains(g.vertex[m].Signature, name+"?") {
			return true
		}
	}
	return false
}

// stillMentions reports whether a definition contains the name of a removed symbol, and refers to
// nothing else of that name.
func (g *Graph) stillMentions(ctx context.Context, user node, name string, removed node) (
	bool, error) {
	var others []node
	for _, e := range g.out[user] {
		if e.to != removed && useEdges.Has(e.typ) {
			others = append(others, e.to)
		}
	}
	titles, err := g.titles(ctx, others)
	for _, other := range titles {
		if namedBy(other, name) {
			return false, err
		}
	}
	f := g.fileOf(g.vertex[user])
	if err != nil || g.vertex[user].Name == name {
		return false, err
	}
	text, _, err := g.source(ctx, f)
	l := newLexer(text, f.lang)
	for t := l.next(); t.kind != 0; t = l.next() {
		if t.kind == tokenWord && t.text == name && g.holder(f, t.line, t.column) == user {
			return true, err
		}
	}
	return false, err
}
