package index

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/codegraphdb/codegraph/fulltext"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/graph/document"
	"github.com/codegraphdb/codegraph/internal/shardsearch"
	"github.com/codegraphdb/codegraph/shard"
)

var testModel = shardsearch.Model{ID: "m", Dim: 256}

// replica is a shard in memory, with the log that it has applied.
type replica struct {
	t     *testing.T
	state *shard.Shard
	log   []shard.Entry
	now   graph.Timestamp
	rng   *rand.Rand
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newReplica(t *testing.T, seed uint64) *replica {
	s := must(shard.Open("d", shard.Options{ID: 1, Slots: shard.SlotRange{Hi: graph.Slots - 1},
		FS: vfs.NewMem()}))
	t.Cleanup(func() { _ = s.Close() })
	return &replica{t: t, state: s, now: 100, rng: rand.New(rand.NewPCG(seed, 1))}
}

func newCache(t *testing.T, o Options) *Cache {
	c := NewCache(o)
	t.Cleanup(c.Close)
	return c
}

func (r *replica) try(command []byte) error {
	r.log = append(r.log, shard.Entry{Index: uint64(len(r.log) + 1), Term: 1, Data: command})
	return must(r.state.Apply(r.log[len(r.log)-1:]))[0].Err
}

func (r *replica) apply(command []byte) {
	r.t.Helper()
	if err := r.try(command); err != nil {
		r.t.Fatal(err)
	}
}

// write imports rows in random order and in several batches, and returns the import's outcome.
func (r *replica) write(rows []graph.Row) graph.Outcome {
	r.now += 10
	r.rng.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	b := graph.Batch{Import: r.now - 1, Attempt: 1, Repo: 1}
	for b.Rows = range slices.Chunk(rows, 1+len(rows)/4) {
		b.Seq++
		encode := shard.EncodeWrite
		if shard.HasDocuments(&b) {
			encode = shard.EncodeDocumentWrite
		}
		r.apply(encode(1, 0, b.Encode()))
	}
	return graph.Outcome{Import: b.Import, Commit: r.now}
}

func (r *replica) commit(rows []graph.Row) { r.apply(shard.EncodeOutcome(1, 0, r.write(rows))) }

func (r *replica) collect() {
	r.apply(shard.EncodeGC(1, 0, shard.GC{Safepoint: r.now, MaxRows: 1 << 20}))
}

// vector returns one near any of 16 topics.
func (r *replica) vector() []int8 {
	topic := rand.New(rand.NewPCG(r.rng.Uint64N(16), 2))
	out := make([]int8, testModel.Dim)
	for i := range out {
		out[i] = int8(topic.IntN(121) + r.rng.IntN(121) - 120)
	}
	return out
}

func fileRef(n int) document.Ref {
	return document.Ref{Slot: graph.Slot(n * 4369), Owner: graph.OwnerID(n + 1)}
}

// manifest is the F row that any client writes when a file changes.
func manifest(n int) graph.Row {
	return graph.Row{Key: fileRef(n).Key(graph.RowOwner, 0), Value: []byte{2}}
}

// file returns the rows of a new version of file n, and the names of its symbols.
func (r *replica) file(n, symbols int) (rows []graph.Row, names []string) {
	d := &document.Document{Repo: 1, Path: fmt.Sprintf("d%d/f%d.go", n%100, n), Lang: "go"}
	vectors := document.Vectors{Model: testModel.ID, Dim: testModel.Dim}
	for i := range symbols {
		name := fmt.Sprintf("F%d_%d_%d", n, i, uint64(r.now))
		names = append(names, name)
		d.Symbols = append(d.Symbols, document.Symbol{ID: graph.IDOf(name), Kind: graph.Function,
			Name: name, Line: uint32(i + 1), EndLine: uint32(i + 1)})
		d.Source += "apple " + strings.Repeat("pear ", r.rng.IntN(4)) + "\n"
		vectors.Codes = append(vectors.Codes, r.vector()...)
	}
	d.Vectors = append(d.Vectors, vectors)
	return append(must(d.Rows(fileRef(n))), manifest(n)), names
}

// files commits new versions of the files from first up to end.
func (r *replica) files(first, end, symbols int) {
	var rows []graph.Row
	for n := first; n < end; n++ {
		more, _ := r.file(n, symbols)
		rows = append(rows, more...)
	}
	r.commit(rows)
}

func (r *replica) serve(c *Cache, at graph.View, req shardsearch.Request) (*shardsearch.Response,
	error) {
	for req.Model = testModel; ; {
		resp, err := c.Serve(r.t.Context(), Replica{ID: 1, State: r.state, At: at}, &req)
		if err != nil || !resp.Loading {
			return resp, err
		}
	}
}

// search returns the text and vector score of each candidate by name.
func (r *replica) search(c *Cache, at graph.View, text string,
	req shardsearch.Request) map[string][2]int32 {
	req.Op, req.Terms = shardsearch.OpStats, fulltext.Terms(text)
	req.Stats = must(r.serve(c, at, req)).Stats
	req.Op = shardsearch.OpRank
	out := map[string][2]int32{}
	for _, c := range must(r.serve(c, at, req)).Candidates {
		out[c.Name] = [2]int32{c.Text, c.Vector}
	}
	return out
}
