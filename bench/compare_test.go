package main

import (
	"slices"
	"testing"
)

func TestConfirmedCountsNeedAnOracle(t *testing.T) {
	want := []string{"vertices_confirmed", "call_pairs_confirmed"}
	var c comparison
	if len(c.missed()) != 0 || !slices.Equal(c.notMeasured(), want) {
		t.Errorf("without an oracle: missed %v, not measured %v", c.missed(), c.notMeasured())
	}
	c.Confirmed, c.Peer = true, cost{TrueVertices: 1, TrueCalls: 1}
	if len(c.notMeasured()) != 0 || !slices.Equal(c.missed(), want) {
		t.Errorf("behind the peer: missed %v, not measured %v", c.missed(), c.notMeasured())
	}
}
