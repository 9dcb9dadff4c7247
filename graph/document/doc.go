// Package document is the stored form of a file for search: its symbols, its source text and one
// vector per symbol and embedding model. It needs cluster version 2.
//
// A document has three sections. Each is cut into rows in the slot of the owner's F rows:
//
//	Y | slot2 | owner8 | part2    format, symbol count, repository, path, language, symbols
//	S | slot2 | owner8 | part2    format, MinLZ of the text; absent if source is not stored
//	V | slot2 | owner8 | part2    format, then per model: id, dimension, int8 codes
//
// An import writes all rows of a document or none. F rows do not list them, so older clients never
// see them. Instead a shard deletes an owner's older document whenever an import writes one of the
// owner's F rows or a new document.
package document
