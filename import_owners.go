package codegraph

import (
	"bytes"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// ownerPaths returns the paths that prove to the node that rows belong to this repository.
func (im *Import) ownerPaths(rows []graph.Row) (paths [][]byte) {
	if !im.resp.GetSendOwnerPaths() {
		return nil
	}
	owners := map[graph.OwnerID]bool{}
	for _, row := range rows {
		if info, err := graph.ParseRow(row.Key); err == nil {
			owners[info.Owner] = true
		}
	}
	im.base.mu.Lock()
	defer im.base.mu.Unlock()
	for owner := range owners {
		path := im.base.put[owner]
		if stored := im.base.owners[owner]; len(stored) > 0 { // only its vectors are rewritten
			path = storedPath(stored)
		}
		paths = append(paths, []byte(path))
	}
	return paths
}

// storedPath returns the path that an owner's F rows name. Diffing reports malformed rows.
func storedPath(rows []graph.Row) string {
	path, _ := graph.PathOf(slices.MinFunc(rows,
		func(a, b graph.Row) int { return bytes.Compare(a.Key, b.Key) }))
	return path
}
