package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/health"
	"google.golang.org/grpc/test/bufconn"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/backups"
	"github.com/codegraphdb/codegraph/node/builds"
	"github.com/codegraphdb/codegraph/node/closed"
	"github.com/codegraphdb/codegraph/node/datadir"
	"github.com/codegraphdb/codegraph/node/embedding"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/node/host"
	"github.com/codegraphdb/codegraph/node/integrity"
	"github.com/codegraphdb/codegraph/node/operators"
	"github.com/codegraphdb/codegraph/node/oracle"
	"github.com/codegraphdb/codegraph/node/queries"
	"github.com/codegraphdb/codegraph/node/reads"
	"github.com/codegraphdb/codegraph/node/settings"
	"github.com/codegraphdb/codegraph/node/shape"
	"github.com/codegraphdb/codegraph/node/space"
	"github.com/codegraphdb/codegraph/node/tracing"
	"github.com/codegraphdb/codegraph/node/transport"
	"github.com/codegraphdb/codegraph/node/txns"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/raftlog"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/shard/index"
	"github.com/codegraphdb/codegraph/vector"
)

// Options configure a node.
type Options = settings.Options

// Node is one process of a cluster.
type Node struct {
	opts    Options
	logger  *slog.Logger
	dir     *datadir.Dir
	process string // random; tells this process from others with the same node id
	tls     atomic.Pointer[settings.TLS]

	disk     *datadir.Guard
	space    space.Policy
	storage  storage
	trans    *transport.Transport
	meta     *meta
	groups   *group.Set
	peers    *peers
	security security
	routes   routes
	gossip   host.Gossip
	founding *founding
	metrics  *metrics
	servers  servers
	components

	outages  outages
	lagging  atomic.Pointer[string] // why the replicas are not ready yet; nil before the first check
	draining atomic.Bool
	closing  atomic.Bool // clients are being told to use other nodes
	current  atomic.Bool // knows what the cluster had committed when this node started
	fatalErr chan error  // at most one error that ends the process
	cancel   context.CancelFunc
	tasks    sync.WaitGroup
}

// components serve requests from the replicas.
type components struct {
	index     *index.Cache
	models    *embedding.Registry
	reads     *reads.Router
	search    *reads.Search
	txns      *txns.Local
	closed    *closed.Publisher
	views     *views.Chooser
	shape     *shape.Keeper
	integrity *integrity.Keeper
	queries   *queries.Server
	backups   *backups.Service
	builds    *builds.Manager
	tracer    *tracing.Tracer
}

// storage is what the replicas of a node share.
type storage struct {
	shared *shard.Shared
	logs   group.Logs
	set    atomic.Pointer[group.Set]
}

// servers are the listeners of a node and what serves them.
type servers struct {
	clientL, peerL, opsL net.Listener
	client, peer         host.Server
	ops                  *http.Server
	health               *health.Server
	inProcess            *bufconn.Listener
	inProcessOnce        sync.Once
}

// Start opens the data directory, binds the ports and begins to serve. It returns before the node
// is part of a cluster: Problems tells what it waits for.
func Start(opts Options) (*Node, error) {
	if err := cmp.Or(opts.Validate(), vector.CheckTier()); err != nil {
		return nil, err
	}
	n := &Node{opts: opts, logger: opts.Logger, fatalErr: make(chan error, 1), process: rand.Text()}
	var ctx context.Context
	ctx, n.cancel = context.WithCancel(context.Background())
	if err := n.open(); err != nil {
		n.cancel()
		n.release()
		return nil, err
	}
	n.serve()
	n.tasks.Go(func() { n.disk.Run(ctx.Done()) })
	n.tasks.Go(func() { n.run(ctx) })
	n.tasks.Go(func() { n.runHealth(ctx) })
	n.tasks.Go(func() { n.runSecurity(ctx) })
	n.tasks.Go(func() { n.builds.Run(ctx) })
	n.logger.Info("node started", "node", n.id(), "client", n.servers.clientL.Addr().String(),
		"peer", n.servers.peerL.Addr().String(), "ops", n.servers.opsL.Addr().String(),
		"tls", opts.Secure(), "simd", vector.Tier())
	if !opts.Secure() {
		n.logger.Warn("no certificates: ports are plain text", "insecure", opts.Insecure)
	}
	return n, nil
}

// open acquires everything; what it acquired before an error is given back by release.
func (n *Node) open() (err error) {
	if err = n.loadTLS(); err != nil {
		return err
	}
	if n.dir, err = datadir.Open(n.opts.Host.FS, n.opts.DataDir, n.opts.ClusterName); err != nil {
		return err
	}
	if v := n.dir.ClusterVersion(); v > uint32(n.supportedVersion()) {
		return tooOld(n.id(), uint32(n.supportedVersion()), v)
	}
	if err := n.refuseDiverged(); err != nil {
		return err
	}
	n.logger = n.logger.With("node", n.id())
	if err := n.listenAll(); err != nil {
		return err
	}
	n.disk = datadir.NewGuard(n.dir, settings.DiskFloor, n.logger)
	n.space = newSpacePolicy(n)
	if err := n.openStorage(); err != nil {
		return err
	}
	n.peers = newPeers(n.dialCredentials(), n.clusterID, n.resolve, n.opts.Host.Calls)
	if err := n.openTracing(); err != nil {
		return err
	}
	n.trans, err = transport.New(transport.Options{NodeID: n.id(), ClusterID: n.clusterID,
		Resolve: n.resolve, Credentials: n.dialCredentials(), Logger: n.logger, Dial: n.opts.Host.Dial,
		Calls: n.opts.Host.Calls, MaxClusterVersion: uint32(n.supportedVersion()),
		Admit: n.admitVersion})
	if err != nil {
		return err
	}
	if n.meta, err = n.openMeta(); err != nil {
		return err
	}
	if err := n.openSecurity(); err != nil {
		return err
	}
	n.meta.grants = oracle.NewBatcher(n.askOracle)
	n.meta.operators = operators.New(n.meta.state, forOperators{n}, n.logger)
	n.meta.operators.RetiredFor = min(time.Minute, n.opts.Retention)
	n.dir.ID.Stores = true
	if err := n.dir.Save(); err != nil {
		return err
	}
	state := shard.Options{Shared: n.storage.shared, Logger: n.logger}
	state.MemTableSize = n.opts.Host.Sizes.MemTable
	n.groups, err = group.NewSet(group.Deps{Self: n.id(), Dir: n.dir, Logs: n.storage.logs,
		Trans: n.trans, Shard: state, Logger: n.logger, Fatal: n.fatal, SnapshotAt: n.snapshotBytes(),
		Applying: n.opts.Host.Applying})
	if err != nil {
		return err
	}
	n.storage.set.Store(n.groups)
	n.txns = txns.Start(forTxns{n}, n.logger)
	n.openViews()
	n.reads = reads.NewRouter(n.id(), forReads{n})
	n.openShape()
	n.openSearch()
	n.openIntegrity()
	n.openQueries()
	if err := n.openBackups(); err != nil {
		return err
	}
	if n.founding, err = newFounding(n); err != nil {
		return err
	}
	n.metrics = newMetrics(n)
	n.gossip, err = n.openGossip()
	return err
}

func (n *Node) listenAll() (err error) {
	n.servers.inProcess = bufconn.Listen(256 << 10)
	if n.servers.clientL, err = n.listen("listen-client", n.opts.ListenClient); err != nil {
		return err
	}
	if n.servers.peerL, err = n.listen("listen-peer", n.opts.ListenPeer); err != nil {
		return err
	}
	n.servers.opsL, err = n.listen("listen-ops", n.opts.ListenOps)
	return err
}

func (n *Node) openStorage() (err error) {
	n.storage.shared = shard.NewShared(n.opts.CacheSize + group.InMemory)
	opts := raftlog.Options{Logger: n.logger,
		WriteDeadline: group.WriteDeadline, OnFatal: n.fatal, OnCorrupt: n.corrupt,
		RetainBytes: n.snapshotBytes() / 4, SegmentBytes: n.opts.Host.Sizes.Segment}
	if err := n.dir.KeepLog(cmp.Or(n.opts.RaftLog, datadir.SharedLog)); err != nil {
		return err
	}
	n.storage.logs, err = group.OpenLogs(n.dir, opts)
	return err
}

func (n *Node) snapshotBytes() int64 {
	return cmp.Or(n.opts.Host.Sizes.Snapshot, settings.SnapshotBytes(), raftlog.DefaultSnapshotBytes)
}

// fatal ends the process: something happened after which going on could lose data.
func (n *Node) fatal(err error) {
	n.logger.Error("fatal", "err", err, "dir", n.opts.DataDir)
	n.markDiverged(err)
	if f := n.opts.Host.Fatal; f != nil {
		f(err)
	}
	n.sever()
	select {
	case n.fatalErr <- err:
	default:
	}
}

// severWithin bounds sever.
const severWithin = 200 * time.Millisecond

// sever ends all connections and refuses new ones, so that others replace this node's leaders and
// clients ask elsewhere at once. The end of the process alone does not: a thread that hangs in a
// write to a stalled disk keeps its connections and listeners open.
func (n *Node) sever() {
	var all sync.WaitGroup
	for _, l := range []net.Listener{n.servers.peerL, n.servers.clientL} {
		if l != nil {
			all.Go(func() { l.Close() })
		}
	}
	for _, s := range []host.Server{n.servers.peer, n.servers.client} {
		if s != nil {
			all.Go(s.Stop)
		}
	}
	if n.trans != nil {
		all.Go(func() { n.trans.Close() })
	}
	done := make(chan struct{})
	go func() {
		all.Wait()
		close(done)
	}()
	select {
	case <-done:
	case <-time.After(severWithin):
	}
}

// corrupt takes a replica whose log is damaged out of service.
func (n *Node) corrupt(group uint64, err error) {
	if set := n.storage.set.Load(); set != nil { // else found again by who opens the replica
		set.Condemn(group, fmt.Errorf("log: %w", err))
	}
}

// Fatal returns an error after which the process must exit at once, without Stop.
func (n *Node) Fatal() <-chan error { return n.fatalErr }

// id returns the node's uuid.
func (n *Node) id() string { return n.dir.ID.NodeID }

// clusterID returns the id of the node's cluster, empty while it belongs to none.
func (n *Node) clusterID() string { return n.founding.clusterID() }

// resolve returns the address of a node's peer port: what gossip says now, else what the node
// registered with.
func (n *Node) resolve(node string) (string, error) {
	if n.gossip != nil {
		if m, ok := n.gossip.Member(node); ok && m.Alive() {
			return m.Meta.PeerAddr, nil
		}
	}
	if reg, ok := n.meta.state.Snapshot().Node(node); ok {
		return reg.PeerAddr, nil
	}
	if addr, ok := n.founding.peerAddr(node); ok {
		return addr, nil
	}
	return "", graph.Errorf("node.resolve", graph.KindUnavailable, "address of node %s is not known",
		node)
}

// alive tells whether gossip believes a node to be there. It is a hint, nothing depends on it.
func (n *Node) alive(node string) bool {
	if node == n.id() {
		return true
	}
	m, ok := n.gossip.Member(node)
	return ok && m.Alive()
}

// run brings the node into its cluster and then keeps its replicas as the map says.
func (n *Node) run(ctx context.Context) {
	err := n.refuseTwin(ctx)
	if err == nil {
		err = n.founding.run(ctx)
	}
	if err != nil {
		if ctx.Err() == nil {
			n.fatal(err)
		}
		return
	}
	n.tasks.Go(func() { n.catchUp(ctx) })
	n.tasks.Go(func() { n.closed.Run(ctx) })
	n.tasks.Go(func() { n.runImports(ctx) })
	n.tasks.Go(func() { n.runMembership(ctx) })
	n.tasks.Go(func() { n.awaitReplicas(ctx) })
	n.tasks.Go(func() { n.runPlacement(ctx) })
	n.tasks.Go(func() { n.backups.Run(ctx) })
	n.tasks.Go(func() { n.backups.SweepPins(ctx) })
	n.tasks.Go(func() { n.runBalance(ctx) })
	n.tasks.Go(func() { n.groups.Watch(ctx) })
	n.tasks.Go(func() { n.meta.Watch(ctx, group.Bounds{}) })
	n.tasks.Go(func() { n.meta.operators.Run(ctx) })
	n.tasks.Go(func() { n.runReports(ctx) })
	n.tasks.Go(func() { n.integrity.Run(ctx) })
	n.tasks.Go(func() { n.runRetention(ctx) })
	n.tasks.Go(func() { n.shape.Run(ctx) })
	for {
		snap := n.meta.state.Snapshot()
		n.founding.recordVersion(snap.Version())
		n.groups.Reconcile(snap)
		n.index.Retain(func(id uint64) bool { return n.groups.Get(id) != nil })
		select {
		case <-ctx.Done():
			return
		case <-snap.Changed():
		case <-n.groups.Changed():
		}
	}
}

// runBalance gives groups to their preferred leaders now and then.
func (n *Node) runBalance(ctx context.Context) {
	tick := time.NewTicker(5 * time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			if !n.draining.Load() {
				announceDisk(n)
				n.groups.Balance(ctx, n.mayLead)
				n.shedLeadership(ctx)
			}
		}
	}
}

// Stop ends the node in order: not ready, leaders handed over, clients sent away with GOAWAY, their
// requests finished, stores closed. Calls are served until the client has seen the GOAWAY, because
// a refused one may be retried on this node. It returns within about 9 s.
func (n *Node) Stop() error {
	n.logger.Info("shutting down")
	n.draining.Store(true)
	n.servers.health.Shutdown()
	handOver, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	n.groups.HandOver(handOver)
	n.meta.HandOver(handOver)
	cancel()
	n.closing.Store(true)
	var clients sync.WaitGroup
	clients.Go(func() { stopGracefully(n.servers.client, 4*time.Second) })
	// Leave meanwhile: until then, other nodes may hand leadership back.
	if g, ok := n.gossip.(interface{ Leave(time.Duration) error }); ok {
		if err := g.Leave(time.Second); err != nil {
			n.logger.Debug("leaving gossip", "err", err)
		}
	}
	clients.Wait()
	n.cancel()
	stopGracefully(n.servers.peer, time.Second)
	n.servers.ops.Close()
	n.tasks.Wait()
	err := n.release()
	n.logger.Info("stopped", "err", err)
	return err
}

// Kill ends the node as the end of its process would, but for what it has open: nothing is handed
// over, nobody is told.
func (n *Node) Kill() error {
	n.draining.Store(true)
	n.cancel()
	n.servers.client.Stop()
	n.servers.peer.Stop()
	n.servers.ops.Close()
	n.tasks.Wait()
	return n.release()
}

// release gives back what open acquired, in reverse order.
func (n *Node) release() error {
	var errs []error
	if n.gossip != nil {
		errs = append(errs, n.gossip.Close())
	}
	if n.txns != nil {
		n.txns.Stop()
	}
	if n.index != nil {
		n.index.Close()
	}
	if n.groups != nil {
		errs = append(errs, n.groups.Close())
	}
	if n.meta != nil {
		errs = append(errs, n.meta.close())
	}
	if n.trans != nil {
		errs = append(errs, n.trans.Close())
	}
	if n.peers != nil {
		n.peers.close()
	}
	if n.security.audit != nil {
		errs = append(errs, n.security.audit.Close())
	}
	errs = append(errs, n.storage.close())
	n.tracer.Close()
	for _, l := range []net.Listener{n.servers.clientL, n.servers.peerL, n.servers.opsL} {
		if l != nil {
			l.Close()
		}
	}
	if n.dir != nil {
		n.dir.Close()
	}
	return errors.Join(errs...)
}

func (s *storage) close() error {
	var err error
	if s.logs != nil {
		err = s.logs.Close()
	}
	if s.shared != nil {
		s.shared.Close()
	}
	return err
}

// stopGracefully lets requests under way finish, for so long at most.
func stopGracefully(s host.Server, most time.Duration) {
	done := make(chan struct{})
	go func() { s.GracefulStop(); close(done) }()
	select {
	case <-done:
	case <-time.After(most):
		s.Stop()
		<-done
	}
}
