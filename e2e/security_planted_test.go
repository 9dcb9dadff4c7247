//go:build plantedleak

package e2e

import (
	"path/filepath"
	"testing"

	"github.com/codegraphdb/codegraph/internal/planted"
)

// It needs the codegraphd with planted bugs that make e2e-security builds.
func TestSecurityCatchesPlantedLeak(t *testing.T) {
	t.Setenv("CHAOS_BUG", string(planted.UnscopedInEdges))
	leaks := findLeaks(t, filepath.Join(programs, "chaosbug", "codegraphd"))
	if t.Logf("%d results differ", len(leaks)); len(leaks) == 0 {
		t.Error("the missing filter was not noticed")
	}
}
