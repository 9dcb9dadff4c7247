package group

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/node/transport"
)

// The watchdog looks at every group now and then. One that makes no progress although nothing
// outside of it is in the way is restarted; see restart. A quorum that is not there, a follower
// that refuses entries and a full disk are in the way.

// Bounds are how long something may take until it counts as stuck. Zero values are the usual ones.
type Bounds struct {
	Tick    time.Duration
	Idle    time.Duration // no progress of the group
	InStore time.Duration // one call in the state machine
	Revoke  time.Duration // calls under way, when the group is restarted
	Again   time.Duration // between two restarts, doubled each time
}

func (b Bounds) orDefault() Bounds {
	if b.Tick == 0 {
		return Bounds{Tick: 5 * time.Second, Idle: 20 * time.Second, InStore: 2 * time.Minute,
			Revoke: 10 * time.Second, Again: time.Minute}
	}
	return b
}

// Ward is a group that the watchdog looks after.
type Ward struct {
	Name    string // stays the same when the group is restarted
	Pulse   *Pulse
	Restart func(why string, most time.Duration)
	Fatal   func(error) // ends the process
}

// Pulse is one generation of a group as the watchdog feels it.
type Pulse struct {
	Raft      *raft.Raft
	Leading   *Leadership
	Trans     *transport.GroupTransport
	Fence     *Fence
	Heartbeat time.Duration // the time-out
	Stop      chan struct{} // closed when the group ends
	// Making, if set, tells whether a follower waits for something that the leader makes for it.
	Making func() bool

	vitals
}

// Apply hands a command to Raft. Whoever waits for its end tells the watchdog of it, too.
func (p *Pulse) Apply(command []byte, within time.Duration) raft.ApplyFuture {
	done := p.proposing()
	return &watchedFuture{ApplyFuture: Ending(p.Raft.Apply(command, within), p.Stop),
		done: done}
}

type watchedFuture struct {
	raft.ApplyFuture
	done func(error)
	once sync.Once
}

// Error implements raft.Future.
func (f *watchedFuture) Error() error {
	err := f.ApplyFuture.Error()
	f.once.Do(func() { f.done(err) })
	return err
}

// vitals is what is noted for the watchdog. Times are nanoseconds since 1970, 0 for none.
type vitals struct {
	asked   atomic.Int64 // first proposal after the last one that was answered
	last    atomic.Int64 // newest proposal
	pending atomic.Int64 // proposals that wait
	probe   atomic.Int64 // when the main loop was asked for a sign of life that it has not given
}

// proposing notes a proposal; done notes how it ended for the proposer.
func (v *vitals) proposing() (done func(error)) {
	now := time.Now().UnixNano()
	v.asked.CompareAndSwap(0, now)
	v.last.Store(now)
	v.pending.Add(1)
	return func(err error) {
		v.pending.Add(-1)
		if !unanswered(err) {
			v.asked.Store(0)
		}
	}
}

// unanswered tells whether the end of a proposal says nothing of whether the group works.
func unanswered(err error) bool {
	return errors.Is(err, raft.ErrLeadershipTransferInProgress) ||
		errors.Is(err, raft.ErrEnqueueTimeout) ||
		errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// sample is a replica at one moment.
type sample struct {
	leads, ready          bool // by Raft's word; with the barrier of its term applied
	term                  uint64
	last, commit, applied uint64
	held                  uint64        // a leader's: what the logs of a quorum hold in its term
	stuck                 string        // the call in the state machine that is quiet for longest
	quiet                 time.Duration // for how long
	trying                bool          // somebody proposes
	unserved, mute        time.Duration // no proposal was answered; the main loop gives no sign
	starving              []string      // peers that answer and lack entries, which are not sent
}

// sample looks at the group and asks the main loop of a follower, or of a leader in doubt, for a
// sign of life.
func (p *Pulse) sample(now time.Time) sample {
	v := &p.vitals
	since := func(at int64) time.Duration {
		if at == 0 {
			return 0
		}
		return now.Sub(time.Unix(0, at))
	}
	s := sample{leads: p.Raft.State() == raft.Leader, ready: p.Leading.Term() != 0,
		term: p.Raft.CurrentTerm(), commit: p.Raft.CommitIndex(), applied: p.Raft.AppliedIndex(),
		last: p.Raft.LastIndex()}
	s.stuck, s.quiet = p.Fence.busy(now)
	s.trying = v.pending.Load() > 0 || since(v.last.Load()) < WriteDeadline
	s.unserved, s.mute = since(v.asked.Load()), since(v.probe.Load())
	if s.leads {
		s.held, s.starving = p.peers(now, s)
	}
	if (!s.leads || s.unserved > 0 || !s.ready) && v.probe.CompareAndSwap(0, now.UnixNano()) {
		go func() {
			_ = Ending(p.Raft.VerifyLeader(), p.Stop).Error() // any answer will do
			v.probe.Store(0)
		}()
	}
	return s
}

// peers returns the index up to which a quorum has the leader's log, and the peers that it should
// send entries and has not tried to.
func (p *Pulse) peers(now time.Time, s sample) (held uint64, starving []string) {
	conf := p.Raft.GetConfiguration()
	if conf.Error() != nil {
		return 0, nil
	}
	making := p.Making != nil && p.Making()
	var match []uint64
	for _, peer := range conf.Configuration().Servers {
		self := string(peer.ID) == string(p.Trans.LocalAddr())
		has := s.last
		if !self {
			has = p.Trans.Match(peer.ID, s.term)
		}
		if peer.Suffrage == raft.Voter {
			match = append(match, has)
		}
		tried := p.Trans.Tried(peer.ID)
		if !self && !making && p.caughtUp(peer.ID) && has < s.last &&
			now.Sub(tried) > WriteDeadline {
			starving = append(starving, string(peer.ID))
		}
	}
	if len(match) == 0 {
		return 0, starving
	}
	slices.Sort(match)
	return match[(len(match)-1)/2], starving
}

// caughtUp tells whether a peer has answered this leader lately.
func (p *Pulse) caughtUp(peer raft.ServerID) bool {
	seen := p.Trans.ConfirmedSince(peer, p.Raft.CurrentTerm())
	return time.Since(seen) < 2*p.Heartbeat
}

// watch remembers since when a group has stood still, in each of the ways that it can.
type watch struct {
	group    *Pulse // of which it remembers
	seen     sample
	since    map[string]time.Time // way of standing still -> when it began
	restarts int
	notUntil time.Time
}

// judge takes a sample and returns why the group is to be restarted, "" if it is not. stuck is a
// call inside the state machine that nothing can be done about in this process.
func (w *watch) judge(now time.Time, s sample, b Bounds) (wedged, stuck string) {
	switch text := fmt.Sprintf("%s: nothing for %v", s.stuck, s.quiet.Round(time.Second)); {
	case s.quiet <= b.InStore || s.stuck == installing && s.quiet <= 5*b.InStore:
	case s.stuck == receiving: // it is the sender that is silent
		return text, ""
	default:
		return "", text
	}
	old := w.seen
	w.seen = s
	same := s.leads == old.leads && s.term == old.term && w.since != nil
	busy := s.stuck != "" // its end is waited for, and a snapshot keeps the main loop
	still := map[string]bool{
		"the main loop gives no sign of life": s.mute > b.Tick && !busy,
		"committed entries are not applied": same && !busy && s.commit > s.applied &&
			s.applied == old.applied,
		"it leads and does not commit what a quorum has": same && s.leads && s.held > s.commit &&
			s.commit == old.commit,
		"it leads and never finished to begin": same && s.leads && !s.ready && s.last == s.commit,
		"it leads and answers no proposal": same && s.leads && s.trying && s.unserved > b.Tick &&
			s.last == s.commit && !busy,
		fmt.Sprintf("entries are not sent to %v", s.starving): same && s.leads &&
			len(s.starving) > 0,
	}
	began := map[string]time.Time{}
	for what, is := range still {
		if !is {
			continue
		}
		began[what] = now
		if t, ok := w.since[what]; ok {
			began[what] = t
		}
		if now.Sub(began[what]) >= b.Idle && (wedged == "" || what < wedged) {
			wedged = what
		}
	}
	w.since = began
	return wedged, ""
}

// Watch restarts the groups that are wedged until ctx ends.
func (g *Set) Watch(ctx context.Context) {
	Watch(ctx, g.deps.bounds, func() []Ward {
		open, _ := g.List()
		wards := make([]Ward, len(open))
		for i, r := range open {
			wards[i] = Ward{Name: "shard " + r.label, Pulse: r.pulse, Fatal: r.fatal,
				Restart: func(why string, most time.Duration) { g.restart(r, why, most) }}
		}
		return wards
	})
}

// Watch looks after groups until ctx ends. wards returns those that run.
func Watch(ctx context.Context, b Bounds, wards func() []Ward) {
	b = b.orDefault()
	tick := time.NewTicker(b.Tick)
	defer tick.Stop()
	all, last := map[string]*watch{}, time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		now := time.Now()
		paused := now.Sub(last) > b.Tick+b.Idle/4 // the process did not run: nobody could answer
		last = now
		for _, r := range wards() {
			w := all[r.Name]
			if w == nil {
				w = &watch{}
				all[r.Name] = w
			}
			if w.group != r.Pulse || paused {
				w.group, w.since, w.seen = r.Pulse, nil, sample{}
			}
			w.look(&r, now, b)
		}
	}
}

// look judges one group and acts.
func (w *watch) look(r *Ward, now time.Time, b Bounds) {
	why, stuck := w.judge(now, r.Pulse.sample(now), b)
	if stuck != "" {
		r.Fatal(fmt.Errorf("%s: a call is stuck inside the store: %s", r.Name, stuck))
		return
	}
	if why == "" || now.Before(w.notUntil) {
		return
	}
	w.notUntil = now.Add(b.Again << min(w.restarts, 4))
	w.restarts++
	r.Restart(why, b.Revoke)
}
