package checkpoints

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
	"github.com/codegraphdb/codegraph/raftlog"
	"github.com/codegraphdb/codegraph/shard/fetch"
)

// Source gives ranges of files by the sum of what they hold. No bytes are asked for when what came
// is not what the sum says: an error of kind corrupt admits that it is the source that is damaged.
type Source func(ctx context.Context, from string, sum []byte, offset int64, n int) ([]byte, error)

// Intake gets the checkpoints that one replica is sent.
type Intake struct {
	store  *fetch.Store
	source Source
	log    *slog.Logger
	ctx    context.Context // ends with Close
	cancel context.CancelFunc

	mu     sync.Mutex
	errand *errand     // guarded by mu; the last fetch, nil if its end was asked for
	unused *time.Timer // clears what nobody came back for
}

// errand is a fetch.
type errand struct {
	manifest string
	cancel   context.CancelFunc
	done     chan struct{}
	well     bool // all came; set before done is closed
}

func (e *errand) running() bool {
	if e == nil {
		return false
	}
	select {
	case <-e.done:
		return false
	default:
		return true
	}
}

// unusedMost is how long files are kept of a snapshot that is not sent again.
const unusedMost = 30 * time.Minute

// NewIntake makes the intake of a replica in a directory of its own. What is there is of use.
func NewIntake(fs raftlog.FS, dir string, source Source, log *slog.Logger) *Intake {
	k := &Intake{store: fetch.New(fs, dir), source: source, log: log}
	k.ctx, k.cancel = context.WithCancel(context.Background())
	k.unused = time.AfterFunc(unusedMost, func() { _ = k.Clear() })
	return k
}

// Receive returns nil if all files of a manifest are here, durably. Otherwise it begins to fetch
// them, from the replica that the manifest names, and returns an error: the snapshot is to be sent
// once more.
func (k *Intake) Receive(manifest []byte) error {
	const op = "checkpoints.Receive"
	m, err := fetch.Decode(manifest)
	if err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.unused.Reset(unusedMost)
	if e := k.errand; e.running() {
		if e.manifest != string(manifest) {
			e.cancel() // the next attempt begins with the new one
		}
		return graph.Errorf(op, graph.KindUnavailable, "files are still being fetched")
	}
	k.errand = nil
	missing, err := k.store.Missing(m)
	if err == nil && len(missing) == 0 {
		return k.store.Sync()
	}
	if err == nil {
		err = k.ctx.Err()
	}
	if err != nil {
		return err
	}
	e := &errand{manifest: string(manifest), done: make(chan struct{})}
	ctx, cancel := context.WithCancel(k.ctx)
	e.cancel = cancel
	k.errand = e
	go k.run(ctx, e, m)
	return graph.Errorf(op, graph.KindUnavailable, "%d of %d files are not here and are fetched first",
		len(missing), len(m.Files))
}

// A fetch that gets nowhere ends after so many tries; the leader sends the snapshot again.
const (
	emptyTries = 6
	firstPause = 50 * time.Millisecond
)

// run carries out an errand.
func (k *Intake) run(ctx context.Context, e *errand, m *fetch.Manifest) {
	defer close(e.done)
	defer e.cancel()
	began, all := time.Now(), int64(0)
	err := k.store.Keep(m)
	for empty := 0; err == nil; {
		var n int64
		n, err = k.store.Fetch(ctx, m, &lenderOf{k.source, m.From})
		all += n
		if err == nil {
			e.well = true
			k.log.Info("the files of a snapshot are here", "index", m.Index, "fetched", all,
				"size", m.Size(), "took", time.Since(began).Round(time.Millisecond))
			return
		}
		if empty++; n > 0 {
			empty = 1
		}
		if ctx.Err() != nil || final(err) || empty > emptyTries {
			break
		}
		err = pace.Sleep(ctx, firstPause<<empty)
	}
	k.log.Warn("fetch the files of a snapshot", "index", m.Index, "fetched", all, "size", m.Size(),
		"err", err)
}

// final tells whether trying again is of no use.
func final(err error) bool {
	switch graph.KindOf(err) {
	case graph.KindCorrupt, graph.KindNotFound, graph.KindInvalid, graph.KindDiskFull:
		return true
	}
	return false
}

// lenderOf is the replica that a manifest names.
type lenderOf struct {
	read Source
	from string
}

// ReadRange implements fetch.Source.
func (l *lenderOf) ReadRange(ctx context.Context, f fetch.File, offset int64, n int) (
	[]byte, error) {
	return l.read(ctx, l.from, f.Sum[:], offset, n)
}

// Doubt implements fetch.Source.
func (l *lenderOf) Doubt(ctx context.Context, f fetch.File) error {
	_, err := l.read(ctx, l.from, f.Sum[:], 0, 0)
	return err
}

// Settle returns when nothing is being fetched, or ctx ends. It tells, once, whether what Receive
// lacked has come: then the snapshot may be received again at once.
func (k *Intake) Settle(ctx context.Context) bool {
	k.mu.Lock()
	e := k.errand
	k.mu.Unlock()
	if e == nil {
		return false
	}
	select {
	case <-e.done:
	case <-ctx.Done():
		return false
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.errand == e {
		k.errand = nil
	}
	return e.well
}

// Put makes the directory of a manifest that Receive has accepted.
func (k *Intake) Put(manifest []byte, dir string) error {
	m, err := fetch.Decode(manifest)
	if err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.store.Assemble(m, dir)
}

// Whole tells whether all files of a manifest are here and what they were.
func (k *Intake) Whole(manifest []byte) bool {
	m, err := fetch.Decode(manifest)
	if err != nil {
		return false
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	missing, err := k.store.Missing(m)
	return err == nil && len(missing) == 0 && k.store.Verify(m) == nil
}

// Clear removes all files, unless some are being fetched.
func (k *Intake) Clear() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.errand.running() || k.ctx.Err() != nil {
		return nil
	}
	return k.store.Keep()
}

// Close ends what is under way. What is here stays.
func (k *Intake) Close() {
	k.unused.Stop()
	k.cancel()
	k.Settle(context.Background())
}
