package e2e

import (
	"slices"
	"testing"
)

// Each replacement cluster backs itself up before the restore, as under the chart's schedule.
func TestBackupOfAReplacementClusterIsSkipped(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	to, from := "--to=file://"+dir, "--from=file://"+dir
	start := func() managed { return startManaged(t, 1, "--shards=2") }
	var want []string
	for generation := range 3 {
		e := start()
		e.command(0, "done", "backup", "create", to, "--wait")
		if generation > 0 {
			e.command(0, "done", "restore", from, "--wait")
		}
		if got := e.rows(0, "MATCH (n:Note) RETURN n.key"); !slices.Equal(got, want) {
			t.Fatalf("generation %d has %v, want %v", generation, got, want)
		}
		e.rows(0, "CREATE (:Note)")
		want = e.rows(0, "MATCH (n:Note) RETURN n.key")
		e.command(0, "done", "backup", "create", to, "--wait")
		e.kill(0)
	}
	unrelated := start()
	unrelated.rows(0, "CREATE (:Other)")
	unrelated.command(0, "done", "backup", "create", to, "--wait")
	start().command(7, "--backup", "restore", from, "--wait")
}
