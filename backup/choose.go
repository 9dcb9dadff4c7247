package backup

import (
	"context"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Choose returns the backup to restore: the one with an id or, if that is empty, the newest one of
// the cluster whose data the location holds. A non-zero asOf hides backups cut after it.
//
// Clusters whose backups are all empty do not count, and neither does a cluster that another was
// restored from, unless it has taken a backup since. If several remain, the caller must name one.
func (a *Archive) Choose(ctx context.Context, id string, asOf graph.Timestamp) (*Manifest, error) {
	newest, err := a.Find(ctx, id, asOf)
	if err != nil || id != "" {
		return newest, err
	}
	clusters, err := a.newestByCluster(ctx, asOf)
	if err != nil {
		return nil, err
	}
	if len(clusters) == 0 {
		return newest, nil
	}
	chosen := clusters[0]
	for _, other := range clusters[1:] {
		if chosen.RestoredFrom[other.ClusterID] < other.At() {
			return nil, graph.Errorf("", graph.KindConflict, "this location has backups of several "+
				"clusters: %s of cluster %.40q and %s of cluster %.40q", chosen.ID, chosen.ClusterID,
				other.ID, other.ClusterID).
				WithRemedy("choose one with --backup; `cgctl backup show ID` lists its repositories")
		}
	}
	return chosen, nil
}

// newestByCluster returns the newest backup of each cluster that has one with data, newest first.
// A damaged manifest is an error only if it could be the first of these.
func (a *Archive) newestByCluster(ctx context.Context, asOf graph.Timestamp) ([]*Manifest, error) {
	ids, err := a.IDs(ctx)
	if err != nil {
		return nil, err
	}
	var newest []*Manifest
	heldData := map[string]bool{}
	for _, id := range ids {
		m, err := a.Manifest(ctx, id)
		switch {
		case graph.IsKind(err, graph.KindNotFound): // it has just expired
		case graph.IsKind(err, graph.KindCorrupt) && len(heldData) > 0:
		case err != nil:
			return nil, err
		case asOf == 0 || m.At() <= asOf:
			if !slices.ContainsFunc(newest, func(n *Manifest) bool { return n.ClusterID == m.ClusterID }) {
				newest = append(newest, m)
			}
			if m.hasData() {
				heldData[m.ClusterID] = true
			}
		}
	}
	return slices.DeleteFunc(newest, func(m *Manifest) bool { return !heldData[m.ClusterID] }), nil
}

func (m *Manifest) hasData() bool {
	return len(m.Repositories) > 0 || len(m.Blocks()) > len(m.Catalog)
}
