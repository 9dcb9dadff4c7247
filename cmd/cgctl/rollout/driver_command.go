package rollout

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"time"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// Command drives nodes through the operator's shell command, which is never stored. A release is a
// version, as `codegraphd version` prints it.
type Command struct {
	Script string
	Output io.Writer
}

// A version reaches the operator's script, which may put it into a path or a remote command (RO4).
var versionName = regexp.MustCompile(`^[A-Za-z0-9][\w.+-]*$`)

// Name implements Driver.
func (Command) Name() string { return "command" }

// Instances implements Driver.
func (Command) Instances(_ context.Context, nodes []*adminv1.Node) ([]Instance, error) {
	var out []Instance
	for _, n := range nodes {
		in := Instance{Node: n, Name: n.GetClientAddress()}
		if n.GetAlive() {
			in.Release = n.GetVersion()
		}
		out = append(out, in)
	}
	return out, nil
}

// Metrics implements Driver.
func (Command) Metrics(ctx context.Context, in Instance) ([]byte, error) {
	return fetchMetrics(ctx, in.Node.GetOpsAddress())
}

// Check implements Driver.
func (Command) Check(_ context.Context, release string) error {
	if !versionName.MatchString(release) {
		return graph.Errorf("", graph.KindInvalid, "%q is not a version", release).
			WithRemedy("use what `codegraphd version` prints")
	}
	return nil
}

// Approve implements Driver. It refuses an upgrade that could not be rolled back.
func (c Command) Approve(ctx context.Context, r *Record) error { return c.Check(ctx, r.From) }

// Replace implements Driver.
func (c Command) Replace(ctx context.Context, in Instance, r *Record) error {
	if err := c.Check(ctx, r.Target()); err != nil {
		return err
	}
	host, _, err := net.SplitHostPort(in.Node.GetClientAddress())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, r.NodeTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", c.Script)
	cmd.Env = append(os.Environ(), "UPGRADE_NODE="+in.Node.GetId(), "UPGRADE_HOST="+host,
		"UPGRADE_ADDRESS="+in.Node.GetClientAddress(), "UPGRADE_RELEASE="+r.Target())
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = c.Output, c.Output, time.Second
	// The exit status decides: a daemon that the script started may keep the output open.
	if err := cmd.Run(); cmd.ProcessState == nil || !cmd.ProcessState.Success() {
		return crashError{fmt.Errorf("the restart command failed: %w", err)}
	}
	return nil
}

// Finish implements Driver.
func (Command) Finish(context.Context, *Record) error { return nil }
