//go:build linux

package nemesis

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/chaos/rig"
	"github.com/codegraphdb/codegraph/graph"
)

// None is the nemesis that does nothing.
const None = "none"

// Fault is one thing that a nemesis does.
type Fault struct {
	Kind    string
	Targets []string
	Least   time.Duration // how long it lasts at least
	// Begin puts it into effect.
	Begin func(context.Context) error
	// End heals it and says what it has done.
	End func(context.Context) (history.Effect, string, error)
}

// variant chooses the targets of one kind of fault.
type variant func(*Nemesis, context.Context) (*Fault, error)

// Nemesis makes faults.
type Nemesis struct {
	rig      *rig.Rig
	rng      *rand.Rand
	variants []variant
	next     int
	least    int // faults that make each class have its turn, or a few of many
}

// mostClasses bounds Least.
const mostClasses = 4

// Least is how many faults a run has to have.
func (n *Nemesis) Least() int { return n.least }

// kind is a line of the table of nemeses.
type kind struct {
	name  string
	disks bool // nodes need disks of their own
	// still is how long writes may stand still meanwhile; 0 for no bound.
	still time.Duration
	// classes of variants take turns, so that a short run has one of each.
	classes [][]variant
	rounds  bool // one kind of fault, for campaigns and trials, not for the matrix
}

// table lists all nemeses.
func table() []kind {
	of := func(v ...variant) []variant { return v }
	kinds := []kind{
		{name: "kill", classes: [][]variant{of(killOne), of(killLeader), of(killAll)}},
		{name: "pause", classes: [][]variant{of(pauseOne), of(pauseLeader)}},
		{name: "partition", classes: [][]variant{of(isolateOne, isolateLeader), of(deafen, mute),
			of(ring)}},
		{name: "power", disks: true, classes: [][]variant{of(powerOne), of(powerAll), of(powerLeader)}},
		{name: "stall", disks: true, still: stallStill,
			classes: [][]variant{of(stallOne), of(stallLeader)}},
		{name: "nospace", disks: true, still: fullStill,
			classes: [][]variant{of(fillOne), of(fillLeader)}},
		{name: "rot", disks: true, classes: [][]variant{of(rotLog), of(rotBits), of(rotTable),
			of(rotManifest), of(rotMeta), of(rotSnapshot)}},
		{name: "transfer", classes: [][]variant{of(transferLeaders), of(replaceReplicas)}},
	}
	all := kind{name: "all", disks: true}
	for _, k := range kinds {
		var variants []variant
		for _, c := range k.classes {
			variants = append(variants, c...)
		}
		all.classes = append(all.classes, variants)
	}
	return append(kinds, all, kind{name: "wipe", classes: [][]variant{of(wipeOne)}},
		kind{name: Upgrade,
			classes: [][]variant{of(upgradeOne), of(upgradeKilledLeader), of(upgradeAll)}},
		kind{name: "reshard", classes: [][]variant{of(reshard)}},
		kind{name: "kill-all", rounds: true, classes: [][]variant{of(killAll)}},
		kind{name: "power-all", rounds: true, disks: true, classes: [][]variant{of(powerAll)}},
		kind{name: "rot-bits", rounds: true, classes: [][]variant{of(rotBits)}})
}

// Names lists the nemeses of the matrix, None first.
func Names() []string {
	out := []string{None}
	for _, k := range table() {
		if !k.rounds {
			out = append(out, k.name)
		}
	}
	return out
}

func find(name string) (kind, error) {
	for _, k := range table() {
		if k.name == name {
			return k, nil
		}
	}
	return kind{}, graph.Errorf("nemesis.New", graph.KindInvalid, "there is no nemesis %q", name).
		WithRemedy("one of %s", strings.Join(Names(), ", "))
}

// NeedsDisks tells whether nodes need disks of their own for a nemesis; it fails for one that is
// not there.
func NeedsDisks(name string) (bool, error) {
	if name == None {
		return false, nil
	}
	k, err := find(name)
	return k.disks, err
}

// Still returns how long writes may stand still under a nemesis; 0 for no bound.
func Still(name string) time.Duration {
	k, _ := find(name) // of one that is not there nothing is known
	return k.still
}

// OnlyKills reports whether a nemesis only ends processes, which clients notice at once.
func OnlyKills(name string) bool { return name == "kill" || name == "wipe" }

// New makes a nemesis.
func New(name string, r *rig.Rig, rng *rand.Rand) (*Nemesis, error) {
	k, err := find(name)
	if err != nil {
		return nil, err
	}
	return &Nemesis{rig: r, rng: rng, variants: order(k.classes, rng),
		least: min(len(k.classes), mostClasses)}, nil
}

// order puts variants into an order in which each class has its turn before one comes again.
func order(classes [][]variant, rng *rand.Rand) []variant {
	most := 1
	for i, c := range classes {
		c = slices.Clone(c)
		rng.Shuffle(len(c), func(i, j int) { c[i], c[j] = c[j], c[i] })
		classes[i] = c
		most *= len(c) / gcd(most, len(c))
	}
	rng.Shuffle(len(classes), func(i, j int) { classes[i], classes[j] = classes[j], classes[i] })
	var out []variant
	for turn := range most { // after so many turns each class is at its beginning again
		for _, c := range classes {
			out = append(out, c[turn%len(c)])
		}
	}
	return out
}

func gcd(a, b int) int {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// Next chooses the next fault.
func (n *Nemesis) Next(ctx context.Context) (*Fault, error) {
	v := n.variants[n.next%len(n.variants)]
	n.next++
	return v(n, ctx)
}

// one chooses any node.
func (n *Nemesis) one() int { return n.rng.IntN(n.rig.Size()) }

// leader chooses the node that leads the meta group or, half of the time, most shards.
func (n *Nemesis) leader(ctx context.Context) (int, error) {
	leads, meta, err := n.rig.Leaders(ctx)
	if err != nil {
		return 0, err
	}
	if n.rng.IntN(2) == 0 && meta >= 0 {
		return meta, nil
	}
	most := 0
	for i, shards := range leads {
		if shards > leads[most] {
			most = i
		}
	}
	return most, nil
}

// all lists every node.
func (n *Nemesis) all() []int {
	var out []int
	for i := range n.rig.Size() {
		out = append(out, i)
	}
	return out
}

func names(nodes []int) []string {
	var out []string
	for _, i := range nodes {
		out = append(out, rig.Name(i))
	}
	return out
}
