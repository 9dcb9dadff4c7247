package backup

import (
	"os"
	"path/filepath"
	"testing"
)

func TestDeleted(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "backups")
	a := openIn(t, dir, "")
	older, m := upload(t, a, 2, "a"), upload(t, a, 4, "b")
	must(t, a.Commit(t.Context(), older))
	must(t, a.Commit(t.Context(), m))
	check := func(when string, want, fails bool) {
		t.Helper()
		for _, id := range []string{m.ID, ""} {
			if got, err := a.Deleted(t.Context(), id, m.At()); got != want || (err != nil) != fails {
				t.Errorf("%s, with id %q: %v, %v", when, id, got, err)
			}
		}
	}
	check("present", false, false)
	must(t, os.Rename(dir, dir+".away"))
	check("without the directory", false, true)
	must(t, os.Mkdir(dir, 0o700))
	check("on an empty mount point", false, true)
	must(t, os.Remove(dir))
	must(t, os.Rename(dir+".away", dir))
	must(t, a.Delete(t.Context(), m.ID))
	check("deleted", true, false)

	must(t, a.Store.Put(t.Context(), manifestDir+"/"+older.ID, []byte("damaged")))
	if got, err := a.Deleted(t.Context(), "", m.At()); got || err == nil {
		t.Errorf("beside a backup that cannot be read: %v, %v", got, err)
	}
	must(t, a.Delete(t.Context(), older.ID))
	check("with no backups left", true, false)
}
