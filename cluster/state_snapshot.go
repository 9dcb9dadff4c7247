package cluster

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/cluster/jobs"
	"github.com/codegraphdb/codegraph/graph"
)

const (
	snapshotName   = "codegraph-meta"
	snapshotFormat = 4
)

// stored is data as a snapshot has it: lists instead of maps, in a fixed order.
type stored struct {
	Applied   uint64          `json:"applied"`
	ClusterID string          `json:"cluster_id"`
	Name      string          `json:"name"`
	Founded   int64           `json:"founded"`
	RF        int             `json:"rf"`
	Map       Map             `json:"map"`
	Time      timeline        `json:"time"`
	Operators operators       `json:"operators"`
	Jobs      jobs.Table      `json:"jobs"`
	LastRepo  graph.RepoID    `json:"last_repo"`
	Horizon   graph.Timestamp `json:"horizon"`
	storedMembers
	Repos    []*Repository `json:"repos"`
	Claims   []Claim       `json:"claims"`
	Imports  []*Import     `json:"imports"`
	Ended    []ended       `json:"ended"`
	Pending  []*outcome    `json:"pending"`
	Tail     []*outcome    `json:"tail"`
	Required []ShardIndex  `json:"required"`

	// The fields below are empty at VersionBase, whose nodes refuse fields that they do not know.
	Version   Version   `json:"version,omitempty"`
	Embedding Embedding `json:"embedding,omitzero"`
	Policy    Policy    `json:"policy,omitzero"`
	Backups   Backups   `json:"backups,omitzero"`

	Access *access.Table `json:"access,omitempty"`
}

// storedMembers is members in a snapshot.
type storedMembers struct {
	Nodes     []Node     `json:"nodes"`
	Meta      Descriptor `json:"meta"`
	Forgotten []string   `json:"forgotten,omitempty"`
}

// Encode returns the state as bytes for State.Restore. Equal states give equal bytes.
func (s *Snapshot) Encode() ([]byte, error) {
	d, times := s.d, s.d.time
	times.Pins = s.Pins()
	body, err := json.Marshal(&stored{
		Applied: d.applied, ClusterID: d.clusterID, Name: d.name, Founded: d.founded, RF: d.rf,
		Map: d.shards, Time: times, Operators: d.operators, Jobs: d.jobs, LastRepo: d.lastRepo,
		Horizon: d.horizon, storedMembers: storedMembers{d.nodes, d.meta, d.forgotten},
		Repos: d.repos.list(), Claims: d.claims.list(), Access: d.access,
		Imports: d.imports, Ended: d.ended, Pending: d.pending, Tail: d.tail, Required: d.required,
		Version: d.version, Embedding: d.embedding, Policy: d.policy, Backups: d.backups,
	})
	if err != nil {
		return nil, graph.Errorf("cluster.Encode", graph.KindInternal, "%w", err)
	}
	return seal(snapshotName, snapshotFormat, append(body, '\n')), nil
}

// Encode returns the state as bytes for Restore.
func (s *State) Encode() ([]byte, error) { return s.Snapshot().Encode() }

// Restore replaces the state by what Encode gave. On an error, a *FatalError, nothing has changed.
func (s *State) Restore(b []byte) error {
	d, err := decodeSnapshot(b)
	if err != nil {
		return &FatalError{"meta snapshot", err}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.publish(d)
	return nil
}

func decodeSnapshot(b []byte) (*data, error) {
	body, err := unseal(snapshotName, snapshotFormat, b)
	if err != nil {
		return nil, err
	}
	var st stored
	if err := decodeStrict(body, &st); err != nil {
		return nil, err
	}
	if slices.Contains(st.Repos, nil) || slices.Contains(st.Imports, nil) ||
		slices.Contains(st.Pending, nil) || slices.Contains(st.Tail, nil) ||
		slices.Contains(st.Operators.Open, nil) || slices.Contains(st.Operators.Ended, nil) {
		return nil, fmt.Errorf("a list has a hole")
	}
	d := &data{
		applied: st.Applied, clusterID: st.ClusterID, name: st.Name, founded: st.Founded, rf: st.RF,
		shards: st.Map, time: st.Time, tasks: tasks{st.Operators, st.Jobs}, lastRepo: st.LastRepo,
		horizon: st.Horizon, members: members{st.Nodes, st.Meta, st.Forgotten},
		imports: st.Imports, ended: st.Ended, access: st.Access,
		pending: st.Pending, tail: st.Tail, required: st.Required, version: st.Version,
		embedding: st.Embedding, policy: st.Policy, backups: st.Backups,
	}
	empty := newData()
	d.repos, d.names, d.claims, d.time.Pins = empty.repos, empty.names, empty.claims, nil
	return d, d.load(st.Repos, st.Claims, st.Time.Pins)
}

// check verifies what the rest of the code takes for granted.
func (d *data) check(repos, claims int) error {
	if d.clusterID != "" {
		if err := d.shards.Validate(); err != nil {
			return err
		}
		if err := d.meta.validateReplicas(); err != nil {
			return fmt.Errorf("meta group: %w", err)
		}
	} else if d.repos.len()+len(d.nodes)+len(d.shards.Shards) > 0 {
		return fmt.Errorf("it has content but no cluster id")
	}
	if d.repos.len() != repos || d.claims.len() != claims {
		return fmt.Errorf("a repository or a claim is listed twice")
	}
	live := 0
	for id, r := range d.repos.from(0) {
		if id == 0 || id > d.lastRepo {
			return fmt.Errorf("repository id %d was never given", id)
		}
		if r.Importing != 0 && d.openImport(r.Importing) < 0 {
			return fmt.Errorf("repository %d: its import %s is not open", id, r.Importing)
		}
		if r.Deleted == 0 {
			live++
		}
	}
	if live != d.names.len() {
		return fmt.Errorf("two repositories have one name")
	}
	for _, im := range d.imports {
		if r := d.repos.get(im.Repo); r == nil || r.Importing != im.ID || im.ID > d.time.Last {
			return fmt.Errorf("import %s does not belong to repository %d", im.ID, im.Repo)
		}
	}
	for c := range d.claims.values() {
		if d.repos.get(c.Repo) == nil {
			return fmt.Errorf("package %q is claimed by repository %d, which does not exist", c.Name,
				c.Repo)
		}
	}
	return firstError(d.checkSupported(), d.time.check(), d.checkOperators(),
		d.jobs.Check(), d.checkOrder())
}

// checkOrder verifies the orders that searches rely on.
func (d *data) checkOrder() error {
	byShard := func(a, b ShardIndex) int { return compareShard(a, b.Shard) }
	byID := func(a, b Node) int { return compareNode(a, b.ID) }
	ok := slices.IsSortedFunc(d.nodes, byID) && slices.IsSortedFunc(d.required, byShard)
	for _, list := range [][]*outcome{d.pending, d.tail} {
		for _, o := range list {
			ok = ok && slices.IsSortedFunc(o.Done, byShard)
		}
	}
	if !ok {
		return fmt.Errorf("a list is out of order")
	}
	return nil
}
