package ingest

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// Project is a tree of source files as Discover found it.
type Project struct {
	Root     string    // absolute path
	Name     string    // from the git remote, else a manifest, else the directory
	Revision string    // commit, commit-dirty.hash, or tree.hash
	Commit   string    // HEAD, "" without git
	Dirty    bool      // the tree is not what Commit says
	Commits  []string  // recent commits, newest first
	Packages []Package // declared by the tree, sorted
	Files    []File    // sorted by path
	Ignored  int       // files that ignore files leave out, as far as the walk saw them
	units    []lang.Unit
	paths    []lang.PathMap
	includes []string // directories that compile commands search for headers
	defines  []string // NAME or NAME=VALUE, by most of them
	indexes  indexes
	defects  []Defect // manifests that could not be read
	maxBytes int64
	root     *os.Root
	git      *git // nil if git knows nothing of the tree

	origin       string              // see originID; "" without a remote
	dependencies map[string][]string // by package manager
	importRoots  []lang.ImportRoot
	replaced     map[string][]byte // see Replace
	vendorDirs   map[string]bool   // results of thirdParty
}

// Package is a package that a manifest of the tree declares and that others can import.
type Package struct {
	Manager string
	Name    string
	Path    string // the manifest
}

// File is a file of the tree.
type File struct {
	Path     string // relative to the root, '/' separated
	Size     int64
	Language string // "" if its contents are not looked at
	Skip     string // why it is skipped, as far as is known without reading it
	changed  time.Time
	broken   bool // a manifest that does not parse
}

// plain tells whether the file holds no source code: it gets a vertex, its contents are not read.
func (f *File) plain() bool { return f.Skip == "" && f.Language == "" }

// The reasons for which files are skipped.
const (
	SkipBinary     = "binary"
	SkipTooLarge   = "too large"
	SkipVendored   = "vendored"
	SkipUnreadable = "unreadable"
	SkipNotUTF8    = "not UTF-8"
	SkipUTF16      = "UTF-16"
	SkipPointer    = "Git LFS pointer"
	SkipMinified   = "minified"
	SkipSymlink    = "symbolic link"
	SkipSpecial    = "not a regular file"
	SkipName       = "name is not UTF-8"
	SkipLanguage   = "language not supported"
	SkipSubmodule  = "submodule"
	SkipDeep       = "directories nested too deeply"
	SkipSlow       = "takes too long to parse"
	SkipMemory     = "needs too much memory"
	SkipSteps      = "takes too many steps to read"
	SkipNotebook   = "notebook does not parse"
)

// Discover looks at the tree below root. Close the project after use.
func Discover(ctx context.Context, root string, opts DiscoverOptions) (*Project, error) {
	opts = opts.withDefaults()
	p := &Project{maxBytes: opts.MaxFileBytes}
	if err := p.openRoot(root); err != nil {
		return nil, err
	}
	if err := p.discover(ctx, opts); err != nil {
		p.Close()
		return nil, err
	}
	return p, nil
}

// Close lets go of the root directory and the indexes.
func (p *Project) Close() error {
	p.indexes.close()
	return p.root.Close()
}

func (p *Project) openRoot(root string) error {
	const op = "ingest.Discover"
	abs, err := filepath.Abs(root)
	if err != nil {
		return graph.Errorf(op, graph.KindInvalid, "path %q: %w", root, err)
	}
	info, err := os.Stat(abs)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return graph.Errorf(op, graph.KindNotFound, "%s does not exist", abs).
			WithRemedy("pass the repository's root directory")
	case err != nil:
		return graph.Errorf(op, graph.KindInvalid, "cannot access %s: %w", abs, err)
	case !info.IsDir():
		return graph.Errorf(op, graph.KindInvalid, "%s is a file, not a directory", abs).
			WithRemedy("pass the repository's root directory")
	}
	if real, err := filepath.EvalSymlinks(abs); err == nil {
		abs = real
	}
	p.Root = abs
	if p.root, err = os.OpenRoot(abs); err != nil {
		return graph.Errorf(op, graph.KindForbidden, "%s cannot be read: %w", abs, err)
	}
	return nil
}

func (p *Project) discover(ctx context.Context, opts DiscoverOptions) error {
	g := openGit(ctx, p.Root, opts)
	if !opts.NoGit {
		p.git = g
	}
	listed, err := p.list(ctx, g, opts)
	if err != nil {
		return err
	}
	if len(listed) == 0 && p.Ignored > 0 {
		return graph.Errorf("ingest.Discover", graph.KindInvalid,
			"the ignore files of %s exclude every file",
			p.Root).WithRemedy("add !/* to a .codegraphignore in that directory")
	}
	for _, rel := range listed {
		if err := ctx.Err(); err != nil {
			return graph.Errorf("ingest.Discover", graph.KindCanceled, "looking at %s: %w", p.Root, err)
		}
		p.Files = append(p.Files, p.look(rel))
	}
	p.spellNames()
	p.readManifests()
	return p.nameRevision(ctx, g, opts)
}

// look tells what is known of a file without reading it.
func (p *Project) look(rel string) File {
	f := File{Path: rel, Language: languageOf(rel)}
	info, err := p.root.Lstat(filepath.FromSlash(rel))
	switch {
	case err != nil:
		f.Skip = SkipUnreadable
	case info.Mode()&fs.ModeSymlink != 0:
		f.Skip = SkipSymlink
	case info.IsDir():
		f.Skip = p.closed(rel)
	case !info.Mode().IsRegular():
		f.Skip = SkipSpecial
	case p.vendored(rel):
		f.Skip = SkipVendored
	case info.Size() > p.maxBytes:
		f.Skip = SkipTooLarge
	case f.Language == "" && lang.Unread(rel):
		f.Skip = SkipLanguage
	case f.Language == "" && path.Ext(rel) == "":
		f.Language, f.Skip = p.scriptLanguage(rel)
	}
	if info != nil && info.Mode().IsRegular() {
		f.Size, f.changed = info.Size(), info.ModTime()
	}
	return f
}

// touched tells whether a file is not what it was when Discover looked at it.
func (p *Project) touched(f *File) bool {
	info, err := p.root.Lstat(filepath.FromSlash(f.Path))
	return err != nil || info.Size() != f.Size || !info.ModTime().Equal(f.changed)
}

// closed says why a directory that is listed like a file is not gone into.
func (p *Project) closed(rel string) string {
	if strings.Count(rel, "/") >= maxDirs {
		return SkipDeep
	}
	if _, err := p.readDir(rel); err != nil {
		return SkipUnreadable
	}
	return SkipSubmodule
}
