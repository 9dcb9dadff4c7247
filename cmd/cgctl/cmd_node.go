package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

func (a *app) nodeForgetCommand() *cobra.Command {
	return &cobra.Command{Use: "forget <node>", Args: cobra.ExactArgs(1),
		Example: "  cgctl node forget 3fa8",
		Short:   "Permanently remove a dead node",
		Long: "Permanently remove a dead node that no longer holds replicas. Its id can never rejoin: " +
			"to reuse the machine, empty its data directory.\n\nIdentify a node by its id or a " +
			"unique prefix.",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				nodes, err := c.Nodes(ctx)
				if err != nil {
					return err
				}
				id, err := nodeOf(nodes.GetNodes(), args[0])
				if err != nil {
					return err
				}
				resp, err := c.ForgetNode(ctx, &adminv1.ForgetNodeRequest{NodeId: id})
				if err != nil {
					return err
				}
				return a.print(resp, func() *table {
					t := newTable("FORGOTTEN")
					t.add(id)
					return t
				})
			})
		}}
}
