package tables

import (
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// TestScriptRules: the language of a file decides whose rules apply, with or without an extension.
func TestScriptRules(t *testing.T) {
	const src = `import "./lib.js"; export class A { m() { this.x = 1 } }`
	p := lang.NewParser(time.Minute)
	defer p.Close()
	for _, tc := range []struct {
		path, language, imports string
		members                 int
	}{
		{"tool", "javascript", "lib.js", 2}, {"tool.js", "javascript", "lib.js", 2},
		{"tool", "typescript", "lib.ts", 1}, {"tool.ts", "typescript", "lib.ts", 1},
	} {
		a := New(lang.Base{Units: []lang.Unit{{Manager: graph.ManagerNPM, Name: "app"}}})
		for _, f := range []*lang.File{{Path: tc.path, Language: tc.language, Src: []byte(src)},
			{Index: 1, Path: "lib.js", Language: "javascript"},
			{Index: 2, Path: "lib.ts", Language: "typescript"}} {
			if _, err := a.Scan(t.Context(), p, f); err != nil {
				t.Fatal(err)
			}
		}
		if err := a.Link(t.Context()); err != nil {
			t.Fatal(err)
		}
		m := a.Modules[0]
		imports, members := m.Linked["./lib.js"].Module.Path, len(m.Top.Names["A"].Class.Order)
		if imports != tc.imports || members != tc.members {
			t.Errorf("%+v: imports %s, %d members", tc, imports, members)
		}
	}
}
