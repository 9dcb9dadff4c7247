package shard

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

// constantRows returns the rows of a file with so many constants.
func constantRows(path string, constants int) []graph.Row {
	f := &graph.OwnerFacts{Repo: 1, Path: path, Source: graph.SourceTreeSitter}
	for i := range constants {
		name := fmt.Sprintf("REG_%d_MASK", i)
		key := "repo 1 regs/" + name + "."
		f.Vertices = append(f.Vertices, graph.Vertex{ID: graph.IDOf(key), Key: key, Name: name,
			Kind: graph.Constant})
	}
	return f.Rows()
}

func TestALargeOwnerIsNotLookedUp(t *testing.T) {
	batches := slices.Collect(slices.Chunk(constantRows("regs.h", 4000), manyRows))
	batches[1], batches[3] = batches[3], batches[1] // they overtake each other
	w := writtenRows{}
	for i, b := range batches {
		if again := w.Add(b); len(again) != 0 {
			t.Fatalf("batch %d of %d is looked up", i, len(batches))
		}
	}
	if len(writtenRows(nil).Add(batches[0])) != 1 {
		t.Fatal("after a start nothing is known, and yet nothing is looked up")
	}
}

// TestNoRepeatIsMissed is WR1.
func TestNoRepeatIsMissed(t *testing.T) {
	all := slices.Concat(constantRows("a.h", 3000), constantRows("b.h", 10), constantRows("c.h", 2000))
	r := rand.New(rand.NewPCG(1, 1))
	for round := range 40 {
		w, had, to := writtenRows{}, map[string]bool{}, 1
		for range 6 {
			from := []int{r.IntN(len(all)), to - 1}[r.IntN(2)] // also by a single row
			to = min(from+1+r.IntN(2*manyRows), len(all))
			batch := slices.Clone(all[from:to])
			r.Shuffle(len(batch), func(i, j int) { batch[i], batch[j] = batch[j], batch[i] })
			again := w.Add(batch)
			for _, row := range batch {
				if had[string(row.Key)] && !again[keyOwner(row.Key)] {
					t.Fatalf("round %d: row %x comes again unnoticed", round, row.Key)
				}
				had[string(row.Key)] = true
			}
		}
	}
}
