package lint

import (
	"bufio"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// root is the repository's root as these tests see it.
var root = filepath.Join("..", "..")

// readLines returns the lines of a file of the repository.
func readLines(t *testing.T, name string) []string {
	t.Helper()
	f, err := os.Open(filepath.Join(root, filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var out []string
	for sc := bufio.NewScanner(f); sc.Scan(); {
		out = append(out, sc.Text())
	}
	return out
}

// cells splits a row of a Markdown table; other lines give nil.
func cells(line string) []string {
	if !strings.HasPrefix(line, "|") || strings.HasPrefix(line, "|--") {
		return nil
	}
	line = strings.ReplaceAll(strings.Trim(line, "|"), `\|`, "\x00")
	out := strings.Split(line, "|")
	for i, c := range out {
		out[i] = strings.TrimSpace(strings.ReplaceAll(c, "\x00", "|"))
	}
	return out
}

// direct returns the modules that go.mod requires for our own sake.
func direct(lines []string) []string {
	var out []string
	inside := false
	for _, l := range lines {
		switch fields := strings.Fields(l); {
		case strings.HasPrefix(l, "require ("):
			inside = true
		case strings.HasPrefix(l, ")"):
			inside = false
		case inside && len(fields) >= 2 && !strings.Contains(l, "// indirect"):
			out = append(out, fields[0])
		}
	}
	slices.Sort(out)
	return out
}

// TestDependenciesTable holds docs/DEPENDENCIES.md to go.mod, both ways.
func TestDependenciesTable(t *testing.T) {
	want := direct(readLines(t, "go.mod"))
	if len(want) == 0 {
		t.Fatal("found no dependency in go.mod")
	}
	var got []string
	for _, l := range readLines(t, "docs/DEPENDENCIES.md") {
		c := cells(l)
		if len(c) != 3 || !strings.HasPrefix(c[0], "`") {
			continue
		}
		if c[1] == "" || c[2] == "" {
			t.Errorf("docs/DEPENDENCIES.md: %s has no place or no reason", c[0])
		}
		got = append(got, strings.Trim(c[0], "`"))
	}
	slices.Sort(got)
	for _, m := range want {
		if !slices.Contains(got, m) {
			t.Errorf("docs/DEPENDENCIES.md has no row for %s; add it with the reason", m)
		}
	}
	for _, m := range got {
		if !slices.Contains(want, m) {
			t.Errorf("docs/DEPENDENCIES.md names %s, which go.mod does not require", m)
		}
	}
}

// TestArchitectureNamesPackages wants every package in ARCHITECTURE.md or CONTRIBUTING.md.
func TestArchitectureNamesPackages(t *testing.T) {
	text := strings.Join(append(readLines(t, "ARCHITECTURE.md"),
		readLines(t, "CONTRIBUTING.md")...), "\n")
	seen := map[string]bool{}
	for _, s := range loadRepository(t) {
		name := packageName(s.dir)
		if seen[name] || name == "api/..." {
			continue
		}
		seen[name] = true
		if !strings.Contains(text, "`"+name+"`") && !strings.Contains(text, name+"/`") {
			t.Errorf("%s: neither ARCHITECTURE.md nor CONTRIBUTING.md names `%s`", s.path, name)
		}
	}
}
