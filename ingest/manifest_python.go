package ingest

import (
	"cmp"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// pythonManifests are the files that name a Python distribution; the first one in a directory
// counts.
var pythonManifests = []string{"pyproject.toml", "setup.cfg", "setup.py"}

var (
	iniSection = regexp.MustCompile(`^\s*\[([^\[\]]+)\]`)
	nameLine   = regexp.MustCompile(`^\s*name\s*=\s*["']?([A-Za-z0-9][A-Za-z0-9._-]*)["']?`)
	setupName  = regexp.MustCompile(`\bname\s*=\s*["']([A-Za-z0-9][A-Za-z0-9._-]*)["']`)
)

// pythonPackages finds the distributions that the tree declares. A tree without a manifest is the
// package in its root, or the only one right below.
func (p *Project) pythonPackages() {
	named := map[string]bool{}
	for _, m := range pythonManifests {
		for i, f := range p.Files {
			dir := dirOf(f.Path)
			if path.Base(f.Path) != m || named[dir] || f.Skip != "" {
				continue
			}
			p.manifest(i, func(file string) {
				if name := p.pythonName(file); name != "" {
					named[dir] = true
					p.addUnit(lang.Unit{Manager: graph.ManagerPython, Dir: dir, Name: name}, file)
				}
			})
		}
	}
	if !named[""] {
		if name, file := p.topPackage(); name != "" {
			p.addUnit(lang.Unit{Manager: graph.ManagerPython, Name: name}, file)
		}
	}
}

// pythonName reads the name out of a manifest.
func (p *Project) pythonName(file string) string {
	if path.Base(file) == "pyproject.toml" {
		doc := p.readTOML(file)
		names := append(stringsAt(doc, "project", "name"), stringsAt(doc, "tool", "poetry", "name")...)
		return lang.DistributionName(cmp.Or(names...))
	}
	data, ok := p.readManifest(file)
	if !ok {
		return ""
	}
	if path.Base(file) == "setup.py" {
		if m := setupName.FindSubmatch(data); m != nil {
			return lang.DistributionName(string(m[1]))
		}
		return ""
	}
	section := ""
	for line := range strings.Lines(string(data)) {
		if m := iniSection.FindStringSubmatch(line); m != nil {
			section = strings.TrimSpace(m[1])
			continue
		}
		if section != "metadata" {
			continue
		}
		if m := nameLine.FindStringSubmatch(line); m != nil {
			return lang.DistributionName(m[1])
		}
	}
	return ""
}

// topPackage returns the package that the tree is or holds, if there is just one.
func (p *Project) topPackage() (name, file string) {
	var tops []string
	for _, f := range p.Files {
		if path.Base(f.Path) != "__init__.py" {
			continue
		}
		dir := dirOf(f.Path)
		if dir == "" {
			return lang.DistributionName(path.Base(filepath.ToSlash(p.Root))), f.Path
		}
		rel := strings.TrimPrefix(dir, "src/")
		if !strings.Contains(rel, "/") && !fixture(dir) && rel != "tests" && rel != "test" {
			tops = append(tops, dir)
		}
	}
	slices.Sort(tops)
	if tops = slices.Compact(tops); len(tops) != 1 {
		return "", ""
	}
	return lang.DistributionName(path.Base(tops[0])), tops[0] + "/__init__.py"
}
