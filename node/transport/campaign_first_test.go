package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/internal/eventually"
)

// A candidate that has heard from a leader of its own term still grants pre-votes.
func TestCandidateForgetsItsRival(t *testing.T) {
	c := newRaftCluster(t, 1, nil)
	c.silent = time.Hour
	c.start("a")
	t.Cleanup(func() { c.kill("a") })
	a := c.rep("a", 1).raft
	peer := listen(t, c.dir, "b", nil).Group(1, addr("b"))
	answer(t, peer, func(raft.RPC) any { return &raft.RequestVoteResponse{} })
	from := func(node string) raft.RPCHeader {
		return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(sid(node)),
			Addr: []byte(addr(node))}
	}
	eventually.Nil(t, "a stands", func() error {
		return peer.TimeoutNow(sid("a"), addr("a"), &raft.TimeoutNowRequest{RPCHeader: from("b")},
			&raft.TimeoutNowResponse{})
	})
	eventually.Nil(t, "a is a candidate that knows a leader", func() error {
		err := peer.AppendEntries(sid("a"), addr("a"),
			&raft.AppendEntriesRequest{RPCHeader: from("c"), Term: a.CurrentTerm()},
			&raft.AppendEntriesResponse{})
		if _, leader := a.LeaderWithID(); err != nil || leader == "" || a.CurrentTerm() != 2 {
			return fmt.Errorf("%v in term %d: %v", a.State(), a.CurrentTerm(), err)
		}
		return nil
	})
	var resp raft.RequestPreVoteResponse
	err := peer.RequestPreVote(sid("a"), addr("a"), &raft.RequestPreVoteRequest{RPCHeader: from("b"),
		Term: 3, LastLogIndex: 9, LastLogTerm: 2}, &resp)
	if err != nil || !resp.Granted {
		t.Errorf("%+v: %v", resp, err)
	}
}
