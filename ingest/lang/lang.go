package lang

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Unit is a package in the sense of a package manager: what a manifest of the tree declares.
type Unit struct {
	Manager  string              // graph.ManagerGo, ...
	Dir      string              // of the manifest, "" for the root
	Name     string              // as the manifest says it
	Package  string              // in symbol keys: Name, or repo:<id>/Name if owned elsewhere
	Requires []string            // Go: required modules, sorted
	Replaces map[string]string   // Go: import path -> directory of the tree
	Entries  map[string][]string // npm: files of the entry points, by subpath (".", "./sub")
}

// File is a source file as both passes see it.
type File struct {
	Index     int    // place in the sorted list of files
	Path      string // relative to the root, '/' separated
	Language  string // Of tells it
	Src       []byte
	Generated bool
}

// Dir returns the directory of the file, "" for the root.
func (f *File) Dir() string { return dirOf(f.Path) }

func dirOf(p string) string {
	if d := path.Dir(p); d != "." {
		return d
	}
	return ""
}

// Base is what every language needs to know of the repository.
type Base struct {
	Repo     graph.RepoID
	Root     string // name of the root directory
	Units    []Unit // deepest directory first, then by name
	Paths    []PathMap
	Includes []string // directories that compile commands search for headers
	Defines  []string // macros that most of them define: NAME or NAME=VALUE
	// Dependencies are the names of the packages that manifests require, sorted, by manager.
	Dependencies map[string][]string
	ImportRoots  []ImportRoot
	// DropReceivers plants a mistake: the type of what a method is called on is forgotten.
	DropReceivers bool
}

// PathMap is an entry of `paths` in a tsconfig.json, or its baseUrl.
type PathMap struct {
	Dir     string   // where it holds
	Pattern string   // with at most one *
	Targets []string // relative to the root
}

// ImportRoot is a directory in which Python's absolute imports are searched.
type ImportRoot struct {
	Dir  string // it applies to the files below this directory
	Root string
}

// Result says how a file parsed.
type Result struct {
	ErrorLine uint32 // line of the first part that does not parse, 0 if all does
	TooDeep   bool   // nested deeper than is looked at
}

// Analyzer is one family of languages. Scan and Resolve are called from several goroutines, with a
// parser for each; Link is called once, between the two.
type Analyzer interface {
	// Scan collects what the file defines.
	Scan(ctx context.Context, p *Parser, f *File) (Result, error)
	// Link joins what was scanned.
	Link(ctx context.Context) error
	// Resolve adds the file's definitions and references to out.
	Resolve(ctx context.Context, p *Parser, f *File, out *Facts) error
}

// languages lists the languages by file extension.
var languages = map[string]string{
	".go": "go",
	".py": "python", ".pyi": "python", ".pyw": "python", ".ipynb": "python",
	".js": "javascript", ".mjs": "javascript", ".cjs": "javascript", ".jsx": "javascript",
	".ts": "typescript", ".mts": "typescript", ".cts": "typescript",
	".vue": "typescript", ".svelte": "typescript",
	".tsx": "tsx", ".java": "java",
	".c": "c", ".h": "c",
	".cc": "cpp", ".cpp": "cpp", ".cxx": "cpp", ".c++": "cpp", ".hh": "cpp", ".hpp": "cpp",
	".hxx": "cpp", ".h++": "cpp", ".inl": "cpp", ".ipp": "cpp", ".tcc": "cpp",
}

var separators = regexp.MustCompile(`[-_.]+`)

// DistributionName returns the name of a Python distribution as package indexes compare it.
func DistributionName(name string) string {
	return strings.ToLower(separators.ReplaceAllString(name, "-"))
}

// Of returns the language of a path, "" if it is none of ours.
func Of(p string) string { return languages[strings.ToLower(path.Ext(p))] }

// Languages returns the extensions of the languages by name, sorted.
func Languages() map[string][]string {
	out := map[string][]string{}
	for ext, l := range languages {
		out[l] = append(out[l], ext)
	}
	for _, files := range out {
		slices.Sort(files)
	}
	return out
}

// UnitOf returns the unit of a manager that holds dir; units are sorted deepest first.
func (b *Base) UnitOf(manager, dir string) *Unit {
	for i := range b.Units {
		u := &b.Units[i]
		if u.Manager == manager && (u.Dir == "" || u.Dir == dir || strings.HasPrefix(dir, u.Dir+"/")) {
			return u
		}
	}
	return nil
}
