package planted

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// TestPL1ReleaseHasNone builds the server with and without the tag: only the one with it knows the
// variable that chooses a bug.
func TestPL1ReleaseHasNone(t *testing.T) {
	if Built {
		t.Fatal("the tests are built with the tag chaosbug")
	}
	for _, tag := range []string{"", "chaosbug"} {
		out := filepath.Join(t.TempDir(), "codegraphd")
		cmd := exec.Command("../../scripts/go.sh", "build", "-tags", tag, "-ldflags", "-s -w",
			"-o", out, "github.com/codegraphdb/codegraph/cmd/codegraphd")
		if text, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("build with tag %q: %v\n%s", tag, err, text)
		}
		binary, err := os.ReadFile(out)
		if err != nil {
			t.Fatal(err)
		}
		if has := bytes.Contains(binary, []byte("CHAOS_BUG")); has != (tag != "") {
			t.Errorf("tag %q: the variable is in the binary: %v", tag, has)
		}
	}
}

// TestOffIsFalse wants no bug in a usual build, whatever the environment says.
func TestOffIsFalse(t *testing.T) {
	t.Setenv("CHAOS_BUG", string(AckEarly))
	if On(AckEarly) || Noise() != 0 {
		t.Error("a bug is on")
	}
}
