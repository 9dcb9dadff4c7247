package patch

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/ingest"
)

// TestProve renames old to fresh where a § marks it, so that plans can be wrong on purpose.
func TestProve(t *testing.T) {
	for _, c := range []struct{ name, file, text, want string }{
		{"every site", "a.py", "def §old(): pass\ndef f(): §old(); §old(); f()\n", ""},
		{"a class with members", "a.ts", "class §old { m() {} }\nnew §old().m();\n", ""},
		{"overloads", "A.java", "class A { void §old() {} void old(int n) { §old(); old(1); } }", ""},
		{"a site is left", "a.py", "def §old(): pass\ndef f(): old()\n", "a.py:2:10 leads to a.old"},
		{"a local is renamed", "a.py", "class A:\n def §old(s): pass\n def f(s):\n  old = s.§old\n" +
			"  §old()\n", "a.py:5:3 leads to A.old, and would lead to nothing known"},
		{"a local captures", "a.go", "package a\nfunc §old() {}\nfunc f(fresh func()) { §old() }\n",
			"a.go:3:24"},
		{"it captures", "a.py", "from os import *\ndef §old(): pass\nfresh()\n", "a.py:3:1"},
		{"two become one", "a.js", "function §old() {}\nfunction fresh() {}\n", "a second time"},
		{"an override is lost", "A.java", "class A { void §old() {} }\n" +
			"class B extends A { void old() {} }", "A.java:2 would stop overriding A.old"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, text := t.TempDir(), strings.ReplaceAll(c.text, "§", "")
			if err := os.WriteFile(filepath.Join(dir, c.file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			plan := &queryv1.PlanRefactoringResponse{Symbol: &queryv1.Symbol{Name: "old", Repo: "r"},
				Steps: []*queryv1.PlanStep{{Sites: markedSites(c.file, c.text)}},
				Files: []*queryv1.FileDigest{{Repo: "r", Path: c.file,
					Sha256: fmt.Sprintf("%x", sha256.Sum256([]byte(text)))}}}
			p, err := Rename(plan, "r", os.DirFS(dir), nil)
			if err != nil {
				t.Fatal(err)
			}
			project, err := ingest.Discover(t.Context(), dir, ingest.DiscoverOptions{NoGit: true})
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = project.Close() }()
			err = p.Prove(t.Context(), project, nil)
			if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

func markedSites(file, text string) (sites []*queryv1.PlanSite) {
	for i, line := range strings.Split(text, "\n") {
		for at := strings.Index(line, "§"); at >= 0; at = strings.Index(line, "§") {
			line = strings.Replace(line, "§", "", 1)
			sites = append(sites, &queryv1.PlanSite{Repo: "r", Replacement: "fresh",
				Site: &queryv1.Site{Path: file, Line: uint32(i + 1), Column: uint32(at + 1)}})
		}
	}
	return sites
}
