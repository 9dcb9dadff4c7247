package analysis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/read"
)

// RuleKind is what a rule forbids.
type RuleKind uint8

// The kinds of rules.
const (
	RuleDependencies RuleKind = iota + 1
	RuleNoNewCycles
	RuleNoBreakingChanges
	RuleComplexity
	RuleCypher
)

// Restriction forbids new dependencies between sets of files.
type Restriction struct {
	From, To     []string
	InternalOnly bool // To does not match external imports
}

// Rule is one rule of a policy. Each kind has its own fields.
type Rule struct {
	ID       string
	Kind     RuleKind
	WarnOnly bool

	Forbid                       []Restriction
	Level                        Level
	EvenUnused                   bool
	Cyclomatic, Cognitive, Lines int
	Query                        string
}

// Exception excuses violations of a rule until a day has passed.
type Exception struct {
	Rule, Path, Symbol, Reason string
	Expires                    string // as time.DateOnly
}

// Status is the outcome of a rule. Values are those of the API.
type Status uint8

// The outcomes.
const (
	Passed Status = iota + 1
	Warned
	Failed
	NotEvaluated
)

// Violation is one breach of a rule.
type Violation struct {
	Message   string
	Site      graph.Place
	Symbol    string
	Exception *Exception
}

// RuleResult is the evaluation of a rule.
type RuleResult struct {
	ID         string
	Status     Status
	Violations []Violation // those without an exception first
	Error      string
}

func (e *Exception) expired(now time.Time) bool {
	return now.UTC().Format(time.DateOnly) > e.Expires
}

func (req *CheckRequest) validate() error {
	const maxRules, maxRestrictions = 1000, 1000
	if len(req.Rules) > maxRules {
		return invalid("more than %d rules", maxRules)
	}
	ids := map[string]bool{}
	for _, r := range req.Rules {
		switch {
		case r.ID == "" || ids[r.ID]:
			return invalid("rule id %.100q is empty or used twice", r.ID)
		case len(r.Forbid) > maxRestrictions:
			return invalid("rule %.100q has more than %d restrictions", r.ID, maxRestrictions)
		case r.Kind == 0, r.Kind == RuleDependencies && len(r.Forbid) == 0,
			r.Kind == RuleComplexity && r.Cyclomatic+r.Cognitive+r.Lines == 0:
			return invalid("rule %.100q forbids nothing that this server knows", r.ID)
		}
		for _, x := range r.Forbid {
			if len(x.From) == 0 || len(x.To) == 0 {
				return invalid("rule %.100q needs patterns in both from and to", r.ID)
			}
			if err := checkPatterns(slices.Concat(x.From, x.To)); err != nil {
				return err
			}
		}
		ids[r.ID] = true
	}
	for _, e := range req.Exceptions {
		if _, err := time.Parse(time.DateOnly, e.Expires); err != nil || !ids[e.Rule] || e.Reason == "" {
			return invalid("the exception to %.100q needs a known rule, a reason and an expiry date", e.Rule)
		}
		if err := checkPatterns([]string{e.Path}); err != nil {
			return err
		}
	}
	return nil
}

// evaluation applies rules to a change.
type evaluation struct {
	*comparison
	req             *CheckRequest
	breakingChanges []BreakingChange
	files           []string // edited
	unread          []string
}

func (p *evaluation) evaluate(ctx context.Context, r *Rule) RuleResult {
	var found []Violation
	var err error
	switch r.Kind {
	case RuleDependencies:
		found, err = p.dependencies(ctx, r)
	case RuleNoNewCycles:
		found, err = p.newCycles(ctx, cmp.Or(r.Level, LevelPackage))
	case RuleNoBreakingChanges:
		found = p.breakages(r)
	case RuleComplexity:
		found = p.complexity(r)
	case RuleCypher:
		found, err = p.cypher(ctx, r)
	}
	if err == nil && len(p.unread) > 0 {
		err = errors.New("changed code could not be read: " + strings.Join(p.unread, "; "))
	}
	result := RuleResult{ID: r.ID, Status: Passed}
	var excused []Violation
	for _, v := range found {
		if v.Exception = p.exception(r, v); v.Exception != nil {
			excused = append(excused, v)
			continue
		}
		if result.Violations, result.Status = append(result.Violations, v), Failed; r.WarnOnly {
			result.Status = Warned
		}
	}
	if result.Violations = append(result.Violations, excused...); err != nil {
		result.Status, result.Error = NotEvaluated, err.Error() // AN4
	}
	return result
}

func (p *evaluation) exception(r *Rule, v Violation) *Exception {
	for i, e := range p.req.Exceptions {
		if e.Rule == r.ID && !e.expired(p.req.Now) && (e.Symbol == "" || namedBy(v.Symbol, e.Symbol)) &&
			(e.Path == "" || v.Site.Path != "" && matchAny([]string{e.Path}, v.Site.Path)) {
			return &p.req.Exceptions[i]
		}
	}
	return nil
}

// target is what a file depends on: a file of the repository, or an external import.
type target struct {
	name     string
	external bool
	example  edgeRef
}

// targets lists what a file depends on. In Go only imports count, since a value of any type can be
// passed around without one.
func (g *Graph) targets(ctx context.Context, f *file) ([]target, error) {
	if f == nil {
		return nil, nil
	}
	var out []target
	var external []node
	importsOnly := rulesOf(f.lang).importsPackages
	for _, n := range append(slices.Clip(f.symbols), f.node) {
		for i, e := range g.out[n] {
			switch to := g.vertex[e.to]; {
			case e.typ != graph.Imports && (importsOnly || to == nil || !uses(g.vertex[n], e.typ)):
			case to == nil:
				out, external = append(out, target{"", true, edgeRef{n, int32(i)}}), append(external, e.to)
			case to.Kind == graph.Package:
				out = append(out, target{g.fileOf(to).dir, false, edgeRef{n, int32(i)}})
			case to.Path != f.path:
				out = append(out, target{to.Path, false, edgeRef{n, int32(i)}})
			}
		}
	}
	for part := range slices.Chunk(external, read.BatchRows) {
		var ids []graph.VertexID
		for _, n := range part {
			ids = append(ids, g.ids[n])
		}
		found, err := g.state.Source.Lookup(ctx, ids, false)
		if err != nil {
			return nil, err
		}
		for i := range out {
			if k := slices.Index(part, g.edge(out[i].example).to); out[i].external && k >= 0 {
				out[i].name = importName(&found[k])
			}
		}
	}
	return out, nil
}

// importName returns the name under which a package is imported.
func importName(v *graph.Vertex) string {
	s := v.Symbol()
	if s.Manager == graph.ManagerNPM && s.Package != "node" {
		return strings.TrimSuffix(s.Package+"/"+s.QualifiedName(), "/.")
	}
	if s.Manager == graph.ManagerPython {
		return strings.ReplaceAll(s.QualifiedName(), ".", "/")
	}
	return s.QualifiedName()
}

func (p *evaluation) dependencies(ctx context.Context, r *Rule) (out []Violation, err error) {
	for _, x := range r.Forbid {
		for _, pattern := range x.From {
			if err := p.head.session.live(ctx); err != nil {
				return nil, err
			}
			if !p.head.hasFile(pattern) && !p.base.hasFile(pattern) {
				return nil, fmt.Errorf("no file matches %q", pattern)
			}
		}
	}
	for _, path := range p.files {
		f := p.head.files[path]
		if f == nil || f.test {
			continue
		}
		before, err := p.base.targets(ctx, p.base.files[path])
		after, err2 := p.head.targets(ctx, f)
		if err := cmp.Or(err, err2); err != nil {
			return nil, err
		}
		known := map[string]bool{}
		for _, t := range before {
			known[t.name] = true
		}
		for _, t := range after {
			if err := p.head.session.live(ctx); err != nil {
				return nil, err
			}
			paths := p.head.pathsOf(t)
			if known[t.name] || !slices.ContainsFunc(r.Forbid, func(x Restriction) bool {
				return x.forbids(path, t.external, paths)
			}) {
				continue
			}
			known[t.name] = true
			site, err := p.head.dependencySite(ctx, t.example, t.name)
			if err != nil {
				return nil, err
			}
			out = append(out, Violation{Message: path + " must not depend on " + t.name, Site: site})
		}
	}
	return out, nil
}

// pathsOf returns the name of a target and, for a Go package, its files.
func (g *Graph) pathsOf(t target) []string {
	paths := []string{t.name}
	if t.external || g.files[t.name] != nil {
		return paths
	}
	for _, f := range g.fileList {
		if f.dir == t.name && rulesOf(f.lang).importsPackages && !f.test {
			paths = append(paths, f.path)
		}
	}
	return paths
}

// forbids reports whether a file may not depend on a target with some paths. Where From and To
// overlap, files may depend on each other.
func (x Restriction) forbids(file string, external bool, target []string) bool {
	matches := func(patterns []string) bool {
		return slices.ContainsFunc(target, func(path string) bool { return matchAny(patterns, path) })
	}
	if external && x.InternalOnly || !matchAny(x.From, file) || !matches(x.To) {
		return false
	}
	return external || !matches(x.From) || !matchAny(x.To, file)
}

// dependencySite returns the site of an edge. Imports have none, so it looks for their name.
func (g *Graph) dependencySite(ctx context.Context, l edgeRef, name string) (graph.Place, error) {
	place, e := g.place(l), g.edge(l)
	if e.typ != graph.Imports {
		return place, nil
	}
	if to := g.vertex[e.to]; to != nil {
		if name = title(to); !rulesOf(to.Lang).importsPackages {
			name, _, _ = strings.Cut(pathParts(to.Path)[strings.Count(to.Path, "/")], ".")
		}
	}
	f := g.fileOf(g.vertex[l.from])
	text, _, err := g.source(ctx, f)
	lex := newLexer(text, f.lang)
	for t := lex.next(); t.kind != 0; t = lex.next() {
		if t.kind != tokenComment && strings.Contains(t.text, name) {
			return graph.Place{Path: f.path, Line: t.line, Column: t.column}, err
		}
	}
	return place, err
}

func (p *evaluation) newCycles(ctx context.Context, level Level) (out []Violation, err error) {
	before := p.base.condense(level, 0, p.base.selection(Scope{}))
	after := p.head.condense(level, 0, p.head.selection(Scope{}))
	existed := map[[2]string]bool{}
	for _, a := range before.arcs {
		existed[[2]string{before.names[a.from], before.names[a.to]}] = true
	}
	component, _ := after.components()
	for _, a := range after.arcs {
		if component[a.from] != component[a.to] ||
			existed[[2]string{after.names[a.from], after.names[a.to]}] {
			continue
		}
		d := after.dependency(a)
		site, err := p.head.dependencySite(ctx, a.example, d.To)
		if err != nil {
			return nil, err
		}
		out = append(out, Violation{Site: site, Symbol: title(p.head.vertex[a.example.from]),
			Message: fmt.Sprintf("new cycle %s -> %s: %s", d.From,
				strings.Join(after.route(a.to, a.from), " -> "), d.Evidence)})
	}
	return out, nil
}

func (p *evaluation) breakages(r *Rule) (out []Violation) {
	for _, b := range p.breakingChanges {
		message := b.Symbol.Name + ": " + b.Reason
		if len(b.Users) > 0 {
			u := b.Users[0]
			message += fmt.Sprintf("; used at %s:%d in %s", u.Site.Path, u.Site.Line, u.Symbol.RepoName)
		}
		if len(b.Users) > 1 {
			message += fmt.Sprintf(" and %d more", len(b.Users)-1)
		}
		if len(b.Users) > 0 || r.EvenUnused {
			out = append(out, Violation{Message: message, Site: placeOf(&b.Symbol.Vertex),
				Symbol: b.Symbol.QualifiedName()})
		}
	}
	return out
}

func (p *evaluation) complexity(r *Rule) (out []Violation) {
	measures := []struct {
		name  string
		limit int
		of    func(*graph.Vertex) int
	}{{"cyclomatic complexity", r.Cyclomatic, func(v *graph.Vertex) int { return int(v.Complexity) }},
		{"cognitive complexity", r.Cognitive, func(v *graph.Vertex) int { return int(v.Cognitive) - 1 }},
		{"length in lines", r.Lines, lineCount}}
	for _, change := range p.changes {
		v, old := p.head.vertex[change.node], p.base.vertex[change.node]
		if v == nil || !v.Kind.Callable() || v.Has(graph.FlagGenerated) || v.Has(graph.FlagTest) {
			continue
		}
		for _, m := range measures {
			if now := m.of(v); m.limit > 0 && now > m.limit && (old == nil || now > m.of(old)) {
				out = append(out, Violation{Site: placeOf(v), Symbol: title(v), Message: fmt.Sprintf(
					"%s has a %s of %d; the limit is %d", p.head.shortName(change.node), m.name, now, m.limit)})
			}
		}
	}
	return out
}

// cypher turns rows into violations. The first node locates one, unless the columns path and line
// do; the column message, or else the whole row, describes it.
func (p *evaluation) cypher(ctx context.Context, r *Rule) (out []Violation, err error) {
	changed, files := []any{}, []any{}
	for _, change := range p.changes {
		if change.Kind != Removed {
			changed = append(changed, change.Symbol.Key)
		}
	}
	for _, path := range p.files {
		files = append(files, path)
	}
	columns, rows, err := p.req.Query(ctx, p.head.state, r.Query,
		map[string]any{"repo": p.head.rev.Name, "changed": changed, "files": files})
	for _, row := range rows {
		var v Violation
		var parts []string
		for i, cell := range row {
			if s, ok := cell.(*Symbol); ok {
				if cell = title(&s.Vertex); v.Symbol == "" {
					v.Symbol, v.Site = title(&s.Vertex), cmp.Or(v.Site, placeOf(&s.Vertex))
				}
			}
			parts = append(parts, fmt.Sprintf("%s: %v", columns[i], cell))
		}
		for i, cell := range row {
			text, _ := cell.(string)
			switch line, _ := cell.(int64); {
			case columns[i] == "message":
				v.Message = text
			case columns[i] == "path" && text != "":
				v.Site.Path = text
			case columns[i] == "line" && line > 0:
				v.Site.Line, v.Site.Column = uint32(line), 0
			}
		}
		v.Message = cmp.Or(v.Message, strings.Join(parts, ", "))
		if err := p.head.session.charge(nodeBytes + len(v.Message) + len(v.Site.Path)); err != nil {
			return nil, err
		}
		out = append(out, v)
	}
	return out, err
}
