package main

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/shell"
	"github.com/codegraphdb/codegraph/graph"
)

func (a *app) shellCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "shell", Short: "Start an interactive Cypher shell", Args: cobra.NoArgs,
		Example: "  cgctl shell --strong",
		Long:    "Start an interactive Cypher shell.\n\n" + shell.Help,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c := &shellCluster{app: a, cmd: cmd, words: map[shell.Kind][]string{}}
			if err := c.dial(cmd.Context()); err != nil {
				return err
			}
			defer func() { c.close() }()
			o := shell.Options{Cluster: c, In: a.in, Err: a.err, Timeout: a.flags.timeout, Show: a.explain}
			if o.Timeout == 0 {
				o.Timeout = longest
			}
			if f, ok := a.in.(*os.File); ok {
				o.Terminal = isTerminal(f)
			}
			if f, ok := a.out.(*os.File); ok && o.Terminal && isTerminal(f) {
				o.Pages = shell.NewPages(f, a.env("PAGER"))
				a.out, a.err = o.Pages, o.Pages.After(a.err)
				o.Err = a.err
			}
			if a.config.path != "" {
				o.History = filepath.Join(filepath.Dir(a.config.path), "history")
			}
			return shell.Run(cmd.Context(), o)
		}}
	a.read.register(cmd)
	return cmd
}

// shellCluster is the cluster that a shell asks.
type shellCluster struct {
	app    *app
	cmd    *cobra.Command
	client *codegraph.Client
	close  func()
	words  map[shell.Kind][]string // of the schema
}

func (s *shellCluster) dial(ctx context.Context) (err error) {
	s.client, s.close, err = s.app.dial(ctx)
	return err
}

// said turns errors that only are for the exit code into none: what they mean was printed.
func said(err error) error {
	if errors.Is(err, errPartial) || errors.Is(err, errNothing) {
		return nil
	}
	return err
}

// Query implements shell.Cluster.
func (s *shellCluster) Query(ctx context.Context, text string, params map[string]string) error {
	values := map[string]*queryv1.Value{}
	for name, v := range params {
		values[name] = parseValue(v)
	}
	return said(s.app.runQuery(ctx, s.client, &queryv1.ExecuteRequest{Query: text,
		Parameters: values, Options: s.app.readOptions()}))
}

// Explain implements shell.Cluster.
func (s *shellCluster) Explain(ctx context.Context, text string) error {
	return s.app.explainQuery(ctx, s.client, text)
}

// Run implements shell.Cluster.
func (s *shellCluster) Run(ctx context.Context, verb, argument string) error {
	sub, _, err := s.cmd.Root().Find([]string{verb})
	if err != nil {
		return err
	}
	sub.SetContext(ctx)
	return said(sub.RunE(sub, []string{argument}))
}

// Use implements shell.Cluster.
func (s *shellCluster) Use(ctx context.Context, name string) error {
	to, err := s.app.config.named(name)
	if err != nil {
		return err
	}
	before := s.app.flags
	s.app.flags.context, s.app.flags.addresses, s.app.flags.tlsCA = name, to.Addresses, to.TLSCA
	client, closed, err := s.app.dial(ctx)
	if err != nil {
		s.app.flags = before
		return err
	}
	s.close()
	s.client, s.close = client, closed
	clear(s.words)
	return nil
}

// procedures are those that every cluster has.
var procedures = []string{"cg.callees", "cg.callers", "cg.impact", "cg.path", "cg.search",
	"db.labels", "db.propertyKeys", "db.relationshipTypes", "dbms.components"}

// Words implements shell.Cluster: names of the schema as the cluster knows it, and of symbols.
func (s *shellCluster) Words(ctx context.Context, kind shell.Kind, prefix string) []string {
	switch kind {
	case shell.Contexts:
		return slices.Collect(maps.Keys(s.app.config.Contexts))
	case shell.Procedures:
		return procedures
	case shell.Symbols:
		return s.symbols(ctx, prefix)
	}
	if s.words[kind] == nil {
		s.words[kind] = append(s.live(ctx, kind), known(kind)...)
	}
	return s.words[kind]
}

// live asks the cluster for names that transactions made; one that cannot tell has those of every
// cluster.
func (s *shellCluster) live(ctx context.Context, kind shell.Kind) []string {
	text := map[shell.Kind]string{shell.Labels: "CALL db.labels()",
		shell.EdgeTypes:  "CALL db.relationshipTypes()",
		shell.Properties: "CALL db.propertyKeys()"}[kind]
	res, err := s.client.QueryAll(ctx, &queryv1.ExecuteRequest{Query: text})
	if err != nil {
		return nil
	}
	var out []string
	for _, row := range res.Rows {
		out = append(out, row[0].GetStringValue())
	}
	return out
}

// known lists the names of docs/SCHEMA.md.
func known(kind shell.Kind) []string {
	var out []string
	switch kind {
	case shell.Labels:
		for _, k := range graph.Kinds {
			out = append(out, k.Kind.String())
		}
		out = append(out, graph.LabelGroupNames()...)
	case shell.EdgeTypes:
		for _, e := range graph.EdgeTypes {
			out = append(out, e.Type.String())
		}
	case shell.Properties:
		for _, p := range append(slices.Clone(graph.VertexProperties), graph.EdgeProperties...) {
			out = append(out, p.Name)
		}
	}
	return out
}

// symbols lists symbols whose names begin with a prefix.
func (s *shellCluster) symbols(ctx context.Context, prefix string) []string {
	resp, err := s.client.SearchSymbols(ctx, &queryv1.SearchSymbolsRequest{Text: prefix,
		Mode: queryv1.SearchMode_SEARCH_MODE_PREFIX})
	if err != nil {
		return nil
	}
	var out []string
	for _, sym := range resp.GetSymbols() {
		out = append(out, sym.GetName(), sym.GetQualifiedName())
	}
	return out
}
