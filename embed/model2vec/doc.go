// Package model2vec loads and evaluates Model2Vec models: a tokenizer and one vector per token.
//
// It supports WordPiece tokenizers with BERT's normalizer and pre-tokenizer, and refuses others.
// Tensors may be floats of 16 to 64 bits or integers, with optional per-token weights and a
// token-to-row mapping. Model files are untrusted input.
package model2vec
