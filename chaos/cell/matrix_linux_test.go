package cell

import (
	"testing"

	"github.com/codegraphdb/codegraph/chaos/nemesis"
	"github.com/codegraphdb/codegraph/chaos/workload"
)

// TestMatrixNemeses wants a column for each nemesis, and no other, without holes.
func TestMatrixNemeses(t *testing.T) {
	columns := map[string]bool{}
	for _, c := range Cells() {
		columns[c.Nemesis] = true
		if _, err := nemesis.NeedsDisks(c.Nemesis); err != nil {
			t.Errorf("%s: %v", c, err)
		}
	}
	for _, name := range nemesis.Names() {
		if !columns[name] {
			t.Errorf("nemesis %s is in no cell", name)
		}
	}
	cells := map[string]bool{}
	for _, c := range Cells() {
		cells[c.String()] = true
	}
	for _, w := range workload.Names() {
		for _, n := range nemesis.Names() {
			if n != "wipe" && n != nemesis.Upgrade && !cells[w+"/"+n] {
				t.Errorf("%s/%s is left out", w, n)
			}
		}
	}
	if _, err := nemesis.NeedsDisks("nothing"); err == nil {
		t.Error("a nemesis that there is not is offered")
	}
}
