// Package search ranks symbols by text, vector similarity and name.
//
// Run fans a search out in two rounds. The first gathers term statistics, so that BM25 scores do
// not depend on the sharding. In the second each shard returns its best candidates by text and by
// vector, and Fuse orders the cluster's best.
package search
