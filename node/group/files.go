package group

import (
	"context"
	"errors"
	"io/fs"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/node/checkpoints"
	"github.com/codegraphdb/codegraph/node/transport"
	"github.com/codegraphdb/codegraph/raftlog"
)

// What lies in a replica's directory.
const (
	stateDir     = "db"
	snapshotsDir = "snapshots" // metadata of snapshots
	incomingDir  = "incoming"  // files of a snapshot that is being received
	lentPrefix   = "sending-"  // checkpoints that are being sent
)

// files are the files of the snapshots that a replica sends and receives.
type files struct {
	rep    *Replica
	dir    string // of the replica
	lender *checkpoints.Lender
	intake *checkpoints.Intake
	making atomic.Bool // a checkpoint, for which a follower waits
	ctx    context.Context
	cancel context.CancelFunc // called when the replica begins to end
}

var (
	_ raftlog.SnapshotSource = (*files)(nil)
	_ transport.Files        = (*files)(nil)
)

// openSnapshots opens the snapshots with their files. Received ones whose files are not whole are
// forgotten: they were never acknowledged, and the leader sends another one.
func (r *Replica) openSnapshots(d Deps) (err error) {
	f := &files{rep: r, dir: d.Dir.Shard(r.id), lender: d.lender}
	f.ctx, f.cancel = context.WithCancel(context.Background())
	if err := removeLent(d.Dir.FS, f.dir); err != nil {
		return err
	}
	f.intake = checkpoints.NewIntake(d.Dir.FS, d.Dir.Shard(r.id, incomingDir), f.fetch, r.logger)
	r.files = f
	r.trans.ServeFiles(f)
	r.snaps, err = raftlog.OpenSnapshots(d.Dir.Shard(r.id, snapshotsDir), f,
		raftlog.SnapshotOptions{FS: d.Dir.FS, Logger: r.logger, OnReceive: f.receive})
	if err != nil {
		return err
	}
	r.snaps.Forget(func(index uint64, manifest []byte) bool {
		return r.state.Base() >= index || f.intake.Whole(manifest)
	})
	return nil
}

// removeLent removes the checkpoints that a process left which died.
func removeLent(disk raftlog.FS, dir string) error {
	names, err := disk.List(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, name := range names {
		if strings.HasPrefix(name, lentPrefix) {
			if err := disk.RemoveAll(disk.PathJoin(dir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// Offer implements raftlog.SnapshotSource: a checkpoint of the state as it is now. It is sent again
// as long as it is lent and the log has what follows. The term of the entry before that is known
// from the newest snapshot, or else from the log.
func (f *files) Offer(index uint64) ([]byte, func(uint64) bool, error) {
	f.making.Store(true)
	defer f.making.Store(false)
	r := f.rep
	manifest, lent, err := f.lender.Lend(f.ctx, checkpoints.Checkpoint{Group: r.id,
		From: string(r.local), Dir: f.dir + "/" + lentPrefix, Make: r.state.Checkpoint,
		Inspect: r.state.Inspect, End: r.log.Pin(index - 1)})
	if err != nil {
		return nil, nil, err
	}
	r.logger.Info("sending a snapshot", "index", index)
	return manifest, func(newest uint64) bool {
		first, err := r.log.FirstIndex()
		return err == nil && (first <= index || newest == index && first == index+1) && lent()
	}, nil
}

// lending tells whether a snapshot is being sent.
func (f *files) lending() bool { return f.lender.Lending(f.rep.id) }

// receive accepts a snapshot if its files are here, or the state is that far already.
func (f *files) receive(index uint64, manifest []byte) error {
	if f.rep.state.Base() >= index {
		return nil
	}
	return f.intake.Receive(manifest)
}

// fetch is the checkpoints.Source of the intake.
func (f *files) fetch(ctx context.Context, from string, sum []byte, offset int64, n int) (
	[]byte, error) {
	return f.rep.trans.ReadFile(ctx, raft.ServerAddress(from),
		transport.Range{Sum: sum, Offset: offset, Length: n})
}

// ReadFile implements transport.Files.
func (f *files) ReadFile(r transport.Range) ([]byte, error) {
	return f.lender.Read(f.rep.id, r.Sum, r.Offset, r.Length)
}

// Settle implements transport.Files.
func (f *files) Settle(ctx context.Context) bool { return f.intake.Settle(ctx) }

func (f *files) close() {
	f.cancel()
	f.intake.Close()
	f.lender.Drop(f.rep.id)
}
