package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/internal/render"
)

func (a *app) pathCommand() *cobra.Command {
	read := &a.read
	var types []string
	var depth uint32
	cmd := &cobra.Command{Use: "path FROM TO", Short: "Find a shortest path between two symbols",
		Example: "  cgctl path checkout Store.Put --depth 5",
		Long: "Find a shortest path between two symbols, from caller to callee unless --type selects " +
			"other edges." + refHelp, Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				resp, err := c.FindPath(ctx, &queryv1.FindPathRequest{From: read.ref(args[0]),
					To: read.ref(args[1]), Types: upper(types), MaxDepth: depth,
					Options: a.readOptions()})
				if err != nil {
					return err
				}
				return a.foundPath(resp)
			})
		}}
	read.registerRepo(cmd)
	cmd.Flags().StringSliceVar(&types, "type", nil, "edge types to follow (default CALLS)")
	cmd.Flags().Uint32Var(&depth, "depth", 0, "maximum number of hops (default 15, at most 50)")
	return cmd
}

func (a *app) foundPath(resp *queryv1.FindPathResponse) error {
	if resp.GetFound() || a.flags.output != formatTable {
		if err := a.print(resp, func() *table { return pathTable(resp.GetPath()) }); err != nil {
			return err
		}
	}
	if !resp.GetFound() {
		fmt.Fprintln(a.err, "# no path found")
		if err := a.trailer(0, "hop", resp.GetTrailer()); err != nil {
			return err
		}
		return errNothing
	}
	return a.trailer(len(resp.GetPath().GetEdges()), "hop", resp.GetTrailer())
}

func pathTable(p *queryv1.PathValue) *table {
	t := newTable("HOP", "EDGE", "KIND", "NAME", "LOCATION", "AT", "REPO").numbers(0)
	for i, s := range p.GetSymbols() {
		edge, at := "", ""
		if i > 0 && i <= len(p.GetEdges()) {
			e := p.GetEdges()[i-1]
			edge, at = e.GetType(), render.Sites(e)
		}
		t.add(i, edge, s.GetKind(), render.Name(s), render.Location(s), at, s.GetRepo())
	}
	return t
}
