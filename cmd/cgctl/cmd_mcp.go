package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/gateway/tools"
)

func (a *app) mcpCommand() *cobra.Command {
	var local bool
	cmd := &cobra.Command{Use: "mcp [--local [PATH]]", Short: "Serve MCP tools to a coding agent",
		Example: "  cgctl mcp --local\n  cgctl mcp --context production",
		Long: "Serve read-only Model Context Protocol tools on stdin and stdout. With --local, no " +
			"cluster is needed: a single node is started for PATH (default: the current directory), " +
			"which is ingested and watched. Agents in the same directory share the node, and the " +
			"last one stops it. Its data stays in the user's cache directory.",
		Args: func(cmd *cobra.Command, args []string) error {
			if local {
				return cobra.MaximumNArgs(1)(cmd, args)
			}
			return cobra.NoArgs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if local {
				return a.serveLocalMCP(cmd.Context(), append(args, ".")[0])
			}
			return a.connect(cmd.Context(), func(ctx context.Context, c *codegraph.Client) error {
				return tools.Serve(ctx, tools.Fixed(c), version, a.in, a.out)
			})
		}}
	cmd.Flags().BoolVar(&local, "local", false, "run a node for one directory instead of connecting")
	return cmd
}
