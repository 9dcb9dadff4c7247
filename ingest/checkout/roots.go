package checkout

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/roots"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

const (
	maxPointerBytes = 64 << 10
	maxGitPaths     = 256
)

// checkRoots refuses a source for which git would read outside Options.Roots.
func (k *Clone) checkRoots() error {
	allowed := k.cache.opts.Roots
	if len(allowed) == 0 {
		return nil
	}
	var paths []string
	if k.src.protocol() == "file" {
		paths = gitPaths(k.src.URL)
	}
	if k.src.Credentials != "" {
		paths = append(paths, k.src.Credentials)
	}
	for _, path := range paths {
		if len(paths) > maxGitPaths || !roots.Contain(allowed, path) {
			return graph.Errorf(op, graph.KindForbidden,
				"%s or its credentials file leads outside the source roots", safetext.RedactURL(k.src.URL)).
				WithRemedy("add the directory to --source-roots")
		}
	}
	return nil
}

// gitPaths lists the directories that a fetch from a path may read: those that git tries, and
// where their links, gitdir files, commondir files and alternates lead.
func gitPaths(path string) []string {
	paths := []string{path}
	seen := map[string]bool{}
	add := func(base, target string) {
		if !filepath.IsAbs(target) {
			target = base + "/" + target // not Join: ".." applies after the links before it
		}
		if real, err := filepath.EvalSymlinks(target); err == nil && !seen[real] {
			seen[real], paths = true, append(paths, real)
		}
	}
	follow := func(base, file string) {
		for _, target := range pointers(file) {
			add(base, target)
		}
	}
	add("", path)
	add("", strings.TrimRight(path, "/")+".git")
	for i := 1; i < len(paths) && len(paths) <= maxGitPaths; i++ {
		dir := paths[i]
		for _, name := range []string{".git", "objects", "pack", "refs", "packed-refs"} {
			add(dir, name)
		}
		follow(filepath.Dir(dir), dir)
		follow(dir, dir+"/.git")
		follow(dir, dir+"/commondir")
		follow(dir, dir+"/info/alternates")
	}
	return paths
}

// pointers returns the paths in a gitdir, commondir or alternates file. One that is too large, or
// quotes a path, counts as pointing at the root directory.
func pointers(file string) (targets []string) {
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() || filepath.Base(file) == "packed-refs" {
		return nil
	}
	if info.Size() > maxPointerBytes {
		return []string{"/"}
	}
	data, _ := os.ReadFile(file) // git cannot read it either
	for line := range strings.Lines(string(data)) {
		target := strings.TrimPrefix(strings.TrimRight(line, "\r\n"), "gitdir: ")
		if strings.HasPrefix(target, `"`) || strings.Contains(target, "\x00") {
			return []string{"/"}
		}
		if target != "" {
			targets = append(targets, target)
		}
	}
	return targets
}
