package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/graph"
)

// SnapshotSource makes what is sent of a snapshot that was taken here.
type SnapshotSource interface {
	// Offer returns what tells a replica where it gets the state from; the state itself does not
	// travel by Raft. It may be newer than the index, never older: it holds its own applied index,
	// and Apply skips what it has. Until again is false the same is sent once more, also when the
	// newest snapshot is another one: somebody is still getting it.
	Offer(index uint64) (body []byte, again func(newest uint64) bool, err error)
}

// offer is a snapshot that is being sent.
type offer struct {
	rec   record
	body  []byte
	again func(newest uint64) bool
}

// Snapshots is the snapshot store of one group. A snapshot taken here is metadata only; a received
// one has a body, too, until the state machine has installed it (R9, R10).
type Snapshots struct {
	dir  string
	src  SnapshotSource
	opts SnapshotOptions

	mu       sync.Mutex
	recs     []*record // guarded by mu; newest first
	warnings []error   // guarded by mu
	bad      []string  // guarded by mu; metadata files that were ignored
	seq      uint64    // guarded by mu; of the last snapshot begun
	serving  bool      // guarded by mu
	closed   bool      // guarded by mu

	sending sync.Mutex // taken before mu
	offered *offer     // guarded by sending
}

var _ raft.SnapshotStore = (*Snapshots)(nil)

// OpenSnapshots opens the snapshot store of a group in dir, creating it if it is not there.
// Metadata that does not verify is ignored with a warning (Warnings), unless nothing else is
// left.
func OpenSnapshots(dir string, src SnapshotSource, opts SnapshotOptions) (*Snapshots, error) {
	const op = "raftlog.OpenSnapshots"
	s := &Snapshots{dir: dir, src: src, opts: opts.withDefaults()}
	if err := makeDir(s.opts.FS, dir); err != nil {
		return nil, graph.Errorf(op, graph.KindUnavailable, "snapshots in %s: %w", dir, err)
	}
	if err := s.load(); err != nil {
		return nil, graph.Errorf(op, graph.KindUnavailable, "snapshots in %s: %w", dir, err)
	}
	if len(s.recs) == 0 && len(s.bad) > 0 {
		return nil, &graph.Error{
			Op:     op,
			Kind:   graph.KindCorrupt,
			Msg:    fmt.Sprintf("no snapshot in %s is intact", dir),
			Err:    fmt.Errorf("%w: %w", ErrCorrupt, errors.Join(s.warnings...)),
			Remedy: "destroy the replica and add it again",
		}
	}
	for _, w := range s.warnings {
		s.opts.Logger.Warn("snapshot ignored", "dir", dir, "error", w)
	}
	return s, nil
}

// makeDir creates a directory durably.
func makeDir(fs vfs.FS, dir string) error {
	if err := fs.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return syncDir(fs, fs.PathDir(dir))
}

func syncDir(fs vfs.FS, dir string) error {
	d, err := fs.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// load reads the directory and removes what never became a snapshot.
func (s *Snapshots) load() error {
	names, err := s.opts.FS.List(s.dir)
	if err != nil {
		return err
	}
	slices.Sort(names)
	for _, name := range names {
		id, isMeta := strings.CutSuffix(name, metaSuffix)
		if !isMeta {
			continue
		}
		rec, err := s.loadRecord(id)
		if err != nil {
			s.warnings = append(s.warnings, err)
			s.bad = append(s.bad, name)
			s.seq = max(s.seq, seqOf(id))
			continue
		}
		s.recs = append(s.recs, rec)
		s.seq = max(s.seq, rec.Seq)
	}
	slices.SortFunc(s.recs, newestFirst)
	return s.sweep(names)
}

// seqOf returns the sequence number in an id, 0 if there is none.
func seqOf(id string) uint64 {
	var term, index, seq uint64
	if _, err := fmt.Sscanf(id, idFormat, &term, &index, &seq); err != nil {
		return 0
	}
	return seq
}

// snapshotError keeps the kind of a cause that has one.
func snapshotError(op, id, dir string, err error) error {
	kind := graph.KindOf(err)
	if kind == graph.KindOther {
		kind = graph.KindUnavailable
	}
	return graph.Errorf(op, kind, "snapshot %s in %s: %w", id, dir, err)
}

// sweep removes unfinished files.
func (s *Snapshots) sweep(names []string) error {
	for _, name := range names {
		if !strings.HasSuffix(name, tmpSuffix) {
			continue
		}
		if err := s.opts.FS.Remove(s.path(name)); err != nil {
			return err
		}
	}
	return nil
}

func (s *Snapshots) path(name string) string { return s.opts.FS.PathJoin(s.dir, name) }

// Warnings returns what was wrong with the metadata files that were ignored at open.
func (s *Snapshots) Warnings() []error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.warnings)
}

// Serve ends the start of Raft. Until it is called, Open of a snapshot that was taken here gives
// a restore marker, which tells the state machine to look at what it has; from then on it gives
// what is sent. A node calls it when raft.NewRaft has returned.
func (s *Snapshots) Serve() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serving = true
}

// Close revokes the store: later calls, also those of sinks that were made before, fail.
func (s *Snapshots) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	return nil
}

// usable says whether the store was revoked. REQUIRES: mu.
func (s *Snapshots) usable(op string) error {
	if s.closed {
		return refuse(op, graph.KindUnavailable, ErrRevoked, "snapshots in %s", s.dir)
	}
	return nil
}

// List returns the snapshots, newest first. The size is that of a body that was received, 0 for a
// snapshot that was taken here.
func (s *Snapshots) List() ([]*raft.SnapshotMeta, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.usable("raftlog.List"); err != nil {
		return nil, err
	}
	metas := make([]*raft.SnapshotMeta, len(s.recs))
	for i, rec := range s.recs {
		metas[i] = rec.meta(len(rec.Body))
	}
	return metas, nil
}

// Open opens a snapshot: a received one as its body behind a marker for ReadRestore; one that was
// taken here as a restore marker before Serve and as what is sent of it after that. The metadata
// that it returns are those of what it gives, which may be an older snapshot that is still being
// sent.
func (s *Snapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	const op = "raftlog.Open"
	rec, serving, err := s.find(op, id)
	if err != nil {
		return nil, nil, err
	}
	var body []byte
	switch {
	case rec.Origin == originReceived:
		body = append(receivedMarker(rec.Index), rec.Body...)
	case !serving:
		body = restoreMarker(rec.Index)
	default:
		if rec, body, err = s.send(rec); err != nil {
			return nil, nil, snapshotError(op, id, s.dir, err)
		}
	}
	return rec.meta(len(body)), io.NopCloser(bytes.NewReader(body)), nil
}

// send returns what is being sent already, as long as it is of use, or begins to send rec.
func (s *Snapshots) send(rec record) (record, []byte, error) {
	if s.src == nil {
		return rec, nil, errors.New("cannot send snapshot: no snapshot source configured")
	}
	s.sending.Lock()
	defer s.sending.Unlock()
	if o := s.offered; o != nil && o.again(rec.Index) {
		return o.rec, o.body, nil
	}
	body, again, err := s.src.Offer(rec.Index)
	if err != nil {
		s.offered = nil
		return rec, nil, err
	}
	s.offered = &offer{rec, body, again}
	return rec, body, nil
}

func (s *Snapshots) find(op, id string) (rec record, serving bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.usable(op); err != nil {
		return rec, false, err
	}
	for _, r := range s.recs {
		if r.ID == id {
			return *r, s.serving, nil
		}
	}
	return rec, false, refuse(op, graph.KindNotFound, ErrNoSnapshot, "snapshot %s in %s", id, s.dir)
}

// Installed says that the state holds, durably, everything through index. The bodies of received
// snapshots up to there are dropped; their metadata stays as if they had been taken here. The
// state machine calls it at the end of Restore, after its own flush.
func (s *Snapshots) Installed(index uint64) error {
	const op = "raftlog.Installed"
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.usable(op); err != nil {
		return err
	}
	for i, rec := range s.recs {
		if rec.Origin != originReceived || rec.Index > index {
			continue
		}
		local := *rec
		local.Origin, local.Body = originLocal, nil
		if err := s.writeRecord(&local); err != nil {
			return snapshotError(op, rec.ID, s.dir, err)
		}
		s.recs[i] = &local
	}
	s.reap()
	return nil
}

// Forget removes the received snapshots that cannot be installed any more: useful says which can.
// Nobody relies on them, since they were not acknowledged. It is called before Raft starts.
func (s *Snapshots) Forget(useful func(index uint64, body []byte) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.recs = slices.DeleteFunc(s.recs, func(r *record) bool {
		return r.Origin == originReceived && !useful(r.Index, r.Body) && s.remove(r.ID+metaSuffix)
	})
}

// reap removes what is no longer needed: snapshots beyond Keep that are in the state, and received
// ones that a newer one replaced. What fails is tried again later. REQUIRES: mu.
func (s *Snapshots) reap() {
	local, received := 0, 0
	s.recs = slices.DeleteFunc(s.recs, func(rec *record) bool {
		if rec.Origin == originLocal {
			local++
			return local > s.opts.Keep && s.remove(rec.ID+metaSuffix)
		}
		received++
		return (local > 0 || received > 1) && s.remove(rec.ID+metaSuffix)
	})
	s.bad = slices.DeleteFunc(s.bad, func(name string) bool { return local > 0 && s.remove(name) })
}

// remove removes a file and says whether it is gone.
func (s *Snapshots) remove(name string) bool {
	err := s.opts.FS.Remove(s.path(name))
	if err != nil && !isNotExist(err) {
		s.opts.Logger.Warn("snapshot file not removed", "dir", s.dir, "file", name, "error", err)
		return false
	}
	return true
}
