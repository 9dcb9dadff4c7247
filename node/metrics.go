package node

import (
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

// metrics are what the ops port exports. Counters of other packages are read when asked for
// (collect); what only the node sees is counted here.
type metrics struct {
	registry  *prometheus.Registry
	requests  *prometheus.HistogramVec // by method and outcome
	writes    prometheus.Histogram
	written   prometheus.Counter
	forwarded prometheus.Counter
	audited   prometheus.Counter
	drifted   prometheus.Counter

	vectorSearch prometheus.Histogram
	service      *serviceMetrics
}

func newMetrics(n *Node) *metrics {
	buckets := prometheus.ExponentialBuckets(0.0005, 2.5, 13) // 0.5 ms to 30 s
	m := &metrics{
		registry: prometheus.NewRegistry(),
		requests: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "codegraph_request_seconds", Buckets: buckets,
			Help: "Latency of client requests, by method and outcome."},
			[]string{"method", "outcome"}),
		writes: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "codegraph_ingest_batch_seconds", Buckets: buckets,
			Help: "Latency of ingest batches, from arrival to quorum acknowledgement."}),
		vectorSearch: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "vector_search_duration_seconds", Buckets: buckets,
			Help: "Time to rank candidates on all shards, for searches that use vectors."}),
		written: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "codegraph_ingest_batch_bytes_total", Help: "Bytes of acknowledged batches."}),
		forwarded: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "codegraph_forwarded_writes_total",
			Help: "Ingest batches forwarded to another node."}),
		audited: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "codegraph_audited_files_total",
			Help: "Files checked by audits."}),
		drifted: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "codegraph_drifted_files_total",
			Help: "Audited files that differed from the stored graph."}),
	}
	m.registry.MustRegister(m.requests, m.writes, m.written, m.forwarded, m.vectorSearch,
		m.audited, m.drifted, collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), &nodeCollector{n},
		securityCollector{n},
		metricSources{Log: n.storage.logs.Metrics, Connections: n.trans.Metrics,
			Drift: n.meta.oracle.Drift, Transactions: n.txns.Counts,
			Queries: n.queries.Counts, Topology: n.shape.Size})
	m.service = newServiceMetrics(n, m.registry)
	return m
}

func (m *metrics) observeRequest(method string, took time.Duration, err error) {
	outcome := "ok"
	if err != nil {
		outcome = strings.ReplaceAll(errorKind(err), " ", "_")
	}
	m.service.observe(method, outcome, took.Seconds())
	if i := strings.LastIndexByte(method, '/'); i >= 0 {
		method = method[i+1:]
	}
	m.requests.WithLabelValues(method, outcome).Observe(took.Seconds())
}

func (m *metrics) observeWrite(took time.Duration, bytes int64, err error) {
	if err != nil {
		return
	}
	m.writes.Observe(took.Seconds())
	m.written.Add(float64(bytes))
}

// nodeCollector reads the figures of a node's parts when Prometheus asks.
type nodeCollector struct{ node *Node }

// figure is one metric that is read on demand.
type figure struct {
	desc *prometheus.Desc
	kind prometheus.ValueType
}

func gauge(name, help string, labels ...string) figure {
	return figure{prometheus.NewDesc(name, help, labels, nil), prometheus.GaugeValue}
}

func counter(name, help string, labels ...string) figure {
	return figure{prometheus.NewDesc(name, help, labels, nil), prometheus.CounterValue}
}

var (
	figReady    = gauge("codegraph_node_ready", "1 if /readyz answers ok.")
	figDiskFree = gauge("codegraph_disk_free_bytes", "Free bytes on the data directory's disk.")
	figDiskFull = gauge("codegraph_disk_full", "1 while writes are refused for lack of space.")
	figNodes    = gauge("codegraph_cluster_nodes", "Registered nodes, by whether gossip sees them.",
		"alive")
	figMetaLead = gauge("codegraph_meta_leader", "1 on the node that leads the meta group.")
	figRepos    = gauge("codegraph_repositories", "Repositories.")
	figImports  = gauge("codegraph_imports_open", "Imports in progress.")
	figLeader   = gauge("codegraph_raft_leader", "1 if this replica leads its group.", "shard")
	figTerm     = gauge("codegraph_raft_term", "Current term of the group.", "shard")
	figApplied  = gauge("codegraph_raft_applied_index", "Last applied index.", "shard")
	figLast     = gauge("codegraph_raft_last_index", "Last index in the log.", "shard")
	figFirst    = gauge("codegraph_raft_first_index",
		"First index in the log; earlier entries are in a snapshot.", "shard")
	figInstall = counter("codegraph_raft_snapshots_installed_total",
		"Snapshots installed from a leader since the start.", "shard")
	figRows      = gauge("codegraph_shard_rows", "Rows, all versions.", "shard")
	figDisk      = gauge("codegraph_shard_disk_bytes", "Bytes of the shard's files.", "shard")
	figReadAmp   = gauge("codegraph_shard_read_amplification", "Read amplification.", "shard")
	figHandOvers = counter("codegraph_leader_transfers_total",
		"Leadership transfers away from this replica.", "shard")
	figCorrupt = gauge("codegraph_corrupt_replicas", "Corrupt replicas of this node, to be replaced.")
	figRepairs = counter("codegraph_repairs_started_total",
		"Replacements of corrupt replicas started by this node as meta leader.")
	figRestarts = counter("codegraph_group_restarts_total",
		"In-process restarts of a stuck Raft group.", "shard")
	figVersion    = gauge("codegraph_cluster_version", "Cluster version, as this node knows it.")
	figIndexBytes = gauge("codegraph_search_index_bytes", "Memory held by the search index.")
	figIndexLoads = counter("codegraph_search_index_loads_total",
		"Times that a shard's search index was built or brought up to date.")
	figIndexEvictions = counter("codegraph_search_index_evictions_total",
		"Shard indexes dropped to stay within search-cache-size.")
	figLastBackup = gauge("codegraph_backup_last_success_timestamp_seconds",
		"When the last complete backup started; absent if there has been none.")
	figUnavailable = gauge("codegraph_shard_unavailable",
		"1 if gossip sees no quorum of the shard, or its replica on this node knows no leader.", "shard")
	figUnderReplicated = gauge("codegraph_shard_under_replicated",
		"1 if gossip sees fewer of the shard's voters than the replication factor.", "shard")
)

// Describe implements prometheus.Collector.
func (c *nodeCollector) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(c, ch) }

// Collect implements prometheus.Collector.
func (c *nodeCollector) Collect(ch chan<- prometheus.Metric) {
	send := func(f figure, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(f.desc, f.kind, v, labels...)
	}
	n := c.node
	send(figReady, truth(len(n.unready()) == 0))
	send(figDiskFree, float64(n.disk.Free()))
	send(figDiskFull, truth(n.disk.Full()))
	snap := n.meta.state.Snapshot()
	alive := map[bool]int{}
	for _, node := range snap.Nodes() {
		alive[n.alive(node.ID)]++
	}
	send(figNodes, float64(alive[true]), "true")
	send(figNodes, float64(alive[false]), "false")
	send(figMetaLead, truth(n.meta.leading.Term() != 0))
	send(figRepos, float64(len(snap.Repositories())))
	send(figImports, float64(len(snap.Imports())))
	send(figCorrupt, float64(len(n.groups.Corrupt())))
	started, _ := n.meta.operators.Repairs()
	send(figRepairs, float64(started))
	send(figVersion, float64(n.clusterVersion()))
	index := n.index.Metrics()
	send(figIndexBytes, float64(index.Bytes))
	send(figIndexLoads, float64(index.Loads))
	send(figIndexEvictions, float64(index.Evictions))
	if at := c.node.meta.state.Snapshot().Backups().LastGoodMillis; at != 0 {
		send(figLastBackup, float64(at)/1000)
	}
	c.collectDeployment(send)
	c.collectAvailability(send)
	c.collectReplicas(send)
	c.collectIntegrity(send)
}

func (c *nodeCollector) collectAvailability(send func(figure, float64, ...string)) {
	snap := c.node.meta.state.Snapshot()
	for _, d := range snap.Map().Shards {
		alive, id, local := 0, strconv.FormatUint(d.ID, 10), c.node.ownReplica(d.ID)
		for _, r := range d.Replicas {
			if c.node.alive(r.Node) {
				alive++
			}
		}
		leaderless := local != nil && local.Leader() == ""
		send(figUnavailable, truth(2*alive <= len(d.Replicas) || leaderless), id)
		send(figUnderReplicated, truth(alive < snap.ReplicationFactor()), id)
	}
}

func (c *nodeCollector) collectReplicas(send func(figure, float64, ...string)) {
	open, _ := c.node.groups.List()
	for _, r := range open {
		id := r.Label()
		stats, m := r.State().Stats(), r.State().Metrics()
		send(figLeader, truth(r.LeaderTerm() != 0), id)
		send(figTerm, float64(r.Term()), id)
		send(figApplied, float64(stats.Applied), id)
		send(figLast, float64(r.LastIndex()), id)
		if first, err := r.FirstIndex(); err == nil {
			send(figFirst, float64(first), id)
		}
		send(figInstall, float64(r.Installed()), id)
		send(figHandOvers, float64(r.Transfers()), id)
		send(figRestarts, float64(c.node.groups.Restarts(r.Desc().ID)), id)
		send(figRows, float64(stats.TotalRows), id)
		send(figDisk, float64(m.DiskBytes), id)
		send(figReadAmp, float64(m.ReadAmp), id)
	}
}

func truth(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
