package search

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func signalsOf(name string, text, vector int32) Signals {
	return Signals{Name: name, HasVector: true, Text: text << 10, Vector: vector << 10}
}

func TestFuseOrder(t *testing.T) {
	for name, c := range map[string]struct {
		query     string
		bestFirst []Signals
	}{
		"sentence favours vectors": {"open it", []Signals{signalsOf("x", 1, 9), signalsOf("y", 9, 1)}},
		"identifier favours text":  {"openIt", []Signals{signalsOf("x", 9, 1), signalsOf("y", 1, 9)}},
		"exact name": {"Open", []Signals{
			{Name: "open", Test: true, Generated: true, Kind: graph.Field, HasVector: true},
			signalsOf("Opens", 900, 900), signalsOf("Opener", 900, 900), signalsOf("x", 900, 900)}},
		"qualified name": {"db.Open", []Signals{{Name: "Open", Container: "DB"},
			{Name: "Open", Path: "x/db/a.go"}, {Name: "Open", Text: 900}, {Name: "open", Text: 900}}},
		"words of a name": {"reads a file", []Signals{{Name: "read_file"}, {Name: "read"}}},
		"priors": {"open it", []Signals{{Kind: graph.Method}, {Kind: graph.Constant}, {Test: true},
			{Test: true, Generated: true}}},
		"no vector is no penalty": {"open it", []Signals{{Text: 30 << 10}, signalsOf("x", 5, 9),
			signalsOf("y", 5, 1)}},
	} {
		scores := Fuse(c.query, c.bestFirst)
		for i := 1; i < len(c.bestFirst); i++ {
			if scores[i].Total >= scores[i-1].Total {
				t.Errorf("%s: candidate %d is out of order: %+v", name, i, scores)
			}
		}
	}
}

func TestFuseIgnoresInputOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for n := range 2 * Candidates {
		candidates, shuffled, order := make([]Signals, n), make([]Signals, n), random.Perm(n)
		for i := range candidates {
			candidates[i] = Signals{Name: "open"[:i%5], Test: i%3 == 0, HasVector: i%7 != 0,
				Text: random.Int32() >> (n % 32), Vector: int32(random.Uint32()) >> (n % 32)}
			shuffled[order[i]] = candidates[i]
		}
		other := Fuse("ope", shuffled)
		for i, s := range Fuse("ope", candidates) {
			if s != other[order[i]] || s.Total != s.Text+s.Vector+s.Name+s.Prior || math.Abs(s.Total) > 50 {
				t.Fatalf("%d candidates: %+v, shuffled %+v", n, s, other[order[i]])
			}
		}
	}
}
