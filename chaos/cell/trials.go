package cell

import (
	"strings"
	"time"

	"github.com/codegraphdb/codegraph/chaos/check"
	"github.com/codegraphdb/codegraph/internal/planted"
)

// Trial is a planted bug with the cell that must catch it, in each seed: within a time of faults,
// or within so many short ones if the cell has rounds.
type Trial struct {
	Bug    planted.Bug
	Cell   Cell
	Within time.Duration
	By     string // checkers, one of which must find it: a panic in a log is luck
}

// Trials lists all of them, long ones first, so that the last runs of a seed are short; neighbours
// run side by side and have other workloads. Bugs that need no fault share a cell without any.
func Trials() []Trial {
	timed := func(b planted.Bug, workload, nemesis string, seconds int, by string) Trial {
		return Trial{b, Cell{Workload: workload, Nemesis: nemesis},
			time.Duration(seconds) * time.Second, by}
	}
	rounds := func(b planted.Bug, workload, nemesis string, n int, by string) Trial {
		return Trial{Bug: b, Cell: Cell{Workload: workload, Nemesis: nemesis, Rounds: n}, By: by}
	}
	return []Trial{
		// No node comes back with the log that it had: the cluster is gone, or what it held is.
		rounds(planted.SkipLogSync, "W2", "power-all", 6, "set liveness"),
		// One fault in two flips a bit of an entry that is applied again, and of no header.
		rounds(planted.NoChecksums, "W2", "rot-bits", 12, "digest set"),
		// Every revision needs all shards, so whoever hangs holds up all writes.
		timed(planted.NoWatchdog, "W7", "stall", 20, "liveness"),
		// A leader whose disk hangs takes writes until it gives up, and nobody else has them.
		timed(planted.AckEarly, "W2", "stall", 20, "set"),
		timed(planted.SnapshotAhead, "W2", "wipe", 60, "digest"),
		timed(planted.StaleLeader, "W1", "pause", 50, "register"),
		// These show where a replica applies late what is committed. On real nodes that lasts
		// milliseconds; the simulation slows state machines down, here while leaders change, too.
		rounds(planted.NoBarrier, "W3", "sim-transfer", 6, "bank"),
		rounds(planted.ClosedTooHigh, "W3", "sim-apply", 60, "bank"),
		rounds(planted.WriteFrozen, "W2", "sim-reshard", 60, "set"),
		rounds(planted.MergeForgets, "W2", "sim-reshard", 60, "set"),
		rounds(planted.KeysUnchecked, "W11", "sim-apply", 20, "upsert"),
		timed(planted.IgnoreFloor, "W8", "pause", 30, "session"),
		rounds(planted.EarlyRevision, "W7", "kill", 6, "revision"),
		timed(planted.NoLatch, "W1", "none", 25, "register"),
		timed(planted.DedupeOff, "W9", "none", 25, "applied-once"),
		timed(planted.IgnoreLocks, "W3", "none", 15, "bank"),
		timed(planted.DropReverse, "W5", "none", 10, "edge"),
		timed(planted.ForgetDecision, "W3", "none", 15, "bank"),
		timed(planted.KeepOldHalves, "W5", "none", 10, "edge"),
		timed(planted.LostUpdate, "W3", "none", 15, "bank"),
		timed(planted.StaleDocuments, "W10", "none", 10, "revision"),
		timed(planted.NoisyApply, "W5", "none", 10, "digest"),
	}
}

// simulated begins the nemesis of a trial whose cluster is one of package sim.
const simulated = "sim-"

// Simulated returns the kind of faults of a trial that is run in the simulation, in so many of its
// seeds as the cell has rounds; ok is false if it is run on real nodes.
func (t *Trial) Simulated() (faults string, ok bool) {
	return strings.CutPrefix(t.Cell.Nemesis, simulated)
}

// caught says whether a checker that must find the bug did.
func (t *Trial) caught(v *check.Verdict) bool {
	for _, by := range strings.Fields(t.By) {
		if v != nil && v.Result(by) != nil && v.Result(by).Valid == check.False {
			return true
		}
	}
	return false
}
