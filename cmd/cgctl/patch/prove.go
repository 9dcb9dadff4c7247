package patch

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// resolution is what the resolver says about the files that contain the old name.
type resolution struct {
	mu     sync.Mutex // guards the maps during a run
	traces map[string]*lang.Trace
	facts  map[string]*graph.OwnerFacts
}

// Put implements ingest.Sink.
func (r *resolution) Put(_ context.Context, f *graph.OwnerFacts) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.facts[f.Path] = f
	return nil
}

func (p *Patch) resolve(ctx context.Context, project *ingest.Project, trees lang.Trees,
	text func(*change) string) (*resolution, error) {
	texts := map[string][]byte{}
	for path, c := range p.files {
		texts[path] = []byte(text(c))
	}
	project.Replace(texts)
	defer project.Replace(nil)
	r := &resolution{traces: map[string]*lang.Trace{}, facts: map[string]*graph.OwnerFacts{}}
	_, err := ingest.Run(ctx, project, ingest.Options{Repo: 1, Trees: trees,
		Only: func(path string, _ [16]byte) bool { return p.files[path] != nil },
		Trace: func(path string, t *lang.Trace) {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.traces[path] = t
		}}, r)
	return r, err
}

// Prove applies the patch in memory and resolves the files that contain the name, before and after.
// It fails, and names the site, unless every reference leads where it led before. The plan's
// uncertain sites are exempt, because the patch leaves them. Trees may be nil.
func (p *Patch) Prove(ctx context.Context, project *ingest.Project, trees lang.Trees) error {
	before, err := p.resolve(ctx, project, trees, func(c *change) string { return c.before })
	if err != nil {
		return err
	}
	after, err := p.resolve(ctx, project, trees, func(c *change) string { return c.after })
	if err != nil {
		return err
	}
	x := &proof{Patch: p, before: before, after: after, oldKeys: map[string]string{},
		name: p.plan.GetSymbol().GetName()}
	paths := slices.Sorted(maps.Keys(p.files))
	for _, step := range []func(string) string{x.parses, x.definitions, x.references, x.overrides} {
		for _, path := range paths {
			if problem := step(path); problem != "" {
				return graph.Errorf("", graph.KindConflict, "no patch: %s", problem).
					WithRemedy("choose another name, or follow the plan by hand")
			}
		}
	}
	return nil
}

// proof compares two resolutions. Each step returns what is wrong with a file, if anything.
type proof struct {
	*Patch
	before, after *resolution
	name          string
	oldKeys       map[string]string // of the definitions after the patch
}

func (x *proof) parses(path string) string {
	a, b := x.before.facts[path], x.after.facts[path]
	switch c := x.files[path]; {
	case c.before == c.after:
	case a == nil || b == nil || x.before.traces[path] == nil || a.Status == graph.StatusSkipped:
		return path + " cannot be resolved, so its changes cannot be verified"
	case b.Status > a.Status:
		return path + " would not parse: " + b.Vertices[0].Reason
	}
	return ""
}

// mentions returns the definitions or the references of a file by their offset before the patch.
func (x *proof) mentions(path string, of func(*lang.Trace) []lang.Mention) (before,
	after map[int][]lang.Mention) {
	before, after = map[int][]lang.Mention{}, map[int][]lang.Mention{}
	if x.before.traces[path] == nil || x.after.traces[path] == nil {
		return before, after
	}
	for _, m := range of(x.before.traces[path]) {
		before[int(m.At)] = append(before[int(m.At)], m)
	}
	origin := x.files[path].origins(len(x.name))
	for _, m := range of(x.after.traces[path]) {
		at := origin(int(m.At))
		after[at] = append(after[at], m)
	}
	return before, after
}

// definitions pairs the keys, and fails if two definitions become one.
func (x *proof) definitions(path string) string {
	before, after := x.mentions(path, func(t *lang.Trace) []lang.Mention { return t.Definitions })
	for _, at := range slices.Sorted(maps.Keys(before)) {
		if len(before[at]) != len(after[at]) {
			return x.site(path, at) + " would no longer define " + describe(before[at][0].Key)
		}
		for i, m := range after[at] {
			if old, ok := x.oldKeys[m.Key]; ok && old != before[at][i].Key {
				return x.site(path, at) + " would define " + describe(m.Key) + " a second time"
			}
			x.oldKeys[m.Key] = before[at][i].Key
		}
	}
	return ""
}

const unresolved = "nothing known"

// targets returns the keys of references, sorted. With renamed, those that they had before.
func (x *proof) targets(mentions []lang.Mention, renamed bool) (keys []string) {
	for _, m := range mentions {
		switch {
		case m.Edge == graph.UnresolvedCall:
		case renamed:
			keys = append(keys, x.oldKey(m.Key, m.Foreign))
		default:
			keys = append(keys, m.Key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// oldKey undoes the rename. In a repository that only uses the symbol, its keys are foreign ones.
func (x *proof) oldKey(key string, foreign bool) string {
	if old, ok := x.oldKeys[key]; ok {
		return old
	}
	s, err := graph.ParseSymbol(key)
	if err != nil || !foreign || x.repo == x.plan.GetSymbol().GetRepo() {
		return key
	}
	for i, d := range s.Descriptors {
		if d.Kind != graph.NamespaceDesc && d.Name == x.newName() {
			s.Descriptors[i].Name = x.name
		}
	}
	return s.String()
}

// newName is the replacement of the definition, which the first step has.
func (x *proof) newName() string {
	for _, step := range x.plan.GetSteps() {
		for _, s := range step.GetSites() {
			return s.GetReplacement()
		}
	}
	return ""
}

func (x *proof) references(path string) string {
	before, after := x.mentions(path, func(t *lang.Trace) []lang.Mention { return t.Edges })
	offsets := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(offsets)
	for _, at := range slices.Compact(offsets) {
		was, is := x.targets(before[at], false), x.targets(after[at], true)
		if !slices.Equal(was, is) && !slices.Equal(was, x.foreign(after[at])) && !x.exempt(path, at) {
			return fmt.Sprintf("%s leads to %s, and would lead to %s", x.site(path, at), describe(was...),
				describe(x.targets(after[at], false)...))
		}
	}
	return ""
}

// foreign returns the keys of references if all are outside the repository, where an unrelated
// symbol may have the new name.
func (x *proof) foreign(mentions []lang.Mention) []string {
	if len(mentions) == 0 ||
		slices.ContainsFunc(mentions, func(m lang.Mention) bool { return !m.Foreign }) {
		return []string{unresolved}
	}
	return x.targets(mentions, false)
}

func (x *proof) exempt(path string, at int) bool {
	line, column := x.files[path].position(at)
	return slices.ContainsFunc(x.plan.GetUncertain(), func(s *queryv1.PlanSite) bool {
		site := s.GetSite()
		return s.GetRepo() == x.repo && site.GetPath() == path && int(site.GetLine()) == line &&
			int(site.GetColumn()) == column
	})
}

// overrides fails if a method would start or stop overriding another. Such edges have no site.
func (x *proof) overrides(path string) string {
	type pair struct{ method, base string }
	lines := map[string]uint32{}
	collect := func(f *graph.OwnerFacts, old func(string, bool) string) map[pair]bool {
		keys, out := map[graph.VertexID]*graph.Vertex{}, map[pair]bool{}
		for i := 0; f != nil && i < len(f.Vertices); i++ {
			keys[f.Vertices[i].ID] = &f.Vertices[i]
		}
		for i := 0; f != nil && i < len(f.Edges); i++ {
			if e := &f.Edges[i]; e.Type == graph.Overrides && keys[e.Src] != nil {
				method := old(keys[e.Src].Key, false)
				out[pair{method, old(e.DstKey, e.DstForeign)}], lines[method] = true, keys[e.Src].Span.Line
			}
		}
		return out
	}
	before := collect(x.before.facts[path], func(key string, _ bool) string { return key })
	after := collect(x.after.facts[path], x.oldKey)
	var problems []string
	for verb, sets := range map[string][2]map[pair]bool{"stop": {before, after},
		"start": {after, before}} {
		for p := range sets[0] {
			if !sets[1][p] {
				problems = append(problems, fmt.Sprintf("%s:%d would %s overriding %s", path,
					lines[p.method], verb, describe(p.base)))
			}
		}
	}
	if len(problems) == 0 {
		return ""
	}
	return slices.Min(problems)
}

func (x *proof) site(path string, at int) string {
	line, column := x.files[path].position(at)
	return fmt.Sprintf("%s:%d:%d", path, line, column)
}

// describe names the symbols of keys by their last two parts.
func describe(keys ...string) string {
	var names []string
	for _, key := range keys {
		s, _ := graph.ParseSymbol(key) // an invalid key has no parts
		var parts []string
		for _, d := range s.Descriptors[max(len(s.Descriptors)-2, 0):] {
			parts = append(parts, d.Name)
		}
		names = append(names, strings.Join(parts, "."))
	}
	return cmp.Or(strings.Join(names, " and "), unresolved)
}

// position returns the line and column of an offset before the patch.
func (c *change) position(at int) (line, column int) {
	head := c.before[:min(at, len(c.before))]
	return strings.Count(head, "\n") + 1, len(head) - strings.LastIndexByte(head, '\n')
}

// origins returns a function from offsets after the patch to offsets before it. All of a
// replacement comes from the start of its site, which holds a name of the given length.
func (c *change) origins(length int) func(int) int {
	type edit struct{ before, after, length int }
	starts := []int{0}
	for line := range strings.Lines(c.before) {
		starts = append(starts, starts[len(starts)-1]+len(line))
	}
	var edits []edit
	for _, s := range c.sites {
		edits = append(edits, edit{length: len(s.GetReplacement()),
			before: starts[s.GetSite().GetLine()-1] + int(s.GetSite().GetColumn()) - 1})
	}
	slices.SortFunc(edits, func(a, b edit) int { return a.before - b.before })
	for i, shift := 0, 0; i < len(edits); i++ {
		edits[i].after, shift = edits[i].before+shift, shift+edits[i].length-length
	}
	return func(at int) int {
		i, _ := slices.BinarySearchFunc(edits, at+1, func(e edit, at int) int { return e.after - at })
		if i == 0 {
			return at
		}
		e := edits[i-1]
		if at < e.after+e.length {
			return e.before
		}
		return at - e.after - e.length + e.before + length
	}
}
