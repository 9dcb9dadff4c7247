// Package static evaluates the built-in embedding model: a weighted sum of one 4-bit row per word
// stem. Sums are integers, so vectors are bit-identical on all architectures.
//
// A row's weight is the sum, over the fields where its word occurs, of three learned factors: for
// the word in that field, for how often it occurs there, and for how many words the field has.
//
// The table file, little-endian, is written by embed/train/train.py:
//
//	"cgembed1"
//	uint32                      number of rows
//	uint16 [Fields][16]         factor by occurrences
//	uint16 [Fields][128]        factor by distinct words in the field
//	per row: uint16 [Fields]    factor of the word, including the row's scale
//	         byte [Dim/2]       values + 7.5, low nibble first
//	stems separated by "\n"     for the rows after the first Buckets
package static
