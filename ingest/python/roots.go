package python

import (
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// findRoots sets the directories in which the absolute imports of a module are searched, nearest
// first: those that project files declare, and those above it that are no packages.
func (a *analyzer) findRoots(m *module) {
	for dir := dirOf(m.path); ; dir = dirOf(dir) {
		for _, r := range a.roots[dir] {
			m.declaredRoots = append(m.declaredRoots, prefixOf(r))
		}
		if a.byFile[prefixOf(dir)+"__init__.py"] == nil {
			m.impliedRoots = append(m.impliedRoots, prefixOf(dir))
		}
		if dir == "" {
			return
		}
	}
}

func prefixOf(dir string) string {
	if dir == "" {
		return ""
	}
	return dir + "/"
}

// findAbsolute returns the module that an absolute import names, nil if the tree has none.
func (a *analyzer) findAbsolute(from *module, name string) *module {
	named := a.lookup(from, name)
	if a.external(name) { // a file that merely has the name of a dependency does not hide it
		if named == nil && !a.standard(name) {
			return a.chained(name)
		}
		return named
	}
	file := strings.ReplaceAll(name, ".", "/")
	if m := a.below(from.declaredRoots, file); m != nil {
		return m
	}
	if named != nil && named.unit == from.unit {
		return named
	}
	if m := a.below(from.impliedRoots, file); m != nil {
		return m
	}
	if named != nil {
		return named
	}
	if m := a.byChain[name]; m != nil {
		return m
	}
	return a.below([]string{prefixOf(dirOf(from.path))}, file) // beside a script
}

// chained returns a module of a package of the tree that is also listed as a dependency, as the
// members of a workspace are.
func (a *analyzer) chained(name string) *module {
	if m := a.byChain[name]; m != nil && (m.isPackage || strings.Contains(name, ".")) {
		return m
	}
	return nil
}

// below returns the module at a path without extension under the first root that has it.
func (a *analyzer) below(roots []string, file string) *module {
	for _, root := range roots {
		for _, suffix := range []string{"/__init__.py", ".py"} {
			if m := a.byFile[root+file+suffix]; m != nil {
				return m
			}
		}
	}
	return nil
}

// lookup returns the module with a canonical name. If several projects have one, it is that of the
// importing project; from may be nil.
func (a *analyzer) lookup(from *module, name string) *module {
	all := a.byName[name]
	for _, m := range all {
		if from != nil && m.unit == from.unit {
			return m
		}
	}
	elsewhere := func(m *module) bool { return m.unit != all[0].unit }
	if len(all) == 0 || slices.ContainsFunc(all, elsewhere) {
		return nil
	}
	return all[0]
}

// namespace returns the canonical name of the package without __init__.py that an import names, or
// name itself if the roots of from have none.
func (a *analyzer) namespace(from *module, name string) string {
	if a.external(name) {
		return name
	}
	for _, root := range slices.Concat(from.declaredRoots, from.impliedRoots) {
		if full := a.dirNames[root+strings.ReplaceAll(name, ".", "/")]; full != "" {
			return full
		}
	}
	return name
}

// nameDirs records the canonical names of the directories above a module.
func (a *analyzer) nameDirs(m *module) {
	name := m.name
	if m.isPackage {
		name += ".__init__"
	}
	for dir := dirOf(m.path); dir != "" && strings.Contains(name, "."); dir = dirOf(dir) {
		name = name[:strings.LastIndexByte(name, '.')]
		a.dirNames[dir] = name
	}
}

// external reports whether a dotted name is of the standard library or of a declared dependency.
func (a *analyzer) external(name string) bool {
	top, _, _ := strings.Cut(name, ".")
	return a.standard(top) || a.provided[strings.ToLower(top)]
}

// importNames lists distributions whose modules, or whose own requirements that applications import
// directly, do not follow from their names.
var importNames = map[string]string{"attrs": "attr", "beautifulsoup4": "bs4", "boto3": "botocore",
	"celery": "kombu", "django": "asgiref", "djangorestframework": "rest_framework",
	"djangorestframework-simplejwt": "rest_framework_simplejwt", "django-filter": "django_filters",
	"django-cors-headers": "corsheaders", "dnspython": "dns", "fastapi": "starlette pydantic anyio",
	"flask": "werkzeug jinja2 click markupsafe itsdangerous", "gitpython": "git", "grpcio": "grpc",
	"matplotlib": "mpl_toolkits numpy", "mysqlclient": "mysqldb", "opencv-python": "cv2",
	"opencv-python-headless": "cv2", "pandas": "numpy", "pillow": "pil", "protobuf": "google",
	"pycryptodome": "crypto", "pydantic": "pydantic_core typing_extensions", "pymongo": "bson gridfs",
	"pymupdf": "fitz", "pytest": "_pytest", "requests": "urllib3", "scikit-image": "skimage",
	"scikit-learn": "sklearn", "setuptools": "pkg_resources", "sqlmodel": "sqlalchemy pydantic"}

// providedModules returns the top-level modules, in lower case, that the dependencies may provide.
func providedModules(dependencies map[string][]string) map[string]bool {
	out := wordSet(knownFrameworks)
	for _, dist := range dependencies[graph.ManagerPython] {
		for module := range strings.FieldsSeq(importNames[dist]) {
			out[module] = true
		}
		first, _, _ := strings.Cut(dist, "-") // google-cloud-storage, psycopg2-binary
		names := []string{dist, first}
		for _, prefix := range []string{"python-", "django-", "types-", "py"} {
			names = append(names, strings.TrimPrefix(dist, prefix))
		}
		for _, name := range names {
			out[strings.ReplaceAll(name, "-", "_")] = true
		}
	}
	return out
}
