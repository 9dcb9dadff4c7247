package reads

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query"
)

// Source is a reader of one shard as a query.Source.
type Source struct {
	Reader Reader
	Shard  uint64
	Tell   func(query.ShardRead) // nil if nobody asks what is read
}

// Watch implements query.Watched.
func (s *Source) Watch(tell func(query.ShardRead)) { s.Tell = tell }

func (s *Source) tell(rows, edges int) {
	if s.Tell != nil {
		s.Tell(query.ShardRead{Shard: s.Shard, Requests: 1, Rows: int64(rows), Edges: int64(edges)})
	}
}

// Lookup implements query.Source.
func (s *Source) Lookup(ctx context.Context, ids []graph.VertexID, doc bool) ([]graph.Vertex,
	error) {
	vs, err := s.Reader.Lookup(ctx, ids, doc)
	s.tell(len(vs), 0)
	return vs, err
}

// Expand implements query.Source.
func (s *Source) Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error) {
	lists, _, err := s.Reader.Expand(ctx, ids, spec)
	s.tell(0, edgesOf(lists))
	return lists, err
}

func edgesOf(lists []graph.Adjacency) (n int) {
	for i := range lists {
		n += len(lists[i].Edges)
	}
	return n
}

// Count implements query.Source.
func (s *Source) Count(ctx context.Context, spec *graph.ScanSpec) (int64, error) {
	s.tell(0, 0)
	return s.Reader.Count(ctx, spec)
}

// Scan implements query.Source.
func (s *Source) Scan(ctx context.Context, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	scan := &Scan{Spec: *spec}
	return scan.All(func() error { return scan.Read(ctx, s) }, yield)
}

// Scan is a scan of one shard under way. Each page may be read from another replica.
type Scan struct {
	Spec graph.ScanSpec // what is left
	page []graph.Vertex // read and not passed on
	done bool
}

// Read reads the next page.
func (c *Scan) Read(ctx context.Context, s *Source) error {
	spec := c.Spec
	if spec.Limit <= 0 || spec.Limit > ScanPage {
		spec.Limit = ScanPage
	}
	page, next, err := s.Reader.Scan(ctx, &spec)
	if err != nil {
		return err
	}
	s.tell(len(page), 0)
	c.page, c.Spec.Cursor, c.done = page, next, next == nil
	if c.Spec.Limit > 0 {
		c.Spec.Limit -= len(page)
		c.done = c.done || c.Spec.Limit <= 0
	}
	return nil
}

// End gives up the pages that were not read, unless Read goes on.
func (c *Scan) End() { c.done = true }

// All passes on the pages; read is to call Read or End.
func (c *Scan) All(read func() error, yield func([]graph.Vertex) error) error {
	for {
		if page := c.page; len(page) > 0 {
			c.page = nil
			if err := yield(page); err != nil {
				return err
			}
		}
		if c.done {
			return nil
		}
		if err := read(); err != nil {
			return err
		}
	}
}
