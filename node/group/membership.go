package group

import (
	"context"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/transport"
)

const opCarry = "group.Carry"

// Membership changes the members of a group that this node leads: of a shard's, or the meta group.
type Membership struct {
	Name    string // of the group, for people
	Raft    *raft.Raft
	Fence   *Fence
	Leading *Leadership
	Trans   *transport.GroupTransport
	Silence time.Duration // of a peer after which it does not count; twice that
	Gave    func()        // called when the lead was given away; may be nil
}

// Carry does what an operator's step demands of the group. Doing a step twice is harmless.
func (m *Membership) Carry(ctx context.Context, o *cluster.Operator) error {
	err := Confirm(ctx, m.Raft, m.Leading, m.Trans)
	if err != nil {
		return err
	}
	switch o.Step {
	case cluster.StepCheck:
		first := o.Old // leaves before a new one comes
		if o.Kind == cluster.ReplaceReplica && o.Node != o.From {
			first = cluster.Replica{}
		}
		err = m.spares(first)
	case cluster.StepLearner:
		err = m.Enrol(ctx, o.New, raft.Nonvoter)
	case cluster.StepVoter:
		err = m.Enrol(ctx, o.New, raft.Voter)
	case cluster.StepRemove:
		if err = m.spares(o.Old); err == nil {
			err = m.Expel(ctx, o.Old)
		}
	case cluster.StepUndo:
		err = m.Expel(ctx, o.New)
	}
	return err
}

// configuration are the servers of a group and the index of the entry that has them. The library
// reports that index as 0, which would turn its compare-and-set off; the last applied one is taken
// instead, so a change is refused while another one is not committed.
type configuration struct {
	servers []raft.Server
	index   uint64
}

func (m *Membership) configuration() (configuration, error) {
	index := m.Fence.configured.Load()
	f := m.Raft.GetConfiguration()
	if err := f.Error(); err != nil {
		return configuration{}, err
	}
	return configuration{f.Configuration().Servers, index}, nil
}

func (c configuration) find(id raft.ServerID) (raft.Server, bool) {
	i := slices.IndexFunc(c.servers, func(s raft.Server) bool { return s.ID == id })
	if i < 0 {
		return raft.Server{}, false
	}
	return c.servers[i], true
}

// voters returns the voters but for one.
func (c configuration) voters(but raft.ServerID) (out []raft.ServerID) {
	for _, s := range c.servers {
		if s.Suffrage == raft.Voter && s.ID != but {
			out = append(out, s.ID)
		}
	}
	return out
}

func (m *Membership) local(id raft.ServerID) bool {
	return string(id) == string(m.Trans.LocalAddr())
}

// answers tells whether a peer has answered this leader lately.
func (m *Membership) answers(peer raft.ServerID) bool {
	seen := m.Trans.ConfirmedSince(peer, m.Raft.CurrentTerm())
	return time.Since(seen) < 2*m.Silence
}

// spares returns nil if the group has a quorum that answers without a replica; the zero one is
// none.
func (m *Membership) spares(old cluster.Replica) error {
	c, err := m.configuration()
	if err != nil {
		return err
	}
	rest, answer := c.voters(raft.ServerID(old.ServerID())), 0
	for _, id := range rest {
		if m.local(id) || m.answers(id) {
			answer++
		}
	}
	if answer <= len(rest)/2 {
		return graph.Errorf(opCarry, graph.KindConflict,
			"%s: without %s, %d of %d voters answer: no quorum", m.Name, old.ServerID(), answer,
			len(rest)).WithRemedy("bring back a node that has a replica")
	}
	return nil
}

// Enrol makes a replica a non-voter, or one that is a non-voter a voter.
func (m *Membership) Enrol(ctx context.Context, rep cluster.Replica, as raft.ServerSuffrage) error {
	c, err := m.configuration()
	if err != nil {
		return err
	}
	id := raft.ServerID(rep.ServerID())
	has, there := c.find(id)
	switch {
	case there && (has.Suffrage == as || has.Suffrage == raft.Voter):
		return m.settled(ctx)
	case as == raft.Voter && !there:
		return graph.Errorf(opCarry, graph.KindInternal,
			"%s: %s is to be a voter and is not in the group", m.Name, id)
	case as == raft.Voter:
		return m.changed(ctx, m.Raft.AddVoter(id, raft.ServerAddress(id), c.index, 0))
	}
	return m.changed(ctx, m.Raft.AddNonvoter(id, raft.ServerAddress(id), c.index, 0))
}

// Expel takes a replica out of the group. If it is this one, another has to lead first.
func (m *Membership) Expel(ctx context.Context, rep cluster.Replica) error {
	c, err := m.configuration()
	if err != nil {
		return err
	}
	id := raft.ServerID(rep.ServerID())
	has, there := c.find(id)
	switch rest := c.voters(id); {
	case !there:
		return m.settled(ctx)
	case m.local(id):
		return m.giveAway(ctx, rest)
	case has.Suffrage == raft.Voter && len(rest) == 0:
		return graph.Errorf(opCarry, graph.KindConflict, "%s: %s is the only voter", m.Name, id)
	}
	return m.changed(ctx, m.Raft.RemoveServer(id, c.index, 0))
}

// giveAway hands the lead to a voter that has answered lately. The step is for the new leader.
func (m *Membership) giveAway(ctx context.Context, to []raft.ServerID) error {
	for _, id := range to {
		if !m.answers(id) {
			continue
		}
		f := m.Raft.LeadershipTransferToServer(id, raft.ServerAddress(id))
		if err := Wait(ctx, f); err == nil {
			if m.Gave != nil {
				m.Gave()
			}
			break
		}
	}
	return NotLeader(opCarry, leaderOf(m.Raft), "%s: this node does not lead it", m.Name)
}

// settled returns when the configuration that this replica knows is committed.
func (m *Membership) settled(ctx context.Context) error { return m.changed(ctx, m.Raft.Barrier(0)) }

func (m *Membership) changed(ctx context.Context, f raft.Future) error {
	if err := Wait(ctx, f); err != nil {
		return graph.Errorf(opCarry, graph.KindUnavailable, "%s: %w", m.Name, err)
	}
	return nil
}
