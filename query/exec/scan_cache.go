package exec

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/query/draft"
	"github.com/codegraphdb/codegraph/query/read"
)

// cachedScan is what one scan found, for the rows that come later. While the statement writes, it
// gains the vertices that start to match, and may list some that no longer do.
type cachedScan struct {
	vertices []*read.Vertex
	writes   int // Reader.Writes when it was last complete

	buffer  *draft.Draft
	changes int                   // entries of buffer.Changed that it includes
	listed  map[*read.Vertex]bool // nil until the first write
}

func (s *scanStep) fromCache(spec *graph.ScanSpec, emit func([]*read.Vertex) error) error {
	r, key := s.x.r, string(graph.AppendScanSpec(nil, spec))
	c := s.cached[key]
	// External vertices come and go with edges, which the list of changes does not cover.
	follows := c != nil && c.buffer != nil && c.buffer == r.Draft && s.index == nil &&
		spec.Index != graph.IndexExternal
	var err error
	switch {
	case c == nil || c.writes != r.Writes && !follows:
		c, err = s.cache(key, spec)
	case c.writes != r.Writes:
		err = c.follow(s.x, spec)
	}
	if err == nil {
		err = s.x.noteScans([]graph.ScanSpec{*spec})
	}
	if err != nil {
		return err
	}
	for part := range slices.Chunk(c.vertices, read.BatchRows) {
		if err := r.Fetch(s.x.ctx, part, false); err != nil {
			return err
		}
		if err := emit(part); err != nil {
			return err
		}
	}
	return nil
}

func (s *scanStep) cache(key string, spec *graph.ScanSpec) (*cachedScan, error) {
	r := s.x.r
	c := &cachedScan{writes: r.Writes, buffer: r.Draft}
	if r.Draft != nil {
		c.changes = len(r.Draft.Changed())
	}
	err := s.scan(spec, nil, func(batch []*read.Vertex) error {
		c.vertices = append(c.vertices, batch...)
		return r.Charge(int64(len(batch)) * 8)
	})
	if err != nil {
		return nil, err
	}
	if s.cached == nil {
		s.cached = map[string]*cachedScan{}
	}
	s.cached[key] = c
	return c, nil
}

// follow drops the deleted vertices, and adds those that the statement has made match.
func (c *cachedScan) follow(x *run, spec *graph.ScanSpec) error {
	if c.listed == nil {
		c.listed = map[*read.Vertex]bool{}
		for _, v := range c.vertices {
			c.listed[v] = true
		}
	}
	var changed []*read.Vertex
	for _, id := range c.buffer.Changed()[c.changes:] {
		if v := x.r.Vertex(id); !v.Deleted && !c.listed[v] {
			changed = append(changed, v)
		}
	}
	c.writes, c.changes = x.r.Writes, len(c.buffer.Changed())
	if err := x.r.Fetch(x.ctx, changed, false); err != nil {
		return err
	}
	changed, err := keepVertices(changed, spec.Finds)
	c.vertices = slices.DeleteFunc(slices.Clone(c.vertices),
		func(v *read.Vertex) bool { return v.Deleted })
	for _, v := range changed {
		if !c.listed[v] {
			c.listed[v], c.vertices = true, append(c.vertices, v)
		}
	}
	return err
}
