package cluster

import (
	"cmp"
	"errors"
	"slices"

	"github.com/codegraphdb/codegraph/cluster/access"
	"github.com/codegraphdb/codegraph/cluster/jobs"
	"github.com/codegraphdb/codegraph/graph"
)

// Bounds of what the state remembers. They are part of the state machine: changing one needs a new
// command version.
const (
	// TailOutcomes is how many outcomes still travel with views after every shard has them, so
	// that a follower that learns of its last entry late can answer at once.
	TailOutcomes = 16
	// LeaseMillis is how long an import keeps its lock without renewal.
	LeaseMillis = 10_000

	keptRevisions = 256  // per repository; see state_history.go
	keptEnded     = 1024 // imports that are no longer open
	keptDeleted   = 64   // repositories that are no longer there
	keptOfDeleted = 16   // revisions of each of those
)

// data is the whole state at one index. It is never changed once it is published: a command works
// on a copy from clone, whose lists are shared until they are replaced by changed copies.
type data struct {
	applied   uint64
	clusterID string
	name      string
	founded   int64
	rf        int
	version   Version       // zero stands for VersionBase
	access    *access.Table // nil until it is first changed
	embedding Embedding
	policy    Policy
	backups   Backups
	shards    Map
	time      timeline
	lastRepo  graph.RepoID
	tasks
	members
	pins     pinSet
	repos    sortedMap[graph.RepoID, *Repository] // also those being imported first or deleted
	names    sortedMap[string, graph.RepoID]
	claims   sortedMap[Package, Claim]
	imports  []*Import // open, sorted by id
	ended    []ended   // oldest first
	pending  []*outcome
	tail     []*outcome
	horizon  graph.Timestamp // before it, deleted repositories are no longer known
	required []ShardIndex    // what a replica must have applied to serve any view
	allKnown graph.Timestamp // no repository's known() is later; not stored
}

// tasks are what is to be done, step by step, by nodes and by workers.
type tasks struct {
	operators operators
	jobs      jobs.Table
}

// members are the nodes and what they are to the meta group.
type members struct {
	nodes     []Node     // sorted by id
	meta      Descriptor // voters, and a learner on every other node
	forgotten []string   // nodes that never come back, oldest first
}

func newData() *data {
	return &data{
		pins:   newPinSet(nil),
		repos:  newSortedMap[graph.RepoID, *Repository](cmp.Compare),
		names:  newSortedMap[string, graph.RepoID](cmp.Compare),
		claims: newSortedMap[Package, Claim](comparePackage),
	}
}

// clone returns a copy that a command may change through the methods below.
func (d *data) clone() *data {
	c := *d
	return &c
}

// setRepo stores a repository, which must be a copy.
func (d *data) setRepo(r *Repository) {
	d.repos.set(r.ID, r)
	d.allKnown = max(d.allKnown, r.known())
}

// named returns the repository that has a name, or nil.
func (d *data) named(name string) *Repository { return d.repos.get(d.names.get(name)) }

// load adds stored repositories, claims and pins to an empty state.
func (d *data) load(repos []*Repository, claims []Claim, pins []Pin) error {
	for _, r := range repos {
		if d.setRepo(r); r.Deleted == 0 {
			d.names.set(r.Name, r.ID)
		}
	}
	for _, c := range claims {
		d.claims.set(c.Package, c)
	}
	if d.pins = newPinSet(pins); d.pins.byName.len() != len(pins) {
		return errors.New("a pin is listed twice")
	}
	return d.check(len(repos), len(claims))
}

// openImport returns the position of an open import, -1 if it is not open.
func (d *data) openImport(id graph.Timestamp) int {
	return slices.IndexFunc(d.imports, func(im *Import) bool { return im.ID == id })
}

// setImport replaces the import at a position by a changed copy.
func (d *data) setImport(i int, im Import) {
	d.imports = slices.Clone(d.imports)
	d.imports[i] = &im
}

func (d *data) dropImport(i int) {
	d.imports = slices.Delete(slices.Clone(d.imports), i, i+1)
}

// remember appends to what is known of ended imports.
func (d *data) remember(e ended) {
	from := max(0, len(d.ended)+1-keptEnded)
	d.ended = append(slices.Clone(d.ended[from:]), e)
}

// findEnded returns what is known of an import that is no longer open.
func (d *data) findEnded(match func(ended) bool) (ended, bool) {
	i := slices.IndexFunc(d.ended, match)
	if i < 0 {
		return ended{}, false
	}
	return d.ended[i], true
}

func comparePackage(a, b Package) int {
	return cmp.Or(cmp.Compare(a.Manager, b.Manager), cmp.Compare(a.Name, b.Name))
}
