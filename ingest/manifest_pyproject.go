package ingest

import (
	"path"
	"regexp"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

var (
	requirementName = regexp.MustCompile(
		`^[\s"'-]*([A-Za-z0-9][A-Za-z0-9._-]*)\s*(?:$|[\[<>=!~;@#(,"'\\])`)
	requirementList = regexp.MustCompile(
		`(?s)(?i:require)\w*["']?\s*[=:]\s*[\[({].*?[\])}]\s*,?\s*(?:\n|\)|$)`)
	requirementKey = regexp.MustCompile(`^\s*\w*(?:requires?|deps)\s*=`)
)

// pythonProject records the dependencies and import roots that a file declares, if it is one of
// Python's project files.
func (p *Project) pythonProject(file string) {
	dir, base := dirOf(file), path.Base(file)
	ext := path.Ext(base)
	switch {
	case base == "pyproject.toml", base == "Pipfile":
		doc := p.readTOML(file)
		p.tomlDependencies(doc, false)
		for _, key := range pythonRootKeys {
			for _, root := range stringsAt(doc, strings.Fields(key)...) {
				p.addImportRoot(dir, root)
			}
		}
	case base == "poetry.lock", base == "uv.lock", base == "pdm.lock":
		for _, name := range stringsAt(p.readTOML(file), "package", "name") {
			p.addRequirement(name)
		}
	case base == "setup.py":
		data, _ := p.readManifest(file)
		for _, list := range requirementList.FindAll(data, -1) {
			for _, m := range quotedText.FindAllSubmatch(list, -1) {
				p.addRequirement(string(m[1]))
			}
		}
	case base == "setup.cfg", base == "tox.ini", base == "environment.yml", base == "environment.yaml",
		(ext == ".txt" || ext == ".in") && strings.Contains(path.Base(dir)+"/"+base, "requirements"):
		data, _ := p.readManifest(file)
		for line := range strings.Lines(string(data)) {
			p.addRequirement(requirementKey.ReplaceAllString(strings.TrimSpace(line), ""))
		}
	case base != "manage.py":
		return
	}
	p.addImportRoot(dir, ".")
	p.addImportRoot(dir, "src")
}

// pythonRootKeys are the keys of pyproject.toml that name import roots.
var pythonRootKeys = []string{"tool pytest ini_options pythonpath", "tool pytest pythonpath",
	"tool setuptools packages find where", "tool poetry packages from", "tool pyright extraPaths",
	"tool mypy mypy_path"}

func (p *Project) addImportRoot(dir, root string) {
	if root = dirOf(path.Join(dir, root, "_")); root == "" || p.Dir(root) {
		p.importRoots = append(p.importRoots, lang.ImportRoot{Dir: dir, Root: root})
	}
}

func (p *Project) addRequirement(text string) {
	if m := requirementName.FindStringSubmatch(text); m != nil {
		p.addDependency(graph.ManagerPython, lang.DistributionName(m[1]))
	}
}

// readTOML returns nil if the file is absent or does not parse.
func (p *Project) readTOML(file string) map[string]any {
	var doc map[string]any
	if data, ok := p.readManifest(file); !ok || !p.parsed(file, toml.Unmarshal(data, &doc)) {
		return nil
	}
	return doc
}

// tomlDependencies records the requirements below every key that lists some: the strings of an
// array, as the packaging standards have them, or the keys of a table, as Poetry and Pipenv do.
func (p *Project) tomlDependencies(table map[string]any, inside bool) {
	for key, value := range table {
		lists := inside || strings.Contains(key, "dependenc") || key == "requires"
		if _, isArray := value.([]any); isArray && lists {
			for _, text := range stringsAt(value) {
				p.addRequirement(text)
			}
		} else if inside {
			p.addRequirement(key)
		} else if sub, ok := value.(map[string]any); ok {
			p.tomlDependencies(sub, lists || key == "packages" || key == "dev-packages")
		}
	}
}

// stringsAt returns the strings at a path of keys, looking through arrays.
func stringsAt(value any, keys ...string) []string {
	var out []string
	switch v := value.(type) {
	case string:
		if len(keys) == 0 {
			out = append(out, v)
		}
	case []any:
		for _, item := range v {
			out = append(out, stringsAt(item, keys...)...)
		}
	case map[string]any:
		if len(keys) > 0 {
			out = stringsAt(v[keys[0]], keys[1:]...)
		}
	}
	return out
}
