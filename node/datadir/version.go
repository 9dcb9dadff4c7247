package datadir

// versionedFormat is the format of a directory that records a cluster version. The first release
// reads only dirFormat, so it refuses such a directory before it opens any store.
const versionedFormat = 5

// ClusterVersion returns the recorded cluster version, or zero. It is safe for concurrent use.
func (d *Dir) ClusterVersion() uint32 { return d.version.Load() }

// RecordClusterVersion durably records a cluster version above the first. The caller serializes it
// with other changes to ID.
func (d *Dir) RecordClusterVersion(v uint32) error {
	if v <= max(d.ClusterVersion(), 1) {
		return nil
	}
	d.ID.Format, d.ID.ClusterVersion = versionedFormat, v
	if err := d.Save(); err != nil {
		return err
	}
	d.version.Store(v)
	return nil
}
