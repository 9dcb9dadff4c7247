// Package changeset encodes the facts of a changed file for a check, which lays them over a stored
// revision without writing them.
package changeset
