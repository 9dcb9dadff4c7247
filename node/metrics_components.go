package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/codegraphdb/codegraph/node/queries"
	"github.com/codegraphdb/codegraph/node/transport"
	"github.com/codegraphdb/codegraph/node/txns"
	"github.com/codegraphdb/codegraph/raftlog"
)

// metricSources are asked for the figures.
type metricSources struct {
	Log          func() raftlog.Metrics
	Connections  func() transport.Metrics
	Drift        func() time.Duration // of the clock against the timestamps that are granted
	Transactions func() txns.Counts
	Queries      func() queries.Counts
	Topology     func() (bytes, most int64)
}

// Describe implements prometheus.Collector.
func (s metricSources) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(s, ch) }

// Collect implements prometheus.Collector.
func (s metricSources) Collect(ch chan<- prometheus.Metric) {
	s.log(ch)
	s.connections(ch)
	s.transactions(ch)
	s.queries(ch)
	size, most := s.Topology()
	sendGauge(ch, "codegraph_topology_bytes",
		"Size of the topology cache; near zero while it is being built or does not fit.", float64(size))
	sendGauge(ch, "codegraph_topology_limit_bytes",
		"Size limit of the topology cache (topology-size).", float64(most))
	sendGauge(ch, "codegraph_clock_ahead_seconds",
		"Wall clock minus the timestamps this node allocates; 0 if it allocates none.",
		s.Drift().Seconds())
}

func metricDesc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, labels, nil)
}

func sendGauge(ch chan<- prometheus.Metric, name, help string, v float64) {
	ch <- prometheus.MustNewConstMetric(metricDesc(name, help), prometheus.GaugeValue, v)
}

func sendCounter(ch chan<- prometheus.Metric, name, help string, v float64) {
	ch <- prometheus.MustNewConstMetric(metricDesc(name, help), prometheus.CounterValue, v)
}

func (s metricSources) log(ch chan<- prometheus.Metric) {
	l := s.Log()
	sendCounter(ch, "codegraph_raftlog_appends_total", "Acknowledged appends, all groups.",
		float64(l.Appends))
	sendCounter(ch, "codegraph_raftlog_entries_total",
		"Entries appended, all groups.", float64(l.Entries))
	sendCounter(ch, "codegraph_raftlog_bytes_total", "Bytes appended, all groups.", float64(l.Bytes))
	sendCounter(ch, "codegraph_raftlog_rewritten_total",
		"Entries rewritten to free old segments.", float64(l.Rewritten))
	sendCounter(ch, "codegraph_raftlog_syncs_total", "Durable writes, all groups.", float64(l.Syncs))
	sendCounter(ch, "codegraph_raftlog_sync_seconds_total", "Time in durable writes.",
		l.SyncTime.Seconds())
	sendGauge(ch, "codegraph_raftlog_log_bytes", "Bytes between first and last entries.",
		float64(l.LogBytes))
	sendGauge(ch, "codegraph_raftlog_segments", "Log segment files.", float64(l.Segments))
	sendGauge(ch, "codegraph_raftlog_free_segments", "Segment files awaiting reuse.",
		float64(l.Free))
	sendGauge(ch, "codegraph_raftlog_torn_bytes",
		"Bytes of an unacknowledged write truncated at startup.", float64(l.TornBytes))
}

func (s metricSources) connections(ch chan<- prometheus.Metric) {
	frames := metricDesc("codegraph_peer_frames_sent_total", "Frames sent to peers.", "lane")
	bytes := metricDesc("codegraph_peer_bytes_sent_total", "Bytes sent to peers.", "lane")
	t := s.Connections()
	for lane, m := range map[string][2]uint64{
		"control": {t.Control.FramesSent, t.Control.BytesSent},
		"log":     {t.Log.FramesSent, t.Log.BytesSent},
		"bulk":    {t.Bulk.FramesSent, t.Bulk.BytesSent}} {
		ch <- prometheus.MustNewConstMetric(frames, prometheus.CounterValue, float64(m[0]), lane)
		ch <- prometheus.MustNewConstMetric(bytes, prometheus.CounterValue, float64(m[1]), lane)
	}
}

func (s metricSources) transactions(ch chan<- prometheus.Metric) {
	c := s.Transactions()
	sendCounter(ch, "codegraph_transactions_started_total", "Transactions that this node coordinates.",
		float64(c.Started))
	ended := metricDesc("codegraph_transactions_ended_total",
		"Finished transactions coordinated by this node, by outcome.", "outcome")
	var n uint64
	for outcome, k := range c.Ended {
		n += k
		ch <- prometheus.MustNewConstMetric(ended, prometheus.CounterValue, float64(k), outcome)
	}
	sendCounter(ch, "codegraph_transactions_aborted_for_others_total",
		"Transactions aborted by this node because their coordinator timed out.",
		float64(c.Aborted))
	sendCounter(ch, "codegraph_transactions_carried_out_for_others_total",
		"Transaction outcomes applied by a lock resolver instead of the coordinator.",
		float64(c.CarriedOut))
	ch <- prometheus.MustNewConstHistogram(metricDesc("codegraph_transaction_seconds",
		"Transaction latency."), n, c.Seconds, c.Took)
}

func (s metricSources) queries(ch chan<- prometheus.Metric) {
	c := s.Queries()
	gaps := metricDesc("codegraph_query_gaps_total", "Results that report a gap, by cause.", "cause")
	for cause, n := range c.Gaps {
		ch <- prometheus.MustNewConstMetric(gaps, prometheus.CounterValue, float64(n), cause)
	}
	sendCounter(ch, "codegraph_query_edges_visited_total", "Edges visited by queries.",
		float64(c.Visited))
	sendCounter(ch, "codegraph_query_plan_cache_hits_total", "Queries that used a cached plan.",
		float64(c.PlansFound))
	sendCounter(ch, "codegraph_query_plan_cache_misses_total", "Queries that had to be planned.",
		float64(c.PlansMade))
	sendCounter(ch, "codegraph_slow_queries_total",
		"Queries logged for exceeding slow-query.", float64(c.Slow))
	sendCounter(ch, "codegraph_queries_refused_total",
		"Requests rejected by admission control.", float64(c.Refused))
	sendGauge(ch, "codegraph_queries_running", "Requests in progress.", float64(c.Running))
	sendGauge(ch, "codegraph_queries_waiting",
		"Requests in the admission queue.", float64(c.Waiting))
	sendGauge(ch, "codegraph_query_memory_bytes", "Memory reserved by running queries.",
		float64(c.Memory))
}
