package localcluster

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
)

// binary is the program that node i is started with.
func (c *Cluster) binary(i int) string { return cmp.Or(c.state.Nodes[i].Binary, c.state.Binary) }

// SetBinary chooses the program for the next start of node i.
func (c *Cluster) SetBinary(i int, path string) error {
	c.state.Nodes[i].Binary = path
	// Older versions of cgctl know only the cluster's program.
	if !slices.ContainsFunc(c.state.Nodes, func(n nodeState) bool { return n.Binary != path }) {
		c.state.Binary = path
	}
	return c.state.save(c.dir)
}

// Running returns the program that node i runs; empty if it does not run.
func (c *Cluster) Running(i int) string {
	cmdline, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", c.PID(i)))
	if err != nil {
		return ""
	}
	program, _, _ := strings.Cut(string(cmdline), "\x00")
	return program
}

// Exited reports whether node i has no process, not even one that is just starting.
func (c *Cluster) Exited(i int) bool { return !c.between(i) && c.PID(i) == 0 }

// SetUpgradeBinaries records the programs that an upgrade moves between.
func (c *Cluster) SetUpgradeBinaries(from, to string) error {
	c.state.Upgrade = []string{from, to}
	return c.state.save(c.dir)
}

// UpgradeBinaries returns what SetUpgradeBinaries has recorded.
func (c *Cluster) UpgradeBinaries() []string { return c.state.Upgrade }
