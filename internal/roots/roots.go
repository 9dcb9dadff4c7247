package roots

import (
	"path/filepath"
	"slices"
	"strings"
)

// Contain reports whether an absolute path is at or below one of the roots, after following the
// symbolic links that exist on this machine. A path with a ".." element never is.
func Contain(roots []string, path string) bool {
	if slices.Contains(strings.Split(path, "/"), "..") {
		return false
	}
	path = resolve(filepath.Clean(path))
	return slices.ContainsFunc(roots, func(root string) bool {
		rel, err := filepath.Rel(resolve(filepath.Clean(root)), path)
		return err == nil && filepath.IsLocal(rel)
	})
}

// resolve follows the links in the longest prefix of a path that exists.
func resolve(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if dir := filepath.Dir(path); dir != path {
		return filepath.Join(resolve(dir), filepath.Base(path))
	}
	return path
}
