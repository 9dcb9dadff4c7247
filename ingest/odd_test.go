package ingest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// odd is a file that a tree can have to trouble us, and what has to be said of it.
type odd struct {
	name string // its path
	make func(path string) error
	then func(path string) error // happens after Discover and before Run; may be nil
	want string                  // status and reason
	as   string                  // the path that it is recorded under, if that is another
}

const (
	small   = "package a\n\nfunc F() {}\n"
	pointer = "version https://git-lfs.github.com/spec/v1\noid sha256:1\nsize 9\n"
)

func text(s string) func(string) error {
	return func(p string) error { return os.WriteFile(p, []byte(s), 0o644) }
}

func link(to string) func(string) error {
	return func(p string) error { return os.Symlink(to, p) }
}

func special(mode uint32) func(string) error {
	const null = 1<<8 | 3 // the device
	return func(p string) error { return syscall.Mknod(p, mode|0o644, null) }
}

// instead puts something else in a file's place.
func instead(put func(string) error) func(string) error {
	return func(p string) error { return errors.Join(os.Remove(p), put(p)) }
}

func directory(p string) error { return os.Mkdir(p, 0o755) }

// odds lists one of each kind of trouble.
func odds() []odd {
	many := strings.Repeat
	deep := strings.TrimSuffix(many("d/", maxDirs+1), "/")
	var steps strings.Builder // each use of a variable looks at all of them
	for i := range 20_000 {
		fmt.Fprintf(&steps, "a%d := 1\n", i)
	}
	steps.WriteString(many("a0++\n", 20_000))
	return []odd{
		{name: "loop", make: link("."), want: "skipped symbolic link"},
		{name: "up", make: link(".."), want: "skipped symbolic link"},
		{name: "passwd.go", make: link("/etc/passwd"), want: "skipped symbolic link"},
		{name: "pipe.go", make: special(syscall.S_IFIFO), want: "skipped not a regular file"},
		{name: "socket.go", make: special(syscall.S_IFSOCK), want: "skipped not a regular file"},
		{name: "device.go", make: special(syscall.S_IFCHR), want: "skipped not a regular file"},
		{name: "lfs.py", make: text(pointer), want: "skipped Git LFS pointer"},
		{name: "lfs.png", make: text(pointer), want: "skipped Git LFS pointer"},
		{name: "squeezed.js", make: text(many("!function(e){t(e)}(n);", 1000)), want: "skipped minified"},
		{name: "table.js", make: text("var t=[" + many("1234,", 4000) + "]"), want: "ok"},
		{name: "latin.go", make: text("package a // \xe9\n"), want: "ok"},
		{name: "noise.go", make: text("\x01\x02\x03\xe9"), want: "skipped not UTF-8"},
		{name: "utf16.ts", make: text("\xff\xfel\x00e\x00t\x00"), want: "ok"},
		{name: "utf16.txt", make: text("\xfe\xff\x00a"), want: "skipped UTF-16"},
		{name: "bom.go", make: text("\ufeff" + small), want: "ok"},
		{name: "zero.go", make: text("package a\x00"), want: "skipped binary"},
		{name: "late.go", make: text(small + many(" ", 10_000) + "\x00"), want: "skipped binary"},
		{name: "large.go", make: text(small + many("\n", 1<<20)), want: "skipped too large"},
		{name: "steps.go", make: text("package b\nfunc f() {\n" + steps.String() + "}\n"),
			want: "skipped takes too many steps to read"},
		{name: "new\nline.go", make: text(small), want: "ok"},
		{name: "quo\"t'e`s.ts", make: text("export let x = 1"), want: "ok"},
		{name: "\x1b[31m -x\\.py", make: text("x = 1"), want: "ok"},
		{name: "bad\xff.go", make: text(small), want: "skipped name is not UTF-8", as: `~bad\xff.go`},
		{name: `bad\xff.go`, make: text(small), want: "ok"},
		{name: "bad\xfe.go", make: text(small), want: "skipped name is not UTF-8", as: `bad\xfe.go`},
		{name: "Case.go", make: text("package a\n\nfunc Upper() {}\n"), want: "ok"},
		{name: "case.go", make: text("package a\n\nfunc Lower() {}\n"), want: "ok"},
		{name: deep + "/x.go", make: text(small), as: deep,
			want: "skipped directories nested too deeply"},
		{name: "gone.go", make: text(small), then: os.Remove, want: "skipped unreadable"},
		{name: "gone.txt", make: text(small), then: os.Remove, want: "skipped unreadable"},
		{name: "blocks.go", make: text(small), then: instead(special(syscall.S_IFIFO)),
			want: "skipped not a regular file"},
		{name: "leaves.go", make: text(small), then: instead(link("/etc/passwd")),
			want: "skipped unreadable"},
		{name: "opens.go", make: text(small), then: instead(directory),
			want: "skipped not a regular file"},
		{name: "grows.go", make: text(small), then: text(small + many("\n", 1<<20)),
			want: "skipped too large"},
		{name: "changes.go", make: text(small), then: text(small + "var x int\n"), want: "ok"},
	}
}

// oddTree makes a repository with all odds, another one in it, and a link in the place of a
// directory whose files git still knows.
func oddTree(t *testing.T, all []odd) string {
	t.Helper()
	root := writeTree(t, map[string]string{"sub/x.go": small, "real/y.go": small,
		"linked/y.go": small})
	for _, dir := range []string{"sub", "."} {
		runGit(t, filepath.Join(root, dir), "init", "-q")
		runGit(t, filepath.Join(root, dir), "add", ".")
		runGit(t, filepath.Join(root, dir), "commit", "-qm", "one")
	}
	linked := filepath.Join(root, "linked")
	if err := errors.Join(os.RemoveAll(linked), os.Symlink("real", linked)); err != nil {
		t.Fatal(err)
	}
	for _, o := range all {
		p := filepath.Join(root, o.name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(p), 0o755), o.make(p)); err != nil {
			t.Fatalf("%q: %v", o.name, err)
		}
	}
	return root
}

// TestOdd checks that whatever a tree holds is taken in or skipped with the reason, and that it
// makes no difference who lists the files.
func TestOdd(t *testing.T) {
	all := odds()
	if os.Getuid() != 0 { // only root makes devices
		all = slices.DeleteFunc(all, func(o odd) bool { return o.name == "device.go" })
	}
	var first string
	for _, noGit := range []bool{false, true} {
		root := oddTree(t, all)
		p, err := Discover(t.Context(), root, DiscoverOptions{MaxFileBytes: 1 << 20, NoGit: noGit})
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		for _, o := range all {
			if o.then != nil {
				if err := o.then(filepath.Join(root, o.name)); err != nil {
					t.Fatalf("%q: %v", o.name, err)
				}
			}
		}
		g := &gatherer{facts: map[string]*graph.OwnerFacts{}}
		report, err := Run(t.Context(), p, Options{Repo: 7, FileTime: time.Hour}, g) // steps end it
		if err != nil {
			t.Fatal(err)
		}
		checkOdds(t, append(all, odd{name: "sub", want: "skipped submodule"},
			odd{name: "linked", want: "skipped symbolic link"}, odd{name: "real/y.go", want: "ok"}), g.facts)
		checkTargets(t, g.facts)
		checkReport(t, all, report)
		if got := transcript(g.facts); first == "" {
			first = got
		} else if got != first {
			t.Errorf("walking the tree gives other facts than git's list: %s", firstDiff(first, got))
		}
	}
}

func checkOdds(t *testing.T, all []odd, facts map[string]*graph.OwnerFacts) {
	t.Helper()
	files := 0
	ids := map[graph.VertexID]string{}
	for p, f := range facts {
		if f.Status != graph.StatusNone {
			files++
		}
		if other, twice := ids[f.Vertices[0].ID]; twice {
			t.Errorf("%q and %q are one vertex", p, other)
		}
		ids[f.Vertices[0].ID] = p
	}
	if files != len(all) {
		t.Errorf("%d files are recorded, not %d", files, len(all))
	}
	for _, o := range all {
		name := o.name
		if o.as != "" {
			name = o.as
		}
		f := facts[name]
		if f == nil {
			t.Errorf("%q has no facts", name)
			continue
		}
		if got := strings.TrimSpace(f.Status.String() + " " + f.Vertices[0].Reason); got != o.want {
			t.Errorf("%q: %q, want %q", name, got, o.want)
		}
	}
}

// checkReport wants each file in the report that was changed meanwhile, and no defect.
func checkReport(t *testing.T, all []odd, r *Report) {
	t.Helper()
	var touched []string
	for _, o := range all {
		if o.then != nil {
			touched = append(touched, o.name)
		}
	}
	slices.Sort(touched)
	if !slices.Equal(r.Touched, touched) || len(r.Defects) > 0 {
		t.Errorf("changed meanwhile: %q, want %q; defects %v", r.Touched, touched, r.Defects)
	}
}

// TestPipeForIgnoreFile checks that a pipe which is named like an ignore file holds nobody up: git
// would wait for it for ever.
func TestPipeForIgnoreFile(t *testing.T) {
	root := writeTree(t, map[string]string{"a.go": small, "sub/b.go": small})
	runGit(t, root, "init", "-q")
	runGit(t, root, "add", ".")
	runGit(t, root, "commit", "-qm", "one")
	for _, name := range []string{".gitignore", "sub/.gitignore", "sub/.codegraphignore"} {
		if err := special(syscall.S_IFIFO)(filepath.Join(root, name)); err != nil {
			t.Fatal(err)
		}
	}
	const patience = time.Second
	p, err := Discover(t.Context(), root, DiscoverOptions{GitTime: patience})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if len(p.Files) != 5 || p.Files[0].Skip != SkipSpecial || p.Commit != "" && !p.Dirty {
		t.Errorf("files %+v, commit %q, dirty %v", p.Files, p.Commit, p.Dirty)
	}
}

// TestClosedDirectory checks that a directory that cannot be listed is recorded.
func TestClosedDirectory(t *testing.T) {
	root := writeTree(t, map[string]string{"a.go": small, "closed/b.go": small})
	if err := os.Chmod(filepath.Join(root, "closed"), 0); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.Chmod(filepath.Join(root, "closed"), 0o755) })
	if os.Getuid() == 0 { // nothing is closed to root, so this thread is somebody else for a while
		const nobody = 65534
		if err := os.Chmod(filepath.Dir(filepath.Dir(root)), 0o755); err != nil {
			t.Fatal(err)
		}
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		if err := syscall.Setfsuid(nobody); err != nil {
			t.Fatal(err)
		}
		defer syscall.Setfsuid(0)
	}
	p, err := Discover(t.Context(), root, DiscoverOptions{NoGit: true})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if len(p.Files) != 2 || p.Files[1].Path != "closed" || p.Files[1].Skip != SkipUnreadable {
		t.Errorf("files %+v", p.Files)
	}
}

// TestManyFiles takes in 100,000 files of one directory: rows stay small, and none is left out.
func TestManyFiles(t *testing.T) {
	const many, mostRow, memory = 100_000, 80 << 10, "/dev/shm"
	if dir, err := os.MkdirTemp(memory, "codegraph-*"); err == nil { // else a disk has to do it
		t.Cleanup(func() { os.RemoveAll(dir) })
		t.Setenv("TMPDIR", dir)
	}
	root := writeTree(t, map[string]string{"d/0.txt": "x"})
	for i := 1; i < many; i++ {
		name := fmt.Sprintf("d/%d.txt", i)
		if os.Link(filepath.Join(root, "d/0.txt"), filepath.Join(root, name)) != nil {
			write(t, root, name, "x") // one file has so many names at most
		}
	}
	facts := runTree(t, root, Options{Repo: 7})
	d := facts["d"]
	if len(facts) != many+2 || len(d.Edges) != many {
		t.Fatalf("%d facts, %d files in the directory", len(facts), len(d.Edges))
	}
	for _, r := range d.Rows() {
		if len(r.Value) > mostRow {
			t.Errorf("a row of %d bytes", len(r.Value))
		}
	}
}

// TestFileTime checks that a file whose parsing takes longer than allowed costs only itself.
func TestFileTime(t *testing.T) {
	root := writeTree(t, map[string]string{"a.go": small,
		"long.go": "package a\n" + strings.Repeat("var _ = f(1, 2)\n", 50_000)})
	facts := runTree(t, root, Options{Repo: 7, FileTime: time.Microsecond})
	if r := facts["long.go"].Vertices[0].Reason; r != SkipSlow {
		t.Errorf("long.go: %q", r)
	}
	if f := facts["a.go"]; f.Status != graph.StatusOK {
		t.Errorf("a.go: %+v", f.Vertices[0])
	}
}

func TestStrayBytesCostNoFile(t *testing.T) {
	src := "/* Fran\xe7ois */\nint f(void) { return 1; }\n" + strings.Repeat("\n", 200)
	got := transcript(runTree(t, writeTree(t, map[string]string{"a.c": src}), Options{Repo: 7}))
	for _, want := range []string{`"a.c" ok`, "François", "Function . repo:7 f()."} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}
