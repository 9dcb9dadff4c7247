package checkout

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

// copied returns a clone of o, made with flags.
func (o *origin) copied(flags ...string) *origin {
	o.git("config", "uploadpack.allowFilter", "true")
	dir := filepath.Join(o.t.TempDir(), "copy")
	o.git(append(append([]string{"clone", "-q"}, flags...), "file://"+o.dir, dir)...)
	return &origin{o.t, dir}
}

func wantCheckedOut(t *testing.T, k *Clone, commit, want string) {
	t.Helper()
	if err := k.CheckOut(t.Context(), commit); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(filepath.Join(k.Dir(), "dir/f")); string(got) != want {
		t.Errorf("checked out %q, want %q: %v", got, want, err)
	}
}

func TestIncompleteSources(t *testing.T) {
	t.Parallel()
	for _, flags := range []string{"--depth=1", "--filter=blob:none", "--depth=2 --filter=blob:none"} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			o, c := newOrigin(t), open(t, Options{})
			o.commit("dir/f", "one")
			o.commit("dir/f", "two")
			third := o.commit("dir/f", "three")
			source := o.copied(strings.Fields(flags)...)
			k, head := fetched(t, c, Source{URL: source.dir})
			wantCheckedOut(t, k, head, "three")
			if k.Shallow() != strings.Contains(flags, "depth") {
				t.Errorf("shallow: %v", k.Shallow())
			}

			o.commit("dir/f", "four")
			source.git("pull", "-q")
			k, head = fetched(t, c, Source{URL: source.dir})
			wantCheckedOut(t, k, head, "four")
			if ok, err := k.Descends(t.Context(), head, third); !ok {
				t.Errorf("the new commit does not descend from the last: %v", err)
			}
			if remotes, err := k.git(t.Context(), "remote"); remotes != "" || err != nil {
				t.Errorf("the clone has the remotes %q: %v", remotes, err)
			}
		})
	}
}

func TestDeepenedSource(t *testing.T) {
	t.Parallel()
	o, c := newOrigin(t), open(t, Options{})
	commits := []string{o.commit("dir/f", "one"), o.commit("dir/f", "two")}
	source := o.copied("--depth=1", "--bare")
	fetched(t, c, Source{URL: source.dir})
	source.git("fetch", "-q", "--unshallow")
	k, head := fetched(t, c, Source{URL: source.dir})
	if line, err := k.Line(t.Context(), head, 5); !slices.Equal(line, commits) {
		t.Errorf("the history is %v, want %v: %v", line, commits, err)
	}
}

func TestMissingObjectsAreNamed(t *testing.T) {
	t.Parallel()
	o, c := newOrigin(t), open(t, Options{})
	first := o.commit("dir/f", "one")
	o.commit("dir/f", "two")
	named := func(err error) {
		t.Helper()
		if !graph.IsKind(err, graph.KindNotFound) || !strings.Contains(err.Error(), "partial clone") {
			t.Errorf("got %v", err)
		}
	}
	for _, filter := range []string{"--filter=blob:none", "--filter=tree:0"} {
		source := o.copied(filter)
		k := clone(t, c, Source{URL: source.dir})
		if err := k.Fetch(t.Context(), "", nil); err != nil {
			named(err)
		} else {
			named(k.CheckOut(t.Context(), first))
		}
		source.git("fetch", "-q", "--refetch", "--no-filter")
		k, _ = fetched(t, c, Source{URL: source.dir})
		wantCheckedOut(t, k, first, "one")
	}
}

func TestUnknownSSHHost(t *testing.T) {
	bin := t.TempDir()
	write(t, filepath.Join(bin, "ssh"),
		"#!/bin/sh\necho 'Host key verification failed.' >&2; exit 255")
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	k := clone(t, open(t, Options{}), Source{URL: "git@host.example:app"})
	err := k.Fetch(t.Context(), "", nil)
	if !graph.IsKind(err, graph.KindUnauthorized) ||
		!strings.Contains(err.Error(), "ssh_known_hosts") {
		t.Errorf("got %v", err)
	}
}
