package ingest

import (
	"encoding/json"
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// maxConfigs bounds the files that one tsconfig.json reaches through extends or references.
const maxConfigs = 200

// tsFile is the part of a tsconfig.json that affects module resolution.
type tsFile struct {
	Extends         any      `json:"extends"`
	Include         []string `json:"include"`
	CompilerOptions struct {
		BaseURL *string             `json:"baseUrl"`
		Paths   map[string][]string `json:"paths"`
	} `json:"compilerOptions"`
	References []struct {
		Path string `json:"path"`
	} `json:"references"`
}

// tsOptions are the options of a project after extends is applied. Paths are relative to the root.
type tsOptions struct {
	baseURL  string // "" if unset
	paths    map[string][]string
	pathsDir string // of the file that sets paths
	include  []string
}

// tsConfig records the path mappings of a tsconfig.json and of the projects that it references.
func (p *Project) tsConfig(file string) {
	queue := []string{file}
	for i := 0; i < len(queue) && i < maxConfigs; i++ {
		c := p.readTSFile(queue[i])
		if c == nil {
			continue
		}
		dir := dirOf(queue[i])
		var o tsOptions
		p.applyTSFile(&o, dir, queue[i], c, map[string]bool{queue[i]: true})
		scopes := []string{dir}
		if i > 0 { // projects that share a directory differ in what they include
			scopes = o.scopes(dir)
		}
		for _, scope := range scopes {
			p.paths = append(p.paths, o.mappings(dir, scope)...)
		}
		for _, ref := range c.References {
			next := path.Join(dir, ref.Path)
			// A file named tsconfig.json is read on its own.
			if path.Ext(next) == ".json" && path.Base(next) != "tsconfig.json" &&
				!slices.Contains(queue, next) {
				queue = append(queue, next)
			}
		}
	}
}

// readTSFile returns nil if the file is absent or does not parse.
func (p *Project) readTSFile(file string) *tsFile {
	data, ok := p.readManifest(file)
	if !ok {
		return nil
	}
	var c tsFile
	if !p.parsed(file, decodeJSON(data, &c)) {
		return nil
	}
	return &c
}

// applyTSFile applies the files that c extends and then c: each option replaces the inherited one.
func (p *Project) applyTSFile(o *tsOptions, project, file string, c *tsFile, seen map[string]bool) {
	bases, ok := c.Extends.([]any)
	if !ok {
		bases = []any{c.Extends}
	}
	for _, base := range bases {
		name, _ := base.(string)
		next := p.extendedFile(dirOf(file), name)
		if next == "" || seen[next] || len(seen) >= maxConfigs {
			continue
		}
		seen[next] = true
		if inherited := p.readTSFile(next); inherited != nil {
			p.applyTSFile(o, project, next, inherited, seen)
		}
	}
	dir := dirOf(file)
	if url := c.CompilerOptions.BaseURL; url != nil {
		o.baseURL = tsPath(project, dir, *url)
	}
	if c.CompilerOptions.Paths != nil {
		o.paths, o.pathsDir = c.CompilerOptions.Paths, dir
	}
	if c.Include != nil {
		o.include = nil
		for _, pattern := range c.Include {
			o.include = append(o.include, tsPath(project, dir, pattern))
		}
	}
}

// extendedFile finds the target of extends: a relative path, or a file of a workspace package.
func (p *Project) extendedFile(dir, name string) string {
	var candidates []string
	if strings.HasPrefix(name, ".") {
		candidates = append(candidates, path.Join(dir, name))
	}
	for _, u := range p.units {
		if u.Manager != graph.ManagerNPM || u.Name == "" || !strings.HasPrefix(name+"/", u.Name+"/") {
			continue
		}
		sub := "." + name[len(u.Name):]
		for _, entry := range slices.Concat(u.Entries[sub], []string{sub}) {
			candidates = append(candidates, path.Join(u.Dir, entry))
		}
	}
	for _, c := range candidates {
		for _, file := range []string{c, c + ".json", path.Join(c, "tsconfig.json")} {
			if _, ok := p.File(file); ok && path.Ext(file) == ".json" {
				return file
			}
		}
	}
	return ""
}

// tsPath resolves a path against dir, or against the project if it begins with ${configDir}.
func tsPath(project, dir, name string) string {
	if rest, ok := strings.CutPrefix(name, "${configDir}"); ok {
		return path.Join(".", project, rest)
	}
	return path.Join(".", dir, name)
}

// scopes returns the directories that the project in dir includes.
func (o *tsOptions) scopes(dir string) []string {
	if len(o.include) == 0 {
		return []string{dir}
	}
	var out []string
	for _, pattern := range o.include {
		if i := strings.IndexAny(pattern, "*?"); i >= 0 {
			pattern = dirOf(pattern[:i+1])
		} else if path.Ext(pattern) != "" { // a file, or "."
			pattern = dirOf(pattern)
		}
		out = append(out, pattern)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// mappings returns the path mappings of a project for the files below scope.
func (o *tsOptions) mappings(project, scope string) []lang.PathMap {
	var out []lang.PathMap
	base := o.baseURL
	if base == "" {
		base = o.pathsDir
	}
	for pattern, targets := range o.paths {
		m := lang.PathMap{Dir: scope, Pattern: pattern}
		for _, t := range targets {
			m.Targets = append(m.Targets, tsPath(project, base, t))
		}
		out = append(out, m)
	}
	if o.baseURL != "" {
		out = append(out, lang.PathMap{Dir: scope, Pattern: "*",
			Targets: []string{path.Join(o.baseURL, "*")}})
	}
	return out
}

// decodeJSON decodes JSON with comments and trailing commas. An empty file and a field of an
// unexpected type are no errors: the remaining fields are still valid.
func decodeJSON(data []byte, into any) error {
	data = stripJSON(data)
	if strings.TrimSpace(string(data)) == "" {
		return nil
	}
	err := json.Unmarshal(data, into)
	if _, ok := err.(*json.UnmarshalTypeError); ok {
		return nil
	}
	return err
}
