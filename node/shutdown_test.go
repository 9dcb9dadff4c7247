package node

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/connectivity"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/host"
)

// hookedGossip calls a function before it leaves, which is the slow step of a shutdown.
type hookedGossip struct {
	*cluster.Gossip
	beforeLeave func()
}

func (g *hookedGossip) Leave(timeout time.Duration) error {
	g.beforeLeave()
	return g.Gossip.Leave(timeout)
}

func TestStopMovesClientsAway(t *testing.T) {
	t.Parallel()
	gossip := &hookedGossip{}
	n := single(t, twoShards, func(o *Options) {
		o.Host.Gossip = func(opts cluster.GossipOptions) (_ host.Gossip, err error) {
			gossip.Gossip, err = cluster.OpenGossip(opts)
			return gossip, err
		}
	})
	request := &queryv1.ExecuteRequest{Query: "RETURN 1"}
	read := func() error {
		stream, err := queryv1.NewQueryServiceClient(n.conn).Execute(call(t), request)
		if err == nil {
			_, err = stream.Recv()
		}
		return told(err)
	}
	reused, err := queryv1.NewConversationServiceClient(n.conn).Converse(call(t))
	if err != nil {
		t.Fatal(err)
	}
	converse := func() error {
		// Recv reports why a stream has ended.
		_ = reused.Send(&queryv1.ConverseRequest{
			Request: &queryv1.ConverseRequest_Execute{Execute: request}})
		for {
			resp, err := reused.Recv()
			if err != nil || resp.GetExecute().GetTrailer() != nil {
				return told(err)
			}
		}
	}

	n.draining.Store(true) // as while Stop hands over leadership
	for _, err := range []error{read(), converse()} {
		if err != nil {
			t.Errorf("before GOAWAY: %v", err)
		}
	}
	gossip.beforeLeave = func() {
		if err := read(); err != nil && strings.Contains(err.Error(), "shutting down") {
			t.Errorf("a call was refused: %v", err)
		}
		if err := converse(); !graph.IsKind(err, graph.KindUnavailable) {
			t.Errorf("a reusable stream was not ended: %v", err)
		}
		if !n.conn.WaitForStateChange(call(t), connectivity.Ready) {
			t.Error("the client got no GOAWAY")
		}
	}
	n.stop()
}
