package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"

	adminv1 "github.com/codegraphdb/codegraph/api/codegraph/admin/v1"
	"github.com/codegraphdb/codegraph/graph"
)

const resumeRemedy = "continue with `cgctl upgrade resume`, or undo with `cgctl upgrade rollback`"

// Cluster is the part of the client that a rollout uses.
type Cluster interface {
	Status(context.Context) (*adminv1.StatusResponse, error)
	Nodes(context.Context) (*adminv1.ListNodesResponse, error)
	Shards(ctx context.Context, digests bool) (*adminv1.ListShardsResponse, error)
	TransferLeader(context.Context, *adminv1.TransferLeaderRequest) (
		*adminv1.TransferLeaderResponse, error)
	ClusterVersion(context.Context) (*adminv1.GetClusterVersionResponse, error)
}

// Rollout runs one command. Start, Resume and Rollback return the record as they leave it.
type Rollout struct {
	Cluster Cluster
	Store   Store
	Driver  Driver
	// Probe runs a query, on the given node if it can be reached directly.
	Probe func(context.Context, *adminv1.Node) error
	Log   func(string)

	lock      Lock
	nodes     []*adminv1.Node
	instances []Instance
}

// crashError means that a node will not come up by waiting.
type crashError struct{ error }

func isCrash(err error) bool { return errors.As(err, &crashError{}) }

// Start upgrades all nodes to a release.
func (r *Rollout) Start(ctx context.Context, to string, gates Gates) (*Record, error) {
	return r.locked(ctx, func(ctx context.Context) (*Record, error) {
		findings, err := r.Check(ctx, to)
		if err == nil {
			err = Refusal(findings)
		}
		if err != nil {
			return nil, err
		}
		status, err := call(ctx, r.Cluster.Status)
		if err != nil {
			return nil, err
		}
		record := &Record{ClusterID: status.GetClusterId(), Driver: r.Driver.Name(), To: to,
			Phase: Upgrading, Gates: gates}
		if record.From, err = r.current(to); err != nil {
			return nil, err
		}
		if record.ClusterVersion, err = r.clusterVersion(ctx); err != nil {
			return nil, err
		}
		return record, r.Driver.Approve(ctx, record)
	})
}

// Resume continues a paused or interrupted rollout in its direction.
func (r *Rollout) Resume(ctx context.Context) (*Record, error) {
	return r.locked(ctx, func(ctx context.Context) (*Record, error) {
		record, err := r.load(ctx)
		if err == nil && !record.Unfinished() {
			err = graph.Errorf("", graph.KindConflict, "nothing to resume: the cluster is %s",
				record.Phase)
		}
		return record, err
	})
}

// Rollback returns all nodes to the release that they ran before the latest rollout.
func (r *Rollout) Rollback(ctx context.Context) (*Record, error) {
	return r.locked(ctx, func(ctx context.Context) (*Record, error) {
		record, err := r.load(ctx)
		if err == nil && record.Target() != record.From {
			record.Reason = "requested"
		}
		if err == nil {
			record.Phase = RollingBack
		}
		return record, err
	})
}

func (r *Rollout) load(ctx context.Context) (*Record, error) {
	record, err := r.Store.Load(ctx)
	switch {
	case err != nil:
		return nil, err
	case record == nil:
		return nil, NoRecord()
	case record.Driver != r.Driver.Name():
		return nil, graph.Errorf("", graph.KindInvalid, "the rollout was started for %q, not for %q",
			record.Driver, r.Driver.Name())
	}
	version, err := r.clusterVersion(ctx)
	if err == nil && version > record.ClusterVersion {
		err = graph.Errorf("", graph.KindConflict, "the upgrade is finalized at cluster version %d",
			version).WithRemedy("to return to %s, restore a backup into a new cluster", record.From)
	}
	return record, err
}

// NoRecord is the error of a command that needs an earlier rollout.
func NoRecord() error {
	return graph.Errorf("", graph.KindNotFound, "there is no rollout, or it is finalized").
		WithRemedy("start one with `cgctl upgrade start`")
}

func (r *Rollout) clusterVersion(ctx context.Context) (uint32, error) {
	resp, err := call(ctx, r.Cluster.ClusterVersion)
	if TooOld(err) {
		return 1, nil
	}
	return resp.GetClusterVersion(), err
}

// TooOld reports whether a request reached only nodes of the first release, which lack its method.
func TooOld(err error) bool {
	var e *graph.Error
	return errors.As(err, &e) && e.Reason == graph.ReasonNotEnabled
}

// locked takes the lock, stores the record that prepare returns, and carries it out.
func (r *Rollout) locked(ctx context.Context, prepare func(context.Context) (*Record, error)) (
	record *Record, err error) {
	if ctx, r.lock, err = r.Store.Lock(ctx); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil && ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		r.lock.Release(err)
	}()
	if record, err = prepare(ctx); err != nil {
		return nil, err
	}
	if err := r.observe(ctx); err != nil {
		return nil, err
	}
	record.Paused = false
	if err := r.Store.Save(ctx, record); err != nil {
		return nil, err
	}
	if record.Phase == RollingBack {
		return record, r.rollBack(ctx, record)
	}
	return record, r.upgrade(ctx, record)
}

func (r *Rollout) step(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	r.lock.Report(text)
	r.Log(text)
}

// refresh updates the node list, and keeps the previous one if that fails.
func (r *Rollout) refresh(ctx context.Context) error {
	resp, err := call(ctx, r.Cluster.Nodes)
	if err == nil {
		r.nodes = resp.GetNodes()
	}
	return err
}

// observe updates the nodes and the instances.
func (r *Rollout) observe(ctx context.Context) error {
	if err := r.refresh(ctx); err != nil {
		return err
	}
	instances, err := r.Driver.Instances(ctx, r.nodes)
	if err == nil {
		r.instances = instances
	}
	return err
}

// instance returns the current state of an instance. It works without the cluster.
func (r *Rollout) instance(ctx context.Context, in Instance) (Instance, error) {
	soon, cancel := context.WithTimeout(ctx, callTimeout)
	_ = r.refresh(soon)
	cancel()
	all, err := r.Driver.Instances(ctx, r.nodes)
	if err != nil {
		return in, err
	}
	i := slices.IndexFunc(all, func(other Instance) bool { return other.Name == in.Name })
	if i < 0 {
		return in, fmt.Errorf("%s no longer exists", in.Name)
	}
	return all[i], nil
}

func interrupted(in Instance, err error) error {
	kind := graph.KindOf(err)
	if kind == graph.KindOther {
		kind = graph.KindUnavailable
	}
	return graph.Errorf("", kind, "stopped at %s: %w", in.Name, err).WithRemedy(resumeRemedy)
}

func (r *Rollout) upgrade(ctx context.Context, record *Record) error {
	all := r.instances
	for i, in := range all {
		replaced := in.Release == record.To
		// Of the nodes that an earlier run replaced, only the last may have missed its soak.
		if replaced && i+1 < len(all) && all[i+1].Release == record.To {
			continue
		}
		if paused, err := r.paused(ctx, record); paused || err != nil {
			return err
		}
		var err error
		if !replaced {
			if err := r.recheck(ctx, all[:i], record, nil); err != nil {
				return err
			}
			if err = r.replace(ctx, in, record); err != nil && !isCrash(err) {
				return r.recheck(ctx, all[:i], record, interrupted(in, err))
			}
		}
		if err == nil {
			err = r.verify(ctx, in, record, i == 0)
		}
		if err != nil {
			return r.fail(ctx, in, record, err)
		}
	}
	if err := r.recheck(ctx, all, record, nil); err != nil {
		return err
	}
	return r.finish(ctx, record, Upgraded)
}

// recheck rolls back if a node has failed since its soak, and otherwise returns the given result.
func (r *Rollout) recheck(ctx context.Context, upgraded []Instance, record *Record,
	result error) error {
	for _, in := range upgraded {
		if err := await(ctx, 3*callTimeout, func() error {
			_, err := r.sample(ctx, in)
			return err
		}); err != nil {
			return r.fail(ctx, in, record, err)
		}
	}
	return result
}

func (r *Rollout) verify(ctx context.Context, in Instance, record *Record, canary bool) error {
	if err := r.rejoin(ctx, in, record); err != nil {
		return err
	}
	soak := record.Soak
	if canary {
		soak = record.CanarySoak
	}
	r.step("%s: soaking for %v", in.Name, soak)
	return r.soak(ctx, in, soak, record.MaxErrorRate)
}

// fail rolls back after a node has missed a gate.
func (r *Rollout) fail(ctx context.Context, in Instance, record *Record, cause error) error {
	if len(r.sampleOthers(ctx, in)) == 0 || ctx.Err() != nil { // RO5
		return interrupted(in, cause)
	}
	if now, err := r.instance(ctx, in); err == nil && now.Failure != "" {
		cause = errors.New(now.Failure)
	}
	record.Phase, record.Reason = RollingBack, printable(in.Name+": "+cause.Error())
	r.step("rolling back: %s", record.Reason)
	if err := r.Store.Save(ctx, record); err != nil { // the broken node may be the reason
		r.Log("warning: cannot record the rollback yet: " + err.Error())
	}
	if err := r.rollBack(ctx, record, in); err != nil {
		return err
	}
	return graph.Errorf("", graph.KindConflict, "the upgrade to %s failed and is %s: %s", record.To,
		record.Phase, record.Reason)
}

// rollBack restores the given suspects, then other broken nodes, then the rest in reverse order.
func (r *Rollout) rollBack(ctx context.Context, record *Record, suspects ...Instance) error {
	for _, in := range suspects {
		if err := r.restore(ctx, in, record); err != nil {
			return err
		}
	}
	if err := r.observe(ctx); err != nil {
		return err
	}
	var broken, healthy []Instance
	for _, in := range slices.Backward(r.instances) {
		if _, err := r.sample(ctx, in); err != nil {
			broken = append(broken, in)
		} else if in.Release != record.From {
			healthy = append(healthy, in)
		}
	}
	for _, in := range append(broken, healthy...) {
		if paused, err := r.paused(ctx, record); paused || err != nil {
			return err
		}
		if err := r.restore(ctx, in, record); err != nil {
			return err
		}
	}
	return r.finish(ctx, record, RolledBack)
}

func (r *Rollout) restore(ctx context.Context, in Instance, record *Record) error {
	err := r.replace(ctx, in, record)
	if err == nil {
		err = r.rejoin(ctx, in, record)
	}
	if err != nil {
		return interrupted(in, err)
	}
	return nil
}

// paused reports whether `cgctl upgrade pause` was called.
func (r *Rollout) paused(ctx context.Context, record *Record) (bool, error) {
	stored, err := r.Store.Load(ctx)
	if err != nil {
		return false, err
	}
	if stored == nil {
		return false, NoRecord()
	}
	if record.Paused = stored.Paused; !record.Paused {
		return false, nil
	}
	r.step("paused")
	return true, r.Store.Save(ctx, record) // the pause may have overwritten a change of direction
}

// replace waits until a node can be stopped, drains it and restarts it.
func (r *Rollout) replace(ctx context.Context, in Instance, record *Record) error {
	r.step("%s: waiting until it is safe to stop", in.Name)
	m, down := marks{}, false
	err := await(ctx, record.NodeTimeout, func() error {
		now, err := r.instance(ctx, in)
		if down = now.Failure != ""; down || err != nil {
			return err
		}
		return r.safeToStop(ctx, in, m, record.Phase)
	})
	if err != nil {
		return fmt.Errorf("it is not safe to stop: %w", err)
	}
	if !down {
		r.step("%s: draining", in.Name)
		r.drain(ctx, in)
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	r.step("%s: replacing with %s", in.Name, record.Target())
	return r.Driver.Replace(ctx, in, record)
}

// rejoin waits until a node runs the target, is ready and has caught up.
func (r *Rollout) rejoin(ctx context.Context, in Instance, record *Record) error {
	r.step("%s: catching up", in.Name)
	m := marks{}
	err := await(ctx, record.NodeTimeout, func() error {
		now, err := r.instance(ctx, in)
		switch {
		case err != nil:
			return err
		case now.Failure != "" && (now.Release == "" || now.Release == record.Target()):
			return crashError{errors.New(now.Failure)}
		case now.Release != record.Target():
			return fmt.Errorf("it does not run %s", record.Target())
		}
		if _, err := r.sample(ctx, now); err != nil {
			return err
		}
		return r.caughtUp(ctx, now, m)
	})
	if err == nil {
		r.undrain(ctx, in)
	} else if !isCrash(err) {
		err = fmt.Errorf("not back after %v: %w", record.NodeTimeout, err)
	}
	return err
}

func (r *Rollout) finish(ctx context.Context, record *Record, result Phase) error {
	if err := r.observe(ctx); err != nil {
		return err
	}
	for _, in := range r.instances {
		if in.Release != record.Target() {
			return interrupted(in, fmt.Errorf("it does not run %s", record.Target()))
		}
	}
	if err := r.Driver.Finish(ctx, record); err != nil {
		return err
	}
	record.Phase = result
	r.step("%s to %s", result, record.Target())
	return r.Store.Save(ctx, record)
}
