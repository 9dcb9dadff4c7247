package shape

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/node/views"
	"github.com/codegraphdb/codegraph/query"
	"github.com/codegraphdb/codegraph/shard"
	"github.com/codegraphdb/codegraph/shard/mvcc"
	"github.com/codegraphdb/codegraph/shard/topology"
)

// Source answers from the topology what that knows, and from the rows the rest.
type Source struct {
	query.Source                       // the rows
	all          Rows                  // the same; nil if they are those of one shard
	open         func() *topology.View // nil where the topology does not cover the read
	tell         func(query.ShardRead) // nil if nobody asks what is read
}

var _ interface {
	query.Walker
	query.Sharer
	query.NameSharer
} = (*Source)(nil)

// Rows read all shards from their rows.
type Rows interface {
	query.Source
	query.Sharded
	// ScanBeside is Scan, but for the shards of which instead says that it has passed them on.
	ScanBeside(ctx context.Context, spec *graph.ScanSpec, instead func(shard uint64) (bool, error),
		yield func([]graph.Vertex) error) error
}

// sharded is a Source of all shards.
type sharded struct {
	*Source
	query.Sharded
}

// Over lays the topology over a source of rows that reads at a view.
func (k *Keeper) Over(rows Rows, read *views.Read) query.Source {
	if read.By == views.Leaders || read.Scope != nil { // the topology has no owners to filter by
		return rows
	}
	return sharded{&Source{Source: rows, all: rows,
		open: sync.OnceValue(func() *topology.View { return k.view(read, rows.Expand) })}, rows}
}

// OverShard lays it over the rows of one replica, which has applied what the view needs (P3).
func (k *Keeper) OverShard(rows query.Source, id uint64, state *shard.Shard,
	view graph.View) query.Source {
	t := k.now.Load()
	if t == nil || t.states[id] != state || view.Scope != nil {
		return rows
	}
	at := slices.IndexFunc(t.Parts(), func(p *topology.Part) bool { return p.Shard() == id })
	return &Source{Source: rows, open: sync.OnceValue(func() *topology.View {
		return t.Parts()[at].Open(view.At, t.sees(view))
	})}
}

func (k *Keeper) view(read *views.Read, rows topology.ReadRows) *topology.View {
	t := k.now.Load()
	if t == nil || read.By == views.Leaders || read.Scope != nil || !k.serves(t, read) {
		return nil
	}
	return t.Open(read.At, t.sees(read.View()), rows)
}

func (t *kept) sees(view graph.View) topology.Sees {
	sights := map[uint64]*mvcc.Sight{}
	return func(shard uint64, version graph.Timestamp) bool {
		at := sights[shard]
		if at == nil {
			var err error
			if at, err = t.states[shard].Sight(view); err != nil {
				return true // closed: the rows say so
			}
			sights[shard] = at
		}
		seen, _ := at.Sees(version)
		return seen
	}
}

// Expand implements query.Source.
func (s *Source) Expand(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
	[]graph.Adjacency, error) {
	var v *topology.View
	if !spec.Sites {
		v = s.open()
	}
	if v == nil {
		return s.Source.Expand(ctx, ids, spec)
	}
	out, rest := v.Expand(ids, spec)
	s.answered(ids, rest, func(r *query.ShardRead, i int) { r.Edges += int64(len(out[i].Edges)) })
	if len(rest) == 0 {
		return out, nil
	}
	lists, err := s.Source.Expand(ctx, pick(ids, rest), spec)
	if err != nil {
		return nil, err
	}
	for i, at := range rest {
		out[at] = lists[i]
	}
	return out, nil
}

// Lookup implements query.Source.
func (s *Source) Lookup(ctx context.Context, ids []graph.VertexID, doc bool) ([]graph.Vertex,
	error) {
	shared, err := s.Share(ctx, ids, doc)
	out := make([]graph.Vertex, len(shared))
	for i, v := range shared {
		out[i] = *v
	}
	return out, err
}

// Share implements query.Sharer.
func (s *Source) Share(ctx context.Context, ids []graph.VertexID, doc bool) ([]*graph.Vertex,
	error) {
	v, asked := s.open(), ids
	var out []*graph.Vertex
	if v == nil {
		out = make([]*graph.Vertex, len(ids))
	} else {
		var rest []int
		out, rest = v.Lookup(ids, doc)
		s.answered(ids, rest, func(r *query.ShardRead, _ int) { r.Rows++ })
		asked = pick(ids, rest)
	}
	if len(asked) == 0 {
		return out, nil
	}
	list, err := s.Source.Lookup(ctx, asked, doc)
	if err != nil {
		return nil, err
	}
	if v != nil {
		v.Remember(list, doc)
	}
	for i := range out {
		if out[i] == nil {
			out[i], list = &list[0], list[1:]
		}
	}
	return out, nil
}

// Ends implements query.Sharer.
func (s *Source) Ends(from graph.VertexID, spec *graph.ExpandSpec) ([]*graph.Vertex, bool) {
	v := s.open()
	if v == nil {
		return nil, false
	}
	ends, ok := v.Ends(from, spec)
	if ok {
		s.followed(from, ends)
	}
	return ends, ok
}

// Remembered returns the vertices that are in memory for a read, with their documentation; nil in
// the place of the others. It never waits.
func (k *Keeper) Remembered(read *views.Read, ids []graph.VertexID) []*graph.Vertex {
	if v := k.view(read, nil); v != nil {
		out, _ := v.Lookup(ids, true)
		return out
	}
	return make([]*graph.Vertex, len(ids))
}

func pick(ids []graph.VertexID, positions []int) []graph.VertexID {
	out := make([]graph.VertexID, len(positions))
	for i, at := range positions {
		out[i] = ids[at]
	}
	return out
}

// Scan implements query.Source.
func (s *Source) Scan(ctx context.Context, spec *graph.ScanSpec,
	yield func([]graph.Vertex) error) error {
	byKind := spec.Index == graph.IndexKind || spec.Index == graph.IndexExternal && spec.Value == ""
	if byKind && !spec.Doc && spec.Cursor == nil && spec.Limit == 0 && s.open() != nil {
		return s.scanKinds(ctx, s.open(), spec, yield)
	}
	var v *topology.View
	byName := spec.Index == graph.IndexNameLower || spec.Index == graph.IndexUser ||
		(spec.Index == graph.IndexName || spec.Index == graph.IndexExternal) &&
			spec.Match == graph.MatchExact
	if byName && !spec.Doc && spec.Cursor == nil {
		v = s.open()
	}
	if v == nil {
		return s.Source.Scan(ctx, spec, yield)
	}
	low := *spec
	low.Value = strings.ToLower(spec.Value)
	if spec.Index == graph.IndexNameLower && low.Value != spec.Value {
		return s.Source.Scan(ctx, spec, yield) // finds nothing
	}
	found, odd, ok := v.Search(&low)
	if !ok {
		return s.Source.Scan(ctx, spec, yield)
	}
	if spec.Index.Derived() {
		low = *spec
	}
	if err := s.judge(ctx, &low, found, odd); err != nil {
		return err
	}
	if s.all == nil {
		return s.pass(ctx, spec, found[0], yield)
	}
	shards := v.Shards()
	return s.all.ScanBeside(ctx, spec, func(id uint64) (bool, error) {
		at := slices.IndexFunc(shards, func(r graph.ShardRange) bool { return r.ID == id })
		if at < 0 {
			return false, nil
		}
		return true, s.pass(ctx, spec, found[at], yield)
	}, yield)
}

// judge adds those of odd that match to what was found in their shards.
func (s *Source) judge(ctx context.Context, spec *graph.ScanSpec, found [][]topology.Named,
	odd []graph.VertexID) error {
	if len(odd) == 0 {
		return nil
	}
	list, err := s.Source.Lookup(ctx, odd, false)
	if err != nil {
		return err
	}
	parts := s.open().Shards()
	for i := range list {
		x := &list[i]
		low := strings.ToLower(x.Name)
		if spec.Index == graph.IndexUser {
			low = "" // ids alone give the order
		}
		if spec.Index.Derived() {
			if !spec.Finds(x) {
				continue
			}
		} else if !spec.Matches(low) || pointed.Has(x.Kind) || x.Kind == graph.KindNone ||
			spec.Kinds != 0 && spec.Kinds&x.KindSet() == 0 {
			continue
		}
		at := slices.IndexFunc(parts, func(p graph.ShardRange) bool { return p.Slots.Has(odd[i].Slot()) })
		found[at] = append(found[at], topology.Named{ID: odd[i], Low: low})
	}
	return nil
}

// pointed are the kinds of vertices that no index has.
var pointed = graph.NewKindSet(graph.ExternalSymbol, graph.UnresolvedRef)

// page is how many vertices are passed on at a time.
const page = 1024

// pass looks up what was found in a shard and passes on what is asked for, up to the limit.
func (s *Source) pass(ctx context.Context, spec *graph.ScanSpec, list []topology.Named,
	yield func([]graph.Vertex) error) error {
	topology.SortNamed(list)
	left := spec.Limit
	for part := range slices.Chunk(list, page) {
		ids := make([]graph.VertexID, len(part))
		for i := range part {
			ids[i] = part[i].ID
		}
		vs, err := s.Lookup(ctx, ids, false)
		if err != nil {
			return err
		}
		vs = slices.DeleteFunc(vs, func(x graph.Vertex) bool {
			return spec.Repo != 0 && x.Repo != spec.Repo || spec.Index.Derived() && !spec.Finds(&x) ||
				spec.Index == graph.IndexName && x.Name != spec.Value
		})
		if spec.Limit > 0 {
			vs = vs[:min(len(vs), left)]
			left -= len(vs)
		}
		if len(vs) > 0 {
			if err := yield(vs); err != nil {
				return err
			}
		}
		if spec.Limit > 0 && left == 0 {
			return nil
		}
	}
	return nil
}

// Reach implements query.Walker.
func (s *Source) Reach(ctx context.Context, w *graph.Walk,
	level func(found []graph.VertexID) error) (ok bool, err error) {
	v := s.open()
	if v == nil || !v.Whole() {
		return false, nil
	}
	defer s.walked(w)()
	return true, v.Reach(ctx, w, level)
}

// Path implements query.Walker.
func (s *Source) Path(ctx context.Context, w *graph.Walk) (path []graph.Edge, ok bool, err error) {
	v := s.open()
	if v == nil || !v.Whole() {
		return nil, false, nil
	}
	defer s.walked(w)()
	path, err = v.Path(ctx, w)
	return path, true, err
}
