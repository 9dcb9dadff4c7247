// Package search ranks symbols by text, vector similarity and name.
package search
