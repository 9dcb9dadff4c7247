package checkout

import (
	"context"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// origin is a repository that somebody else has.
type origin struct {
	t   *testing.T
	dir string
}

func newOrigin(t *testing.T) *origin {
	t.Helper()
	o := &origin{t, filepath.Join(t.TempDir(), "origin")}
	o.command("", "git", "init", "-q", "-b", "main", o.dir)
	return o
}

func (o *origin) command(input, name string, args ...string) string {
	o.t.Helper()
	cmd := exec.Command(name, args...)
	if _, err := os.Stat(o.dir); err == nil {
		cmd.Dir = o.dir
	}
	cmd.Stdin = strings.NewReader(input)
	cmd.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL=/dev/null", "GIT_AUTHOR_NAME=t",
		"GIT_AUTHOR_EMAIL=t@t", "GIT_COMMITTER_NAME=t", "GIT_COMMITTER_EMAIL=t@t")
	out, err := cmd.CombinedOutput()
	if err != nil {
		o.t.Fatalf("%s %q: %v\n%s", name, args, err, out)
	}
	return strings.TrimSpace(string(out))
}

func (o *origin) git(args ...string) string {
	o.t.Helper()
	return o.command("", "git", args...)
}

// commit writes a file and commits it.
func (o *origin) commit(path, text string) string {
	o.t.Helper()
	write(o.t, filepath.Join(o.dir, path), text)
	o.git("add", "-A")
	o.git("commit", "-q", "--allow-empty", "-m", text)
	return o.git("rev-parse", "HEAD")
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, opts Options) *Cache {
	t.Helper()
	c, err := Open(filepath.Join(t.TempDir(), "clones"), opts)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

func clone(t *testing.T, c *Cache, src Source) *Clone {
	t.Helper()
	k, err := c.Clone("team/app", src)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// fetched returns a clone that has the source's HEAD, and that commit.
func fetched(t *testing.T, c *Cache, src Source) (*Clone, string) {
	t.Helper()
	k := clone(t, c, src)
	if err := k.Fetch(t.Context(), "", nil); err != nil {
		t.Fatal(err)
	}
	head, err := k.Resolve(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	return k, head
}

func files(t *testing.T, dir string) string {
	t.Helper()
	var out []string
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.Name() != ".git" {
			out = append(out, e.Name())
		}
	}
	return strings.Join(out, " ")
}

// TestObjectFormats follows one source that changes from SHA-256 to SHA-1 and back.
func TestObjectFormats(t *testing.T) {
	o, c := newOrigin(t), open(t, Options{})
	for _, format := range []string{"sha256", "sha1", "sha256"} {
		if err := os.RemoveAll(o.dir); err != nil {
			t.Fatal(err)
		}
		o.command("", "git", "init", "-q", "--object-format="+format, o.dir)
		for _, text := range []string{"first", "second"} {
			want := o.commit(format, text)
			k, head := fetched(t, c, Source{URL: o.dir})
			if err := k.CheckOut(t.Context(), head); err != nil {
				t.Fatal(err)
			}
			if got := files(t, k.Dir()); head != want || got != format {
				t.Errorf("%s: %q at %s, want commit %s", format, got, head, want)
			}
		}
	}
}

func TestRevisions(t *testing.T) {
	o := newOrigin(t)
	c1 := o.commit("a", "1")
	o.git("checkout", "-q", "-b", "side")
	side := o.commit("b", "side")
	o.git("update-ref", "refs/pull/7/head", side)
	o.git("checkout", "-q", "main")
	c2 := o.commit("a", "2")
	o.git("tag", "-a", "-m", "v1", "v1")
	o.git("merge", "-q", "--no-ff", "-m", "m", "side")
	o.git("branch", "-q", "-D", "side")
	c3 := o.commit("a", "3")
	c := open(t, Options{})
	k, head := fetched(t, c, Source{URL: o.dir})
	if head != c3 || filepath.Base(k.Dir()) != "app" {
		t.Errorf("HEAD is %s in %s, want %s", head, k.Dir(), c3)
	}
	for name, want := range map[string]string{"": c3, "HEAD": c3, "main": c3, "v1": c2, "main~2": c2,
		c1: c1, c1[:8]: c1, "refs/pull/7/head": side, "side": "", "-x": "", "v9": "",
		"0123456789012345678901234567890123456789": ""} {
		got, err := k.Resolve(t.Context(), name)
		if got != want || want == "" && !graph.IsKind(err, graph.KindNotFound) {
			t.Errorf("%q is %q, %v; want %q", name, got, err, want)
		}
	}
	line, err := k.Line(t.Context(), head, 3)
	if err != nil || len(line) != 3 || line[0] != c2 || line[2] != c3 {
		t.Errorf("line %v, %v", line, err)
	}
	for _, tc := range []struct {
		commit, from string
		want         bool
	}{{c3, c1, true}, {c3, c3, true}, {c3, side, true}, {c2, side, false}, {c1, c2, false},
		{c1, strings.Repeat("1", 40), false}} {
		if got, err := k.Descends(t.Context(), tc.commit, tc.from); got != tc.want || err != nil {
			t.Errorf("%s descends from %s: %v, %v", tc.commit, tc.from, got, err)
		}
	}
}

func TestCheckOut(t *testing.T) {
	o := newOrigin(t)
	c1 := o.commit("a", "1")
	c2 := o.commit("b", "2")
	c := open(t, Options{})
	k, _ := fetched(t, c, Source{URL: o.dir})
	for _, step := range []struct{ commit, want string }{{c2, "a b"}, {c1, "a"}, {c2, "a b"}} {
		write(t, filepath.Join(k.Dir(), "left", "over"), "")
		write(t, filepath.Join(k.Dir(), "a"), "changed")
		if err := k.CheckOut(t.Context(), step.commit); err != nil {
			t.Fatal(err)
		}
		if got := files(t, k.Dir()); got != step.want {
			t.Errorf("%s has %q, want %q", step.commit, got, step.want)
		}
	}
	// The source is rewritten, and a git was killed meanwhile (K5).
	o.git("reset", "-q", "--hard", c1)
	c3 := o.commit("c", "3")
	for _, lock := range []string{"index.lock", "HEAD.lock", "refs/remotes/origin/main.lock"} {
		write(t, filepath.Join(k.Dir(), ".git", lock), "")
	}
	k, head := fetched(t, c, Source{URL: o.dir})
	if err := k.CheckOut(t.Context(), head); err != nil || head != c3 || files(t, k.Dir()) != "a c" {
		t.Errorf("after a rewrite: %s with %q, %v", head, files(t, k.Dir()), err)
	}
}

// TestHostile: what makes a plain git run a program does not work here (K1, K2).
func TestHostile(t *testing.T) {
	home, marks := t.TempDir(), t.TempDir()
	mark := func(name string) string { return "#!/bin/sh\ntouch " + filepath.Join(marks, name) + "\n" }
	write(t, filepath.Join(home, "template", "hooks", "post-checkout"), mark("hook"))
	write(t, filepath.Join(home, "monitor"), mark("monitor"))
	write(t, filepath.Join(home, "smudge"), mark("filter")+"cat\n")
	write(t, filepath.Join(home, ".gitconfig"), "[init]\n\ttemplateDir = "+home+"/template\n"+
		"[core]\n\tfsmonitor = "+home+"/monitor\n[filter \"lfs\"]\n\tsmudge = "+home+"/smudge\n"+
		"[submodule]\n\trecurse = true\n[protocol]\n\tallow = always\n")
	o := newOrigin(t)
	o.commit(".gitattributes", "*.bin filter=lfs\n")
	write(t, filepath.Join(o.dir, ".gitmodules"), "[submodule \"s\"]\n\tpath = s\n\turl = "+
		"ext::sh -c touch% "+marks+"/module\n")
	o.git("update-index", "--add", "--cacheinfo", "160000,"+strings.Repeat("1", 40)+",s")
	write(t, filepath.Join(o.dir, "x.bin"), "x")
	o.git("add", ".gitmodules", "x.bin")
	o.git("commit", "-q", "-m", "trap")
	t.Setenv("HOME", home)
	t.Setenv("XDG_CONFIG_HOME", "")

	// The traps work: a plain clone falls into them.
	plain := exec.Command("git", "clone", "-q", "--recurse-submodules", o.dir, t.TempDir()+"/plain")
	out, _ := plain.CombinedOutput()
	if got := files(t, marks); got != "filter hook module monitor" {
		t.Fatalf("a plain git ran %q: %s", got, out)
	}
	for _, e := range strings.Fields(files(t, marks)) {
		if err := os.Remove(filepath.Join(marks, e)); err != nil {
			t.Fatal(err)
		}
	}
	k, head := fetched(t, open(t, Options{}), Source{URL: o.dir})
	if err := k.CheckOut(t.Context(), head); err != nil {
		t.Fatal(err)
	}
	if got := files(t, marks); got != "" {
		t.Errorf("programs of others ran: %s", got)
	}
	for _, url := range []string{"ext::touch " + marks + "/ext", "http://127.0.0.1:1/x"} {
		k := clone(t, open(t, Options{}), Source{URL: url})
		if err := k.Fetch(t.Context(), "", nil); err == nil || files(t, marks) != "" {
			t.Errorf("%s: %v, ran %q", url, err, files(t, marks))
		}
	}
}

// TestBounds: K4.
func TestBounds(t *testing.T) {
	o := newOrigin(t)
	o.commit("a", strings.Repeat("x", 5000))
	// A tree of 10^12 files in a few hundred bytes.
	tree := o.git("rev-parse", "HEAD^{tree}")
	for range 12 {
		var entries strings.Builder
		for i := range 10 {
			entries.WriteString("040000 tree " + tree + "\td" + string(rune('0'+i)) + "\n")
		}
		tree = o.command(entries.String(), "git", "mktree")
	}
	bomb := o.git("commit-tree", "-m", "bomb", tree)
	o.git("branch", "bomb", bomb)
	limit := func(what string, err error) {
		t.Helper()
		if !graph.IsKind(err, graph.KindLimit) {
			t.Errorf("%s: %v", what, err)
		}
	}
	k, head := fetched(t, open(t, Options{MaxFiles: 10_000}), Source{URL: o.dir})
	if err := k.CheckOut(t.Context(), head); err != nil {
		t.Error(err)
	}
	limit("too many files", k.CheckOut(t.Context(), bomb))
	k, head = fetched(t, open(t, Options{MaxBytes: 4000}), Source{URL: o.dir})
	limit("a large tree", k.CheckOut(t.Context(), head))
	pack := filepath.Join(k.Dir(), ".git", "objects", "pack", "x.pack")
	write(t, pack, strings.Repeat("x", 5000))
	limit("a large clone", k.Fetch(t.Context(), "", nil))

	k = clone(t, open(t, Options{Timeout: time.Nanosecond}), Source{URL: o.dir})
	if err := k.Fetch(t.Context(), "", nil); !graph.IsKind(err, graph.KindDeadline) {
		t.Errorf("time: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	k = clone(t, open(t, Options{}), Source{URL: o.dir})
	if err := k.Fetch(ctx, "", nil); err != context.Canceled {
		t.Errorf("cancelled: %v", err)
	}
}

// gitServer serves a repository over HTTP to who knows the password.
func gitServer(t *testing.T, dir string) *httptest.Server {
	t.Helper()
	backend, err := exec.Command("git", "--exec-path").Output()
	if err != nil {
		t.Fatal(err)
	}
	h := &cgi.Handler{Path: filepath.Join(strings.TrimSpace(string(backend)), "git-http-backend"),
		Env: []string{"GIT_PROJECT_ROOT=" + dir, "GIT_HTTP_EXPORT_ALL=1"}}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if name, password, _ := r.BasicAuth(); name != "tom" || password != "s3cret" {
			w.Header().Set("WWW-Authenticate", `Basic realm="git"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		h.ServeHTTP(w, r)
	}))
	t.Cleanup(s.Close)
	return s
}

// TestCredentials: K3.
func TestCredentials(t *testing.T) {
	o := newOrigin(t)
	want := o.commit("a", "1")
	s := gitServer(t, filepath.Dir(o.dir))
	url := s.URL + "/origin/.git"
	file := filepath.Join(t.TempDir(), "it's secret")
	login := func(l string) string { return strings.Replace(s.URL, "://", "://"+l+"@", 1) + "\n" }
	c := open(t, Options{})
	for name, text := range map[string]string{"wrong": login("tom:s3cre"), "none": "",
		"of another host": "http://tom:s3cret@127.0.0.2\n"} {
		write(t, file, text)
		err := clone(t, c, Source{URL: url, Credentials: file}).Fetch(t.Context(), "", nil)
		if !graph.IsKind(err, graph.KindUnauthorized) || strings.Contains(err.Error(), "s3cre") {
			t.Errorf("%s: %v", name, err)
		}
		if after, err := os.ReadFile(file); err != nil || string(after) != text {
			t.Errorf("%s: the file has become %q, %v", name, after, err)
		}
	}
	write(t, file, login("tom:s3cret"))
	k, head := fetched(t, c, Source{URL: url, Credentials: file})
	if head != want {
		t.Errorf("HEAD is %s", head)
	}
	if slices.ContainsFunc(k.Env(), func(v string) bool { return strings.Contains(v, "s3cret") }) {
		t.Error("the password is in the environment")
	}
	found := exec.Command("grep", "-r", "-l", "s3cret", c.dir)
	if out, _ := found.Output(); len(out) > 0 {
		t.Errorf("the password is in %s", out)
	}
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	if err := k.Fetch(t.Context(), "", nil); !graph.IsKind(err, graph.KindUnauthorized) ||
		!strings.Contains(err.Error(), file) {
		t.Errorf("no file: %v", err)
	}
}

func TestKeyForSSH(t *testing.T) {
	bin, file := t.TempDir(), filepath.Join(t.TempDir(), "it's a key")
	write(t, filepath.Join(bin, "ssh"), "#!/bin/sh\nfor a; do echo \"[$a]\"; done >"+bin+"/args\n")
	write(t, file, "")
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	k := clone(t, open(t, Options{}), Source{URL: "git@host.example:team/app.git", Credentials: file})
	if err := k.Fetch(t.Context(), "", nil); err == nil {
		t.Error("nothing answered, and it worked")
	}
	args, err := os.ReadFile(filepath.Join(bin, "args"))
	if err != nil || !strings.Contains(string(args), "[-i]\n["+file+"]\n") ||
		!strings.Contains(string(args), "[BatchMode=yes]") {
		t.Errorf("ssh was called with %s, %v", args, err)
	}
}

func TestCache(t *testing.T) {
	c := open(t, Options{Keep: 2})
	if _, err := Open(c.dir, Options{}); !graph.IsKind(err, graph.KindConflict) {
		t.Errorf("two workers in one directory: %v", err)
	}
	first := clone(t, c, Source{URL: "/1"})
	old := time.Now().Add(-time.Hour)
	if err := os.Chtimes(filepath.Dir(first.Dir()), old, old); err != nil {
		t.Fatal(err)
	}
	second, third := clone(t, c, Source{URL: "/2"}), clone(t, c, Source{URL: "/3"})
	for k, want := range map[*Clone]bool{first: false, second: true, third: true} {
		if _, err := os.Stat(k.Dir()); (err == nil) != want {
			t.Errorf("%s: %v", k.src.URL, err)
		}
	}
}

func TestProgress(t *testing.T) {
	var got []uint64
	m := &meter{show: func(done, total uint64) { got = append(got, done, total) }}
	for _, part := range []string{"remote: Counting objects: 100% (3/3), done.\nReceiving obj",
		"ects:  42% (420/1000), 1 MiB\rReceiving objects: 100% (1000/1000), done.\n"} {
		if _, err := m.Write([]byte(part)); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(got, []uint64{420, 1000, 1000, 1000}) {
		t.Errorf("got %v", got)
	}
}
