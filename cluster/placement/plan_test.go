package placement

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/cluster"
)

func newNodes(n, regions int) (out []Node) {
	for i := range n {
		out = append(out, Node{ID: fmt.Sprint("n", i), Role: cluster.RoleActive, Room: 1 << 50,
			Locality: fmt.Sprintf("region=r%d, zone=a", i%regions)})
	}
	return out
}

// newShards places three replicas of each shard on consecutive nodes.
func newShards(n int, nodes []Node, size func() int64) (out []Group) {
	for i := range n {
		g := Group{ID: uint64(i + 1), Bytes: size()}
		for r := range 3 {
			g.Voters = append(g.Voters, nodes[(3*i+r)%len(nodes)].ID)
		}
		out = append(out, g)
	}
	return out
}

func moves(r Result) (out []string) {
	for _, s := range r.Steps {
		if !s.Leader {
			out = append(out, s.From+">"+s.To)
		}
	}
	return out
}

func TestScenarios(t *testing.T) {
	const leaving, drained = cluster.RoleLeaving, cluster.RoleDrained
	for name, c := range map[string]struct {
		nodes, factor int
		change        func(n []Node, g *Group)
		want, blocked string
	}{
		"down":          {4, 3, func(n []Node, _ *Group) { n[0].Health = Down }, "", ""},
		"dead":          {4, 3, func(n []Node, _ *Group) { n[0].Health = Dead }, "n0>n3", ""},
		"dead no spare": {3, 3, func(n []Node, _ *Group) { n[0].Health = Dead }, "", "no node can"},
		"disk full": {4, 3, func(n []Node, _ *Group) { n[0].Health, n[3].Room = Dead, -1 }, "",
			"no node can"},
		"wiped": {5, 3, func(n []Node, _ *Group) { n[0].Health, n[0].Successor = Dead, "n4" },
			"n0>n4", ""},
		"no quorum": {5, 3, func(n []Node, _ *Group) { n[0].Health, n[1].Health = Dead, Down }, "",
			"no quorum"},
		"leaving":       {4, 3, func(n []Node, _ *Group) { n[1].Role = leaving }, "n1>n3", ""},
		"leaving three": {3, 3, func(n []Node, _ *Group) { n[1].Role = leaving }, "n1>", "too few"},
		"leaving waits": {4, 3, func(n []Node, _ *Group) { n[1].Role, n[3].Role = leaving, drained },
			"", "no node can"},
		"leaving quorum": {3, 3, func(n []Node, _ *Group) { n[1].Role, n[2].Health = leaving, Down },
			"", "no node can"},
		"grow":   {3, 3, func(_ []Node, g *Group) { g.Voters = g.Voters[:1] }, ">n1 >n2", ""},
		"shrink": {3, 2, func(n []Node, _ *Group) { n[2].Health = Down }, "n2>", ""},
		"meta":   {3, 1, func(_ []Node, g *Group) { g.ID = cluster.MetaShard }, "", ""},
		"zone":   {4, 3, func(n []Node, _ *Group) { n[3].Locality = "region=r0,zone=b" }, "n2>n3", ""},
		"pinned": {4, 1, func(n []Node, g *Group) { n[3].Locality, g.Pinned = "zone=b", true }, "", ""},
		"meta dead": {3, 1, func(n []Node, g *Group) { n[0].Health, g.ID = Dead, cluster.MetaShard },
			"", "no node can"},
		"shrink drained": {3, 2, func(n []Node, _ *Group) { n[2].Role = drained }, "n2>", ""},
		"pinned dead": {4, 3, func(n []Node, g *Group) { n[0].Health, g.Pinned = Dead, true },
			"n0>n3", ""},
	} {
		nodes := newNodes(c.nodes, 1)
		groups := newShards(1, nodes, func() int64 { return 1 })
		c.change(nodes, &groups[0])
		r := Plan(nodes, groups, c.factor)
		got := strings.Join(moves(r), " ")
		if got != c.want || (len(r.Blocked) > 0) != (c.blocked != "") ||
			!strings.Contains(fmt.Sprint(r.Blocked), c.blocked) {
			t.Errorf("%s: moves %q, blocked %v; want %q, %q", name, got, r.Blocked, c.want, c.blocked)
		}
	}
}

// PL1 to PL3 on random clusters.
func TestInvariants(t *testing.T) {
	for seed := range uint64(1000) {
		rng := rand.New(rand.NewPCG(seed, 1))
		nodes, byID := newNodes(3+rng.IntN(7), 1+rng.IntN(3)), map[string]Node{}
		groups := newShards(12, nodes[:3+rng.IntN(len(nodes)-2)], func() int64 { return rng.Int64N(1e9) })
		groups[0].Pinned = true
		for i := range nodes {
			n := &nodes[i]
			n.Health = Health(max(0, rng.IntN(16)-13))
			n.Role = []cluster.NodeRole{cluster.RoleDrained, cluster.RoleLeaving,
				cluster.RoleActive}[min(rng.IntN(10), 2)]
			byID[n.ID] = *n
		}
		quorate := func(voters []string) bool {
			up := slices.DeleteFunc(slices.Clone(voters), func(id string) bool {
				return byID[id].Health != Up
			})
			return 2*len(up) > len(voters)
		}
		factor := 1 + rng.IntN(5)
		r := Plan(nodes, groups, factor)
		for _, s := range r.Steps[:len(moves(r))] {
			g, from := &groups[s.Group-1], byID[s.From]
			ok := quorate(g.Voters) && !slices.Contains(g.Voters, s.To) &&
				(!g.Pinned || from.Health == Dead || from.Role == cluster.RoleLeaving)
			g.Voters = slices.DeleteFunc(append(g.Voters, s.To), func(id string) bool {
				return id == s.From || id == ""
			})
			if !ok || !quorate(g.Voters) {
				t.Fatalf("seed %d: %+v leaves %+v among %+v", seed, s, g, nodes)
			}
		}
		if again := Plan(nodes, r.Groups, factor); len(again.Steps) > 0 {
			t.Fatalf("seed %d: after the plan, %+v", seed, again.Steps)
		}
	}
}

// 60 nodes in three regions grow to 100. With equal shards, a node within 15 % of the mean of 7.68
// has 7 or 8, so at least the 768 - 60*8 replicas above that must move.
func TestHundredNodes(t *testing.T) {
	const fewest = 768 - 60*8
	nodes, rng := newNodes(100, 3), rand.New(rand.NewPCG(1, 1))
	for name, size := range map[string]func() int64{"equal": func() int64 { return 1e9 },
		"unequal": func() int64 { return 5e8 + rng.Int64N(1e9) }} {
		r := Plan(nodes, newShards(256, nodes[:60], size), 3)
		load, leads, mean := map[string]float64{}, map[string]int{}, 0.0
		for i, g := range r.Groups {
			regions := map[int]bool{}
			for _, id := range g.Voters {
				regions[slices.IndexFunc(nodes, func(n Node) bool { return n.ID == id })%3] = true
				load[id] += float64(g.Bytes)
				mean += float64(g.Bytes) / 100
			}
			if leads[g.Voters[0]]++; len(regions) != 3 {
				t.Errorf("%s: shard %d is in %d regions", name, g.ID, len(regions))
			}
			r.Groups[i].Bytes += rng.Int64N(2e7) // drift
		}
		for _, n := range nodes {
			if share := load[n.ID] / mean; share < 0.85 || share > 1.15 || leads[n.ID] > 4 {
				t.Errorf("%s: %s has %.2f of the mean and leads %d", name, n.ID, share, leads[n.ID])
			}
		}
		drift := moves(Plan(nodes, r.Groups, 3))
		t.Logf("%s: %d moves, %d more after drift", name, len(moves(r)), len(drift))
		if len(moves(r)) > fewest*12/10 || name == "equal" && len(drift) > 0 {
			t.Errorf("%s: too many moves; the fewest for equal shards is %d", name, fewest)
		}
	}
}
