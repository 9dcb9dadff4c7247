package cluster

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// The meta group is described as a shard is: voters, which operators change, and learners. Every
// node that does not vote is a learner for good, so that it can make views. An incarnation is given
// once (rule 5.3); founders begin with the first.

const keptForgotten = 1024 // uuids of nodes; an older one is not refused any more

// EnrolMeta gives a node its replica of the meta group: the one that it has, or a learner under a
// new incarnation.
type EnrolMeta struct {
	Node string `json:"node"`
	// Lost is the newest incarnation whose log the node has no more; zero: none.
	Lost uint64 `json:"lost,omitempty"`
}

// ForgetNode removes a node that never comes back, and refuses it from then on. It must have no
// replica any more.
type ForgetNode struct {
	ID string `json:"id"`
}

// Kind implements Command.
func (*EnrolMeta) Kind() string { return "enrol-meta" }

// Kind implements Command.
func (*ForgetNode) Kind() string { return "forget-node" }

func (*EnrolMeta) stamp(Stamp) error  { return nil }
func (*ForgetNode) stamp(Stamp) error { return nil }

func (c *EnrolMeta) validate() error  { return checkNodeID(c.Node) }
func (c *ForgetNode) validate() error { return checkNodeID(c.ID) }

func foundingMeta(nodes []string) Descriptor {
	d := Descriptor{Epoch: 1, LastIncarnation: 1}
	for _, n := range slices.Sorted(slices.Values(nodes)) {
		d.Replicas = append(d.Replicas, Replica{Node: n, Incarnation: 1})
	}
	return d
}

func (c *EnrolMeta) apply(d *data) (any, error) {
	if err := firstError(d.mustBeFounded(), d.mustNotBeForgotten(c.Node)); err != nil {
		return nil, err
	}
	old, has := d.meta.Placed(c.Node)
	if has && old.Incarnation > c.Lost {
		return EnrolResult{old}, nil
	}
	if o := d.busyWith(c.Node, MetaShard); o != nil {
		return nil, conflict("%s is in progress, at step %q", o.what(), o.Step).
			WithRemedy("wait for it to finish, or cancel it")
	}
	if slices.Contains(d.meta.Replicas, old) {
		return nil, conflict("the voter %s of the meta group has lost its log", old.ServerID()).
			WithRemedy("cgctl shard replica replace meta %s", c.Node)
	}
	out := EnrolResult{}
	d.changeShard(MetaShard, func(desc *Descriptor) {
		desc.Learners = without(desc.Learners, old)
		out.Replica = desc.enlist(c.Node)
	})
	return out, nil
}

// busyWith returns the operator under way of a shard that concerns a node, nil if there is none.
func (d *data) busyWith(node string, shard uint64) *Operator {
	for _, o := range d.operators.Open {
		if o.Shard == shard && (o.Node == node || o.From == node) {
			return o
		}
	}
	return nil
}

func (c *ForgetNode) apply(d *data) (any, error) {
	if err := d.mustBeFounded(); err != nil {
		return nil, err
	}
	if slices.Contains(d.forgotten, c.ID) {
		return NoResult{}, nil
	}
	i, known := slices.BinarySearchFunc(d.nodes, c.ID, compareNode)
	_, enrolled := d.meta.learner(c.ID)
	_, votes := d.meta.Replica(c.ID)
	if !known && !enrolled && !votes {
		return nil, notFound("node %q is not registered", c.ID)
	}
	if votes {
		return nil, conflict("node %s is a voter of the meta group", c.ID).
			WithRemedy("cgctl shard replica replace meta <new node> --from %s", c.ID)
	}
	if err := d.mustBeBare(c.ID); err != nil {
		return nil, err
	}
	if known {
		d.nodes = slices.Delete(slices.Clone(d.nodes), i, i+1)
	}
	if enrolled {
		d.changeShard(MetaShard, func(desc *Descriptor) {
			old, _ := desc.learner(c.ID)
			desc.Learners = without(desc.Learners, old)
		})
	}
	d.policy.setRole(c.ID, RoleActive)
	from := max(0, len(d.forgotten)+1-keptForgotten)
	d.forgotten = append(slices.Clone(d.forgotten[from:]), c.ID)
	return NoResult{}, nil
}

// mustBeBare refuses a node that has replicas or is about to lose or get one.
func (d *data) mustBeBare(node string) error {
	n, first := 0, uint64(0)
	for i := range d.shards.Shards {
		desc := &d.shards.Shards[i]
		if _, has := desc.Placed(node); has {
			if n++; n == 1 {
				first = desc.ID
			}
		}
	}
	if n > 0 {
		return conflict("node %s has %d replicas, one of shard %d", node, n, first).
			WithRemedy("cgctl shard replica replace all <new node> --from %s", node)
	}
	for _, o := range d.operators.Open {
		if o.Node == node || o.From == node {
			return conflict("%s, which involves node %s, is in progress", o.what(), node).
				WithRemedy("wait for it to finish, or cancel it")
		}
	}
	return nil
}

func (d *data) mustNotBeForgotten(node string) error {
	if !slices.Contains(d.forgotten, node) {
		return nil
	}
	return ForgottenError(node)
}

// ForgottenError refuses a node that was removed from the cluster for good.
func ForgottenError(node string) error {
	return graph.Errorf(opApply, graph.KindForbidden, "node %s was removed from the cluster by "+
		"`cgctl node forget`: its uuid is refused", node).
		WithRemedy("empty its data directory; it then joins as a new node")
}

// Meta returns the meta group as a shard would be described.
func (s *Snapshot) Meta() *Descriptor { return &s.d.meta }

// Descriptor returns a shard, or the meta group for MetaShard; nil if there is no such shard.
func (s *Snapshot) Descriptor(shard uint64) *Descriptor {
	if shard == MetaShard && s.d.clusterID == "" {
		return nil
	}
	return s.d.descriptor(shard)
}

// Forgotten tells whether a node was removed for good.
func (s *Snapshot) Forgotten(node string) bool { return slices.Contains(s.d.forgotten, node) }
