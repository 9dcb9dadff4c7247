package query

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/internal/coldsort"
	"github.com/codegraphdb/codegraph/query/ast"
	"github.com/codegraphdb/codegraph/query/parse"
)

// SchemaError is the error of Execute for a statement that creates or drops an index or a
// constraint: Begin starts it. It is an ErrWrites.
type SchemaError struct{ command *ast.SchemaCommand }

// Error implements error.
func (*SchemaError) Error() string { return ErrWrites.Error() }

// Unwrap returns ErrWrites.
func (*SchemaError) Unwrap() error { return ErrWrites }

// schemaOr returns what a text that is no query is instead: a schema statement, or a mistake.
func schemaOr(text string, mistake error) error {
	switch c, err := parse.Schema(text); {
	case err != nil:
		return queryError(err)
	case c != nil:
		return &SchemaError{c}
	}
	return mistake
}

// Begin records the statement in the catalog and returns the index, or nil if there is nothing to
// do. BuildIndex finishes a populating index and RemoveIndex any other. Both can be repeated, also
// concurrently. The request must not be zero.
func (s *SchemaError) Begin(ctx context.Context, request graph.TxnID, params map[string]Value,
	to Committer) (*graph.IndexDef, error) {
	c := &schemaChange{SchemaCommand: *s.command, to: to, noun: "index"}
	if c.Constraint {
		c.noun = "constraint"
	}
	if c.NameParam != "" {
		if c.Name, _ = params[c.NameParam].(string); c.Name == "" {
			return nil, graph.Errorf(opExecute, graph.KindInvalid,
				"parameter $%s must be the name of the %s", c.NameParam, c.noun)
		}
	}
	var err error
	if c.Drop {
		err = c.drop(ctx)
	} else {
		err = c.create(ctx, request)
	}
	return c.index, err
}

// ErrIndexDropped is in the chain of the error of BuildIndex if the index was dropped meanwhile.
var ErrIndexDropped = errors.New("it was dropped while it was being built")

// BuildIndex fills a populating index and puts it online. If a constraint finds duplicates, it is
// retired for RemoveIndex to finish, and the error has graph.ReasonConstraint.
func BuildIndex(ctx context.Context, d *graph.IndexDef, to Committer) error {
	c := &schemaChange{to: to, index: d, building: true}
	found := c.reindex(ctx, d.Unique)
	if graph.ReasonOf(found) != graph.ReasonConstraint {
		if found != nil {
			return found
		}
		return c.advance(ctx, graph.IndexOnline)
	}
	online := false // a concurrent build has seen a later snapshot, without duplicates
	err := c.edit(ctx, func(all graph.Catalog) (graph.Catalog, error) {
		at := slices.IndexFunc(all, c.is)
		if online = at >= 0 && all[at].State == graph.IndexOnline; at >= 0 && !online {
			all[at].State = max(all[at].State, graph.IndexRetiring)
		}
		return all, nil
	})
	if err != nil || online {
		return err
	}
	return graph.Errorf(opExecute, graph.KindExists, "the graph has duplicates: %w", found).
		WithReason(graph.ReasonConstraint).WithRemedy("remove them, then create the constraint")
}

// RemoveIndex removes the entries of a retired index, and then its definition.
func RemoveIndex(ctx context.Context, d *graph.IndexDef, to Committer) error {
	return (&schemaChange{to: to, index: d}).remove(ctx)
}

// schemaChange is a running schema statement. See docs/design/indexes.md for why its steps suffice.
type schemaChange struct {
	ast.SchemaCommand
	to    Committer
	noun  string
	index *graph.IndexDef // that it works on; nil: there is nothing to do

	building bool // reindex stops if the index is dropped
}

// edit replaces the catalog by what change makes of it, unless that is the same.
func (c *schemaChange) edit(ctx context.Context,
	change func(graph.Catalog) (graph.Catalog, error)) error {
	return c.to.Commit(ctx, graph.TxnID{}, func(e *Env, _ graph.TxnID) (*graph.TxnPart, error) {
		catalog, err := e.catalog(ctx, 0)
		if err != nil {
			return nil, err
		}
		part, before := &graph.TxnPart{}, catalog.Encode()
		if catalog, err = change(catalog); err == nil && !slices.Equal(catalog.Encode(), before) {
			part.Index.Catalog = catalog.Encode()
		}
		return part, err
	})
}

func (c *schemaChange) create(ctx context.Context, request graph.TxnID) error {
	want := graph.IndexDef{Name: c.Name, Order: c.Properties, Unique: c.Constraint, Creator: request,
		State: graph.IndexPopulating,
		Keyed: graph.Keyed{Label: c.Label, Properties: slices.Sorted(slices.Values(c.Properties))}}
	if want.Name == "" {
		sum := sha256.Sum256(fmt.Appendf(nil, "%q %q", want.Label, want.Properties))
		want.Name = fmt.Sprintf("%s_%x", c.noun, sum[:4])
	}
	if err := want.Validate(); err != nil {
		return err
	}
	return c.edit(ctx, func(all graph.Catalog) (graph.Catalog, error) { return c.declare(all, &want) })
}

// declare adds an index to the catalog, or finds the unfinished one to go on with.
func (c *schemaChange) declare(all graph.Catalog, want *graph.IndexDef) (graph.Catalog, error) {
	c.index = nil
	at := slices.IndexFunc(all, func(d graph.IndexDef) bool { return d.Name == want.Name })
	if at < 0 {
		at = slices.IndexFunc(all, func(d graph.IndexDef) bool { return d.Equal(&want.Keyed) })
	}
	if at < 0 {
		if len(all) == graph.MaxIndexes {
			return nil, graph.Errorf(opExecute, graph.KindLimit,
				"there are %d indexes and constraints, which is the limit", len(all))
		}
		c.index, all = want, append(all, *want)
		coldsort.SortFunc(all, func(a, b graph.IndexDef) int { return strings.Compare(a.Name, b.Name) })
		return all, nil
	}
	old := all[at]
	same := old.Equal(&want.Keyed) && old.Unique == want.Unique
	exists := graph.Errorf(opExecute, graph.KindExists, "%s %s already exists, on %s(%s)",
		nounOf(&old), old.Name, old.Label, strings.Join(old.Order, ", "))
	switch {
	case old.State > graph.IndexOnline:
		return nil, exists.WithRemedy("it is being dropped; DROP %s waits for that",
			strings.ToUpper(nounOf(&old)))
	case same && old.State == graph.IndexPopulating && (c.Optional || old.Name == want.Name):
		c.index = &old
	case want.Unique && !old.Unique: // succeeding would promise what does not hold
		return nil, exists.WithRemedy("drop the index first; a constraint brings its own")
	case !c.Optional && (!same || old.Creator != want.Creator):
		return nil, exists.WithRemedy("write IF NOT EXISTS, or drop it first")
	}
	return all, nil
}

func nounOf(d *graph.IndexDef) string {
	if d.Unique {
		return "constraint"
	}
	return "index"
}

func (c *schemaChange) drop(ctx context.Context) error {
	return c.edit(ctx, func(all graph.Catalog) (graph.Catalog, error) {
		c.index = nil
		at := slices.IndexFunc(all, func(d graph.IndexDef) bool { return d.Name == c.Name })
		switch {
		case at < 0 && c.Optional:
		case at < 0:
			return nil, graph.Errorf(opExecute, graph.KindNotFound, "there is no %s %q", c.noun, c.Name)
		case all[at].Unique != c.Constraint:
			return nil, graph.Errorf(opExecute, graph.KindInvalid, "%q is not a plain %s", c.Name, c.noun).
				WithRemedy("write DROP %s", strings.ToUpper(nounOf(&all[at])))
		default:
			all[at].State = max(all[at].State, graph.IndexRetiring)
			c.index = new(all[at])
		}
		return all, nil
	})
}

// remove takes the entries of a retired index and at last its definition away.
func (c *schemaChange) remove(ctx context.Context) error {
	if _, err := c.settle(ctx); err != nil {
		return err
	}
	if err := c.advance(ctx, graph.IndexDropping); err != nil {
		return err
	}
	if err := c.reindex(ctx, false); err != nil {
		return err
	}
	return c.edit(ctx, func(all graph.Catalog) (graph.Catalog, error) {
		return slices.DeleteFunc(all, c.is), nil
	})
}

func (c *schemaChange) is(d graph.IndexDef) bool {
	return d.Name == c.index.Name && d.Creator == c.index.Creator
}

// advance moves the index on to a state, unless another statement has.
func (c *schemaChange) advance(ctx context.Context, to graph.IndexState) error {
	return c.edit(ctx, func(all graph.Catalog) (graph.Catalog, error) {
		if err := c.checkWanted(all); err != nil {
			return nil, err
		}
		if at := slices.IndexFunc(all, c.is); at >= 0 {
			all[at].State = max(all[at].State, to)
		}
		return all, nil
	})
}

// checkWanted fails if the index that is being built has been dropped.
func (c *schemaChange) checkWanted(all graph.Catalog) error {
	if at := slices.IndexFunc(all, c.is); c.building && (at < 0 || all[at].State > graph.IndexOnline) {
		return graph.Errorf(opExecute, graph.KindConflict, "%s %s: %w", nounOf(c.index), c.index.Name,
			ErrIndexDropped)
	}
	return nil
}

// settle returns a snapshot that has every write that a shard judged by an earlier catalog. A
// strong read of all shards waits for the transactions prepared before it: the first for the
// catalog's, the second for those that were prepared until then.
func (c *schemaChange) settle(ctx context.Context) (Source, error) {
	for range 2 {
		src, err := c.to.Latest(ctx)
		if err == nil {
			_, err = src.Count(ctx, &graph.ScanSpec{Index: graph.IndexLabel})
		}
		if err != nil {
			return nil, err
		}
	}
	return c.to.Latest(ctx)
}

// reindexBatch is how many vertices one transaction of a build locks.
const reindexBatch = 1000

// reindex brings the entries of all vertices with the label in line with the catalog. With verify,
// it fails on two vertices with one key.
func (c *schemaChange) reindex(ctx context.Context, verify bool) error {
	src, err := c.settle(ctx)
	if err != nil {
		return err
	}
	seen := map[string][]graph.VertexID{}
	spec := &graph.ScanSpec{Index: graph.IndexLabelled, Value: c.index.Label}
	err = src.Scan(ctx, spec, func(found []graph.Vertex) error {
		for batch := range slices.Chunk(found, reindexBatch) {
			ids := make([]graph.VertexID, len(batch))
			for i := range batch {
				ids[i] = batch[i].ID
			}
			if verify {
				if err := c.verify(ctx, src, ids, seen); err != nil {
					return err
				}
			}
			err := c.to.Commit(ctx, graph.TxnID{}, func(e *Env, _ graph.TxnID) (*graph.TxnPart, error) {
				catalog, err := e.catalog(ctx, 0)
				if err != nil {
					return nil, err
				}
				return &graph.TxnPart{Index: graph.IndexPart{Reindex: ids}}, c.checkWanted(catalog)
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil || !verify {
		return err
	}
	return c.to.Commit(ctx, graph.TxnID{}, func(e *Env, _ graph.TxnID) (*graph.TxnPart, error) {
		if !e.Snapshot.Holders {
			return &graph.TxnPart{}, nil
		}
		return unlabelAbsent(ctx, src, c.index, seen)
	})
}

// verify adds vertices to those seen, by key, and fails if one has the values of another.
func (c *schemaChange) verify(ctx context.Context, src Source, ids []graph.VertexID,
	seen map[string][]graph.VertexID) error {
	found, err := src.Lookup(ctx, ids, false)
	if err != nil {
		return err
	}
	for i := range found {
		values := c.index.Values(&found[i])
		if values == nil {
			continue
		}
		key := graph.HashKey(values...)
		if len(seen[key]) > 0 {
			others, err := src.Lookup(ctx, seen[key], false)
			if err != nil {
				return err
			}
			for j := range others {
				if slices.EqualFunc(values, c.index.Values(&others[j]), graph.EqualValues) {
					return violation(c.index, values)
				}
			}
		}
		seen[key] = append(seen[key], ids[i])
	}
	return nil
}
