package main

import (
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/codegraphdb/codegraph"
	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
)

// maxRanked is the most results that a ranked search returns.
const maxRanked = 1000

// searchFlags are the flags of `search` and `similar`.
type searchFlags struct {
	mode, accuracy, near    string
	kinds, languages, paths []string
	hops, snippetLines      uint32
	explain                 bool
}

// rankedFlags are the flags that a search by name does not have.
var rankedFlags = []string{"lang", "path", "near", "hops", "accuracy", "explain", "snippet-lines"}

func (s *searchFlags) register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringSliceVar(&s.kinds, "kind", nil, "only these kinds, e.g. function,method")
	f.StringSliceVar(&s.languages, "lang", nil, "only these languages, e.g. go,python")
	f.StringArrayVar(&s.paths, "path", nil, "only this file, directory or glob; may be repeated")
	f.StringVar(&s.near, "near", "", "only symbols within --hops of this symbol")
	f.Uint32Var(&s.hops, "hops", 0, "distance for --near (default 2, at most 10)")
	f.StringVar(&s.accuracy, "accuracy", "high", "vector search: high, exact (compare every vector) "+
		"or fast (use a graph for large shards)")
	f.BoolVar(&s.explain, "explain", false, "show the parts of each score")
	f.Uint32Var(&s.snippetLines, "snippet-lines", 3, "lines of source per result")
}

func (s *searchFlags) request(a *app) (*queryv1.SearchRequest, error) {
	read := &a.read
	accuracy := queryv1.Accuracy_value["ACCURACY_"+strings.ToUpper(s.accuracy)]
	if accuracy == 0 && !strings.EqualFold(s.accuracy, "high") {
		return nil, invalid("unknown accuracy %q", s.accuracy).WithRemedy("use high, exact or fast")
	}
	req := &queryv1.SearchRequest{Options: a.readOptions(), Accuracy: queryv1.Accuracy(accuracy),
		Explain: s.explain, SnippetLines: s.snippetLines,
		Filter: &queryv1.SearchFilter{Repo: read.repo, Kinds: canonicalKinds(s.kinds),
			Languages: s.languages, Paths: s.paths, Hops: s.hops}}
	req.Options.AllowPartial = read.partial // here --limit is the number of results, not a cut
	if s.near != "" {
		req.Filter.Near = anyRepo(s.near)
	}
	return req, nil
}

// anyRepo names a symbol in any repository: --repo restricts only the results.
func anyRepo(symbol string) *queryv1.SymbolRef { return (&readFlags{}).ref(symbol) }

func (a *app) searchCommand() *cobra.Command {
	var flags searchFlags
	cmd := &cobra.Command{Use: "search TEXT...", Short: "Find symbols by name, text or meaning",
		Long: "Find symbols. One word is looked up by name. Several words, or any of --" +
			strings.Join(rankedFlags, ", --") + ", select hybrid search, which ranks definitions " +
			"by text (BM25), meaning (vectors) and name.",
		Example: "  cgctl search \"retry a request after the leader changed\"\n" +
			"  cgctl search \"parse a date\" --lang python --path src/ --explain\n" +
			"  cgctl search NewSched --mode prefix",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.search(cmd, &flags, strings.Join(args, " "))
		}}
	a.read.registerRepo(cmd)
	flags.register(cmd)
	cmd.Flags().StringVar(&flags.mode, "mode", "", "ranked: hybrid, text or semantic; by name: "+
		"exact, prefix, camel, substring, or name for each in turn")
	return cmd
}

// search chooses between ranked search and search by name.
func (a *app) search(cmd *cobra.Command, flags *searchFlags, text string) error {
	mode := strings.ToUpper(flags.mode)
	ranking := queryv1.Ranking_value["RANKING_"+mode]
	naming := queryv1.SearchMode_value["SEARCH_MODE_"+mode]
	byName := naming != 0 || mode == "NAME"
	rankedFlag := slices.IndexFunc(rankedFlags, cmd.Flags().Changed)
	req, err := flags.request(a)
	switch {
	case err != nil:
		return err
	case !utf8.ValidString(text):
		return invalid("the search text is not valid UTF-8")
	case mode != "" && ranking == 0 && !byName:
		return invalid("unknown search mode %q", flags.mode).
			WithRemedy("use hybrid, text, semantic, name, exact, prefix, camel or substring")
	case byName && rankedFlag >= 0:
		return invalid("--%s needs --mode hybrid, text or semantic", rankedFlags[rankedFlag])
	}
	req.Text, req.Mode = text, queryv1.Ranking(ranking)
	return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
		if ranking != 0 || rankedFlag >= 0 {
			return a.rankedSearch(ctx, c, req)
		}
		if !byName && len(strings.Fields(text)) > 1 && rankable(req.GetFilter().GetKinds()) {
			req.Options.MaxRows = min(req.Options.MaxRows, maxRanked)
			err := a.rankedSearch(ctx, c, req)
			if graph.ReasonOf(err) != graph.ReasonNotEnabled {
				return err
			}
			a.note("searching by name only: %v", err)
		}
		return a.nameSearch(ctx, c, &queryv1.SearchSymbolsRequest{Text: text, Repo: a.read.repo,
			Mode: queryv1.SearchMode(naming), Kinds: req.GetFilter().GetKinds(), Options: a.readOptions()})
	})
}

// rankable reports whether ranked search covers all of some kinds.
func rankable(labels []string) bool {
	return !slices.ContainsFunc(labels, func(label string) bool {
		kinds, _ := graph.ParseLabel(label)
		return kinds&document.Kinds() == 0
	})
}

func (a *app) nameSearch(ctx context.Context, c *codegraph.Client,
	req *queryv1.SearchSymbolsRequest) error {
	resp, err := c.SearchSymbols(ctx, req)
	if err != nil {
		return err
	}
	if err := a.print(resp, func() *table { return symbolTable(resp.GetSymbols()) }); err != nil {
		return err
	}
	return a.trailer(len(resp.GetSymbols()), "symbol", resp.GetTrailer())
}

func (a *app) rankedSearch(ctx context.Context, c *codegraph.Client,
	req *queryv1.SearchRequest) error {
	resp, err := c.Search(ctx, req)
	if err != nil {
		return err
	}
	if err := a.print(resp, func() *table { return matchTable(resp) }); err != nil {
		return err
	}
	if f := req.GetFilter(); len(resp.GetSymbols()) == 0 {
		if len(f.GetLanguages()) > 0 {
			a.note("no match with --lang: `cgctl version` lists the language names")
		}
		if len(f.GetPaths()) > 0 {
			a.note("no match with --path: paths start at the repository's root")
		}
	}
	return a.trailer(len(resp.GetSymbols()), "symbol", resp.GetTrailer())
}

func (a *app) similarCommand() *cobra.Command {
	var flags searchFlags
	cmd := &cobra.Command{Use: "similar SYMBOL", Short: "Find code that resembles a symbol",
		Long:    "Find the definitions whose vectors are nearest to that of a symbol." + refHelp,
		Example: "  cgctl similar Store.Put --kind method", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			req, err := flags.request(a)
			if err != nil {
				return err
			}
			req.SimilarTo = anyRepo(args[0])
			return a.ask(cmd, func(ctx context.Context, c *codegraph.Client) error {
				return a.rankedSearch(ctx, c, req)
			})
		}}
	a.read.registerRepo(cmd)
	flags.register(cmd)
	return cmd
}
