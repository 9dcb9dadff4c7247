package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/cmd/cgctl/shell"
	"github.com/codegraphdb/codegraph/internal/render"
	"github.com/codegraphdb/codegraph/internal/safetext"
)

func (a *app) queryCommand() *cobra.Command {
	read := &a.read
	var params []string
	var file string
	cmd := &cobra.Command{Use: "query ['CYPHER']", Short: "Run Cypher statements",
		Example: "  cgctl query 'MATCH (f:Function {name: $n}) RETURN f.path' --param n=main\n" +
			"  cgctl query -f report.cypher -o json",
		Long: "Run Cypher from the argument, --file or standard input (UTF-8 or UTF-16). Statements " +
			"separated by semicolons run in order, each in its own transaction; the first error or " +
			"partial result stops the run.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			query, err := a.queryText(args, file)
			if err != nil {
				return err
			}
			values, err := parseParams(params)
			if err != nil {
				return err
			}
			return a.eachStatement(cmd, query, func(ctx context.Context, c *codegraph.Client,
				query string) error {
				return a.runQuery(ctx, c, &queryv1.ExecuteRequest{Query: query, Parameters: values,
					Options: a.readOptions()})
			})
		}}
	read.register(cmd)
	cmd.Flags().StringArrayVar(&params, "param", nil,
		"query parameter as name=value; parsed as JSON if valid, otherwise a string")
	cmd.Flags().StringVarP(&file, "file", "f", "", "read the query from a file; - is standard input")
	return cmd
}

func (a *app) queryText(args []string, file string) (string, error) {
	var text []byte
	var err error
	switch {
	case len(args) == 1 && file != "":
		return "", invalid("pass a query or --file, not both")
	case len(args) == 1:
		return args[0], nil
	case file == "" || file == "-":
		if f, ok := a.in.(*os.File); ok && file == "" && isTerminal(f) {
			return "", invalid("no query given").WithRemedy("pass one, or use `cgctl shell`")
		}
		text, err = io.ReadAll(a.in)
	default:
		text, err = os.ReadFile(file)
	}
	if err == nil {
		text, err = shell.Decode(text)
	}
	if err != nil {
		return "", invalid("query: %w", err)
	}
	return string(text), nil
}

// eachStatement runs the statements of a script in one session, each with its own timeout, and
// stops at the first error.
func (a *app) eachStatement(cmd *cobra.Command, script string,
	run func(context.Context, *codegraph.Client, string) error) error {
	statements := shell.Statements(script)
	if len(statements) < 2 { // sent unchanged, so that error positions match the input
		return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
			return run(ctx, c, script)
		})
	}
	return a.connect(cmd.Context(), func(ctx context.Context, c *codegraph.Client) error {
		for i, statement := range statements {
			if i > 0 && a.flags.output == formatYAML {
				fmt.Fprintln(a.out, "---")
			}
			ctx, cancel := context.WithTimeout(ctx, cmp.Or(a.flags.timeout, longest))
			err := run(ctx, c, statement)
			cancel()
			if err != nil {
				fmt.Fprintf(a.err, "# stopped at statement %d of %d\n", i+1, len(statements))
				return err
			}
		}
		return nil
	})
}

// parseParams reads name=value pairs.
func parseParams(pairs []string) (map[string]*queryv1.Value, error) {
	out := map[string]*queryv1.Value{}
	for _, p := range pairs {
		name, text, ok := strings.Cut(p, "=")
		name = strings.TrimPrefix(strings.TrimSpace(name), "$")
		if !ok || name == "" {
			return nil, invalid("parameter %q is not name=value", p)
		}
		out[name] = parseValue(text)
	}
	return out, nil
}

// runQuery prints the answer to a query.
func (a *app) runQuery(ctx context.Context, c *codegraph.Client,
	req *queryv1.ExecuteRequest) error {
	res, err := c.QueryAll(ctx, req)
	if err != nil {
		return err
	}
	if a.flags.output == formatTable {
		err = a.printTable(resultTable(res))
	} else {
		err = a.printValue(resultJSON(res))
	}
	if err != nil {
		return err
	}
	return a.trailer(len(res.Rows), "row", res.Trailer)
}

func resultTable(res *codegraph.Result) *table {
	t := newTable(res.Columns...)
	for i := range res.Columns {
		t.right[i] = len(res.Rows) > 0
	}
	for _, row := range res.Rows {
		cells := make([]any, len(row))
		for i, v := range row {
			cells[i] = render.Value(v)
			if !isNumber(v) {
				t.right[i] = false
			}
		}
		t.add(cells...)
	}
	return t
}

func (a *app) explainCommand() *cobra.Command {
	var file string
	cmd := &cobra.Command{Use: "explain ['CYPHER']", Short: "Show the plan of a query",
		Example: "  cgctl explain 'MATCH (a)-[:CALLS]->(b:Method) RETURN a, b'",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			query, err := a.queryText(args, file)
			if err != nil {
				return err
			}
			return a.eachStatement(cmd, query, func(ctx context.Context, c *codegraph.Client,
				query string) error {
				return a.explainQuery(ctx, c, query)
			})
		}}
	cmd.Flags().StringVarP(&file, "file", "f", "", "read the query from a file; - is standard input")
	return cmd
}

func (a *app) explainQuery(ctx context.Context, c *codegraph.Client, query string) error {
	plan, err := c.Explain(ctx, query)
	if err != nil {
		return err
	}
	if a.flags.output != formatTable {
		return a.printValue(map[string]string{"plan": plan})
	}
	_, err = fmt.Fprintln(a.out, safetext.Lines(strings.TrimRight(plan, "\n")))
	return err
}
