package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/pace"
)

const placementPoll = 500 * time.Millisecond

// placementChange is a command that updates placement, with --dry-run and --wait.
type placementChange struct {
	req *adminv1.UpdatePlacementRequest
	// resolve completes req from the arguments; it may be nil.
	resolve func(ctx context.Context, c *codegraph.Client, args []string) error
	wait    bool
}

func (a *app) changeCommand(change *placementChange, cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVar(&change.req.DryRun, "dry-run", false, "show the plan and change nothing")
	cmd.Flags().BoolVar(&change.wait, "wait", false, waitUsage)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.askLong(cmd, func(ctx context.Context, c *codegraph.Client) error {
			if change.resolve != nil {
				if err := change.resolve(ctx, c, args); err != nil {
					return err
				}
			}
			p, err := c.UpdatePlacement(ctx, change.req)
			if err != nil {
				return err
			}
			if err := a.printPlacement(p, stepTable); err != nil || change.req.GetDryRun() || !change.wait {
				return err
			}
			return a.awaitPlacement(ctx, c, change, p)
		})
	}
	return cmd
}

func (a *app) awaitPlacement(ctx context.Context, c *codegraph.Client, change *placementChange,
	p *adminv1.Placement) error {
	bar := newProgress(a.err)
	defer bar.end()
	for !change.done(p) {
		bar.line("# " + waitingFor(p))
		_ = pace.Sleep(ctx, placementPoll)
		next, err := c.Placement(ctx)
		if err != nil {
			return graph.Errorf("", graph.KindOf(err), "stopped waiting with %s: %w", waitingFor(p), err).
				WithRemedy("the change continues; see `cgctl rebalance plan`")
		}
		p = next
	}
	if id := change.operator(); id != "" {
		bar.end()
		return a.operatorOutcome(ctx, c, id)
	}
	return nil
}

// operator returns the id of the move, split or merge that the change starts, if any.
func (change *placementChange) operator() string {
	return cmp.Or(change.req.GetMove().GetId(), change.req.GetReshard().GetId())
}

func (a *app) operatorOutcome(ctx context.Context, c *codegraph.Client, id string) error {
	op, err := c.Operation(ctx, "operations/operator-"+id)
	if err != nil {
		return err
	}
	if op.GetError() != nil {
		return graph.Errorf("", graph.KindConflict, "the change failed: %s", op.GetError().GetMessage())
	}
	var done adminv1.Operator
	if op.GetMetadata().UnmarshalTo(&done) == nil {
		a.note("done: %s", changeName(&done))
	}
	return nil
}

func (change *placementChange) done(p *adminv1.Placement) bool {
	req := change.req
	pending := func(s *adminv1.PlacementStep) bool {
		switch {
		case change.operator() != "":
			return s.GetOperator().GetId() == change.operator()
		case req.GetMode() == "paused":
			return s.GetOperator() != nil
		case req.GetRole() == "drained", req.GetRole() == "leaving":
			return slices.Contains(req.GetNodeIds(), s.GetToNodeId())
		}
		return true
	}
	occupied := func(n *adminv1.PlacementNode) bool {
		return slices.Contains(req.GetNodeIds(), n.GetId()) &&
			(req.GetRole() == "drained" && n.GetLeaders() > 0 ||
				req.GetRole() == "leaving" && n.GetReplicas() > 0)
	}
	wholePlan := change.operator() == "" && req.GetRole() == "" && req.GetMode() != "paused"
	if p.GetStale() || wholePlan && p.GetBlocked() {
		return false
	}
	return !slices.ContainsFunc(p.GetSteps(), pending) && !slices.ContainsFunc(p.GetNodes(), occupied)
}

// waitingFor gives the remaining work and the most specific reason for a delay.
func waitingFor(p *adminv1.Placement) string {
	for _, s := range p.GetSteps() {
		if why := s.GetOperator().GetError(); why != "" {
			return fmt.Sprintf("%s; %s: %s", remainingWork(p), groupLabel(s.GetShardId()), why)
		}
	}
	if n := len(p.GetProblems()); n > 0 {
		return remainingWork(p) + "; " + p.GetProblems()[n-1].GetText()
	}
	return remainingWork(p)
}
