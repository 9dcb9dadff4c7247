package ingest

import (
	"encoding/json"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// compileCommand is an entry of compile_commands.json, which build systems write for C and C++.
type compileCommand struct {
	Directory string   `json:"directory"`
	Command   string   `json:"command"`
	Arguments []string `json:"arguments"`
}

// compileCommands takes the directories that are searched for headers, in their order, and the
// macros that most commands define.
func (p *Project) compileCommands(file string) {
	data, ok := p.readManifest(file)
	if !ok {
		return
	}
	var all []compileCommand
	if !p.parsed(file, json.Unmarshal(data, &all)) {
		return
	}
	defined := map[string]int{}
	for _, c := range all {
		args := c.Arguments
		if len(args) == 0 {
			args = strings.Fields(c.Command)
		}
		for i, a := range args {
			if macro, ok := strings.CutPrefix(a, "-D"); ok {
				if macro == "" && i+1 < len(args) {
					macro = args[i+1]
				}
				if defined[macro]++; defined[macro] == len(all)/2+1 {
					p.defines = append(p.defines, macro)
				}
			}
			for _, flag := range []string{"-I", "-isystem", "-iquote"} {
				dir, ok := strings.CutPrefix(a, flag)
				if !ok {
					continue
				}
				if dir == "" && i+1 < len(args) {
					dir = args[i+1]
				}
				if rel, ok := p.below(c.Directory, dir); ok && !slices.Contains(p.includes, rel) {
					p.includes = append(p.includes, rel)
				}
			}
		}
	}
}

// below returns a directory relative to the root, false if it is not below it.
func (p *Project) below(base, dir string) (string, bool) {
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(base, dir)
	}
	rel, err := filepath.Rel(p.Root, dir)
	if err != nil || rel == ".." || strings.HasPrefix(rel, ".."+string(filepath.Separator)) {
		return "", false
	}
	return strings.TrimPrefix(path.Clean(filepath.ToSlash(rel)), "."), true
}
