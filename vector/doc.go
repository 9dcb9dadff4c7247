// Package vector is an in-memory index for cosine similarity search over int8 vectors.
//
// [Quantize] turns an embedding into the codes that are stored. A [Segment] is an immutable set of
// such rows. [Search] scans 1-bit codes derived from them and re-ranks the promising rows by their
// int8 codes; a large segment can also have a [Graph].
//
// Invariants:
//
//  1. Codes, scores, graphs and results are identical on every SIMD tier and architecture.
//  2. Without graphs, the keys and scores of a result depend only on the query, the options and
//     the set of allowed (key, vector) pairs, not on how they are divided among segments.
//  3. A graph depends only on the rows of its segment and their order.
//  4. A search returns K hits, or every allowed row if there are fewer. Scores are always exact.
//
// The design is described in docs/design/vector-index.md.
package vector
