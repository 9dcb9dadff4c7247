package checkout

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/codegraphdb/codegraph/graph"
)

func TestRoots(t *testing.T) {
	root, private := t.TempDir(), t.TempDir()
	write(t, private+"/.git/objects/pack/p", "")
	write(t, root+"/plain/.git/objects/pack/p", "")
	write(t, root+"/linked-inside/.git", "gitdir: ../plain/.git\n")
	write(t, root+"/gitdir/.git", "gitdir: "+private+"/.git\n")
	write(t, root+"/common/.git/commondir", private+"/.git\n")
	write(t, root+"/alternate/.git/objects/info/alternates", private+"/.git/objects\n")
	for _, link := range []string{"link", "suffix.git"} {
		if err := os.Symlink(private, filepath.Join(root, link)); err != nil {
			t.Fatal(err)
		}
	}
	c := open(t, Options{Roots: []string{root}})
	for src, allowed := range map[Source]bool{{URL: root + "/plain"}: true,
		{URL: root + "/linked-inside"}: true, {URL: "https://example.com/r"}: true,
		{URL: private}: false, {URL: root + "x"}: false, {URL: root + "/link"}: false,
		{URL: root + "/suffix"}: false, {URL: root + "/gitdir"}: false, {URL: root + "/common"}: false,
		{URL: root + "/alternate"}: false, {URL: root + "/link/../x"}: false,
		{URL: "https://example.com/r", Credentials: private + "/key"}: false} {
		if err := clone(t, c, src).checkRoots(); graph.IsKind(err, graph.KindForbidden) == allowed {
			t.Errorf("%+v: %v", src, err)
		}
	}
}

func TestRetain(t *testing.T) {
	c := open(t, Options{})
	kept := clone(t, c, Source{URL: "https://example.com/a?token=1"})
	gone := clone(t, c, Source{URL: "https://example.com/b"})
	err := c.Retain([]string{"https://example.com/a?REDACTED"})
	_, keptErr := os.Stat(kept.Dir())
	if _, goneErr := os.Stat(gone.Dir()); err != nil || keptErr != nil || goneErr == nil {
		t.Errorf("Retain: %v; the kept clone: %v; the other: %v", err, keptErr, goneErr)
	}
}
