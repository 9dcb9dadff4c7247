package transport

import (
	"time"

	"github.com/hashicorp/raft"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
)

// firstCampaignWithin is how long the first replica of a new group waits for the others to open.
// After that, election timeouts are about to expire anyway.
const firstCampaignWithin = time.Second

// CampaignFirst makes this replica of a new group a candidate as soon as a quorum is open, without
// waiting for the election timeout. It does nothing once any replica has seen an election.
func (g *GroupTransport) CampaignFirst() {
	m := g.group.Load()
	if m == nil {
		return
	}
	others, need, _ := g.electorate(*m, "")
	for began := time.Now(); time.Since(began) < firstCampaignWithin; {
		terms := make(chan *peerv1.RaftTermResponse, len(others))
		for _, id := range others {
			go func() { terms <- g.termOf(id) }()
		}
		open := 0
		for i := 0; i < len(others) && open < need; i++ {
			if resp := <-terms; resp.GetTerm() > 0 {
				return
			} else if resp != nil {
				open++
			}
		}
		if (*m).CurrentTerm() > 0 || open >= need && g.standNow() || !g.pause(campaignPause) {
			return
		}
	}
}

// termOf returns nil if the replica does not answer.
func (g *GroupTransport) termOf(id raft.ServerID) *peerv1.RaftTermResponse {
	var resp peerv1.RaftTermResponse
	r := route{id, raft.ServerAddress(id), Control, campaignAsk, atOnce}
	if _, err := g.call(r, &peerv1.RaftTermRequest{}, &resp); err != nil {
		return nil
	}
	return &resp
}

// forgetStaleLeader runs before a pre-vote is decided. In the library (1.7.3), a candidate made by
// TimeoutNow that hears from a leader of its own term stays a candidate and remembers that leader.
// If the leader then dies, it refuses every pre-vote for good. TimeoutNow clears the leader, and
// does nothing else to a candidate.
func (g *GroupTransport) forgetStaleLeader() {
	if m := g.group.Load(); m != nil && (*m).State() == raft.Candidate {
		if _, leader := (*m).LeaderWithID(); leader != "" {
			g.standNow()
		}
	}
}
