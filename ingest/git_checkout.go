package ingest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Lineage returns what identifies the repository's history: Commits, and after them a hash of its
// remote. Shallow clones of one remote share no commit, but they share that hash.
func (p *Project) Lineage() []string {
	if p.origin == "" || len(p.Commits) == 0 {
		return p.Commits
	}
	return append(slices.Clone(p.Commits), p.origin)
}

// originID hashes the host and path of a remote and the directory below its top. The protocol and
// credentials do not count.
func originID(remote, prefix string) string {
	place := remote
	if u, err := url.Parse(remote); err == nil && u.Hostname() != "" {
		place = u.Hostname() + "/" + RemoteName(remote)
	} else if host, _, ok := strings.Cut(remote, ":"); ok && !strings.Contains(host, "/") &&
		host != "file" {
		place = host[strings.LastIndexByte(host, '@')+1:] + "/" + RemoteName(remote)
	}
	sum := sha256.Sum256([]byte("remote\x00" + strings.TrimPrefix(place, "file://") + "\x00" + prefix))
	return hex.EncodeToString(sum[:20])
}

// SwitchedFrom reports whether the working tree is on a branch and had the commit of a revision
// checked out before. Going back from there is deliberate, unlike ingesting an outdated clone.
// A commit in the history of HEAD does not count: the tree has only moved forward from it.
func (p *Project) SwitchedFrom(ctx context.Context, revision string) bool {
	commit, _, _ := strings.Cut(revision, "-dirty.")
	if p.git == nil || slices.Contains(p.Commits, commit) {
		return false
	}
	if _, err := p.git.run(ctx, "symbolic-ref", "-q", "HEAD"); err != nil {
		return false
	}
	visited, err := p.git.run(ctx, "rev-list", "--walk-reflogs", "-n", "1000", "HEAD")
	return err == nil && slices.Contains(strings.Fields(string(visited)), commit)
}

// checkSparse rejects a sparse checkout that lacks files of the project: ingesting it would delete
// their symbols, and give a part of a commit the name of the whole.
func (p *Project) checkSparse(ctx context.Context, g *git, present []string) error {
	on, _ := g.run(ctx, "config", "--bool", "core.sparseCheckout") // it fails if that is unset
	if strings.TrimSpace(string(on)) != "true" {
		return nil
	}
	out, err := g.run(ctx, "ls-files", "-t", "-z")
	if err != nil {
		return graph.Errorf("ingest.Discover", graph.KindOther, "git ls-files in %s: %w", p.Root, err)
	}
	absent := map[string]bool{}
	for entry := range bytes.SplitSeq(out, []byte{0}) {
		if name, ok := strings.CutPrefix(string(entry), "S "); ok {
			if _, err := p.root.Lstat(filepath.FromSlash(name)); os.IsNotExist(err) {
				absent[name], present = true, append(present, name)
			}
		}
	}
	wanted := p.filterOwnIgnores(present)
	missing := slices.DeleteFunc(wanted, func(f string) bool { return !absent[f] })
	if len(missing) == 0 {
		return nil
	}
	return graph.Errorf("ingest.Discover", graph.KindInvalid,
		"%s is a sparse checkout that lacks %d files, such as %q", p.Root, len(missing), missing[0]).
		WithRemedy("run git sparse-checkout disable, ingest a complete subdirectory, " +
			"or list the absent directories in .codegraphignore")
}
