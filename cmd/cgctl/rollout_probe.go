package main

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
)

// prober sends a rollout's probe queries: to the node under test if nodes can be reached directly,
// and otherwise through the configured addresses.
type prober struct {
	shared *codegraph.Client
	direct map[string]*codegraph.Client // by node id
}

func (a *app) newProber(ctx context.Context, c *codegraph.Client) (*prober, error) {
	p := &prober{shared: c, direct: map[string]*codegraph.Client{}}
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	target, err := a.target()
	if err != nil {
		return nil, err
	}
	nodes, err := c.Nodes(ctx)
	if err != nil || a.flags.gateway {
		return p, nil // the rollout reports a cluster that does not respond
	}
	for _, n := range nodes.GetNodes() {
		target.Addresses = []string{n.GetClientAddress()}
		opts := a.clientOptions(target)
		opts.Gateway = true
		if direct, err := codegraph.Dial(ctx, opts); err == nil {
			p.direct[n.GetId()] = direct
		}
	}
	var reached atomic.Bool
	var all sync.WaitGroup
	for _, direct := range p.direct {
		all.Go(func() {
			if _, err := direct.Status(ctx); err == nil {
				reached.Store(true)
				cancel()
			}
		})
	}
	all.Wait()
	if !reached.Load() {
		p.close()
	}
	return p, nil
}

func (p *prober) probe(ctx context.Context, n *adminv1.Node) error {
	c := p.direct[n.GetId()]
	if c == nil {
		c = p.shared
	}
	rows, err := c.Query(ctx, &queryv1.ExecuteRequest{Query: "MATCH (n) RETURN n.key LIMIT 1",
		Options: &queryv1.ReadOptions{Mode: queryv1.ReadMode_READ_MODE_STRONG}})
	if err != nil {
		return err
	}
	for _, err := range rows.All() {
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *prober) close() {
	for _, direct := range p.direct {
		_ = direct.Close()
	}
	clear(p.direct)
}
