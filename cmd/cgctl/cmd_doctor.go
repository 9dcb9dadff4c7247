package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
)

func (a *app) doctorCommand() *cobra.Command {
	return &cobra.Command{Use: "doctor", Args: cobra.NoArgs, Example: "  cgctl doctor",
		Short: "List the cluster's problems with remedies; exit 1 if there are any",
		RunE:  func(cmd *cobra.Command, _ []string) error { return a.ask(cmd, a.doctor) }}
}

func (a *app) doctor(ctx context.Context, c *codegraph.Client) error {
	p, err := c.Placement(ctx)
	if err != nil {
		return err
	}
	if err := a.print(p, func() *table { return problemTable(p) }); err != nil {
		return err
	}
	a.warn(p.GetWarnings())
	if n := len(p.GetProblems()); n > 0 {
		return graph.Errorf("", graph.KindOther, "problems found: %d", n)
	}
	a.note("no problems found")
	return nil
}

func problemTable(p *adminv1.Placement) *table {
	t := newTable("PROBLEM")
	for _, problem := range p.GetProblems() {
		t.add(problem.GetText())
		t.addBelow("  remedy: " + problem.GetRemedy() + "\n")
	}
	return t
}
