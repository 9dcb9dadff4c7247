package checkout

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

// watchEvery is how often the size of a clone and the free space are looked at.
const watchEvery = 500 * time.Millisecond

// Env is the whole environment of git (K1, K2, K3).
func (k *Clone) Env() []string {
	home := k.cache.dir
	env := slices.DeleteFunc(os.Environ(), func(v string) bool {
		own := strings.HasPrefix(v, "GIT_") && !strings.HasPrefix(v, "GIT_SSL_CA")
		return own || strings.HasPrefix(v, "SSH_ASKPASS") || strings.HasPrefix(v, "CGCTL_")
	})
	env = append(env, "LC_ALL=C", "GIT_TERMINAL_PROMPT=0", "GIT_PAGER=cat", "GIT_CONFIG_NOSYSTEM=1",
		"GIT_NO_LAZY_FETCH=1",
		"GIT_ATTR_NOSYSTEM=1", "GIT_CONFIG_GLOBAL="+filepath.Join(home, configFile),
		"GIT_CEILING_DIRECTORIES="+filepath.Dir(k.dir), "GIT_ALLOW_PROTOCOL="+k.src.protocol())
	ssh := "ssh -o BatchMode=yes"
	if file := k.src.Credentials; file != "" && k.src.protocol() == "ssh" {
		ssh += " -o IdentitiesOnly=yes -i " + quoted(file)
	} else if file != "" {
		// The helper only looks up: git would remove from the file what a server refuses.
		env = append(env, "GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=credential.helper",
			`GIT_CONFIG_VALUE_0=!f() { test "$1" = get && git credential-store --file=`+quoted(file)+
				` get; }; f`)
	}
	return append(env, "GIT_SSH_COMMAND="+ssh)
}

// quoted makes one word for the shell.
func quoted(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// git runs git in the clone and returns what it writes.
func (k *Clone) git(ctx context.Context, args ...string) (string, error) {
	var out bytes.Buffer
	err := k.run(ctx, &out, nil, args...)
	return strings.TrimSpace(out.String()), err
}

// run runs git in the clone within the bounds (K4). said gets what git tells people, beside the
// error that is made of it.
func (k *Clone) run(ctx context.Context, out, said io.Writer, args ...string) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	command := args
	for command[0] == "-c" {
		command = command[2:]
	}
	limited, stop := context.WithTimeoutCause(ctx, k.cache.opts.Timeout, graph.Errorf(op,
		graph.KindDeadline, "git %s took longer than %v", command[0], k.cache.opts.Timeout))
	defer stop()
	tail := &tail{}
	cmd := exec.CommandContext(limited, "git", args...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = k.dir, k.Env(), out, tail
	if said != nil {
		cmd.Stderr = io.MultiWriter(tail, said)
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // its helpers end with it
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = time.Second
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		k.watch(limited, cancel)
	}()
	err := cmd.Run()
	cause := context.Cause(limited)
	cancel(nil)
	<-watched
	switch {
	case err == nil:
		return nil
	case cause != nil:
		return cause
	case errors.Is(err, exec.ErrNotFound):
		return graph.Errorf(op, graph.KindUnavailable, "git is not installed on this machine").
			WithRemedy("install git where workers run")
	}
	return &gitError{command[0], tail.String(), err}
}

// watch ends a command by which the clone gets too large or the disk too full.
func (k *Clone) watch(ctx context.Context, cancel context.CancelCauseFunc) {
	tick := time.NewTicker(watchEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if err := k.fits(); err != nil {
			cancel(err)
			return
		}
	}
}

// fits tells whether the clone and the disk are within their bounds.
func (k *Clone) fits() error {
	packs, err := os.ReadDir(filepath.Join(k.dir, ".git", "objects", "pack"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return graph.Errorf(op, graph.KindOther, "clone: %w", err)
	}
	size := int64(0)
	for _, p := range packs {
		if info, err := p.Info(); err == nil {
			size += info.Size()
		}
	}
	if most := k.cache.opts.MaxBytes; size > most {
		return graph.Errorf(op, graph.KindLimit, "the repository has more than %d MiB", most>>20).
			WithRemedy("raise --max-size-mib of the worker")
	}
	var disk syscall.Statfs_t
	if err := syscall.Statfs(k.dir, &disk); err != nil {
		return graph.Errorf(op, graph.KindOther, "free space in %s: %w", k.dir, err)
	}
	// A node refuses writes below half of this.
	if disk.Bavail < max(disk.Blocks/10, (2<<30)/uint64(disk.Bsize)) {
		return graph.Errorf(op, graph.KindDiskFull, "the disk under %s is nearly full", k.cache.dir).
			WithRemedy("free some space, or give the worker another --cache")
	}
	return nil
}

// tail keeps the end of what is written.
type tail struct{ b []byte }

func (t *tail) Write(p []byte) (int, error) {
	const most = 4096
	t.b = append(t.b, p...)
	t.b = t.b[max(0, len(t.b)-most):]
	return len(p), nil
}

func (t *tail) String() string { return string(t.b) }

// gitError is a git that has failed.
type gitError struct {
	command string
	said    string
	err     error
}

// Error returns the line that says why.
func (e *gitError) Error() string {
	why := e.err.Error()
	for line := range strings.Lines(e.said) {
		line = strings.TrimSpace(line)
		if i := strings.LastIndexByte(line, '\r'); i >= 0 {
			line = line[i+1:]
		}
		for _, begin := range []string{"fatal: ", "error: "} {
			if text, ok := strings.CutPrefix(line, begin); ok && text != "" {
				why = text
			}
		}
	}
	return "git " + e.command + ": " + safetext.RedactURLs(why)
}

// Unwrap returns how the process ended.
func (e *gitError) Unwrap() error { return e.err }

// says tells whether git has said one of the texts.
func (e *gitError) says(texts ...string) bool {
	return slices.ContainsFunc(texts, func(t string) bool { return strings.Contains(e.said, t) })
}
