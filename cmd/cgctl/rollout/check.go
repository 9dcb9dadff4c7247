package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
)

// Finding is the result of one check before an upgrade.
type Finding struct {
	Check   string `json:"check"`
	Problem string `json:"problem,omitempty"`
}

// Check runs the checks that precede an upgrade to a release. It changes nothing.
func (r *Rollout) Check(ctx context.Context, to string) ([]Finding, error) {
	if err := r.observe(ctx); err != nil {
		return nil, err
	}
	var out []Finding
	for _, c := range []struct {
		name string
		run  func(context.Context) error
	}{
		{"no other rollout", r.checkIdle},
		{"cluster healthy", r.checkHealth},
		{"all nodes ready", r.checkNodes},
		{"each node can stop", r.checkQuorums},
		{"one current release", func(context.Context) error { _, err := r.current(to); return err }},
		{"new release usable", func(ctx context.Context) error { return r.Driver.Check(ctx, to) }},
	} {
		f := Finding{Check: c.name}
		if err := c.run(ctx); err != nil {
			f.Problem = err.Error()
		}
		out = append(out, f)
	}
	return out, nil
}

// Refusal returns an error if any check has failed.
func Refusal(findings []Finding) error {
	var problems []string
	for _, f := range findings {
		if f.Problem != "" {
			problems = append(problems, f.Problem)
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return graph.Errorf("", graph.KindConflict, "cannot upgrade: %s", strings.Join(problems, "; "))
}

func (r *Rollout) checkIdle(ctx context.Context) error {
	record, err := r.Store.Load(ctx)
	if record.Unfinished() {
		return fmt.Errorf("the rollout of %s is unfinished (%s)", record.To, resumeRemedy)
	}
	return err
}

func (r *Rollout) checkHealth(ctx context.Context) error {
	return await(ctx, callTimeout, func() error {
		status, err := call(ctx, r.Cluster.Status)
		if err == nil && len(status.GetProblems()) > 0 {
			return errors.New(strings.Join(status.GetProblems(), ", "))
		}
		return err
	})
}

func (r *Rollout) checkNodes(ctx context.Context) error {
	if len(r.instances) != len(r.nodes) {
		return fmt.Errorf("the cluster has %d nodes, but %s has %d", len(r.nodes), r.Driver.Name(),
			len(r.instances))
	}
	for _, in := range r.instances {
		if _, err := r.sample(ctx, in); err != nil {
			return fmt.Errorf("%s: %w", in.Name, err)
		}
	}
	return nil
}

func (r *Rollout) checkQuorums(ctx context.Context) error {
	m := marks{}
	return await(ctx, callTimeout, func() error {
		for _, in := range r.instances {
			if err := r.safeToStop(ctx, in, m, Upgrading); err != nil {
				return fmt.Errorf("without %s: %w", in.Name, err)
			}
		}
		return nil
	})
}

// current returns the release that a rollback would return to.
func (r *Rollout) current(to string) (string, error) {
	var releases []string
	for _, in := range r.instances {
		if in.Release == "" {
			return "", fmt.Errorf("the release of %s is unknown", in.Name)
		}
		if in.Release != to && !slices.Contains(releases, in.Release) {
			releases = append(releases, in.Release)
		}
	}
	switch len(releases) {
	case 0:
		return "", fmt.Errorf("all nodes already run %s; a new release needs a name of its own", to)
	case 1:
		return releases[0], nil
	}
	return "", fmt.Errorf("the nodes run different releases: %s", strings.Join(releases, ", "))
}
