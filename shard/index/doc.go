// Package index is the in-memory search index of a node's replicas: BM25 postings and vectors,
// built on demand from the documents in Pebble.
//
// A segment holds some immutable document versions. A snapshot is a list of segments with a bitmap
// of the rows that one view sees. Snapshots share segments, so a commit costs only its own files.
//
// Invariants:
//
//	IX1 The index is a cache. It is keyed by what a view sees (shard.ImportState) and is never told
//	    of writes, restarts or snapshot installs.
//	IX2 A result depends only on the visible documents, never on how they are split into segments.
//	IX3 A graph covers the stored documents of one large import. These are equal on replicas that
//	    have finished the same garbage collection pass. A search waits for the graph that it asks
//	    for and never substitutes a scan.
//	IX4 Cached snapshots stay within the budget; the least recently used one is evicted first.
package index
