package store

import (
	"context"
	"io"
	"time"

	"github.com/codegraphdb/codegraph/graph"
)

// Store holds objects under slash-separated names. Writes are atomic, durable and at once visible
// to reads and listings. A failure that may pass has graph.KindUnavailable.
type Store interface {
	Put(ctx context.Context, name string, data []byte) error
	// Get fails with graph.KindNotFound for a missing object, and refuses one above limit bytes.
	Get(ctx context.Context, name string, limit int64) ([]byte, error)
	// List returns the objects directly in a directory, sorted by name.
	List(ctx context.Context, dir string) ([]Object, error)
	// Delete succeeds for a missing object.
	Delete(ctx context.Context, name string) error
}

// Object is an entry of a listing.
type Object struct {
	Name     string // without the directory
	Size     int64
	Modified time.Time // by the store's clock
}

// Open returns the store at a location. It makes no request.
func Open(l Location) (Store, error) {
	if l.Bucket == "" {
		return directory(l.Path), nil
	}
	return openS3(l)
}

// ListExisting is List for a directory that has had objects. On a file system it fails if the
// directory is missing, because an unmounted volume must not look like an emptied one.
func ListExisting(ctx context.Context, s Store, dir string) ([]Object, error) {
	if d, ok := s.(directory); ok {
		return d.listExisting(ctx, dir)
	}
	return s.List(ctx, dir)
}

func readLimited(r io.Reader, name string, limit int64) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, limit+1))
	if int64(len(data)) > limit {
		return nil, graph.Errorf("", graph.KindCorrupt, "object %s is larger than %d bytes", name, limit)
	}
	return data, err
}

func missing(name string) error {
	return graph.Errorf("", graph.KindNotFound, "object %s is missing", name)
}
