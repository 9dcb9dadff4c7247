//go:build linux

package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/chaos/rig"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// How long it is from one transfer of a leader to the next.
const (
	transferLeast = time.Second
	transferMost  = 3 * time.Second
)

// transferLeaders moves the leaders of shards and of the meta group as long as the fault lasts.
func transferLeaders(n *Nemesis, ctx context.Context) (*Fault, error) {
	shards, err := n.shards(ctx)
	rng := rand.New(rand.NewPCG(n.rng.Uint64(), 0)) // of the goroutine
	effect, done := history.Effect{}, make(chan error, 1)
	ctx, stop := context.WithCancel(ctx)
	once := func() error {
		shard := shards[rng.IntN(len(shards))]
		moved, err := n.rig.Transfer(ctx, shard)
		effect["tried"]++
		if moved && shard == rig.MetaGroup {
			effect["meta_moved"]++
		} else if moved {
			effect["moved"]++
		}
		return err
	}
	return &Fault{Kind: "transfer-leaders",
		Begin: func(context.Context) error {
			shards = append(shards, rig.MetaGroup)
			err := once()
			go func() {
				var last error
				for pace.Sleep(ctx, transferLeast+rand.N(transferMost-transferLeast)) == nil {
					if err := once(); err != nil && ctx.Err() == nil {
						last = err // one refusal is no reason to stop
					}
				}
				done <- last
			}()
			return err
		},
		End: func(context.Context) (history.Effect, string, error) {
			stop()
			note := ""
			if err := <-done; err != nil {
				note = err.Error()
			}
			if effect["moved"]+effect["meta_moved"] == 0 {
				return nil, "no leader moved: " + note, nil
			}
			return effect, note, nil
		}}, err
}

// shards lists the shards.
func (n *Nemesis) shards(ctx context.Context) ([]uint64, error) {
	all, err := n.rig.Shards(ctx, false)
	var out []uint64
	for _, s := range all {
		out = append(out, s.GetId())
	}
	if err == nil && len(out) == 0 {
		err = errors.New("nemesis: there are no shards")
	}
	return out, err
}

// replaceReplicas makes the replica of half of the shards on one node begin anew.
func replaceReplicas(n *Nemesis, ctx context.Context) (*Fault, error) {
	shards, err := n.shards(ctx)
	if err != nil {
		return nil, err
	}
	node := n.one()
	n.rng.Shuffle(len(shards), func(i, j int) { shards[i], shards[j] = shards[j], shards[i] })
	shards = shards[:(len(shards)+1)/2]
	var started []string
	return &Fault{Kind: "replace-replicas", Targets: names([]int{node}),
		Begin: func(ctx context.Context) (err error) {
			id, err := n.rig.NodeID(ctx, node)
			if err != nil {
				return err
			}
			started, err = n.replace(ctx, shards, id, id)
			return err
		},
		End: func(ctx context.Context) (history.Effect, string, error) {
			began, effect := time.Now(), history.Effect{}
			err := n.replaced(ctx, started, effect)
			return effect, fmt.Sprintf("took %v more", time.Since(began).Round(time.Millisecond)), err
		}}, nil
}

// replace starts an operator for each shard or the meta group.
func (n *Nemesis) replace(ctx context.Context, groups []uint64, node, from string) (
	started []string, err error) {
	for _, s := range groups {
		id, err := n.rig.Replace(ctx, s, node, from)
		if err != nil {
			return started, err
		}
		started = append(started, id)
	}
	return started, nil
}

// replaced waits for operators and adds how many have done their work to an effect.
func (n *Nemesis) replaced(ctx context.Context, started []string, effect history.Effect) error {
	for _, id := range started {
		if err := n.rig.WaitOperator(ctx, id); err != nil {
			return err
		}
		effect["replaced"]++
	}
	return nil
}

// wipeOne takes everything from a node that was killed. It begins as another node at once, and at
// the end gets the replicas of the one that it was.
func wipeOne(n *Nemesis, ctx context.Context) (*Fault, error) {
	node := n.one()
	old, err := n.rig.NodeID(ctx, node)
	effect := history.Effect{}
	return &Fault{Kind: "wipe-one", Targets: names([]int{node}),
		Begin: func(context.Context) (err error) {
			if _, err = n.rig.KillNodes(node); err != nil {
				return err
			}
			if effect["wiped_bytes"], err = n.rig.Wipe(node); err != nil {
				return err
			}
			return n.rig.Revive(node)
		},
		End: func(ctx context.Context) (history.Effect, string, error) {
			if effect["wiped_bytes"] == 0 {
				return nil, "", n.revive([]int{node})
			}
			err := n.reborn(ctx, node, old, effect)
			return effect, fmt.Sprintf("%d replicas were replaced", effect["replaced"]), err
		}}, err
}

// reborn gives a node that has begun anew the replicas of the one that it was.
func (n *Nemesis) reborn(ctx context.Context, node int, old string, effect history.Effect) error {
	fresh, err := n.rig.NodeID(ctx, node, old)
	if err != nil {
		return err
	}
	groups, err := n.rig.GroupsOf(ctx, old)
	if err != nil {
		return err
	}
	started, err := n.replace(ctx, groups, fresh, old)
	if err != nil {
		return err
	}
	return n.replaced(ctx, started, effect)
}
