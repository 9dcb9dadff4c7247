package main

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/render"
)

const refHelp = `

SYMBOL is a symbol key, a qualified name or a suffix of one (Scheduler.scheduleOne), or path:line.
Type#method, Type::method, name() and the full name of an external symbol (fmt.Sprintf) also work.`

func symbolTable(symbols []*queryv1.Symbol) *table {
	t := newTable("KIND", "NAME", "LOCATION", "REPO")
	for _, s := range symbols {
		t.add(s.GetKind(), render.Name(s), render.Location(s), s.GetRepo())
	}
	return t
}

func relationTable(relations []*queryv1.Relation) *table {
	t := newTable("KIND", "NAME", "LOCATION", "AT", "RESOLUTION", "REPO")
	for _, r := range relations {
		s, e := r.GetSymbol(), r.GetEdge()
		t.add(s.GetKind(), render.Name(s), render.Location(s), render.Sites(e),
			e.GetResolution(), s.GetRepo())
	}
	return t
}

func impactTable(relations []*queryv1.Relation) *table {
	t := newTable("DEPTH", "EDGE", "KIND", "NAME", "LOCATION", "REPO").numbers(0)
	for _, r := range relations {
		s := r.GetSymbol()
		t.add(r.GetDepth(), r.GetEdge().GetType(), s.GetKind(), render.Name(s),
			render.Location(s), s.GetRepo())
	}
	return t
}

// neighborTable shows edges seen from symbol id.
func neighborTable(id string, relations []*queryv1.Relation) *table {
	t := newTable("EDGE", "DIRECTION", "KIND", "NAME", "LOCATION", "AT", "RESOLUTION", "REPO")
	for _, r := range relations {
		s, e := r.GetSymbol(), r.GetEdge()
		direction := "in"
		if e.GetSourceId() == id {
			direction = "out"
		}
		t.add(e.GetType(), direction, s.GetKind(), render.Name(s), render.Location(s),
			render.Sites(e), e.GetResolution(),
			s.GetRepo())
	}
	return t
}

// subject names on stderr what an answer is about.
func (a *app) subject(s *queryv1.Symbol) {
	if s == nil {
		return
	}
	at := render.Location(s)
	if at == "" {
		at = "not ingested"
	}
	a.note("%s %s %s", s.GetKind(), render.Name(s), at)
}

// related prints an answer that lists relations of a symbol.
func (a *app) related(m interface {
	proto.Message
	GetSymbol() *queryv1.Symbol
	GetRelations() []*queryv1.Relation
	GetTrailer() *queryv1.Trailer
}, noun string, t func() *table) error {
	a.subject(m.GetSymbol())
	if err := a.print(m, t); err != nil {
		return err
	}
	return a.trailer(len(m.GetRelations()), noun, m.GetTrailer())
}

func (a *app) symbolCommand() *cobra.Command {
	read := &a.read
	var source bool
	cmd := &cobra.Command{Use: "symbol SYMBOL", Short: "Show one symbol", Args: cobra.ExactArgs(1),
		Example: "  cgctl symbol Store.Put\n" +
			"  cgctl symbol store/store.go:42 --source",
		Long: "Show one symbol." + refHelp,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				if source {
					return a.showSource(ctx, c, args[0])
				}
				resp, err := c.GetSymbol(ctx, &queryv1.GetSymbolRequest{Ref: read.ref(args[0]),
					Options: a.readOptions()})
				if err != nil {
					return err
				}
				err = a.print(resp, func() *table { return symbolDetails(resp.GetSymbol()) })
				if err != nil {
					return err
				}
				return a.trailer(1, "symbol", resp.GetTrailer())
			})
		}}
	read.registerRepo(cmd)
	cmd.Flags().BoolVar(&source, "source", false, "also show the stored source of the definition")
	return cmd
}

func (a *app) showSource(ctx context.Context, c *codegraph.Client, symbol string) error {
	resp, err := c.GetSource(ctx, &queryv1.GetSourceRequest{Ref: a.read.ref(symbol),
		Options: a.readOptions()})
	if err != nil {
		return err
	}
	err = a.print(resp, func() *table {
		t := symbolDetails(resp.GetSymbol())
		t.addBelow("\n" + numberedSource(resp.GetSource()))
		return t
	})
	if err != nil {
		return err
	}
	return a.trailer(1, "symbol", resp.GetTrailer())
}

func symbolDetails(s *queryv1.Symbol) *table {
	t := newTable("FIELD", "VALUE")
	add := func(field, value string) {
		if value != "" {
			t.add(field, value)
		}
	}
	add("kind", s.GetKind())
	add("name", render.Name(s))
	add("location", render.Location(s))
	add("signature", s.GetSignature())
	add("repository", s.GetRepo())
	add("language", s.GetLanguage())
	var flags []string
	for name, set := range map[string]bool{"exported": s.GetExported(), "test": s.GetTest(),
		"generated": s.GetGenerated()} {
		if set {
			flags = append(flags, name)
		}
	}
	slices.Sort(flags)
	add("flags", strings.Join(flags, ", "))
	add("key", s.GetKey())
	add("id", s.GetId())
	add("doc", s.GetDoc())
	return t
}

func (a *app) callersCommand() *cobra.Command {
	read := &a.read
	var direct bool
	cmd := &cobra.Command{Use: "callers SYMBOL", Short: "List the callers of a symbol",
		Example: "  cgctl callers Store.Put --repo shop",
		Long: "List the callers of a symbol, with call sites. Calls through an interface or a base " +
			"class, JSX elements and task dispatch have the resolution dynamic." + refHelp,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				resp, err := c.Callers(ctx, &queryv1.CallersRequest{Ref: read.ref(args[0]),
					Options: a.readOptions()})
				if err != nil {
					return err
				}
				if direct {
					return a.directCallers(resp)
				}
				return a.related(resp, "caller", func() *table {
					return relationTable(resp.GetRelations())
				})
			})
		}}
	read.registerRepo(cmd)
	cmd.Flags().BoolVar(&direct, "direct", false, "leave out calls whose resolution is dynamic")
	return cmd
}

// directCallers shows the callers whose resolution is not dynamic. The server has applied --limit
// to callers of both kinds.
func (a *app) directCallers(resp *queryv1.CallersResponse) error {
	received := len(resp.GetRelations())
	resp.Relations = slices.DeleteFunc(resp.Relations, func(r *queryv1.Relation) bool {
		return r.GetEdge().GetResolution() == graph.Dynamic.String()
	})
	a.subject(resp.GetSymbol())
	if err := a.print(resp, func() *table { return relationTable(resp.GetRelations()) }); err != nil {
		return err
	}
	err := a.filteredTrailer(len(resp.GetRelations()), received, "caller", resp.GetTrailer())
	cutByLimit := func(g *queryv1.Gap) bool { return a.asked(g, received) }
	if slices.ContainsFunc(resp.GetTrailer().GetGaps(), cutByLimit) {
		a.note("there may be more direct callers: --limit also counts dynamic calls; raise it")
	}
	return err
}

func (a *app) calleesCommand() *cobra.Command {
	read := &a.read
	cmd := &cobra.Command{Use: "callees SYMBOL", Short: "List the symbols that a symbol calls",
		Example: "  cgctl callees checkout --as-of 2026-12-25",
		Long: "List the symbols that a symbol calls, with " +
			"call sites." + refHelp, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				resp, err := c.Callees(ctx, &queryv1.CalleesRequest{Ref: read.ref(args[0]),
					Options: a.readOptions()})
				if err != nil {
					return err
				}
				return a.related(resp, "callee", func() *table {
					return relationTable(resp.GetRelations())
				})
			})
		}}
	read.registerRepo(cmd)
	return cmd
}

func (a *app) neighborsCommand() *cobra.Command {
	read := &a.read
	var types []string
	var direction string
	cmd := &cobra.Command{Use: "neighbors SYMBOL", Short: "List the edges of a symbol",
		Example: "  cgctl neighbors Store --type IMPLEMENTS --direction in",
		Long:    "List the edges of a symbol." + refHelp, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			towards, err := parseDirection(direction)
			if err != nil {
				return err
			}
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				resp, err := c.Neighbors(ctx, &queryv1.NeighborsRequest{Ref: read.ref(args[0]),
					Types: upper(types), Direction: towards, Options: a.readOptions()})
				if err != nil {
					return err
				}
				return a.related(resp, "edge", func() *table {
					return neighborTable(resp.GetSymbol().GetId(), resp.GetRelations())
				})
			})
		}}
	read.registerRepo(cmd)
	cmd.Flags().StringSliceVar(&types, "type", nil, "only edges of these types, e.g. CALLS")
	cmd.Flags().StringVar(&direction, "direction", "both", "edge direction: in, out or both")
	return cmd
}

func upper(types []string) []string {
	out := make([]string, len(types))
	for i, t := range types {
		out[i] = strings.ToUpper(t)
	}
	return out
}

func parseDirection(s string) (queryv1.Direction, error) {
	switch strings.ToLower(s) {
	case "both":
		return queryv1.Direction_DIRECTION_UNSPECIFIED, nil
	case "in":
		return queryv1.Direction_DIRECTION_IN, nil
	case "out":
		return queryv1.Direction_DIRECTION_OUT, nil
	}
	return 0, invalid("unknown direction %q", s).WithRemedy("use in, out or both")
}

func (a *app) impactCommand() *cobra.Command {
	read := &a.read
	var depth uint32
	cmd := &cobra.Command{Use: "impact SYMBOL", Short: "List the symbols that a change may affect",
		Example: "  cgctl impact Store.Put --depth 3",
		Long:    "List the symbols that a change to SYMBOL may affect, nearest first." + refHelp,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				resp, err := c.Impact(ctx, &queryv1.ImpactRequest{Ref: read.ref(args[0]),
					MaxDepth: depth, Options: a.readOptions()})
				if err != nil {
					return err
				}
				return a.related(resp, "symbol", func() *table {
					return impactTable(resp.GetRelations())
				})
			})
		}}
	read.registerRepo(cmd)
	cmd.Flags().Uint32Var(&depth, "depth", 0, "maximum number of hops (default 5, at most 20)")
	return cmd
}
