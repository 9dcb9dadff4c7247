package checkout

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"

	"github.com/codegraphdb/codegraph/internal/safetext"
)

const homeBytes = 8

// homeOf names the directory of a URL's clones. It ignores the query string, which listings redact.
func homeOf(url string) string {
	sum := sha256.Sum256([]byte(safetext.RedactURL(url)))
	return hex.EncodeToString(sum[:homeBytes])
}

// StateDir returns a directory for data derived from the clone, which is removed with it.
func (k *Clone) StateDir() string { return filepath.Join(filepath.Dir(k.dir), ".state") }

// Orphans lists the clones in a cache directory that belong to none of the URLs.
func Orphans(dir string, urls []string) (paths []string) {
	entries, _ := os.ReadDir(dir) // a missing cache has none
	keep := map[string]bool{}
	for _, url := range urls {
		keep[homeOf(url)] = true
	}
	for _, e := range entries {
		id, err := hex.DecodeString(e.Name())
		if e.IsDir() && err == nil && len(id) == homeBytes && !keep[e.Name()] {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths
}

// Empty reports whether the cache has no clones.
func (c *Cache) Empty() bool { return len(Orphans(c.dir, nil)) == 0 }

// Retain removes the clones of all other URLs.
func (c *Cache) Retain(urls []string) (err error) {
	for _, path := range Orphans(c.dir, urls) {
		// Workers of the first release kept the state of all clones beside the cache.
		err = errors.Join(err, os.RemoveAll(path), os.RemoveAll(c.dir+".state"))
	}
	return err
}
