package ingest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/tables"
)

// driftSteps is how many edits a tree lives through: DRIFT_STEPS says otherwise.
const driftSteps = 12

// TestDrift edits trees at random, and checks after each step that what an incremental run makes of
// the tree is what a clean run does, down to every row and figure (M1).
func TestDrift(t *testing.T) {
	steps := driftSteps
	if n, err := strconv.Atoi(os.Getenv("DRIFT_STEPS")); err == nil {
		steps = n
	}
	from, _ := strconv.ParseUint(os.Getenv("DRIFT_SEED"), 10, 64)
	for _, tree := range driftTrees() {
		for seed := from; seed < from+3; seed++ {
			t.Run(fmt.Sprintf("%s/%d", strings.TrimSuffix(tree, "*"), seed), func(t *testing.T) {
				d := newDrifter(t, tree, seed)
				for step := range steps {
					if found := d.step(step); found != "" {
						t.Fatal(found)
					}
				}
				t.Logf("%d of %d files were resolved again, %d by themselves", d.again, d.files,
					d.saves)
				if tree == "go" && steps >= driftSteps && d.saves == 0 {
					t.Error("no edit was ever taken in by itself")
				}
				if d.again == d.files && steps >= driftSteps {
					t.Error("nothing was ever left out")
				}
			})
		}
	}
}

// driftTrees lists the transcripts whose trees are edited: of each language whose analyzer tells
// what others may ask of a file, as far as it is in this build.
func driftTrees() []string {
	return append([]string{"go", "python*", "typescript*", "javascript", "java*", "c*",
		"applications/python-layouts", "applications/frameworks", "applications/external-tables",
		"across/*_reexports"},
		tableTrees()...)
}

// tableTrees is driftTrees for the languages that tables describe.
func tableTrees() (out []string) {
	for _, l := range tables.Languages() {
		if _, err := os.Stat("testdata/" + l.Name + ".txt"); err == nil {
			out = append(out, l.Name)
		} else {
			out = append(out, "full/"+l.Name)
		}
	}
	return out
}

// TestDriftPlanted checks that the test above sees it when dependents are not resolved again.
func TestDriftPlanted(t *testing.T) {
	for _, tree := range append(tableTrees(), "go", "java*") {
		if !notices(t, tree) {
			t.Errorf("%s: nobody noticed", tree)
		}
	}
}

// TestDriftRenames renames each declaration where it stands, and nowhere else: who meant it is
// resolved again, unless the outline forgets its part.
func TestDriftRenames(t *testing.T) {
	for _, tree := range tableTrees() {
		if found := newDrifter(t, tree, 0).renames(false); found != "" {
			t.Errorf("%s: %s", tree, found)
		}
		if tree == "lua" {
			continue // functions go by the name of their table, too, so their new names are enough
		}
		if newDrifter(t, tree, 0).renames(true) == "" {
			t.Errorf("%s: nobody noticed that outlines forget parts", tree)
		}
	}
}

// renames renames one declaration after the other, and returns what differs from a clean run. The
// outline may forget the one that is renamed.
func (d *drifter) renames(forget bool) string {
	first := maps.Clone(d.text)
	for _, p := range slices.Sorted(maps.Keys(first)) {
		for _, m := range declared.FindAllStringSubmatch(first[p], -1) {
			if forget {
				before := maps.Clone(d.text)
				maps.Copy(d.text, first)
				d.write(before)
				d.opts.ForgetPart = m[1]
				d.anew()
			}
			found := d.change(0, func() {
				maps.Copy(d.text, first)
				d.text[p] = replaceWord(first[p], m[1], m[1]+"2")
				d.done += " rename " + m[1] + " in " + p
			})
			if found != "" {
				return found
			}
		}
	}
	return ""
}

// anew forgets what earlier runs have made of the tree.
func (d *drifter) anew() {
	d.t.Helper()
	d.memory.Close()
	d.memory, d.mirror = nil, NewMirror()
	d.whole()
}

// notices tells whether the edits of some seed show that dependents are forgotten.
func notices(t *testing.T, tree string) bool {
	t.Helper()
	for seed := range uint64(20) {
		d := newDrifter(t, tree, seed)
		d.opts.ForgetDependents = true
		for step := range driftSteps {
			if d.step(step) != "" {
				return true
			}
		}
	}
	return false
}

// drifter is a tree that is edited, and what incremental runs have made of it.
type drifter struct {
	t      *testing.T
	rand   *rand.Rand
	root   string
	files  int
	again  int
	saves  int // steps that took no run over the tree
	opts   Options
	text   map[string]string // files by path
	past   []map[string]string
	mirror *Mirror
	memory *Memory
	done   string // what the last edits were
}

func newDrifter(t *testing.T, tree string, seed uint64) *drifter {
	t.Helper()
	d := &drifter{t: t, rand: rand.New(rand.NewPCG(seed, 1)), text: map[string]string{},
		mirror: NewMirror(), opts: Options{Repo: 7, Remember: true, Live: true}}
	archives, _ := filepath.Glob("testdata/" + tree + ".txt")
	if len(archives) == 0 {
		t.Fatalf("there is no tree %s", tree)
	}
	for _, name := range archives {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		parts := splitArchive(string(data))
		delete(parts, "want")
		for p, text := range parts {
			if len(archives) > 1 {
				p = path.Join(strings.TrimSuffix(filepath.Base(name), ".txt"), p)
			}
			d.text[p] = text
		}
	}
	d.root = writeTree(t, d.text)
	d.whole()
	return d
}

// TestDriftBodies edits the bodies of one file again and again, of which only the function that was
// edited is resolved then.
func TestDriftBodies(t *testing.T) {
	joined := 0
	for seed := range uint64(8) {
		d := newDrifter(t, "go", seed)
		p := d.pick()
		for n := range driftSteps {
			if found := d.change(n, func() {
				[]func(string){d.body, d.body, d.exchange, d.dropLines}[d.rand.IntN(4)](p)
			}); found != "" {
				t.Fatalf("seed %d, %s: %s", seed, p, found)
			}
			joined += d.memory.live.run.said.joined
		}
	}
	if joined == 0 {
		t.Error("all files were resolved whole")
	}
}

// step edits the tree at random, runs, and returns what differs from a clean run.
func (d *drifter) step(n int) string {
	return d.change(n, func() {
		for range 1 + d.rand.IntN(2) {
			d.edit()
		}
	})
}

// change edits the tree, runs, and returns what differs from a clean run.
func (d *drifter) change(n int, edit func()) string {
	before := maps.Clone(d.text)
	d.past = append(d.past, before)
	d.done = fmt.Sprintf("step %d:", n)
	edit()
	paths, same := d.write(before)
	puts := d.mirror.Puts()
	if !same || !d.save(paths) {
		d.whole()
	}
	d.again += d.mirror.Puts() - puts
	d.files += len(d.memory.files)
	clean := NewMirror()
	report := d.run(Options{Repo: 7}, clean)
	if diff := d.mirror.Differences(clean); len(diff) > 0 {
		return d.explain(diff, clean)
	}
	total := d.memory.Totals()
	if total.Files != report.Files || total.Vertices() != report.Vertices ||
		total.Edges != report.EdgeCount() || total.Unresolved != report.Unresolved ||
		total.Lines != int(report.StoredLines) || total.Partial != report.PartialAll {
		return fmt.Sprintf("%s\ntotals %+v, want %+v", d.done, total, report)
	}
	return ""
}

func (d *drifter) explain(diff []string, clean *Mirror) string {
	one := func(m *Mirror) string {
		if f := m.Facts(7, diff[0]); f != nil {
			return transcript(map[string]*graph.OwnerFacts{diff[0]: f})
		}
		return "nothing"
	}
	return fmt.Sprintf("%s\n%d files differ, first %s\n%s", d.done, len(diff), diff[0],
		firstDiff(one(clean), one(d.mirror)))
}

// run takes the tree as it is in, however long the machine needs for a file.
func (d *drifter) run(opts Options, into Sink) *Report {
	d.t.Helper()
	opts.FileTime = time.Hour
	p := discover(d.t, d.root)
	report, err := Run(d.t.Context(), p, opts, into)
	if err != nil {
		d.t.Fatalf("%s %v", d.done, err)
	}
	return report
}

// whole runs over the whole tree from what the last run remembers.
func (d *drifter) whole() {
	d.t.Helper()
	opts := d.opts
	opts.Since = d.memory
	report := d.run(opts, d.mirror)
	d.memory.Close()
	d.memory = report.Memory
	d.t.Cleanup(d.memory.Close)
	d.done += fmt.Sprintf(" changed %v, %d again, %d dependents", report.Changed, report.Again,
		report.Dependents)
}

// save has only the files resolved that were edited, if that is enough.
func (d *drifter) save(paths []string) bool {
	edits, err := d.memory.Edits(d.t.Context(), paths)
	if err != nil {
		d.t.Fatal(err)
	}
	if edits == nil {
		return false
	}
	if err := edits.Put(d.t.Context(), d.mirror); err != nil {
		d.t.Fatal(err)
	}
	d.done += " saved"
	d.saves++
	return true
}

// write brings the files to disk. It returns those that were edited, and whether the others are
// where they were.
func (d *drifter) write(before map[string]string) (edited []string, same bool) {
	same = true
	for p := range before {
		if _, ok := d.text[p]; !ok {
			same = false
			if err := os.Remove(filepath.Join(d.root, p)); err != nil {
				d.t.Fatal(err)
			}
		}
	}
	for _, p := range slices.Sorted(maps.Keys(d.text)) {
		old, ok := before[p]
		if ok && old == d.text[p] {
			continue
		}
		same = same && ok
		edited = append(edited, p)
		name := filepath.Join(d.root, p)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			d.t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(d.text[p]), 0o644); err != nil {
			d.t.Fatal(err)
		}
	}
	return edited, same
}

var (
	word     = regexp.MustCompile(`[A-Za-z_][A-Za-z0-9_]+`)
	declared = regexp.MustCompile(`(?m)^\s*(?:export |default |async |abstract |static |public |` +
		`private |protected |final |pub |local |override )*(?:func|def|class|function|type|interface|` +
		`const|var|let|enum|fn|struct|trait|mod|module|message|service|record|fun|object|val|void|int) ` +
		`(?:\([^)]*\) |\w+[.:])?(\w+)`)
	opens = regexp.MustCompile(`(?m)[{:]$`)
)

// pick returns a random file.
func (d *drifter) pick() string {
	names := slices.Sorted(maps.Keys(d.text))
	return names[d.rand.IntN(len(names))]
}

func (d *drifter) pickOf(list []string) string {
	if len(list) == 0 {
		return ""
	}
	return list[d.rand.IntN(len(list))]
}

// edit does something that people do to a tree.
func (d *drifter) edit() {
	p := d.pick()
	ops := []struct {
		name string
		do   func(p string)
	}{
		{"move", d.move}, {"delete", func(p string) { delete(d.text, p) }}, {"copy", d.copy},
		{"rename a declaration in", d.rename},
		{"rename a declaration everywhere from", d.renameAll},
		{"exchange a word in", d.exchange}, {"exchange a word in", d.exchange},
		{"drop lines of", d.dropLines}, {"borrow lines for", d.borrowLines},
		{"add to a body of", d.body}, {"add to a body of", d.body}, {"add to a body of", d.body},
		{"take back", d.takeBack}, {"touch a manifest beside", d.manifest},
	}
	op := ops[d.rand.IntN(len(ops))]
	d.done += fmt.Sprintf(" %s %s;", op.name, p)
	op.do(p)
	if len(d.text) == 0 {
		d.text = maps.Clone(d.past[0])
	}
}

func (d *drifter) move(p string) {
	to := path.Join(path.Dir(d.pick()), fmt.Sprintf("m%d%s", d.rand.IntN(100), path.Ext(p)))
	d.text[to] = d.text[p]
	if to != p {
		delete(d.text, p)
	}
}

func (d *drifter) copy(p string) {
	name := fmt.Sprintf("c%d%s", d.rand.IntN(100), path.Ext(p))
	d.text[path.Join(path.Dir(d.pick()), name)] = d.text[p]
}

// declaration returns a name that a file declares.
func (d *drifter) declaration(p string) string {
	var names []string
	for _, m := range declared.FindAllStringSubmatch(d.text[p], -1) {
		names = append(names, m[1])
	}
	return d.pickOf(names)
}

func replaceWord(text, old, new string) string {
	return word.ReplaceAllStringFunc(text, func(w string) string {
		if w == old {
			return new
		}
		return w
	})
}

func (d *drifter) rename(p string) {
	if name := d.declaration(p); name != "" {
		d.text[p] = replaceWord(d.text[p], name, name+"2")
	}
}

func (d *drifter) renameAll(p string) {
	if name := d.declaration(p); name != "" {
		for q := range d.text {
			d.text[q] = replaceWord(d.text[q], name, name+"3")
		}
	}
}

// exchange puts another word of the tree where one stands.
func (d *drifter) exchange(p string) {
	at := word.FindAllStringIndex(d.text[p], -1)
	if len(at) == 0 {
		return
	}
	x := at[d.rand.IntN(len(at))]
	with := d.pickOf(word.FindAllString(d.text[d.pick()], -1))
	d.text[p] = d.text[p][:x[0]] + with + d.text[p][x[1]:]
}

func (d *drifter) dropLines(p string) {
	lines := strings.SplitAfter(d.text[p], "\n")
	from := d.rand.IntN(len(lines))
	to := min(len(lines), from+1+d.rand.IntN(4))
	d.text[p] = strings.Join(slices.Delete(lines, from, to), "")
}

func (d *drifter) borrowLines(p string) {
	theirs := strings.SplitAfter(d.text[d.pick()], "\n")
	from := d.rand.IntN(len(theirs))
	some := theirs[from:min(len(theirs), from+1+d.rand.IntN(8))]
	lines := strings.SplitAfter(d.text[p], "\n")
	d.text[p] = strings.Join(slices.Insert(lines, d.rand.IntN(len(lines)), some...), "")
}

// body adds a statement where a body may begin.
func (d *drifter) body(p string) {
	at := opens.FindAllStringIndex(d.text[p], -1)
	if len(at) == 0 {
		return
	}
	x := at[d.rand.IntN(len(at))][1]
	call := d.pickOf(word.FindAllString(d.text[p], -1)) + "()"
	if path.Ext(p) == ".py" {
		line := d.text[p][strings.LastIndexByte(d.text[p][:x], '\n')+1 : x]
		call = strings.Repeat(" ", 4+len(line)-len(strings.TrimLeft(line, " "))) + call
	} else {
		call += ";"
	}
	d.text[p] = d.text[p][:x] + "\n" + call + d.text[p][x:]
}

func (d *drifter) takeBack(p string) {
	if old, ok := d.past[d.rand.IntN(len(d.past))][p]; ok {
		d.text[p] = old
	}
}

func (d *drifter) manifest(p string) {
	manifests := map[string]string{"go.mod": "module example.com/moved\n\ngo 1.26\n",
		"package.json":   `{"name": "moved", "main": "lib/main.js"}`,
		"tsconfig.json":  `{"compilerOptions": {"baseUrl": ".", "paths": {"@/*": ["src/*"]}}}`,
		"pyproject.toml": "[project]\nname = \"moved\"\n", "__init__.py": ""}
	name := d.pickOf(slices.Sorted(maps.Keys(manifests)))
	at := path.Join(path.Dir(p), name)
	if d.text[at] == "" {
		d.text[at] = manifests[name]
		return
	}
	d.exchange(at)
}

// TestDriftBodiesOfC: an edit in a body concerns its file alone, unless it is a directive.
func TestDriftBodiesOfC(t *testing.T) {
	d := newDrifter(t, "c_macros", 0)
	edit := func(path, old, now string) (again int) {
		before := d.again
		if found := d.change(0, func() {
			d.text[path] = strings.Replace(d.text[path], old, now, 1)
		}); found != "" {
			t.Fatal(found)
		}
		return d.again - before
	}
	if n := edit("lib/api.c", "return 1;", "\nreturn slow();"); n != 1 {
		t.Errorf("%d files were resolved again for a body", n)
	}
	edit("lib/config.h", "#define LOG", "static void f(void) { ; }\n#define LOG")
	if n := edit("lib/config.h", ";", "\n#undef LEVEL\n"); n < 2 {
		t.Errorf("%d files were resolved again for a directive in a body", n)
	}
}
