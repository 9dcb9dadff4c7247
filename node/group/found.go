package group

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
)

// Stores are a group's log and its stable rows.
type Stores interface {
	raft.LogStore
	raft.StableStore
}

// Found writes the configuration that a group is founded with, unless the log has one. All founders
// write the same. It may be called again and again, whatever a crash cut off.
func Found(conf *raft.Config, log Stores, snaps raft.SnapshotStore, trans raft.Transport,
	founders []cluster.Replica) error {
	err := raft.BootstrapCluster(conf, log, halfFounded{log}, snaps, trans, votersOf(founders))
	if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		return fmt.Errorf("founding configuration: %w", err)
	}
	return nil
}

func votersOf(replicas []cluster.Replica) (c raft.Configuration) {
	for _, rep := range replicas {
		id := rep.ServerID()
		c.Servers = append(c.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	return c
}

// halfFounded hides the term that the library writes right before the configuration. It takes a
// group with a term for one that is founded; if a crash came between the two writes, the replica
// would wait for a configuration for ever. No election has this term: the first one has the next.
type halfFounded struct{ raft.StableStore }

const foundingTerm = 1

// GetUint64 implements raft.StableStore.
func (s halfFounded) GetUint64(key []byte) (uint64, error) {
	v, err := s.StableStore.GetUint64(key)
	if v == foundingTerm {
		v = 0
	}
	return v, err
}
