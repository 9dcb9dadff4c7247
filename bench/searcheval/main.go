// Command searcheval measures the quality of text, vector and hybrid search with the product's own
// packages. Run it with make eval-search; docs/design/embeddings.md describes the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"

	"github.com/codegraphdb/codegraph/embed"
)

func main() {
	data := flag.String("data", "", "directory of NAME-documents.jsonl and NAME-queries.jsonl")
	spec := flag.String("model", "builtin", "embedding model")
	tuning := flag.Bool("tune", false, "fit the ranking parameters to the dev queries")
	flag.Parse()
	if err := run(context.Background(), *data, flag.Args(), *spec, *tuning); err != nil {
		fmt.Fprintln(os.Stderr, "searcheval:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, data string, repositories []string, spec string, tuning bool) error {
	model, err := embed.Open(ctx, spec, embed.Options{APIKey: os.Getenv("CODEGRAPH_EMBED_API_KEY")})
	if err != nil {
		return err
	}
	var sets []*dataset
	if data != "" {
		if sets, err = loadDatasets(data); err != nil {
			return err
		}
	}
	for _, dir := range repositories {
		set, err := loadRepository(ctx, dir)
		if err != nil {
			return fmt.Errorf("%s: %w", dir, err)
		}
		sets = append(sets, set)
	}
	switch {
	case len(sets) == 0:
		return errors.New("nothing to evaluate: give -data or directories of source code")
	case tuning:
		return tune(ctx, sets, model)
	}
	return report(ctx, sets, model)
}
