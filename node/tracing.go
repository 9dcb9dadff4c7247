package node

import "github.com/codegraphdb/codegraph/node/tracing"

// openTracing must run before the first call to a peer.
func (n *Node) openTracing() (err error) {
	n.tracer, err = tracing.New(tracing.Options{Endpoint: n.opts.TraceEndpoint,
		SampleRatio: n.opts.TraceSampleRatio, Cluster: n.opts.ClusterName, Node: n.id(),
		Version: n.opts.Version, Logger: n.logger})
	n.peers.extra = n.tracer.DialOptions()
	return err
}
