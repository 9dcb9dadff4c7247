package group

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
	"google.golang.org/grpc"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/eventually"
	"github.com/codegraphdb/codegraph/node/transport"
	"github.com/codegraphdb/codegraph/raftlog"
)

// trio is three nodes with memory for disks, which come and go and whose logs keep next to nothing.
type trio struct {
	t     *testing.T
	plan  *plan
	addrs sync.Map // node -> address; another one each time it is started
	disks map[string]vfs.FS
	up    map[string]*member
	wrote uint64          // batches
	rate  int             // bytes per second of snapshots, 0 for the usual
	fault func(int) error // told how many messages a node sent by the bulk lane
}

// member is a node that is up.
type member struct {
	*host
	name   string
	trans  *transport.Transport
	server *grpc.Server
	log    *raftlog.Engine
}

func newTrio(t *testing.T) *trio {
	t.Helper()
	g := &trio{t: t, plan: planOf("a", "b", "c"), disks: map[string]vfs.FS{},
		up: map[string]*member{}}
	for _, name := range []string{"a", "b", "c"} {
		g.disks[name] = vfs.NewCrashableMem()
	}
	return g
}

// start starts a node on its disk.
func (g *trio) start(names ...string) {
	g.t.Helper()
	for _, name := range names {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			g.t.Fatal(err)
		}
		g.addrs.Store(name, l.Addr().String())
		m := g.member(g.t, name, g.disks[name], &g.addrs)
		m.server = grpc.NewServer(transport.ServerOptions()...)
		m.trans.Register(m.server)
		go m.server.Serve(l)
		g.t.Cleanup(m.stop)
		g.up[name] = m
		m.Reconcile(g.plan)
	}
}

// member opens what a node has on a disk.
func (g *trio) member(t *testing.T, name string, disk vfs.FS, addrs *sync.Map) *member {
	t.Helper()
	m := &member{name: name}
	count := new(atomic.Int64)
	fault := g.fault
	if fault == nil {
		fault = func(int) error { return nil }
	}
	m.host = newHost(t, disk, dataDir, name, nil, func(d *Deps) {
		var err error
		m.log, err = raftlog.Open(d.Dir.Join("small-log"), raftlog.Options{FS: disk, Logger: d.Logger,
			OnFatal: d.Fatal, SegmentBytes: 1 << 20, RetainBytes: -1})
		if err != nil {
			t.Fatal(err)
		}
		d.Logs = SharedLogs(m.log)
		d.Shard.MemTableSize = 1 << 20
		m.trans, err = transport.New(transport.Options{NodeID: name, Logger: d.Logger,
			ClusterID: func() string { return "c" },
			Resolve: func(n string) (string, error) {
				if addr, ok := addrs.Load(n); ok {
					return addr.(string), nil
				}
				return "", errors.New("it was never there")
			},
			Limits: transport.Limits{BulkRate: g.rate},
			Intercept: func(_ string, lane transport.Lane) error {
				if lane != transport.Bulk {
					return nil
				}
				return fault(int(count.Add(1)))
			}})
		if err != nil {
			t.Fatal(err)
		}
		d.Trans = m.trans
	})
	return m
}

// stop ends a node; what it has not flushed is lost, as if it had been killed.
func (m *member) stop() {
	if m.Set == nil {
		return
	}
	if m.server != nil {
		m.trans.Close() // nothing leaves any more
		m.server.Stop()
	}
	m.end()
	m.log.Close()
	m.trans.Close()
}

func (g *trio) stop(name string) {
	g.up[name].stop()
	delete(g.up, name)
}

func (g *trio) hosts() []*host {
	var out []*host
	for _, m := range g.up {
		out = append(out, m.host)
	}
	return out
}

// otherLeads has the leader hand over to the other one of a and c. It returns which node it was on.
func (g *trio) otherLeads() string {
	g.t.Helper()
	lead, on := leader(g.t, g.hosts()...)
	to := raft.ServerID("a/1")
	if g.nameOf(on) == "a" {
		to = "c/3"
	}
	eventually.Nil(g.t, "another one leads", func() error {
		if lead.LeaderTerm() != 0 {
			f := lead.raft.LeadershipTransferToServer(to, raft.ServerAddress(to))
			if err := Wait(g.t.Context(), f); err != nil {
				return err
			}
		}
		if now, _ := leader(g.t, g.hosts()...); now == lead {
			return errors.New("not yet")
		}
		return nil
	})
	return g.nameOf(on)
}

func (g *trio) nameOf(h *host) string {
	for name, m := range g.up {
		if m.host == h {
			return name
		}
	}
	g.t.Fatal("it is not up")
	return ""
}

// prose is a batch of functions whose comments do not compress.
func prose(n uint64, functions int) *graph.Batch {
	r := rand.New(rand.NewPCG(n, 9))
	b := batchOf(n)
	for i := range functions {
		text := make([]byte, 3000)
		for j := range text {
			text[j] = byte(r.Uint32())
		}
		name := fmt.Sprintf("p%d_%d", n, i)
		key := graph.Symbol{Manager: graph.ManagerGo, Package: "example.com"}.
			Child(graph.NamespaceDesc, "example.com/p").Child(graph.MethodDesc, name).String()
		f := &graph.OwnerFacts{Path: name + ".go", Source: graph.SourceTreeSitter, Repo: 1,
			Status: graph.StatusOK, Lines: 10, Vertices: []graph.Vertex{{ID: graph.IDOf(key), Repo: 1,
				Kind: graph.Function, Key: key, Name: name, Path: name + ".go", Lang: "go",
				Source: graph.SourceTreeSitter, Doc: base64.StdEncoding.EncodeToString(text)}}}
		b.Rows = append(b.Rows, f.Rows()...)
	}
	return b
}

// leaveBehind stops a node and goes on until no log has what it lacks. Every fifth batch has so
// many functions with long comments.
func (g *trio) leaveBehind(name string, functions int) {
	g.t.Helper()
	g.write(3, 0)
	last := g.up[name].Get(theShard).LastIndex()
	g.stop(name)
	g.write(100, functions)
	g.truncate(last)
	// One call with entries may be on its way to the node since before.
	last = g.up[g.anyone()].Get(theShard).LastIndex()
	g.write(80, 0)
	g.truncate(last)
	for _, m := range g.up { // what is sent has all
		m.deps.lender.Drop(theShard)
	}
}

func (g *trio) anyone() string {
	for name := range g.up {
		return name
	}
	return ""
}

// write writes so many batches.
func (g *trio) write(batches, functions int) {
	g.t.Helper()
	ctx, cancel := context.WithTimeout(g.t.Context(), 2*eventually.Patience)
	defer cancel()
	for range batches {
		g.wrote++
		b := batchOf(g.wrote)
		if g.wrote%5 == 0 && functions > 0 {
			b = prose(g.wrote, functions)
		}
		if err := write(ctx, b, g.hosts()...); err != nil {
			g.t.Fatal(err)
		}
	}
}

// truncate takes snapshots until the logs begin behind an index, or keep what follows a snapshot
// that is being sent already.
func (g *trio) truncate(index uint64) {
	g.t.Helper()
	for name, m := range g.up {
		r := m.Get(theShard)
		eventually.Nil(g.t, "the log of "+name+" is truncated", func() error {
			if err := r.snapshot(); err != nil {
				return err
			}
			first, err := r.FirstIndex()
			if err == nil && first <= index+1 && !r.files.lending() {
				err = fmt.Errorf("it begins at %d, not behind %d", first, index)
			}
			return err
		})
	}
}

// equal waits until a node has the state of the leader.
func (g *trio) equal(name string) {
	g.t.Helper()
	eventually.Nil(g.t, name+" has caught up", func() error {
		lead, _ := leader(g.t, g.hosts()...)
		r := g.up[name].Get(theShard)
		if r == nil {
			return errors.New("it is not open")
		}
		want, _ := lead.State().Digest()
		got, _ := r.State().Digest()
		if got != want {
			return fmt.Errorf("it is at %d, the leader at %d", r.AppliedIndex(), lead.AppliedIndex())
		}
		return nil
	})
}

// Rule 5.6: the transfer of a snapshot is cut again and again, and goes on where it was.
func TestRule5_6CutTransfer(t *testing.T) {
	t.Parallel()
	g := newTrio(t)
	var cuts atomic.Int64
	g.fault = func(n int) error {
		if n%4 != 3 || cuts.Load() >= 6 {
			return nil
		}
		cuts.Add(1)
		return errors.New("cut")
	}
	g.start("a", "b", "c")
	g.leaveBehind("b", 100)
	g.otherLeads() // the old one waits longer and longer between two attempts
	g.start("b")
	g.equal("b")
	eventually.True(t, "the snapshot is counted",
		func() bool { return g.up["b"].Get(theShard).Installed() > 0 })
	var sent uint64
	for _, m := range g.up {
		sent += m.trans.Metrics().Bulk.BytesSent
	}
	fetched, whole := fetchedOf(t, g.up["b"])
	t.Logf("%d cuts, %d bytes sent, %d fetched at last, of %d", cuts.Load(), sent, fetched, whole)
	if cuts.Load() < 6 || fetched > whole || whole < 4<<20 {
		t.Errorf("%d cuts; %d bytes were fetched for a checkpoint of %d", cuts.Load(), fetched, whole)
	}
	// What was on its way when it was cut is sent again, and no more: a range for each cut.
	if most := uint64(whole) + uint64(cuts.Load())<<20 + 64<<10; sent > most {
		t.Errorf("%d bytes were sent for a checkpoint of %d and %d cuts", sent, whole, cuts.Load())
	}
}

// fetchedOf reads in a node's log how much it fetched for the last snapshot, and how large that is.
func fetchedOf(t *testing.T, m *member) (fetched, size int64) {
	t.Helper()
	for line := range strings.Lines(m.host.log.text()) {
		if _, rest, ok := strings.Cut(line, "the files of a snapshot are here"); ok {
			_, rest, _ = strings.Cut(rest, "fetched=")
			if _, err := fmt.Sscanf(rest, "%d size=%d", &fetched, &size); err != nil {
				t.Fatalf("%v: %s", err, line)
			}
		}
	}
	return fetched, size
}

// Whoever sends or receives a snapshot may be killed meanwhile, and the leader may change.
func TestSnapshotOutlivesNodes(t *testing.T) {
	t.Parallel()
	g := newTrio(t)
	g.rate = 4 << 20 // it takes a while
	g.start("a", "b", "c")
	g.leaveBehind("b", 100)
	under := func(name string) {
		t.Helper()
		eventually.Nil(t, "files come", func() error {
			if g.up[name].trans.Metrics().Bulk.BytesReceived < 1<<20 {
				return errors.New("none yet")
			}
			return nil
		})
	}
	g.start("b")
	under("b")
	g.stop("b")
	g.start("b")
	under("b")
	old := g.otherLeads()
	g.equal("b")
	g.stop(old)
	g.write(1, 0) // needs what was installed
	g.equal("b")
}

// D11: a leader whose disk rots finds it when it is to send a snapshot. Nothing of it travels; it
// is condemned, and another one sends.
func TestRottenSender(t *testing.T) {
	t.Parallel()
	g := newTrio(t)
	g.start("a", "b", "c")
	g.leaveBehind("b", 20)
	_, on := leader(t, g.hosts()...)
	rotTables(t, g.disks[g.nameOf(on)])
	g.start("b")
	eventually.Nil(t, "the damage is found", func() error {
		if len(on.Corrupt()) == 0 {
			return errors.New("not yet")
		}
		return nil
	})
	g.equal("b")
	eventually.True(t, "the snapshot is counted",
		func() bool { return g.up["b"].Get(theShard).Installed() > 0 })
	if b := g.up["b"]; len(b.Corrupt()) > 0 {
		t.Errorf("corrupt: %v; %d snapshots", b.Corrupt(), b.Get(theShard).Installed())
	}
}

// rotTables turns a bit over in the middle of all tables of the shard.
func rotTables(t *testing.T, disk vfs.FS) {
	t.Helper()
	dir := dataDir + fmt.Sprintf("/shards/%d/db", theShard)
	stores, err := disk.List(dir)
	if err != nil {
		t.Fatal(err)
	}
	rotten := 0
	for _, s := range stores {
		tables, _ := disk.List(dir + "/" + s)
		for _, name := range tables {
			if !strings.HasSuffix(name, ".sst") {
				continue
			}
			f, err := disk.OpenReadWrite(dir+"/"+s+"/"+name, vfs.WriteCategoryUnspecified)
			if err != nil {
				t.Fatal(err)
			}
			info, err := f.Stat()
			if err == nil && info.Size() == 0 { // it is being written
				f.Close()
				continue
			}
			b := make([]byte, 1)
			if err == nil {
				_, err = f.ReadAt(b, info.Size()/2)
			}
			b[0] ^= 1
			if err == nil {
				_, err = f.WriteAt(b, info.Size()/2)
			}
			if err = errors.Join(err, f.Close()); err != nil {
				t.Fatal(err)
			}
			rotten++
		}
	}
	if rotten == 0 {
		t.Fatal("no table is there")
	}
}

// Rules 5.1 and 5.6: whatever change to its disk is the last before a crash while a replica
// receives and installs a snapshot, it has the old state or the new one, undamaged, and catches up.
func TestCrashWhileASnapshotIsInstalled(t *testing.T) {
	t.Parallel()
	g := newTrio(t)
	g.start("a", "b", "c")
	g.leaveBehind("b", 0)
	c := newCutter(g.disks["b"].(*vfs.MemFS))
	g.disks["b"] = c.FS()
	c.arm(true)
	g.start("b")
	g.equal("b")
	c.arm(false)
	want, _ := g.up["b"].Get(theShard).State().Digest()
	g.stop("b")
	var olds, news atomic.Int64
	c.each(t, func(t *testing.T, at cut) {
		m := g.member(t, "b", at.disk.CrashClone(vfs.CrashCloneCfg{}), &sync.Map{})
		defer m.stop()
		m.Reconcile(g.plan)
		r := m.Get(theShard)
		if r == nil {
			_, failed := m.List()
			t.Fatal(failed[theShard])
		}
		if r.State().Base() == 0 {
			olds.Add(1)
			return
		}
		news.Add(1)
		if got, _ := r.State().Digest(); got != want {
			t.Error("neither the old state nor the new one")
		}
	})
	t.Logf("the old state after %d cuts, the new one after %d", olds.Load(), news.Load())
	if olds.Load() < 20 || news.Load() < 20 {
		t.Error("the test does not stop where it should")
	}
	for i := 1; i <= 3 && !t.Failed(); i++ {
		g.disks["b"] = c.left[len(c.left)*i/4].disk
		g.otherLeads() // the old one knows what the replica had acknowledged after the cut
		g.start("b")
		g.equal("b")
		g.stop("b")
	}
}
