package analysis

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/usage"
	record "github.com/codegraphdb/codegraph/query/uses"
)

// search runs the search to its end, along edges and along the record of uses. Removed symbols come
// from old.
func (m *impact) search(ctx context.Context, old *Graph) error {
	for first := 0; first < len(m.queue); {
		m.run()
		var level []reached
		var symbols []*graph.Vertex
		for _, r := range m.queue[first:] {
			v := m.vertex[r.node]
			if v == nil {
				v = old.vertex[r.node]
			}
			if v != nil && r.way == wayAffected && symbolKinds.Has(v.Kind) {
				level, symbols = append(level, r), append(symbols, v)
			}
		}
		first = len(m.queue)
		places, err := m.placesOf(ctx, symbols, record.KeepNames)
		if err != nil {
			return err
		}
		bases, err := m.usesFinder().Bases(ctx, symbols)
		if err != nil {
			return err
		}
		for i, r := range level {
			for _, p := range places[i] {
				m.follow(r, p)
			}
			for _, b := range bases[i] {
				if m.defines(b.ID) {
					m.reach(m.find(b.ID), wayDispatch, "may be implemented by", r)
				}
			}
		}
	}
	return nil
}

// follow goes from an affected symbol to a place that may reach it.
func (m *impact) follow(r reached, p record.Place) {
	const verb = "may reach"
	f, holder := m.files[p.Path], m.holderOfPlace(p)
	switch {
	case f == nil:
	case holder == r.node:
		if p.Way == usage.Decorated && isTestSetup(f.path) { // such as a fixture with autouse
			m.selectBelow(f.dir, verb, r)
		}
	case p.Way == usage.InTemplate || p.Way == usage.InConfig:
		if m.seen[holder]&wayAffected == 0 && holder == f.node {
			m.reachRenderers(f, r)
		}
		m.reach(holder, wayAffected, verb, r)
	default:
		if m.reach(holder, wayAffected, verb, r); m.runsOnImport(holder, graph.Calls) {
			m.reach(f.node, wayLoaded, verb, r)
		}
	}
}

// reachRenderers selects every test of the symbol's language, because the graph does not show which
// code renders a template or reads a configuration file.
func (m *impact) reachRenderers(data *file, r reached) {
	v := m.vertex[r.node]
	for _, f := range m.fileList {
		if f.test && (v == nil || sameFamily(f.lang, v.Lang)) {
			m.reach(f.node, wayLoaded, "may depend on "+data.path+", which names", r)
		}
	}
}

// isTestSetup reports whether a test runner loads a file for all tests in and below its directory.
func isTestSetup(p string) bool { return path.Base(p) == "conftest.py" }

func (m *impact) selectBelow(dir, verb string, from reached) {
	for _, f := range m.fileList {
		if f.test && !isTestSetup(f.path) && f.lang == "python" &&
			(dir == "." || strings.HasPrefix(f.path, dir+"/")) {
			m.reach(f.node, wayTest, verb, from)
		}
	}
}

// selectTest adds a test or a file of tests. A Python file that only supports tests is none: its
// users are found by their edges, and those of a conftest.py by the fixtures that they ask for.
func (m *impact) selectTest(r reached) {
	v := m.vertex[r.node]
	f := m.fileOf(v)
	if v.Kind != graph.File || f.lang != "python" ||
		slices.ContainsFunc(f.symbols, func(n node) bool { return isTest(m.vertex[n]) }) ||
		matchAny([]string{"test_*.py", "*_test.py", "tests.py"}, f.path) {
		m.tests = append(m.tests, r)
	}
}
