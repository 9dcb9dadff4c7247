//go:build linux

package campaign

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/codegraphdb/codegraph/chaos/rig"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

// Options describe a chunk's run inside of a sandbox.
type Options struct {
	Chunk
	Commit string
	Out    string // directory of the result
	Work   string // directory for what is deleted afterwards
	Bin    string // directory of codegraphd
	Shards int    // default 4
	// State is how much state a node has before it is restarted; default 1 GB.
	State int64
	Log   func(format string, args ...any)
}

// run is a chunk under way.
type run struct {
	Options
	rig    *rig.Rig
	rng    *rand.Rand
	result *Result
}

const (
	healthyWithin = time.Minute
	outageMost    = 30 * time.Second // an outage of more is an error
	keptErrors    = 10
)

// Run runs a chunk and stores its result, also of one that was not done whole. The error says why.
func Run(ctx context.Context, opts Options) (err error) {
	if opts.Shards == 0 {
		opts.Shards = 4
	}
	if opts.State == 0 {
		opts.State = restartState
	}
	rounds := map[string]func(*run, context.Context) error{Failover: (*run).failover,
		Stall: (*run).failover, Follower: (*run).followers, Restart: (*run).restarts}[opts.Kind]
	if rounds == nil {
		return graph.Errorf("campaign.Run", graph.KindInvalid, "there is no campaign %q", opts.Kind).
			WithRemedy("one of failover, stall, follower, restart")
	}
	if opts.Kind == Follower {
		opts.Shards = 1 // with more of them every node leads one
	}
	if err := os.MkdirAll(opts.Out, 0o755); err != nil {
		return err
	}
	r := &run{Options: opts, rng: rand.New(rand.NewPCG(opts.Seed, 0)),
		result: &Result{Chunk: opts.Chunk, Commit: opts.Commit}}
	r.rig, err = rig.New(rig.Options{Work: opts.Work, Bin: opts.Bin, Shards: opts.Shards,
		Disks: opts.Kind == Stall, ReadyWithin: healthyWithin})
	if err != nil {
		return err
	}
	began := time.Now()
	if err = r.rig.StartAll(ctx); err == nil {
		err = rounds(r, ctx)
	}
	if err != nil {
		r.note(err)
	}
	r.result.Took = time.Since(began)
	return errors.Join(err, r.result.write(opts.Out), r.rig.SaveLogs(filepath.Join(opts.Out, "logs")),
		r.rig.Close())
}

// note keeps an error.
func (r *run) note(err error) {
	r.Log("%v", err)
	if len(r.result.Errors) < keptErrors {
		r.result.Errors = append(r.result.Errors, err.Error())
	}
}

// failover makes rounds in which leaders are lost.
func (r *run) failover(ctx context.Context) error {
	p, err := newProber(ctx, r.rig)
	if err != nil {
		return err
	}
	defer p.close()
	probing, stop := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		p.run(probing)
	}()
	defer func() {
		stop()
		<-ended
		r.result.Requests, r.result.Failed = p.sent, p.failed
	}()
	for n := range r.Rounds {
		if err := r.lose(ctx, p, n+1); err != nil {
			return fmt.Errorf("round %d: %w", n+1, err)
		}
		r.result.Done++
	}
	return nil
}

// lose takes the node away that leads most shards and measures how long each of them is without.
func (r *run) lose(ctx context.Context, p *prober, round int) error {
	if err := r.rig.WaitHealthy(ctx); err != nil {
		return err
	}
	// Any phase of heartbeats and elections.
	if err := pace.Sleep(ctx, time.Duration(r.rng.IntN(500))*time.Millisecond); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, outageMost)
	defer cancel()
	p.forget()
	if err := p.warm(ctx); err != nil {
		return err
	}
	leaders, err := r.rig.LeaderOf(ctx)
	if err != nil {
		return err
	}
	node := r.victim(leaders)
	led := ledBy(leaders, node)
	began := time.Now() // before the fault (CP2)
	heal, err := r.hurt(node)
	if err != nil {
		return err
	}
	var errs []error
	var took []string
	for _, shard := range led {
		d, err := p.after(ctx, shard, began)
		if errs = append(errs, err); err == nil {
			took = append(took, d.Round(time.Millisecond).String())
			r.result.Outages = append(r.result.Outages, Outage{round, rig.Name(node), shard, d.Seconds()})
		}
	}
	r.Log("%s %d: %s led %v: %v", r.Kind, round, rig.Name(node), led, took)
	return errors.Join(append(errs, heal())...)
}

// victim chooses the node that leads most shards, one of them if there are several.
func (r *run) victim(leaders map[uint64]int) int {
	best, most := 0, -1
	for _, node := range r.rng.Perm(r.rig.Size()) {
		if n := len(ledBy(leaders, node)); n > most {
			best, most = node, n
		}
	}
	return best
}

// hurt makes the fault of a round and returns what heals it.
func (r *run) hurt(node int) (heal func() error, err error) {
	if r.Kind == Stall {
		r.rig.Excuse(node) // it gives up
		err := r.rig.Disk(node).Freeze()
		return func() error {
			return errors.Join(r.rig.Disk(node).Thaw(), r.rig.Revive(node))
		}, err
	}
	killed, err := r.rig.KillNodes(node)
	if err == nil && killed != 1 {
		err = fmt.Errorf("%s was not killed", rig.Name(node))
	}
	return func() error { return r.rig.Revive(node) }, err
}
