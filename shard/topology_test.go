package shard

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/shard/topology"
)

// shape keeps the topology of some shards beside them, as a node does, and compares both.
type shape struct {
	r      *rand.Rand
	t      *topology.Topology
	shards []*Shard
	forget int // a planted mistake: every so many touches are not told
	told   int
	served int // reads that the topology could serve
}

func newShape(r *rand.Rand, shards ...*Shard) *shape {
	x := &shape{r: r, shards: shards}
	var ranges []graph.ShardRange
	for _, s := range shards {
		d := s.Descriptor()
		ranges = append(ranges, graph.ShardRange{ID: d.ID, Slots: d.Slots})
	}
	x.t = topology.New(ranges, 1<<30)
	return x
}

// forgetful tells a part what it does not forget.
type forgetful struct {
	*topology.Part
	x *shape
}

// Touched implements Watcher.
func (f *forgetful) Touched(version graph.Timestamp, ids []graph.VertexID) {
	if f.x.told++; f.x.forget == 0 || f.x.told%f.x.forget != 0 {
		f.Part.Touched(version, ids)
	}
}

func (x *shape) shard(id uint64) *Shard {
	return x.shards[slices.IndexFunc(x.shards, func(s *Shard) bool { return s.Descriptor().ID == id })]
}

// keep builds or refreshes a part at a timestamp at which nothing commits any more.
func (x *shape) keep(at graph.Timestamp) error {
	ctx := context.Background()
	if x.r.IntN(3) == 0 { // as after a move of another shard's replica
		old := x.t
		x.t = newShape(x.r, x.shards...).t
		x.t.Inherit(old, func(p *topology.Part) bool {
			x.shard(p.Shard()).Watch(&forgetful{p, x})
			return true
		})
	}
	p := x.t.Parts()[x.r.IntN(len(x.shards))]
	s := x.shard(p.Shard())
	built, _ := p.State()
	open := func() (topology.Rows, error) {
		s.Watch(&forgetful{p, x})
		return s.View(graph.View{At: at})
	}
	if built && x.r.IntN(10) > 0 {
		var rows topology.Rows
		err := p.Refresh(ctx, at, func() (_ topology.Rows, err error) {
			rows, err = open()
			return rows, err
		})
		return errorsOf(err, rows)
	}
	p.Begin()
	rows, err := open()
	if err == nil {
		err = p.Scan(ctx, rows)
	}
	if err == nil {
		err = p.Build(ctx, at, rows)
	}
	return errorsOf(err, rows)
}

func errorsOf(err error, rows topology.Rows) error {
	if v, ok := rows.(*View); ok && v != nil {
		v.Close()
	}
	return err
}

// compare reads vertices from the rows and from the topology.
func (x *shape) compare(at graph.Timestamp, ids []graph.VertexID) error {
	ctx := context.Background()
	views := map[uint64]*View{}
	for _, s := range x.shards {
		v, err := s.View(graph.View{At: at})
		if err != nil {
			return err
		}
		defer v.Close()
		views[s.Descriptor().ID] = v
	}
	home := func(id graph.VertexID) *View {
		for _, v := range views {
			if v.s.Descriptor().Slots.Has(id.Slot()) {
				return v
			}
		}
		return nil
	}
	rows := func(ctx context.Context, ids []graph.VertexID, spec *graph.ExpandSpec) (
		out []graph.Adjacency, err error) {
		for _, id := range ids {
			list, _, err := home(id).Expand(ctx, []graph.VertexID{id}, spec)
			if err != nil {
				return nil, err
			}
			out = append(out, list...)
		}
		return out, nil
	}
	sees := func(shard uint64, version graph.Timestamp) bool {
		seen, _ := views[shard].Sees(version)
		return seen
	}
	if alone := x.t.Parts()[x.served%len(x.shards)].Open(at, sees); alone != nil {
		got, _ := alone.Lookup(ids, false)
		for i, id := range ids {
			if got[i] != nil && !alone.Shards()[0].Slots.Has(id.Slot()) {
				return fmt.Errorf("one part tells of %s, which is another's", id)
			}
		}
		if err := x.looked(alone, ids, home); err != nil {
			return fmt.Errorf("one part at %s: %w", at, err)
		}
	}
	v := x.t.Open(at, sees, rows)
	if v == nil {
		return nil
	}
	x.served++
	for _, spec := range []graph.ExpandSpec{{Out: true, In: true}, {In: true},
		{Out: true, Types: graph.NewEdgeSet(graph.Calls)}, {In: true, Only: ids[:2]}} {
		want, err := rows(ctx, ids, &spec)
		if err != nil {
			return err
		}
		got, rest := v.Expand(ids, &spec)
		for i := range ids {
			if !slices.Contains(rest, i) && !(len(got[i].Edges) == 0 && len(want[i].Edges) == 0) &&
				!reflect.DeepEqual(got[i], want[i]) {
				return fmt.Errorf("%+v at %s:\ntopology %+v\nrows     %+v", spec, at, got[i], want[i])
			}
		}
		spec.Only = nil
		if err := walks(v, ids, spec, rows); err != nil {
			return fmt.Errorf("%+v at %s: %w", spec, at, err)
		}
	}
	if err := x.looked(v, ids, home); err != nil {
		return fmt.Errorf("at %s: %w", at, err)
	}
	return x.searched(v, views)
}

// looked compares vertices with what is remembered of them.
func (x *shape) looked(v *topology.View, ids []graph.VertexID,
	home func(graph.VertexID) *View) error {
	doc := x.r.IntN(2) == 0
	got, rest := v.Lookup(ids, doc)
	for i, id := range ids {
		want, err := home(id).Lookup(context.Background(), []graph.VertexID{id}, doc)
		if err != nil {
			return err
		}
		if !slices.Contains(rest, i) && !reflect.DeepEqual(*got[i], want[0]) {
			return fmt.Errorf("topology %+v, rows %+v", got[i], want[0])
		}
		if x.r.IntN(2) == 0 {
			v.Remember(want, doc)
		}
		if err := ends(v, id, home); err != nil {
			return err
		}
	}
	return nil
}

// ends compares the vertices whose edges lead to one.
func ends(v *topology.View, id graph.VertexID, home func(graph.VertexID) *View) error {
	ctx, spec := context.Background(), &graph.ExpandSpec{In: true, MaxEdges: 1000}
	got, ok := v.Ends(id, spec)
	if !ok {
		return nil
	}
	lists, _, err := home(id).Expand(ctx, []graph.VertexID{id}, spec)
	if err != nil || len(lists[0].Edges) != len(got) {
		return fmt.Errorf("%d ends of %+v, %v", len(got), lists, err)
	}
	for i, h := range lists[0].Edges {
		want, err := home(h.Other).Lookup(ctx, []graph.VertexID{h.Other}, false)
		if err != nil || !reflect.DeepEqual(*got[i], want[0]) {
			return fmt.Errorf("end: topology %+v, rows %+v, %v", got[i], want, err)
		}
	}
	return nil
}

// searched compares searches by name.
func (x *shape) searched(v *topology.View, views map[uint64]*View) error {
	for _, spec := range []graph.ScanSpec{{Value: "parse"}, {Value: "pa", Match: graph.MatchPrefix},
		{Value: "f", Match: graph.MatchPrefix}, {Value: "n", Match: graph.MatchSubstring},
		{Value: "pars", Match: graph.MatchPrefix}, {Value: "arse", Match: graph.MatchSubstring},
		{Value: "e", Match: graph.MatchSubstring, Kinds: graph.NewKindSet(graph.Function)}} {
		spec.Index = graph.IndexNameLower
		found, odd, ok := v.Search(&spec)
		if !ok {
			return fmt.Errorf("no search for %+v", spec)
		}
		for i, p := range x.t.Parts() {
			vs, _, err := views[p.Shard()].Scan(context.Background(), &spec)
			if err != nil {
				return err
			}
			var got, want []graph.VertexID
			topology.SortNamed(found[i])
			for _, n := range found[i] {
				got = append(got, n.ID)
			}
			for j := range vs {
				if !slices.Contains(odd, vs[j].ID) {
					want = append(want, vs[j].ID)
				}
			}
			if !slices.Equal(got, want) {
				return fmt.Errorf("%+v: topology %v, rows %v", spec, got, want)
			}
		}
	}
	return nil
}

// walks compares what walks find with searches in the plainest way.
func walks(v *topology.View, ids []graph.VertexID, spec graph.ExpandSpec,
	rows topology.ReadRows) error {
	ctx := context.Background()
	const far = 4
	held, looked := int64(0), int64(0)
	spend := func(edges, bytes int64) error {
		held, looked = held+bytes, looked+edges
		return nil
	}
	tooMuch := errors.New("too much")
	refuse := func(edges, _ int64) error {
		if edges > 0 {
			return tooMuch
		}
		return nil
	}
	for _, from := range ids {
		var want []graph.VertexID
		dist := map[graph.VertexID]int{}
		level := []graph.VertexID{from}
		for depth := 1; depth <= far; depth++ {
			lists, err := rows(ctx, level, &spec)
			if err != nil {
				return err
			}
			level = nil
			for _, l := range lists {
				for _, h := range l.Edges {
					if dist[h.Other] == 0 {
						dist[h.Other] = depth
						level = append(level, h.Other)
					}
				}
			}
			want = append(want, level...)
		}
		var got []graph.VertexID
		q := &graph.Walk{From: from, Max: far, Edges: spec, Spend: spend}
		err := v.Reach(ctx, q, func(found []graph.VertexID) error {
			if held <= 0 || looked < int64(len(found)) {
				return fmt.Errorf("%d bytes and %d edges for %d vertices", held, looked, len(found))
			}
			got = append(got, found...)
			return nil
		})
		if err != nil || !slices.Equal(got, want) {
			return fmt.Errorf("from %s: topology %v, %v, rows %v", from, got, err, want)
		}
		q.Spend = refuse
		err = v.Reach(ctx, q, func([]graph.VertexID) error { return errors.New("it goes on") })
		if len(want) > 0 && !errors.Is(err, tooMuch) {
			return fmt.Errorf("from %s over the bound: %w", from, err)
		}
		for _, to := range ids {
			if from == to {
				continue
			}
			path, err := v.Path(ctx, &graph.Walk{From: from, To: to, Max: far, Edges: spec, Spend: spend})
			if err != nil || len(path) != dist[to] {
				return fmt.Errorf("from %s to %s: path %v, %v; %d edges away", from, to, path, err, dist[to])
			}
		}
	}
	if held != 0 {
		return fmt.Errorf("walks keep %d bytes", held)
	}
	return nil
}

// overImports applies a history of imports and compares on the way.
func overImports(t *testing.T, seed uint64, forget int) (served int, err error) {
	r := rand.New(rand.NewPCG(seed, 5))
	h := newHistory(t, r, 25)
	s := openMem(t, vfs.NewMem())
	defer s.Close()
	x := newShape(r, s)
	x.forget = forget
	var ids []graph.VertexID
	for _, name := range modelNames[:5] {
		ids = append(ids, graph.IDOf(symbolKey(name)))
	}
	ids = append(ids, graph.IDOf(graph.UnresolvedKey("open")))
	final := graph.Timestamp(0) // at or below it nothing commits any more
	for _, e := range h.entries {
		if _, err := s.Apply([]Entry{e}); err != nil {
			t.Fatal(err)
		}
		c, cerr := decodeCommand(e.Data)
		if cerr != nil {
			t.Fatal(cerr)
		}
		if c.typ == cmdOutcome {
			final = max(final, graph.Timestamp(bigU64(c.body[8:])))
		}
		final = max(final, s.Stats().Safepoint)
		if final == 0 {
			continue
		}
		if r.IntN(4) == 0 {
			err = x.keep(final)
		}
		if err == nil && r.IntN(2) == 0 {
			err = x.compare(final, ids)
		}
		if err != nil {
			return x.served, err
		}
	}
	return x.served, x.counted(final)
}

// counted builds the topology anew and compares its statistics with what the rows have.
func (x *shape) counted(at graph.Timestamp) error {
	ctx := context.Background()
	x.t.Parts()[0].Drop()
	if err := x.keep(at); err != nil {
		return err
	}
	got, slots := x.t.Statistics(ctx)
	v, err := x.shards[0].View(graph.View{At: at})
	if err != nil {
		return err
	}
	defer v.Close()
	if slots != graph.Slots {
		return fmt.Errorf("counted %d slots", slots)
	}
	for _, k := range graph.Kinds {
		of := graph.NewKindSet(k.Kind)
		vs, _, err := v.Scan(ctx, &graph.ScanSpec{Index: graph.IndexKind, Kinds: of, Limit: 10_000})
		if err != nil {
			return err
		}
		var ids []graph.VertexID
		for i := range vs {
			ids = append(ids, vs[i].ID)
		}
		lists, _, err := v.Expand(ctx, ids, &graph.ExpandSpec{Out: true})
		if err != nil {
			return err
		}
		edges := 0
		for i := range lists {
			edges += len(lists[i].Edges)
		}
		pointed := k.Kind == graph.ExternalSymbol || k.Kind == graph.UnresolvedRef // in no index
		if n, m := got.Vertices(of), got.Edges(of, 0, true, false); !pointed &&
			(n != int64(len(ids)) || m != int64(edges)) {
			return fmt.Errorf("at %s: counted %d of kind %s with %d edges, the rows have %d with %d", at,
				n, k.Label, m, len(ids), edges)
		}
	}
	return nil
}

// TestTopologyImports: whatever is imported, aborted and collected, reads get from the topology
// what they get from the rows, in the same order (T1, T2).
func TestTopologyImports(t *testing.T) {
	served := 0
	for seed := range uint64(10) {
		n, err := overImports(t, seed, 0)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		served += n
	}
	if served < 150 {
		t.Errorf("the topology served %d reads only", served)
	}
}

// TestTopologyForgets plants a mistake: some of what is touched is not told. The comparison has to
// find it.
func TestTopologyForgets(t *testing.T) {
	for seed := range uint64(40) {
		if _, err := overImports(t, seed, 7); err != nil {
			return
		}
	}
	t.Error("nobody noticed that every seventh touch is forgotten")
}

// TestTopologyTransactions does the same with transactions within and across shards, which make
// vertices and edges and lay properties over ingested ones, and with restarts (T3).
func TestTopologyTransactions(t *testing.T) {
	served := 0
	for seed := range uint64(4) {
		w := newModelWorld(t, seed)
		open := func() (out []*Shard) {
			for _, sh := range w.shards {
				out = append(out, sh.s)
			}
			return out
		}
		var ids []graph.VertexID
		for _, key := range w.keys {
			ids = append(ids, graph.IDOf(key))
		}
		x := newShape(rand.New(rand.NewPCG(seed, 6)), open()...)
		for range 300 {
			w.step()
			if now := open(); !slices.Equal(now, x.shards) { // one was restarted
				served += x.served
				x = newShape(x.r, now...)
			}
			at := max(w.lowest(), w.safe)
			err := x.keep(at)
			if err == nil {
				err = x.compare(at, ids)
			}
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
		served += x.served
		for _, s := range open() {
			s.Close()
		}
	}
	if served < 100 {
		t.Errorf("the topology served %d reads only", served)
	}
}

// touchLog is a Watcher that keeps what it is told.
type touchLog []graph.VertexID

// Touched implements Watcher.
func (l *touchLog) Touched(_ graph.Timestamp, ids []graph.VertexID) { *l = append(*l, ids...) }

// Drop implements Watcher.
func (l *touchLog) Drop() {}

// The topology remembers documentation, so it must hear of a change of nothing else (T2).
func TestACommentTouchesItsVertex(t *testing.T) {
	_, f := parseFile(t, 1, "a.go: f g;")
	base := f.Rows()
	f.Vertices[0].Doc = "another comment"
	var told touchLog
	a := &applier{s: &Shard{watcher: &told}}
	for _, row := range diffRows(t, base, f) {
		a.watch(row.Key, 1)
	}
	if a.tell(); !slices.Equal(told, touchLog{f.Vertices[0].ID}) {
		t.Errorf("told of %v, want %v", told, f.Vertices[0].ID)
	}
}
