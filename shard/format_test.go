package shard

import (
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/codegraphdb/codegraph/graph"
)

// A store that a newer storage engine wrote must not be condemned and replaced.
func TestNewerEngineFormatIsNotCorruption(t *testing.T) {
	const dir = "data/shard/store-000001/"
	fs := vfs.NewMem()
	if err := openMem(t, fs).Close(); err != nil {
		t.Fatal(err)
	}
	names, err := fs.List(dir)
	for _, name := range names {
		if strings.HasPrefix(name, "marker.format-version.") && err == nil {
			err = fs.Rename(dir+name, dir+"marker.format-version.000099.099")
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	_, err = Open("data/shard", Options{ID: 1, Slots: allSlots(), FS: fs})
	if !graph.IsKind(err, graph.KindUnsupported) {
		t.Errorf("got %v", err)
	}
}
