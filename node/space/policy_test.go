package space

import (
	"errors"
	"strings"
	"testing"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

const ledHere = 7

var errFull = errors.New("full")

// withFull returns the policy of node a, when the disks of the named nodes are full.
func withFull(nodes string) Policy {
	return Policy{HasRoom: func(node string) bool { return !strings.Contains(nodes, node) },
		Leads: func(shard uint64) bool { return shard == ledHere },
		Check: func() error {
			if strings.Contains(nodes, "a") {
				return errFull
			}
			return nil
		}}
}

func shardOn(nodes string) (d cluster.Descriptor) {
	for _, node := range nodes {
		d.Replicas = append(d.Replicas, cluster.Replica{Node: string(node)})
	}
	return d
}

func TestCheckOpen(t *testing.T) {
	led := shardOn("abc")
	if led.ID = ledHere; withFull("a").CheckOpen([]cluster.Descriptor{led}, false) == nil {
		t.Error("a full node that still leads accepts an import")
	}
	for _, c := range []struct {
		full, replicas string
		refused        bool
	}{{"", "a", false}, {"a", "a", true}, {"a", "ab", true}, {"a", "abc", false}, {"ab", "abc", true},
		{"ab", "abcde", false}, {"bc", "abc", false}} {
		shards := []cluster.Descriptor{shardOn("xyz"), shardOn(c.replicas)}
		if err := withFull(c.full).CheckOpen(shards, false); (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
		if err := withFull(c.full).CheckOpen(shards, true); err != nil {
			t.Errorf("%+v: a deletion is refused: %v", c, err)
		}
	}
}

func TestCheckBatch(t *testing.T) {
	imports := []*cluster.Import{{ID: 3}, {ID: 5, Delete: true}}
	for id, want := range map[graph.Timestamp]error{3: errFull, 5: nil, 7: errFull} {
		batch := (&graph.Batch{Import: id, Attempt: 1, Seq: 1, Repo: 1}).Encode()
		if err := withFull("a").CheckBatch(batch, imports); !errors.Is(err, want) {
			t.Errorf("import %d: %v, want %v", id, err, want)
		}
	}
	if withFull("a").CheckBatch([]byte("rubbish"), imports) == nil {
		t.Error("a malformed batch passes")
	}
}
