// Package fulltext ranks source code with BM25 over immutable in-memory segments.
//
// A search has two rounds: add up Segment.Stats over all segments, then call Segment.Score on each
// with the Query made from the sum. All arithmetic is in integers, so a document's score depends on
// neither the machine nor the way documents are divided among segments.
//
// A document's terms are the stems of its words, its compound identifiers as a whole, and its exact
// name with and without the container. Segments store 64-bit hashes of terms, never text.
package fulltext
