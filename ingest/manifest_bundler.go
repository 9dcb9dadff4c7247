package ingest

import (
	"path"
	"regexp"
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// bundlerConfig matches the configuration files that may define import aliases.
var bundlerConfig = regexp.MustCompile(`^(?:(vite|vitest|webpack|rspack|rsbuild|rollup|vue|` +
	`svelte|nuxt|next|astro|craco|babel)\.(?:[\w.]+\.)?config(?:\.\w+)?\.[cm]?[jt]s|\.babelrc)$`)

// frameworkAliases are the aliases that a framework defines without configuration.
var frameworkAliases = map[string]map[string][]string{
	"svelte": {"$lib": {"src/lib"}},
	"vue":    {"@": {"src"}},
	"nuxt":   {"~": {"app", "."}, "@": {"app", "."}, "~~": {"."}, "@@": {"."}},
}

var (
	aliasStart = regexp.MustCompile(`\balias["']?\s*[:=]\s*[{\[]`)
	aliasKey   = regexp.MustCompile(`^\s*(?:["']([^"']+)["']|([\w$]+))\s*:`)
	aliasFind  = regexp.MustCompile(`\bfind\s*:\s*["']([^"']+)["']`)
	quotedText = regexp.MustCompile("[\"'`]([^\"'`]*)[\"'`]")
)

// bundlerAliases records the aliases that a configuration spells with string literals. The file is
// not executed; an import through an alias that it computes stays unresolved.
func (p *Project) bundlerAliases(file string) {
	data, ok := p.readManifest(file)
	if !ok {
		return
	}
	dir, text := dirOf(file), string(stripJSON(data))
	for _, at := range aliasStart.FindAllStringIndex(text, maxConfigs) {
		for _, entry := range listEntries(text[at[1]:]) {
			name, value := aliasEntry(entry)
			target := []string{"."}
			for _, m := range quotedText.FindAllStringSubmatch(value, -1) {
				target = append(target, strings.TrimPrefix(m[1], "${__dirname}"))
			}
			if name != "" && len(target) > 1 {
				p.addAlias(dir, name, path.Join(target...))
			}
		}
	}
	for name, targets := range frameworkAliases[bundlerConfig.FindStringSubmatch(path.Base(file))[1]] {
		p.addAlias(dir, name, targets...)
	}
}

// aliasEntry splits `name: value` or `{find: name, replacement: value}`.
func aliasEntry(entry string) (name, value string) {
	if m := aliasKey.FindStringSubmatch(entry); m != nil {
		return m[1] + m[2], entry[len(m[0]):]
	}
	if m := aliasFind.FindStringSubmatch(entry); m != nil {
		return m[1], strings.Replace(entry, m[0], "", 1)
	}
	return "", ""
}

// listEntries splits text at top-level commas, up to the bracket that closes the list.
func listEntries(text string) []string {
	var out []string
	depth, start := 0, 0
	for i, c := range text {
		switch {
		case strings.ContainsRune("([{", c):
			depth++
		case strings.ContainsRune(")]}", c):
			if depth--; depth < 0 {
				return append(out, text[start:i])
			}
		case c == ',' && depth == 0:
			out, start = append(out, text[start:i]), i+1
		}
	}
	return out
}

// addAlias maps name and name/* to targets, which are relative to dir.
func (p *Project) addAlias(dir, name string, targets ...string) {
	name = strings.TrimRight(name, "/*$")
	exact, below := lang.PathMap{Dir: dir, Pattern: name}, lang.PathMap{Dir: dir, Pattern: name + "/*"}
	for _, t := range targets {
		t = path.Join(dir, strings.TrimSuffix(t, "*"))
		exact.Targets, below.Targets = append(exact.Targets, t), append(below.Targets, path.Join(t, "*"))
	}
	p.paths = append(p.paths, exact, below)
}
