package cluster

import (
	"slices"

	"github.com/codegraphdb/codegraph/graph"
)

// RetiredShard is a shard that a split or merge has replaced. It stays for a while, frozen, for the
// queries and imports that began before.
type RetiredShard struct {
	Descriptor
	At     graph.Timestamp `json:"at"` // every later write to its slots is in another shard
	Millis int64           `json:"millis"`
}

// Slots returns the shard's slots. They never change.
func (d *Descriptor) Slots() graph.SlotRange {
	return graph.SlotRange{Lo: uint16(d.Lo), Hi: uint16(d.Hi)}
}

// Base returns the index after which the shard's log begins. A replica that has applied less is
// empty and must not be read.
func (d *Descriptor) Base() (index uint64) {
	for _, source := range d.From {
		index = max(index, source.Index)
	}
	return index
}

// Nodes returns the nodes of the voters, the preferred leader first.
func (d *Descriptor) Nodes() []string {
	nodes := make([]string, len(d.Replicas))
	for i, r := range d.Replicas {
		nodes[i] = r.Node
	}
	return nodes
}

// Hosted returns every shard that has replicas, sources before the shards derived from them.
func (m Map) Hosted() []Descriptor {
	var retired []Descriptor
	for _, r := range m.Retired {
		retired = append(retired, r.Descriptor)
	}
	return slices.Concat(retired, m.Shards, m.Incoming)
}

// Find is Shard that also knows incoming and retired shards.
func (m Map) Find(id uint64) *Descriptor {
	if d := m.Shard(id); d != nil {
		return d
	}
	for i := range m.Retired {
		if m.Retired[i].ID == id {
			return &m.Retired[i].Descriptor
		}
	}
	return Map{Shards: m.Incoming}.Shard(id)
}

// Replaced reports whether a shard existed, or was being built, and will take no more writes.
func (m Map) Replaced(id uint64) bool {
	return id != MetaShard && id <= m.LastID && m.Shard(id) == nil &&
		Map{Shards: m.Incoming}.Shard(id) == nil
}

// Overlapping returns the shards that have some slots of a range.
func (m Map) Overlapping(slots graph.SlotRange) []Descriptor {
	return slices.DeleteFunc(slices.Clone(m.Shards), func(d Descriptor) bool {
		return uint16(d.Hi) < slots.Lo || uint16(d.Lo) > slots.Hi
	})
}

// nextID returns an id that no shard has had.
func (m *Map) nextID() uint64 {
	for i := range m.Shards {
		m.LastID = max(m.LastID, m.Shards[i].ID)
	}
	m.LastID++
	return m.LastID
}
