package topology

import (
	"maps"
	"slices"
)

// Inherit fills the parts of t, which is new, from the built parts of old that are of the same
// shards, without reading rows. watch has to make a part its shard's watcher, and return false if
// the shard's replica is not the one that old knew. Afterwards old shows nothing of these parts.
func (t *Topology) Inherit(old *Topology, watch func(*Part) bool) {
	sources := map[*Part]*Part{}
	for _, p := range t.parts {
		at := slices.IndexFunc(old.parts, func(o *Part) bool { return o.shard == p.shard })
		if at < 0 || !old.parts[at].withdraw() {
			continue
		}
		if p.Begin(); watch(p) { // each version is told to one of the two parts
			sources[p] = old.parts[at]
		}
	}
	old.mu.RLock()
	defer old.mu.RUnlock()
	t.classes, t.classNumbers = slices.Clone(old.classes), maps.Clone(old.classNumbers)
	for _, p := range t.parts {
		if from := sources[p]; from != nil {
			p.numberLike(from)
		}
	}
	for _, p := range t.parts {
		if from := sources[p]; from != nil && from.told {
			p.copyFrom(from)
		}
	}
}

// withdraw hides a part from new views, and reports whether it was built.
func (p *Part) withdraw() (built bool) {
	p.t.mu.Lock()
	defer p.t.mu.Unlock()
	built, p.built = p.built, false
	return built
}

// numberLike numbers the vertices of another topology's part, in its order. That topology is
// locked.
func (p *Part) numberLike(from *Part) {
	p.t.mu.Lock()
	defer p.t.mu.Unlock()
	for _, n := range from.own {
		for _, id := range from.t.ids[n][:from.places(n)] {
			p.t.number(id, p)
		}
	}
}

// copyFrom copies the blocks of a part with new numbers for the edges' ends. numberLike has put
// each vertex at the same place of the corresponding block. The other topology is locked.
func (p *Part) copyFrom(from *Part) {
	p.t.mu.Lock()
	defer p.t.mu.Unlock()
	if !p.told {
		return
	}
	old, made := from.t, map[uint32]*block{}
	for i, n := range from.own {
		if int(n) >= len(old.blocks) || old.blocks[n] == nil {
			continue
		}
		b := old.blocks[n]
		to := make([]uint32, len(b.to))
		for j, number := range b.to {
			to[j] = p.t.numberOf(old.id(number))
		}
		made[p.own[i]] = &block{begin: b.begin, to: to, class: b.class, named: b.named,
			names: b.names, grams: b.grams, kind: b.kind, rows: b.rows}
	}
	p.t.replace(p.own, func(n uint32) *block { return made[n] })
	p.touched, p.count = slices.Concat(from.touched, p.touched), from.count+p.count
	p.built, p.base = true, from.base
}
