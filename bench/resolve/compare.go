package resolve

import (
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// comparison is one tree as an oracle and ingest see it.
type comparison struct {
	Result
	truth      *truth
	ours       *facts
	mismatches []mismatch
}

// mismatch is one difference.
type mismatch struct {
	what  string // calls, references, ...
	cause string
	at    place
	want  string
	got   string
}

func (c *comparison) differ(what, cause string, at place, want, got string) {
	c.mismatches = append(c.mismatches, mismatch{what, cause, at, want, got})
}

func (c *comparison) run() {
	for _, graded := range c.truth.files {
		if graded {
			c.Files++
		}
	}
	c.definitions()
	c.calls()
	c.references()
	c.implementations()
	c.imports()
	for _, s := range []*Score{&c.References, &c.Imports} {
		if s.Right+s.Missed == 0 { // the oracle does not tell them: ours are not known to be wrong
			s.Wrong = 0
		}
	}
}

func (c *comparison) graded(at place) bool { return c.truth.graded(at) }

func (c *comparison) definitions() {
	for at, d := range c.truth.defs {
		if !c.graded(at) {
			continue
		}
		if d.leftOut() {
			c.LeftOut++
			continue
		}
		ours := c.ours.defs[at]
		if len(ours) == 0 {
			c.Found.Missed++
			c.differ("definitions", d.kind, at, d.name+" "+d.key, "nothing")
			continue
		}
		c.Found.Right++
		if d.key == "" {
			continue
		}
		same := false
		for _, m := range ours {
			same = same || strings.Replace(m.Key, unclaimed, " ", 1) == d.key
		}
		if same {
			c.Keys.Right++
			continue
		}
		c.Keys.Wrong++
		c.differ("keys", d.kind, at, d.key, ours[0].Key)
	}
}

// unclaimed stands before the name of a package that nobody can import, like an example: that it
// belongs to this repository alone is a matter of claims, not of names.
const unclaimed = " repo:1/"

// calls grades all sites of calls, and the CALLS edges from places where none is.
func (c *comparison) calls() {
	for at, targets := range c.truth.calls {
		if c.graded(at) {
			c.call(at, targets)
		}
	}
	for at, said := range c.ours.edges {
		if !c.graded(at) || len(c.truth.calls[at]) > 0 {
			continue
		}
		for _, m := range said {
			if m.Edge == graph.Calls {
				c.wrongCall(at, m, "no call")
			}
		}
	}
}

// call grades one site.
func (c *comparison) call(at place, targets []target) {
	inside := false
	for _, t := range targets {
		if t.dyn != "" {
			c.Unbound++
			return
		}
		inside = inside || t.inside()
	}
	said := callEdges(c.ours.edges[at])
	right, made := 0, false
	var wrong []lang.Mention
	for _, m := range said {
		if !c.hits(m, targets) {
			wrong = append(wrong, m)
			continue
		}
		right++
		made = made || m.Edge == graph.Instantiates
	}
	score := &c.External
	if inside {
		score = &c.Calls
	}
	if right > 0 {
		score.Right++
	} else {
		score.Missed++
		what := map[bool]string{true: "calls", false: "external"}[inside]
		c.differ(what, "missed: "+reason(c.ours.edges[at]), at, c.describe(targets), saidText(said))
	}
	if made { // the rest of what a constructor's call says concerns the same constructor
		return
	}
	for _, m := range wrong {
		c.wrongCall(at, m, c.describe(targets))
	}
}

func (c *comparison) wrongCall(at place, m lang.Mention, want string) {
	what, score := "external", &c.External
	if c.ours.inside(m) {
		what, score = "calls", &c.Calls
	}
	score.Wrong++
	cause := "wrong: another target"
	if want == "no call" {
		cause = "wrong: there is no call"
	}
	c.differ(what, cause, at, want, saidText(one(m)))
}

func one(m lang.Mention) []lang.Mention { return []lang.Mention{m} }

// callEdges returns the edges that say what is called. An INSTANTIATES counts if no constructor of
// that class is called beside it.
func callEdges(said []lang.Mention) []lang.Mention {
	var out []lang.Mention
	seen := map[string]bool{}
	for _, m := range said {
		made := m.Edge == graph.Instantiates && !constructed(m.Key, said)
		if (m.Edge == graph.Calls || made) && !seen[m.Key] {
			seen[m.Key] = true
			out = append(out, m)
		}
	}
	return out
}

// constructed tells whether a member of a class is called: where a value of the class is made, that
// is its constructor.
func constructed(class string, said []lang.Mention) bool {
	return slices.ContainsFunc(said, func(m lang.Mention) bool {
		return m.Edge == graph.Calls && strings.HasPrefix(m.Key, class)
	})
}

// hits tells whether an edge leads to one of the targets.
func (c *comparison) hits(m lang.Mention, targets []target) bool {
	for _, t := range targets {
		if t.inside() {
			if c.ours.pointsAt(m.Key, t.to) || c.constructs(m, t.to) {
				return true
			}
		} else if sameExternal(m.Key, t.ext) { // also another version of what the tree has
			return true
		}
	}
	return false
}

// constructs tells whether m says that a value of a class is made whose constructor is at a place:
// `new C()` binds to the constructor if it is written, else to the class, and a graph may say
// either INSTANTIATES C or CALLS its constructor (RE4).
func (c *comparison) constructs(m lang.Mention, at place) bool {
	if c.truth.defs[at].kind != "constructor" {
		return false
	}
	for _, d := range c.ours.defs[at] {
		if strings.HasPrefix(d.Key, m.Key) && strings.HasSuffix(m.Key, "#") {
			return true
		}
	}
	return false
}

// sameExternal compares a symbol key with what an oracle calls something outside of the tree.
func sameExternal(key, ext string) bool {
	if key == ext {
		return true
	}
	f := strings.Split(ext, " ")
	const named = 3                               // manager, package, name
	if len(f) == named && f[1] == "@types/node" { // it declares Node's own modules
		f[1] = "node"
	}
	s, err := graph.ParseSymbol(key)
	return err == nil && len(f) == named && s.Manager == f[0] && s.Package == f[1] && s.Name() == f[2]
}

// references grades every use of a definition that is not a call.
func (c *comparison) references() {
	unbound := func(t target) bool { return t.dyn != "" }
	for at, targets := range c.truth.refs {
		if !c.graded(at) || slices.ContainsFunc(targets, unbound) {
			continue
		}
		said, right := referenceEdges(c.ours.edges[at]), false
		for _, m := range said {
			right = right || c.hits(m, targets)
		}
		if right {
			c.References.Right++
			continue
		}
		c.References.Missed++
		c.differ("references", "missed: "+reason(c.ours.edges[at]), at, c.describe(targets),
			saidText(said))
	}
	for at, all := range c.ours.edges {
		if !c.graded(at) || len(c.truth.calls[at]) > 0 ||
			slices.ContainsFunc(c.truth.refs[at], unbound) {
			continue
		}
		for _, m := range referenceEdges(all) {
			if c.ours.inside(m) && !c.hits(m, c.truth.refs[at]) {
				c.References.Wrong++
				c.differ("references", "wrong", at, c.describe(c.truth.refs[at]), saidText(one(m)))
			}
		}
	}
}

func referenceEdges(said []lang.Mention) []lang.Mention {
	var out []lang.Mention
	seen := map[string]bool{}
	for _, m := range said {
		switch m.Edge {
		case graph.Calls, graph.UnresolvedCall, graph.Contains, graph.Imports:
			continue
		}
		if !seen[m.Key] {
			seen[m.Key] = true
			out = append(out, m)
		}
	}
	return out
}

// implementations grades the pairs of definitions of which one implements, extends or overrides the
// other.
func (c *comparison) implementations() {
	said := map[[2]place]bool{}
	for _, o := range c.ours.owners {
		for i := range o.Edges {
			e := &o.Edges[i]
			switch e.Type {
			case graph.Implements, graph.Extends, graph.Overrides:
				c.implementation(said, c.ours.keys[e.Src], e.DstKey)
			}
		}
	}
	for pair := range c.truth.impls {
		if !said[pair] && c.graded(pair[0]) {
			c.Implements.Missed++
			c.differ("implements", "missed", pair[0], c.describe([]target{{to: pair[1]}}), "nothing")
		}
	}
}

// implementation grades one edge; the pairs of places that it stands for are said.
func (c *comparison) implementation(said map[[2]place]bool, from, to string) {
	right, at := false, place{}
	for _, f := range c.ours.homes[from] {
		for _, t := range c.ours.homes[to] {
			if pair := [2]place{f, t}; c.graded(f) && c.graded(t) {
				at = f
				if c.truth.impls[pair] && !said[pair] {
					said[pair] = true
					c.Implements.Right++
				}
				right = right || said[pair]
			}
		}
	}
	if at.Path != "" && !right {
		c.Implements.Wrong++
		c.differ("implements", "wrong", at, "nothing", to)
	}
}

// imports grades what files import: files or directories of the tree, and packages outside.
func (c *comparison) imports() {
	said := map[string][]string{}
	for _, o := range c.ours.owners {
		for i := range o.Edges {
			if o.Edges[i].Type == graph.Imports {
				said[o.Path] = append(said[o.Path], o.Edges[i].DstKey)
			}
		}
	}
	for file, graded := range c.truth.files {
		if graded {
			c.importsOf(file, c.truth.imports[file], said[file])
		}
	}
}

func (c *comparison) importsOf(file string, want []target, said []string) {
	right := make([]bool, len(said))
	for _, t := range want {
		found := false
		for i, key := range said {
			if c.sameImport(key, t) {
				right[i], found = true, true
			}
		}
		if found {
			c.Imports.Right++
			continue
		}
		c.Imports.Missed++
		c.differ("imports", "missed", place{Path: file}, t.to.Path+t.ext, strings.Join(said, ", "))
	}
	for i, key := range said {
		if !right[i] {
			c.Imports.Wrong++
			c.differ("imports", "wrong", place{Path: file}, "nothing", key)
		}
	}
}

func (c *comparison) sameImport(key string, t target) bool {
	if t.ext != "" {
		return len(c.ours.files[key]) == 0 && strings.HasPrefix(key, strings.TrimSuffix(t.ext, " "))
	}
	for _, f := range c.ours.files[key] {
		if dir := path.Dir(f); f == t.to.Path || dir == t.to.Path || dir == "." && t.to.Path == "" {
			return true
		}
	}
	return false
}
