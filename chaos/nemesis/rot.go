//go:build linux

package nemesis

import (
	"context"
	"fmt"
	"time"

	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/chaos/rig"
	"github.com/codegraphdb/codegraph/internal/pace"
)

func rotLog(n *Nemesis, _ context.Context) (*Fault, error) {
	return n.rot("rot-log", rig.Many, "raftlog/"), nil
}

// fewBits is so few that most of what they hit can still be read, and says something else.
const fewBits = 2

func rotBits(n *Nemesis, _ context.Context) (*Fault, error) {
	return n.rot("rot-bits", fewBits, "raftlog/"), nil
}

func rotMeta(n *Nemesis, _ context.Context) (*Fault, error) {
	return n.rot("rot-meta", rig.Many, "meta/raft.db"), nil
}

func rotTable(n *Nemesis, _ context.Context) (*Fault, error) {
	return n.rot("rot-table", rig.Many, ".sst"), nil
}

func rotManifest(n *Nemesis, _ context.Context) (*Fault, error) {
	return n.rot("rot-manifest", rig.Many, "MANIFEST"), nil
}

// rotSnapshot hits what a replica says of its snapshots. There may be none yet; there is always a
// file with the options of a store.
func rotSnapshot(n *Nemesis, _ context.Context) (*Fault, error) {
	return n.rot("rot-snapshot", rig.Many, ".meta", "OPTIONS-"), nil
}

// rot flips bits in a file of one dead node, like one of kinds, and starts the node with it. What
// it finds damaged is replaced from the others; a node that does not come back at all begins anew
// as another one, without anything.
func (n *Nemesis) rot(name string, bits int, kinds ...string) *Fault {
	node := n.one()
	var rotten rig.Rot
	var id string
	var before int64
	return &Fault{Kind: name, Targets: names([]int{node}),
		Begin: func(ctx context.Context) (err error) {
			if id, err = n.rig.NodeID(ctx, node); err != nil {
				return err
			}
			before = n.rig.Repairs(ctx, id)
			if _, err = n.rig.KillNodes(node); err != nil {
				return err
			}
			if rotten, err = n.rig.FlipBytes(node, n.rng, bits, kinds); err != nil {
				return err
			}
			err = n.rig.Revive(node)
			n.rig.Excuse(node)
			return err
		},
		End: func(ctx context.Context) (history.Effect, string, error) {
			effect := history.Effect{"flipped_bytes": rotten.Bytes}
			note, err := n.recover(ctx, node, id, effect)
			effect["repaired"] = max(0, n.rig.Repairs(ctx, id)-before) // the list has an end
			return effect, fmt.Sprintf("%s: %s", rotten.File, note), err
		}}
}

// recover brings a node back that had rotten data.
func (n *Nemesis) recover(ctx context.Context, node int, id string, effect history.Effect) (
	string, error) {
	note, well, err := n.repair(ctx, node, id, effect)
	if well || err != nil {
		return note, err
	}
	if n.rig.PID(node) != 0 {
		if _, err := n.rig.KillNodes(node); err != nil {
			return "", err
		}
	}
	if _, err := n.rig.Wipe(node); err != nil {
		return "", err
	}
	if err := n.rig.Revive(node); err != nil {
		return "", err
	}
	return "the node refused to serve, and begins anew", n.reborn(ctx, node, id, effect)
}

const (
	repairWithin = 30 * time.Second
	// patience is how long the cluster may take to see to it by itself.
	patience = 6 * time.Second
)

// repair waits until a node that runs is whole, and all its replicas vote again: who breaks another
// node before has broken two. Replicas that it has given up are replaced by request, if nothing
// else replaces them.
func (n *Nemesis) repair(ctx context.Context, node int, id string, effect history.Effect) (
	note string, well bool, err error) {
	asked := map[uint64]bool{}
	for began := time.Now(); time.Since(began) < repairWithin; {
		if n.rig.PID(node) == 0 {
			return "", false, nil
		}
		broken, err := n.rig.Broken(ctx, id)
		if err == nil && len(broken) == 0 && n.rig.Status(ctx)[node].Ready && n.settled(ctx) {
			n.rig.Mind(node)
			return fmt.Sprintf("the node serves; %d replicas were replaced by request", len(asked)), true,
				nil
		}
		for _, shard := range broken {
			if time.Since(began) < patience || asked[shard] {
				continue
			}
			if _, err := n.rig.Replace(ctx, shard, id, id); err == nil {
				asked[shard] = true
				effect["replaced"]++
			}
		}
		if err := pace.Sleep(ctx, 100*time.Millisecond); err != nil {
			return "", false, err
		}
	}
	return "", false, nil
}

// settled tells whether no replica is being made or removed.
func (n *Nemesis) settled(ctx context.Context) bool {
	changing, err := n.rig.Changing(ctx)
	return err == nil && !changing
}
