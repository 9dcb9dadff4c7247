package main

import (
	"context"
	"encoding/json"
	"os"
	"strings"

	"github.com/codegraphdb/codegraph/bench/searcheval/corpus"
)

// pair is a doc sentence and the text of its symbol without the doc comment.
type pair struct {
	Query, Text, Name, Language string
	Callable                    bool
}

func writePairs(dir, out string) error {
	symbols, err := corpus.Extract(context.Background(), dir)
	if err != nil {
		return err
	}
	var pairs []pair
	for _, s := range symbols {
		// Kubernetes is an evaluation repository, and its clients copy from it.
		path := strings.ToLower(s.Path)
		if strings.Contains(path, "kube") || strings.Contains(path, "k8s") {
			continue
		}
		if query := s.Query(); query != "" {
			s.Doc = ""
			pairs = append(pairs, pair{query, s.Text(), s.Name, s.Language, s.Callable()})
		}
	}
	data, err := json.Marshal(pairs)
	if err != nil {
		return err
	}
	return os.WriteFile(out, data, 0o644)
}
