package check

import (
	"slices"

	"github.com/codegraphdb/codegraph/chaos/history"
)

// checkUninterrupted requires that clients ride out the loss of one node without an error.
func checkUninterrupted(f *finding, h *history.History, cfg Config) {
	for _, kind := range cfg.Uninterrupted {
		all := h.Of(kind)
		if len(all) == 0 {
			f.unsure("no %s was tried", kind)
		}
		for _, o := range all {
			f.Checked++
			if o.Outcome != history.OK && !duringOutage(h, all, o) {
				f.wrong(ops(o), "%s %s failed although at most one node was faulty: %s", o.Kind, o.Key,
					o.Error)
			}
		}
	}
}

// duringOutage reports whether o overlaps a fault of several nodes. Such an outage lasts until an
// operation of o's kind and key, begun after the fault, has succeeded.
func duringOutage(h *history.History, sameKind []*history.Op, o *history.Op) bool {
	return slices.ContainsFunc(h.Faults, func(fault history.Fault) bool {
		recovered := func(p *history.Op) bool {
			return p.Key == o.Key && p.Outcome == history.OK && p.Start > fault.End && p.End < o.Start
		}
		return len(fault.Targets) > 1 && fault.Begin <= o.End && !slices.ContainsFunc(sameKind, recovered)
	})
}
