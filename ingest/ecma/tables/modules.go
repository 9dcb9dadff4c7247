package tables

import (
	"path"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// extensions are tried in this order where a specifier has none.
var extensions = []string{".ts", ".tsx", ".d.ts", ".mts", ".cts", ".js", ".jsx", ".mjs", ".cjs",
	".vue"}

// sources are the extensions of what a script's extension may be compiled from.
var sources = map[string][]string{
	".js": {".ts", ".tsx", ".d.ts"}, ".jsx": {".tsx"}, ".mjs": {".mts", ".d.mts"},
	".cjs": {".cts", ".d.cts"},
}

// resolveModule finds what a specifier leads to in a file.
func (a *Tables) resolveModule(m *Module, spec string) Target {
	dir := path.Dir(m.Path)
	if strings.HasPrefix(spec, ".") {
		if to := a.tryFile(path.Join(dir, spec), m.Scripted); to != nil {
			return Target{Module: to, Symbol: to.Symbol}
		}
		return Target{}
	}
	for i := range a.Base.Paths {
		p := &a.Base.Paths[i]
		if p.Dir != "" && p.Dir != dir && !strings.HasPrefix(dir, p.Dir+"/") {
			continue
		}
		if to := a.tryPattern(p, spec); to != nil {
			return Target{Module: to, Symbol: to.Symbol}
		}
	}
	if to := a.workspace(dir, spec); to != nil {
		return Target{Module: to, Symbol: to.Symbol}
	}
	sym := lang.NewSymbol(ForeignKey(spec, "", graph.TermDesc))
	sym.Foreign = true
	return Target{Module: a.ambient[spec], Symbol: sym}
}

// tryFile finds the file that a path without or with an extension stands for. TypeScript takes what
// a script is compiled from or described by, where there is both; a script means the script.
func (a *Tables) tryFile(p string, script bool) *Module {
	m := a.byFile[p]
	if m != nil && script {
		return m
	}
	ext := path.Ext(p)
	for _, src := range sources[ext] {
		if m := a.byFile[strings.TrimSuffix(p, ext)+src]; m != nil {
			return m
		}
	}
	if m != nil {
		return m
	}
	for _, ext := range extensions {
		if m := a.byFile[p+ext]; m != nil {
			return m
		}
	}
	for _, ext := range extensions {
		if m := a.byFile[path.Join(p, "index"+ext)]; m != nil {
			return m
		}
	}
	return nil
}

// tryPattern matches an entry of `paths`.
func (a *Tables) tryPattern(p *lang.PathMap, spec string) *Module {
	part, ok := matchPattern(p.Pattern, spec)
	if !ok && spec != p.Pattern {
		return nil
	}
	for _, t := range p.Targets {
		p := path.Clean(strings.Replace(t, "*", part, 1))
		if m := a.trySource(strings.TrimPrefix(p, "./")); m != nil {
			return m
		}
	}
	return nil
}

// workspace finds a module of another package of the tree by the package's name.
func (a *Tables) workspace(dir, spec string) *Module {
	for _, u := range a.packagesNamed(dir, spec) {
		sub := "." + strings.TrimPrefix(spec, u.Name)
		for _, e := range entriesOf(u, sub) {
			if m := a.trySource(path.Join(u.Dir, e)); m != nil {
				return m
			}
		}
		guesses := []string{path.Join(u.Dir, sub), path.Join(u.Dir, "src", sub)}
		for _, g := range guesses {
			if m := a.tryFile(g, false); m != nil {
				return m
			}
		}
	}
	return nil
}

// entriesOf returns the files that a package exports by a subpath, also by a pattern: "./*".
func entriesOf(u *lang.Unit, sub string) []string {
	if e := u.Entries[sub]; len(e) > 0 {
		return e
	}
	best := ""
	for pattern := range u.Entries {
		if _, ok := matchPattern(pattern, sub); ok && (len(pattern) > len(best) ||
			len(pattern) == len(best) && pattern < best) {
			best = pattern
		}
	}
	part, _ := matchPattern(best, sub)
	out := slices.Clone(u.Entries[best])
	for i := range out {
		out[i] = strings.ReplaceAll(out[i], "*", part)
	}
	return out
}

// matchPattern returns what the star of a pattern stands for in a text.
func matchPattern(pattern, text string) (part string, ok bool) {
	pre, post, star := strings.Cut(pattern, "*")
	if !star || len(text) < len(pre)+len(post) || !strings.HasPrefix(text, pre) ||
		!strings.HasSuffix(text, post) {
		return "", false
	}
	return text[len(pre) : len(text)-len(post)], true
}

var buildDirs = []string{"dist", "lib", "build", "esm", "cjs", "out"}

// trySource finds the file of an entry point, or what it is built from.
func (a *Tables) trySource(p string) *Module {
	if m := a.tryFile(p, false); m != nil {
		return m
	}
	base := p
	for _, ext := range []string{".d.ts", ".js", ".mjs", ".cjs"} {
		base = strings.TrimSuffix(base, ext)
	}
	parts := strings.Split(base, "/")
	for i, part := range parts {
		if !slices.Contains(buildDirs, part) {
			continue
		}
		rest := parts[i+1:]
		for len(rest) > 0 && slices.Contains(buildDirs, rest[0]) {
			rest = rest[1:]
		}
		src := slices.Concat(parts[:i], []string{"src"}, rest)
		if m := a.tryFile(strings.Join(src, "/"), false); m != nil {
			return m
		}
	}
	return nil
}

// nodeModules are the modules of the Node.js runtime.
var nodeModules = WordSet(`assert async_hooks buffer child_process cluster console constants crypto
	dgram diagnostics_channel dns domain events fs http http2 https inspector module net os path
	perf_hooks process punycode querystring readline repl stream string_decoder timers tls tty url
	util v8 vm wasi worker_threads zlib`)

// WordSet returns the words of a text.
func WordSet(text string) map[string]bool {
	out := map[string]bool{}
	for _, w := range strings.Fields(text) {
		out[w] = true
	}
	return out
}

// LibModule is where the names of the language and its hosts come from.
const LibModule = "typescript/lib"

// ForeignKey returns the key of a name in a module outside of the tree, or of the module itself. A
// dotted name's last part is a member of what is before it.
func ForeignKey(spec, name string, kind graph.DescriptorKind) string {
	pkg, sub := splitSpecifier(spec)
	s := graph.Symbol{Manager: graph.ManagerNPM, Package: pkg}
	if sub == "" {
		sub = "."
	}
	for part := range strings.SplitSeq(sub, "/") {
		s.Descriptors = append(s.Descriptors, graph.Descriptor{Kind: graph.NamespaceDesc, Name: part})
	}
	if name == "" {
		return s.String()
	}
	parts := strings.Split(name, ".")
	for _, owner := range parts[:len(parts)-1] {
		d := graph.Descriptor{Kind: graph.TermDesc, Name: owner}
		if StartsUpper(owner) {
			d.Kind = graph.TypeDesc
		}
		s.Descriptors = append(s.Descriptors, d)
	}
	s.Descriptors = append(s.Descriptors, graph.Descriptor{Kind: kind, Name: parts[len(parts)-1]})
	return s.String()
}

// StartsUpper tells whether a name begins with a capital letter.
func StartsUpper(s string) bool { return s != "" && s[0] >= 'A' && s[0] <= 'Z' }

// splitSpecifier returns the package of a specifier and what is left of it.
func splitSpecifier(spec string) (pkg, sub string) {
	if rest, ok := strings.CutPrefix(spec, "node:"); ok {
		return "node", rest
	}
	parts := strings.SplitN(spec, "/", 3)
	if nodeModules[parts[0]] {
		return "node", spec
	}
	n := 1
	if strings.HasPrefix(spec, "@") && len(parts) > 1 {
		n = 2
	}
	return strings.Join(parts[:n], "/"), strings.Join(parts[n:], "/")
}
