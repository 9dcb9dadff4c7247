package metagroup

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/node/transport"
)

// Members returns the nodes of the group's configuration, voters first.
func (g *Group) Members() (voters, others []string) {
	for _, s := range g.servers() {
		node, _, err := transport.SplitReplicaID(s.ID)
		switch {
		case err != nil:
		case s.Suffrage == raft.Voter:
			voters = append(voters, node)
		default:
			others = append(others, node)
		}
	}
	return voters, others
}

func (g *Group) servers() []raft.Server {
	r := g.cur.Load()
	if r == nil {
		return nil
	}
	f := r.raft.GetConfiguration()
	if f.Error() != nil {
		return nil
	}
	return f.Configuration().Servers
}

// membership returns what changes the members, nil while no replica runs.
func (g *Group) membership() *group.Membership {
	r := g.cur.Load()
	if r == nil {
		return nil
	}
	return &group.Membership{Name: cluster.GroupName(cluster.MetaShard), Raft: r.raft,
		Fence:   r.pulse.Fence,
		Leading: &r.leading, Trans: r.trans, Silence: group.MetaTimeouts.Heartbeat}
}

// Carry does what an operator's step demands of the group, which this node leads; current is as
// for group.Replica. It returns the last index of the log.
func (g *Group) Carry(ctx context.Context,
	current func(context.Context) (*cluster.Operator, error)) (uint64, error) {
	g.changing.Lock()
	defer g.changing.Unlock()
	m := g.membership()
	if m == nil {
		return 0, group.NotLeader("metagroup.Carry", "", "this node is not in the meta group yet")
	}
	o, err := current(ctx)
	if err != nil {
		return 0, err
	}
	err = m.Carry(ctx, o)
	return m.Raft.LastIndex(), err
}

// Transfer hands the leadership, which this node has, to the voter of a node; empty is any other.
func (g *Group) Transfer(ctx context.Context, node string) (string, error) {
	r := g.cur.Load()
	if r == nil {
		return "", group.NotLeader("metagroup.Transfer", "", "this node is not in the meta group yet")
	}
	return group.Transfer(ctx, r.raft, &r.leading, r.trans, node)
}

// alignWithin bounds one change of the members.
const alignWithin = 5 * time.Second

// Align has the group's learners as the state describes them: those whose node is alive are added,
// those that the state does not know are removed. Voters are left alone.
func (g *Group) Align(ctx context.Context, alive func(node string) bool) {
	g.changing.Lock()
	defer g.changing.Unlock()
	m, snap := g.membership(), g.opts.State.Snapshot()
	if m == nil || snap.ClusterID() == "" || g.Term() == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, alignWithin)
	defer cancel()
	have := map[raft.ServerID]bool{}
	for _, s := range g.servers() {
		have[s.ID] = true
		rep, ok := cluster.ParseServerID(string(s.ID))
		if !ok || s.Suffrage == raft.Voter ||
			snap.Standing(cluster.MetaShard, rep) != cluster.Dead {
			continue
		}
		g.tell("a learner left the meta group", rep, m.Expel(ctx, rep))
	}
	for _, rep := range snap.Meta().Learners {
		if !have[raft.ServerID(rep.ServerID())] && alive(rep.Node) {
			g.tell("a learner joined the meta group", rep, m.Enrol(ctx, rep, raft.Nonvoter))
		}
	}
}

func (g *Group) tell(what string, rep cluster.Replica, err error) {
	if err != nil {
		g.opts.Logger.Warn("changing the meta group", "replica", rep.ServerID(), "err", err)
		return
	}
	g.opts.Logger.Info(what, "replica", rep.ServerID())
}
