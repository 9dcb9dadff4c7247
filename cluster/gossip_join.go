package cluster

import (
	"context"
	"net"
	"slices"
	"time"
)

// JoinState says where the join addresses of a node lead.
type JoinState struct {
	// Silent lists the addresses that did not answer. Each may belong to an existing cluster.
	Silent []string
	// OnlySelf is true if there are join addresses and all of them are this node's.
	OnlySelf bool
	// Listening is true for the first rounds of OnlySelf. The other members of an existing cluster
	// name this node, and contact it within that time.
	Listening bool
}

// listeningRounds outlasts the ten rounds after which a member contacts its join addresses again.
const listeningRounds = 15

// joinAttempt is the result of contacting every join address once.
type joinAttempt struct {
	JoinState
	answered []string // resolved addresses
	rounds   int      // in a row with OnlySelf
}

// BootstrapPeers returns the known nodes together with the state of the join addresses. An address
// whose node has gone since it answered is silent again.
func (g *Gossip) BootstrapPeers() ([]Peer, JoinState) {
	g.mu.Lock()
	defer g.mu.Unlock()
	var peers []Peer
	alive := map[string]bool{} // by address
	for _, m := range g.members {
		peers = append(peers, m.Peer())
		alive[m.Addr] = alive[m.Addr] || m.Alive()
	}
	state := JoinState{Silent: slices.Clone(g.join.Silent), OnlySelf: g.join.OnlySelf,
		Listening: g.join.OnlySelf && g.join.rounds <= listeningRounds}
	for _, addr := range g.join.answered {
		if isAlive, known := alive[addr]; known && !isAlive {
			state.Silent = append(state.Silent, addr)
		}
	}
	return peers, state
}

// mayBootstrap reports whether this node could still start a new cluster.
func (g *Gossip) mayBootstrap() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.meta.ClusterID == "" && g.meta.Expect > 0
}

// joinAll contacts the join addresses. Only a node that may bootstrap needs to know who answered.
func (g *Gossip) joinAll(ctx context.Context) (reached int, err error) {
	if g.mayBootstrap() {
		return g.joinEach(ctx)
	}
	return g.list.Join(g.opts.Join)
}

// joinEach exchanges members with every node behind the join addresses, and records who answered.
// It returns how many did, and the last error.
func (g *Gossip) joinEach(ctx context.Context) (reached int, last error) {
	state := joinAttempt{JoinState: JoinState{OnlySelf: true}}
	for _, name := range g.opts.Join {
		silent := false
		for _, addr := range resolveAll(ctx, name) {
			if _, err := g.list.Join([]string{addr}); err != nil {
				silent, last = true, err
			} else {
				state.answered = append(state.answered, addr)
			}
			state.OnlySelf = state.OnlySelf && addr == g.Addr()
		}
		if silent {
			state.Silent = append(state.Silent, name)
		}
	}
	g.mu.Lock()
	if state.OnlySelf {
		state.rounds = g.join.rounds + 1
	}
	g.join = state
	g.mu.Unlock()
	select {
	case g.changed <- struct{}{}:
	default:
	}
	return len(state.answered), last
}

// resolveAll returns one address for each node behind a name, such as a headless service. A name
// that cannot be resolved is returned as it is.
func resolveAll(ctx context.Context, name string) []string {
	host, port, err := net.SplitHostPort(name)
	if err != nil {
		return []string{name}
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	ips, err := net.DefaultResolver.LookupIP(ctx, "ip", host)
	if err != nil {
		return []string{name}
	}
	// A node listens on one address, and prefers IPv4 if its name has both kinds.
	isV6 := func(ip net.IP) bool { return ip.To4() == nil }
	if slices.ContainsFunc(ips, func(ip net.IP) bool { return !isV6(ip) }) {
		ips = slices.DeleteFunc(ips, isV6)
	}
	addrs := make([]string, len(ips))
	for i, ip := range ips {
		addrs[i] = net.JoinHostPort(ip.String(), port)
	}
	return addrs
}
