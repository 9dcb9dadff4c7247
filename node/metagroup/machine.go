package metagroup

import (
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/node/transport"
)

// Answer is what Apply returns to the proposer.
type Answer struct {
	Index  uint64
	Result []byte
	Err    error
}

// machine is the shim between Raft and cluster.State.
type machine struct {
	state *cluster.State
	trans *transport.GroupTransport
	fatal func(error)
	known uint64        // what the state had applied when this replica was opened (MG4)
	seen  atomic.Uint64 // last entry that Raft handed over
}

// Apply implements raft.FSM.
func (m *machine) Apply(l *raft.Log) any {
	m.seen.Store(l.Index)
	if l.Type != raft.LogCommand {
		return nil
	}
	if l.Index <= m.known {
		return Answer{Index: l.Index}
	}
	result, err := m.state.Apply(l.Index, l.Term, l.Data)
	var dead *cluster.FatalError
	if errors.As(err, &dead) {
		m.fatal(fmt.Errorf("meta group: apply: %w", err))
		select {} // the process ends
	}
	m.trans.Applied()
	return Answer{l.Index, result, err}
}

// ApplyBatch implements raft.BatchingFSM.
func (m *machine) ApplyBatch(logs []*raft.Log) []any {
	out := make([]any, len(logs))
	for i, l := range logs {
		out[i] = m.Apply(l)
	}
	return out
}

// Snapshot implements raft.FSM.
func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	if at := m.seen.Load(); at < m.known {
		return nil, fmt.Errorf("meta group: the replica is at entry %d, the state at %d", at, m.known)
	}
	return frozen{m.state.Snapshot()}, nil
}

// Restore implements raft.FSM.
func (m *machine) Restore(rc io.ReadCloser) error {
	defer rc.Close()
	data, err := io.ReadAll(rc)
	if err != nil {
		return err
	}
	other := cluster.NewState()
	if err := other.Restore(data); err != nil {
		return err
	}
	at := other.Snapshot().AppliedIndex()
	m.seen.Store(max(at, m.seen.Load()))
	if at < m.known {
		return nil
	}
	return m.state.Restore(data)
}

// frozen is an immutable state. Raft calls Persist beside Apply, so encoding does not delay it.
type frozen struct{ state *cluster.Snapshot }

// Persist implements raft.FSMSnapshot.
func (s frozen) Persist(sink raft.SnapshotSink) error {
	data, err := s.state.Encode()
	if err == nil {
		_, err = sink.Write(data)
	}
	if err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot.
func (s frozen) Release() {}
