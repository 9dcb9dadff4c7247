// Package store reads and writes whole objects in an S3 bucket or a directory.
package store
