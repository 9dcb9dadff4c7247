package operators

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	peerv1 "github.com/codegraphdb/codegraph/api/codegraph/peer/v1"
	"github.com/codegraphdb/codegraph/cluster"
	"github.com/codegraphdb/codegraph/graph"
)

const (
	tick        = 250 * time.Millisecond
	stepWithin  = 10 * time.Second
	closeBehind = 128             // entries: a new replica that lags no more may vote,
	closeFor    = 2 * time.Second // once it has been so close for so long
)

// Cluster is what the driver needs of its node.
type Cluster interface {
	// Leads tells whether this node leads the meta group.
	Leads() bool
	// Alive tells whether a node seems to be there.
	Alive(node string) bool
	// Propose applies a command through the meta leader.
	Propose(ctx context.Context, c cluster.Command) error
	// Carry has one of the nodes, the leader of the operator's group, do its step. It returns the
	// last index of that group's log.
	Carry(ctx context.Context, o *cluster.Operator, nodes []string) (last uint64, err error)
	// Applied returns how far an operator's new replica has come.
	Applied(ctx context.Context, o *cluster.Operator) (uint64, error)
	// CarryIn has the leader of a source or target do the step of a split or merge.
	CarryIn(ctx context.Context, o *cluster.Operator, shard uint64) (*peerv1.CarryStepResponse, error)
	// Drain gives all nodes a moment to finish their transactions on an operator's sources.
	// At the check step, they flush those sources instead.
	Drain(ctx context.Context, o *cluster.Operator)
}

// errBehind marks the normal wait for a new replica to catch up.
var errBehind = errors.New("catching up")

// Driver carries operators out.
type Driver struct {
	// RetiredFor is how long a replaced shard still serves the queries that began before.
	RetiredFor time.Duration

	state  *cluster.State
	node   Cluster
	logger *slog.Logger

	mu      sync.Mutex
	errors  map[string]string    // why an operator does not go on
	near    map[string]time.Time // since when a new replica lags little
	holding map[string]time.Time // since when new imports wait for a merge to start
	corrupt map[replicaKey]corruption
	repairs uint64 // started by this process

	busy sync.Map // ids of operators whose step is being done
}

// New makes a driver.
func New(state *cluster.State, node Cluster, logger *slog.Logger) *Driver {
	return &Driver{state: state, node: node, logger: logger, errors: map[string]string{},
		near: map[string]time.Time{}, holding: map[string]time.Time{},
		corrupt: map[replicaKey]corruption{}}
}

// Run carries operators out while this node leads the meta group, until ctx ends. Each goes at its
// own pace: a group without a leader holds up its own operator only.
func (d *Driver) Run(ctx context.Context) {
	pulse := time.NewTicker(tick)
	defer pulse.Stop()
	var steps sync.WaitGroup
	defer steps.Wait()
	for {
		open := map[string]bool{}
		if d.node.Leads() {
			d.repair(ctx)
			d.dropRetired(ctx)
			list, _ := d.state.Snapshot().Operators()
			for _, o := range list {
				open[o.ID] = true
				if _, busy := d.busy.LoadOrStore(o.ID, true); !busy {
					steps.Go(func() { d.operate(ctx, o.ID) })
				}
			}
		}
		d.keep(open)
		select {
		case <-ctx.Done():
			return
		case <-pulse.C:
		}
	}
}

// operate does the step that an operator is at and says so, or says why not.
func (d *Driver) operate(ctx context.Context, id string) {
	defer d.busy.Delete(id)
	o, ok := d.state.Snapshot().Operator(id)
	if !ok || o.Step == cluster.StepDone {
		return
	}
	soon, cancel := context.WithTimeout(ctx, stepWithin)
	defer cancel()
	var err error
	if o.Reshards() {
		if err = d.reshard(soon, id); err != nil {
			d.cancelOverdue(ctx, id, err)
		}
	} else if err = d.step(soon, o); err == nil {
		err = d.node.Propose(soon, &cluster.AdvanceOperator{ID: o.ID, Step: o.Step,
			NowMillis: time.Now().UnixMilli()})
	}
	if d.tell(o.ID, err) {
		level := slog.LevelWarn
		if errors.Is(err, errBehind) {
			level = slog.LevelDebug
		}
		d.logger.Log(ctx, level, "operator does not go on", "operator", o.ID, "group",
			cluster.GroupName(o.Shard), "step", string(o.Step), "err", err)
	}
}

// step returns nil once the operator's step is done.
func (d *Driver) step(ctx context.Context, o *cluster.Operator) error {
	const op = "node.operate"
	if o.Step == cluster.StepCheck && o.Node != "" && !d.node.Alive(o.Node) {
		return graph.Errorf(op, graph.KindUnavailable, "node %s does not answer", o.Node)
	}
	desc := d.state.Snapshot().Descriptor(o.Shard)
	if desc == nil {
		return graph.Errorf(op, graph.KindNotFound, "there is no %s", cluster.GroupName(o.Shard))
	}
	var nodes []string
	for _, r := range slices.Concat(desc.Replicas, desc.Learners) { // a learner may vote by now
		nodes = append(nodes, r.Node)
	}
	last, err := d.node.Carry(ctx, o, nodes)
	if err != nil || o.Step != cluster.StepCatchUp {
		return err
	}
	applied, err := d.node.Applied(ctx, o)
	behind := last - min(last, applied)
	if d.nearFor(o.ID, err == nil && behind <= closeBehind) >= closeFor {
		return nil
	}
	if err == nil {
		err = graph.Errorf(op, graph.KindUnavailable, "replica %s is %d entries behind: %w",
			o.New.ServerID(), behind, errBehind)
	}
	return err
}

// Caller makes the request that has a group's leader do an operator's step.
func Caller(o *cluster.Operator) *peerv1.CarryStepRequest {
	return &peerv1.CarryStepRequest{OperatorId: o.ID, ShardId: o.Shard, Step: string(o.Step),
		Reshard: o.Reshards()}
}

// Current returns the operator that a request names if it is still at the step.
func Current(s *cluster.Snapshot, req *peerv1.CarryStepRequest) (*cluster.Operator, error) {
	o, ok := s.Operator(req.GetOperatorId())
	if !ok || !slices.Contains(append(o.Sources(), o.Into...), req.GetShardId()) ||
		string(o.Step) != req.GetStep() {
		return nil, graph.Errorf("node.CarryStep", graph.KindConflict,
			"operator %s is not at step %q any more", req.GetOperatorId(), req.GetStep())
	}
	return o, nil
}

// tell records the outcome of a try.
func (d *Driver) tell(id string, err error) (changed bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	text := ""
	if err != nil {
		text = err.Error()
	}
	changed = text != "" && d.errors[id] != text
	d.errors[id] = text
	return changed
}

// nearFor returns for how long a new replica has been near.
func (d *Driver) nearFor(id string, near bool) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !near {
		delete(d.near, id)
		return 0
	}
	if _, known := d.near[id]; !known {
		d.near[id] = time.Now()
	}
	return time.Since(d.near[id])
}

// keep forgets all operators but some.
func (d *Driver) keep(open map[string]bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	maps.DeleteFunc(d.errors, func(id, _ string) bool { return !open[id] })
	maps.DeleteFunc(d.near, func(id string, _ time.Time) bool { return !open[id] })
	maps.DeleteFunc(d.holding, func(id string, _ time.Time) bool { return !open[id] })
}

// Troubles tells why operators do not go on, by their ids.
func (d *Driver) Troubles() map[string]string {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := maps.Clone(d.errors)
	maps.DeleteFunc(out, func(_, text string) bool { return text == "" })
	return out
}
