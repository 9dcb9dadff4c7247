package group

import (
	"context"
	"time"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/shard"
)

// adopt takes the shard as the map has it now.
func (r *Replica) adopt(d cluster.Descriptor) {
	if d.Epoch > r.desc.Load().Epoch {
		r.desc.Store(&d)
		r.poke()
	}
}

func (r *Replica) poke() {
	select {
	case r.mapped <- struct{}{}:
	default:
	}
}

// followMap writes the epoch of the map into the shard's log while this replica leads.
func (r *Replica) followMap() {
	defer r.done.Done()
	var again <-chan time.Time
	for {
		select {
		case <-r.stop:
			return
		case <-r.mapped:
		case <-again:
		}
		again = nil
		if !r.configure() {
			again = time.After(DataTimeouts.Heartbeat)
		}
	}
}

// configure tells whether the shard has the epoch of the map, or another replica has to see to it.
func (r *Replica) configure() bool {
	d, term := r.desc.Load(), r.leading.Term()
	if term == 0 || r.state.Stats().Descriptor.Epoch >= d.Epoch {
		return true
	}
	next := shard.Descriptor{ID: d.ID, Epoch: d.Epoch, Slots: d.Slots()}
	f := r.raft.Apply(shard.EncodeConfigure(term, next), DataTimeouts.Heartbeat)
	return until(r.stop, f) && r.state.Stats().Descriptor.Epoch >= d.Epoch
}

// Carry does what an operator's step demands of the group, which this replica leads. current
// returns the operator as it is at a time after the call: no other step runs here meanwhile, so
// none that is over can be done once more. Doing a step twice is harmless. It returns the last
// index of the log.
func (r *Replica) Carry(ctx context.Context,
	current func(context.Context) (*cluster.Operator, error)) (uint64, error) {
	end, err := r.beginStep(ctx)
	if err != nil {
		return 0, err
	}
	defer end()
	o, err := current(ctx)
	if err != nil {
		return 0, err
	}
	err = r.membership().Carry(ctx, o)
	return r.raft.LastIndex(), err
}

// beginStep waits until no other step of an operator runs here.
func (r *Replica) beginStep(ctx context.Context) (end func(), err error) {
	select {
	case r.changing <- struct{}{}:
		return func() { <-r.changing }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (r *Replica) membership() *Membership {
	return &Membership{Name: cluster.GroupName(r.id), Raft: r.raft, Fence: r.fence,
		Leading: &r.leading,
		Trans:   r.trans, Silence: DataTimeouts.Heartbeat, Gave: func() { r.transfers.Add(1) }}
}
