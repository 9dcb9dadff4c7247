package settings

import (
	"os"

	"github.com/codegraphdb/codegraph/internal/units"
	"github.com/codegraphdb/codegraph/node/datadir"
)

// SnapshotBytesName lowers the size of a group's log at which a snapshot is taken, so that tests
// see one without writing much. A quarter of it stays in the log.
const SnapshotBytesName = "CODEGRAPH_SNAPSHOT_BYTES"

// SnapshotBytes returns that size, zero if it is not set.
func SnapshotBytes() int64 {
	v, err := units.ParseSize(os.Getenv(SnapshotBytesName))
	if err != nil {
		return 0
	}
	return v
}

// DiskFloorName lowers or raises the free space below which writes are refused, in bytes, so that
// tests can fill a disk without filling it.
const DiskFloorName = "CODEGRAPH_DISK_FLOOR"

// DiskFloor is the free space below which this process refuses writes.
func DiskFloor(total uint64) uint64 {
	if v, err := units.ParseSize(os.Getenv(DiskFloorName)); err == nil {
		return uint64(v)
	}
	return datadir.Floor(total)
}
