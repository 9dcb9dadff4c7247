package ingest

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

var (
	// vendorMarkers are files in or beside a vendor directory that a package manager fills.
	vendorMarkers = strings.Fields(`modules.txt autoload.php ../go.mod ../composer.json ../Gemfile
		../Cargo.toml ../package.json ../pyproject.toml ../setup.py ../CMakeLists.txt ../Makefile`)
	// applicationMarkers are files in a Django application, which may be called vendor.
	applicationMarkers = []string{"apps.py", "models.py", "views.py"}
	// assetDirs hold copies of browser libraries.
	assetDirs = lang.WordSet(`static _static assets public wwwroot third_party`)
)

// vendored reports whether a path is inside a directory of third-party code.
func (p *Project) vendored(rel string) bool {
	for dir := dirOf(rel); dir != ""; dir = dirOf(dir) {
		if name := path.Base(dir); vendoredDirs[name] && (name != "vendor" || p.thirdParty(dir)) {
			return true
		}
	}
	return false
}

// thirdParty reports whether a directory named vendor holds dependencies rather than a part of the
// application: it is at the top of a project or among its assets.
func (p *Project) thirdParty(dir string) bool {
	if is, ok := p.vendorDirs[dir]; ok {
		return is
	}
	exists := func(name string) bool {
		_, err := p.root.Lstat(filepath.FromSlash(path.Join(dir, name)))
		return err == nil
	}
	is := dir == "vendor" || slices.ContainsFunc(vendorMarkers, exists) ||
		slices.ContainsFunc(strings.Split(dir, "/"), func(name string) bool { return assetDirs[name] })
	is = is && !slices.ContainsFunc(applicationMarkers, exists)
	if p.vendorDirs == nil {
		p.vendorDirs = map[string]bool{}
	}
	p.vendorDirs[dir] = is
	return is
}
