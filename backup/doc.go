// Package backup is the backup format: manifests and content-addressed blocks in an object store.
// It knows nothing of nodes; docs/design/backup.md describes the format.
//
// Invariants:
//
//   - A backup exists once its manifest does, and the manifest is written last.
//   - A manifest names every block that it needs, so any backup can be deleted on its own.
//   - Nothing read from the store is used before its digest is checked.
//   - Blocks are not collected while a backup is being written (lock.go).
package backup
