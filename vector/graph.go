package vector

import (
	"unsafe"

	"github.com/codegraphdb/codegraph/vector/kernel"
)

const (
	// GraphMinRows is the segment size from which a graph can be faster than the scan.
	GraphMinRows = 200_000

	// A node fills two cache lines: its degree, its next duplicate and its neighbors.
	nodeWords = 32
	maxDegree = nodeWords - 2

	// entryBlocks is the number of blocks whose 1-bit codes are scanned for entry points.
	entryBlocks = 64
)

// Graph is an immutable proximity graph over the rows of one segment, which it keeps alive.
// Of identical rows only the first is linked; the others are chained behind it.
type Graph struct {
	segment *Segment
	nodes   []uint32
	linked  Bitmap // the rows that have been inserted
}

// GraphBytes returns the memory that the graph of a segment with that many rows occupies.
func GraphBytes(rows int) int64 { return int64(rows)*nodeWords*4 + int64(wordCount(rows))*8 }

// Bytes returns the memory that the graph occupies, without its segment.
func (g *Graph) Bytes() int64 { return GraphBytes(g.segment.Len()) }

// entryStride returns the distance between the blocks that hold the entry points.
func (g *Graph) entryStride() int { return max(16, len(g.linked)/entryBlocks) }

type node [nodeWords]uint32

func (g *Graph) node(row uint32) *node { return (*node)(g.nodes[int(row)*nodeWords:]) }

func (g *Graph) prefetch(row uint32) {
	kernel.Prefetch(unsafe.Pointer(g.node(row)), cacheLine, []uint32{0, 1})
}

func (n *node) neighbors() []uint32 { return n[2 : 2+n[0]] }

func (n *node) full() bool { return n[0] == maxDegree }

func (n *node) link(row uint32) { n[2+n[0]] = row; n[0]++ }

func (n *node) unlinkAll() { n[0] = 0 }

// duplicate returns the next row with the same codes, or 0 if there is none.
func (n *node) duplicate() uint32 { return n[1] }

func (n *node) setDuplicate(row uint32) { n[1] = row }
