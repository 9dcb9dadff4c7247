package cluster

import "testing"

func TestBootstrapWaitsForJoinAddresses(t *testing.T) {
	peer := func(id, clusterID string, expect int) Peer {
		return Peer{ID: id, PeerAddr: id + ":1", Name: "c", Expect: expect, ClusterID: clusterID,
			Alive: true}
	}
	silent := JoinState{Silent: []string{"x:1"}}
	for name, c := range map[string]struct {
		expect int
		peers  []Peer
		join   JoinState
		want   ActionKind
	}{
		"no join address":  {1, nil, JoinState{}, ActionSavePledge},
		"a silent address": {1, nil, silent, ActionWait},
		"enough nodes, but a silent address": {3, []Peer{peer("b", "", 3), peer("c", "", 3)}, silent,
			ActionWait},
		"a cluster behind another address": {1, []Peer{peer("b", "old", 1)}, silent, ActionJoin},
		"the node that all others name": {1, []Peer{peer("b", "", 1)}, JoinState{OnlySelf: true},
			ActionSavePledge},
		"that node, wiped and found by its cluster": {1, []Peer{peer("b", "old", 1)},
			JoinState{OnlySelf: true}, ActionJoin},
		"that node, before its cluster can have found it": {1, nil,
			JoinState{OnlySelf: true, Listening: true}, ActionWait},
		"one of the others": {1, []Peer{peer("b", "", 1)}, JoinState{}, ActionRefuse},
	} {
		got := Decide(BootstrapView{Self: Self{ID: "a", PeerAddr: "a:1", Name: "c", Expect: c.expect},
			Peers: c.peers, Join: c.join, NewClusterID: "new"})
		if got.Kind != c.want {
			t.Errorf("%s: %v (%s), want %v", name, got.Kind, got.Reason, c.want)
		}
	}
}
