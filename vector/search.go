package vector

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"runtime"
	"sync"
)

const (
	// DefaultEffort is tuned for a recall@10 of at least 0.99.
	DefaultEffort = 100
	// MaxEffort is the largest effort; higher values are treated as this one.
	MaxEffort = 1000
)

// Options controls a search.
type Options struct {
	K      int  // number of hits wanted
	Exact  bool // score every allowed row
	Effort int  // trades speed for recall, in percent of the default; 0 means DefaultEffort
}

// Hit is a row of parts[Part] with its score.
type Hit struct {
	Part, Row int
	Score     int32
}

// Search returns the allowed rows most similar to the query, best first and ties by ascending key.
func Search(q *Query, parts []Part, o Options) ([]Hit, error) {
	switch {
	case q == nil:
		return nil, errors.New("vector search: no query")
	case o.K < 1:
		return nil, fmt.Errorf("vector search: k is %d, want at least 1", o.K)
	case o.Effort < 0:
		return nil, fmt.Errorf("vector search: effort is %d, want at least 0", o.Effort)
	}
	for i := range parts {
		if err := parts[i].check(q.dim); err != nil {
			return nil, fmt.Errorf("vector search: %w", err)
		}
	}
	o.K = min(o.K, math.MaxInt32)
	o.Effort = min(cmp.Or(o.Effort, DefaultEffort), MaxEffort)
	o.Exact = o.Exact || q.inverse == 0 // every row ties, so keys decide

	s := searchers.Get().(*searcher)
	hits := s.search(q, parts, o)
	searchers.Put(s)
	runtime.KeepAlive(parts)
	return hits, nil
}

// batchRows is the largest number of rows scored by one kernel call.
const batchRows = 256

// searcher is the scratch space of one search. It holds no segment between searches.
type searcher struct {
	top       topK
	scanned   []scannedPart
	estimates []int16
	selected  Bitmap
	shortlist shortlist
	walker    walker
	rows      [batchRows]uint32
	scores    [batchRows]int32
}

var searchers = sync.Pool{New: func() any { return new(searcher) }}

func (s *searcher) search(q *Query, parts []Part, o Options) []Hit {
	s.top.reset(o.K)
	s.scanned = s.scanned[:0]
	scannedRows := 0
	for i := range parts {
		p := &parts[i]
		allowed := p.allowedCount()
		switch {
		case allowed == 0:
		case p.Graph != nil && !o.Exact && s.walker.search(q, p, allowed, o):
			for _, r := range s.walker.top.heap {
				r.part = i
				s.top.offer(r)
			}
		default:
			s.scanned = append(s.scanned, scannedPart{Part: *p, index: i})
			scannedRows += allowed
		}
	}
	s.scan(q, scannedRows, o)
	clear(s.scanned)

	hits := make([]Hit, len(s.top.heap))
	for i, r := range s.top.worstFirst() {
		hits[len(hits)-1-i] = Hit{Part: r.part, Row: int(r.row), Score: r.score}
	}
	return hits
}

// resize returns n values of unspecified content, reusing buffer if it is large enough.
func resize[T any](buffer []T, n int) []T {
	if cap(buffer) < n {
		return make([]T, n)
	}
	return buffer[:n]
}
