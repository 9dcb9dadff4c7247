package codegraph

import (
	"maps"
	"slices"
	"sync"

	ingestv1 "github.com/codegraphdb/codegraph/api/codegraph/ingest/v1"
	"github.com/codegraphdb/codegraph/graph"
)

// base is what the repository's owners wrote up to the current revision, as undecoded F rows: about
// 50 bytes for each row of the repository.
type base struct {
	mu     sync.Mutex
	owners map[graph.OwnerID][]graph.Row
	put    map[graph.OwnerID]string // owners of this revision: their paths

	more sync.WaitGroup // is still loading
	err  error          // of that; read after more
}

func newBase() *base {
	return &base{owners: map[graph.OwnerID][]graph.Row{}, put: map[graph.OwnerID]string{}}
}

// loaded waits for what is still loading.
func (b *base) loaded() error {
	b.more.Wait()
	return b.err
}

func (b *base) add(rows []*ingestv1.Row) error {
	for _, r := range rows {
		info, err := graph.ParseRow(r.GetKey())
		if err != nil {
			return err
		}
		if info.Kind != graph.RowOwner {
			return graph.Errorf("Base", graph.KindInternal, "the server sent a row of kind %c", info.Kind)
		}
		b.owners[info.Owner] = append(b.owners[info.Owner],
			graph.Row{Key: r.GetKey(), Value: r.GetValue()})
	}
	return nil
}

// take returns the F rows of an owner that is put now; each owner is put once.
func (b *base) take(owner graph.OwnerID, path string) ([]graph.Row, error) {
	if err := b.loaded(); err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if other, twice := b.put[owner]; twice {
		return nil, graph.Errorf("Put", graph.KindInvalid, "%s and %s are one owner, put twice",
			other, path)
	}
	rows := b.owners[owner]
	if path == "" && len(rows) > 0 {
		path = storedPath(rows)
	}
	b.put[owner] = path
	delete(b.owners, owner)
	return rows, nil
}

// rest returns the owners that were not put, sorted.
func (b *base) rest() []graph.OwnerID {
	b.mu.Lock()
	defer b.mu.Unlock()
	out := make([]graph.OwnerID, 0, len(b.owners))
	for o := range b.owners {
		out = append(out, o)
	}
	slices.Sort(out)
	return out
}

// adopt takes over what another base has.
func (b *base) adopt(other *base) {
	b.mu.Lock()
	defer b.mu.Unlock()
	maps.Copy(b.owners, other.owners)
}

// changes returns the rows that turn what the base has of an owner into what it says now; nil if it
// says nothing any more.
func changes(old []graph.Row, now *graph.OwnerFacts) ([]graph.Row, error) {
	graph.SortRows(old)
	return graph.Diff(old, now)
}
