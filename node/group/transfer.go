package group

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/transport"
)

const (
	opTransfer = "group.Transfer"
	// nearEnough is how many entries a voter may lack that gets the lead: Raft sends them before
	// it hands over, and takes no writes meanwhile.
	nearEnough = 256
	// transferWithin is how long a leader waits for a voter to catch up, and for it to take over.
	transferWithin = 5 * time.Second
	transferPause  = 20 * time.Millisecond
	// stayFor is how long a leader that an operator chose is left alone by Balance.
	stayFor = 10 * time.Minute
)

// TransferTo hands the leadership of the group, which this replica leads, to the voter of a node;
// an empty node is any other voter. It returns the node that is to lead. If that is this node, it
// does already, and keeps the lead for a while.
func (r *Replica) TransferTo(ctx context.Context, node string) (string, error) {
	to, err := Transfer(ctx, r.raft, &r.leading, r.trans, node)
	switch {
	case err != nil:
		r.logger.Warn("leadership stays", "to", node, "err", err)
	case to == r.self.Node:
		r.stay.Store(time.Now().Add(stayFor).UnixNano())
	default:
		r.transfers.Add(1)
		r.logger.Info("leadership handed over by request", "to", to)
	}
	return to, err
}

// Transfer hands the leadership of a group to the voter of a node, but only to one that answers
// and lacks few entries. It waits for that, and for this replica to have stepped down, for
// transferWithin at most. An empty node is any other voter.
func Transfer(ctx context.Context, r *raft.Raft, l *Leadership, t *transport.GroupTransport,
	node string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, transferWithin)
	defer cancel()
	self, _, err := transport.SplitReplicaID(t.LocalAddr())
	if err != nil {
		return "", err
	}
	for {
		term := l.Term()
		if term == 0 || r.State() != raft.Leader {
			return "", NotLeader(opTransfer, leaderOf(r), "this node does not lead the group")
		}
		if node == self {
			return self, nil
		}
		to, err := successor(r, t, term, node)
		if err == nil {
			err = Wait(ctx, r.LeadershipTransferToServer(to, raft.ServerAddress(to)))
		}
		if err == nil {
			n, _, err := transport.SplitReplicaID(to)
			return n, err
		}
		if k := graph.KindOf(err); k == graph.KindConflict || errors.Is(err, raft.ErrRaftShutdown) {
			return "", err
		}
		select {
		case <-ctx.Done():
			return "", late(err)
		case <-time.After(transferPause):
		}
	}
}

// late makes what was in the way when the time was over an error that is not tried again.
func late(err error) error {
	return graph.Errorf(opTransfer, graph.KindConflict, "not within %v: %w", transferWithin, err).
		WithRemedy("`cgctl shard list` shows each replica's progress")
}

// successor returns the voter that is to lead: the one of a node, or the one that has most.
func successor(r *raft.Raft, t *transport.GroupTransport, term uint64, node string) (
	raft.ServerID, error) {
	conf := r.GetConfiguration()
	if err := conf.Error(); err != nil {
		return "", err
	}
	var best raft.ServerID
	var most uint64
	var why error
	for _, s := range conf.Configuration().Servers {
		n, _, err := transport.SplitReplicaID(s.ID)
		if err != nil || s.Suffrage != raft.Voter || s.Address == t.LocalAddr() ||
			node != "" && n != node {
			continue
		}
		has, last := t.Match(s.ID, term), r.LastIndex()
		switch {
		case time.Since(t.ConfirmedSince(s.ID, term)) >= 2*DataTimeouts.Heartbeat:
			why = graph.Errorf(opTransfer, graph.KindUnavailable, "node %s does not answer", n)
		case has+nearEnough < last:
			why = graph.Errorf(opTransfer, graph.KindUnavailable,
				"node %s is %d entries behind", n, last-has)
		case best == "" || has > most:
			best, most = s.ID, has
		}
	}
	switch {
	case best != "":
		return best, nil
	case why != nil:
		return "", why
	case node != "":
		return "", graph.Errorf(opTransfer, graph.KindConflict, "node %q is not a voter of the group",
			node)
	}
	return "", graph.Errorf(opTransfer, graph.KindConflict, "the group has no other voter")
}

// leaderOf returns the node that leads a group as far as its replica here knows.
func leaderOf(r *raft.Raft) string {
	_, id := r.LeaderWithID()
	node, _, err := transport.SplitReplicaID(id)
	if err != nil {
		return ""
	}
	return node
}
