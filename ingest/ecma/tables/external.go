package tables

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

var (
	// runtimeScheme matches specifiers that name a module of a runtime or a registry explicitly.
	runtimeScheme = regexp.MustCompile(`^(node|bun|npm|jsr|https?|cloudflare):`)
	// knownFrameworks are external even in a tree that does not declare them: their routes are
	// extracted by name.
	knownFrameworks = WordSet(`express fastify @nestjs/common`)
	packageName     = regexp.MustCompile(`^(@\w[\w.-]*/)?\w[\w.-]*$`)
)

// External reports whether there is evidence that a specifier is outside the tree: it names a
// module of the runtime, a dependency, or a module that the tree declares as ambient. It must not
// be called before Link, because results are cached.
func (a *Tables) External(spec string) bool {
	if cached, ok := a.external.Load(spec); ok {
		return cached.(bool)
	}
	external := a.isExternal(spec)
	a.external.Store(spec, external)
	return external
}

func (a *Tables) isExternal(spec string) bool {
	pkg, _ := splitSpecifier(spec)
	if pkg == "node" || spec == LibModule || a.ambient[spec] != nil ||
		runtimeScheme.MatchString(spec) {
		return true
	}
	if knownFrameworks[pkg] {
		return true
	}
	required := func(name string) bool {
		_, ok := slices.BinarySearch(a.Base.Dependencies[graph.ManagerNPM], name)
		return ok
	}
	types := "@types/" + strings.ReplaceAll(strings.TrimPrefix(pkg, "@"), "/", "__")
	return (required(pkg) || required(types)) && len(a.packagesNamed("", spec)) == 0
}

// Evidence returns the evidence for an edge into a module that the tree does not have. It returns
// false for a specifier that cannot name a package, such as the alias "@/cart".
func (a *Tables) Evidence(spec string) (lang.Evidence, bool) {
	if a.External(spec) {
		return lang.ByImport, true
	}
	pkg, _ := splitSpecifier(spec)
	return lang.ByGuess, packageName.MatchString(pkg)
}

// packagesNamed returns the packages of the tree that a specifier may name, nearest to dir first.
func (a *Tables) packagesNamed(dir, spec string) []*lang.Unit {
	var out []*lang.Unit
	for i := range a.Base.Units {
		u := &a.Base.Units[i]
		if rest, ok := strings.CutPrefix(spec, u.Name); ok && u.Manager == graph.ManagerNPM &&
			u.Name != "" && (rest == "" || rest[0] == '/') {
			out = append(out, u)
		}
	}
	shared := func(u *lang.Unit) (n int) {
		x, y := strings.Split(u.Dir, "/"), strings.Split(dir, "/")
		for n < min(len(x), len(y)) && x[n] == y[n] {
			n++
		}
		return n
	}
	slices.SortStableFunc(out, func(x, y *lang.Unit) int { return cmp.Compare(shared(y), shared(x)) })
	return out
}
