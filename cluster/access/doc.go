// Package access is the replicated table of API tokens and grants. It is deterministic, and a Table
// never changes: applying a change returns a new one. It holds hashes of tokens, never a secret.
package access
