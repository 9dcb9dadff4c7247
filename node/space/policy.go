package space

import (
	"slices"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

// Policy holds what the decisions depend on.
type Policy struct {
	// Check returns an error while this node's disk is full.
	Check func() error
	// HasRoom reports whether a node is alive and its disk is not full.
	HasRoom func(node string) bool
	// Leads reports whether this node leads a shard.
	Leads func(shard uint64) bool
}

// CanMove reports whether a group could take writes under another leader. If most of its disks are
// full, moving would only let writes exhaust them.
func (p Policy) CanMove(d *cluster.Descriptor) bool {
	room := 0
	for _, r := range d.Replicas {
		if p.HasRoom(r.Node) {
			room++
		}
	}
	return room > len(d.Replicas)/2
}

// CheckOpen refuses a new import while this disk is full, until every shard has a quorum with room
// and another leader.
func (p Policy) CheckOpen(shards []cluster.Descriptor, deletes bool) error {
	err := p.Check()
	if err == nil || deletes {
		return nil
	}
	blocked := func(d cluster.Descriptor) bool { return p.Leads(d.ID) || !p.CanMove(&d) }
	if slices.ContainsFunc(shards, blocked) {
		return err
	}
	return nil
}

// CheckBatch refuses a batch unless its import deletes a repository.
func (p Policy) CheckBatch(batch []byte, imports []*cluster.Import) error {
	err := p.Check()
	if err == nil {
		return nil
	}
	b, invalid := graph.DecodeBatch(batch)
	deletes := func(im *cluster.Import) bool { return im.ID == b.Import && im.Delete }
	if invalid == nil && slices.ContainsFunc(imports, deletes) {
		return nil
	}
	return err
}

// CheckStep refuses a step of a transaction that stores anything but deletions.
func (p Policy) CheckStep(req *peerv1.TransactRequest) error {
	err := p.Check()
	if err == nil {
		return nil
	}
	var mutations []graph.Mutation
	switch req.GetStep() {
	case peerv1.TransactionStep_TRANSACTION_STEP_ONE_PHASE:
		t, invalid := graph.DecodeOnePhase(req.GetBody())
		if invalid != nil {
			return err
		}
		mutations = t.Part.Mutations
	case peerv1.TransactionStep_TRANSACTION_STEP_PREPARE:
		t, invalid := graph.DecodePrepare(req.GetBody())
		if invalid != nil {
			return err
		}
		mutations = t.Part.Mutations
	}
	stores := func(m graph.Mutation) bool { return m.Kind != graph.MutateDelete }
	if slices.ContainsFunc(mutations, stores) {
		return err
	}
	return nil
}
