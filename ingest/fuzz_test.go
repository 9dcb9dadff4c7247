package ingest

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

func FuzzGo(f *testing.F)         { fuzzExtractor(f, ".go") }
func FuzzPython(f *testing.F)     { fuzzExtractor(f, ".py") }
func FuzzJavaScript(f *testing.F) { fuzzExtractor(f, ".js") }
func FuzzTypeScript(f *testing.F) { fuzzExtractor(f, ".ts") }
func FuzzTSX(f *testing.F)        { fuzzExtractor(f, ".tsx") }
func FuzzJava(f *testing.F)       { fuzzExtractor(f, ".java") }
func FuzzC(f *testing.F)          { fuzzExtractor(f, ".c") }
func FuzzCPP(f *testing.F)        { fuzzExtractor(f, ".cc") }
func FuzzRust(f *testing.F)       { fuzzExtractor(f, ".rs") }
func FuzzRuby(f *testing.F)       { fuzzExtractor(f, ".rb") }
func FuzzPHP(f *testing.F)        { fuzzExtractor(f, ".php") }
func FuzzLua(f *testing.F)        { fuzzExtractor(f, ".lua") }
func FuzzBash(f *testing.F)       { fuzzExtractor(f, ".sh") }
func FuzzProtobuf(f *testing.F)   { fuzzExtractor(f, ".proto") }

// fuzzExtractor has any text read as a file with an extension. Nothing fails, what is said of the
// file is well-formed and lies in it, and it is said again the second time.
func fuzzExtractor(f *testing.F, ext string) {
	for _, text := range sources(f, ext) {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, src []byte) {
		if noText(src) != "" || !utf8.Valid(src) {
			return // it is not read
		}
		facts := extract(t, "a"+ext, src)
		checkTargets(t, facts)
		checkPlaces(t, facts["a"+ext], src)
		if first, second := transcript(facts), transcript(extract(t, "a"+ext, src)); first != second {
			t.Errorf("other facts the second time: %s", firstDiff(first, second))
		}
	})
}

// sources returns the files with an extension of the golden trees and of those made to do harm.
func sources(f *testing.F, ext string) []string {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		f.Fatalf("transcripts: %v, %v", files, err)
	}
	var out []string
	for _, file := range append(files, "testdata/hostile/files.txt") {
		data, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		for name, text := range splitArchive(string(data)) {
			if filepath.Ext(name) == ext {
				out = append(out, text)
			}
		}
	}
	if len(out) == 0 {
		f.Fatalf("no transcript has a file %s", ext)
	}
	return out
}

// extract returns the facts of a tree of one file, which is on no disk.
func extract(t *testing.T, name string, src []byte) map[string]*graph.OwnerFacts {
	t.Helper()
	p := &Project{Root: "/tree",
		Files: []File{{Path: name, Size: int64(len(src)), Language: languageOf(name)}}}
	p.readManifests()
	r := newRunner(p, Options{Repo: 7}.withDefaults(), nil)
	parser := lang.NewParser(time.Minute)
	defer parser.Close()
	a := r.analyzers[languageOf(name)]
	if _, err := a.Scan(t.Context(), parser, r.file(0, src)); err != nil {
		t.Fatal(err)
	}
	if err := a.Link(t.Context()); err != nil {
		t.Fatal(err)
	}
	facts, _, err := r.parse(t.Context(), parser, 0, src)
	if err != nil {
		t.Fatal(err)
	}
	if d := r.ledger.report.Defects; len(d) > 0 {
		t.Fatal(d[0].What)
	}
	return map[string]*graph.OwnerFacts{name: facts}
}

// checkPlaces wants all places that facts name inside of the file.
func checkPlaces(t *testing.T, f *graph.OwnerFacts, src []byte) {
	t.Helper()
	lines := strings.Split(string(src), "\n")
	inside := func(line, column uint32) bool {
		return line >= 1 && int(line) <= len(lines) && column >= 1 && int(column) <= len(lines[line-1])+1
	}
	begins := map[graph.VertexID]uint32{}
	for _, v := range f.Vertices {
		s := v.Span
		if _, again := begins[v.ID]; !again {
			begins[v.ID] = max(s.Line, 1)
		}
		if v.Kind == graph.File || s.Line == 0 {
			continue
		}
		if !inside(s.Line, s.Column) || s.EndLine < s.Line || int(s.EndLine) > len(lines) {
			t.Errorf("%s lies at %+v of %d lines", v.Key, s, len(lines))
		}
	}
	for _, e := range f.Edges {
		for _, s := range e.Sites {
			if line := max(begins[e.Src], 1) + s.Line; !inside(line, s.Column) {
				t.Errorf("%s -> %s at %d:%d, outside of the file", e.Type, e.DstKey, line, s.Column)
			}
		}
	}
}

// FuzzManifest has any text read as each of the manifests. Nothing fails, the packages have names
// that symbol keys can hold, and they are the same the second time.
func FuzzManifest(f *testing.F) {
	for _, text := range []string{
		"module example.com/m\n\ngo 1.26\n\nrequire a.b/c v1.2.3 // indirect\n\nreplace a.b/c => ../c\n",
		`{"name": "@a/b", "main": "./x.js", "exports": {".": {"import": ["./y.js"]}, "./*": "./src/*"},
			"imports": {"#z/*": "./z/*.js"}}`,
		`{"extends": ["./package.json", "./tsconfig"], // all
			"compilerOptions": {"baseUrl": ".", "paths": {"@/*": ["src/*",],}}}`,
		"[project]\nname = 'A_b.c'\n", "[metadata]\nname = x\n", "setup(name=\"x\")",
		`<project><parent><groupId>org.a</groupId></parent><artifactId>${x}-b</artifactId>
			<properties><x>c</x></properties></project>`, "group = 'org.a'\nrootProject.name = 'b'\n",
		`[{"directory": "/tree/build", "command": "cc -I../include -isystem /usr -c a.c"}]`,
		"[package]\nname = \"a-b\"\n", `{"name": "a/b", "autoload": {"psr-4": {"A\\": "src/"}}}`,
		"Gem::Specification.new { |s| s.name = 'a' }",
		`{"name": " "}`, `{"name": "/"}`, `{"name": "@"}`, `{"a": "\`, "/*", "[", `{"exports":[[[[]]]]}`,
	} {
		f.Add([]byte(text))
	}
	root, err := os.OpenRoot(f.TempDir())
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { root.Close() })
	names := []string{"go.mod", "package.json", "pyproject.toml", "setup.cfg", "setup.py",
		"tsconfig.json", "pom.xml", "compile_commands.json", "Cargo.toml", "composer.json", "a.gemspec",
		"gradle/build.gradle", "gradle/settings.gradle"}
	if err := root.Mkdir("gradle", 0o755); err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, name := range names {
			if err := root.WriteFile(name, text, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		var first *Project
		for range 2 {
			p := &Project{Root: "/tree", maxBytes: DefaultMaxFileBytes, root: root}
			for _, name := range names {
				p.Files = append(p.Files, File{Path: name})
			}
			p.readManifests()
			if len(p.defects) > 0 {
				t.Fatal(p.defects[0])
			}
			if first == nil {
				first = p
			} else if !reflect.DeepEqual(p, first) {
				t.Errorf("other packages the second time: %+v, %+v", first.units, p.units)
			}
		}
		for _, u := range first.units {
			s := graph.Symbol{Manager: u.Manager, Package: u.Name,
				Descriptors: []graph.Descriptor{{Kind: graph.TypeDesc, Name: "T"}}}
			if back, err := graph.ParseSymbol(s.String()); err != nil || !reflect.DeepEqual(back, s) {
				t.Errorf("package %q does not come back from its key: %+v, %v", u.Name, back, err)
			}
		}
	})
}
