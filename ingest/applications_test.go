package ingest

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

// TestApplications ingests the trees in testdata/applications and compares their calls and the
// files that are not read in full. The expected lines are model-labelled.
func TestApplications(t *testing.T) {
	files, err := filepath.Glob("testdata/applications/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("transcripts: %v, %v", files, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			tree := splitArchive(string(data))
			want := tree["want"]
			delete(tree, "want")
			checkCalls(t, tree, want)
		})
	}
}

func checkCalls(t *testing.T, tree map[string]string, want string) {
	t.Helper()
	got := callLines(runTree(t, writeTree(t, tree), Options{Repo: 7}))
	wanted := strings.Split(strings.TrimSpace(want), "\n")
	for _, line := range got {
		if !slices.Contains(wanted, line) {
			t.Errorf("unexpected: %s", line)
		}
	}
	for _, line := range wanted {
		if !slices.Contains(got, line) {
			t.Errorf("missing: %s", line)
		}
	}
}

// callLines lists calls as "file:caller > file:callee", and the status of files that are not ok.
func callLines(facts map[string]*graph.OwnerFacts) []string {
	names := map[graph.VertexID]string{}
	for _, f := range facts {
		for _, v := range f.Vertices {
			names[v.ID] = v.Path + ":" + v.Name
		}
	}
	var out []string
	for _, p := range slices.Sorted(maps.Keys(facts)) {
		f := facts[p]
		if f.Status == graph.StatusPartial || f.Status == graph.StatusSkipped {
			out = append(out, fmt.Sprintf("%s %s: %s", p, f.Status, f.Vertices[0].Reason))
		}
		for _, e := range f.Edges {
			if e.Type != graph.Calls && e.Type != graph.UnresolvedCall {
				continue
			}
			to := names[e.Dst]
			if e.DstForeign {
				to = e.DstKey
			}
			if e.Type == graph.Calls && e.Resolution != graph.Exact {
				to += " " + e.Resolution.String()
			}
			out = append(out, names[e.Src]+" > "+to)
		}
	}
	return out
}

func TestEncodings(t *testing.T) {
	utf16 := func(text, mark, before, after string) string {
		for _, c := range text {
			mark += before + string(c) + after
		}
		return mark
	}
	const python = "def a(): pass\ndef b(): a()\n"
	checkCalls(t, map[string]string{
		"le.py":    utf16(python, "\xff\xfe", "", "\x00"),
		"be.py":    utf16(python, "\xfe\xff", "\x00", ""),
		"mac.py":   "# comment\r" + strings.ReplaceAll(python, "\n", "\r"),
		"latin.py": "# d\xe9j\xe0 vu\n" + python,
		// The comment ends in a character whose second byte is a backslash.
		"sjis.c":       "// \x82\xb1\x82\xcc\x95\x5c\nvoid a(void) {}\nvoid b(void) { a(); }\n",
		"nul.js":       "const z = '\x00';\nfunction a() {}\nfunction b() { a(); }\n",
		"package.json": "\ufeff" + `{"dependencies": {"ms": "2"}}`,
		"use.js":       "import { parse } from 'ms';\nfunction b() { parse(); }\n",
	}, `le.py:b > le.py:a
be.py:b > be.py:a
mac.py:b > mac.py:a
latin.py:b > latin.py:a
sjis.c:b > sjis.c:a
nul.js:b > nul.js:a
use.js:b > npm ms `+"`.`"+`/parse().`)
}

// TestSkippedCode checks which skipped files count as a gap, in a run and in the totals of watch.
func TestSkippedCode(t *testing.T) {
	p := discover(t, writeTree(t, map[string]string{"a.py": "", "icon.png": "\x00", "font": "\x00",
		"notes.txt": "\xff\xfea\x00", "node_modules/m/i.js": "", "vendor/v.go": "",
		"app.dart": "", "blob.py": "\x00", "run": "#!/usr/bin/perl\n"}))
	report, err := Run(t.Context(), p, Options{Repo: 7, Remember: true, Live: true},
		&gatherer{facts: map[string]*graph.OwnerFacts{}})
	if err != nil {
		t.Fatal(err)
	}
	defer report.Memory.Close()
	if live := report.Memory.Totals().Skipped; report.SkippedCode != 3 || live != 3 {
		t.Errorf("%d in the report, %d in the totals, want 3 of %v", report.SkippedCode, live,
			report.Skipped)
	}
}

func FuzzManifests(f *testing.F) {
	f.Add(`export default {alias: {"@": r("src"), a: [{find: 'x', replacement: ''}]}}`)
	f.Add(`{"extends": "./tsconfig", "include": ["*"], "references": [{"path": "x.json"}]}`)
	f.Add("[project]\ndependencies = ['a>1']\n")
	f.Add(`{"cells": [{"cell_type": "code", "source": "%"}]}`)
	f.Add("#! /usr/bin/env -S\n'\x00'\xe9")
	f.Fuzz(func(t *testing.T, text string) {
		tree := map[string]string{}
		for _, name := range []string{"vite.config.ts", "tsconfig.json", "pyproject.toml", "setup.py",
			"package.json", "Cargo.toml", "requirements.txt", "a.ipynb", "script"} {
			tree[name] = text
		}
		p := discover(t, writeTree(t, tree))
		p.read("a.ipynb")
		if len(p.defects) > 0 {
			t.Fatal(p.defects)
		}
	})
}

// TestNewDependency checks that a dependency resolves again the files of its language only.
func TestNewDependency(t *testing.T) {
	d := newDrifter(t, "applications/external", 1)
	if found := d.change(0, func() {
		d.text["package.json"] = `{"dependencies": {"dayjs": "1", "undeclared": "1"}}`
	}); found != "" {
		t.Fatal(found)
	}
	if d.again != 2 {
		t.Errorf("%d files were resolved again, want package.json and web.ts", d.again)
	}
}
