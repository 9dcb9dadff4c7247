package recovery

import (
	"testing"

	"github.com/codegraphdb/codegraph/backup"
	"github.com/codegraphdb/codegraph/backup/store"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/metagroup"
	"github.com/codegraphdb/codegraph/shard"
)

// rig writes the logs of a meta group and two shards, of which a test lets prefixes survive.
type rig struct {
	t     *testing.T
	now   graph.Timestamp
	state *cluster.State
	meta  []metaEntry
	logs  [2][][]byte
	rows  map[graph.Timestamp]int64 // of each revision
	// told has, for each transaction, the entry that tells each shard of its commit.
	told map[graph.Timestamp][2]int
}

type metaEntry struct {
	command cluster.Command
	after   *cluster.Snapshot
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newRig(t *testing.T) *rig {
	r := &rig{t: t, now: 1000, state: cluster.NewState(), rows: map[graph.Timestamp]int64{},
		told: map[graph.Timestamp][2]int{}}
	r.propose(&cluster.Init{ClusterID: "c", Name: "c", Nodes: []string{"n"}, Shards: 2,
		ReplicationFactor: 1, Version: cluster.VersionHistory, NowMillis: 1})
	r.propose(&cluster.ExtendWindow{Until: 1 << 30})
	return r
}

func (r *rig) draw() graph.Timestamp { r.now += 10; return r.now }

func (r *rig) propose(c cluster.Command) {
	r.t.Helper()
	b, err := cluster.EncodeCommand(c)
	check(r.t, err)
	b, err = cluster.PrepareCommand(b, cluster.Stamp{NowMillis: 1, Term: 1,
		Draw: func() (graph.Timestamp, error) { return r.draw(), nil }})
	check(r.t, err)
	_, err = r.state.Apply(uint64(len(r.meta)+1), 1, b)
	check(r.t, err)
	r.meta = append(r.meta, metaEntry{c, r.state.Snapshot()})
}

func (r *rig) write(s int, command []byte) cluster.ShardIndex {
	r.logs[s] = append(r.logs[s], command)
	return cluster.ShardIndex{Shard: uint64(s + 1), Index: uint64(len(r.logs[s]))}
}

// vertexIn returns a new vertex in a shard.
func (r *rig) vertexIn(s int) graph.Ref {
	for {
		ref := graph.RefOf(graph.MadeKey(graph.TxnID{1}, int(r.draw())))
		if int(ref.ID.Slot()>>15) == s {
			return ref
		}
	}
}

// ingest commits a revision that sends each of some shards two batches, and then its outcome.
func (r *rig) ingest(repo string, shards ...int) {
	name := r.draw().String()
	r.propose(&cluster.OpenImport{RepoName: repo, Revision: name, RequestID: name, NowMillis: 1})
	id := r.state.Snapshot().Imports()[0].ID
	commit := &cluster.CommitImport{Import: id, Attempt: 1, NowMillis: 1}
	var seals [2]uint64
	for _, s := range shards {
		for seq := range uint64(2) {
			key := append(graph.VertexPrefix(graph.RowVertex, r.vertexIn(s).ID), 0, 0, 0, 0, 0, 0, 0, 1)
			b := graph.Batch{Import: id, Attempt: 1, Seq: seq + 1, Seal: seq == 1, Repo: 1,
				Rows: []graph.Row{{Key: key}}}
			seals[s] = r.write(s, shard.EncodeWrite(1, 1, b.Encode())).Index
		}
	}
	commit.Seal(1, seals[0])
	commit.Seal(2, seals[1])
	r.propose(commit)
	r.rows[r.now] = int64(2 * len(shards))
	done := &cluster.OutcomeDone{Import: id}
	for _, s := range shards {
		done.Shards = append(done.Shards,
			r.write(s, shard.EncodeOutcome(1, 1, graph.Outcome{Import: id, Commit: r.now})))
	}
	r.propose(done)
}

// transact commits a transaction that creates a vertex in each shard.
func (r *rig) transact(primary int) {
	start := r.draw()
	id := graph.TxnID{byte(start), byte(start >> 8), byte(start >> 16)}
	var parts [2]graph.TxnPart
	var slots [2]graph.SlotRange
	for s := range parts {
		parts[s].Mutations = []graph.Mutation{
			{Kind: graph.MutateCreate, On: graph.Element{Vertex: r.vertexIn(s)}}}
		slots[s], _ = parts[s].Slots()
	}
	anchor := graph.Slot(slots[primary].Lo)
	for s := range parts {
		r.write(s, shard.EncodePrepare(1, 1, &graph.Prepare{Txn: id, Primary: anchor, Slots: slots[s],
			Start: start, At: r.draw(), Participants: slots[:], Part: parts[s]}))
	}
	commit := r.draw()
	r.write(primary, shard.EncodeDecide(1, 1,
		&graph.Decide{Txn: id, Primary: anchor, Start: start, Commit: commit}))
	told := [2]int{len(r.logs[0]) + 1, len(r.logs[1]) + 1}
	told[primary]--
	r.told[commit] = told
	for s := range parts {
		r.write(s, shard.EncodeResolve(1, 1,
			&graph.Resolve{Txn: id, Primary: anchor, Slots: slots[s], Start: start, Commit: commit}))
	}
}

// survive returns the first entries of each log. The meta group has a snapshot at entry base.
func (r *rig) survive(base, meta int, logs [2]int) *remains {
	m := &remains{meta: &metagroup.Replayed{Base: r.meta[base-1].after, Last: r.meta[meta-1].after}}
	for i := base; i < meta; i++ {
		if before, e := r.meta[i-1].after, r.meta[i]; e.after.LastCommit() != before.LastCommit() {
			m.meta.Commits = append(m.meta.Commits,
				metagroup.Commit{Before: before, Command: e.command, At: e.after.LastCommit()})
		}
	}
	for s, d := range m.meta.Last.Map().Shards {
		slots := graph.SlotRange{Lo: uint16(d.Lo), Hi: uint16(d.Hi)}
		state, err := shard.Open(r.t.TempDir(),
			shard.Options{ID: d.ID, Epoch: 1, Slots: slots, MemTableSize: 1 << 18})
		check(r.t, err)
		m.replicas = append(m.replicas, &replica{Shard: state, id: d.ID, slots: slots})
		for i, command := range r.logs[s][:logs[s]] {
			results, err := state.Apply([]shard.Entry{{Index: uint64(i + 1), Term: 1, Data: command}})
			check(r.t, err)
			check(r.t, results[0].Err)
		}
	}
	return m
}

// recovered is what a recovery wrote.
type recovered struct {
	at       graph.Timestamp
	versions map[graph.Timestamp]int64 // by commit timestamp
	state    *cluster.Snapshot
}

func (r *rig) recover(m *remains) (out recovered, err error) {
	defer func() { check(r.t, m.close()) }()
	c, err := findCut(m)
	check(r.t, err)
	if out.state, err = c.state(); err != nil {
		return out, err
	}
	archive, err := backup.Open(store.Location{Path: r.t.TempDir()}, "")
	check(r.t, err)
	check(r.t, c.write(r.t.Context(), out.state, archive))
	manifest, err := archive.Find(r.t.Context(), "", 0)
	check(r.t, err)
	catalog, err := archive.GetCatalog(r.t.Context(), manifest)
	check(r.t, err)
	check(r.t, r.meta[1].after.CheckCatalog(catalog, manifest.At()))
	out.at, out.versions = manifest.At(), map[graph.Timestamp]int64{}
	for _, part := range manifest.Layers[0].Parts {
		check(r.t, archive.ReadPart(r.t.Context(), part, func(key, _ []byte) error {
			_, version, _ := shard.ParseExported(key)
			if version.IsImport() {
				version = manifest.Layers[0].Commits[version]
			}
			out.versions[version]++
			return nil
		}))
	}
	return out, nil
}
