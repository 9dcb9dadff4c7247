package sim

import (
	"context"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/codegraphdb/codegraph/internal/pace"
)

// network connects the machines of a simulation. There are no bytes of connections on it but the
// messages of calls; what a fault holds back arrives when the fault is over.
type network struct {
	mu    sync.Mutex
	rng   *rand.Rand // guarded by mu
	hosts map[string]*machineNet
	links map[[2]string]*link
	work  chan func() // taken by idle goroutines; they end when it is closed
}

// machineNet is a machine as the network sees it. Clients are machines, too.
type machineNet struct {
	up        bool
	silent    bool // it is down, and nothing says so: no power, rather than no process
	listeners map[string]*listener
	calls     map[*call]bool // with an end here
}

// link is one direction between two machines.
type link struct {
	base, jitter time.Duration
	held         atomic.Int64 // messages that a fault kept back, lost, doubled or let overtake

	mu     sync.Mutex
	rng    *rand.Rand    // guarded by mu
	cut    int           // guarded by mu: faults that cut it
	slow   time.Duration // guarded by mu: added to each message
	odd    int           // guarded by mu: one message in so many meets an accident; 0: none
	healed chan struct{} // guarded by mu: closed when nothing cuts it any more
}

func newNetwork(rng *rand.Rand) *network {
	return &network{rng: rng, hosts: map[string]*machineNet{}, links: map[[2]string]*link{},
		work: make(chan func())}
}

// hostOf returns the machine in an address.
func hostOf(addr string) string {
	host, _, _ := strings.Cut(addr, ":")
	return host
}

func (n *network) hostLocked(name string) *machineNet {
	h := n.hosts[name]
	if h == nil {
		h = &machineNet{up: true, listeners: map[string]*listener{}, calls: map[*call]bool{}}
		n.hosts[name] = h
	}
	return h
}

// link returns one direction between two machines.
func (n *network) link(from, to string) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.linkLocked(from, to)
}

func (n *network) linkLocked(from, to string) *link {
	key := [2]string{from, to}
	l := n.links[key]
	if l == nil {
		l = &link{base: 100*time.Microsecond + time.Duration(n.rng.IntN(900))*time.Microsecond,
			jitter: time.Duration(n.rng.IntN(2000)) * time.Microsecond,
			rng:    rand.New(rand.NewPCG(n.rng.Uint64(), n.rng.Uint64()))}
		n.links[key] = l
	}
	return l
}

// delay draws how long a message takes.
func (l *link) delay() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	d := l.base + l.slow
	if l.jitter > 0 {
		d += time.Duration(l.rng.Int64N(int64(l.jitter)))
	}
	if l.slow > 0 {
		l.held.Add(1)
		d += time.Duration(l.rng.Int64N(int64(2 * l.slow)))
	}
	return d
}

// sever cuts the direction until mend.
func (l *link) sever() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut++; l.cut == 1 {
		l.healed = make(chan struct{})
	}
}

func (l *link) mend() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut--; l.cut == 0 {
		close(l.healed)
		l.healed = nil
	}
}

func (l *link) slowDown(by time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.slow = by
}

// whole returns nil if nothing cuts the direction, else what is closed when that is over.
func (l *link) whole() <-chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.healed
}

// accident is what can happen to a single message.
type accident int

const (
	none accident = iota
	lost
	doubled
	overtaken
)

// unreliable lets one message in so many meet an accident; 0 ends that.
func (l *link) unreliable(oneIn int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.odd = oneIn
}

// draw draws a time up to most.
func (l *link) draw(most time.Duration) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Duration(l.rng.Int64N(int64(most)))
}

// fate draws what happens to a message.
func (l *link) fate() accident {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.odd == 0 || l.rng.IntN(l.odd) != 0 {
		return none
	}
	l.held.Add(1)
	return lost + accident(l.rng.IntN(3))
}

// listen opens a listener on a machine. Its address is the one asked for.
func (n *network) listen(addr string) (net.Listener, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	h := n.hostLocked(hostOf(addr))
	if h.listeners[addr] != nil {
		return nil, &net.OpError{Op: "listen", Net: "sim", Err: syscall.EADDRINUSE}
	}
	l := &listener{net: n, addr: addr, done: make(chan struct{})}
	h.listeners[addr] = l
	return l, nil
}

// knock tells whether somebody listens at an address; nobody talks over the connection.
func (n *network) knock(ctx context.Context, from, addr string) (net.Conn, error) {
	to := hostOf(addr)
	there, back := n.link(from, to), n.link(to, from)
	for _, l := range []*link{there, back} {
		if healed := l.whole(); healed != nil {
			l.held.Add(1)
			select {
			case <-healed:
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
	}
	if pace.Sleep(ctx, there.delay()+back.delay()) != nil {
		return nil, ctx.Err()
	}
	n.mu.Lock()
	src, dst := n.hostLocked(from), n.hostLocked(to)
	up, silent, open := src.up, !dst.up && dst.silent, dst.up && dst.listeners[addr] != nil
	n.mu.Unlock()
	switch {
	case !up:
		return nil, &net.OpError{Op: "dial", Net: "sim", Err: syscall.ENETDOWN}
	case silent:
		<-ctx.Done()
		return nil, ctx.Err()
	case !open:
		return nil, &net.OpError{Op: "dial", Net: "sim", Err: syscall.ECONNREFUSED}
	}
	ours, theirs := net.Pipe()
	_ = theirs.Close()
	return ours, nil
}

// down takes a machine off the network. Its own ends of all calls fail at once; the others fail,
// too, or hear nothing until the machine is up again.
func (n *network) down(name string, silent bool) {
	n.mu.Lock()
	h := n.hostLocked(name)
	h.up, h.silent = false, silent
	calls, listeners := slices.Collect(maps.Keys(h.calls)), h.listeners
	h.listeners = map[string]*listener{}
	if !silent {
		clear(h.calls)
	}
	n.mu.Unlock()
	for _, l := range listeners {
		l.Close()
	}
	for _, c := range calls {
		if silent {
			c.request.mute()
			c.answer.mute()
		}
		if !silent || c.from == name {
			c.answer.fail(errReset)
		}
		if !silent || c.from != name {
			c.cancel()
		}
	}
}

// up puts a machine back; who still waits for it learns that the connection is gone.
func (n *network) up(name string) {
	n.mu.Lock()
	h := n.hostLocked(name)
	h.up = true
	calls := slices.Collect(maps.Keys(h.calls))
	clear(h.calls)
	n.mu.Unlock()
	for _, c := range calls {
		c.answer.fail(errReset)
		c.cancel()
	}
}

// listener is a listening port of a machine. It accepts nothing: calls find their server by it.
type listener struct {
	net    *network
	addr   string
	server *server // guarded by net.mu
	done   chan struct{}
	once   sync.Once
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	<-l.done
	return nil, net.ErrClosed
}

// Close implements net.Listener.
func (l *listener) Close() error {
	l.once.Do(func() { close(l.done) })
	l.net.mu.Lock()
	defer l.net.mu.Unlock()
	h := l.net.hostLocked(hostOf(l.addr))
	if h.listeners[l.addr] == l {
		delete(h.listeners, l.addr)
	}
	return nil
}

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return address(l.addr) }

// address is a net.Addr.
type address string

// Network implements net.Addr.
func (address) Network() string { return "sim" }

// String implements net.Addr.
func (a address) String() string { return string(a) }

// run runs f in a goroutine that has run another one before, if there is one.
func (n *network) run(f func()) {
	select {
	case n.work <- f:
	default:
		go func() {
			for f != nil {
				f()
				f = <-n.work
			}
		}()
	}
}
