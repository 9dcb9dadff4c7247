package recovery

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/datadir"
	"github.com/codegraphdb/codegraph/node/group"
	"github.com/codegraphdb/codegraph/node/metagroup"
	"github.com/codegraphdb/codegraph/raftlog"
	"github.com/codegraphdb/codegraph/shard"
)

const (
	damagedLog = datadir.LogDir + ".damaged-" // where group.OpenLogs puts an unreadable log
	cacheBytes = 256 << 20                    // memtables count against it
)

// survivor is the copy of one data directory.
type survivor struct {
	*datadir.Dir
	origin string
	logs   group.Logs
}

// replica is the most advanced surviving replica of a shard, with its whole log applied.
type replica struct {
	*shard.Shard
	id     uint64
	slots  graph.SlotRange // in the map
	origin string
}

func (r *replica) String() string { return fmt.Sprintf("shard %d in %s", r.id, r.origin) }

// remains is everything that survived.
type remains struct {
	survivors []*survivor
	meta      *metagroup.Replayed
	replicas  []*replica // in slot order
	shared    *shard.Shared
	warnings  []string
}

func (m *remains) warn(format string, args ...any) {
	m.warnings = append(m.warnings, fmt.Sprintf(format, args...))
}

func (m *remains) open(ctx context.Context, dirs []string, work string) error {
	for i, dir := range dirs {
		if err := m.addSurvivor(ctx, dir, filepath.Join(work, fmt.Sprint("survivor-", i))); err != nil {
			return err
		}
	}
	if m.meta == nil || m.meta.Last.ClusterID() == "" {
		return m.refuse("no survivor has a readable replica of the meta group")
	}
	m.shared = shard.NewShared(cacheBytes)
	for _, d := range m.meta.Last.Map().Shards {
		if err := errors.Join(ctx.Err(), m.addReplica(d)); err != nil {
			return err
		}
	}
	return nil
}

func (m *remains) addSurvivor(ctx context.Context, origin, scratch string) error {
	dir, err := openCopy(ctx, origin, scratch)
	if err != nil {
		return err
	}
	s := &survivor{Dir: dir, origin: origin}
	m.survivors = append(m.survivors, s)
	for _, other := range m.survivors[:len(m.survivors)-1] {
		if other.ID.ClusterID != s.ID.ClusterID {
			return graph.Errorf("", graph.KindInvalid, "%s and %s belong to different clusters",
				other.origin, origin)
		}
		if other.ID.NodeID == s.ID.NodeID {
			return graph.Errorf("", graph.KindInvalid, "%s and %s are the same node", other.origin, origin)
		}
	}
	quiet := slog.New(slog.DiscardHandler)
	// OnFatal can be ignored: the call that met the error returns it too.
	s.logs, err = group.OpenLogs(dir, raftlog.Options{Logger: quiet, OnFatal: func(error) {}})
	if err != nil {
		return fmt.Errorf("%s: %w", origin, err)
	}
	if aside, _ := filepath.Glob(dir.Join(damagedLog + "*")); len(aside) > 0 {
		m.warn("the Raft log in %s is damaged; only what its shards had flushed is used", origin)
	}
	meta, err := metagroup.Replay(dir.Join(datadir.MetaDir), quiet)
	if err != nil {
		m.warn("the meta group in %s is not used: %v", origin, err)
	} else if m.meta == nil || later(meta.Term, meta.Index, m.meta.Term, m.meta.Index) {
		m.meta = meta
	}
	return nil
}

// later orders log positions as a Raft election does.
func later(term, index, otherTerm, otherIndex uint64) bool {
	return cmp.Or(cmp.Compare(term, otherTerm), cmp.Compare(index, otherIndex)) > 0
}

func (m *remains) addReplica(d cluster.Descriptor) error {
	best := &replica{id: d.ID, slots: d.Slots()}
	var at shard.Stats
	var node string
	for _, s := range m.survivors {
		state, err := m.openReplica(s, best)
		if err != nil {
			m.warn("shard %d in %s is not used: %v", d.ID, s.origin, err)
		}
		if state == nil {
			continue
		}
		if st := state.Stats(); later(st.AppliedTerm, st.Applied, at.AppliedTerm, at.Applied) {
			state, best.Shard = best.Shard, state
			best.origin, at, node = s.origin, st, s.ID.NodeID
		}
		if state != nil {
			_ = state.Close() // a copy that is not needed
		}
	}
	if best.Shard == nil {
		return m.refuse("no usable replica of shard %d survived", d.ID)
	}
	if !slices.ContainsFunc(d.Replicas, func(r cluster.Replica) bool { return r.Node == node }) {
		m.warn("%s was not a voter and may be far behind", best)
	}
	if at.Frozen != 0 {
		m.warn("%s was being split or merged; writes to the shards that replaced it are lost", best)
	}
	m.replicas = append(m.replicas, best)
	return nil
}

// openReplica returns nil if the survivor has no replica of the shard.
func (m *remains) openReplica(s *survivor, of *replica) (*shard.Shard, error) {
	if _, err := os.Stat(s.Shard(of.id, "db", "CURRENT")); errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	original := datadir.Dir{Path: s.origin} // the copy is also marked if only its log is damaged
	mark, err := os.ReadFile(original.Shard(of.id, "CORRUPT"))
	if err == nil && !bytes.Contains(mark, []byte(group.ErrDiverged.Error())) {
		return nil, errors.New("it was found to be corrupt")
	}
	state, err := shard.Open(s.Shard(of.id, "db"), shard.Options{ID: of.id, Shared: m.shared})
	if err != nil {
		return nil, err
	}
	err = m.replay(s, state)
	if has := state.Descriptor().Slots; err == nil && has != of.slots {
		err = fmt.Errorf("it has slots %d..%d, not %d..%d", has.Lo, has.Hi, of.slots.Lo, of.slots.Hi)
	}
	if err != nil {
		return nil, errors.Join(err, state.Close())
	}
	return state, nil
}

// replay applies the rest of a replica's log, as the replica would if it were elected.
func (m *remains) replay(s *survivor, state *shard.Shard) error {
	id := state.Descriptor().ID
	log, err := s.logs.Open(id)
	if err != nil {
		return err
	}
	last, err := log.LastIndex()
	index, term := state.Applied()
	for index = max(index, state.Base()); err == nil && index < last; index++ {
		var stored raft.Log
		if err := log.GetLog(index+1, &stored); err != nil {
			m.warn("the log of shard %d in %s is unreadable from entry %d of %d: %v", id, s.origin,
				index+1, last, err)
			break
		}
		if stored.Term < term { // left over from before a snapshot was installed
			break
		}
		entry := shard.Entry{Index: stored.Index, Term: stored.Term}
		if term = stored.Term; stored.Type == raft.LogCommand {
			entry.Data = stored.Data
		}
		_, err = state.Apply([]shard.Entry{entry})
	}
	return err
}

func (m *remains) replicaOf(slot graph.Slot) *replica {
	return m.replicas[slices.IndexFunc(m.replicas, func(r *replica) bool { return r.slots.Has(slot) })]
}

// refuse explains why nothing can be recovered (R3).
func (m *remains) refuse(format string, args ...any) error {
	text := fmt.Sprintf(format, args...)
	for _, w := range m.warnings {
		text += "; " + w
	}
	return graph.Errorf("", graph.KindConflict, "cannot recover: %s", text).
		WithRemedy("add the data directories of other nodes, or restore a backup")
}

func (m *remains) close() (err error) {
	for _, r := range m.replicas {
		err = errors.Join(err, r.Close())
	}
	for _, s := range m.survivors {
		if s.logs != nil {
			err = errors.Join(err, s.logs.Close())
		}
		s.Close()
	}
	if m.shared != nil {
		m.shared.Close()
	}
	return err
}
