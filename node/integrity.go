package node

import (
	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/node/integrity"
)

// openIntegrity makes what scrubs and compares the replicas of the node.
func (n *Node) openIntegrity() {
	n.integrity = integrity.New(integrity.Options{Self: n.id(), Set: n.groups,
		Conn: n.peers.conn, Logger: n.logger, ScrubEvery: n.opts.ScrubEvery,
		ScrubRate: n.opts.ScrubRate})
}

func (n *Node) serveIntegrity() {
	peerv1.RegisterIntegrityServiceServer(n.servers.peer, n.integrity)
}

var (
	figScrubs = counter("codegraph_scrubs_total",
		"Replica scrubs (checksum verification of all files).")
	figRead   = counter("codegraph_scrub_bytes_total", "Bytes read by scrubs.")
	figDamage = counter("codegraph_scrub_damage_total", "Scrubs that found damage.")
	figLastOK = gauge("codegraph_scrub_last_seconds",
		"Unix time of the last finished scrub; 0 if none.")
	figSame = counter("codegraph_replica_comparisons_total",
		"Replica comparisons run by this node as shard leader.")
	figDiffer = counter("codegraph_replicas_diverged_total", "Comparisons that found a difference.")
)

func (c *nodeCollector) collectIntegrity(send func(figure, float64, ...string)) {
	m := c.node.integrity.Metrics()
	send(figScrubs, float64(m.Scrubs))
	send(figRead, float64(m.Bytes))
	send(figDamage, float64(m.Damaged))
	last := 0.0
	if !m.LastScrub.IsZero() {
		last = float64(m.LastScrub.Unix())
	}
	send(figLastOK, last)
	send(figSame, float64(m.Verified))
	send(figDiffer, float64(m.Diverged))
}
