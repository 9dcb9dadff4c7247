package checkout

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

// Source is where a clone comes from.
type Source struct {
	URL string // git URL, or an absolute path on this machine
	// Credentials is a file: for https lines as https://USER:PASSWORD@HOST, for ssh a private key.
	Credentials string
}

// protocol is the only transport that git may use.
func (s *Source) protocol() string {
	if strings.HasPrefix(s.URL, "/") {
		return "file"
	}
	if scheme, _, ok := strings.Cut(s.URL, "://"); ok {
		return scheme
	}
	return "ssh"
}

// Clone is a clone with a work tree. One goroutine uses it.
type Clone struct {
	cache *Cache
	src   Source
	dir   string
}

// Dir returns the work tree.
func (k *Clone) Dir() string { return k.dir }

const (
	heads = "refs/remotes/origin/"
	tags  = "refs/tags/"
	asked = "refs/asked/" // what the source has beside branches and tags: its HEAD, pull requests
)

// Fetch gets what the source has now. show is told how far that is. name is what Resolve will be
// asked for.
func (k *Clone) Fetch(ctx context.Context, name string, show func(done, total uint64)) error {
	if err := k.checkRoots(); err != nil {
		return err
	}
	if err := k.readable(); err != nil {
		return err
	}
	if err := k.fits(); err != nil {
		return err
	}
	if _, err := k.git(ctx, "init", "--quiet"); err != nil {
		return k.explain(err)
	}
	refs := []string{"+refs/heads/*:" + heads + "*", "+refs/tags/*:" + tags + "*"}
	if isHead(name) {
		refs = append(refs, "+HEAD:"+asked+"HEAD")
	}
	err := k.fetch(ctx, show, refs...)
	var failed *gitError
	if !errors.As(err, &failed) || !failed.says("mismatched algorithms") {
		return err
	}
	if err := k.switchObjectFormat(ctx); err != nil {
		return err
	}
	return k.fetch(ctx, show, refs...)
}

// switchObjectFormat starts the clone again with the other of git's two hash functions. Git reveals
// that of a source only by refusing a fetch.
func (k *Clone) switchObjectFormat(ctx context.Context) error {
	current, err := k.git(ctx, "rev-parse", "--show-object-format")
	if err != nil {
		return k.explain(err)
	}
	format := "sha256"
	if current == format {
		format = "sha1"
	}
	if err := os.RemoveAll(filepath.Join(k.dir, ".git")); err != nil {
		return graph.Errorf(op, graph.KindOther, "clone: %w", err)
	}
	_, err = k.git(ctx, "init", "--quiet", "--object-format="+format)
	return k.explain(err)
}

func isHead(name string) bool { return name == "" || strings.HasPrefix(name, "HEAD") }

func (k *Clone) fetch(ctx context.Context, show func(done, total uint64), refs ...string) error {
	command, from, partial := []string{"fetch"}, k.src.URL, k.isPartial(ctx)
	if partial {
		command, from = k.partialFetch(), partialRemote
	}
	depth := "--update-shallow"
	if k.Shallow() {
		depth = "--unshallow" // as far as the source goes by now
	}
	err := k.run(ctx, io.Discard, &meter{show: show}, slices.Concat(command, []string{depth, "--force",
		"--prune", "--no-tags", "--no-recurse-submodules", "--progress", "--", from}, refs)...)
	switch {
	case !k.lacksObjects(err):
		return k.explain(err)
	case partial:
		return k.incomplete("directories of its commits", err)
	}
	if err := k.becomePartial(ctx); err != nil {
		return k.explain(err)
	}
	return k.fetch(ctx, show, refs...)
}

// readable says early that a credentials file is missing, which git would ask for a password.
func (k *Clone) readable() error {
	if k.src.Credentials == "" {
		return nil
	}
	f, err := os.Open(k.src.Credentials)
	if err != nil {
		return graph.Errorf(op, graph.KindUnauthorized, "credentials: %w", err).
			WithRemedy("put the file on every machine with workers")
	}
	return f.Close()
}

// Resolve returns the commit that a name stands for: a branch, a tag, a commit or what follows from
// one (main~3); empty means the source's HEAD.
func (k *Clone) Resolve(ctx context.Context, name string) (string, error) {
	if name == "" {
		name = "HEAD"
	}
	tries := []string{heads + name, tags + name, name}
	if isHead(name) {
		tries = []string{asked + name}
	}
	for _, try := range tries {
		commit, err := k.git(ctx, "rev-parse", "--verify", "--quiet", "--end-of-options",
			try+"^{commit}")
		if err == nil {
			return commit, nil
		}
		if ctx.Err() != nil {
			return "", err
		}
	}
	if plainRef.MatchString(name) { // a pull request's head, or a commit on no branch
		if k.fetch(ctx, nil, "+"+name+":"+asked+"one") == nil {
			return k.git(ctx, "rev-parse", "--verify", "--quiet", asked+"one^{commit}")
		}
	}
	return "", graph.Errorf(op, graph.KindNotFound, "%s has no revision %q",
		safetext.RedactURL(k.src.URL), name).
		WithRemedy("name a branch, a tag or a commit")
}

var plainRef = regexp.MustCompile(`^\w[\w./-]*$`)

// Line returns the last first-parent commits up to one, oldest first.
func (k *Clone) Line(ctx context.Context, commit string, most int) ([]string, error) {
	out, err := k.git(ctx, "rev-list", "--first-parent", "-n", strconv.Itoa(most), commit)
	if err != nil {
		return nil, k.explain(err)
	}
	line := strings.Fields(out)
	slices.Reverse(line)
	return line, nil
}

// Descends tells whether a commit has another one among its ancestors, or is it. It does not
// descend from one that the source has no more.
func (k *Clone) Descends(ctx context.Context, commit, from string) (bool, error) {
	_, err := k.git(ctx, "merge-base", "--is-ancestor", from, commit)
	var failed *gitError
	if errors.As(err, &failed) {
		return false, nil
	}
	return err == nil, err
}

// CheckOut makes the work tree that of a commit, and nothing else.
func (k *Clone) CheckOut(ctx context.Context, commit string) error {
	if err := k.fetchBlobs(ctx, commit); err != nil {
		return err
	}
	if err := k.measure(ctx, commit); err != nil {
		return err
	}
	if _, err := k.git(ctx, "checkout", "--quiet", "--force", "--detach", "--no-recurse-submodules",
		commit); err != nil {
		return k.explain(err)
	}
	_, err := k.git(ctx, "clean", "-ffdxq")
	return k.explain(err)
}

// measure refuses a tree that is too large, before a small repository makes a huge one of itself.
func (k *Clone) measure(ctx context.Context, commit string) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r, w := io.Pipe()
	counted := make(chan struct{})
	go func() {
		defer close(counted)
		if err := k.count(r); err != nil {
			cancel(err)
		}
		_, _ = io.Copy(io.Discard, r)
	}()
	err := k.run(ctx, w, nil, "ls-tree", "-r", "-l", "-z", "--full-tree", commit)
	w.Close()
	<-counted
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return k.explain(err)
}

// count reads "mode type object size\tpath" entries.
func (k *Clone) count(r io.Reader) error {
	files, size := 0, int64(0)
	in := bufio.NewReader(r)
	for {
		entry, err := in.ReadString(0)
		if err != nil {
			return nil // git says what it was
		}
		head, _, _ := strings.Cut(entry, "\t")
		if f := strings.Fields(head); len(f) == 4 {
			n, _ := strconv.ParseInt(f[3], 10, 64) // "-" for a submodule
			size += n
		}
		if files++; files > k.cache.opts.MaxFiles || size > k.cache.opts.MaxBytes {
			return graph.Errorf(op, graph.KindLimit, "the tree has more than %d files or %d MiB",
				k.cache.opts.MaxFiles, k.cache.opts.MaxBytes>>20).
				WithRemedy("raise --max-size-mib of the worker")
		}
	}
}

// explain gives a failure of git its kind and remedy.
func (k *Clone) explain(err error) error {
	var e *gitError
	if !errors.As(err, &e) {
		return err
	}
	out := graph.Errorf(op, graph.KindOther, "%s: %w", safetext.RedactURL(k.src.URL), err)
	switch {
	case e.says("Authentication failed", "could not read Username", "could not read Password",
		"Permission denied (", "error: 401", "error: 403"):
		out.Kind = graph.KindUnauthorized
		out.Remedy = "give --credentials a file with a login that may read it"
	case e.says("Host key verification failed"):
		out.Kind = graph.KindUnauthorized
		out.Remedy = "add the host's key to /etc/ssh/ssh_known_hosts where workers run, or to the " +
			"chart's worker.knownHosts"
	case e.says("dubious ownership"):
		out.Kind = graph.KindForbidden
		out.Remedy = "it belongs to another user than the workers run as: give a URL, or take it in " +
			"with `cgctl ingest`"
	case e.says("couldn't find remote ref HEAD"):
		out.Kind, out.Remedy = graph.KindNotFound, "its HEAD is on no branch: name one with --ref"
	case e.says("not appear to be a git repository", "not found", "does not exist"):
		out.Kind = graph.KindNotFound
	case e.says("Could not resolve", "unable to access", "Connection", "timed out", "early EOF"):
		out.Kind = graph.KindUnavailable
	}
	return out
}

// meter reads git's progress: "Receiving objects:  42% (420/1000), 3 MiB".
type meter struct {
	show func(done, total uint64)
	rest string
}

func (m *meter) Write(p []byte) (int, error) {
	m.rest += string(p)
	for {
		i := strings.IndexAny(m.rest, "\r\n")
		if i < 0 {
			m.rest = m.rest[max(0, len(m.rest)-200):]
			return len(p), nil
		}
		_, counts, ok := strings.Cut(m.rest[:i], "Receiving objects:")
		m.rest = m.rest[i+1:]
		var percent, done, total uint64
		if ok && m.show != nil {
			if _, err := fmt.Sscanf(counts, "%d%% (%d/%d)", &percent, &done, &total); err == nil {
				m.show(done, total)
			}
		}
	}
}
