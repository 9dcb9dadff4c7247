// Package vectorize turns text into the int8 vectors that documents store. Clients and nodes share
// it, so a vector is the same wherever it is computed.
package vectorize
