package ingest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// Each script leaves a clean work tree whose configuration makes `git status` create $RAN.
func TestDiscoverRunsNoConfiguredProgram(t *testing.T) {
	const commit = `git init -q . && echo 'x = 1' >a.py && echo "* filter=$NAME" >.gitattributes &&
		git add . && git commit -qm one`
	const stale = ` && touch -d 2001-01-01 a.py`
	const clean = commit + ` && git config "filter.$NAME.clean" 'touch "$RAN"; cat'` + stale
	for name, c := range map[string]struct{ filter, script string }{
		"clean":       {"f", clean + ` && git config filter.f.required true`},
		"equals sign": {"a=b", clean},
		"process":     {"f", commit + ` && git config filter.f.process 'touch "$RAN"'` + stale},
		"included": {"f", commit + ` && git config -f .git/more filter.f.clean 'touch "$RAN"; cat' &&
			git config include.path more` + stale},
		"submodule": {"f", `git init -q . && mkdir sub && (cd sub && ` + commit + `) && git add sub &&
			git commit -qm one && cd sub && git config filter.f.clean 'touch "$RAN"; cat'` + stale},
		"partial clone": {"f", commit + ` && git config extensions.partialClone o &&
			git config remote.o.url "$PWD" && git config remote.o.promisor true &&
			git config remote.o.uploadpack 'touch "$RAN"; false' &&
			rm .git/objects/$(git rev-parse 'HEAD^{tree}' | sed 's|..|&/|') .git/index`},
	} {
		t.Run(name, func(t *testing.T) {
			dir, ran := t.TempDir(), filepath.Join(t.TempDir(), "ran")
			t.Setenv("RAN", ran)
			shell := func(script string) ([]byte, error) {
				cmd := exec.Command("sh", "-c", script)
				cmd.Dir, cmd.Env = dir, append(os.Environ(), "NAME="+c.filter, "GIT_AUTHOR_NAME=t",
					"GIT_COMMITTER_NAME=t", "EMAIL=t@example.com")
				return cmd.CombinedOutput()
			}
			if out, err := shell(c.script); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			p, err := Discover(t.Context(), dir, DiscoverOptions{})
			if err == nil {
				defer func() { _ = p.Close() }()
			}
			if _, missing := os.Stat(ran); missing == nil {
				t.Fatal("discovery ran the configured program")
			}
			if name == "clean" && (err != nil || p.Dirty) {
				t.Errorf("the tree is not seen as clean: %v", err)
			}
			out, _ := shell("git status")
			if _, missing := os.Stat(ran); missing != nil {
				t.Errorf("git itself does not run the program either: %s", out)
			}
		})
	}
}
