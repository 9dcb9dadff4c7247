// Package rowblock encodes a run of sorted key-value rows. Backups store such blocks, and restores
// send them to shards.
//
// Each row is three uvarints (bytes shared with the previous key, remaining key bytes, value
// bytes), then the rest of the key and the value.
package rowblock
