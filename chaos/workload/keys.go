package workload

import (
	"context"
	"fmt"
	"sync/atomic"

	queryv1 "github.com/codegraphdb/codegraph/api/codegraph/query/v1"
	"github.com/codegraphdb/codegraph/chaos/check"
	"github.com/codegraphdb/codegraph/chaos/history"
	"github.com/codegraphdb/codegraph/graph"
)

// uniqueKeys is W11: workers put, delete and look up the one vertex of a key in Cypher. Even
// keys are put by MERGE, while their index is created and dropped again and again. Odd keys are put
// by CREATE, which only a uniqueness constraint keeps from making a second vertex.
type uniqueKeys struct {
	ops      atomic.Int64
	changing atomic.Bool // a worker creates or drops the index
	changes  atomic.Int64
}

const (
	keysAtOnce = 4
	keyOps     = 60 // before the next keys are used
	keysAtEnd  = 200
	// keyWriters is how many workers write. The others only read, so that the rate of operations does
	// not depend on how long writers wait for each other.
	keyWriters = 10

	createIndex      = "CREATE INDEX merged IF NOT EXISTS FOR (n:Merged) ON (n.k)"
	dropIndex        = "DROP INDEX merged IF EXISTS"
	createConstraint = "CREATE CONSTRAINT IF NOT EXISTS FOR (n:Constrained) REQUIRE n.k IS UNIQUE"
)

// uniqueKey numbers a key.
type uniqueKey int

func (k uniqueKey) String() string { return fmt.Sprintf("k%d", int(k)) }

func (k uniqueKey) merged() bool { return k%2 == 0 }

// run runs a clause on the key's vertex, and returns the ids that the rest of the statement gives.
func (k uniqueKey) run(ctx context.Context, a ask, clause, rest string) ([]string,
	*queryv1.Trailer, error) {
	label := "Constrained"
	if k.merged() {
		label = "Merged"
	}
	rows, trailer, err := query(ctx, a, fmt.Sprintf("%s (n:%s {k: $k}) %s", clause, label, rest),
		map[string]string{"k": k.String()})
	ids := []string{}
	for _, row := range rows {
		ids = append(ids, row[0].GetStringValue())
	}
	return ids, trailer, err
}

const returnID = "RETURN elementId(n)"

// Checkers names the check of one id per key.
func (*uniqueKeys) Checkers() string { return "upsert" }

// Setup creates the constraint.
func (*uniqueKeys) Setup(ctx context.Context, env *Env) error {
	db, err := env.Dial()
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	for {
		_, _, err := query(ctx, ask{db: db}, createConstraint, nil)
		if ctx.Err() != nil || history.OutcomeOf(err) != history.Info {
			return err
		}
	}
}

// Op puts, deletes or reads a key, or changes the index.
func (u *uniqueKeys) Op(ctx context.Context, w *Worker) {
	first := int(u.ops.Add(1)) / keyOps * keysAtOnce
	key := uniqueKey(first + w.Rand.IntN(keysAtOnce))
	n := w.Rand.IntN(64)
	if w.ID >= keyWriters {
		n = 26 + w.Rand.IntN(64-26)
	}
	switch {
	case n == 0 && u.changing.CompareAndSwap(false, true):
		defer u.changing.Store(false)
		ctx, cancel := context.WithTimeout(ctx, writeFor)
		defer cancel()
		text := []string{dropIndex, createIndex}[u.changes.Add(1)%2]
		_, _, _ = query(ctx, ask{db: w.DB}, text, nil) // reads must be right wherever it stops
	case n < 20:
		u.put(ctx, w, key)
	case n < 26:
		ctx, cancel := context.WithTimeout(ctx, writeFor)
		defer cancel()
		call := w.H.Invoke(history.Request{Kind: check.UpsertDelete, Key: key.String(),
			Deadline: writeFor + aborting})
		_, _, err := key.run(ctx, ask{db: w.DB}, "MATCH", "DELETE n")
		call.Done(history.Result{}, err)
	default:
		if n < 36 { // perhaps one that was put before the index was built
			key = uniqueKey(w.Rand.IntN(first + keysAtOnce))
		}
		q := history.Request{Kind: check.UpsertRead, Key: key.String()}
		a := w.read(&q)
		_ = u.read(ctx, w, q, key, a) // it is recorded
	}
}

func (*uniqueKeys) put(ctx context.Context, w *Worker, key uniqueKey) {
	ctx, cancel := context.WithTimeout(ctx, writeFor)
	defer cancel()
	call := w.H.Invoke(history.Request{Kind: check.UpsertPut, Key: key.String(),
		Deadline: writeFor + aborting})
	a, clause := ask{db: w.DB, strong: true}, "CREATE"
	if key.merged() {
		clause = "MERGE"
	}
	ids, _, err := key.run(ctx, a, clause, returnID)
	if graph.ReasonOf(err) == graph.ReasonConstraint {
		ids, _, err = key.run(ctx, a, "MATCH", returnID)
		if err == nil && len(ids) == 0 {
			err = fmt.Errorf("key %s was taken, and is free again", key)
		}
		err = history.Definitely(err)
	}
	id := ""
	if len(ids) > 0 {
		id = ids[0]
	}
	call.Done(history.Result{Value: id}, err)
}

func (*uniqueKeys) read(ctx context.Context, w *Worker, q history.Request, key uniqueKey,
	a ask) error {
	return w.record(ctx, q, func(ctx context.Context) (any, *queryv1.Trailer, error) {
		return key.run(ctx, a, "MATCH", returnID)
	})
}

// Final reads the last keys.
func (u *uniqueKeys) Final(ctx context.Context, w *Worker) error {
	n := (int(u.ops.Load())/keyOps + 1) * keysAtOnce
	return w.everyKey(min(n, keysAtEnd), func(i int) error {
		key := uniqueKey(n - 1 - i)
		q := history.Request{Kind: check.UpsertRead, Key: key.String()}
		a := w.final(&q)
		return u.read(ctx, w, q, key, a)
	})
}
