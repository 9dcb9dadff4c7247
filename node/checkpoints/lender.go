package checkpoints

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/raftlog"
	"github.com/codegraphdb/codegraph/shard/fetch"
)

// Limits bound what a node lends. Zero values mean the defaults.
type Limits struct {
	Most int           // checkpoints at a time; 8
	Idle time.Duration // how long one is kept that nobody reads; 2 min
	Life time.Duration // how long one is kept at most; 2 h
}

// Lender keeps the checkpoints that a node lends, at most one of each group.
type Lender struct {
	fs     raftlog.FS
	limits Limits
	made   atomic.Uint64 // checkpoints, for their names

	mu     sync.Mutex
	loans  map[uint64]*loan // guarded by mu
	closed bool             // guarded by mu
}

// NewLender makes a lender that has lent nothing.
func NewLender(fs raftlog.FS, limits Limits) *Lender {
	if limits.Most <= 0 {
		limits.Most = 8
	}
	if limits.Idle <= 0 {
		limits.Idle = 2 * time.Minute
	}
	if limits.Life <= 0 {
		limits.Life = 2 * time.Hour
	}
	return &Lender{fs: fs, limits: limits, loans: map[uint64]*loan{}}
}

// Checkpoint is one that is to be made and lent.
type Checkpoint struct {
	Group uint64
	From  string // the replica that lends it
	Dir   string // what the name of its directory begins with
	// Make makes it in a directory that is not there and returns the index that is applied in it.
	Make func(dir string) (uint64, error)
	// Inspect reads all of it and fails if something is damaged.
	Inspect func(ctx context.Context, dir string) error
	// End is called once, when it is given up or could not be made.
	End func()
}

// loan is a checkpoint that is lent, or being made.
type loan struct {
	Checkpoint
	until    time.Time
	manifest *fetch.Manifest // guarded by Lender.mu; nil until it is lent
	used     time.Time       // guarded by Lender.mu
	idle     *time.Timer
}

// quiet is how long nobody has read a checkpoint that makes room for another one.
const quiet = 5 * time.Second

// Lend makes a checkpoint and keeps it for those who fetch its files. It returns its manifest, and
// whether it is still there to be fetched.
func (l *Lender) Lend(ctx context.Context, c Checkpoint) (
	manifest []byte, lent func() bool, err error) {
	n := &loan{Checkpoint: c, until: time.Now().Add(l.limits.Life)}
	n.Dir = fmt.Sprint(c.Dir, l.made.Add(1))
	err = l.reserve(n)
	var m *fetch.Manifest
	if err == nil {
		m, err = l.produce(ctx, &n.Checkpoint)
	}
	if err == nil {
		err = l.lend(n, m)
	}
	if err != nil {
		l.forget(n)
		n.End()
		return nil, nil, errors.Join(err, l.fs.RemoveAll(n.Dir))
	}
	return m.Encode(), func() bool { on, _ := l.use(c.Group); return on == n }, nil
}

// reserve ends the group's old loan and takes its place.
func (l *Lender) reserve(n *loan) error {
	l.Drop(n.Group)
	if old := l.unread(); old != nil {
		l.end(old)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return gone(n.Group)
	}
	if len(l.loans) >= l.limits.Most {
		return graph.Errorf("checkpoints.Lend", graph.KindLimit,
			"%d snapshots are being sent already; this one waits", len(l.loans))
	}
	l.loans[n.Group] = n
	return nil
}

// unread returns a loan that may make room, if room is needed.
func (l *Lender) unread() (old *loan) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.loans) < l.limits.Most {
		return nil
	}
	for _, n := range l.loans {
		if n.manifest != nil && time.Since(n.used) > quiet && (old == nil || n.used.Before(old.used)) {
			old = n
		}
	}
	return old
}

// lend begins the loan, unless it was dropped while it was made.
func (l *Lender) lend(n *loan, m *fetch.Manifest) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.loans[n.Group] != n {
		return gone(n.Group)
	}
	n.manifest, n.used = m, time.Now()
	n.idle = time.AfterFunc(l.limits.Idle, func() { l.end(n) })
	return nil
}

// produce makes the files and then reads them twice: damage that the sums are of is seen by
// Inspect, later damage by whoever compares with the sums.
func (l *Lender) produce(ctx context.Context, c *Checkpoint) (*fetch.Manifest, error) {
	if err := l.fs.RemoveAll(c.Dir); err != nil {
		return nil, err
	}
	index, err := c.Make(c.Dir)
	if err != nil {
		return nil, err
	}
	m, err := fetch.Build(ctx, l.fs, c.Dir, c.Group)
	if err != nil {
		return nil, err
	}
	m.Index, m.From = index, c.From
	return m, c.Inspect(ctx, c.Dir)
}

// use returns the loan of a group, nil if there is none, and keeps it for a while longer.
func (l *Lender) use(group uint64) (*loan, *fetch.Manifest) {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.loans[group]
	if n == nil || n.manifest == nil || time.Now().After(n.until) {
		return nil, nil
	}
	n.used = time.Now()
	n.idle.Reset(l.limits.Idle)
	return n, n.manifest
}

// Lending tells whether the group lends a checkpoint, or makes one.
func (l *Lender) Lending(group uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, ok := l.loans[group]
	return ok
}

func gone(group uint64) error {
	return graph.Errorf("checkpoints.Read", graph.KindNotFound,
		"group %d no longer serves this file: the snapshot will be resent", group)
}

// Read returns the n bytes of a file from offset on. Zero bytes are asked for by somebody who got
// others than the manifest says: the file is read, and given up if it has changed.
func (l *Lender) Read(group uint64, sum []byte, offset int64, n int) ([]byte, error) {
	on, m := l.use(group)
	if on == nil || len(sum) != len(fetch.Sum{}) {
		return nil, gone(group)
	}
	f, ok := m.Find(fetch.Sum(sum))
	if !ok {
		return nil, gone(group)
	}
	if n == 0 {
		err := f.Check(l.fs, on.Dir)
		if graph.IsKind(err, graph.KindCorrupt) {
			l.end(on) // the next one is inspected
		}
		return nil, err
	}
	if n < 0 || n > fetch.RangeBytes || offset < 0 || offset+int64(n) > f.Size {
		return nil, graph.Errorf("checkpoints.Read", graph.KindInvalid,
			"file %s has %d bytes, not %d from %d on", f.Name, f.Size, n, offset)
	}
	file, err := l.fs.Open(l.fs.PathJoin(on.Dir, f.Name))
	if err != nil {
		return nil, err
	}
	b := make([]byte, n)
	got, err := file.ReadAt(b, offset)
	if errors.Is(err, io.EOF) && got == n {
		err = nil
	}
	return b, errors.Join(err, file.Close())
}

// Drop gives up what a group lends.
func (l *Lender) Drop(group uint64) {
	l.mu.Lock()
	n := l.loans[group]
	l.mu.Unlock()
	if n != nil {
		l.end(n)
	}
}

// end gives up a loan, unless that was done. One that is being made is given up by who makes it.
func (l *Lender) end(n *loan) {
	if !l.forget(n) {
		return
	}
	n.idle.Stop()
	n.End()
	_ = l.fs.RemoveAll(n.Dir) // what stays is removed when the replica is opened
}

// forget takes a loan out of the books and tells whether it was lent.
func (l *Lender) forget(n *loan) (lent bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.loans[n.Group] != n {
		return false
	}
	delete(l.loans, n.Group)
	return n.manifest != nil
}

// Close gives up all loans and makes no more.
func (l *Lender) Close() {
	l.mu.Lock()
	l.closed = true
	groups := make([]uint64, 0, len(l.loans))
	for g := range l.loans {
		groups = append(groups, g)
	}
	l.mu.Unlock()
	for _, g := range groups {
		l.Drop(g)
	}
}
