//go:build compat

package compat

import (
	"encoding/json"
	"slices"
	"testing"
)

// upgradeArgs upgrades the cluster's processes to a program.
func (c *cluster) upgradeArgs(verb, program string, more ...string) []string {
	return append([]string{"upgrade", verb, "--dev", "--dir", c.Dir(), "--to", program}, more...)
}

// wantRunning checks the program of each node.
func (c *cluster) wantRunning(releases ...release) {
	c.t.Helper()
	var got, want []string
	for node, r := range releases {
		got, want = append(got, c.Running(node)), append(want, r.path("bin", "codegraphd"))
	}
	if !slices.Equal(got, want) {
		c.t.Fatalf("the nodes run %q, want %q", got, want)
	}
}

func (c *cluster) rolloutState() string {
	c.t.Helper()
	var status struct{ Rollout struct{ State string } }
	c.must(json.Unmarshal([]byte(c.cgctl(current, "upgrade", "status", "-o=json")), &status))
	return status.Rollout.State
}

func (c *cluster) wantState(want string) {
	c.t.Helper()
	if got := c.rolloutState(); got != want {
		c.t.Fatalf("the rollout is %q, want %q", got, want)
	}
}

func TestMixedUpgradeCommand(t *testing.T) {
	t.Parallel()
	for _, old := range []release{first, previous} {
		t.Run(old.String(), func(t *testing.T) { testUpgradeCommand(t, old) })
	}
}

func testUpgradeCommand(t *testing.T, old release) {
	c := start(t, old, old, old)
	past := c.newRepository().commit(old)
	program := current.path("bin", "codegraphd")
	c.says(false, "no rollout", "upgrade", "rollback")
	c.says(false, "already run", c.upgradeArgs("check", old.path("bin", "codegraphd"))...)
	c.says(true, "", c.upgradeArgs("check", program)...)
	c.wantState("")

	c.unchanged("the rollout", past, func() {
		c.cgctl(current, c.upgradeArgs("start", program, "--canary-soak=1s", "--soak=0s")...)
	})
	c.wantRunning(current, current, current)
	c.wantState("upgraded")
	c.wantEqualDigests()

	c.cgctl(current, "upgrade", "finalize")
	c.wantVersion(3)
	c.wantState("")
	c.says(false, "finalized", "upgrade", "rollback", "--dir", c.Dir())
}
