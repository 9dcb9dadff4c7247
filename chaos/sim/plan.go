package sim

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// Plan is what a seed stands for, but for what it draws on the way.
type Plan struct {
	Seed          uint64
	Nodes         int
	Shards        int
	Workloads     []string
	Writers       int
	Readers       int
	SnapshotBytes int64
	MemTable      uint64
	Acked         int           // operations to acknowledge: the pace of the workers follows
	Clean         time.Duration // traffic before the first fault
	Faults        time.Duration // since the start: when the last fault ends
	Until         time.Duration // since the start: how long there is traffic
	Offsets       []time.Duration
	Rates         []float64
	Only          string // kind of all faults; "" for any
}

// keysEvery says how rare W11 is: its writes involve all shards, so a seed costs more.
const keysEvery = 49

// NewPlan draws a plan.
func NewPlan(seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 1))
	p := Plan{Seed: seed, Nodes: 3, Shards: leastShards, Writers: 2, Readers: 1}
	if r.IntN(16) == 0 {
		p.Nodes = 5
	}
	if r.IntN(4) == 0 {
		p.Shards += 1 + r.IntN(2)
	}
	first := []string{"W1", "W1", "W3"} // an operation of W3 costs half as much again
	p.Workloads = []string{first[r.IntN(3)], []string{"W2", "W5", "W7", "W9"}[r.IntN(4)]}
	if seed%keysEvery == 11 {
		p.Workloads = []string{"W11"}
	}
	p.SnapshotBytes = []int64{4 << 10, 16 << 10, 64 << 10, 1 << 20}[r.IntN(4)]
	p.MemTable = []uint64{64 << 10, 256 << 10, 1 << 20}[r.IntN(3)]
	p.Acked = leastOK
	p.Clean = 500*time.Millisecond + time.Duration(r.IntN(1000))*time.Millisecond
	p.Faults = 15*time.Second + time.Duration(r.IntN(2000))*time.Millisecond
	p.Until = leastVirtual
	for range p.Nodes {
		p.Offsets = append(p.Offsets, time.Duration(r.IntN(400)-200)*time.Millisecond)
		p.Rates = append(p.Rates, 0.99+0.02*r.Float64())
	}
	if r.IntN(4) == 0 { // one clock is far off
		p.Offsets[r.IntN(p.Nodes)] = time.Duration(r.IntN(20_000)-10_000) * time.Millisecond
	}
	return p
}

// String names the configuration in one line.
func (p *Plan) String() string {
	return fmt.Sprintf("%d nodes, %d shards, %v, snapshots at %d B, memtables of %d B",
		p.Nodes, p.Shards, p.Workloads, p.SnapshotBytes, p.MemTable)
}
