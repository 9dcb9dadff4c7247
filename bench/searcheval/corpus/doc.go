// Package corpus extracts symbols from a source tree and turns their doc comments into queries. It
// supplies both the training of the built-in embedding model and the evaluation of search.
package corpus
