package sim

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/chaos/check"
	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/chaos/workload"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// Result is what became of a seed.
type Result struct {
	Plan      Plan
	Problems  []string // what is wrong; none: the seed passes
	Verdict   string   // of the checkers, as text
	Wrong     []string // checkers that found a mistake
	Virtual   time.Duration
	OK        int // operations acknowledged
	Failed    int
	Unknown   int
	Faults    map[string]int // with effect, by kind
	Idle      map[string]int // without
	Elections int
	History   []byte        `json:"-"`
	CPU       time.Duration // real, of all processors
	Broken    bool          // it did not come to its end: the figures are missing
}

const (
	foundWithin = 30 * time.Second
	setupWithin = 60 * time.Second
	healWithin  = 30 * time.Second
	finalWithin = 60 * time.Second
	rest        = 2 * time.Second // at most, of a worker between two operations
	lateWithin  = time.Minute     // what outlives its node has a deadline: it ends by then
)

// Run simulates a plan. It is called in a bubble of testing/synctest. The logs of the nodes go to
// logs, unless that is nil.
func Run(p Plan, logs slog.Handler) *Result {
	time.Sleep(30 * 365 * 24 * time.Hour) // a bubble begins in 2000, processes began later
	w := newWorld(p, logs)
	res := &Result{Plan: p}
	err := w.live(context.Background())
	if err != nil {
		w.wrong("%v", err)
	}
	res.Virtual = time.Since(w.began)
	w.end()
	for _, m := range w.machines {
		if m.died != nil {
			w.wrong("%s ended by itself: %v", m.name, m.died)
		}
	}
	time.Sleep(lateWithin)
	close(w.net.work)
	w.judge(res)
	for _, m := range res.below() {
		w.wrong("below the minima: %s", m)
	}
	res.Problems = w.problems
	return res
}

// work is a workload of the run.
type work struct {
	workload.Workload
	name   string
	weight int // its share of the operations
}

// live drives the cluster through its phases.
func (w *world) live(ctx context.Context) error {
	soon, cancel := context.WithTimeout(ctx, foundWithin)
	defer cancel()
	if err := w.found(soon); err != nil {
		return err
	}
	shards, err := w.shards(soon)
	if err != nil {
		return err
	}
	w.env = &workload.Env{Writers: w.plan.Writers, Nodes: len(w.machines), Dial: w.dial,
		ShardOf: shardOf(shards)}
	cfg := check.Config{Replicas: 3, MinRate: 1, Timeout: 20 * time.Second}
	for _, s := range shards {
		w.env.Shards = append(w.env.Shards, s.GetId())
	}
	works, checkers, err := w.choose(&cfg)
	if err != nil {
		return err
	}
	w.rec = history.NewRecorder(&w.file, history.Head{Cell: "sim", Workload: checkers,
		Nemesis: "all", Seed: int64(w.plan.Seed), Note: w.plan.String(), Config: cfg.Raw()},
		history.Options{FlushEvery: time.Hour})
	w.env.Rec, w.works = w.rec, works
	err = w.traffic(ctx, works)
	if cerr := w.rec.Close(); err == nil {
		err = cerr
	}
	return err
}

// choose makes the workloads of the plan.
func (w *world) choose(cfg *check.Config) (works []*work, checkers string, err error) {
	for _, name := range w.plan.Workloads {
		made, err := workload.New(name)
		if err != nil {
			return nil, "", err
		}
		if c, ok := made.(workload.Configured); ok {
			c.Configure(cfg)
		}
		works = append(works, &work{Workload: made, name: name, weight: weightOf(name)})
		checkers += " " + made.Checkers()
	}
	return works, checkers, nil
}

// weightOf gives imports a smaller share: one costs ten entries of the logs, a transaction two.
func weightOf(name string) int {
	switch name {
	case "W2", "W5", "W7":
		return 1
	}
	return 3
}

// traffic runs the phases: clean, faults, healed, final.
func (w *world) traffic(ctx context.Context, works []*work) error {
	setup, cancel := context.WithTimeout(ctx, setupWithin)
	defer cancel()
	for _, k := range works {
		if err := k.Setup(setup, w.env); err != nil {
			return fmt.Errorf("set-up: %w", err)
		}
	}
	w.rec.Phase(history.Clean)
	stop, end := context.WithCancel(ctx)
	defer end()
	var all sync.WaitGroup
	defer all.Wait()
	for _, k := range works {
		w.weights += k.weight * (w.plan.Writers + w.plan.Readers)
	}
	for i, k := range works {
		if err := w.employ(stop, ctx, k, uint64(i), &all); err != nil {
			return err
		}
	}
	_ = pace.Sleep(ctx, w.plan.Clean)
	w.rec.Phase(history.Faults)
	endReshard := w.reshard(ctx)
	w.rage(ctx, rand.New(rand.NewPCG(w.plan.Seed, 4)), w.began.Add(w.plan.Faults))
	for _, m := range w.machines {
		w.bring(m)
	}
	endReshard()
	w.rec.Phase(history.Healed)
	heal, cancel := context.WithTimeout(ctx, healWithin)
	defer cancel()
	if err := w.healthy(heal); err != nil {
		end()
		return err
	}
	w.finishTraffic(heal)
	end()
	all.Wait()
	w.rec.Phase(history.Final)
	final, cancel := context.WithTimeout(ctx, finalWithin)
	defer cancel()
	return w.final(final, works)
}

// employ starts the workers of a workload.
func (w *world) employ(stop, ctx context.Context, k *work, i uint64, all *sync.WaitGroup) error {
	for id := range w.plan.Writers + w.plan.Readers {
		worker, err := w.env.NewWorker(id, w.plan.Seed<<8+i)
		if err != nil {
			return err
		}
		all.Go(func() {
			defer worker.Close()
			for stop.Err() == nil {
				k.Op(ctx, worker)
				_ = pace.Sleep(stop, w.pause(worker.Rand, k.weight))
			}
		})
	}
	return nil
}

// pause draws how long a worker rests, so that together they get done what the plan wants in time.
func (w *world) pause(r *rand.Rand, weight int) time.Duration {
	mean := rest
	if missing := w.missing(); missing > 0 {
		left := max(0, w.plan.Until-time.Second-time.Since(w.began)) // the last take a moment
		mean = left * time.Duration(w.weights) / time.Duration(missing*weight)
		mean = min(max(mean, 50*time.Millisecond), rest)
	}
	return mean/2 + time.Duration(r.Int64N(int64(mean)))
}

// missing is how many operations are still to be acknowledged.
func (w *world) missing() int {
	return w.plan.Acked + int(w.witnessed.Load()) - w.rec.Acknowledged()
}

// finishTraffic waits until the time of the plan is over and its operations are done; two seconds
// belong to a cluster that is whole.
func (w *world) finishTraffic(ctx context.Context) {
	pause := max(2*time.Second, w.plan.Until-time.Since(w.began))
	for pace.Sleep(ctx, pause) == nil && w.missing() > 0 {
		pause = 100 * time.Millisecond
	}
}

// final reads everything through each node and compares all replicas.
func (w *world) final(ctx context.Context, works []*work) error {
	for i, m := range w.machines {
		env := *w.env
		env.Dial = func(...int) (*codegraph.Client, error) { return w.dial(i) }
		worker, err := env.NewWorker(w.plan.Writers+w.plan.Readers+i, w.plan.Seed)
		if err != nil {
			return err
		}
		for _, k := range works {
			if err := k.Final(ctx, worker); err != nil {
				w.wrong("final reads through %s: %v", m.name, err)
			}
		}
		worker.Close()
	}
	return w.digests(ctx)
}

// digests records the digests of all replicas until all replicas of a shard are at one index.
func (w *world) digests(ctx context.Context) error {
	for {
		shards, err := w.shards(ctx)
		if err == nil && workload.RecordShards(w.rec, shards) {
			return nil
		}
		if serr := pace.Sleep(ctx, 200*time.Millisecond); serr != nil {
			return fmt.Errorf("replicas are not even after the heal: %w", errors.Join(err, serr))
		}
	}
}

// judge puts the checkers to the history.
func (w *world) judge(res *Result) {
	res.Faults, res.Idle, res.Elections = w.effects.did, w.effects.none, w.terms.elections()
	res.History = w.file.Bytes()
	h, err := history.Read(bytes.NewReader(res.History))
	if err != nil {
		w.wrong("history: %v", err)
		return
	}
	for i := range h.Ops {
		switch h.Ops[i].Outcome {
		case history.OK:
			res.OK++
		case history.Fail:
			res.Failed++
		default:
			res.Unknown++
		}
	}
	checkers, err := check.For(h.Head.Workload)
	if err != nil {
		w.wrong("%v", err)
		return
	}
	cfg := check.Config{Replicas: 3, MinRate: 1, Timeout: 20 * time.Second}
	for _, name := range w.plan.Workloads {
		if made, err := workload.New(name); err == nil {
			if c, ok := made.(workload.Configured); ok {
				c.Configure(&cfg)
			}
		}
	}
	v := check.Run(h, append(checkers, check.Digests(), check.Effects()), cfg)
	if res.Verdict = v.String(); v.Valid != check.True {
		w.wrong("the verdict of the checkers is %s", v.Valid)
	}
	for i := range v.Results {
		if v.Results[i].Valid == check.False {
			res.Wrong = append(res.Wrong, v.Results[i].Checker)
		}
	}
}
