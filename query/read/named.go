package read

import (
	"context"

	"github.com/codegraphdb/codegraph/graph"
)

// NameSharer is an optional interface of a Source that has the names of all shards in memory.
type NameSharer interface {
	// ShareNamed returns what a scan of IndexNameLower would find in all repositories. The first equal
	// matches have the name spec.Value; there is no other order. They must not be changed. If ok is
	// false, as when a shard has more than spec.Limit matches, the caller has to scan.
	ShareNamed(ctx context.Context, spec *graph.ScanSpec) (matches []*graph.Vertex, equal int,
		ok bool, err error)
}

// ShareNamed is NameSharer.ShareNamed for any source.
func (r *Reader) ShareNamed(ctx context.Context, spec *graph.ScanSpec) (matches []*graph.Vertex,
	equal int, ok bool, err error) {
	src, ok := r.src.(NameSharer)
	if ctx, err = r.Live(ctx); err != nil || !ok {
		return nil, 0, false, err
	}
	if matches, equal, ok, err = src.ShareNamed(ctx, spec); err != nil {
		return nil, 0, false, SourceError(ctx, err)
	}
	r.cost.VerticesRead += int64(len(matches))
	return matches, equal, ok, nil
}
