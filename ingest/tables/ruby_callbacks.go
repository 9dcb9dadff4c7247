package tables

import (
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// railsCallbacks take the names of methods that the framework calls on instances of the class.
var railsCallbacks = lang.WordSet(`before_action after_action around_action prepend_before_action
	append_before_action validate before_validation after_validation before_save around_save
	after_save before_create around_create after_create before_update around_update after_update
	before_destroy around_destroy after_destroy after_commit after_rollback after_create_commit
	after_update_commit after_destroy_commit after_save_commit after_initialize after_find after_touch
	before_perform around_perform after_perform before_enqueue after_enqueue`)

// rubyCallbacks reports the methods in before_action :a, :b as called by the class.
func rubyCallbacks(w *walker, i int) {
	r := w.rule(w.t, i)
	args := r.args.In(w.t, i)
	if w.out == nil || w.self.ent == nil || args == 0 || r.of.In(w.t, i) != 0 ||
		!railsCallbacks[string(w.t.Bytes(r.name.In(w.t, i)))] {
		return
	}
	for c := range w.t.Kids(args) {
		symbol := w.t.Bytes(c)
		if len(symbol) < 2 || symbol[0] != ':' {
			continue
		}
		if e, _ := w.inType(w.self, symbol[1:], aCall); e != nil && e.space == ofCall && e.far == "" {
			site := w.out.SiteOf(c)
			site.Column++
			w.out.EdgeAt(w.from, graph.Calls, e.sym, lang.ByDynamic, site)
		}
	}
}
