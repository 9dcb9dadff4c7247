package localcluster

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/codegraphdb/codegraph/graph"
)

// portsPerNode are client, peer, gossip, ops.
const portsPerNode = 4

// The ports of a node that has an address of its own.
const firstPort = 7600

// Ports that nobody asks for by number come in blocks, below those that systems hand out: a node
// that is down keeps its ports, whoever else is looking for free ones.
const (
	firstBlock = 10000
	blockSize  = 100
	endBlocks  = 32700 // Linux hands out ports from 32768
)

// claim is a port that a program listens on for as long as a block is its own.
type claim struct{ release func() }

// chooseAddresses returns what each node listens on, and the claim to it; nil if the ports were
// asked for.
func chooseAddresses(o *Options) ([]nodeState, *claim, error) {
	var nodes []nodeState
	add := func(host string, ports [portsPerNode]int) {
		at := func(i int) string { return net.JoinHostPort(host, strconv.Itoa(ports[i])) }
		nodes = append(nodes, nodeState{Client: at(0), Peer: at(1), Gossip: at(2), Ops: at(3)})
	}
	for _, host := range o.Hosts {
		add(host, [portsPerNode]int{firstPort, firstPort + 1, firstPort + 2, firstPort + 3})
	}
	if len(nodes) > 0 {
		return nodes, nil, nil
	}
	defer blockForks()()
	ports, block, err := choosePorts(o)
	for i, p := range ports {
		if add(loopback, p); !o.HTTP {
			continue
		}
		if release, err := hold(p[0] + portsPerNode); err == nil {
			release()
			nodes[i].HTTP = loopbackAddr(p[0] + portsPerNode)
		}
	}
	return nodes, block, err
}

// ChoosePorts moves a stopped cluster to ports that are free now.
func (c *Cluster) ChoosePorts() error {
	nodes, block, err := chooseAddresses(&Options{Nodes: c.Size(), HTTP: c.HTTPAddress(0) != ""})
	if err != nil {
		return err
	}
	c.state.Nodes, c.block = nodes, block
	return c.state.save(c.dir)
}

// choosePorts returns the ports of all nodes, four each.
func choosePorts(o *Options) ([][portsPerNode]int, *claim, error) {
	if o.BasePort > 0 {
		ports, err := portsFrom(o.BasePort, o.Nodes)
		return ports, nil, err
	}
	for base := firstBlock; base < endBlocks; base += blockSize {
		release, err := hold(base + blockSize - 1)
		if err != nil {
			continue
		}
		if ports, err := portsFrom(base, o.Nodes); err == nil {
			return ports, &claim{release}, nil
		}
		release()
	}
	return nil, nil, graph.Errorf("localcluster", graph.KindUnavailable,
		"no %d ports in a row are free from %d to %d", blockSize, firstBlock, endBlocks)
}

// portsFrom returns the ports of nodes, ten apart, if all are free.
func portsFrom(base, nodes int) ([][portsPerNode]int, error) {
	out := make([][portsPerNode]int, nodes)
	var held []func()
	defer func() {
		for _, release := range held {
			release()
		}
	}()
	for i := range out {
		for j := range out[i] {
			out[i][j] = base + 10*i + j
			release, err := hold(out[i][j])
			if err != nil {
				return nil, taken(out[i][j])
			}
			held = append(held, release)
		}
	}
	return out, nil
}

// blockForks keeps other goroutines from starting processes while ports are probed. A child has a
// copy of every socket until its exec, so a probed port would stay in use after its release.
func blockForks() (unblock func()) {
	syscall.ForkLock.RLock()
	return syscall.ForkLock.RUnlock
}

// hold takes a port for TCP and UDP.
func hold(port int) (release func(), err error) {
	l, err := net.Listen("tcp", loopbackAddr(port))
	if err != nil {
		return nil, err
	}
	u, err := net.ListenPacket("udp", loopbackAddr(port))
	if err != nil {
		l.Close()
		return nil, err
	}
	return func() { l.Close(); u.Close() }, nil
}

const loopback = "127.0.0.1"

func loopbackAddr(port int) string { return net.JoinHostPort(loopback, strconv.Itoa(port)) }

// taken says who has a port.
func taken(port int) error {
	e := graph.Errorf("localcluster", graph.KindConflict, "port %d is in use by %s", port,
		portOwner(port))
	return e.WithRemedy("stop that process, or choose other ports with --base-port")
}

// portOwner names the process that listens on a port of this machine.
func portOwner(port int) string {
	inodes := map[string]bool{}
	for _, table := range []string{"tcp", "tcp6", "udp", "udp6"} {
		socketInodes("/proc/net/"+table, port, inodes)
	}
	if len(inodes) == 0 {
		return "an unknown process"
	}
	links, _ := filepath.Glob("/proc/[0-9]*/fd/*")
	for _, link := range links {
		target, err := os.Readlink(link)
		if err != nil || !inodes[target] {
			continue
		}
		pid := strings.Split(link, "/")[2]
		return fmt.Sprintf("process %s (%s)", pid, clipText(commandLine(pid), 120))
	}
	return "a process of another user"
}

func clipText(s string, n int) string {
	if len(s) > n {
		return s[:n] + "…"
	}
	return s
}

// commandLine returns the command of a process, its arguments joined by spaces; empty if there is
// no such process or it has ended.
func commandLine(pid string) string {
	b, err := os.ReadFile("/proc/" + pid + "/cmdline")
	if err != nil {
		return ""
	}
	return strings.TrimSpace(strings.ReplaceAll(string(b), "\x00", " "))
}

// socketInodes adds "socket:[inode]" of every socket of a table that is bound to a port and not
// connected.
func socketInodes(table string, port int, into map[string]bool) {
	const listening, unconnected = "0A", "07"
	f, err := os.Open(table)
	if err != nil {
		return
	}
	defer f.Close()
	suffix := fmt.Sprintf(":%04X", port)
	for sc := bufio.NewScanner(f); sc.Scan(); {
		c := strings.Fields(sc.Text())
		if len(c) < 10 || !strings.HasSuffix(c[1], suffix) {
			continue
		}
		if c[3] == listening || c[3] == unconnected {
			into["socket:["+c[9]+"]"] = true
		}
	}
}
