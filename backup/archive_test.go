package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/graph"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openIn opens a directory with the key made of one digit, or without a key.
func openIn(t testing.TB, dir, digit string) *Archive {
	file := ""
	if digit != "" {
		file = filepath.Join(t.TempDir(), "key")
		must(t, os.WriteFile(file, []byte(strings.Repeat(digit, 64)+"\r\n"), 0o600))
	}
	a, err := Open(store.Location{Path: dir}, file)
	must(t, err)
	return a
}

// upload stores the blocks of a one-row backup at a timestamp, but not its manifest.
func upload(t testing.TB, a *Archive, at graph.Timestamp, value string) *Manifest {
	part := Part{Hi: graph.Slots - 1}
	w := PartWriter{Archive: a, Stored: func(b Block, _ bool) error {
		part.Blocks = append(part.Blocks, b)
		return nil
	}}
	must(t, w.Add(t.Context(), []byte("key"), []byte(value)))
	must(t, w.Flush(t.Context()))
	catalog, err := a.PutCatalog(t.Context(), []byte("{}"))
	must(t, err)
	return &Manifest{ID: NewID(time.Unix(int64(at), 0)), ClusterID: "c", Catalog: catalog,
		Layers: []Layer{{At: at, Parts: []Part{part}}}}
}

func verify(ctx context.Context, a *Archive, id string) error {
	m, err := a.Manifest(ctx, id)
	if err != nil {
		return err
	}
	return a.Verify(ctx, m)
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, want an error with %q", err, text)
	}
}

func TestDamageIsRefusedByName(t *testing.T) {
	for _, digit := range []string{"", "1"} {
		dir, ctx := t.TempDir(), t.Context()
		a := openIn(t, dir, digit)
		m := upload(t, a, 2, "confidential")
		must(t, a.Commit(ctx, m))
		other, _ := a.Key.seal([]byte("x"), a.Key.digest([]byte("x")))
		for _, name := range []string{m.Blocks()[1].name(), m.Catalog[0].name(), "manifests/" + m.ID} {
			file := filepath.Join(dir, name)
			good, err := os.ReadFile(file)
			must(t, err)
			if digit != "" && bytes.Contains(good, []byte("confidential")) {
				t.Errorf("%s is not encrypted", name)
			}
			flip := func(at int) []byte { return slices.Replace(slices.Clone(good), at, at+1, ^good[at]) }
			for _, bad := range [][]byte{nil, good[:headSize], good[:len(good)-1], other,
				flip(digestAt), flip(len(good) - 1), flip(len(magic))} {
				must(t, os.WriteFile(file, bad, 0o600))
				wantError(t, verify(ctx, a, m.ID), name)
			}
			wantError(t, verify(ctx, a, m.ID), "newer release")
			must(t, os.Remove(file))
			wantError(t, verify(ctx, a, m.ID), filepath.Base(name))
			must(t, os.WriteFile(file, good, 0o600))
		}
		must(t, os.Truncate(filepath.Join(dir, m.Catalog[0].name()), 1))
		upload(t, a, 4, "a new backup replaces a damaged block")
		must(t, verify(ctx, a, m.ID))
		wantError(t, verify(ctx, openIn(t, dir, "2"), m.ID), "written with "+a.Key.ID())

		m.Catalog[0].Digest = "../../outside"
		content, _ := json.Marshal(m)
		forged, _ := a.Key.seal(content, a.Key.digest(content))
		must(t, a.Store.Put(ctx, "manifests/"+m.ID, forged))
		wantError(t, verify(ctx, a, m.ID), `"../../outside" is not the name of a block`)
		_, err := a.Collect(ctx, false)
		wantError(t, err, m.ID)
	}
}

func TestLargeCatalog(t *testing.T) {
	a, want := openIn(t, t.TempDir(), ""), bytes.Repeat([]byte("abc"), fullBlock)
	blocks, err := a.PutCatalog(t.Context(), want)
	must(t, err)
	got, err := a.GetCatalog(t.Context(), &Manifest{Catalog: blocks})
	if err != nil || len(blocks) != 3 || !bytes.Equal(got, want) {
		t.Errorf("%d bytes in %d blocks, %v", len(got), len(blocks), err)
	}
}

func TestExpireKeepsManualAndForeignBackups(t *testing.T) {
	a, ctx := openIn(t, t.TempDir(), ""), t.Context()
	var ids []string
	for i, what := range []string{"manual", "foreign", "old", "new"} {
		m := upload(t, a, graph.Timestamp(2+2*i), what)
		if m.Scheduled = what != "manual"; what == "foreign" {
			m.ClusterID = "other"
		}
		must(t, a.Commit(ctx, m))
		ids = append(ids, m.ID)
	}
	must(t, a.Expire(ctx, "c", 1))
	for _, i := range []int{0, 1, 3} {
		must(t, verify(ctx, a, ids[i]))
	}
	if blocks, _ := a.Store.List(ctx, blockDir); len(blocks) != 4 {
		t.Errorf("want three row blocks and the catalog: %v", blocks)
	}
	if m, err := a.Find(ctx, "", 7); err != nil || m.ID != ids[1] {
		t.Errorf("as of 7: %v, %v", m, err)
	}
}

func TestWritersAndCollectorsExcludeEachOther(t *testing.T) {
	dir, ctx := t.TempDir(), t.Context()
	a := openIn(t, dir, "")
	write := func(ctx context.Context) error {
		m := upload(t, a, 2, "value")
		_, err := a.Collect(ctx, false)
		wantError(t, err, "being written")
		return a.Commit(ctx, m)
	}
	lock := lockDir + "/" + collectorLock + "killed"
	must(t, a.Store.Put(ctx, lock, nil))
	soon, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	wantError(t, a.Write(soon, "id", write), "deadline")
	must(t, os.Chtimes(filepath.Join(dir, lock), time.Time{}, time.Now().Add(-2*lockStale)))
	must(t, a.Write(ctx, "id", write))
	if c, err := a.Collect(ctx, false); err != nil || c.Objects != 0 {
		t.Errorf("collected %v, %v", c, err)
	}
}

func FuzzManifest(f *testing.F) {
	seed, _ := json.Marshal(upload(f, openIn(f, f.TempDir(), ""), 2, "value"))
	f.Add(seed)
	f.Fuzz(func(t *testing.T, content []byte) {
		var m Manifest
		if json.Unmarshal(content, &m) != nil || m.validate() != nil {
			return
		}
		for _, b := range m.Blocks() {
			if m.At() == 0 || filepath.Dir(b.name()) != blockDir {
				t.Fatalf("accepted %s", content)
			}
		}
	})
}
