package lint

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	fencedCode  = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	inlineCode  = regexp.MustCompile("`[^`\n]*`")
	heading     = regexp.MustCompile(`(?m)^#+ +(.*)$`)
	localLink   = regexp.MustCompile(`\]\(([^)#:\s]*)(?:#([^)]*))?\)`)
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
)

// anchors returns the anchors that GitHub gives to the headings of a document.
func anchors(text string) []string {
	var out []string
	seen := map[string]int{}
	for _, m := range heading.FindAllStringSubmatch(fencedCode.ReplaceAllString(text, ""), -1) {
		title := strings.ToLower(strings.TrimSpace(localLink.ReplaceAllString(m[1], "")))
		name := strings.ReplaceAll(notInAnchor.ReplaceAllString(title, ""), " ", "-")
		if seen[name]++; seen[name] > 1 {
			name = fmt.Sprint(name, "-", seen[name]-1)
		}
		out = append(out, name)
	}
	return out
}

// brokenLinks lists the relative links in a tree's Markdown files whose file or heading is missing.
func brokenLinks(t *testing.T, files fs.FS) (broken []string) {
	t.Helper()
	err := fs.WalkDir(files, ".", func(doc string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && doc != "." && skipDir(doc) {
			return fs.SkipDir
		}
		if err != nil || path.Ext(doc) != ".md" {
			return err
		}
		text, err := fs.ReadFile(files, doc)
		prose := inlineCode.ReplaceAllString(fencedCode.ReplaceAllString(string(text), ""), "")
		for _, m := range localLink.FindAllStringSubmatch(prose, -1) {
			target := doc
			if m[1] != "" {
				target = path.Join(path.Dir(doc), m[1])
			}
			if !linkResolves(files, target, m[2]) {
				broken = append(broken, doc+": "+m[0][2:len(m[0])-1])
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return broken
}

func linkResolves(files fs.FS, target, anchor string) bool {
	if anchor == "" {
		_, err := fs.Stat(files, target)
		return err == nil
	}
	text, err := fs.ReadFile(files, target)
	return err == nil && slices.Contains(anchors(string(text)), anchor)
}

func TestLinks(t *testing.T) {
	for _, link := range brokenLinks(t, os.DirFS(root)) {
		t.Errorf("broken link in %s", link)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	got := brokenLinks(t, fstest.MapFS{
		"a.md": {Data: []byte("# One\n[x](#one) [x](#two) [x](docs) [x](gone.md) `[x](code)`\n" +
			"[x](docs/b.md#use-cgctl-now) [x](docs/b.md#twice-1) [x](docs/b.md#comment)\n")},
		"docs/b.md": {Data: []byte("# Use `cgctl`, now\n## Twice\n## Twice\n```\n# comment\n```\n" +
			"[x](../a.md#one) [x](a.md) [x](https://example.test/#a)\n")},
	})
	want := []string{"a.md: #two", "a.md: gone.md", "a.md: docs/b.md#comment", "docs/b.md: a.md"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
