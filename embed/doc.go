// Package embed turns source code and queries into vectors.
//
// There are three kinds of Model: a static model built into the binary, Model2Vec models from a
// directory or huggingface.co, and OpenAI-compatible endpoints. Vectors are comparable only if
// their models have the same ID. Errors carry a graph.ErrorKind and never contain the API key.
// docs/design/embeddings.md describes the models, their limits and their quality.
package embed
