package vector

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"
)

const (
	// buildWidth is the width of the walk that finds the neighbors of a new row.
	buildWidth = 64
	// Rows of one batch cannot link to each other, so a batch is a small share of the graph.
	batchShare = 32
	maxBatch   = 4096
	// minInDegree is the number of edges that should lead to every row.
	minInDegree = 20
)

// BuildGraph builds a proximity graph on all available cores. The graph depends only on the rows
// and their order: each batch of rows searches the graph as it was before the batch, and reverse
// edges are added in sorted order.
func (s *Segment) BuildGraph(ctx context.Context) (*Graph, error) {
	return s.buildGraph(ctx, runtime.GOMAXPROCS(0))
}

func (s *Segment) buildGraph(ctx context.Context, threads int) (*Graph, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	g := &Graph{segment: s, linked: NewBitmap(s.Len())}
	memory, err := newArena(g, s.Len()*nodeWords*4)
	if err != nil {
		return nil, err
	}
	g.nodes = carve[uint32](&memory, s.Len()*nodeWords)
	b := builder{graph: g, workers: make([]buildWorker, threads)}
	order := g.insertionOrder(g.chainDuplicates())
	for done := 0; done < len(order); {
		size := min(1+done/batchShare, maxBatch, len(order)-done)
		b.insert(ctx, order[done:done+size])
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		done += size
	}
	g.linkOutliers(order)
	return g, nil
}

// chainDuplicates chains identical rows and returns the first of each kind. As nodes, duplicates
// would crowd each other out of the neighbor lists and become unreachable.
func (g *Graph) chainDuplicates() []uint32 {
	s := g.segment
	distinct := make([]uint32, 0, s.Len())
	latest := make(map[string]uint32, s.Len())
	for row := range uint32(s.Len()) {
		codes := unsafe.String((*byte)(unsafe.Pointer(&s.padded(int(row))[0])), s.dim)
		if previous, ok := latest[codes]; ok {
			g.node(previous).setDuplicate(row)
		} else {
			distinct = append(distinct, row)
		}
		latest[codes] = row
	}
	return distinct
}

// insertionOrder shuffles rows and moves the entry points to the front, where they acquire the
// long edges of a sparse graph.
func (g *Graph) insertionOrder(rows []uint32) []uint32 {
	for i := range rows {
		j := mix(uint64(i)) % uint64(i+1)
		rows[i], rows[j] = rows[j], rows[i]
	}
	front := 0
	for i, row := range rows {
		if int(row/64)%g.entryStride() == 0 {
			rows[front], rows[i] = row, rows[front]
			front++
		}
	}
	return rows
}

// linkOutliers spends free neighbor slots on the rows that few edges lead to, neediest first.
func (g *Graph) linkOutliers(rows []uint32) {
	inDegree := make([]int32, g.segment.Len())
	for _, row := range rows {
		for _, neighbor := range g.node(row).neighbors() {
			inDegree[neighbor]++
		}
	}
	for want := int32(1); want <= minInDegree; want++ {
		for _, row := range rows {
			if inDegree[row] >= want {
				continue
			}
			for _, neighbor := range g.node(row).neighbors() {
				if n := g.node(neighbor); !n.full() && !slices.Contains(n.neighbors(), row) {
					n.link(row)
					inDegree[row]++
					break
				}
			}
		}
	}
}

type builder struct {
	graph   *Graph
	workers []buildWorker
	// reverse holds a batch's reverse edges as source<<32|target, partitioned by source.
	reverse [256][]uint64
}

type buildWorker struct {
	walker  walker
	pruner  pruner
	query   Query
	rotated []int32
}

func (b *builder) insert(ctx context.Context, batch []uint32) {
	g := b.graph
	b.parallel(ctx, len(batch), func(w *buildWorker, i int) { w.findNeighbors(g, batch[i]) })
	for _, row := range batch {
		g.linked.Set(int(row))
		for _, neighbor := range g.node(row).neighbors() {
			edges := &b.reverse[int(neighbor)%len(b.reverse)]
			*edges = append(*edges, uint64(neighbor)<<32|uint64(row))
		}
	}
	b.parallel(ctx, len(b.reverse), func(w *buildWorker, i int) {
		slices.Sort(b.reverse[i])
		for _, edge := range b.reverse[i] {
			w.pruner.addEdge(g, uint32(edge>>32), uint32(edge))
		}
		b.reverse[i] = b.reverse[i][:0]
	})
}

// parallel runs tasks 0 to n-1 on the workers and stops early if ctx ends.
func (b *builder) parallel(ctx context.Context, n int, task func(w *buildWorker, i int)) {
	var next atomic.Int64
	work := func(w *buildWorker) {
		for i := int(next.Add(1)); i <= n && ctx.Err() == nil; i = int(next.Add(1)) {
			task(w, i-1)
		}
	}
	var group sync.WaitGroup
	for i := 1; i < min(n, len(b.workers)); i++ {
		group.Go(func() { work(&b.workers[i]) })
	}
	work(&b.workers[0])
	group.Wait()
}

// findNeighbors writes the node of a new row, which no other walk can reach yet.
func (w *buildWorker) findNeighbors(g *Graph, row uint32) {
	w.rotated = resize(w.rotated, codeBits(g.segment.dim))
	w.query.point = g.segment.point(row)
	w.query.prepare(w.query.codes, w.rotated)
	limits := walkLimits{width: buildWidth, visits: 2 * minVisits}
	w.walker.walk(&w.query, &Part{Segment: g.segment, Graph: g}, limits)
	w.pruner.prune(g, row, w.walker.expanded)
}
