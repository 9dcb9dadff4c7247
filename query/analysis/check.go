package analysis

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// CheckRequest describes a change and a policy.
type CheckRequest struct {
	Repo       string
	Base       State
	Head       *State // or else Files
	Files      []ChangedFile
	Rules      []Rule
	Exceptions []Exception
	Now        time.Time
	// Query runs read-only Cypher on a state and returns all rows.
	Query func(ctx context.Context, st State, text string, params map[string]any) (
		columns []string, rows [][]any, err error)
}

// Check is the verdict on a change.
type Check struct {
	Passed   bool
	Base     *read.Revision
	Symbols  []SymbolChange
	Breaking []BreakingChange
	Affected []Affected
	Tests    []Affected
	Rules    []RuleResult
	Warnings []string
}

// Check evaluates a change.
func (s *Session) Check(ctx context.Context, req *CheckRequest) (*Check, error) {
	if err := req.validate(); err != nil {
		return nil, err
	}
	c, err := s.compareChange(ctx, req)
	if err != nil {
		return nil, err
	}
	if err := c.findChanges(ctx); err != nil {
		return nil, err
	}
	out := &Check{Passed: true, Base: c.base.rev, Symbols: c.changes}
	if out.Breaking, err = c.breaking(ctx, true); err != nil {
		return nil, err
	}
	edited := c.editedFiles()
	m, err := c.seeds(ctx, edited)
	if err != nil {
		return nil, err
	}
	if out.Affected, out.Tests, err = m.results(ctx, c.base); err != nil {
		return nil, err
	}
	p := &evaluation{comparison: c, req: req, breakingChanges: out.Breaking, files: edited}
	if p.unread = c.unreadFiles(edited); len(p.unread) > 0 {
		out.Warnings = append(out.Warnings, "the results are incomplete: "+strings.Join(p.unread, "; "))
	}
	for _, e := range req.Exceptions {
		if e.expired(req.Now) {
			out.Warnings = append(out.Warnings, fmt.Sprintf("the exception to %s expired on %s: %s",
				e.Rule, e.Expires, e.Reason))
		}
	}
	for i := range req.Rules {
		result := p.evaluate(ctx, &req.Rules[i])
		out.Rules = append(out.Rules, result)
		out.Passed = out.Passed && result.Status <= Warned
	}
	return out, nil
}

func (s *Session) compareChange(ctx context.Context, req *CheckRequest) (*comparison, error) {
	if req.Head != nil {
		if len(req.Files) > 0 {
			return nil, invalid("give changed files or a head, not both")
		}
		return s.compare(ctx, req.Repo, req.Base, *req.Head)
	}
	base, err := s.load(ctx, req.Base, req.Repo, loading{sites: true})
	if err != nil {
		return nil, err
	}
	return base.apply(req.Files)
}

func (c *comparison) editedFiles() []string {
	edited := maps.Clone(c.edited)
	if edited == nil {
		edited = map[string]bool{}
		for _, f := range slices.Concat(c.base.fileList, c.head.fileList) {
			if c.fileEdited(f.path) {
				edited[f.path] = true
			}
		}
		for _, change := range c.changes {
			edited[change.Symbol.Path] = true
		}
	}
	return slices.Sorted(maps.Keys(edited))
}

// unreadFiles describes the edited code that ingest did not understand.
func (c *comparison) unreadFiles(edited []string) (out []string) {
	for _, p := range edited {
		if f := c.head.files[p]; f != nil {
			v := c.head.vertex[f.node]
			if _, hides := c.head.hidesCode(f); hides || f.lang != "" &&
				v.Status == graph.StatusPartial && !strings.Contains(v.Reason, "template") {
				out = append(out, p+": "+v.Reason)
			}
		}
	}
	return out
}

// seeds starts an impact search at everything that changed.
func (c *comparison) seeds(ctx context.Context, edited []string) (*impact, error) {
	m := newImpact(c.head)
	for _, change := range c.changes {
		if !slices.Equal(change.Aspects, []string{"file"}) {
			m.seed(change.node, wayAffected)
		}
		if change.Kind != Removed {
			continue
		}
		if p := c.base.parent[change.node]; p != none && c.head.vertex[p] != nil {
			m.seed(p, wayAffected) // it may have lost an interface
		}
		for _, l := range c.base.in[change.node] {
			if useEdges.Has(c.base.edge(l).typ) && c.head.vertex[l.from] != nil {
				m.reach(l.from, wayAffected, "used", reached{node: change.node})
			}
		}
		if change.Symbol.Name == "init" || c.base.initializes(change.node) {
			m.seed(c.base.fileOf(&change.Symbol.Vertex).pkg, wayLoaded)
			m.seedData(change.Symbol.Path)
		}
	}
	for _, p := range edited {
		f := c.head.files[p]
		switch old := c.base.files[p]; {
		case f == nil && old != nil && old.lang != "":
			if !rulesOf(old.lang).packageTests {
				m.seed(old.pkg, wayLoaded)
			}
		case f == nil || f.lang == "" || c.head.vertex[f.node].Status == graph.StatusSkipped:
			m.seedData(p)
		default:
			differs, err := c.topLevelDiffers(ctx, old, f)
			if err != nil {
				return nil, err
			}
			if differs {
				m.seed(f.node, wayLoaded)
			}
		}
	}
	return m, nil
}

// topLevelDiffers reports whether a file changed outside its definitions. Without stored source, it
// assumes so.
func (c *comparison) topLevelDiffers(ctx context.Context, old, now *file) (bool, error) {
	var before []string
	if old != nil {
		text, ok, err := c.base.source(ctx, old)
		if err != nil || !ok {
			return true, err
		}
		before = c.base.topLevel(old, text)
	}
	text, ok, err := c.head.source(ctx, now)
	return !ok || !slices.Equal(before, c.head.topLevel(now, text)), err
}

// topLevel returns the tokens outside of definitions that have an effect of their own.
func (g *Graph) topLevel(f *file, text string) (out []string) {
	l, rules := newLexer(text, f.lang), rulesOf(f.lang)
	previous := ""
	for t := l.next(); t.kind != 0; previous, t = t.text, l.next() {
		if g.holder(f, t.line, t.column) == f.node && rules.loading.hasEffect(l, previous, t) {
			out = append(out, t.text)
		}
	}
	return out
}
