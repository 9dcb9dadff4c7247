package tables

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Tables is what the files of a tree declare.
type Tables struct {
	Base lang.Base

	mu      sync.Mutex // guards modules while scanning
	Modules map[int]*Module

	byFile  map[string]*Module
	Lib     *Module
	global  *Scope             // names that all files see
	ambient map[string]*Module // declare module "x"

	external sync.Map // the results of External, by specifier
}

// New returns empty tables.
func New(base lang.Base) *Tables {
	return &Tables{Base: base, Modules: map[int]*Module{}, byFile: map[string]*Module{},
		ambient: map[string]*Module{}}
}

// Scan enters what a file declares.
func (a *Tables) Scan(ctx context.Context, p *lang.Parser, f *lang.File) (lang.Result, error) {
	t, err := Parse(ctx, p, f)
	if err != nil {
		return lang.Result{}, err
	}
	m := newModule(f.Path)
	m.Scripted = f.Language == "javascript"
	m.Imports = specifiers(t)
	m.keep(t)
	a.mu.Lock()
	a.Modules[f.Index] = m
	a.mu.Unlock()
	return t.Result(), nil
}

// keep takes over what others may ask of a tree.
func (m *Module) keep(t *lang.Tree) {
	m.src = NewSource(prune(t, m.Scripted), m)
	s := &scanner{t: m.src.Tree, m: m, sc: m.Top}
	s.block(lang.Root, false)
}

// Link joins what was scanned.
func (a *Tables) Link(ctx context.Context) error {
	if len(a.Modules) == 0 {
		return nil
	}
	if err := a.loadLib(ctx); err != nil {
		return err
	}
	files := make([]*Module, 0, len(a.Modules))
	for _, m := range a.Modules {
		files = append(files, m)
		a.byFile[m.Path] = m
	}
	slices.SortFunc(files, func(x, y *Module) int { return cmp.Compare(x.Path, y.Path) })
	for _, m := range files {
		a.nameModule(m)
		m.Top.Parent = a.global
		m.Top.declare(m.Symbol)
		a.share(m)
	}
	for _, m := range files {
		for _, spec := range m.Imports {
			m.Linked[spec] = a.resolveModule(m, spec)
		}
	}
	a.findEntries(files)
	return ctx.Err()
}

// share enters what a file declares for all others.
func (a *Tables) share(m *Module) {
	if d := m.Top.Names[GlobalName]; d != nil && d.Inside != nil {
		a.global.adopt(d.Inside)
	}
	if !m.isolate && strings.HasSuffix(m.Path, ".d.ts") {
		a.global.adopt(m.Top)
	}
	for _, name := range m.Top.order {
		d := m.Top.Names[name]
		spec := strings.Trim(name, `'"`)
		if spec == name || d.Inside == nil || strings.HasPrefix(spec, ".") || a.ambient[spec] != nil {
			continue
		}
		a.ambient[spec] = &Module{Path: m.Path, Symbol: d.Space, Top: d.Inside, src: m.src, Beyond: spec,
			Classes: m.Classes, Linked: m.Linked, Scripted: m.Scripted}
	}
}

// adopt takes over the names that nobody declared before.
func (sc *Scope) adopt(from *Scope) {
	for _, name := range from.order {
		if sc.Names[name] == nil {
			sc.Names[name] = from.Names[name]
		}
	}
}

// nameModule gives a module its symbol: package, directories and file, as scip-typescript has it.
func (a *Tables) nameModule(m *Module) {
	dir := path.Dir(m.Path)
	if dir == "." {
		dir = ""
	}
	u := a.Base.UnitOf(graph.ManagerNPM, dir)
	s := graph.Symbol{Manager: graph.ManagerNPM, Package: u.Package}
	rel := strings.TrimPrefix(strings.TrimPrefix(m.Path, u.Dir), "/")
	for part := range strings.SplitSeq(rel, "/") {
		s.Descriptors = append(s.Descriptors, graph.Descriptor{Kind: graph.NamespaceDesc, Name: part})
	}
	m.Symbol = lang.NewSymbol(s.String())
}

func isTest(p string) bool {
	base := path.Base(p)
	return strings.Contains(base, ".test.") || strings.Contains(base, ".spec.") ||
		strings.Contains("/"+p, "/__tests__/") || strings.Contains("/"+p, "/test/") ||
		strings.Contains("/"+p, "/tests/")
}
