package group

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
	"github.com/codegraphdb/codegraph/raftlog"
)

// A replica whose stored bytes are not what was written is condemned: it gets a mark in its
// directory, stops serving and voting, and is not opened again. The rest of the node lives on. The
// repair is to replace the replica; when the map has given it up, it is destroyed with its mark.

// markName is the file in a replica's directory that says so: which replica, then why.
const markName = "CORRUPT"

// handOverMost bounds how long a condemned leader looks for another one.
const handOverMost = time.Second

const replaceRemedy = "replace the replica: cgctl shard replica replace"

// Corruption is a replica of this node that is condemned.
type Corruption struct {
	Shard   uint64
	Replica cluster.Replica
	Dir     string
	Err     error // of kind corrupt; names the file, where one is known
}

// Corrupt returns the condemned replicas, by shard.
func (g *Set) Corrupt() []Corruption {
	g.mu.Lock()
	defer g.mu.Unlock()
	out := make([]Corruption, 0, len(g.corrupt))
	for _, c := range g.corrupt {
		out = append(out, c)
	}
	coldsort.SortFunc(out, func(a, b Corruption) int { return cmp.Compare(a.Shard, b.Shard) })
	return out
}

// Condemn condemns the replica of a shard that is open here, or is being opened. It may be called
// by any goroutine, also by the storage engine's: it only begins the work. Of several reasons the
// first one counts.
func (g *Set) Condemn(shard uint64, why error) {
	go func() {
		if r := g.Get(shard); r != nil { // its log may be what is damaged
			g.condemn(shard, r.self, why)
		} else if rep, ok, err := stored(g.deps.Logs, shard); ok {
			g.condemn(shard, rep, why)
		} else if err != nil {
			g.deps.Logger.Error("whose damage this is stands in a damaged log", "shard", shard,
				"damage", why, "err", err)
		}
	}()
}

func (g *Set) condemn(id uint64, rep cluster.Replica, why error) {
	c := Corruption{Shard: id, Replica: rep, Dir: g.deps.Dir.Shard(id), Err: describe(id, rep,
		g.deps.Dir.Shard(id), why)}
	g.mu.Lock()
	r := g.open[id]
	_, known := g.corrupt[id]
	if known || g.closing || g.burying[id] || r != nil && r.self != rep {
		g.mu.Unlock()
		return
	}
	g.corrupt[id], g.failed[id] = c, c.Err
	delete(g.open, id)
	g.burying[id] = true // until it is closed
	g.burials.Add(1)
	g.mu.Unlock()
	defer g.burials.Done()

	g.deps.Logger.Error("replica is corrupt", "shard", id, "replica", rep.ServerID(), "err", c.Err)
	if err := writeMark(g.deps.Dir.FS, c.Dir, rep, why); err != nil {
		g.deps.Logger.Error("mark a corrupt replica", "shard", id, "err", err)
	}
	if r != nil {
		r.resign()
		if err := r.close(); err != nil {
			g.deps.Logger.Warn("close a corrupt replica", "shard", id, "err", err)
		}
	}
	g.mu.Lock()
	delete(g.burying, id)
	g.mu.Unlock()
	g.wake()
	if g.deps.Corrupted != nil {
		g.deps.Corrupted(id, c.Err)
	}
}

// wake lets Reconcile be called again.
func (g *Set) wake() {
	select {
	case g.changed <- struct{}{}:
	default:
	}
}

// describe makes an error of kind corrupt that names the replica and the remedy.
func describe(id uint64, rep cluster.Replica, dir string, why error) error {
	return graph.Errorf("group.replica", graph.KindCorrupt,
		"shard %d: replica %s in %s is corrupt: %w", id, rep.ServerID(), dir,
		why).WithRemedy(replaceRemedy)
}

// resign gives the leadership away, if there is somebody who takes it soon. The log is intact, or
// what is not in it is refused by the others.
func (r *Replica) resign() {
	if r.raft.State() != raft.Leader {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), handOverMost)
	defer cancel()
	if err := Wait(ctx, r.raft.LeadershipTransfer()); err != nil {
		r.logger.Debug("nobody takes the leadership", "err", err)
	}
}

// writeMark writes the mark of a condemned replica so that it outlives a crash. One that is there
// stays: its reason came first.
func writeMark(disk raftlog.FS, dir string, rep cluster.Replica, why error) error {
	name := disk.PathJoin(dir, markName)
	if _, err := disk.Stat(name); err == nil {
		return nil
	}
	f, err := disk.Create(name, "unspecified")
	if err != nil {
		return err
	}
	_, err = io.WriteString(f, rep.ServerID()+"\n"+why.Error()+"\n")
	err = errors.Join(err, f.Sync(), f.Close())
	d, derr := disk.OpenDir(dir)
	if derr != nil {
		return errors.Join(err, derr)
	}
	return errors.Join(err, d.Sync(), d.Close())
}

// marked returns why a replica was condemned before this process began, nil if it was not. The file
// being there is enough, whatever it holds.
func marked(disk raftlog.FS, dir string) error {
	f, err := disk.Open(disk.PathJoin(dir, markName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var text []byte
	if err == nil {
		text, _ = io.ReadAll(io.LimitReader(f, 4096))
		f.Close()
	}
	_, why, _ := strings.Cut(string(text), "\n")
	return graph.Errorf("group.open", graph.KindCorrupt, "found before the start: %s",
		strings.TrimSpace(why))
}
