package cluster

import (
	"errors"
	"reflect"
	"testing"
)

func TestUnknownVersionStopsTheReplica(t *testing.T) {
	m := newMachine(t, 1)
	_, err := m.try(&Finalize{Version: LatestVersion + 1, Members: m.Snapshot().Members()})
	if _, fatal := errors.AsType[*FatalError](err); !fatal {
		t.Errorf("got %v, want a fatal error", err)
	}
}

func TestModelWaitsForOlderImports(t *testing.T) {
	m := newMachine(t, 1)
	m.must(&Finalize{Version: VersionSearch, Members: m.Snapshot().Members()})
	set := &SetModel{Model: EmbeddingModel{"b", "b", 2}, Default: EmbeddingModel{"a", "a", 1}}
	older := m.open("older", "1")
	m.must(set)
	m.open("newer", "2")
	if got := m.Snapshot().AwaitingModel("b"); !reflect.DeepEqual(got, []string{"older"}) ||
		m.Snapshot().Embedding().Active[0] != set.Default {
		t.Fatalf("waiting for %v with %+v", got, m.Snapshot().Embedding())
	}
	m.commit(older.Import, 1)
	m.must(set)

	data, err := m.Snapshot().Encode()
	restored := NewState()
	if err := errors.Join(err, restored.Restore(data)); err != nil {
		t.Fatal(err)
	}
	want := Embedding{[]EmbeddingModel{set.Model}, []EmbeddingModel{set.Default}, older.Import}
	if s := restored.Snapshot(); s.Version() != VersionSearch ||
		!reflect.DeepEqual(s.Embedding(), want) {
		t.Errorf("restored version %d, %+v", s.Version(), s.Embedding())
	}
}
