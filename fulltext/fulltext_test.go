package fulltext

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func build(docs []Document) (*Segment, []uint64) {
	var b Builder
	for _, d := range docs {
		b.Add(d)
	}
	return b.Build(), slices.Repeat([]uint64{math.MaxUint64}, len(docs)/64+2)
}

func scoreWith(t testing.TB, s *Segment, terms []string, stats Stats) []int32 {
	q, err := NewQuery(terms, stats)
	if err != nil {
		t.Fatal(err)
	}
	scores := slices.Repeat([]int32{-1}, s.Len())
	s.Score(q, scores)
	return scores
}

func score(t testing.TB, docs []Document, query string) []int32 {
	s, live := build(docs)
	return scoreWith(t, s, Terms(query), s.Stats(Terms(query), live))
}

func randomDocuments(random *rand.Rand) []Document {
	docs := make([]Document, 700)
	for i := range docs {
		for range random.IntN(30) {
			docs[i].Body += fmt.Sprintf("w%d ", int(random.ExpFloat64()*4))
		}
	}
	return docs
}

func TestTerms(t *testing.T) {
	for query, want := range map[string]string{
		" ":                         "",
		"retry the retried request": "retri request",
		"if then":                   "if then",
		"is_open":                   "is open isopen =is_open",
		"raft.(*Log).Add()":         "raft log add =add =log.add",
		"<=>":                       "=<=>",
	} {
		if got := strings.Join(Terms(query), " "); got != want {
			t.Errorf("%q: got %q, want %q", query, got, want)
		}
	}
}

func TestScoreIsBM25(t *testing.T) {
	docs := randomDocuments(rand.New(rand.NewPCG(1, 1)))
	p, n, average := DefaultParams(), float64(len(docs)), 0.0
	count := func(d Document, s string) float64 { return float64(strings.Count(d.Body, s)) }
	for _, d := range docs {
		average += count(d, " ") / n
	}
	want := make([]float64, len(docs))
	for _, term := range []string{"w0 ", "w7 ", "w24 "} {
		freq := 0.0
		for _, d := range docs {
			freq += min(1, count(d, term))
		}
		for i, d := range docs {
			tf, b := count(d, term)*float64(p.Body), float64(p.B)/100
			want[i] += math.Log2(1+(n-freq+0.5)/(freq+0.5)) * tf /
				(tf + float64(p.K1)*(1-b+b*count(d, " ")/average))
		}
	}
	for i, got := range score(t, docs, "w0 w7 w24") {
		if math.Abs(float64(got)/ScoreOne-want[i]) > 1e-3 || (got == 0) != (want[i] == 0) {
			t.Fatalf("row %d: got %v, want %v", i, float64(got)/ScoreOne, want[i])
		}
	}
}

func TestScoreIgnoresLayoutAndDeadRows(t *testing.T) {
	const query = "w1 w9 w20"
	random, terms := rand.New(rand.NewPCG(2, 2)), Terms(query)
	for _, size := range []int{1, 63, 64, 65, 300} {
		var alive []Document
		var stats Stats
		var scorers []func() int32
		for docs := range slices.Chunk(randomDocuments(random), size) {
			s, live := build(docs)
			for row, d := range docs {
				if random.IntN(40) == 0 {
					live[row/64] &^= 1 << (row % 64)
					continue
				}
				alive = append(alive, d)
				scorers = append(scorers, func() int32 { return scoreWith(t, s, terms, stats)[row] })
			}
			stats.Add(s.Stats(terms, live))
			stats.Add(s.Stats(terms, nil))
		}
		for i, want := range score(t, alive, query) {
			if got := scorers[i](); got != want {
				t.Fatalf("segments of %d: document %d scores %d, want %d", size, i, got, want)
			}
		}
	}
}

func TestExactNameRanksFirst(t *testing.T) {
	docs := []Document{
		{Name: "readFiles", Body: strings.Repeat("Disk.ReadFile ", 300)},
		{Name: "ReadFile", Body: strings.Repeat("other ", 1000)},
		{Name: "ReadFile", Container: "io.Disk", Body: strings.Repeat("other ", 9000)},
	}
	if s := score(t, docs, "readfile"); min(s[1], s[2]) <= s[0] {
		t.Errorf("name: %v", s)
	}
	if s := score(t, docs, "Disk::ReadFile"); s[2] <= s[1] || s[1] <= s[0] {
		t.Errorf("qualified name: %v", s)
	}
}

func TestNewQueryLimits(t *testing.T) {
	for _, s := range []Stats{{1, 1, nil}, {-1, 1, []int64{0}}, {1, -1, []int64{0}},
		{1, 1, []int64{2}}, {1, 1, []int64{-1}}, {math.MaxInt64, 1, []int64{1}}} {
		if _, err := NewQuery([]string{"a"}, s); err == nil {
			t.Errorf("accepted %+v", s)
		}
	}
	s, _ := build([]Document{{Name: "a", Body: strings.Repeat("a ", 1<<18)}})
	terms := append(slices.Repeat([]string{"a"}, MaxTerms-2), "=a", "=a")
	for _, length := range []int64{0, math.MaxInt64} {
		if got := scoreWith(t, s, terms, Stats{maxDocs, length, make([]int64, MaxTerms)}); got[0] <= 0 {
			t.Errorf("the score overflows: %d", got[0])
		}
	}
	if _, err := NewQuery(append(terms, "b"), Stats{}); err == nil {
		t.Error("accepted too many terms")
	}
}

func FuzzDocumentMatchesItself(f *testing.F) {
	f.Add("raft.Log::applyEntries\xff")
	f.Add("the of")
	f.Add(fmt.Sprint(rand.New(rand.NewPCG(1, 1)).Perm(200)))
	f.Fuzz(func(t *testing.T, text string) {
		text = text[:min(len(text), maxFieldBytes)]
		terms, s := Terms(text), score(t, []Document{{Name: strings.TrimSpace(text)}, {}}, text)
		if (s[0] > 0) != (len(terms) > 0) || s[1] != 0 || !utf8.ValidString(strings.Join(terms, " ")) {
			t.Fatalf("terms %q score %v", terms, s)
		}
	})
}

func sourceDocuments(b *testing.B) (docs []Document, size int64) {
	files, _ := filepath.Glob("../*/*.go")
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			b.Fatal(err)
		}
		size += int64(len(data))
		for body := range strings.SplitSeq(string(data), "\n}\n") {
			docs = append(docs, Document{Body: body})
		}
	}
	return docs, size
}

func BenchmarkBuild(b *testing.B) {
	docs, size := sourceDocuments(b)
	b.SetBytes(size)
	for b.Loop() {
		s, _ := build(docs)
		b.ReportMetric(float64(s.Bytes())/float64(size), "index/source")
	}
}

func BenchmarkSearch100k(b *testing.B) {
	docs, _ := sourceDocuments(b)
	s, live := build(slices.Repeat(docs, 100_000/len(docs)+1)[:100_000])
	terms := Terms("retry a request after the leader changed")
	for b.Loop() {
		scoreWith(b, s, terms, s.Stats(terms, live))
	}
}
