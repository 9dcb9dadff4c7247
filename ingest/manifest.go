package ingest

import (
	"bytes"
	"cmp"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/mod/modfile"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
	"github.com/codegraphdb/codegraph/ingest/tables"
)

// readManifests finds the packages that the tree declares.
func (p *Project) readManifests() {
	for i, f := range p.Files {
		if f.Skip != "" {
			continue
		}
		switch path.Base(f.Path) {
		case "go.mod":
			p.manifest(i, p.goModule)
		case "package.json":
			p.manifest(i, p.npmPackage)
		case "pom.xml":
			p.manifest(i, p.mavenPackage)
		case "compile_commands.json":
			p.manifest(i, p.compileCommands)
		case "Cargo.toml":
			p.manifest(i, p.cargoPackage)
		default:
			p.manifest(i, p.tablePackage)
		}
	}
	p.readSettings()
	p.pythonPackages()
	p.gradlePackages()
	for _, m := range []string{graph.ManagerGo, graph.ManagerPython, graph.ManagerNPM,
		graph.ManagerMaven} {
		p.rootUnit(m)
	}
	slices.SortStableFunc(p.units, func(a, b lang.Unit) int {
		return cmp.Or(cmp.Compare(len(b.Dir), len(a.Dir)), cmp.Compare(a.Dir, b.Dir),
			cmp.Compare(a.Manager, b.Manager))
	})
	slices.SortStableFunc(p.paths, func(a, b lang.PathMap) int {
		return cmp.Or(cmp.Compare(len(b.Dir), len(a.Dir)), cmp.Compare(a.Dir, b.Dir),
			cmp.Compare(len(b.Pattern), len(a.Pattern)), cmp.Compare(a.Pattern, b.Pattern))
	})
	slices.SortFunc(p.Packages, func(a, b Package) int {
		return cmp.Or(cmp.Compare(a.Manager, b.Manager), cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Path, b.Path))
	})
}

// manifest has a file read by a function. If that fails, the file is skipped with the reason (N2).
func (p *Project) manifest(i int, read func(file string)) {
	f := &p.Files[i]
	_, err := guard(func() (lang.Result, error) {
		read(f.Path)
		return lang.Result{}, nil
	})
	if bad, ok := err.(*failure); ok {
		f.Skip = reasonOf(err)
		p.defects = append(p.defects, Defect{f.Path, bad.what})
	}
}

// addUnit enters a package; it is declared unless it is vendored or a fixture.
func (p *Project) addUnit(u lang.Unit, manifest string) {
	if u.Name == "." || strings.ContainsFunc(u.Name, unicode.IsSpace) {
		u.Name = "" // no package has such a name, and no symbol key
	}
	p.units = append(p.units, u)
	if u.Name != "" && !fixture(u.Dir) {
		p.Packages = append(p.Packages, Package{u.Manager, u.Name, manifest})
	}
}

func dirOf(p string) string {
	if d := path.Dir(p); d != "." {
		return d
	}
	return ""
}

func (p *Project) goModule(file string) {
	data, ok := p.readManifest(file)
	if !ok {
		return
	}
	m, err := modfile.ParseLax(file, data, nil)
	if !p.parsed(file, err) || m.Module == nil {
		return
	}
	u := lang.Unit{Manager: graph.ManagerGo, Dir: dirOf(file), Name: m.Module.Mod.Path,
		Replaces: map[string]string{}}
	full, err := modfile.Parse(file, data, nil)
	if err == nil {
		m = full
	}
	for _, r := range m.Require {
		u.Requires = append(u.Requires, r.Mod.Path)
	}
	for _, r := range m.Replace {
		if r.New.Version == "" && !filepath.IsAbs(r.New.Path) {
			if dir := path.Join(u.Dir, filepath.ToSlash(r.New.Path)); !strings.HasPrefix(dir, "..") {
				u.Replaces[r.Old.Path] = dir
			}
		}
	}
	slices.Sort(u.Requires)
	p.addUnit(u, file)
}

// cargoPackage reads a Cargo.toml.
func (p *Project) cargoPackage(file string) {
	doc := p.readTOML(file)
	for _, name := range stringsAt(doc, "package", "name") {
		p.addUnit(lang.Unit{Manager: tables.ManagerCargo, Dir: dirOf(file), Name: name}, file)
	}
	p.cargoDependencies(doc)
}

// cargoDependencies records the crates of all dependency tables, including those of targets.
func (p *Project) cargoDependencies(table map[string]any) {
	for key, value := range table {
		sub, _ := value.(map[string]any)
		if !strings.HasSuffix(key, "dependencies") {
			p.cargoDependencies(sub)
			continue
		}
		for name := range sub {
			p.addDependency(tables.ManagerCargo, strings.ReplaceAll(name, "-", "_"))
		}
	}
}

// tablePackage reads the manifest of a language that a table describes.
func (p *Project) tablePackage(file string) {
	manager, name := tables.Manifest(file, func() []byte {
		data, _ := p.readManifest(file) // what cannot be read names no package
		if path.Base(file) == "composer.json" {
			p.parsed(file, decodeJSON(data, &struct{}{}))
		}
		return data
	})
	if name != "" {
		p.addUnit(lang.Unit{Manager: manager, Dir: dirOf(file), Name: name}, file)
	}
}

// rootUnit makes a package of what no manifest of a manager covers: it has no name of its own.
func (p *Project) rootUnit(manager string) {
	for _, u := range p.units {
		if u.Manager == manager && u.Dir == "" {
			return
		}
	}
	p.units = append(p.units, lang.Unit{Manager: manager})
}

// manifestName returns the name that a manifest in the root gives the tree.
func (p *Project) manifestName() string {
	for _, m := range []string{graph.ManagerGo, graph.ManagerNPM, graph.ManagerPython,
		graph.ManagerMaven} {
		for _, u := range p.units {
			if u.Manager == m && u.Dir == "" && u.Name != "" {
				return u.Name
			}
		}
	}
	for _, u := range p.units {
		if u.Dir == "" && u.Name != "" {
			return u.Name
		}
	}
	return ""
}

// separateNamesakes gives packages of the same name keys of their own, so that their symbols do not
// merge. The one with the shortest directory keeps the name. units are sorted deepest first.
func separateNamesakes(units []lang.Unit, own string) {
	order := make([]*lang.Unit, len(units))
	for i := range units {
		order[i] = &units[i]
	}
	slices.SortStableFunc(order, func(a, b *lang.Unit) int { return len(a.Dir) - len(b.Dir) })
	first := map[[2]string]string{}
	for _, u := range order {
		key := [2]string{u.Manager, u.Package}
		if dir, taken := first[key]; !taken {
			first[key] = u.Dir
		} else if u.Name != "" && dir != u.Dir {
			u.Package = own + "/" + url.PathEscape(u.Dir) + "/" + u.Name
		}
	}
}

// readManifest returns the text of a manifest of the tree without its byte order mark.
func (p *Project) readManifest(file string) (data []byte, ok bool) {
	if _, listed := p.File(file); !listed {
		return nil, false
	}
	data, skip := p.read(file)
	return bytes.TrimPrefix(data, byteOrderMark), skip == ""
}

// parsed reports whether err is nil, and otherwise marks the manifest as broken. Fixtures are often
// broken on purpose, and nothing depends on them.
func (p *Project) parsed(file string, err error) bool {
	if f, ok := p.File(file); ok && err != nil && !fixture(dirOf(file)) {
		f.broken = true
	}
	return err == nil
}

func (p *Project) addDependency(manager, name string) {
	if p.dependencies == nil {
		p.dependencies = map[string][]string{}
	}
	p.dependencies[manager] = append(p.dependencies[manager], name)
}

// readSettings reads the files that direct imports. They may refer to the packages of the tree.
func (p *Project) readSettings() {
	for i, f := range p.Files {
		switch base := path.Base(f.Path); {
		case f.Skip != "":
		case base == "tsconfig.json", base == "jsconfig.json", base == "tsconfig.base.json":
			p.manifest(i, p.tsConfig)
		case bundlerConfig.MatchString(base):
			p.manifest(i, p.bundlerAliases)
		default:
			p.manifest(i, p.pythonProject)
		}
	}
	for manager, names := range p.dependencies {
		slices.Sort(names)
		p.dependencies[manager] = slices.Compact(names)
	}
}
