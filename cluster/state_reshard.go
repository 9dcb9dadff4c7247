package cluster

import (
	"cmp"
	"slices"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
)

// The operators that replace shards by new ones: docs/design/resharding.md. Stored.
const (
	SplitShard  OperatorKind = "split"
	MergeShards OperatorKind = "merge"
)

// Their steps between StepCheck and StepDone. Stored.
const (
	StepDrain  OperatorStep = "drain"  // nodes finish their two-phase commits on the sources
	StepFreeze OperatorStep = "freeze" // Raft: the sources stop changing [the targets are incoming]
	StepBuild  OperatorStep = "build"  // the targets are derived and have leaders [the cutover]
)

// Reshard is the part of an Operator that only a split or a merge has.
type Reshard struct {
	Other uint64     `json:"other,omitempty"` // the second source of a merge
	Cut   graph.Slot `json:"cut,omitempty"`   // the first slot of a split's upper half
	Into  []uint64   `json:"into,omitempty"`  // the targets, from StepBuild on
}

// ReshardResult is the part of an AdvanceOperator that only a split or a merge has.
type ReshardResult struct {
	Cut    graph.Slot      `json:"cut,omitempty"`    // of StepCheck
	Frozen []ShardIndex    `json:"frozen,omitempty"` // of StepFreeze, in the order of Sources
	At     graph.Timestamp `json:"at,omitempty"`     // of StepBuild; drawn by the leader
}

// Reshards reports whether the operator is a split or a merge.
func (o *Operator) Reshards() bool { return o.Kind == SplitShard || o.Kind == MergeShards }

// Sources returns the shards that the operator changes or replaces.
func (o *Operator) Sources() []uint64 {
	if o.Kind == MergeShards {
		return []uint64{o.Shard, o.Other}
	}
	return []uint64{o.Shard}
}

// Occupies reports whether the operator excludes other replica changes in a shard. A split or
// merge that is still waiting does not, so that its shards can be repaired and moved together.
func (o *Operator) Occupies(shard uint64) bool {
	return slices.Contains(o.Sources(), shard) && (!o.Reshards() || o.Step != StepCheck)
}

// HoldsWrites reports whether the operator is a split or merge in its brief critical phase.
func (o *Operator) HoldsWrites() bool {
	return o.Step == StepDrain || o.Step == StepFreeze || o.Step == StepBuild
}

// StartReshard splits Shard, or merges it with its neighbor Other. The same id gets the same
// answer. It needs VersionReshard.
type StartReshard struct {
	ID        string `json:"id"`
	Shard     uint64 `json:"shard"`
	Other     uint64 `json:"other,omitempty"`
	Reason    string `json:"reason,omitempty"` // of one that the cluster starts by itself
	NowMillis int64  `json:"now"`
}

// DropRetired gives up the shards retired at or before a timestamp, except those that an open
// import may still name.
type DropRetired struct {
	Until graph.Timestamp `json:"until"`
}

// Kind implements Command.
func (*StartReshard) Kind() string { return "start-reshard" }

// Kind implements Command.
func (*DropRetired) Kind() string { return "drop-retired" }

func (c *StartReshard) stamp(s Stamp) error { c.NowMillis = s.NowMillis; return nil }
func (*DropRetired) stamp(Stamp) error      { return nil }
func (*DropRetired) validate() error        { return nil }

func (c *StartReshard) validate() error {
	if c.Shard == MetaShard || c.Shard == c.Other {
		return invalid("a split takes one shard, and a merge two different ones")
	}
	return firstError(checkName("operator", c.ID, maxName), checkMillis(c.NowMillis),
		checkText("reason", c.Reason, maxText))
}

func (c *StartReshard) apply(d *data) (any, error) {
	if err := d.mustBeFounded(); err != nil {
		return nil, err
	}
	o := &Operator{ID: c.ID, Kind: SplitShard, Shard: c.Shard, Reshard: Reshard{Other: c.Other},
		Reason: c.Reason, Step: StepCheck, StartedMillis: c.NowMillis, ChangedMillis: c.NowMillis}
	if c.Other != 0 {
		o.Kind = MergeShards
	}
	if known := d.operator(c.ID); known != nil {
		if known.Kind != o.Kind || !slices.Equal(known.Sources(), o.Sources()) {
			return nil, conflict("%s, %s, has the same id", known.what(), known.Kind)
		}
		return OperatorResult{*known}, nil
	}
	for _, id := range o.Sources() {
		if d.shards.Shard(id) == nil {
			return nil, notFound("shard %d does not exist", id).WithRemedy("see `cgctl shard list`")
		}
		for _, open := range d.operators.Open {
			if open.Reshards() && slices.Contains(open.Sources(), id) {
				return nil, conflict("shard %d is already part of a %s", id, open.Kind).
					WithRemedy("wait for it to finish, or cancel it with `cgctl job cancel`")
			}
		}
	}
	a, b := d.shards.Shard(c.Shard), d.shards.Shard(c.Other)
	switch {
	case b == nil && int(a.Hi)-int(a.Lo) < SlotBucket:
		return nil, conflict("shard %d has only %d slots and cannot be split", a.ID, SlotBucket)
	case b != nil && int(a.Hi)+1 != int(b.Lo) && int(b.Hi)+1 != int(a.Lo):
		return nil, conflict("shards %d and %d are not neighbors", a.ID, b.ID).
			WithRemedy("`cgctl shard list` shows the shards in the order of their slots")
	}
	d.operators.Open = append(slices.Clone(d.operators.Open), o)
	return OperatorResult{*o}, nil
}

// ReshardDelay says why a split or merge cannot leave StepCheck now; nil if it can.
func (s *Snapshot) ReshardDelay(o *Operator) error { return s.d.reshardDelay(o) }

func (d *data) reshardDelay(o *Operator) error {
	if err := d.reshardBlocker(o); err != nil || o.Kind != MergeShards {
		return err
	}
	for _, p := range d.pending {
		if !p.reached(o.Sources()) {
			return conflict("waiting for the outcome of import %s to reach the shards", p.Import)
		}
	}
	return nil
}

// reshardBlocker is the part of reshardDelay that may take long.
func (d *data) reshardBlocker(o *Operator) error {
	if d.backups.Running() != nil || d.backups.Loading.Restore != "" {
		return conflict("waiting for a backup or restore to finish")
	}
	for _, open := range d.operators.Open {
		if open.ID != o.ID && slices.ContainsFunc(o.Sources(), open.Occupies) {
			return conflict("waiting for %s", open.what())
		}
	}
	if o.Kind != MergeShards {
		return nil
	}
	nodes := func(id uint64) []string {
		return slices.Sorted(slices.Values(d.shards.Shard(id).Nodes()))
	}
	switch {
	case !slices.Equal(nodes(o.Shard), nodes(o.Other)):
		return conflict("moving shard %d to the nodes of shard %d", o.Other, o.Shard)
	case len(d.imports) > 0:
		return conflict("waiting for a moment without ingests; %d are running", len(d.imports))
	}
	return nil
}

func (o *outcome) reached(shards []uint64) bool {
	return !slices.ContainsFunc(shards, func(id uint64) bool {
		_, done := slices.BinarySearchFunc(o.Done, id, compareShard)
		return !done
	})
}

// HoldsImports reports whether new imports wait for an operator. A merge takes the first gap
// between imports.
func (s *Snapshot) HoldsImports(o *Operator) bool { return s.d.holdsImports(o) }

func (d *data) holdsImports(o *Operator) bool {
	return o.Kind == MergeShards &&
		(o.HoldsWrites() || o.Step == StepCheck && d.reshardBlocker(o) == nil)
}

// admitBesideReshards delays what must not begin during a split or merge. Proposers retry.
func (d *data) admitBesideReshards(c Command) error {
	for _, o := range d.operators.Open {
		held := false
		switch c.(type) {
		case *StartBackup:
			held = o.HoldsWrites() || o.Reshards() && o.Step == StepUndo
		case *OpenImport:
			held = d.holdsImports(o)
		}
		if held {
			return graph.Errorf(opApply, graph.KindUnavailable, "a %s of shard %d is in progress",
				o.Kind, o.Shard).WithRemedy("try again; `cgctl rebalance plan` shows it")
		}
	}
	return nil
}

// finishReshardStep changes the state as the step of a split or merge demands.
func (d *data) finishReshardStep(o *Operator, c *AdvanceOperator) error {
	switch o.Step {
	case StepCheck:
		if err := d.reshardDelay(o); err != nil || o.Kind == MergeShards {
			return err
		}
		if s := d.shards.Shard(o.Shard); c.Cut <= s.Lo || c.Cut > s.Hi || c.Cut%SlotBucket != 0 {
			return invalid("shard %d cannot be split at slot %d", o.Shard, c.Cut)
		}
		o.Cut = c.Cut
	case StepFreeze:
		same := func(f ShardIndex, id uint64) bool { return f.Shard == id && f.Index != 0 }
		if !slices.EqualFunc(c.Frozen, o.Sources(), same) {
			return invalid("%s: not every source is frozen", o.what())
		}
		d.addTargets(o, c.Frozen)
	case StepBuild:
		if err := d.time.give(c.At, c.At); err != nil {
			return err
		}
		d.cutOver(o, c)
	}
	return nil
}

// addTargets creates the incoming shards, on the nodes of the sources.
func (d *data) addTargets(o *Operator, frozen []ShardIndex) {
	first := d.shards.Shard(o.Shard)
	ranges := [][2]graph.Slot{{first.Lo, o.Cut - 1}, {o.Cut, first.Hi}}
	if other := d.shards.Shard(o.Other); other != nil {
		ranges = [][2]graph.Slot{{min(first.Lo, other.Lo), max(first.Hi, other.Hi)}}
	}
	for _, r := range ranges {
		target := Descriptor{ID: d.shards.nextID(), Lo: r[0], Hi: r[1], Epoch: 1, From: frozen}
		for _, node := range first.Nodes() {
			target.LastIncarnation++
			target.Replicas = append(target.Replicas, Replica{node, target.LastIncarnation})
		}
		d.shards.Incoming = append(slices.Clone(d.shards.Incoming), target)
		o.Into = append(slices.Clone(o.Into), target.ID)
	}
}

// takeTargets removes an operator's shards from the incoming ones and returns them.
func (d *data) takeTargets(o *Operator) (targets []Descriptor) {
	var rest []Descriptor
	for _, s := range d.shards.Incoming {
		if slices.Contains(o.Into, s.ID) {
			targets = append(targets, s)
		} else {
			rest = append(rest, s)
		}
	}
	d.shards.Incoming = rest
	return targets
}

// cutOver gives the slots of the sources to the targets.
func (d *data) cutOver(o *Operator, c *AdvanceOperator) {
	m, sources := &d.shards, o.Sources()
	isSource := func(id uint64) bool { return slices.Contains(sources, id) }
	without := func(list []ShardIndex) []ShardIndex {
		return slices.DeleteFunc(slices.Clone(list), func(s ShardIndex) bool { return isSource(s.Shard) })
	}
	for _, id := range sources {
		m.Retired = append(slices.Clone(m.Retired), RetiredShard{*m.Shard(id), c.At, c.NowMillis})
	}
	targets := d.takeTargets(o)
	m.Shards = slices.DeleteFunc(slices.Concat(m.Shards, targets), func(s Descriptor) bool {
		return isSource(s.ID)
	})
	coldsort.SortFunc(m.Shards, func(a, b Descriptor) int { return cmp.Compare(a.Lo, b.Lo) })
	m.Version, m.Cutover = m.Version+1, c.At

	// The targets begin with everything that the sources had, so the tail needs no index in them.
	d.pending, d.tail = slices.Clone(d.pending), slices.Clone(d.tail)
	for _, list := range [][]*outcome{d.pending, d.tail} {
		for i, old := range list {
			next := *old
			next.Done = without(old.Done)
			for _, t := range targets {
				if old.reached(sources) {
					next.Done = raise(next.Done, ShardIndex{Shard: t.ID})
				}
			}
			list[i] = &next
		}
	}
	d.required = without(d.required)
	if slices.ContainsFunc(d.policy.Pinned, isSource) {
		d.policy.Pinned = slices.DeleteFunc(slices.Clone(d.policy.Pinned), isSource)
		for _, t := range targets {
			d.pin(t.ID)
		}
	}
}

func (c *DropRetired) apply(d *data) (any, error) {
	var kept []RetiredShard
	for _, r := range d.shards.Retired {
		if r.At > c.Until || d.importOpenAt(r.At) {
			kept = append(kept, r)
		}
	}
	d.shards.Retired = kept
	return NoResult{}, nil
}

func (d *data) importOpenAt(at graph.Timestamp) bool {
	return len(d.imports) > 0 && d.imports[0].ID < at
}

// Droppable returns the newest cutover at or before a time whose retired shards DropRetired would
// give up; zero if there is none.
func (s *Snapshot) Droppable(millis int64) (until graph.Timestamp) {
	for _, r := range s.d.shards.Retired {
		if r.Millis <= millis && !s.d.importOpenAt(r.At) {
			until = max(until, r.At)
		}
	}
	return until
}
