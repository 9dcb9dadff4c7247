package ingest

import (
	"os"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// contents keeps what was read of each file from the first pass to the second: in memory up to a
// budget, the rest in a temporary file.
type contents struct {
	budget int64
	dir    string

	mu    sync.Mutex // guards what follows
	used  int64
	mem   map[int][]byte
	spill *os.File
	end   int64
	at    map[int]extent
}

// extent is a place in the temporary file.
type extent struct{ off, size int64 }

func newContents(opts Options) *contents {
	return &contents{budget: opts.MemoryBudget, dir: opts.TempDir, mem: map[int][]byte{},
		at: map[int]extent{}}
}

// put keeps the contents of file i.
func (c *contents) put(i int, data []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.used+int64(len(data)) <= c.budget {
		c.used += int64(len(data))
		c.mem[i] = data
		return nil
	}
	if c.spill == nil {
		f, err := os.CreateTemp(c.dir, "codegraph-ingest-*")
		if err != nil {
			return c.failed(err)
		}
		os.Remove(f.Name()) // it goes away with the process
		c.spill = f
	}
	if _, err := c.spill.WriteAt(data, c.end); err != nil {
		return c.failed(err)
	}
	c.at[i] = extent{c.end, int64(len(data))}
	c.end += int64(len(data))
	return nil
}

func (c *contents) failed(err error) error {
	return graph.Errorf("ingest.Run", graph.KindDiskFull, "temporary file for file contents: %w", err).
		WithRemedy("free some space in the temporary directory (TMPDIR)")
}

// take returns the contents of file i and lets go of what memory holds.
func (c *contents) take(i int) ([]byte, error) {
	data, err := c.peek(i)
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.mem[i]; ok {
		delete(c.mem, i)
		c.used -= int64(len(data))
	}
	return data, err
}

// peek returns the contents of file i and keeps them.
func (c *contents) peek(i int) ([]byte, error) {
	c.mu.Lock()
	data, ok := c.mem[i]
	x, spill := c.at[i], c.spill
	c.mu.Unlock()
	if ok {
		return data, nil
	}
	data = make([]byte, x.size)
	if x.size > 0 {
		if _, err := spill.ReadAt(data, x.off); err != nil {
			return nil, c.failed(err)
		}
	}
	return data, nil
}

func (c *contents) close() {
	if c.spill != nil {
		c.spill.Close()
	}
}

// trees keeps the syntax trees of one run, so that no pass but the first parses. They lie beside
// the contents of the files, in places below 0.
type trees struct {
	contents *contents

	mu sync.Mutex
	at map[lang.TreeKey]int // guarded by mu
}

func newTrees(c *contents) *trees { return &trees{contents: c, at: map[lang.TreeKey]int{}} }

// Get implements lang.Trees.
func (t *trees) Get(key lang.TreeKey) []byte {
	t.mu.Lock()
	i, ok := t.at[key]
	t.mu.Unlock()
	if !ok {
		return nil
	}
	packed, err := t.contents.peek(i)
	if err != nil {
		return nil
	}
	return packed
}

// Put implements lang.Trees. Workers that parse files of one text at once put its tree twice: the
// first is kept, as the next place is counted by the keys.
func (t *trees) Put(key lang.TreeKey, packed []byte) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, ok := t.at[key]; ok {
		return
	}
	if i := -1 - len(t.at); t.contents.put(i, packed) == nil {
		t.at[key] = i
	}
}
