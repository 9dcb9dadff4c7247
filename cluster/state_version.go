package cluster

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// Version is the cluster version: it names the formats that nodes may write. It only rises, and
// only when every member supports the new value. Values are stored.
type Version uint32

// The cluster versions.
const (
	// VersionBase has the formats of the first release, whose nodes advertise no version.
	VersionBase Version = 1
	// VersionSearch adds search documents (symbols, source text, vectors) and embedding models.
	VersionSearch Version = 2
	// VersionPlacement adds the placement policy. It is part of the same release.
	VersionPlacement = VersionSearch
	// VersionBackup adds backup tasks and restores. It is part of the same release.
	VersionBackup = VersionSearch
	// VersionGapFamilies adds the languages of a revision's gaps to its statistics.
	VersionGapFamilies = VersionSearch
	// VersionHistory keeps revisions for the whole retention period and limits pins per repository.
	// It is part of the same release.
	VersionHistory = VersionSearch
	// VersionReshard adds splits and merges. It is part of the same release.
	VersionReshard = VersionSearch
	// VersionIndexes adds declared indexes, constraints and the key sets of MERGE.
	VersionIndexes = VersionSearch

	// Version3 covers every format that the second release lacks. It is not released yet: give each
	// new format a constant with this value.
	Version3 Version = 3
	// VersionLineage records which clusters a restored one descends from.
	VersionLineage = Version3
	// VersionMonitor adds the monitor role.
	VersionMonitor = Version3
	// VersionPinOrigin records the backup that a pin belongs to.
	VersionPinOrigin = Version3
	// VersionKeyHolders extends uniqueness constraints to symbols that an ingest may bring back.
	VersionKeyHolders = Version3
	// VersionUses marks the revisions that have the record of uses.
	VersionUses = Version3
	// VersionEarlyFlush lets a split or merge flush its sources before it holds writes.
	VersionEarlyFlush = Version3

	// LatestVersion is the newest version that this program supports.
	LatestVersion = Version3
)

// Advertised returns the version that a node supports, given the number it sent.
func Advertised(n uint32) Version { return max(Version(n), VersionBase) }

// Finalize raises the cluster version. Repeating it is harmless.
type Finalize struct {
	Version Version `json:"version"`
	// Members are the nodes that were seen to support Version. The command is refused if another
	// node has joined since.
	Members []string `json:"members"`
}

// Kind implements Command.
func (*Finalize) Kind() string { return "finalize" }

func (*Finalize) stamp(Stamp) error { return nil }

func (c *Finalize) validate() error {
	if c.Version <= VersionBase {
		return invalid("cannot finalize cluster version %d", c.Version)
	}
	return nil
}

func (c *Finalize) apply(d *data) (any, error) {
	if err := d.mustBeFounded(); err != nil {
		return nil, err
	}
	if c.Version <= d.version {
		return NoResult{}, nil
	}
	for _, id := range d.memberIDs() {
		if !slices.Contains(c.Members, id) {
			return nil, conflict("node %s joined while the upgrade was being finalized", id).
				WithRemedy("run `cgctl upgrade finalize` again")
		}
	}
	before := d.version
	d.version = c.Version
	for _, s := range d.shards.Shards {
		if before < VersionPlacement && s.Epoch > 1 { // it may have been placed by hand
			d.pin(s.ID)
		}
	}
	return NoResult{}, nil
}

// memberIDs lists every node that may apply a log: registered, or only enrolled so far.
func (d *data) memberIDs() []string {
	var ids []string
	for _, n := range d.nodes {
		ids = append(ids, n.ID)
	}
	for _, r := range slices.Concat(d.meta.Replicas, d.meta.Learners) {
		ids = append(ids, r.Node)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// checkSupported fails if the state is at a version that this program does not know. The replica
// must then stop: a mere refusal would make it diverge from newer replicas.
func (d *data) checkSupported() error {
	if d.version <= LatestVersion {
		return nil
	}
	return graph.Errorf(opApply, graph.KindUnsupported,
		"the cluster is at version %d, this program supports up to %d", d.version, LatestVersion).
		WithRemedy("run a newer codegraphd")
}

// Members lists the ids of all nodes that belong to the cluster, sorted.
func (s *Snapshot) Members() []string { return s.d.memberIDs() }

// Version returns the cluster version.
func (s *Snapshot) Version() Version { return max(s.d.version, VersionBase) }

// Require returns an error that says how to enable a feature, unless the cluster version has it.
// Call it before proposing anything in a newer format: older nodes stop on what they cannot decode.
func (s *Snapshot) Require(v Version, feature string) error {
	if s.Version() >= v {
		return nil
	}
	return graph.Errorf("", graph.KindConflict, "%s needs cluster version %d; the cluster is at %d",
		feature, v, s.Version()).WithReason(graph.ReasonNotEnabled).
		WithRemedy("upgrade every node, then run `cgctl upgrade finalize`")
}
