package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// fault is something that can be done to a cluster, and be taken back.
type fault struct {
	kind string
	// do begins it on drawn targets and returns their names and how to end it; the end returns what
	// the fault did.
	do func(w *world, r *rand.Rand) (targets []string, end func() history.Effect)
}

// faults lists what a nemesis draws from.
func faults() []fault {
	return []fault{
		{"kill", func(w *world, r *rand.Rand) ([]string, func() history.Effect) {
			return w.crashSome(r, crashKill, 1)
		}},
		{"power", func(w *world, r *rand.Rand) ([]string, func() history.Effect) {
			return w.crashSome(r, crashPower, 1+r.IntN(len(w.machines)))
		}},
		{"partition", cutSome(func(w *world, r *rand.Rand) [][2]string {
			victim := w.machines[r.IntN(len(w.machines))].name
			return w.between(func(a, b string) bool { return a == victim || b == victim })
		})},
		{"one-way", cutSome(func(w *world, r *rand.Rand) [][2]string {
			victim := w.machines[r.IntN(len(w.machines))].name
			return w.between(func(a, _ string) bool { return a == victim })
		})},
		{"link", cutSome(func(w *world, r *rand.Rand) [][2]string {
			i := r.IntN(len(w.machines))
			if len(w.machines) > 3 { // two nodes may have nothing to tell each other
				i = w.busiest()
			}
			j := (i + 1 + r.IntN(len(w.machines)-1)) % len(w.machines)
			return [][2]string{{w.machines[i].name, w.machines[j].name}}
		})},
		{"pause", cutSome(func(w *world, r *rand.Rand) [][2]string {
			victim := w.machines[r.IntN(len(w.machines))].name
			return append(w.between(func(a, b string) bool { return a == victim || b == victim }),
				w.withClients(victim)...)
		})},
		{"slow", slowSome},
		{"flaky", flakySome},
		{"apply", slowApply},
		{"frozen", freeze},
		{"transfer", transfer},
		{"fsync", failSync},
	}
}

// kinds lists the faults that the plan allows.
func (p *Plan) kinds() []fault {
	return slices.DeleteFunc(faults(), func(f fault) bool {
		return p.Only != "" && p.Only != reshardFault && p.Only != f.kind
	})
}

// cutSome makes a fault of directions that are cut.
func cutSome(draw func(*world, *rand.Rand) [][2]string) func(*world, *rand.Rand) ([]string,
	func() history.Effect) {
	return func(w *world, r *rand.Rand) ([]string, func() history.Effect) {
		var links []*link
		var names []string
		before := int64(0)
		for _, pair := range draw(w, r) {
			l := w.net.link(pair[0], pair[1])
			before += l.held.Load()
			l.sever()
			links = append(links, l)
			names = append(names, pair[0]+">"+pair[1])
		}
		held := func() int64 {
			sum := -before
			for _, l := range links {
				sum += l.held.Load()
			}
			return sum
		}
		return names, func() history.Effect {
			await(func() bool { return held() > 0 })
			for _, l := range links {
				l.mend()
			}
			return history.Effect{"held": held()}
		}
	}
}

// slowSome slows all directions between nodes down, each by its own measure.
func slowSome(w *world, r *rand.Rand) ([]string, func() history.Effect) {
	var links []*link
	before := int64(0)
	for _, pair := range w.between(func(string, string) bool { return true }) {
		l := w.net.link(pair[0], pair[1])
		before += l.held.Load()
		l.slowDown(time.Duration(1+r.IntN(80)) * time.Millisecond)
		links = append(links, l)
	}
	return []string{"all"}, func() history.Effect {
		delayed := -before
		for _, l := range links {
			delayed += l.held.Load()
			l.slowDown(0)
		}
		return history.Effect{"delayed": delayed}
	}
}

// flakySome lets single messages be lost, doubled and overtaken, between nodes and with clients.
func flakySome(w *world, r *rand.Rand) ([]string, func() history.Effect) {
	pairs := w.between(func(string, string) bool { return true })
	for _, m := range w.machines {
		pairs = append(pairs, w.withClients(m.name)...)
	}
	oneIn := 4 + r.IntN(40)
	before := int64(0)
	var links []*link
	for _, pair := range pairs {
		l := w.net.link(pair[0], pair[1])
		before += l.held.Load()
		l.unreliable(oneIn)
		links = append(links, l)
	}
	met := func() int64 {
		sum := -before
		for _, l := range links {
			sum += l.held.Load()
		}
		return sum
	}
	return []string{"all"}, func() history.Effect {
		await(func() bool { return met() > 0 })
		for _, l := range links {
			l.unreliable(0)
		}
		return history.Effect{"accidents": met()}
	}
}

// effectWithin is how long the end of a fault waits for something to happen to.
const effectWithin = 10 * time.Second

// await returns when a fault has done something, or will not.
func await(did func() bool) {
	for end := time.Now().Add(effectWithin); !did() && time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond)
	}
}

// slowApply lets some nodes take their time to apply entries.
func slowApply(w *world, r *rand.Rand) ([]string, func() history.Effect) {
	var names []string
	var slow []*machine
	before := int64(0)
	for _, i := range r.Perm(len(w.machines))[:1+r.IntN(len(w.machines)-1)] {
		m := w.machines[i]
		before += m.slow.times.Load()
		m.slow.pause.Store(int64(time.Duration(10+r.IntN(500)) * time.Millisecond))
		slow, names = append(slow, m), append(names, m.name)
	}
	slowed := func() int64 {
		times := -before
		for _, m := range slow {
			times += m.slow.times.Load()
		}
		return times
	}
	return names, func() history.Effect {
		await(func() bool { return slowed() > 0 })
		for _, m := range slow {
			m.slow.pause.Store(0)
		}
		return history.Effect{"slowed": slowed()}
	}
}

// busiest returns the node that leads most.
func (w *world) busiest() (node int) {
	for i, m := range w.machines {
		if w.terms.leads(m.name) > w.terms.leads(w.machines[node].name) {
			node = i
		}
	}
	return node
}

// freeze does to the node that leads most what stopping its process does, as far as that can be
// done: the main loops of its groups hang in the disk, so that it believes to lead, and the other
// nodes do not hear of it. Clients do: some see that node only, others all but that one.
func freeze(w *world, r *rand.Rand) ([]string, func() history.Effect) {
	victim := w.busiest()
	m := w.machines[victim]
	m.mu.Lock()
	arm := m.arm
	m.mu.Unlock()
	before := arm.stalls.Load()
	until := time.Now().Add(3 * time.Second)
	arm.until.Store(until.UnixNano()) // sooner than the log's deadline
	leave := w.witness(victim)
	time.Sleep(300 * time.Millisecond) // until writes hang
	_, mend := cutSome(func(w *world, _ *rand.Rand) [][2]string {
		return w.between(func(a, b string) bool { return a == m.name || b == m.name })
	})(w, r)
	return []string{m.name}, func() history.Effect {
		time.Sleep(time.Until(until))
		leave()
		effect := mend()
		effect["stalled"] = arm.stalls.Load() - before
		return effect
	}
}

// transferWithin bounds one request to hand the shards over.
const transferWithin = 2 * time.Second

// transfer has the shards handed over again and again, while replicas take their time to apply.
func transfer(w *world, r *rand.Rand) ([]string, func() history.Effect) {
	_, fast := slowApply(w, r)
	c, err := w.dial()
	if err != nil {
		w.wrong("%v", err)
		return nil, fast
	}
	var handed atomic.Int64
	pause := time.Duration(100+r.IntN(900)) * time.Millisecond
	ctx, stop := context.WithCancel(context.Background())
	var loop sync.WaitGroup
	loop.Go(func() {
		for pace.Sleep(ctx, pause) == nil {
			soon, cancel := context.WithTimeout(ctx, transferWithin)
			resp, _ := c.TransferLeader(soon, &adminv1.TransferLeaderRequest{AllShards: true})
			cancel()
			for _, t := range resp.GetTransfers() {
				if t.GetError() == "" && t.GetToNodeId() != t.GetFromNodeId() {
					handed.Add(1)
				}
			}
		}
	})
	return []string{"all"}, func() history.Effect {
		await(func() bool { return handed.Load() > 0 })
		stop()
		loop.Wait()
		_ = c.Close()
		fast()
		return history.Effect{"handed": handed.Load()}
	}
}

// failSync lets the syncs of a node's Raft log fail: its process must end.
func failSync(w *world, r *rand.Rand) ([]string, func() history.Effect) {
	m := w.machines[r.IntN(len(w.machines))]
	arm := m.armDisk()
	if arm == nil {
		return []string{m.name}, func() history.Effect { return nil }
	}
	return []string{m.name}, func() history.Effect {
		await(func() bool { return arm.fails.Load() > 0 })
		failed := arm.fails.Load()
		if failed > 0 {
			await(func() bool { return m.running() == nil })
		}
		if failed > 0 && m.running() != nil {
			w.wrong("%s lives on after its log was not synced", m.name)
		}
		arm.on.Store(false)
		w.bring(m)
		return history.Effect{"failed": failed}
	}
}

// crashSome ends some nodes; they come back at the end of the fault.
func (w *world) crashSome(r *rand.Rand, how, n int) ([]string, func() history.Effect) {
	var names []string
	var down []*machine
	for _, i := range r.Perm(len(w.machines))[:n] {
		if m := w.machines[i]; m.crash(how) {
			down = append(down, m)
			names = append(names, m.name)
		}
	}
	return names, func() history.Effect {
		for _, m := range down {
			w.bring(m)
		}
		return history.Effect{"crashed": int64(len(down))}
	}
}

// between returns the directions between nodes that are wanted.
func (w *world) between(wanted func(from, to string) bool) (out [][2]string) {
	for _, a := range w.machines {
		for _, b := range w.machines {
			if a != b && wanted(a.name, b.name) {
				out = append(out, [2]string{a.name, b.name})
			}
		}
	}
	return out
}

// withClients returns the directions between a node and all clients.
func (w *world) withClients(name string) (out [][2]string) {
	for _, c := range w.clientNames() {
		out = append(out, [2]string{name, c}, [2]string{c, name})
	}
	return out
}

// rage draws one fault after the other until the time is over; at least one.
func (w *world) rage(ctx context.Context, r *rand.Rand, until time.Time) {
	all := w.plan.kinds()
	for {
		if pace.Sleep(ctx, time.Duration(100+r.IntN(1500))*time.Millisecond) != nil {
			return
		}
		f := all[r.IntN(len(all))]
		targets, end := f.do(w, r)
		open := w.rec.Fault(f.kind, targets...)
		lasts := time.Duration(200+r.IntN(3500)) * time.Millisecond
		_ = pace.Sleep(ctx, max(200*time.Millisecond, min(lasts, time.Until(until))))
		effect := end()
		w.effects.add(f.kind, effect)
		open.End(effect, "")
		if !time.Now().Before(until) {
			return
		}
	}
}
