package main

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/settings"
)

// workers are processes that take repositories in for the cluster: the C code of the grammars meets
// hostile input there, not in the node. One is started when a job waits, and ends when none does.
type workers struct {
	program string
	opts    settings.Options
	await   func(ctx context.Context, host string) (address string, err error)
	stop    context.CancelFunc
	all     sync.WaitGroup
}

const (
	workerIdle  = 30 * time.Second
	workerStops = 1500 * time.Millisecond // then it is killed: somebody else gets its job
	workerNice  = 10
	firstRest   = time.Second // after one that failed; doubled up to longestRest
	longestRest = time.Minute
)

// besideThis returns the path of another program of this project.
func besideThis(name string) string {
	self, err := os.Executable()
	if err != nil {
		return name
	}
	return filepath.Join(filepath.Dir(self), name)
}

// startWorkers looks after the workers that the options ask for. await returns when there is a job.
func startWorkers(program string, opts settings.Options,
	await func(context.Context, string) (string, error)) (*workers, error) {
	w := &workers{program: program, opts: opts, await: await, stop: func() {}}
	_, missing := os.Stat(program)
	count := opts.Workers
	switch {
	case count > 0 && missing != nil:
		return nil, graph.Errorf("codegraphd.workers", graph.KindInvalid,
			"cannot find cgctl to run ingest workers: %w",
			missing).WithRemedy("install cgctl in the same directory as codegraphd, or set --workers 0")
	case count < 0 && missing == nil:
		count = 1
	}
	host, err := os.Hostname()
	if err != nil {
		return nil, err
	}
	var ctx context.Context
	ctx, w.stop = context.WithCancel(context.Background())
	for i := range count {
		w.all.Go(func() { w.keep(ctx, i+1, host) })
	}
	return w, nil
}

// end stops the workers; each gives its job back.
func (w *workers) end() {
	w.stop()
	w.all.Wait()
}

// keep has a worker whenever a job waits.
func (w *workers) keep(ctx context.Context, number int, host string) {
	logger := w.opts.Logger.With("worker", number)
	for rest := firstRest; ; {
		address, err := w.await(ctx, host)
		if err != nil {
			return
		}
		began := time.Now()
		err = w.run(ctx, number, address, logger)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			logger.Warn("a worker ended", "err", err)
		}
		if err == nil || time.Since(began) > longestRest {
			rest = firstRest
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(rest):
		}
		rest = min(2*rest, longestRest)
	}
}

// run runs a worker until it has nothing to do or ctx ends.
func (w *workers) run(ctx context.Context, number int, address string, logger *slog.Logger) error {
	args := []string{"job", "work", "--address", address, "--until-eof",
		"--cache", filepath.Join(w.opts.DataDir, "workers", strconv.Itoa(number)),
		"--idle", workerIdle.String(), "--memory-mib", strconv.FormatInt(w.opts.WorkerMemory>>20, 10)}
	if w.opts.Secure() {
		args = append(args, "--tls-ca", w.opts.TLSCA)
	} else if w.opts.Insecure {
		args = append(args, "--insecure")
	}
	if len(w.opts.SourceRoots) > 0 {
		args = append(args, "--source-roots", strings.Join(w.opts.SourceRoots, ","))
	}
	token := ""
	if !w.opts.Secure() { // only this node accepts the token
		token, args = w.opts.WorkerToken, append(args, "--gateway")
	}
	cmd := exec.CommandContext(ctx, w.program, args...)
	cmd.Env = append(os.Environ(), "CGCTL_CONFIG="+os.DevNull, "CGCTL_TOKEN="+token,
		"CGCTL_TOKEN_FILE=", "CGCTL_TLS_CERT="+w.opts.TLSCert, "CGCTL_TLS_KEY="+w.opts.TLSKey)
	cmd.Stderr = &lineLogger{logger: logger}
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = workerStops
	alive, err := cmd.StdinPipe() // it ends with this process, however that ends
	if err != nil {
		return err
	}
	defer alive.Close()
	if err := startLow(cmd); err != nil {
		return err
	}
	logger.Info("a worker begins", "pid", cmd.Process.Pid)
	return cmd.Wait()
}

// startLow starts a program at a low priority. Linux gives one to a thread, which passes it on to
// what it starts and cannot get a better one again: so it ends with its goroutine, which keeps it.
func startLow(cmd *exec.Cmd) error {
	started := make(chan error)
	go func() {
		if runtime.GOOS == "linux" {
			runtime.LockOSThread()
			if now, err := syscall.Getpriority(syscall.PRIO_PROCESS, 0); err == nil { // 20 - nice
				_ = syscall.Setpriority(syscall.PRIO_PROCESS, 0, min(19, 20-now+workerNice))
			}
		}
		started <- cmd.Start()
	}()
	return <-started
}

// lineLogger logs what a worker writes, line by line. Of what is not its own words, the stacks of a
// crash, it logs the beginning.
type lineLogger struct {
	logger *slog.Logger
	rest   []byte
	other  int
}

// Write implements io.Writer.
func (l *lineLogger) Write(p []byte) (int, error) {
	const longest, mostOther = 4096, 10
	l.rest = append(l.rest, p...)
	for {
		line, rest, ok := bytes.Cut(l.rest, []byte("\n"))
		if !ok && len(l.rest) < longest {
			return len(p), nil
		}
		text, own := bytes.CutPrefix(line, []byte("# "))
		if !own {
			l.other++
		}
		if own || l.other <= mostOther {
			l.logger.Info(string(text))
		}
		l.rest = rest
	}
}
