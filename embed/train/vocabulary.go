package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/codegraphdb/codegraph/fulltext/token"
)

// vocabularySize keeps the table under 4 MiB. Rarer words are better served by their pieces.
const vocabularySize = 20000

// chooseStems ranks stems by how widely the corpus uses them, with a bonus for English words that
// a query may contain. english is in order of frequency.
func chooseStems(packages [][]pair, english []string) (stems []string, listing []byte) {
	uses := map[string]int{}
	for _, pairs := range packages {
		for word, n := range countWords(pairs) {
			uses[word] += 2 + min(*n, 6) // one package's jargon does not earn a row
		}
	}
	for i, word := range english {
		uses[word] += 12 - 8*i/len(english)
	}
	scores, spelling := map[string]int{}, map[string]string{}
	for _, word := range slices.Sorted(maps.Keys(uses)) {
		if len(word) > 20 || word[0] <= '9' && len(word) > 3 {
			continue
		}
		stem := string(token.Stem([]byte(word)))
		scores[stem] += uses[word]
		if uses[word] > uses[spelling[stem]] {
			spelling[stem] = word
		}
	}
	stems = slices.SortedFunc(maps.Keys(scores), func(a, b string) int {
		return cmp.Or(scores[b]-scores[a], cmp.Compare(a, b))
	})
	stems = stems[:min(len(stems), vocabularySize)]
	for _, stem := range stems {
		listing = fmt.Appendln(listing, stem, spelling[stem])
	}
	return stems, listing
}

func countWords(pairs []pair) map[string]*int {
	counts := map[string]*int{}
	var s token.Scanner
	for _, p := range pairs {
		for s.Reset(p.Query + " " + p.Text); s.Next(); {
			for i := range s.Words() {
				n := counts[string(s.Word(i))]
				if n == nil {
					n = new(int)
					counts[string(s.Word(i))] = n
				}
				*n++
			}
		}
	}
	return counts
}
