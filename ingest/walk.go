package ingest

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/codegraphdb/codegraph/graph"
)

// maxDirs is how many directories may lie above a file. What lies deeper is one entry, the
// directory where it begins: each level costs what is above it once more.
const maxDirs = 200

// list returns the files that are not ignored, sorted.
func (p *Project) list(ctx context.Context, g *git, opts DiscoverOptions) ([]string, error) {
	if g != nil && !opts.NoGit {
		if files, ok := g.files(ctx); ok {
			if err := p.checkSparse(ctx, g, slices.Clone(files)); err != nil {
				return nil, err
			}
			return cutDeep(p.filterOwnIgnores(files)), nil
		}
	}
	w := walker{project: p, ctx: ctx}
	if _, err := p.root.Lstat(".git"); err == nil {
		w.repository = true
	}
	if err := w.walk(".", ignorer{}); err != nil {
		return nil, err
	}
	slices.Sort(w.files)
	return w.files, nil
}

// cutDeep replaces files that lie too deep by the directory where that begins.
func cutDeep(files []string) []string {
	for i, f := range files {
		if strings.Count(f, "/") > maxDirs {
			files[i] = strings.Join(strings.SplitN(f, "/", maxDirs+2)[:maxDirs+1], "/")
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// walker lists a directory tree where git cannot.
type walker struct {
	project    *Project
	ctx        context.Context
	repository bool // the root is one, so that others in it are submodules
	files      []string
}

// walk lists what is in a directory. One that is not gone into is listed itself.
func (w *walker) walk(dir string, ign ignorer) error {
	if err := w.ctx.Err(); err != nil {
		return graph.Errorf("ingest.Discover", graph.KindCanceled, "listing %s: %w",
			w.project.Root, err)
	}
	entries, err := w.project.readDir(dir)
	switch {
	case dir != "." && (err != nil || w.closed(dir, entries)):
		w.files = append(w.files, dir)
		return nil
	case err != nil:
		return graph.Errorf("ingest.Discover", graph.KindForbidden, "%s cannot be listed: %w",
			w.project.Root, err)
	}
	for _, name := range ignoreFiles {
		if text, skip := w.project.readBytes(path.Join(dir, name)); skip == "" {
			ign = ign.with(dirOf(path.Join(dir, name)), string(text))
		}
	}
	for _, e := range entries {
		rel := path.Join(dir, e.Name())
		if e.Name() == ".git" {
			continue
		}
		if ign.ignored(rel, e.IsDir()) {
			w.project.Ignored++
			continue
		}
		if !e.IsDir() {
			w.files = append(w.files, rel)
			continue
		}
		if err := w.walk(rel, ign); err != nil {
			return err
		}
	}
	return nil
}

// closed tells whether a directory is another repository inside of this one, or too deep.
func (w *walker) closed(dir string, entries []fs.DirEntry) bool {
	return len(entries) > 0 && strings.Count(dir, "/") >= maxDirs ||
		w.repository && slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
			return e.Name() == ".git"
		})
}

// filterOwnIgnores applies the .codegraphignore files to a list that git gave.
func (p *Project) filterOwnIgnores(files []string) []string {
	slices.Sort(files)
	var ign ignorer
	for _, f := range files { // sorted: a directory's own file may come late, so gather first
		if path.Base(f) == ".codegraphignore" {
			if text, skip := p.readBytes(f); skip == "" {
				ign = ign.with(dirOf(f), string(text))
			}
		}
	}
	if len(ign.rules) == 0 {
		return files
	}
	out := files[:0]
	for _, f := range files {
		if ign.ignoredBelow(f) {
			p.Ignored++
			continue
		}
		out = append(out, f)
	}
	return out
}

// ignoredBelow tells whether p or one of its parents is ignored.
func (g ignorer) ignoredBelow(p string) bool {
	for i, c := range p {
		if c == '/' && g.ignored(p[:i], true) {
			return true
		}
	}
	return g.ignored(p, false)
}

// spellNames gives files whose names are no text a path that is some, and that no other file has:
// keys and answers are UTF-8.
func (p *Project) spellNames() {
	var odd, files []File
	for _, f := range p.Files {
		if utf8.ValidString(f.Path) {
			files = append(files, f)
		} else {
			odd = append(odd, f)
		}
	}
	if len(odd) == 0 {
		return
	}
	taken := map[string]bool{} // true for a file, false for a directory
	take := func(f string) {
		taken[f] = true
		for f = dirOf(f); f != ""; f = dirOf(f) {
			taken[f] = false
		}
	}
	free := func(f string) bool {
		_, there := taken[f]
		for f = dirOf(f); f != "" && !there; f = dirOf(f) {
			there = taken[f]
		}
		return !there
	}
	p.Files = files
	for _, f := range files {
		take(f.Path)
	}
	for _, f := range odd {
		f.Skip, f.Path = SkipName, spelled(f.Path)
		for !free(f.Path) {
			f.Path = "~" + f.Path
		}
		take(f.Path)
		p.Files = append(p.Files, f)
	}
	slices.SortFunc(p.Files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
}

// spelled returns a name with each byte that is no UTF-8 written as \xff.
func spelled(name string) string {
	var b strings.Builder
	for i, r := range name {
		if r == utf8.RuneError && !strings.HasPrefix(name[i:], "\ufffd") {
			fmt.Fprintf(&b, `\x%02x`, name[i])
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
