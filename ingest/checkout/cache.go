package checkout

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

const op = "ingest.checkout"

// Options bound what a repository may take. The zero value of each field means its default.
type Options struct {
	MaxBytes int64         // of a clone's objects, and of a tree that is checked out; default: 16 GiB
	MaxFiles int           // of a tree; default: 2,000,000
	Timeout  time.Duration // of one git command; default: 2 h
	Keep     int           // clones; the one not used for longest goes first; default: 8
	Roots    []string      // of local sources and credentials files; default: anywhere
}

func (o Options) withDefaults() Options {
	if o.MaxBytes <= 0 {
		o.MaxBytes = 16 << 30
	}
	if o.MaxFiles <= 0 {
		o.MaxFiles = 2_000_000
	}
	if o.Timeout <= 0 {
		o.Timeout = 2 * time.Hour
	}
	if o.Keep <= 0 {
		o.Keep = 8
	}
	return o
}

// Cache is a directory of clones. One process has it at a time.
type Cache struct {
	dir  string
	opts Options
	lock *os.File
}

// config is all the configuration that git sees (K1, K2).
const config = `[core]
	hooksPath = /dev/null
	attributesFile = /dev/null
	excludesFile = /dev/null
	fsmonitor = false
	autocrlf = false
[fetch]
	unpackLimit = 1
	recurseSubmodules = false
[submodule]
	recurse = false
[gc]
	autoDetach = false
[maintenance]
	autoDetach = false
[http]
	lowSpeedLimit = 1000
	lowSpeedTime = 60
[advice]
	detachedHead = false
[uploadpack]
	allowFilter = true
	allowAnySHA1InWant = true
[init]
	defaultBranch = main
`

const (
	configFile = "gitconfig"
	lockFile   = "lock"
	dirPerm    = 0o700
	filePerm   = 0o600
)

// Open takes a directory of clones, which is made if it is not there.
func Open(dir string, opts Options) (*Cache, error) {
	dir, err := filepath.Abs(dir)
	if err == nil {
		err = os.MkdirAll(dir, dirPerm)
	}
	if err != nil {
		return nil, graph.Errorf(op, graph.KindInvalid, "directory for clones: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(dir, lockFile), os.O_CREATE|os.O_RDWR, filePerm)
	if err != nil {
		return nil, graph.Errorf(op, graph.KindInvalid, "directory for clones: %w", err)
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		lock.Close()
		return nil, graph.Errorf(op, graph.KindConflict, "another worker uses the clones in %s", dir).
			WithRemedy("give each worker its own --cache")
	}
	if err := os.WriteFile(filepath.Join(dir, configFile), []byte(config), filePerm); err != nil {
		lock.Close()
		return nil, graph.Errorf(op, graph.KindInvalid, "directory for clones: %w", err)
	}
	return &Cache{dir: dir, opts: opts.withDefaults(), lock: lock}, nil
}

// Close lets others have the directory.
func (c *Cache) Close() error { return c.lock.Close() }

// Clone returns the clone of a source, empty if there was none. name is that of the repository; its
// last part names the directory, as a clone made by hand would have it.
func (c *Cache) Clone(name string, src Source) (*Clone, error) {
	home := filepath.Join(c.dir, homeOf(src.URL))
	base := filepath.Base(name)
	if strings.HasPrefix(base, ".") || base == string(filepath.Separator) {
		base = "repository"
	}
	k := &Clone{cache: c, src: src, dir: filepath.Join(home, base)}
	if err := os.MkdirAll(k.dir, dirPerm); err != nil {
		return nil, graph.Errorf(op, graph.KindOther, "clone: %w", err)
	}
	now := time.Now()
	if err := os.Chtimes(home, now, now); err != nil {
		return nil, graph.Errorf(op, graph.KindOther, "clone: %w", err)
	}
	k.tidy()
	c.prune()
	return k, nil
}

// prune removes the clones that were not used for longest.
func (c *Cache) prune() {
	entries, err := os.ReadDir(c.dir)
	if err != nil {
		return // it is tried again with the next job
	}
	used := map[string]time.Time{}
	var homes []string
	for _, e := range entries {
		if info, err := e.Info(); err == nil && e.IsDir() {
			homes = append(homes, e.Name())
			used[e.Name()] = info.ModTime()
		}
	}
	slices.SortFunc(homes, func(a, b string) int { return used[b].Compare(used[a]) })
	for _, h := range homes[min(len(homes), c.opts.Keep):] {
		_ = os.RemoveAll(filepath.Join(c.dir, h))
	}
}

// tidy removes what a git that was killed has left: locks, which would stop the next one, and
// halves of packs (K5). Nobody else works here.
func (k *Clone) tidy() {
	remove := func(p string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() &&
			(strings.HasSuffix(p, ".lock") || strings.HasPrefix(e.Name(), "tmp_")) {
			_ = os.Remove(p)
		}
		return nil
	}
	_ = filepath.WalkDir(filepath.Join(k.dir, ".git"), remove)
}
