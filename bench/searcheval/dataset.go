package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/bench/searcheval/corpus"
	"github.com/codegraphdb/codegraph/graph"
)

const minQueries, maxDevQueries, maxTestQueries = 30, 500, 2000

type dataset struct {
	name      string
	documents []corpus.Symbol
	dev, test []query
}

type query struct {
	text   string
	answer int // index in documents
}

// loadRepository makes a query of each doc sentence that describes exactly one function.
func loadRepository(ctx context.Context, dir string) (*dataset, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	symbols, err := corpus.Extract(ctx, dir)
	if err != nil {
		return nil, err
	}
	set := &dataset{name: filepath.Base(dir)}
	var queries []query
	bodies, uses := map[string]bool{}, map[string]int{}
	for _, s := range symbols {
		if !s.Callable() || strings.Count(s.Body, "\n") < 2 || bodies[s.Body] {
			continue
		}
		if text := s.Query(); text != "" {
			queries = append(queries, query{text, len(set.documents)})
			uses[text]++
		}
		bodies[s.Body], s.Doc = true, ""
		set.documents = append(set.documents, s)
	}
	queries = slices.DeleteFunc(queries, func(q query) bool { return uses[q.text] > 1 })
	if len(queries) < minQueries {
		return nil, fmt.Errorf("%d documented functions, at least %d needed", len(queries), minQueries)
	}
	slices.SortFunc(queries, func(a, b query) int {
		return cmp.Compare(xxhash.Sum64String(a.text), xxhash.Sum64String(b.text))
	})
	n := min(len(queries)/3, maxDevQueries)
	set.dev, set.test = queries[:n], queries[n:min(len(queries), n+maxTestQueries)]
	return set, nil
}

func loadDatasets(dir string) ([]*dataset, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*-queries.jsonl"))
	if err != nil || len(files) == 0 {
		return nil, fmt.Errorf("%s has no *-queries.jsonl", dir)
	}
	sets := make([]*dataset, len(files))
	for i, file := range files {
		if sets[i], err = loadDataset(strings.TrimSuffix(file, "-queries.jsonl")); err != nil {
			return nil, err
		}
	}
	return sets, nil
}

func loadDataset(prefix string) (*dataset, error) {
	documents, err := readLines[struct {
		ID   int
		Code string
	}](prefix + "-documents.jsonl")
	if err != nil {
		return nil, err
	}
	queries, err := readLines[struct {
		Query, Split string
		Relevant     int
	}](prefix + "-queries.jsonl")
	if err != nil {
		return nil, err
	}
	set, rows := &dataset{name: filepath.Base(prefix)}, map[int]int{}
	for i, d := range documents {
		rows[d.ID] = i
		set.documents = append(set.documents, parseFunction(d.Code))
	}
	for _, q := range queries {
		row, ok := rows[q.Relevant]
		if !ok {
			return nil, fmt.Errorf("%s: no document %d", prefix, q.Relevant)
		}
		if set.name == "cosqa" { // nearly all its queries name the language, which handicaps BM25
			q.Query = strings.ReplaceAll(q.Query, "python", "")
		}
		if q.Split == "dev" {
			set.dev = append(set.dev, query{q.Query, row})
		} else {
			set.test = append(set.test, query{q.Query, row})
		}
	}
	if len(set.dev) == 0 || len(set.test) == 0 {
		return nil, fmt.Errorf("%s needs both dev and test queries", prefix)
	}
	return set, nil
}

func readLines[T any](file string) ([]T, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var records []T
	for line := range strings.Lines(string(data)) {
		var record T
		if err := json.Unmarshal([]byte(line), &record); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, len(records)+1, err)
		}
		records = append(records, record)
	}
	return records, nil
}

var functionHead = regexp.MustCompile(
	`(?s)(?:def|func) (?:\((?:\w+ )?\*?(\w+)[^)]*\) )?(\w+).*?[:{]\s*\n`)

// parseFunction splits a lone Go or Python function into the fields that ingest would give it.
func parseFunction(code string) corpus.Symbol {
	s := corpus.Symbol{Kind: graph.Function}
	s.Body = code
	_, s.Doc = corpus.CutDocstring(code)
	if m := functionHead.FindStringSubmatch(code); m != nil {
		s.Signature, s.Container, s.Name = m[0], m[1], m[2]
	}
	return s
}
