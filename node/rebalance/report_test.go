package rebalance

import (
	"testing"

	"github.com/codegraphdb/codegraph/cluster"
)

func TestMembership(t *testing.T) {
	w := newWorld(t)
	want := func(leads bool, membership string) {
		t.Helper()
		if got := Membership(w.State, "a", leads); got != membership {
			t.Errorf("got %s, want %s", got, membership)
		}
	}
	set := func(role cluster.NodeRole) {
		w.apply(&cluster.SetPolicy{Nodes: []string{"a"}, Role: role, IfRoles: w.State.Policy().Roles})
	}
	want(true, "active")
	set(cluster.RoleDrained)
	want(true, "draining")
	want(false, "drained")
	set(cluster.RoleLeaving)
	want(false, "decommissioning")
	w.settle()
	want(false, "decommissioned")
}
