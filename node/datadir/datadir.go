package datadir

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/google/uuid"
	"golang.org/x/sys/unix"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/raftlog"
)

// The data directory of a node:
//
//	LOCK        flock of the process that owns the directory; its text is the process id
//	NODE        identity, JSON: format, node uuid, cluster name, cluster id once it is known
//	pledge      the founding that this node has promised to (package cluster)
//	meta/       the meta group: raft.db (raft-boltdb) and snapshots
//	raftlog/    the logs of the data groups: shared, or a raft-boltdb file for each
//	shards/N/   the replica of shard N: db/ (package shard), snapshots/, and what is being sent or
//	            received of the state: sending-M/, incoming/
//	BALLAST     bytes to give back when the disk is full
const (
	MetaDir = "meta"    // stores of the meta group
	LogDir  = "raftlog" // logs of the data groups
	DirPerm = 0o750     // of directories made in it

	lockFile   = "LOCK"
	nodeFile   = "NODE"
	shardsDir  = "shards"
	dirFormat  = 4
	filePerm   = 0o640
	nodeFileOp = "datadir.Open"
	category   = "unspecified" // of writes, for the storage engine's statistics
)

// How the logs of the data groups are kept. A data directory keeps to one.
const (
	SharedLog = "shared" // one log for all groups (raftlog.Engine)
	BoltLog   = "boltdb" // a raft-boltdb file for each group (raftlog.Bolts)
)

// Identity is what a data directory says about itself.
type Identity struct {
	Format      int    `json:"format"`
	NodeID      string `json:"node_id"`
	ClusterName string `json:"cluster_name"`
	ClusterID   string `json:"cluster_id,omitempty"`
	// Stores is set once meta/ and raftlog/ were made: if they are gone later, this node has
	// forgotten what it voted and must not come back under its name.
	Stores bool `json:"stores,omitempty"`
	// RaftLog is how the logs of the data groups are kept; noted before the first is made. A
	// directory that has logs and no note is an older one, of SharedLog.
	RaftLog string `json:"raft_log,omitempty"`
	// ClusterVersion is set once the cluster is above its first version.
	ClusterVersion uint32 `json:"cluster_version,omitempty"`
}

// Dir is an open, locked data directory.
type Dir struct {
	Path string
	FS   raftlog.FS
	lock io.Closer
	ID   Identity

	version atomic.Uint32 // ID.ClusterVersion, once it is durable
}

// Open locks the directory and reads or makes the node's identity. Without a file system it is on
// the disk.
func Open(fs raftlog.FS, path, clusterName string) (*Dir, error) {
	d := &Dir{Path: path, FS: fs}
	lock := d.acquireIn
	if fs == nil {
		d.FS, lock = raftlog.Disk(), d.acquire
	}
	if err := d.makeDir(); err != nil {
		return nil, graph.Errorf(nodeFileOp, graph.KindInvalid, "data directory: %w", err)
	}
	if err := lock(); err != nil {
		return nil, err
	}
	if err := d.load(clusterName); err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

// makeDir makes the directory, durably: with it a power loss would take the node's identity.
func (d *Dir) makeDir() error {
	if _, err := d.FS.Stat(d.Path); err == nil {
		return nil
	}
	if err := d.FS.MkdirAll(d.Path, DirPerm); err != nil {
		return err
	}
	return syncDir(d.FS, filepath.Dir(filepath.Clean(d.Path)))
}

func (d *Dir) acquire() error {
	f, err := os.OpenFile(filepath.Join(d.Path, lockFile), os.O_RDWR|os.O_CREATE, filePerm)
	if err != nil {
		return graph.Errorf(nodeFileOp, graph.KindInvalid, "data directory: %w", err)
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		holder := make([]byte, 32)
		n, _ := f.Read(holder)
		f.Close()
		return graph.Errorf(nodeFileOp, graph.KindConflict,
			"data directory %s is in use by process %s", d.Path,
			strings.TrimSpace(string(holder[:n]))).
			WithRemedy("stop that process or use another --data-dir")
	}
	holder := strconv.Itoa(os.Getpid()) + "\n"
	_, err = f.WriteAt([]byte(holder), 0) // in place: a full disk has room for it
	if err == nil {
		err = f.Truncate(int64(len(holder)))
	}
	if err != nil {
		f.Close()
		return graph.Errorf(nodeFileOp, graph.KindInvalid, "data directory: %w", err)
	}
	d.lock = f
	return nil
}

// acquireIn locks a directory that is not on the disk.
func (d *Dir) acquireIn() (err error) {
	if d.lock, err = d.FS.Lock(d.Join(lockFile)); err != nil {
		return graph.Errorf(nodeFileOp, graph.KindConflict, "data directory: %w", err)
	}
	return nil
}

func (d *Dir) load(clusterName string) error {
	data, err := readFile(d.FS, d.Join(nodeFile))
	if errors.Is(err, os.ErrNotExist) {
		return d.create(clusterName)
	}
	if err != nil {
		return graph.Errorf(nodeFileOp, graph.KindInvalid, "data directory: %w", err)
	}
	if err := json.Unmarshal(data, &d.ID); err != nil {
		return graph.Errorf(nodeFileOp, graph.KindCorrupt, "%s: %w", d.Join(nodeFile), err)
	}
	d.version.Store(d.ID.ClusterVersion)
	if d.ID.Format != dirFormat && d.ID.Format != versionedFormat {
		remedy := "run the version that wrote it"
		if d.ID.Format < dirFormat { // from before the first release
			remedy += ", or ingest again into a new one"
		}
		return graph.Errorf(nodeFileOp, graph.KindUnsupported,
			"data directory %s has format %d, this program reads %d and %d", d.Path, d.ID.Format,
			dirFormat, versionedFormat).WithRemedy("%s", remedy)
	}
	if d.ID.ClusterName != clusterName {
		return graph.Errorf(nodeFileOp, graph.KindConflict,
			"data directory %s belongs to cluster %q, not %q", d.Path, d.ID.ClusterName, clusterName).
			WithRemedy("use --cluster-name %s or another --data-dir", d.ID.ClusterName)
	}
	for _, sub := range []string{MetaDir, LogDir} {
		if _, err := d.FS.Stat(d.Join(sub)); d.ID.Stores && err != nil {
			return graph.Errorf(nodeFileOp, graph.KindCorrupt, "%s is gone: %w", d.Join(sub), err).
				WithRemedy("remove the whole data directory; the node then joins as a new one")
		}
	}
	return nil
}

func (d *Dir) create(clusterName string) error {
	left, err := d.FS.List(d.Path)
	if err != nil {
		return graph.Errorf(nodeFileOp, graph.KindInvalid, "data directory: %w", err)
	}
	for _, e := range left {
		if e != lockFile && e != "lost+found" {
			return graph.Errorf(nodeFileOp, graph.KindConflict,
				"data directory %s is not empty and has no %s file", d.Path, nodeFile).
				WithRemedy("use an empty directory")
		}
	}
	d.ID = Identity{Format: dirFormat, NodeID: uuid.NewString(), ClusterName: clusterName}
	return d.Save()
}

// KeepLog notes how the logs of the data groups are kept, or refuses another way than the one in
// which they were made: they would be missing, and with them what the replicas voted.
func (d *Dir) KeepLog(kind string) error {
	have := d.ID.RaftLog
	if _, err := d.FS.Stat(d.Join(LogDir)); have == "" && err == nil {
		have = SharedLog
	}
	if have != "" && have != kind {
		return graph.Errorf(nodeFileOp, graph.KindConflict,
			"data directory %s keeps its Raft logs in %q, not %q", d.Path, have, kind).
			WithRemedy("use --raft-log %s or another --data-dir", have)
	}
	if d.ID.RaftLog == kind {
		return nil
	}
	d.ID.RaftLog = kind
	return d.Save()
}

// Save writes the identity atomically and durably.
func (d *Dir) Save() error {
	data, err := json.MarshalIndent(d.ID, "", "  ")
	if err == nil {
		err = writeFileSync(d.FS, d.Join(nodeFile), append(data, '\n'))
	}
	if err != nil {
		return graph.Errorf(nodeFileOp, graph.KindInternal, "writing identity: %w", err)
	}
	return nil
}

// writeFileSync replaces a file: temporary file, fsync, rename, fsync of the directory.
func writeFileSync(fs raftlog.FS, path string, data []byte) error {
	tmp := path + ".tmp"
	f, err := fs.Create(tmp, category)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err == nil {
		err = f.Sync()
	}
	if cerr := f.Close(); err == nil {
		err = cerr
	}
	if err == nil {
		err = fs.Rename(tmp, path)
	}
	if err != nil {
		return err
	}
	return syncDir(fs, filepath.Dir(path))
}

func syncDir(fs raftlog.FS, path string) error {
	f, err := fs.OpenDir(path)
	if err != nil {
		return err
	}
	defer f.Close()
	return f.Sync()
}

func readFile(fs raftlog.FS, path string) ([]byte, error) {
	f, err := fs.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}

// Join returns a path in the directory.
func (d *Dir) Join(parts ...string) string {
	return filepath.Join(append([]string{d.Path}, parts...)...)
}

// Shard returns a path in the directory of a shard's replica.
func (d *Dir) Shard(id uint64, parts ...string) string {
	return d.Join(append([]string{shardsDir, strconv.FormatUint(id, 10)}, parts...)...)
}

// Free returns the free and total bytes of the directory's file system.
func (d *Dir) Free() (free, total uint64, err error) {
	st, err := d.FS.GetDiskUsage(d.Path)
	return st.AvailBytes, st.TotalBytes, err
}

// Close lets go of the directory.
func (d *Dir) Close() {
	if d.lock != nil {
		d.lock.Close()
	}
}
