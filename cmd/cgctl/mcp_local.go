package main

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/cmd/cgctl/importer"
	"github.com/codegraphdb/codegraph/gateway/tools"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/localcluster"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// The files through which the agents of one directory cooperate. The kernel releases the locks of a
// process however it ends.
const (
	agentsLock = "agents.lock" // shared by all; who gets it exclusively is the last
	leaderLock = "leader.lock" // its holder runs the node and watches the directory
	statusFile = "status"      // statusReady, or why the graph may be out of date
)

const (
	statusReady     = "ready"
	statusIngesting = "the directory is still being ingested"
	// ingestWait is how long a tool call waits for the graph to be current.
	ingestWait = 25 * time.Second
	localPoll  = 100 * time.Millisecond
)

// localGraph is one agent's handle on the node of a directory.
type localGraph struct {
	app       *app
	root, dir string

	mu      sync.Mutex
	clients map[string]*codegraph.Client // by address, which changes if the ports were taken
}

// serveLocalMCP answers the agent at once, and prepares the graph in the background.
func (a *app) serveLocalMCP(ctx context.Context, path string) error {
	l, err := a.newLocalGraph(path)
	if err != nil {
		return err
	}
	agents, err := l.openLock(agentsLock)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	var background sync.WaitGroup
	background.Go(func() {
		if awaitLock(ctx, agents, unix.LOCK_SH) {
			l.lead(ctx)
		}
	})
	err = tools.Serve(ctx, l.backend, version, a.in, a.out)
	cancel()
	background.Wait()
	return errors.Join(err, l.leave(agents))
}

func (a *app) newLocalGraph(path string) (*localGraph, error) {
	if runtime.GOOS != "linux" { // node processes are tracked through /proc
		return nil, invalid("`cgctl mcp --local` requires Linux")
	}
	root, err := filepath.Abs(path)
	if err == nil {
		root, err = filepath.EvalSymlinks(root)
	}
	if info, statErr := os.Stat(root); err != nil || statErr != nil || !info.IsDir() {
		return nil, invalid("%s is not a directory", path)
	}
	home := a.env("HOME")
	if path == "." && (root == "/" || root == filepath.Clean(home)) { // where desktop clients start
		return nil, invalid("the current directory is %s, which is not a project", root).
			WithRemedy("name the project: cgctl mcp --local PATH")
	}
	cache := a.env("XDG_CACHE_HOME")
	if cache == "" && home == "" {
		return nil, invalid("no cache directory").WithRemedy("set HOME or XDG_CACHE_HOME")
	}
	sum := sha256.Sum256([]byte(root))
	dir := filepath.Join(cmp.Or(cache, filepath.Join(home, ".cache")), "codegraph", "local",
		fmt.Sprintf("%.40s-%x", filepath.Base(root), sum[:6]))
	return &localGraph{app: a, root: root, dir: dir, clients: map[string]*codegraph.Client{}},
		os.MkdirAll(dir, 0o700)
}

func (l *localGraph) openLock(name string) (*os.File, error) {
	return os.OpenFile(filepath.Join(l.dir, name), os.O_CREATE|os.O_RDWR, 0o600)
}

// awaitLock returns false if the context ends first.
func awaitLock(ctx context.Context, f *os.File, how int) bool {
	for ; ctx.Err() == nil; _ = pace.Sleep(ctx, localPoll) {
		if unix.Flock(int(f.Fd()), how|unix.LOCK_NB) == nil {
			return true
		}
	}
	return false
}

// lead waits for its turn, then keeps the node running and the graph current.
func (l *localGraph) lead(ctx context.Context) {
	lock, err := l.openLock(leaderLock)
	if err != nil {
		l.app.note("%v", err)
		return
	}
	defer func() { _ = lock.Close() }()
	if !awaitLock(ctx, lock, unix.LOCK_EX) {
		return
	}
	defer l.setStatus(statusIngesting) // until the next leader has caught up
	l.setStatus(statusIngesting)
	for rest := time.Second; ; rest = min(2*rest, time.Minute) {
		err := l.watch(ctx)
		if ctx.Err() != nil {
			return
		}
		l.app.note("retrying in %v: %v", rest, err)
		l.setStatus("ingest failed and will be retried: " + err.Error())
		_ = pace.Sleep(ctx, rest)
	}
}

func (l *localGraph) setStatus(status string) {
	path := filepath.Join(l.dir, statusFile)
	err := os.WriteFile(path+".new", []byte(status), 0o600)
	if err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil {
		l.app.note("%v", err)
	}
}

// watch returns when the node exits or an ingest fails.
func (l *localGraph) watch(ctx context.Context) error {
	node, err := l.startNode(ctx)
	if err != nil {
		return err
	}
	client, err := l.client(ctx)
	if err != nil {
		return err
	}
	if _, err := client.FinalizeUpgrade(ctx); err != nil { // the data may be an older release's
		return err
	}
	l.app.note("console: http://%s/ui/; data: %s", node.HTTPAddress(0), l.dir)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		for ; ctx.Err() == nil; _ = pace.Sleep(ctx, time.Second) {
			if node.Exited(0) {
				cancel(fmt.Errorf("the node exited; see %s", node.LogFile(0)))
			}
		}
	}()
	w := l.app.watcher(client, l.root)
	w.Index, w.Replace = codegraph.IndexDefault, true
	w.OnReady = func() { l.setStatus(statusReady) }
	w.OnUpdate = func(*importer.Update) error { return nil } // stdout belongs to the protocol
	err = w.Run(ctx)
	return cmp.Or(context.Cause(ctx), err)
}

func (l *localGraph) startNode(ctx context.Context) (node *localcluster.Cluster, err error) {
	binary, err := localcluster.FindBinary()
	if err != nil {
		return nil, err
	}
	if localcluster.Exists(l.dir) {
		node, err = localcluster.Open(l.dir)
	} else { // TLS keeps agents from reading another directory's node that has taken the port
		node, err = localcluster.New(l.dir, localcluster.Options{Nodes: 1, Name: "local", TLS: true,
			HTTP: true, Args: []string{"--shards", "4", "--workers", "0", "--retention", "1h"}})
	}
	if err == nil {
		err = node.SetBinary(0, binary)
	}
	if err != nil {
		return nil, err
	}
	if err = node.Start(); graph.IsKind(err, graph.KindConflict) {
		if err = node.ChoosePorts(); err == nil {
			err = node.Start()
		}
	}
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	return node, node.WaitReady(ctx)
}

func (l *localGraph) client(ctx context.Context) (*codegraph.Client, error) {
	node, err := localcluster.Open(l.dir)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	address := node.Addresses()[0]
	if l.clients[address] == nil {
		c, err := codegraph.Dial(ctx, codegraph.Options{Addresses: []string{address}, Gateway: true,
			TLSCA: node.CA(), UserAgent: "cgctl/" + version})
		if err != nil {
			return nil, err
		}
		l.clients[address] = c
	}
	return l.clients[address], nil
}

// status says whether the graph is current. A killed leader leaves its last status behind.
func (l *localGraph) status() string {
	status, _ := os.ReadFile(filepath.Join(l.dir, statusFile)) // absent before the first leader
	lock, err := l.openLock(leaderLock)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = lock.Close() }()
	if len(status) == 0 || unix.Flock(int(lock.Fd()), unix.LOCK_SH|unix.LOCK_NB) == nil {
		return statusIngesting
	}
	return string(status)
}

// backend implements tools.Backend. After ingestWait, it serves an older revision with a warning.
func (l *localGraph) backend(ctx context.Context) (*codegraph.Client, string, error) {
	wait, cancel := context.WithTimeout(ctx, ingestWait)
	defer cancel()
	status := l.status()
	for ; status == statusIngesting && wait.Err() == nil; status = l.status() {
		_ = pace.Sleep(wait, localPoll)
	}
	client, err := l.client(ctx)
	if status == statusReady {
		return client, "", err
	}
	if err == nil {
		listed, _ := client.Repositories(ctx, "") // none if the node is down
		if all := listed.GetRepositories(); len(all) > 0 && all[0].GetRevision() != "" {
			return client, "this is an earlier revision, because " + status, nil
		}
	}
	return nil, "", graph.Errorf("", graph.KindUnavailable, "no graph yet: %s", status).
		WithRemedy("call the tool again in a moment")
}

// leave stops the node if no other agent uses it.
func (l *localGraph) leave(agents *os.File) error {
	defer func() { _ = agents.Close() }()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.clients {
		_ = c.Close() // only reads were under way
	}
	// Release first, so that one of two agents that leave together gets the lock.
	_ = unix.Flock(int(agents.Fd()), unix.LOCK_UN)
	if unix.Flock(int(agents.Fd()), unix.LOCK_EX|unix.LOCK_NB) != nil || !localcluster.Exists(l.dir) {
		return nil
	}
	node, err := localcluster.Open(l.dir)
	if err == nil {
		_, err = node.Stop()
	}
	return err
}
