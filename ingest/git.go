package ingest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// git asks the git program about a work tree.
type git struct {
	root  string
	head  string        // commit, "" before the first one
	env   []string      // nil: that of this process
	limit time.Duration // for one answer
	stuck bool          // one took longer
}

// openGit returns nil where there is no git program or the root is in no work tree.
func openGit(ctx context.Context, root string, opts DiscoverOptions) *git {
	g := &git{root: root, env: opts.GitEnv, limit: opts.GitTime}
	inside, err := g.run(ctx, "rev-parse", "--is-inside-work-tree")
	if err != nil || strings.TrimSpace(string(inside)) != "true" {
		return nil
	}
	// A directory that an enclosing repository ignores is a tree of its own.
	if _, err := g.run(ctx, "check-ignore", "-q", "."); err == nil {
		return nil
	}
	if head, err := g.run(ctx, "rev-parse", "--verify", "-q", "HEAD"); err == nil {
		g.head = strings.TrimSpace(string(head))
	}
	return g
}

// run runs git with settings that keep it from asking, paging or running anything. It ends git
// after a while: that waits for ever for a pipe that is named like an ignore file.
func (g *git) run(ctx context.Context, args ...string) ([]byte, error) {
	return g.feed(ctx, nil, args...)
}

// feed runs git with something on its standard input.
func (g *git) feed(ctx context.Context, input []byte, args ...string) ([]byte, error) {
	own, cancel := context.WithTimeout(ctx, g.limit)
	defer cancel()
	pre := []string{"-C", g.root, "-c", "core.quotePath=false", "-c", "core.fsmonitor=false",
		"-c", "core.hooksPath=/dev/null", "-c", "safe.directory=*", "--no-optional-locks"}
	cmd := exec.CommandContext(own, "git", append(pre, args...)...)
	cmd.Stdin = bytes.NewReader(input)
	if cmd.Env = g.env; g.env == nil {
		cmd.Env = os.Environ()
	}
	cmd.Env = append(cmd.Env, "GIT_TERMINAL_PROMPT=0", "LC_ALL=C", "GIT_PAGER=cat",
		"GIT_NO_LAZY_FETCH=1", "GIT_ALLOW_PROTOCOL=none") // a partial clone must not fetch
	out, err := cmd.Output()
	g.stuck = g.stuck || err != nil && own.Err() != nil && ctx.Err() == nil
	return out, err
}

// files lists tracked files and untracked ones that are not ignored; ok is false if git cannot say.
func (g *git) files(ctx context.Context) (files []string, ok bool) {
	out, err := g.run(ctx, "ls-files", "-co", "--exclude-standard", "-z")
	if err != nil {
		return nil, false
	}
	for name := range bytes.SplitSeq(out, []byte{0}) {
		if f := strings.TrimSuffix(string(name), "/"); f != "" {
			files = append(files, f)
		}
	}
	slices.Sort(files)
	files = slices.Compact(files)
	dirs := realDirs{g.root: true}
	files = slices.DeleteFunc(files, func(f string) bool { // tracked, but deleted in the work tree
		full := filepath.Join(g.root, filepath.FromSlash(f))
		if !dirs.has(filepath.Dir(full)) {
			return true
		}
		_, err := os.Lstat(full)
		return os.IsNotExist(err)
	})
	return append(files, g.passedOver(ctx, dirs)...), true
}

// realDirs remembers which paths are directories, and neither links to some nor below such a link.
type realDirs map[string]bool

func (d realDirs) has(dir string) bool {
	real, known := d[dir]
	if !known {
		real = d.has(filepath.Dir(dir))
		if info, err := os.Lstat(dir); real && err == nil {
			real = info.IsDir()
		} else if os.IsNotExist(err) {
			real = false
		}
		d[dir] = real
	}
	return real
}

// passedOver returns what stands beside the files, but git never lists: pipes, sockets, devices.
func (g *git) passedOver(ctx context.Context, dirs realDirs) []string {
	const special = fs.ModeNamedPipe | fs.ModeSocket | fs.ModeDevice | fs.ModeIrregular
	var found []string
	for dir, real := range dirs {
		if !real {
			continue
		}
		entries, _ := os.ReadDir(dir) // what cannot be listed has files that cannot be read
		for _, e := range entries {
			if e.Type()&special == 0 {
				continue
			}
			if rel, err := filepath.Rel(g.root, filepath.Join(dir, e.Name())); err == nil {
				found = append(found, filepath.ToSlash(rel))
			}
		}
	}
	if len(found) == 0 {
		return nil
	}
	out, _ := g.feed(ctx, []byte(strings.Join(found, "\x00")), "check-ignore", "-z", "--stdin")
	ignored := strings.Split(string(out), "\x00")
	return slices.DeleteFunc(found, func(f string) bool { return slices.Contains(ignored, f) })
}

// commits lists recent commits, newest first.
func (g *git) commits(ctx context.Context, most int) []string {
	if g.head == "" {
		return nil
	}
	out, err := g.run(ctx, "rev-list", "-n", strconv.Itoa(most), "HEAD")
	if err != nil {
		return []string{g.head}
	}
	return strings.Fields(string(out))
}

// changed lists the files that differ from HEAD, as status and path.
func (g *git) changed(ctx context.Context, options []string) ([]string, error) {
	out, err := g.run(ctx, append(options, "status", "--porcelain=v1", "-z", "--no-renames", "-uall",
		"--ignore-submodules=dirty", "--", ".")...) // a submodule has filters of its own
	if err != nil {
		return nil, graph.Errorf("ingest.Discover", graph.KindOther, "git status in %s: %w", g.root, err)
	}
	prefix := g.prefix(ctx)
	var lines []string
	for entry := range bytes.SplitSeq(out, []byte{0}) {
		const head = len("XY ")
		if len(entry) > head {
			lines = append(lines, string(entry[:head])+strings.TrimPrefix(string(entry[head:]), prefix))
		}
	}
	slices.Sort(lines)
	return lines, nil
}

// prefix returns where the root is below the top of the work tree, with a slash at its end.
func (g *git) prefix(ctx context.Context) string {
	p, err := g.run(ctx, "rev-parse", "--show-prefix")
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(p))
}

// remoteURL returns the URL of the remote, "" if there is none.
func (g *git) remoteURL(ctx context.Context) string {
	remotes, err := g.run(ctx, "remote")
	if err != nil {
		return ""
	}
	names := strings.Fields(string(remotes))
	if len(names) == 0 {
		return ""
	}
	remote := names[0]
	if slices.Contains(names, "origin") {
		remote = "origin"
	}
	url, err := g.run(ctx, "config", "--get", "remote."+remote+".url")
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(url))
}

// RemoteName returns host-less owner/name of a git URL, or the last part of a path.
func RemoteName(url string) string {
	if strings.Contains(url, "://") {
		url, _, _ = strings.Cut(url, "?") // it may hold a secret
	}
	url = strings.TrimSuffix(strings.TrimSuffix(url, "/"), ".git")
	if i := strings.Index(url, "://"); i >= 0 {
		if strings.HasPrefix(url, "file:") {
			return path.Base(url)
		}
		_, p, _ := strings.Cut(url[i+3:], "/")
		return strings.Trim(p, "/")
	}
	if host, p, ok := strings.Cut(url, ":"); ok && !strings.Contains(host, "/") {
		return strings.Trim(p, "/")
	}
	return path.Base(filepath.ToSlash(url))
}

// nameRevision fills in name, commit and revision.
func (p *Project) nameRevision(ctx context.Context, g *git, opts DiscoverOptions) error {
	p.Name = p.manifestName()
	if g == nil {
		if p.Name == "" {
			p.Name = filepath.Base(p.Root)
		}
		p.Revision = "tree." + p.hash(pathsOf(p.Files))
		return ctx.Err()
	}
	if url := g.remoteURL(ctx); url != "" && RemoteName(url) != "" {
		prefix := g.prefix(ctx)
		p.Name, p.origin = path.Join(RemoteName(url), prefix), originID(url, prefix)
	}
	if p.Name == "" {
		p.Name = filepath.Base(p.Root)
	}
	if g.head == "" {
		p.Revision = "tree." + p.hash(pathsOf(p.Files))
		return ctx.Err()
	}
	p.Commit, p.Revision = g.head, g.head
	p.Commits = g.commits(ctx, opts.Commits)
	changed := pathsOf(p.Files)
	if options, safe := g.withoutFilters(ctx); safe && !g.stuck { // else all may have changed
		var err error
		if changed, err = g.changed(ctx, options); err != nil {
			return err
		}
	}
	if len(changed) > 0 {
		p.Dirty = true
		p.Revision = g.head + "-dirty." + p.hash(changed)
	}
	return ctx.Err()
}

func pathsOf(files []File) []string {
	out := make([]string, len(files))
	for i, f := range files {
		out[i] = "   " + f.Path
	}
	return out
}

// hash returns a short hash over paths, each with three characters of status before it, and the
// contents of the files. Links count by where they point.
func (p *Project) hash(entries []string) string {
	const head, digits = len("XY "), 12
	h := sha256.New()
	for _, e := range entries {
		io.WriteString(h, e+"\x00")
		rel := filepath.FromSlash(e[head:])
		if target, err := p.root.Readlink(rel); err == nil {
			io.WriteString(h, target)
		} else if f, _, skip := p.open(e[head:]); skip == "" {
			io.Copy(h, f)
			f.Close()
		}
		h.Write([]byte{0})
	}
	return hex.EncodeToString(h.Sum(nil))[:digits]
}
