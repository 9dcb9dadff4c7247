//go:build compat

package compat

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// seed starts one node of a release and writes the fixture. The early writes are flushed to the
// stores by a restart; the later ones are only in the logs.
func seed(t *testing.T, r release) *fixture {
	f := newFixture(startWithShards(t, 2, r))
	if r != first {
		f.addVersion2()
	}
	f.roll(r, 0)
	f.write(r)
	return f
}

func TestDataOfPreviousRelease(t *testing.T) {
	t.Parallel()
	f := seed(t, previous)
	f.backUp(previous)
	probes := slices.Concat(f.dataReads(), f.clusterReads())
	released := f.record(previous, probes)
	metrics := f.metrics()
	f.wantKept("the new cgctl on the old node", f.commandReads(), released,
		f.record(current, f.commandReads()))

	f.crashInto(current)
	f.wantVersion(2)
	f.wantKept("after the upgrade", probes, released, f.record(previous, probes))
	metrics.wantIn(t, previous, f.metrics())

	// Until finalize, the release must be able to read whatever this tree stores.
	f.write(previous)
	f.write(current)
	f.cgctl(current, "shard", "split", "2", "--wait")
	f.backUp(current)
	upgraded := f.record(current, probes)
	f.roll(previous, 0)
	released = f.record(previous, probes)
	f.wantKept("before the rollback", probes, released, upgraded)
	restored := f.restore(previous)
	f.wantKept("in a backup for the release", f.dataReads(), restored.record(previous, f.dataReads()),
		upgraded)

	f.roll(current, 0)
	f.cgctl(previous, "upgrade", "finalize")
	f.wantVersion(3)
	f.wantKept("after finalize", f.dataReads(), released, f.record(previous, f.dataReads()))
	f.write(previous)
	f.restart(0, previous)
	f.wantExit(0, "supports cluster version 2, but the cluster is at version 3")
	_, stderr, err := f.run(previous.path("bin", "cgctl"), "offline", "recover", "--dry-run",
		f.DataDir(0))
	if err == nil || !strings.Contains(stderr, "the cluster is at version 3") {
		t.Errorf("the release recovers from a finalized directory: %v\n%s", err, stderr)
	}
}

func TestBackupsOfPreviousRelease(t *testing.T) {
	t.Parallel()
	f := seed(t, previous)
	f.backUp(previous)
	probes := f.dataReads()
	released := f.record(previous, probes)
	f.must(f.Kill(0))

	restored := f.restore(current)
	restored.wantVersion(3)
	f.wantKept("after a restore", probes, released, restored.record(current, probes))

	recovered := f.recoverOffline()
	recovered.wantVersion(3)
	f.wantKept("after an offline recovery", probes, released, recovered.record(current, probes))
	restored.wantPackageClaimed() // before an ingest of lib can claim it again
	restored.write(previous)
}

// wantPackageClaimed checks that lib still owns its package name, so that a fork gets other keys.
func (f *fixture) wantPackageClaimed() {
	f.t.Helper()
	f.cgctl(current, "ingest", filepath.Join(f.dir, "lib"), "--name=fork")
	const keys = "MATCH (f:Function {name: 'valid'}) RETURN count(DISTINCT f.key)"
	if got := f.onNode(0, "query", "--strong", keys); got != "2" {
		f.t.Errorf("lib and its fork have %s keys for a function, want 2", got)
	}
}

// restore loads the newest backup into a new node, with another number of shards.
func (f *fixture) restore(r release) *fixture {
	c := startWithShards(f.t, 1, r)
	c.cgctl(r, "restore", "--from", f.backups, "--wait")
	restored := f.on(c)
	c.cgctl(r, "auth", "enable")
	return restored
}

// recoverOffline starts a node of this tree on what it recovers from the stopped node's directory.
func (f *fixture) recoverOffline() *fixture {
	c := newCluster(f.t, 3, current) // as many shards as the fixture has after its split
	c.must(os.MkdirAll(filepath.Dir(c.DataDir(0)), 0o700))
	c.cgctl(current, "offline", "recover", f.DataDir(0), "--to", c.DataDir(0))
	c.must(c.Start())
	c.must(c.WaitReady(c.ctx))
	recovered := f.on(c)
	c.cgctl(current, "auth", "enable")
	return recovered
}

func TestDataOfFirstRelease(t *testing.T) {
	t.Parallel()
	f := seed(t, first)
	probes := append(f.firstReads(), nodeReads()...)
	released := f.record(first, probes)
	metrics := f.metrics()

	f.crashInto(current)
	f.wantVersion(1)
	f.wantKept("after the upgrade", probes, released, f.record(first, probes))
	metrics.wantIn(t, first, f.metrics())
	f.write(first)
	f.write(current)
	upgraded := f.record(current, probes)
	f.roll(first, 0)
	released = f.record(first, probes)
	f.wantKept("before the rollback", probes, released, upgraded)

	f.roll(current, 0)
	f.cgctl(current, "upgrade", "finalize")
	f.wantVersion(3)
	f.wantKept("after finalize", probes, released, f.record(first, probes))
	f.write(first)
	f.wantSearchable()
	f.restart(0, first)
	f.wantExit(0, "has format 5")
}

func TestDataOfFirstReleaseByWayOfPrevious(t *testing.T) {
	t.Parallel()
	f := seed(t, first)
	probes := f.firstReads()
	released := f.record(first, probes)

	f.roll(previous, 0)
	f.cgctl(previous, "upgrade", "finalize")
	f.cgctl(previous, "query", createConstraint)
	f.cgctl(previous, "shard", "split", "1", "--wait")
	f.roll(current, 0)
	f.wantVersion(2)
	f.cgctl(current, "upgrade", "finalize")
	f.wantVersion(3)
	f.wantKept("after two upgrades", probes, released, f.record(first, probes))
	f.checkConstraint()
	f.wantSearchable()
}

// wantSearchable checks that one ingest indexes the files that the first release wrote.
func (f *fixture) wantSearchable() {
	f.t.Helper()
	f.commit(current)
	if got := f.cgctl(current, "search", "saves", "--mode=text", "--strong"); !strings.Contains(got,
		"Store.Put") {
		f.t.Errorf("search finds %q", got)
	}
}
