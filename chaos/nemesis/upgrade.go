//go:build linux

package nemesis

import (
	"context"

	"github.com/codegraphdb/codegraph/chaos/history"
)

// Upgrade is the nemesis that moves nodes between the previous release and this one. Its cluster
// starts on the previous release and is never finalized.
const Upgrade = "upgrade"

func upgradeOne(n *Nemesis, _ context.Context) (*Fault, error) {
	return n.switchRelease("upgrade-one", false, n.one()), nil
}

func upgradeKilledLeader(n *Nemesis, ctx context.Context) (*Fault, error) {
	i, err := n.leader(ctx)
	return n.switchRelease("upgrade-killed-leader", true, i), err
}

// upgradeAll switches every node at once, so each upgraded node is also rolled back.
func upgradeAll(n *Nemesis, _ context.Context) (*Fault, error) {
	return n.switchRelease("upgrade-killed-all", true, n.all()...), nil
}

// switchRelease ends nodes and starts each with the release that it did not run.
func (n *Nemesis) switchRelease(name string, kill bool, nodes ...int) *Fault {
	effect := history.Effect{}
	return &Fault{Kind: name, Targets: names(nodes),
		Begin: func(context.Context) (err error) {
			for _, i := range nodes {
				upgraded, err := n.rig.SwitchRelease(i)
				if err != nil {
					return err
				}
				if upgraded {
					effect["upgraded"]++
				} else {
					effect["rolled_back"]++
				}
			}
			if kill {
				effect["killed"], err = n.rig.KillNodes(nodes...)
				return err
			}
			n.rig.Excuse(nodes[0])
			_, err = n.rig.StopNode(nodes[0])
			return err
		},
		End: func(context.Context) (history.Effect, string, error) {
			return effect, "", n.revive(nodes)
		}}
}
