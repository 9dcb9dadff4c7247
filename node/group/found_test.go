package group

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
)

// deafLog takes no entry: the process ends first.
type deafLog struct{ *raft.InmemStore }

func (deafLog) StoreLog(*raft.Log) error { return errors.New("cut off") }

// A founding that a crash cut between the term and the configuration is done again, and one that
// is complete is left alone, also when terms have passed.
func TestFoundAfterACrash(t *testing.T) {
	conf := DataTimeouts.Config("a/1", NewLogger(nil))
	store, snaps := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	_, trans := raft.NewInmemTransport("a/1")
	founders := []cluster.Replica{{Node: "a", Incarnation: 1}, {Node: "b", Incarnation: 1}}
	if err := Found(conf, deafLog{store}, snaps, trans, founders); err == nil {
		t.Fatal("it was not cut")
	}
	for range 2 {
		if err := Found(conf, store, snaps, trans, founders); err != nil {
			t.Fatal(err)
		}
		var entry raft.Log
		if err := store.GetLog(1, &entry); err != nil || entry.Type != raft.LogConfiguration {
			t.Fatalf("entry 1: %v, %v", entry.Type, err)
		}
		if got := raft.DecodeConfiguration(entry.Data).Servers; len(got) != 2 || got[1].ID != "b/1" {
			t.Fatalf("servers: %v", got)
		}
		if last, _ := store.LastIndex(); last != 1 {
			t.Fatalf("%d entries", last)
		}
	}
	if err := store.SetUint64([]byte("CurrentTerm"), 5); err != nil {
		t.Fatal(err)
	}
	if err := Found(conf, store, snaps, trans, founders[:1]); err != nil {
		t.Fatal(err)
	}
	if last, _ := store.LastIndex(); last != 1 {
		t.Fatalf("%d entries", last)
	}
}
