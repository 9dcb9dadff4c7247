//go:build linux

package campaign

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	writev1 "github.com/codegraphdb/codegraph/api/codegraph/write/v1"
	"github.com/codegraphdb/codegraph/chaos/rig"
	"github.com/codegraphdb/codegraph/chaos/workload"
	"github.com/codegraphdb/codegraph/internal/pace"
)

const (
	users       = 6
	userPace    = 20 * time.Millisecond
	userWithin  = 10 * time.Second // of a request: more than any failover
	followerOff = 1500 * time.Millisecond
)

// user is an ordinary client.
type user struct {
	client *codegraph.Client
	vertex string

	requests, failed int
	slowest          time.Duration
	errs             []error
}

// followers kills, round after round, the node that leads nothing, beside ordinary clients.
func (r *run) followers(ctx context.Context) error {
	all, err := r.users(ctx)
	if err != nil {
		return err
	}
	using, stop := context.WithCancel(ctx)
	var busy sync.WaitGroup
	for _, u := range all {
		busy.Go(func() { u.run(using) })
	}
	for n := 0; n < r.Rounds && err == nil; n++ {
		if err = r.loseFollower(ctx, n+1); err == nil {
			r.result.Done++
		}
	}
	stop()
	busy.Wait()
	for _, u := range all {
		r.result.Requests += u.requests
		r.result.Failed += u.failed
		r.result.Slowest = max(r.result.Slowest, u.slowest.Seconds())
		for _, e := range u.errs {
			r.note(e)
		}
		_ = u.client.Close() // there is nothing left to lose
	}
	return err
}

// users makes the clients, each with a vertex.
func (r *run) users(ctx context.Context) (out []*user, err error) {
	infos, err := r.rig.Shards(ctx, false)
	if err != nil {
		return nil, err
	}
	keys, err := workload.Spread(ctx, r.rig.Client(), users, []uint64{infos[0].GetId()},
		shardOf(infos))
	for _, key := range keys {
		c, err := r.rig.Dial(codegraph.Options{})
		if err != nil {
			return nil, err
		}
		out = append(out, &user{client: c, vertex: key})
	}
	return out, err
}

// run writes, reads strongly and reads otherwise in turn.
func (u *user) run(ctx context.Context) {
	for n := 0; pace.Sleep(ctx, userPace) == nil; n++ {
		began := time.Now()
		err := u.ask(context.WithoutCancel(ctx), n)
		u.slowest = max(u.slowest, time.Since(began))
		u.requests++
		if err != nil {
			u.failed++
			u.errs = append(u.errs, fmt.Errorf("%s: %w", began.UTC().Format(time.StampMilli), err))
		}
	}
}

func (u *user) ask(ctx context.Context, n int) error {
	ctx, cancel := context.WithTimeout(ctx, userWithin)
	defer cancel()
	if n%3 == 0 {
		_, err := u.client.Mutate(ctx, &writev1.MutateRequest{Operations: []*writev1.Operation{
			workload.SetNumber(u.vertex, property, int64(n))}})
		return err
	}
	mode := queryv1.ReadMode_READ_MODE_STRONG
	if n%3 == 1 {
		mode = queryv1.ReadMode_READ_MODE_SNAPSHOT
	}
	resp, err := u.client.GetSymbol(ctx, &queryv1.GetSymbolRequest{Ref: codegraph.Ref(u.vertex),
		Options: &queryv1.ReadOptions{Mode: mode, Token: u.client.Token()}})
	if want := int64(n - n%3); err == nil && //nothing else writes it
		resp.GetSymbol().GetProperties()[property].GetIntValue() != want {
		err = fmt.Errorf("read %d, wrote %d", resp.GetSymbol().GetProperties()[property].GetIntValue(),
			want)
	}
	return err
}

// loseFollower kills the node that leads nothing, and starts it again.
func (r *run) loseFollower(ctx context.Context, round int) error {
	node, err := r.idle(ctx)
	if err != nil {
		return err
	}
	if killed, err := r.rig.KillNodes(node); err != nil || killed != 1 {
		return errors.Join(err, fmt.Errorf("%d nodes were killed", killed))
	}
	r.Log("follower %d: %s", round, rig.Name(node))
	if err := pace.Sleep(ctx, followerOff); err != nil {
		return err
	}
	if err := r.rig.Revive(node); err != nil {
		return err
	}
	return r.rig.WaitHealthy(ctx)
}

// idle waits until a node leads neither a shard nor the meta group.
func (r *run) idle(ctx context.Context) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, healthyWithin)
	defer cancel()
	for {
		leads, meta, err := r.rig.Leaders(ctx)
		for _, i := range r.rng.Perm(len(leads)) {
			if err == nil && meta >= 0 && leads[i] == 0 && i != meta {
				return i, nil
			}
		}
		if pace.Sleep(ctx, 100*time.Millisecond) != nil {
			return 0, fmt.Errorf("every node leads something: %v, meta %d, %w", leads, meta, err)
		}
	}
}
