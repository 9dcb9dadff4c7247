package reads

import (
	"context"
	"slices"
	"time"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/planted"
	"github.com/codegraphdb/codegraph/node/closed"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/shard"
)

// lateWithin limits a strong read of a shard that has stopped closing timestamps.
const lateWithin = 2 * time.Second

func (s *Fanout) openReader(ctx context.Context, d *cluster.Descriptor, trust bool) (
	Reader, error) {
	need := s.view.MinAppliedOf(d.ID)
	if s.view.By != views.Any {
		index, known := s.router.cluster.ClosedIndex(d.ID, s.view.At)
		if s.view.By == views.Leaders || !known {
			return s.router.troubles.Try(Way{Shard: d.ID, Leader: true},
				func() (Reader, error) { return s.strongReader(ctx, d) })
		}
		need = max(need, index)
	}
	if planted.On(planted.EarlyRevision) {
		need = 0
	}
	if trust && s.elsewhere(d.ID) && !s.router.troubles.Has(Way{Shard: d.ID}) {
		if order := s.router.readOrder(d); len(order) > 0 && !s.router.troubles.Avoided(order[0]) {
			if r, err := s.newRemote(order[0], d, need); err == nil {
				return r, nil
			}
		}
	}
	return s.router.troubles.Try(Way{Shard: d.ID},
		func() (Reader, error) { return s.anyReader(ctx, d, need) })
}

// anyReader returns a reader of any replica that has applied what the view needs, our own first.
func (s *Fanout) anyReader(ctx context.Context, d *cluster.Descriptor, need uint64) (
	Reader, error) {
	if now := s.router.cluster.Map().Shard(d.ID); now != nil && now.Lo == d.Lo &&
		now.Hi == d.Hi {
		d = now // its replicas may be others than when the query began
	}
	local := s.router.cluster.Replica(d.ID)
	if local != nil {
		grace, cancel := context.WithTimeout(ctx, s.view.By.Grace())
		err := local.WaitApplied(grace, need)
		cancel()
		if err == nil {
			v, err := local.State().View(s.view.View())
			if !graph.IsKind(err, graph.KindUnavailable) { // else it is being taken away
				return v, err
			}
		}
	}
	var err error
	for _, target := range s.router.readOrder(d) {
		var r Reader
		if r, err = s.remoteReader(ctx, target, d, need, false); err == nil {
			return r, nil
		}
		if ctx.Err() == nil {
			s.router.troubles.Avoid(target)
		}
	}
	if local != nil { // nobody else: wait for our own
		if werr := local.WaitApplied(ctx, need); werr == nil {
			return local.State().View(s.view.View())
		}
	}
	return nil, graph.Errorf("node.read", graph.KindUnavailable,
		"shard %d: no replica can be read (last: %v)", d.ID, err).WithReason(graph.ReasonShard).
		WithRemedy("try again; `cgctl shard list` shows the replicas")
}

// remoteReader returns a reader of a node that answers and has applied enough, or leads.
func (s *Fanout) remoteReader(ctx context.Context, target string, d *cluster.Descriptor,
	need uint64, strong bool) (Reader, error) {
	r, err := s.newRemote(target, d, need)
	if err != nil {
		return nil, err
	}
	r.View.Strong = strong
	return r, r.Probe(ctx)
}

func (s *Fanout) newRemote(target string, d *cluster.Descriptor, need uint64) (*Remote,
	error) {
	client, err := s.router.cluster.Peer(target)
	return &Remote{Client: client, Node: target, Shard: d.ID, Epoch: d.Epoch,
		View: ViewToPeer(s.view.View(), need), Wrap: s.router.cluster.PeerError}, err
}

// strongReader returns a reader of a shard through its leader, confirmed after the view was made.
// A shard that the view did not wait for gets little time.
func (s *Fanout) strongReader(ctx context.Context, d *cluster.Descriptor) (Reader, error) {
	late := slices.IndexFunc(s.view.Late, func(l closed.Late) bool { return l.Shard == d.ID })
	if late >= 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, lateWithin)
		defer cancel()
	}
	if planted.On(planted.StaleLeader) {
		if r, err := s.router.cluster.Strong(ctx, d.ID, s.view.View()); err == nil {
			return r, nil
		}
	}
	var r Reader
	err := s.router.cluster.AskLeader(ctx, d.ID, func(ctx context.Context, node string) (err error) {
		if node == s.router.self {
			r, err = s.router.cluster.Strong(ctx, d.ID, s.view.View())
		} else {
			r, err = s.remoteReader(ctx, node, d, s.view.MinAppliedOf(d.ID), true)
		}
		return err
	})
	if err != nil && late >= 0 {
		err = graph.Errorf("node.read", graph.KindUnavailable, "shard %d has not responded for %s: %w",
			d.ID, s.view.Late[late].Age.Round(time.Second), err)
	}
	return r, err
}

// AwaitApplied waits until some replica of a shard has applied an index. A failure does not count
// against the shard, because the index comes from a client and may not exist.
func (s *Fanout) AwaitApplied(ctx context.Context, d *cluster.Descriptor, index uint64) error {
	r, err := s.anyReader(ctx, d, index)
	if v, own := r.(*shard.View); own {
		_ = v.Close()
	}
	return err
}
