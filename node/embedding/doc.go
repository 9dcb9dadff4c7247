// Package embedding loads the cluster's embedding models on a node, and decides which models the
// node may load and which serves a snapshot.
package embedding
