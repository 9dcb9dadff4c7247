package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/codegraphdb/codegraph/bench/searcheval/corpus"
	"github.com/codegraphdb/codegraph/embed/static"
)

// packagePairs is about the most that one package contributes.
const packagePairs = 10000

// writeFeatures reads english.txt and excluded.jsonl in work, and writes there:
//
//	vocabulary.txt  per stem, a line with the stem and its most frequent spelling
//	features.bin    the static.Features of each pair's query, then those of its text
//	pairs.bin       per pair, three uint16: its package and the two numbers of features
func writeFeatures(work string, files []string) error {
	seen, err := excludedQueries(filepath.Join(work, "excluded.jsonl"))
	if err != nil {
		return err
	}
	packages := make([][]pair, len(files))
	for i, file := range files {
		if packages[i], err = readPairs(file, seen); err != nil {
			return err
		}
	}
	english, err := os.ReadFile(filepath.Join(work, "english.txt"))
	if err != nil {
		return err
	}
	stems, listing := chooseStems(packages, strings.Fields(string(english)))
	tokenizer := static.NewTokenizer(static.NewVocabulary(stems))
	var features, index []byte
	languages := map[string]int{}
	for i, pairs := range packages {
		for _, p := range pairs {
			languages[p.Language]++
			index = binary.LittleEndian.AppendUint16(index, uint16(i))
			for _, text := range []string{p.Query, p.Text} {
				all := tokenizer.Features(text)
				index = binary.LittleEndian.AppendUint16(index, uint16(len(all)))
				for _, f := range all {
					features = append(binary.LittleEndian.AppendUint16(features, f.Row), f.Counts[:]...)
				}
			}
		}
	}
	fmt.Println(len(index)/6, "pairs:", languages)
	return errors.Join(
		os.WriteFile(filepath.Join(work, "vocabulary.txt"), listing, 0o644),
		os.WriteFile(filepath.Join(work, "features.bin"), features, 0o644),
		os.WriteFile(filepath.Join(work, "pairs.bin"), index, 0o644))
}

// readPairs returns a sample of the pairs whose query is new. Fields and constants are plentiful
// and teach little, so only half of the symbols that are not callable are used.
func readPairs(file string, seen map[string]bool) ([]pair, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var pairs []pair
	if err := json.Unmarshal(data, &pairs); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	pairs = slices.DeleteFunc(pairs, func(p pair) bool {
		key := queryKey(p.Query)
		duplicate := seen[key]
		seen[key] = true
		return duplicate || !p.Callable && xxhash.Sum64String(p.Query)>>63 == 0
	})
	n := uint64(len(pairs))
	return slices.DeleteFunc(pairs, func(p pair) bool {
		return xxhash.Sum64String(p.Query)%n >= packagePairs
	}), nil
}

func queryKey(query string) string { return strings.ToLower(strings.TrimRight(query, ". ")) }

// excludedQueries returns the doc sentences of the CoSQA functions. They were collected from public
// repositories, so some are also in the corpus.
func excludedQueries(file string) (map[string]bool, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	seen, definition := map[string]bool{}, regexp.MustCompile(`def (\w+)`)
	for line := range strings.Lines(string(data)) {
		var document struct{ Code string }
		if err := json.Unmarshal([]byte(line), &document); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		var s corpus.Symbol
		if m := definition.FindStringSubmatch(document.Code); m != nil {
			s.Name = m[1]
		}
		_, s.Doc = corpus.CutDocstring(document.Code)
		seen[queryKey(s.Query())] = true
	}
	return seen, nil
}
