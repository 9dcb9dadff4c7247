package rollout

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func inWorld(t *testing.T, name string, f func(*testing.T, *world)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { f(t, newWorld(t)) }) })
}

// outcome checks that an error contains a text, or that there is none.
func outcome(t *testing.T, want string) func(*Record, error) {
	return func(_ *Record, err error) {
		t.Helper()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Fatalf("got %v, want %q", err, want)
		}
	}
}

func TestCommands(t *testing.T) {
	inWorld(t, "upgrade and roll back", func(t *testing.T, w *world) {
		outcome(t, "no rollout")(w.rollout().Rollback(t.Context()))
		outcome(t, "")(w.rollout().Start(t.Context(), "new", gates))
		w.want(Upgraded, "new new new", "a", "b", "c")
		outcome(t, "nothing to resume")(w.rollout().Resume(t.Context()))
		outcome(t, "")(w.rollout().Rollback(t.Context()))
		w.want(RolledBack, "old old old", "a", "b", "c", "c", "b", "a")
	})
	inWorld(t, "pause", func(t *testing.T, w *world) {
		w.at("a: draining", func() { w.record.Paused = true })
		outcome(t, "")(w.rollout().Start(t.Context(), "new", gates))
		w.want(Upgrading, "new old old")
		outcome(t, "unfinished")(w.rollout().Start(t.Context(), "newer", gates))
		outcome(t, "")(w.rollout().Resume(t.Context()))
		w.want(Upgraded, "new new new", "a", "b", "c")
	})
	inWorld(t, "finalized", func(t *testing.T, w *world) {
		outcome(t, "")(w.rollout().Start(t.Context(), "new", gates))
		w.version++
		outcome(t, "finalized")(w.rollout().Rollback(t.Context()))
		w.want(Upgraded, "new new new")
	})
	inWorld(t, "refused", func(t *testing.T, w *world) {
		outcome(t, "already run")(w.rollout().Start(t.Context(), "old", gates))
		w.nodes[1].release = "other"
		outcome(t, "different releases")(w.rollout().Start(t.Context(), "new", gates))
		w.nodes = w.nodes[:1]
		outcome(t, "0 of 1 voters")(w.rollout().Start(t.Context(), "new", gates))
		if w.record != nil || w.replaced != nil {
			t.Errorf("left %+v, replaced %v", w.record, w.replaced)
		}
	})
}

func TestFailures(t *testing.T) {
	for reason, defect := range map[string]func(*fakeNode){
		"has exited":      func(n *fakeNode) { n.dead = true },
		"requests failed": func(n *fakeNode) { n.outcome = "internal" },
	} {
		inWorld(t, reason, func(t *testing.T, w *world) {
			w.at("c: soaking for 10s", func() { defect(w.nodes[2]) })
			outcome(t, reason)(w.rollout().Start(t.Context(), "new", gates))
			w.want(RolledBack, "old old old", "a", "b", "c", "c", "b", "a")
		})
	}
	inWorld(t, "errors on other nodes", func(t *testing.T, w *world) {
		w.nodes[1].outcome = "unavailable"
		outcome(t, "to other nodes")(w.rollout().Start(t.Context(), "new", gates))
		w.want(RolledBack, "old old old", "a", "a")
	})
	inWorld(t, "an old node dies", func(t *testing.T, w *world) {
		w.at("a: soaking for 1m0s", func() { w.nodes[2].dead = true })
		outcome(t, "not safe to stop")(w.rollout().Start(t.Context(), "new", gates))
		w.want(Upgrading, "new old old", "a")
		outcome(t, "")(w.rollout().Rollback(t.Context()))
		w.want(RolledBack, "old old old", "a", "c", "a")
	})
	inWorld(t, "the canary dies later", func(t *testing.T, w *world) {
		w.at("b: soaking for 10s", func() { w.nodes[0].dead = true })
		outcome(t, "rolled back: a")(w.rollout().Start(t.Context(), "new", gates))
		w.want(RolledBack, "old old old", "a", "b", "a", "b")
	})
	inWorld(t, "the connection is lost", func(t *testing.T, w *world) {
		w.at("a: soaking for 1m0s", func() { w.blind = true })
		outcome(t, "stopped at a")(w.rollout().Start(t.Context(), "new", gates))
		w.want(Upgrading, "new old old", "a")
	})
}

// TestKilled ends an upgrade at every second of its run, then resumes it or rolls it back (RO2).
func TestKilled(t *testing.T) {
	short := Gates{CanarySoak: 2 * time.Second, Soak: time.Second, NodeTimeout: time.Minute}
	for after := time.Second; after < 18*time.Second; after += time.Second {
		for _, back := range []bool{false, true} {
			inWorld(t, after.String(), func(t *testing.T, w *world) {
				ctx, cancel := context.WithTimeout(t.Context(), after)
				defer cancel()
				outcome(t, "deadline")(w.rollout().Start(ctx, "new", short))
				if back {
					outcome(t, "")(w.rollout().Rollback(t.Context()))
					w.want(RolledBack, "old old old")
					return
				}
				outcome(t, "")(w.rollout().Resume(t.Context()))
				w.want(Upgraded, "new new new", "a", "b", "c")
			})
		}
	}
}
