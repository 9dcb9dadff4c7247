package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
)

// At cluster version 2, pins are stored as the second release stores them.
func TestBackupPins(t *testing.T) {
	t.Parallel()
	for _, version := range []int{2, 3} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			t.Parallel()
			testBackupPins(startManaged(t, 1, "--shards=1", "--retention=2s",
				fmt.Sprint("--max-cluster-version=", version)))
		})
	}
}

func testBackupPins(e managed) {
	t, root := e.t, e.t.TempDir()
	url := func(name string) string { return "file://" + filepath.Join(root, name) }
	pins := func() map[string]*adminv1.BackupPin {
		out := map[string]*adminv1.BackupPin{}
		for _, p := range checked(e.db.BackupPins(t.Context()))(t).GetPins() {
			out[filepath.Base(p.GetLocation())] = p
		}
		return out
	}
	rows := func() uint64 { return checked(e.db.Shards(t.Context(), false))(t).Shards[0].GetRows() }
	backUp := func(name string) {
		e.command(0, "done", "backup", "create", "--to", url(name), "--wait")
	}

	backUp("kept")
	backUp("unmounted")
	e.rows(0, "UNWIND range(1, 1000) AS i CREATE (:Note)")
	backUp("released")
	backUp("deleted")
	e.rows(0, "MATCH (n:Note) DELETE n")
	must(t, os.Rename(filepath.Join(root, "unmounted"), filepath.Join(root, "elsewhere")))
	must(t, os.Mkdir(filepath.Join(root, "unmounted"), 0o700))

	id := e.backups("--from", url("released"))[0].ID
	e.command(0, id, "backup", "pin", "list")
	e.command(0, "released", "backup", "pin", "release", id)
	e.command(4, "no backup pin", "backup", "pin", "release", id)
	e.command(0, "intact", "backup", "verify", "--from", url("released"))
	if n := rows(); n < 1000 {
		t.Fatalf("%d rows remain under a pin", n)
	}
	e.command(0, "deleted", "backup", "delete", pins()["deleted"].GetBackupId(), "--from",
		url("deleted"))
	wait(t, 2*readyWithin, "the deleted rows to be freed", func() bool { return rows() < 1000 })
	left := pins()
	if len(left) != 2 || left["kept"] == nil || left["unmounted"] == nil {
		t.Fatalf("pins: %v", left)
	}
	e.command(0, "released", "backup", "pin", "release", left["unmounted"].GetName())
	backUp("released")
}
