package backups

import (
	"testing"

	"github.com/codegraphdb/codegraph/cluster"
)

func TestInferOrigin(t *testing.T) {
	const here = "file:///b"
	task := func(id, location string, started int64) cluster.BackupTask {
		return cluster.BackupTask{StartedMillis: started,
			BackupRequest: cluster.BackupRequest{Backup: id, Location: location}}
	}
	later, elsewhere := task("later", here, 30), task("other", "file:///c", 15)
	for name, c := range map[string]struct {
		cluster.Backups
		want cluster.PinOrigin
	}{
		"its task": {cluster.Backups{Tasks: []cluster.BackupTask{later, elsewhere,
			task("own", here, 10), task("older", here, 5)}},
			cluster.PinOrigin{Backup: "own", Location: here}},
		"a later task": {cluster.Backups{Tasks: []cluster.BackupTask{later}},
			cluster.PinOrigin{Location: here}},
		"the schedule": {cluster.Backups{Schedule: cluster.BackupSchedule{Location: here}},
			cluster.PinOrigin{Location: here}},
		"nothing": {cluster.Backups{Tasks: []cluster.BackupTask{elsewhere}}, cluster.PinOrigin{}},
	} {
		// The name is the one that the second release gives to this location's pin.
		pin := cluster.Pin{Name: "backup-a65e6c1ee426e8fe", AddedMillis: 20}
		if got := inferOrigin(pin, &c.Backups); got != c.want {
			t.Errorf("from %s: %v, want %v", name, got, c.want)
		}
	}
}
